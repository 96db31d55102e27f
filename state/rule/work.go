package rule

import "carbonledger/state/internal/meter"

// Prices. A read or write is charged in full once for each record and transaction, and by its bytes each time.
const (
	priceOperation meter.Work = 1_000
	// priceAccount is the look-up of an account or key, which is usually cached.
	priceAccount meter.Work = 1_000
	// priceLookUp finds a rule by its name, and priceCommitment measures an operation for a key limit.
	priceLookUp     meter.Work = 20
	priceCommitment meter.Work = 500

	priceAccess meter.Work = 150
	priceRead   meter.Work = 4_000
	priceWrite  meter.Work = 3_000
	// Every write encodes its bytes. Only those that the transaction leaves are also hashed and committed.
	priceEncodedByte   meter.Work = 4
	priceCommittedByte meter.Work = 6
	// priceVersion is added for a record whose past is kept, priceStatement for one that enters its owner's statement.
	priceVersion   meter.Work = 4_000
	priceStatement meter.Work = 10_000
)

func (o *Overlay) chargeRead(c *Cell) {
	work := priceAccess + meter.ReadByte*meter.Work(len(c.Value))
	if c.readIn != o.Meter.Round {
		c.readIn, work = o.Meter.Round, work+priceRead
	}
	o.Meter.Add(work)
}

// chargeWrite counts a write, and by how much it grows the state. The record's past and its owner's statement each
// keep a copy of the value that the transaction leaves.
func (o *Overlay) chargeWrite(c *Cell, value []byte) {
	once, copies := priceWrite, int64(0)
	if Versioned(c.Key[0]) {
		once, copies = once+priceVersion, copies+1
	}
	if owners[c.Key[0]].any {
		once, copies = once+priceStatement, copies+1
	}
	work, committed := priceAccess+priceEncodedByte*meter.Work(len(value)), max(0, len(value)-len(c.Value))
	before := recordBytes(c.Key, c.Value)
	o.Meter.Stored += (1 + copies) * (recordBytes(c.Key, value) - before)
	if c.writtenIn != o.Meter.Round {
		c.writtenIn, work, committed = o.Meter.Round, work+once, len(value)
		o.Meter.Stored += copies * before
	}
	o.Meter.Add(work + priceCommittedByte*meter.Work(committed))
}

func recordBytes(key string, value []byte) int64 {
	if value == nil {
		return 0
	}
	return int64(len(key) + len(value))
}
