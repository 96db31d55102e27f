// Package cover works out which of a company's allowances, held or on their way, cover which of its obligations.
package cover

import (
	"cmp"
	"slices"

	"carbonledger/tx"
)

// Source is where tonnes come from. Sources are used in this order.
type Source int

// The sources. Those up to Allocation arrive without the company's doing.
const (
	Held       Source = iota
	Bought            // traded, and not settled yet
	AtProvince        // allocated, and not released yet
	Carried           // in a carry-over that waits for a signature or a decision
	Allocation        // computed, and not issued yet
	Ordered           // in open buy orders, bids and block offers
	Requested         // in purchases that wait for a signature
	OnSale            // in sell orders, which the company can withdraw
	Committed         // in other applications and unsigned requests, which it can withdraw
	Carriable         // of an old vintage, which it can carry over
	Credits           // CCER, which it can offset
	sources
)

// Lot is tonnes of one vintage from one source. Credits have no vintage.
type Lot struct {
	Source  Source
	Vintage tx.Year
	Tonnes  tx.Tonnes
}

// Need is tonnes that a company must hand in.
type Need struct {
	Tonnes tx.Tonnes
	// Accepts reports whether a vintage counts. MaxCredits limits the use of CCER.
	Accepts    func(vintage tx.Year) bool
	MaxCredits tx.Tonnes

	// Lots and From are set by Assign: what covers the need, and its sum by source.
	Lots []Lot
	From [sources]tx.Tonnes
	// Offered is what each source had for the need, which may be more than it took.
	Offered [sources]tx.Tonnes
}

// Short is what the company neither has nor will get by waiting.
func (n *Need) Short() tx.Tonnes { return n.without(n.From[:Allocation+1]) }

// ToBuy is what no source covers.
func (n *Need) ToBuy() tx.Tonnes { return n.without(n.From[:]) }

func (n *Need) without(parts []tx.Tonnes) tx.Tonnes {
	rest := n.Tonnes
	for _, tonnes := range parts {
		rest -= tonnes
	}
	return rest
}

// Assign gives each tonne to at most one need, in the order of the needs. A need first takes the vintages that the
// fewest later needs accept, then the most certain source, then the oldest vintage. CCER come last.
func Assign(needs []*Need, lots []Lot) {
	lots = slices.Clone(lots)
	for i, n := range needs {
		rivals := func(l Lot) (count int) {
			for _, later := range needs[i+1:] {
				if l.Source == Credits || later.Tonnes > 0 && later.Accepts(l.Vintage) {
					count++
				}
			}
			return count
		}
		slices.SortStableFunc(lots, func(a, b Lot) int {
			return cmp.Or(rivals(a)-rivals(b), cmp.Compare(a.Source, b.Source), cmp.Compare(a.Vintage, b.Vintage))
		})
		for j := range lots {
			n.take(&lots[j])
		}
	}
}

func (n *Need) take(l *Lot) {
	tonnes := min(l.Tonnes, n.ToBuy())
	if l.Source == Credits {
		tonnes = min(tonnes, n.MaxCredits-n.From[Credits])
	} else if !n.Accepts(l.Vintage) {
		return
	}
	if n.Offered[l.Source] += l.Tonnes; tonnes > 0 {
		l.Tonnes -= tonnes
		n.From[l.Source] += tonnes
		n.Lots = append(n.Lots, Lot{l.Source, l.Vintage, tonnes})
	}
}
