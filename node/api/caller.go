package api

import (
	"context"
	"slices"

	"carbonledger/tx"
)

// CallerRights answers what the caller of a request may read. It is for a query whose answer mixes the data of many
// methods. Unlike MayRead it logs nothing by itself: call Log. A failure to decide fails the query.
type CallerRights struct {
	a    *access
	role tx.Role
}

// RightsOfCaller is for use inside Query or List.
func RightsOfCaller(ctx context.Context) CallerRights {
	a := callOf(ctx).access
	p, _, err := a.view.Party(a.party)
	a.failed = first(a.failed, err)
	return CallerRights{a, p.Role}
}

// Party is the caller's, or empty if it has not authenticated.
func (c CallerRights) Party() string { return c.a.party }

// Reads reports whether the caller gets all that a method answers about a party's record, or only the part that the
// method shows of other parties. The record's instrument may be empty. An empty party asks about all parties.
func (c CallerRights) Reads(method, party, instrument string) (whole, partial bool) {
	whole, err := c.a.sees(method, party)
	c.a.failed = first(c.a.failed, err)
	reach := rights[method][c.a.column]
	oversees := instrument != "" && overseer(reach, c.role) && inMarketOf(c.a.view, c.role, instrument)
	return whole || oversees, reach&part != 0
}

// Conceal clears the figures of a dry run's receipt that Check would not show, and returns the other party whose
// record the refusal is about, if there is one. raw is the transaction.
func (c CallerRights) Conceal(r *tx.Receipt, raw []byte) (other string) {
	_, other = thirdParty(r)
	check := *c.a
	check.reach = rights["Check"][check.column]
	c.a.failed = first(c.a.failed, check.dryRun(r, raw))
	if check.subject != "" && other == "" {
		return r.Party
	}
	return other
}

// Log enters the request in the read log as a read of these parties' data. Empty names and repetitions do not count.
func (c CallerRights) Log(parties []string) {
	a := c.a
	own := slices.Contains(parties, a.party)
	others := slices.DeleteFunc(slices.Clone(parties), func(p string) bool { return p == "" || p == a.party })
	slices.Sort(others)
	others = slices.Compact(others)
	switch {
	case len(others) > 0 && c.role == tx.Court: // a company reads its log, and must not learn that a freeze is coming
		a.subject = a.party
	case len(others) == 1:
		a.subject = others[0]
	case len(others) > 1 && a.column == byRegion:
		a.subject = a.party + "/*"
	case len(others) > 1:
		a.subject = "*"
	case own:
		a.subject = a.party
	}
}
