package market

import (
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/orderindex"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	rangeIndex      byte = 0x91
	rangeIndexEntry byte = orderindex.ByParty
)

var indexRecords = []rule.Record{
	{Range: rangeIndex, Name: "index of a party's orders or sessions", Key: "party kind", Numbers: "day entries"},
	{Range: rangeIndexEntry, Name: "entry of a party's index", Key: "party kind number", Value: "reference or session"},
}

// index lists a party's orders or sessions from version 3 on, oldest first, because rules cannot scan keys. It includes
// those that have ended since. Each trading day overwrites the orders of the day before.
type index struct {
	head      *rule.Cell
	day, size int64
}

func ordersOf(x *rule.Tx, party string) index   { return indexOf(x, party, "orders", x.Facts.LastDay) }
func sessionsOf(x *rule.Tx, party string) index { return indexOf(x, party, "sessions", 0) }

func indexOf(x *rule.Tx, party, kind string, day tx.Day) index {
	i := index{head: x.At(rule.KeyOf2(x.Key(), rangeIndex, party, kind))}
	if rule.Numbers(i.head.Value, &i.day, &i.size); i.day != int64(day) {
		i.day, i.size = int64(day), 0
	}
	return i
}

// entry is the record with the n-th name, from 1.
func (i index) entry(x *rule.Tx, n int64) *rule.Cell {
	return x.At(rule.AppendNumbers(rule.KeyOf2(x.Key(), rangeIndexEntry, i.head.Key[1:], ""), n))
}

func (i index) resize(x *rule.Tx, size int64) {
	x.Set(i.head, rule.AppendNumbers(x.Room(16)[:0], i.day, size))
}

func (i index) add(x *rule.Tx, name string) {
	x.Set(i.entry(x, i.size+1), []byte(name))
	i.resize(x, i.size+1)
}

func indexOrder(x *rule.Tx, r *tx.OrderRecord) {
	if x.Version >= change.Since && r.State == tx.OrderOpen {
		ordersOf(x, r.Party).add(x, r.Reference)
	}
}

func indexSession(x *rule.Tx, s *tx.BiddingSession) {
	if x.Version < change.Since || s.Auction {
		return
	}
	i := sessionsOf(x, s.Seller)
	if i.size > 0 && i.size%prunedAtOnce == 0 && !onHold(x, s.Seller) { // a sweep relies on the positions
		i.size = i.pruneSessions(x)
	}
	i.add(x, s.Session)
}

const prunedAtOnce = 1024

// pruneSessions drops the sessions that are over from the newest entries, and returns the new size. Without it a seller
// could lengthen its sweeps at will, by applying and withdrawing.
func (i index) pruneSessions(x *rule.Tx) int64 {
	kept := i.size - prunedAtOnce
	for n := kept + 1; n <= i.size; n++ {
		if _, s := session(x, string(i.entry(x, n).Value)); !isOver(x, &s) {
			kept++
			x.Set(i.entry(x, kept), []byte(s.Session))
		}
	}
	return kept
}
