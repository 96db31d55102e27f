// Package meter counts the work of executing transactions. The count depends only on the transaction and the
// ledger's records, never on caches or the machine. Prices and limits are part of protocol version 3.
package meter

import "math"

// Work is an amount of work in thousandths of a unit. Prices are chosen so that a unit takes about a
// microsecond of CPU time; "carbonledger bench --work" measures that.
type Work int64

// Unit is the amount in which limits, receipts and quotas count.
const Unit Work = 1000

// Limits, from protocol version 3 on.
const (
	// PerTransaction bounds one transaction, including its signatures. On every version it bounds a dry run.
	PerTransaction = 60_000 * Unit
	// PerBlock bounds the transactions of one block.
	PerBlock = 64_000 * Unit
	// PerPart is the time-driven work after which a block starts no further step of it.
	PerPart = 10_000 * Unit
	// Unlimited is the limit of work that must not be cut off.
	Unlimited Work = math.MaxInt64
)

// Prices that several packages charge. Every other price is declared beside the code that charges it.
const (
	// Signature is an Ed25519 signature that is verified in a batch.
	Signature Work = 40_000
	// ReadByte is reading and decoding one byte of a record.
	ReadByte Work = 6
	// KeyCheck is the validation of a public key.
	KeyCheck Work = 25_000
	// Comparison is one step of a search through names.
	Comparison Work = 8
	// TableByte is parsing one byte of a parameter that holds a table.
	TableByte Work = 60
	// CalendarStep is counting or checking one day.
	CalendarStep Work = 300
)

// Units rounds up to whole units.
func (w Work) Units() int64 { return int64((w + Unit - 1) / Unit) }

// Meter counts the work of one transaction or one part of time-driven work. The zero value has no limit, and a nil
// Meter counts nothing.
type Meter struct {
	used, limit Work
	limited     bool
	// partBegan is used when the current part of time-driven work began.
	partBegan Work
	// Stored is by how many bytes the state has grown. It is negative if the state has shrunk.
	Stored int64
	// Round distinguishes this count from all earlier ones of the meter.
	Round uint64
}

// Reset starts a new count.
func (m *Meter) Reset() { *m = Meter{Round: m.Round + 1} }

// Used is the work since Reset.
func (m *Meter) Used() Work { return m.used }

// exhausted is the panic that unwinds a rule at the limit.
type exhausted struct{}

// Add counts work. Beyond the limit of Within it does not return.
func (m *Meter) Add(w Work) {
	if m == nil {
		return
	}
	if m.used += w; m.limited && m.used > m.limit {
		panic(exhausted{})
	}
}

// Within runs f, and cuts it off when the count exceeds limit. It reports whether f ran to its end.
func (m *Meter) Within(limit Work, f func()) (finished bool) {
	limited, outer := m.limited, m.limit
	defer func() {
		m.limited, m.limit = limited, outer
		if finished {
			return
		}
		if r := recover(); r != nil && r != (exhausted{}) {
			panic(r)
		}
	}()
	m.limited, m.limit = true, limit
	f()
	return true
}

// Part runs a part of time-driven work. It is never cut off: f asks PartDone between its steps.
func (m *Meter) Part(f func()) {
	m.partBegan = m.used
	m.Within(Unlimited, f)
}

// PartDone reports whether the running part has used PerPart.
func (m *Meter) PartDone() bool { return m.used-m.partBegan >= PerPart }
