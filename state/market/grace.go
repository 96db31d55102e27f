package market

import (
	"carbonledger/state/internal/outage"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Nobody could withdraw an order during an outage, so afterwards it is protected for a while. It keeps its priority.

const graceSince = 4

// maxGrace is a day in seconds: no order rests longer.
const maxGrace = 24 * 60 * 60

var graceParameters = []*rule.Parameter{
	{Name: allowanceMarket.grace, Since: graceSince, Exchange: true, Default: "300", Values: rule.ANumber, Source: assumed,
		Means: "seconds after an outage in which orders and offers of allowances from before it can be withdrawn, but not taken"},
	{Name: ccerMarket.grace, Since: graceSince, CCERExchange: true, Default: "300", Values: rule.ANumber, Source: assumed,
		Means: "seconds after an outage in which orders and offers of CCER from before it can be withdrawn, but not taken"},
}

// protection returns the end of the last outage, and until when it protects earlier orders. Both are 0 if that is over.
func (v *venue) protection(x *rule.Tx) (resumed, until tx.Instant) {
	if x.Version < graceSince {
		return 0, 0
	}
	o := outage.Last(x)
	if o == nil {
		return 0, 0
	}
	until = o.Until + 1000*tx.Instant(min(x.WholeOn(v.grace, x.Today()), maxGrace))
	if until <= x.Facts.Time {
		return 0, 0
	}
	return o.Until, until
}

func checkUnprotected(x *rule.Tx, instrument string, standing []storedOrder) *tx.Rejection {
	resumed, until := venueOf(x, instrument).protection(x)
	for i := range standing {
		if r := &standing[i].order; r.Time < resumed {
			return rule.Counted(tx.OrderProtected, orderNumber(r.Number), until, x.Facts.Time)
		}
	}
	return nil
}
