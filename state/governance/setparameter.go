package governance

import (
	"slices"
	"strings"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var parameterRules = []*rule.Rule{
	{
		Operation: "SetParameter", Chinese: "设置参数", English: "setting of a parameter",
		Roles: []tx.Role{tx.Ministry, tx.Exchange, tx.CCERExchange}, RolesSince: map[tx.Role]uint32{tx.CCERExchange: 4},
		Right: tx.RightPrepare, Persons: 2, Since: 1, Opening: true, Preparable: true,
		WayOut:      wayout.Amend("SetParameter").Note("but not for the past", "但不溯及既往"),
		Effects:     effect.SetRules,
		Audience:    rule.Everybody,
		Says:        "set the parameter {Name} to {\"Value\"} from {From} on",
		SaysChinese: "自{From}起将参数{Name}设为{\"Value\"}",
		Command: rule.Command{
			Use:   "parameter set {Name} {Value} --from {From|first day on which it applies; not before the ledger's day}",
			Short: "Set a market parameter from a given day (ministry, exchange, CCER exchange)",
			Long: `Set a market parameter from a given day, such as price.limit.listed (10/100),
offset.share (5/100), persons.OPERATION (2) or obligation.deadline.YEAR (2024-12-31).
composite.weights ("CEA21:2 CEA22:3"), price.reference.INSTRUMENT (79.42) and
hours.KIND ("09:30-11:30 13:00-15:00") are set by the exchange.
The CCER exchange sets hours.ccer and alert.ccer.NAME. "query parameters" lists all of them.

To extend a deadline, also one that has passed, set obligation.deadline.YEAR, carryover.until,
ccer.old.until, emission.deadline.DAY or ccer.deadline.DAY to the new last day, from today.
DAY is the original last day.`,
			Example: "obligation.deadline.2023 2024-12-31 --from 2024-01-02 --cosign ministry-2.key",
			By:      "ministry",
		},
		Source: "Interim Regulations, Art. 5 and 9",
		Promise: "Sets a parameter from a given day, which must be neither past nor an open trading day. The ministry cannot " +
			"require more persons than it has itself. From version 3 on, a deadline that is set from a past or open day applies at " +
			"once. It cannot move back to a day that has passed, and a closed year keeps its deadline. A cap gets " +
			"OPEN_BUSINESS while the ledger counts what is used, just after the activation of version 5.",
		Reasons: []tx.Reason{
			tx.BadParameterValue, tx.UnknownParameter, tx.WrongRole, tx.DateInPast, tx.DayOpen, tx.TooFewPersons, tx.YearClosed,
			tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetSetParameter, setParameter),
	},
}

// setParameter sets a parameter from a day on, not in the past: what was
// decided by an older value stays decided.
func setParameter(x *rule.Tx, o *tx.SetParameter) *tx.Rejection {
	x.Meter.Add(priceSetParameter)
	p, n := x.CheckParameter(o)
	switch {
	case n != nil:
		return n
	case x.Asker.Role != p.SetBy():
		return rule.About(tx.WrongRole, x.Asker.Role.String()+" "+x.Asker.Id)
	case p.LastDay && x.Version >= 3:
		return setLastDay(x, p, *o)
	case o.From < x.Facts.Day():
		return rule.Counted(tx.DateInPast, o.From.String(), x.Facts.Day(), o.From)
	case o.From <= x.Facts.OpenDay:
		// The rules of a day stand when it is opened.
		return rule.Counted(tx.DayOpen, o.From.String(), x.Facts.OpenDay.Next(), o.From)
	}
	if p.Check != nil {
		if n := p.Check(x, o); n != nil {
			return n
		}
	}
	if n := checkOwnPersons(x, o); n != nil {
		return n
	}
	if n := CheckSites(x, o); n != nil {
		return n
	}
	if n := checkScheduled(x, o); n != nil {
		return n
	}
	// Past this point the parameter is set.
	x.PutParameter(o)
	return nil
}

// priceSetParameter is for decoding and encoding a parameter's values, which can be many and short.
const priceSetParameter = 20 * meter.Unit

// maxScheduled bounds the values of a parameter for days to come, from version 3 on. Each use of it reads them all.
const maxScheduled = 32

// checkScheduled refuses one more value for a later day. A value can always be replaced, or set from tomorrow, so
// that values for the far future never block a parameter.
func checkScheduled(x *rule.Tx, o *tx.SetParameter) *tx.Rejection {
	if x.Version < 3 || o.From <= x.Today().Next() {
		return nil
	}
	scheduled := 0
	for _, v := range rule.DecodeParameters(x.At(rule.KeyOf1(x.Key(), rule.RangeParameter, o.Name)).Value) {
		if v.From == o.From {
			return nil
		}
		if v.From > x.Today() {
			scheduled++
		}
	}
	if scheduled >= maxScheduled {
		return rule.Counted(tx.TooMany, "future values of "+o.Name, maxScheduled, scheduled+1)
	}
	return nil
}

// checkOwnPersons: the ministry does not ask for more persons than it has itself
// on an operation that it may ask for; it could not take that back.
func checkOwnPersons(x *rule.Tx, o *tx.SetParameter) *tx.Rejection {
	operation, is := strings.CutPrefix(o.Name, rule.ParameterPersons)
	if !is {
		return nil
	}
	covered := rule.Covers(operation, x.Asker.Role, x.Version)
	r := rule.Named[operation]
	mayAsk := rule.MayEverAsk(r, x.Asker.Role) && r.RolesSince[x.Asker.Role] <= x.Version
	if !mayAsk && !slices.Contains(covered, "SetParameter") {
		return nil
	}
	need, _ := rule.ParsePersons(o.Value)
	return x.CheckPersonsFor(&x.Asker, x.Party(x.Asker.Id).Keys, need)
}
