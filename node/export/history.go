package export

import (
	"math"
	"sort"

	"carbonledger/tx"
)

// history has the earlier names, provinces and groups of the accounts that changed.
type history struct {
	// outside has the trades of outside CCER exchanges, by day.
	outside map[tx.Day][]outsideTrade
	changes map[string][]change
	// recorded counts the trades that the exchange has recorded so far, by day.
	recorded map[tx.Day]int64
	// placed has the heights of the orders that followed a change at the same ledger time, as under a script clock.
	placed     map[tx.OrderName]uint64
	lastChange tx.Instant
	// keys has the rights and limits that operations gave to each public key. The ledger never adds a key twice.
	keys map[string][]keyChange
}

// change is an account before one of its changes, and the place of that change in the history.
type change struct {
	before   party
	height   uint64
	time     tx.Instant
	recorded int64
}

// readHistory reads what tables need from the log before they are written.
func (e *export) readHistory() error {
	e.history = history{
		changes: map[string][]change{}, recorded: map[tx.Day]int64{}, placed: map[tx.OrderName]uint64{},
		outside: map[tx.Day][]outsideTrade{}, keys: map[string][]keyChange{},
	}
	return e.eachTransaction(func(t *logged) error {
		e.operationCount += uint64(len(t.done))
		if t.record.Receipt.Reason != tx.Accepted {
			return nil
		}
		for _, done := range t.done {
			err := e.noteOperation(t.record.Receipt, done.Operation)
			if err != nil {
				return err
			}
		}
		return nil
	})
}

func (e *export) noteOperation(r *tx.Receipt, o *tx.Operation) error {
	reference, day := o.OrderReference(), r.Time.Day()
	if reference != nil && r.Time == e.history.lastChange {
		e.history.placed[tx.OrderName{Party: r.Party, Reference: *reference}] = r.Height
	}
	switch o := messageOf(o).Addr().Interface().(type) {
	case *tx.RecordTrade:
		e.history.recorded[day]++
	case *tx.RecordCCERTrade:
		e.history.outside[day] = append(e.history.outside[day], outsideTrade{o, r.Height})
	case *tx.TradeCCER:
		block := &tx.RecordCCERTrade{Method: tx.BlockTrade}
		e.history.outside[day] = append(e.history.outside[day], outsideTrade{block, r.Height})
	case *tx.CloseDay:
		e.history.recorded[o.Day] = math.MaxInt32
	case *tx.FileEvidence:
		e.progress.of++
	case *tx.StateTotals:
		e.statements = append(e.statements, dayStatement{r, o})
	case *tx.OpenAccount:
		e.history.noteRights(r, o.Keys...)
	case *tx.RecoverKeys:
		e.history.noteRights(r, o.Keys...)
	case *tx.AddKey:
		e.history.noteRights(r, o.Key)
	case *tx.SetKeyRights:
		e.history.noteRights(r, tx.ProvenKey{Key: o.Key, Rights: o.Rights})
	case *tx.SetKeyLimit:
		return e.noteLimit(r, o)
	case *tx.ChangeAccount:
		return e.noteChange(r, o.Party)
	case *tx.SetGroup:
		err := e.noteChange(r, o.Party)
		p := e.named[o.Party]
		p.Group = o.Group
		e.named[o.Party] = p
		return err
	}
	return nil
}

func (e *export) noteChange(r *tx.Receipt, id string) error {
	before := e.named[id]
	p, existed, err := e.v.PartyAt(r.Height-1, id)
	if existed {
		before = partyOf(&p)
		before.Group = e.named[id].Group // the ledger keeps no earlier groups
	}
	h := &e.history
	h.changes[id] = append(h.changes[id], change{before, r.Height, r.Time, h.recorded[r.Time.Day()]})
	h.lastChange = r.Time
	return err
}

// partyWhen returns an account as it was before the first change that later accepts.
func (e *export) partyWhen(id string, later func(*change) bool) party {
	then := func(id string) party {
		changes := e.history.changes[id]
		i := sort.Search(len(changes), func(i int) bool { return later(&changes[i]) })
		if i < len(changes) {
			return changes[i].before
		}
		return e.named[id]
	}
	p := then(id)
	p.Province = then(p.Region).Name
	return p
}

// partyAt returns an account as it was when a block began.
func (e *export) partyAt(id string, height uint64) party {
	return e.partyWhen(id, func(c *change) bool { return c.height >= height })
}

// partyOn returns an account as it was at the end of a day, or as it is now for the day 0.
func (e *export) partyOn(id string, day tx.Day) party {
	return e.partyWhen(id, func(c *change) bool { return day != 0 && c.time.Day() > day })
}

// traders returns the accounts of a trade as they were when it was made.
func (e *export) traders(t *tx.TradeRecord) (seller, buyer party) {
	later := func(c *change) bool {
		switch {
		case c.time.Day() != t.Day:
			return c.time.Day() > t.Day
		case t.Time == 0: // the exchange recorded it
			return c.recorded >= t.Number
		case c.time != t.Time:
			return c.time > t.Time
		}
		return c.height >= max(e.history.placed[t.Sell], e.history.placed[t.Buy])
	}
	return e.partyWhen(t.Sell.Party, later), e.partyWhen(t.Buy.Party, later)
}
