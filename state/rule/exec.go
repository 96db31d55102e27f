// Package rule is what rules are written with: the transaction that runs, the records that it reads
// and writes, parties and their keys, parameters, the ledger's day, and rejections. The packages
// beside it hold the rules, a subject each; the engine, package state, runs them.
package rule

import (
	"carbonledger/tx"
)

// Tx runs transactions, one at a time, over an overlay.
type Tx struct {
	*Overlay
	Chain *Chain
	Facts Facts
	// Version of the rules that this block follows; Facts.Version may already
	// be the next block's.
	Version uint32
	Height  uint64
	// LogSize is the size of the log before this block, and before its running hash.
	LogSize uint64
	Before  tx.ID
	// Refounding says that the block is one.
	Refounding bool
	// DryRun is never set in a block. A dry run leaves no record, so a rule must not let it probe sealed orders.
	DryRun bool
	// Closed is the business day that this block closed, 0 for none; RootAsked says
	// that it was asked to leave the root of its state.
	Closed    tx.Day
	RootAsked bool

	// Of the transaction that runs:
	Asker Account
	// Own are the signing keys of the asker, Others those of other parties.
	Own, Others []KeyFacts
	Verified    tx.Verified
	// ReceiptAt is the receipt in an entry of the log.
	ReceiptAt func(index uint64) tx.Receipt
	Op        int
	// running is the operation that began last: one of the transaction, or one that it approves.
	running *tx.Operation
	// CarriedOut is what its approvals carried out, with CarriedBytes in its record.
	CarriedOut   []tx.CarriedOut
	CarriedBytes int
	// Orders are the orders that it has created, for its receipt.
	Orders []tx.ReceiptOrder

	// day is the business day of the instant dayOf: see today.
	day   tx.Day
	dayOf tx.Instant

	Accounts accountCache

	// Touched has whom each recorded transaction of the block touched. History is what the
	// block adds to the history, which had HistorySize bytes before.
	Touched     [][]Touch
	Touches     []Touch // a buffer in which Touched lie
	Entry       []byte  // a buffer in which entries of statements are made
	History     []byte
	HistorySize uint64
}

func New(c *Chain, store Store, f Facts) *Tx {
	x := &Tx{Overlay: newOverlay(store), Chain: c, Facts: f, Version: f.Version, Accounts: newAccountCache()}
	x.owner = x
	return x
}

// Today is the ledger's day. Its calendar is worked out once for an instant:
// many operations of a block ask.
func (x *Tx) Today() tx.Day {
	if x.day == 0 || x.dayOf != x.Facts.Time {
		x.day, x.dayOf = x.Facts.Day(), x.Facts.Time
	}
	return x.day
}

// CheckYear refuses a year before the market's first or after today's.
func (x *Tx) CheckYear(year tx.Year) *tx.Rejection {
	if today := x.Today().Year(); year > today {
		return Counted(tx.BadYear, "", today, year)
	}
	if year < FirstYear {
		return Counted(tx.BadYear, "", FirstYear, year)
	}
	return nil
}

// saved is what a rollback restores beside the overlay.
type saved struct {
	chain     *Chain
	facts     Facts
	closed    tx.Day
	rootAsked bool
	dirty     bool
}

func (x *Tx) Save() saved {
	x.Begin()
	return saved{x.Chain, x.Facts, x.Closed, x.RootAsked, x.Accounts.Dirty}
}

func (x *Tx) Restore(s saved) {
	x.rollBack()
	x.Meter.Stored = 0
	x.CarriedOut, x.CarriedBytes, x.Orders = nil, 0, nil
	x.Chain, x.Facts, x.Closed, x.RootAsked = s.chain, s.facts, s.closed, s.rootAsked
	// A key or an account that the transaction made is gone again; what the
	// cache would say of it was never asked.
	x.Accounts.Dirty = s.dirty
}

func No(r tx.Reason) *tx.Rejection { return &tx.Rejection{Reason: r} }

func About(r tx.Reason, subject string) *tx.Rejection {
	return &tx.Rejection{Reason: r, Subject: subject}
}

// Counted is a no with numbers: what there was, or may be, and what was asked for.
func Counted[A, B ~int | ~int64 | ~int32 | ~uint32](r tx.Reason, subject string, have A, want B) *tx.Rejection {
	return &tx.Rejection{Reason: r, Subject: subject, Have: int64(have), Want: int64(want)}
}

// Touch is a record that a transaction wrote in a party's name, as it left it; the key
// is empty for the asking party itself.
type Touch struct {
	Party, Key string
	Value      []byte
}
