// Package merger keeps apart what merged firms brought to their successor. A merged firm is an origin. Operations go
// on naming it for the years up to its merger, and change its own part; the successor's records hold the sums.
// See ADR 051.
package merger

import (
	"slices"
	"strings"

	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	rangeOrigins    byte = 0x7b
	rangeOrigin     byte = 0x7c
	rangeDue        byte = 0x94
	rangeAllocation byte = 0x95
	rangeSearch     byte = 0x96
)

// Records are written from protocol version 3 on.
var Records = []rule.Record{
	{Range: rangeOrigins, Name: "origins of a successor", Key: "entity", Value: "ids, separated by spaces"},
	{Range: rangeOrigin, Name: "merged firm", Key: "entity", Numbers: "last_year early"},
	{Range: rangeDue, Name: "part of an obligation", Key: "year entity", Owner: "entity", Numbers: "due"},
	{Range: rangeAllocation, Name: "part of an allocation", Key: "entity instrument", Owner: "entity", Value: "an Allocation"},
	{Range: rangeSearch, Name: "search for early mergers", Value: "the last key that was read"},
}

// MaxOrigins bounds the work of summing a successor's parts.
const MaxOrigins = 100

// Origins returns the firms that were merged into an entity, directly or not.
func Origins(x *rule.Tx, entity string) []string {
	if x.Version < change.Since {
		return nil
	}
	c := x.At(rule.KeyOf1(x.Key(), rangeOrigins, entity))
	if !c.Exists() {
		return nil
	}
	return strings.Split(string(c.Value), " ")
}

// Origin describes a merged firm. It is zero for any other.
type Origin struct {
	// LastYear is the last year for which operations can name it.
	LastYear tx.Year
	// Early says that it merged before protocol version 3.
	Early bool
}

// originOf returns what Record stored.
func originOf(x *rule.Tx, entity string) Origin {
	var last, early int64
	rule.Numbers(x.At(rule.KeyOf1(x.Key(), rangeOrigin, entity)).Value, &last, &early)
	return Origin{tx.Year(last), early != 0}
}

// Record makes a firm and its origins the origins of another.
func Record(x *rule.Tx, from, to string, o Origin) {
	all := slices.Concat(Origins(x, to), Origins(x, from), []string{from})
	x.Set(x.At(rule.KeyOf1(x.Key(), rangeOrigins, to)), []byte(strings.Join(all, " ")))
	var early int64
	if o.Early {
		early = 1
	}
	x.Set(x.At(rule.KeyOf1(x.Key(), rangeOrigin, from)), rule.AppendNumbers(nil, int64(o.LastYear), early))
}

// Firm is whose emissions, obligation or allocation an operation is about. Its Region is the holder's.
type Firm struct {
	rule.Account
	// Holder owes and receives the units: the firm itself, or its successor.
	Holder rule.Account
}

// Merged reports whether the firm is an origin.
func (f *Firm) Merged() bool { return f.Id != f.Holder.Id }

// FirmOf returns an open entity, or an origin that existed in the year and has an open successor. With a refusal it
// returns the account as it is.
func FirmOf(x *rule.Tx, id string, year tx.Year) (Firm, *tx.Rejection) {
	a, n := x.Entity(id)
	if a.Closed && x.Version >= change.Since && year <= originOf(x, id).LastYear {
		if holder, closed := x.Entity(x.Successor(id)); closed == nil {
			a.Region = holder.Region
			return Firm{a, holder}, nil
		}
	}
	return Firm{a, a}, n
}
