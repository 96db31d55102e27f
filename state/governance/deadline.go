package governance

import (
	"strings"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// setLastDay sets a parameter that holds a deadline, from version 3 on. Rules and queries compare with the value in
// force when they run, so a later deadline also covers what was done before it was set.
func setLastDay(x *rule.Tx, p *rule.Parameter, o tx.SetParameter) *tx.Rejection {
	// No rule of a trading day reads a deadline, so an open day is no obstacle.
	o.From = max(o.From, x.Today())
	if p.Fixed != nil {
		if n := p.Fixed(x, o.Name[strings.LastIndexByte(o.Name, '.')+1:]); n != nil {
			return n
		}
	}
	day := dayIn(o.Value)
	if day < o.From && day < dayIn(x.Parameter(o.Name, o.From)) {
		return rule.Counted(tx.DateInPast, o.Name, o.From, day)
	}
	if n := checkScheduled(x, &o); n != nil {
		return n
	}
	// Past this point the deadline is set.
	x.PutParameter(&o)
	// A value that was scheduled before must not take the extension back when its day comes.
	c := x.At(rule.KeyOf1(x.Key(), rule.RangeParameter, o.Name))
	var kept []byte
	for _, v := range rule.DecodeParameters(c.Value) {
		if v.From <= o.From || dayIn(v.Value) >= day {
			kept = rule.AppendToList(kept, &v)
		}
	}
	x.Set(c, kept)
	return nil
}

// dayIn returns the day that a checked value holds, or 0 if the parameter is not set.
func dayIn(value string) tx.Day {
	day, _ := tx.ParseDay(value)
	return day
}
