package market

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A WithdrawAllOrders with an instrument or a key selects among the party's orders. Like a sweep, it runs in its
// transaction as far as it can, and otherwise as a job. It also drops ended orders from the party's index, so that a
// program that withdraws all day does not read them again.

const selectionSince = 4

// selectionJob, followed by the party, names the number of its jobs. A job's name also has a digest of its selection.
const selectionJob = "(withdrawal) "

// maxSelections bounds a party's unfinished jobs.
const maxSelections = 16

func selectionsOf(x *rule.Tx, party string) *rule.Cell {
	return backlog.Progress(x, selectionJob+party)
}

// withdrawing reports whether a selection of a party is unfinished. Its index then has a gap of outdated entries.
func withdrawing(x *rule.Tx, party string) bool {
	return x.Version >= selectionSince && selectionsOf(x, party).Exists()
}

// selection is the progress of one withdrawal: so many entries of the index are read, and so many of them kept.
type selection struct {
	party      string
	orders     tx.WithdrawAllOrders
	read, kept int64
}

func (s *selection) encode() []byte {
	orders, err := s.orders.Marshal()
	if err != nil {
		panic(fmt.Sprintf("state: encode a withdrawal: %v", err))
	}
	return slices.Concat(rule.AppendNumbers(nil, s.read, s.kept), []byte(s.party+"\x00"), orders)
}

func decodeSelection(b []byte) (s selection) {
	const numbers = 2 * 8
	rule.Numbers(b[:numbers], &s.read, &s.kept)
	party, orders := rule.CutKey(string(b[numbers:]))
	s.party = party
	rule.Decode([]byte(orders), &s.orders)
	return s
}

func withdrawSelected(x *rule.Tx, o *tx.WithdrawAllOrders) *tx.Rejection {
	if n := checkSelection(x, o); n != nil {
		return n
	}
	s := selection{party: x.Asker.Id, orders: *o}
	job := fmt.Sprintf("%s%s %.8x", selectionJob, s.party, sha256.Sum256(s.encode()))
	if backlog.Has(x, job) || ordersOf(x, s.party).size == 0 && !backlog.Has(x, adoptionJob) {
		return nil
	}
	for !backlog.Any(x) && x.Meter.Used() < sweepWork {
		if s.step(x) {
			return nil
		}
	}
	waiting := selectionsOf(x, s.party)
	if waiting.Number() == maxSelections {
		return rule.Counted(tx.TooMany, "unfinished withdrawals: try again in a few seconds", maxSelections, maxSelections+1)
	}
	book.Add(x, waiting, 1)
	backlog.Push(x, backlog.Job{Name: job})
	x.Set(backlog.Progress(x, job), s.encode())
	return nil
}

// checkSelection refuses a mistyped instrument or key, which would withdraw nothing.
func checkSelection(x *rule.Tx, o *tx.WithdrawAllOrders) *tx.Rejection {
	if o.Instrument != "" {
		if n := asset.CheckKnown(x, o.Instrument); n != nil {
			return n
		}
	}
	if o.Key != nil {
		if k, ok := x.KeyOwner(o.Key); !ok || k.Party != x.Asker.Id {
			return rule.About(tx.OrderKeyUnknown, o.Key.String())
		}
	}
	return nil
}

// withdrawSelected advances a job, and reports whether it is complete.
func (p *part) withdrawSelected(job string) bool {
	x := p.x
	p.did(tx.WorkEndOrders, x.Today())
	progress := backlog.Progress(x, job)
	s := decodeSelection(progress.Value)
	for !s.step(x) {
		if p.full() {
			x.Set(progress, s.encode())
			return false
		}
	}
	x.Set(progress, nil)
	waiting := selectionsOf(x, s.party)
	book.Add(x, waiting, -1)
	if waiting.Number() == 0 {
		x.Set(waiting, nil)
	}
	return true
}

// step visits the next order, oldest first, or reports that the withdrawal is complete.
func (s *selection) step(x *rule.Tx) (complete bool) {
	orders := ordersOf(x, s.party)
	switch {
	case s.read > orders.size: // the exchange has opened the next day, whose index is empty
		return true
	case s.read == orders.size:
		orders.resize(x, s.kept)
		return true
	}
	s.read++
	switch c, r := order(x, s.party, string(orders.entry(x, s.read).Value)); {
	case r.State != tx.OrderOpen:
	case s.orders.Selects(&r) && !isFinalBid(x, &r):
		endOrder(x, c, &r, tx.EndCauseUnspecified)
	default:
		s.kept++
		if s.kept < s.read {
			x.Set(orders.entry(x, s.kept), []byte(r.Reference))
		}
	}
	return false
}
