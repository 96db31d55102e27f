package position

import (
	"cmp"
	"crypto/sha256"
	"math"
	"reflect"

	"carbonledger/cli/internal/openingpages"
	"carbonledger/state"
	"carbonledger/state/book"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Network is what is known about the network that is to take a position over. For what is left out, a check assumes
// whatever suits the position.
type Network struct {
	// Instruments are all that exist.
	Instruments []tx.Instrument
	// Accounts exist already. Others can be opened later, with any role.
	Accounts []tx.Party
	// Today is the ledger's day.
	Today tx.Day
	// Version is the protocol version.
	Version uint32
}

// Stand-in accounts. No real id contains a space.
const standInMinistry, standInRegion = "stand-in ministry", "stand-in region"

// rehearse books the position with the ledger's own rules, in memory. The ledger stops at the first refusal, so a
// position that fails is booked once more, row by row, to list the others.
func (c *check) rehearse(n Network) {
	pages, err := openingpages.Cut(&c.p.Rows, n.Version)
	if err != nil {
		c.sum("%v", err)
		return
	}
	signed := c.p.Totals(pages)
	// The rest of a transaction is its references and the signatures of two institutions.
	if room := tx.MaxTransactionBytes - 2000; signed.Size() > room {
		c.sum("the position has %d pages, and one transaction can sign about %d", len(pages), room/(sha256.Size+2))
		return
	}
	x := c.p.scratchLedger(n)
	operations := openingOperations(signed, pages)
	refusal := run(x, operations[0])
	if refusal != nil && (refusal.Reason != tx.OpeningTotalsDiffer || !c.sumsWrong) {
		c.sum("register, instruments: the ledger would refuse the totals: %v; %s", refusal, remedy("register", refusal))
	}
	for i := 1; i < len(operations) && refusal == nil; i++ {
		refusal = run(x, operations[i])
	}
	if refusal == nil {
		c.checkRegionHoldings(x)
		return
	}
	if signed.AsOf.Valid() {
		c.rehearseRows(c.p.scratchLedger(n), signed)
	}
	if c.found.Count == 0 {
		c.sum("the ledger would refuse the position: %v", refusal)
	}
}

func openingOperations(signed *tx.BringForward, pages [][]byte) []tx.Operation {
	all := []tx.Operation{{Operation: &tx.Operation_BringForward{BringForward: signed}}}
	for _, page := range pages {
		all = append(all, tx.Operation{Operation: &tx.Operation_BringForwardPage{BringForwardPage: &tx.BringForwardPage{Page: page}}})
	}
	return all
}

func run(x *rule.Tx, o tx.Operation) *tx.Rejection {
	x.Begin()
	return rule.For(&o).Run(x, &o)
}

func (c *check) rehearseRows(x *rule.Tx, signed *tx.BringForward) {
	var one Position
	single := one.tables()
	for k, l := range c.p.tables() {
		for i := 0; i < l.rows.Len() && l.name != "instruments"; i++ {
			single[k].rows.Set(l.rows.Slice(i, i+1))
			before := x.Save()
			if refusal := x.OpenPage(signed, &one.Rows); refusal != nil {
				if x.Restore(before); !c.reported[rowID{l.name, i}] {
					c.row(l.name, i, "the ledger would refuse it: %v; %s", refusal, remedy(l.name, refusal))
				}
			}
		}
		single[k].rows.Set(reflect.Zero(l.rows.Type()))
	}
}

// checkRegionHoldings checks the sum of what a province holds for entities. The rules check each row alone, and an
// audit would report the sum.
func (c *check) checkRegionHoldings(x *rule.Tx) {
	sums := map[place]tx.Tonnes{}
	for i, a := range c.p.Rows.Allocations {
		entity, _ := x.Account(a.Entity)
		at := place{entity.Region, a.Instrument}
		sums[at] = book.Capped(sums[at], a.AtRegion)
		if _, h := book.HoldingOf(x, at.party, at.instrument); a.AtRegion > 0 && sums[at] > h.Of[book.RegistryAvailable] {
			c.row("allocations", i, "at_region adds up to %s t of %s, which holds %s t", sums[at], at, h.Of[book.RegistryAvailable])
		}
	}
}

// constraints explain the ledger's BAD_OPENING, which does not say which condition failed.
var constraints = map[string]string{
	"register":      "as_of must not be after the ledger's day, and each instrument needs one row with a realistic close",
	"verifications": "report_sha256 is required, and height must be empty",
	"allocations":   "pre and final must be true where their tonnes are not 0",
	"obligations": "completed must be set exactly when all is covered, no day may be after as_of, forced must not exceed " +
		"surrendered, and only the documented columns may be filled",
	"obligation_years": "closed must not be after as_of, and own_vintage must not exceed what was surrendered",
	"freezes":          "carried must be empty",
	"volumes":          "quarter must be 0 to 4, and no count may be negative",
	"market_years":     "the year's volumes must not exceed its cumulative figures, and no count may be negative",
}

func remedy(name string, r *tx.Rejection) string {
	switch {
	case r.Reason == tx.BadOpening && constraints[name] != "":
		return constraints[name]
	case r.Reason == tx.UnknownCounterparty:
		return "the account must be open and have a role that fits this column"
	case r.Reason == tx.UnknownInstrument:
		return "spell it as the genesis document does"
	case r.Reason == tx.BadYear:
		return "use a year from 2019 up to that of as_of"
	case r.Reason == tx.AmountNotPositive:
		return "leave out a row without an amount"
	}
	return "correct the row"
}

// emptyStore is a ledger without records.
type emptyStore struct{}

func (emptyStore) Read(into, _ []byte, _ bool) ([]byte, bool, error) { return into, false, nil }

// scratchLedger returns a ledger with the network's accounts and stand-ins for the missing ones, on which the ministry
// has agreed.
func (p *Position) scratchLedger(n Network) *rule.Tx {
	chain := &rule.Chain{Instrument: map[string]tx.Instrument{}}
	add := func(i tx.Instrument) {
		if _, known := chain.Instrument[i.Code]; !known && rule.ValidID(i.Code) && len(chain.Instruments) < rule.MaxInstruments {
			chain.Instrument[i.Code], chain.Instruments = i, append(chain.Instruments, i)
		}
	}
	for _, i := range n.Instruments {
		add(i)
	}
	if n.Instruments == nil {
		p.eachText([]string{"instrument"}, func(code *string) { add(tx.Instrument{Code: *code}) })
	}
	if n.Today == 0 {
		n.Today = p.Signed.AsOf
	}
	x := rule.New(chain, emptyStore{}, rule.Facts{Time: n.Today.Start(), Version: cmp.Or(n.Version, state.ProtocolVersion)})
	for i := range n.Accounts {
		x.PutParty(&n.Accounts[i])
	}
	standIn := func(role tx.Role) func(*string) {
		return func(id *string) {
			if rule.ValidID(*id) && !x.At(rule.KeyOf1(x.Key(), rule.RangeOf[tx.Party](), *id)).Exists() {
				x.PutParty(&tx.Party{Id: *id, Role: role, Region: standInRegion})
			}
		}
	}
	p.eachText([]string{"court"}, standIn(tx.Court))
	p.eachText(partyColumns, standIn(tx.KeyEmittingEntity)) // an entity fits every other column
	for _, i := range chain.Instruments {
		book.Change(x, standInRegion, i.Code, book.RegistryAvailable, math.MaxInt64)
	}
	x.PutParty(&tx.Party{Id: standInMinistry, Role: tx.Ministry})
	for _, person := range []string{"first", "second"} {
		x.Others = append(x.Others, rule.KeyFacts{Party: standInMinistry, Person: person, Rights: tx.AllRights})
	}
	x.Accounts.BlockEnds()
	return x
}
