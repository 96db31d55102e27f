// Package places bounds how many open things of each kind a party has, from protocol version 3 on. A rule takes a
// place for the party that opens a thing, and frees it when the thing ends.
//
// What was opened under an earlier version or by an opening position took no place, so activation locks nobody out.
// Ending such a thing frees a place if any is taken. A party therefore never has more than the limit plus what it had
// at activation.
package places

import (
	"slices"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

const since = 3

// Kind is a kind of open thing. Its limit is the parameter "open." + Kind.
type Kind string

// The kinds are part of keys and rejections.
const (
	Prepared            Kind = "prepared"
	Applications        Kind = "applications"
	Pledges             Kind = "pledges"
	Freezes             Kind = "freezes"
	Projects            Kind = "projects"
	ProjectsYearly      Kind = "projects.yearly"
	Reports             Kind = "reports"
	Comments            Kind = "comments"
	CancellationsYearly Kind = "cancellations.yearly"
	Orders              Kind = "orders"
	Offers              Kind = "offers"
	Sessions            Kind = "sessions"
)

const rangePlaces byte = 0x76

// Subject declares the limits and the record of this package.
var Subject = rule.Subject{
	Parameters: []*rule.Parameter{
		Prepared.Limit("2000", "prepared transactions of a party that wait for approval"),
		Applications.Limit("1000", "undecided applications of a party: surrender, offset, carry-over and cancellation together"),
		Pledges.Limit("1000", "pledges of a pledgor that are not released"),
		Freezes.Limit("10000", "freezes of a court that are not fully lifted"),
		Projects.Limit("500", "CCER projects of an owner that are neither registered nor ended"),
		ProjectsYearly.Limit("1000", "CCER projects that an owner publishes in a calendar year, withdrawn ones included"),
		Reports.Limit("2000", "monitoring reports of an owner that are neither registered nor ended"),
		Comments.Limit("1000", "a party's comments on submissions still open for comment; the CCER registry has no limit"),
		CancellationsYearly.Limit("5000", "cancellations and retirements of CCER by a holder in a calendar year; offsets do not count"),
		Orders.Limit("10000", "open listed orders of a trader, including its bidding orders at an outside exchange"),
		Offers.Limit("1000", "open block offers and block orders of a trader"),
		Sessions.Limit("500", "bidding sessions that a seller applied for and the exchange has not announced or scheduled"),
	},
	Records: []rule.Record{
		{Range: rangePlaces, Name: "open things of a party", Key: "party kind", Value: "pairs of numbers: last day, count"},
	},
}

func (k Kind) parameter() string { return "open." + string(k) }

// Limit declares the kind's parameter. A module that has kinds of its own lists theirs in its Subject.
func (k Kind) Limit(most, what string) *rule.Parameter {
	return &rule.Parameter{
		Name: k.parameter(), Default: most, Values: rule.UpTo(1_000_000), Since: since,
		Means: "maximum number of " + what, Source: rule.OperatorsChoice,
	}
}

// Forever is the last day of a place that does not lapse.
const Forever tx.Day = 9999_12_31

// group counts the places that lapse after the same day.
type group struct{ until, count int64 }

const groupBytes = 16

// taken returns a party's places that have not lapsed, and the index of the group with a last day, which may be empty.
func (k Kind) taken(x *rule.Tx, party string, until tx.Day) (c *rule.Cell, groups []group, at int) {
	c = x.At(rule.KeyOf2(x.Key(), rangePlaces, party, string(k)))
	for b := range slices.Chunk(c.Value, groupBytes) {
		var g group
		if rule.Numbers(b, &g.until, &g.count); g.count > 0 && g.until >= int64(x.Today()) {
			groups = append(groups, g)
		}
	}
	if at = slices.IndexFunc(groups, func(g group) bool { return g.until == int64(until) }); at < 0 {
		groups, at = append(groups, group{until: int64(until)}), len(groups)
	}
	return c, groups, at
}

func put(x *rule.Tx, c *rule.Cell, groups []group) {
	b := x.Room(groupBytes * len(groups))[:0]
	for _, g := range groups {
		b = rule.AppendNumbers(b, g.until, g.count)
	}
	x.Set(c, b)
}

// Take gives the sender a place until the end of a day, or refuses with TOO_MANY. It writes, so it is a rule's last
// check.
func (k Kind) Take(x *rule.Tx, until tx.Day) *tx.Rejection { return k.TakeFor(x, x.Asker.Id, until) }

// TakeFor is Take for a party whose signed request the sender forwards.
func (k Kind) TakeFor(x *rule.Tx, party string, until tx.Day) *tx.Rejection {
	if x.Version < since {
		return nil
	}
	c, groups, at := k.taken(x, party, until)
	groups[at].count++
	var all int64
	for _, g := range groups {
		all += g.count
	}
	if most := x.WholeOn(k.parameter(), x.Today()); all > most {
		return rule.Counted(tx.TooMany, k.parameter(), most, all)
	}
	put(x, c, groups)
	return nil
}

// Free gives back a place that a party took with the same last day.
func (k Kind) Free(x *rule.Tx, party string, until tx.Day) {
	if x.Version < since {
		return
	}
	if c, groups, at := k.taken(x, party, until); groups[at].count > 0 {
		groups[at].count--
		put(x, c, groups)
	}
}

// Inherit gives a merged party's places that do not lapse to its successor, even above the limit.
func (k Kind) Inherit(x *rule.Tx, from, to string) {
	if _, old, i := k.taken(x, from, Forever); old[i].count > 0 {
		c, groups, at := k.taken(x, to, Forever)
		groups[at].count += old[i].count
		put(x, c, groups)
	}
}
