package worstcase

import (
	"fmt"

	"carbonledger/internal/driver"
	"carbonledger/state"
	"carbonledger/tx"
)

// World is a ledger in this process, which cases change by signed transactions only. Its methods panic with a failure
// when the ledger refuses, and the functions of Builder return that as an error.
type World struct {
	driver.Signer
	Ledger  *state.Ledger
	builder *Builder
	dir     string
	// accounts counts those that were opened.
	accounts int
	// last is the cost of the newest block.
	last BlockCost
	// extraTimed raises mostTimed for work whose parts are larger by design.
	extraTimed int64
}

// failure is an error on its way out of a case.
type failure struct{ error }

func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

// catch turns a failure into *err.
func catch(err *error) {
	switch r := recover().(type) {
	case nil:
	case failure:
		*err = r.error
	default:
		panic(r)
	}
}

// Do executes one transaction, which must be accepted. by is the sender, followed by the parties that sign with it, as
// in "registry+hubei". A message is an operation's, such as a *tx.Deposit, or a tx.Operation.
func (w *World) Do(by string, messages ...any) tx.Receipt {
	ops := operations(len(messages), func(i int) any { return messages[i] })
	r := w.apply(w.sign(by, ops), false)
	check(refusal(&r, ops))
	return r
}

// Each executes count operations in as few transactions as the limits allow.
func (w *World) Each(by string, count int, nth func(i int) any) {
	most := tx.MaxOperations
	for ops := operations(count, nth); len(ops) > 0; {
		batch := w.fitting(by, ops[:min(most, len(ops))], tx.MaxTransactionBytes)
		r := w.apply(w.sign(by, batch), false)
		if r.Reason == tx.WorkLimit && len(batch) > 1 {
			most = fewer(&r, len(batch))
			continue
		}
		check(refusal(&r, batch))
		ops = ops[len(batch):]
	}
}

// fewer is how many operations to try after a transaction of so many was cut off.
func fewer(r *tx.Receipt, sent int) int {
	if r.Operation == 0 { // the signatures alone may have used the limit
		return sent / 2
	}
	return int(r.Operation)
}

func refusal(r *tx.Receipt, ops []tx.Operation) error {
	if n := r.Rejection(); n != nil {
		return fmt.Errorf("%T, operation %d of %d by %s: %s (%s) have %d, want %d",
			ops[min(int(n.Operation), len(ops)-1)].Operation, n.Operation, len(ops), r.Party, n.Reason, n.Subject, n.Have, n.Want)
	}
	return nil
}

// At sets the clock, and executes blocks until no time-driven work is due.
func (w *World) At(t tx.Instant) {
	w.Do("timekeeper", &tx.SetClock{Time: t})
	w.runDueWork()
}

// mostTimed bounds a block of time-driven work: a part, and the step that crosses its limit.
const mostTimed = 16_000

// runDueWork executes blocks until no time-driven work is due, and returns the slowest.
func (w *World) runDueWork() (slowest BlockCost) {
	for {
		next, ok, err := w.Ledger.NextWork()
		if check(err); !ok || next > w.Now() {
			return slowest
		}
		w.block(false)
		if w.last.Work > mostTimed+w.extraTimed {
			check(fmt.Errorf("a block of time-driven work used %d units: split it into parts of at most %d", w.last.Work, mostTimed))
		}
		if w.last.CPU > slowest.CPU {
			slowest = w.last
		}
	}
}

// Now is ledger time.
func (w *World) Now() tx.Instant { return w.Ledger.Head().Time }

// Today is the day of ledger time.
func (w *World) Today() tx.Day { return w.Now().Day() }

// View reads the ledger.
func (w *World) View(read func(*state.View) error) {
	v, err := w.Ledger.View()
	check(err)
	defer func() { check(v.Close()) }()
	check(read(v))
}

// Account is the operation that opens an account with two persons. An emitting entity is in Hubei.
func (w *World) Account(id string, role tx.Role) *tx.OpenAccount {
	w.accounts++
	a := &tx.OpenAccount{Id: id, Role: role, Name: id}
	if role.HoldsCCER() {
		a.USCC = tx.PracticeUSCC(100 + w.accounts)
	}
	if role == tx.KeyEmittingEntity {
		a.Region = "hubei"
	}
	for person := range persons {
		a.Keys = append(a.Keys, w.proven(id, Key(id, person)))
	}
	return a
}

// Firms opens the accounts of emitting entities, named prefix0, prefix1 and so on.
func (w *World) Firms(prefix string, count int) {
	w.Each("registry", count, func(i int) any { return w.Account(name(prefix, i), tx.KeyEmittingEntity) })
}

// issue is the operation with which "registry+hubei" issues allowances. A firm gets each document once.
func issue(to, instrument string, tonnes tx.Tonnes, document string) *tx.IssueAllowances {
	return &tx.IssueAllowances{
		To: to, Instrument: instrument, Tonnes: tonnes, Document: document, Stage: tx.Adjustment, TableSha256: digest("table"),
	}
}

func (w *World) proven(party string, key tx.PrivateKey) tx.ProvenKey {
	k, err := tx.ProveKey(w.Founding.Hash, party, key)
	check(err)
	return k
}

func (w *World) sign(by string, ops []tx.Operation) []byte { return w.SignWith(by, ops, w.Keys(by)) }

// fitting returns the first operations that fit a transaction of so many bytes, and at least one.
func (w *World) fitting(by string, ops []tx.Operation, bytes int) []tx.Operation {
	const frame, perSignature, perOperation = 160, 145, 4
	bytes -= frame + perSignature*len(w.Keys(by))
	for i := range ops {
		if bytes -= ops[i].Size() + perOperation; bytes < 0 {
			return ops[:max(i, 1)]
		}
	}
	return ops
}

// apply executes a block with one transaction.
func (w *World) apply(raw []byte, refounding bool) tx.Receipt {
	r := w.block(refounding, raw)[0]
	if n := w.builder.Network; n != nil {
		check(n.Repeat(raw, &r))
	}
	return r
}

func (w *World) block(refounding bool, raws ...[]byte) []tx.Receipt {
	began := cpuTime()
	applied, err := driver.Apply(w.Ledger, tx.Block{Proposer: "n1", Refounding: refounding, Transactions: raws})
	check(err)
	w.last = BlockCost{applied.Work, cpuTime() - began}
	return applied.Receipts
}

func operations(count int, nth func(i int) any) []tx.Operation {
	all := make([]tx.Operation, count)
	for i := range all {
		all[i] = driver.Operation(nth(i))
	}
	return all
}
