package market

import (
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/locks"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Version 2 keeps no indexes, queues or shortfalls. The adoption builds them for the business that is open when version 3
// begins, and then sweeps each party, so that earlier freezes, restrictions and receivables take effect.

const adoptionJob = "(adoption)"

const rangeAdopted byte = 0x93

// Without a party, the record says that no adoption is needed any more.
var adoptionRecords = []rule.Record{
	{Range: rangeAdopted, Name: "locks adopted from version 2", Key: "party instrument", Value: "nothing"},
}

func adopted(x *rule.Tx) *rule.Cell { return x.At(append(x.Key(), rangeAdopted)) }

// markAdopted precedes all business that version 3 opens itself.
func markAdopted(x *rule.Tx) {
	if x.Version >= change.Since && !adopted(x).Exists() {
		x.Set(adopted(x), rule.Mark)
	}
}

func dayUnsettled(x *rule.Tx) bool { return x.Facts.OpenDay != 0 || settling(x) }

func needsAdoption(x *rule.Tx) bool {
	return x.Version >= change.Since && !adopted(x).Exists() && (dayUnsettled(x) || len(schedule(x)) > 0)
}

// startAdoption adopts the sessions, whose number is bounded, and leaves the day's orders and trades to the job.
func startAdoption(x *rule.Tx) {
	markAdopted(x)
	backlog.Push(x, backlog.Job{Name: adoptionJob})
	for _, waiting := range schedule(x) {
		_, s := session(x, waiting.Session)
		if indexSession(x, &s); locksUnits(&s) {
			adoptClaim(x, s.Seller, s.Instrument, s.Tonnes)
		}
		sweepAdopted(x, s.Seller)
	}
}

// adopt advances the job, and reports whether it is complete.
func (p *part) adopt() bool {
	x := p.x
	p.did(tx.WorkEndOrders, x.Today())
	progress := backlog.Progress(x, adoptionJob)
	for n := progress.Number() + 1; dayUnsettled(x) && n <= x.Facts.Orders+x.Facts.Trades; n++ {
		if n <= x.Facts.Orders {
			adoptOrder(x, n)
		} else if _, t := tradeOfDay(x, x.Facts.LastDay, n-x.Facts.Orders); t.State == tx.TradeRecorded && !t.Auction {
			adoptClaim(x, t.Sell.Party, t.Instrument, t.Tonnes)
		}
		if p.full() {
			x.SetNumber(progress, n)
			return false
		}
	}
	x.Set(progress, nil)
	return true
}

func adoptOrder(x *rule.Tx, number int64) {
	c, r := orderOfDay(x, x.Facts.LastDay, number)
	if r.State != tx.OrderOpen {
		return
	}
	reportPlaced(x, &r, remaining(&r))
	// A slot may end, and be booked, before the party's sweep has its turn.
	if a, _ := x.Account(r.Party); r.Side == tx.Buy && a.Restriction >= tx.NoTrading {
		endOrder(x, c, &r, tx.EndedByRestriction)
		return
	}
	if r.Direct && r.Kind == tx.Listed && r.Day == x.Facts.OpenDay {
		queueOf(&r).push(x, r.Number)
	}
	if indexOrder(x, &r); r.Side == tx.Sell {
		adoptClaim(x, r.Party, r.Instrument, remaining(&r))
	}
	sweepAdopted(x, r.Party)
}

func adoptClaim(x *rule.Tx, party, instrument string, tonnes tx.Tonnes) {
	if c := x.At(rule.KeyOf2(x.Key(), rangeAdopted, party, instrument)); !c.Exists() {
		x.Set(c, rule.Mark)
		locks.Recount(x, party, instrument)
	}
	locks.AddShortfall(x, party, instrument, tonnes)
}

func sweepAdopted(x *rule.Tx, party string) { startSweep(x, party, standingGrounds(x, party)) }

// standingGrounds are the grounds that follow from a party's present state.
func standingGrounds(x *rule.Tx, party string) grounds {
	switch a, _ := x.Account(party); {
	case a.Closed:
		return groundClosed
	case a.Restriction >= tx.NoTrading:
		return groundRestricted
	case sellerOwes(x, party):
		return groundOwing
	}
	return groundFrozen
}
