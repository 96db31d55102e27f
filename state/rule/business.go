package rule

import (
	"carbonledger/state/internal/change"
	"carbonledger/tx"
)

// Business is a kind of open business, such as a resting order, and what each change of circumstance does to it.
// Every kind of change is in Unaffected or in exactly one reaction. docs/rules.md is written from these declarations.
type Business struct {
	Name, Chinese string
	Unaffected    change.Kind
	Reactions     []Reaction
}

// Reaction is the outcome of some kinds of change for one kind of business. It needs no function if the business's
// next step reads the changed fact itself.
type Reaction struct {
	To      change.Kind
	Outcome change.Outcome
	// Text explains the outcome in the manual.
	Text string
	// Released says that the functions also run before protocol version 3.
	Released bool
	// Wait refuses the change while the business is open. It writes nothing.
	Wait func(*Tx, change.Event) *tx.Rejection
	// Round says when Wait runs.
	Round change.Round
	// Apply ends or moves the business.
	Apply func(*Tx, change.Event)
}

var businesses []Business

// Businesses lists the kinds of open business, in the order in which they react.
func Businesses() []Business { return businesses }

func (x *Tx) reactions(kind change.Kind) (all []Reaction) {
	for _, b := range businesses {
		for _, r := range b.Reactions {
			if r.To&kind != 0 && (r.Released || x.Version >= change.Since) {
				all = append(all, r)
			}
		}
	}
	return all
}

// CheckChange refuses a change that must wait for open business.
func (x *Tx) CheckChange(e change.Event) *tx.Rejection {
	for _, r := range x.reactions(e.Kind) {
		if r.Wait == nil || r.Round != e.Round {
			continue
		}
		if n := r.Wait(x, e); n != nil {
			return n
		}
	}
	return nil
}

// ApplyChange lets all open business react to a change, before the account's own record changes.
func (x *Tx) ApplyChange(e change.Event) {
	for _, r := range x.reactions(e.Kind) {
		if r.Apply != nil {
			r.Apply(x, e)
		}
	}
}
