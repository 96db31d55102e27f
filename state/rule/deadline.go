package rule

import "carbonledger/tx"

// Extensions declares the parameters PREFIX+DAY. Each moves the deadlines that a module computes for DAY to the day
// that is its value. The module passes every such deadline through Tx.Extended, and stores only original days.
func Extensions(prefix, means string) *Parameter {
	return &Parameter{
		Name: prefix + "DAY", Since: 3, LastDay: true, Means: means, Source: "design: relief after an outage",
		Of: func(_ *Chain, what string) bool {
			day, err := tx.ParseDay(what)
			return err == nil && day.String() == what
		},
		Values: values{looks: "a day such as 2026-04-03, not before DAY", holds: func(_ *Chain, of, value string) bool {
			original, _ := tx.ParseDay(of)
			day, err := tx.ParseDay(value)
			return err == nil && day >= original
		}},
	}
}

// Extended returns the day to which the Extensions with a prefix have moved a deadline, or else the deadline itself.
func (x *Tx) Extended(prefix string, deadline tx.Day) tx.Day {
	if x.Version < 3 || deadline == 0 {
		return deadline
	}
	value := x.Parameter(prefix+deadline.String(), x.Today())
	if value == "" {
		return deadline
	}
	day, err := tx.ParseDay(value)
	if err != nil {
		panic("state: the parameter " + prefix + deadline.String() + " holds no day")
	}
	return day
}
