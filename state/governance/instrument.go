package governance

import (
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var instrumentRules = []*rule.Rule{
	{
		Operation: "CreateInstrument", Chinese: "新增配额品种", English: "creation of an instrument",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut: wayout.Amend("AmendInstrument").
			Note("its price and first day, before that day", "限于首个交易日前变更参考价和该日期"),
		Effects:     effect.DefineInstrument,
		Audience:    rule.Everybody,
		Says:        "create the instrument {Instrument} for allowances of {Vintage}, traded from {From} on[, at first from the price {Price} a tonne]",
		SaysChinese: "新增{Vintage}年度配额品种{Instrument}，自{From}起交易[，初始参考价每吨{Price}]",
		Command: rule.Command{
			Use: "instrument create {Instrument} --vintage {Vintage|year of the allowances} --from {From|first trading day, after today} " +
				"[--price {Price|yuan a tonne: serves as the previous close until the first trade}]",
			Short: "Create the instrument of a new vintage (registry, with the ministry)",
			Long: `Create the instrument of a new vintage. It can be issued at once, and traded from a later
day. The ministry also signs (--cosign).`,
			Example: "CEA24 --vintage 2024 --from 2025-01-02 --price 97.49 --cosign registry-2.key --cosign ministry.key --cosign ministry-2.key",
			By:      "registry",
		},
		Source:  "plans 国环规气候〔2025〕2号 and 〔2026〕1号: the registry creates each year's allowances",
		Promise: "Creates the instrument of a vintage that has none. Its units can be issued at once, and are traded from a later day on. The ministry signs too.",
		Reasons: []tx.Reason{tx.BadInstrument, tx.MissingCosignature, tx.InstrumentExists, tx.DateInPast},
		Run:     rule.By((*tx.Operation).GetCreateInstrument, createInstrument),
	},
	{
		Operation: "SetCalendar", Chinese: "设置年度日历", English: "setting of a year's calendar",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Amend("SetCalendar").Note("for days after today", "限于今日之后的日期"),
		Effects:     effect.SetRules,
		Audience:    rule.Everybody,
		Says:        "set the calendar of {Year}\nclosed: {Closed?|no weekday}\nweekends on which people work: {Working?|none}",
		SaysChinese: "设置{Year}年日历\n休市日：{Closed?|无}\n调休工作日：{Working?|无}",
		Command: rule.Command{
			Use: "calendar set {Year} [--closed {Closed|weekdays without trade and work: 2025-01-01,2025-01-28..2025-02-04; a range means its weekdays}] " +
				"[--working {Working|Saturdays and Sundays on which people work, such as 2025-01-26,2025-02-08}]",
			Short:   "Set the holidays and working weekends of a year (ministry)",
			Long:    "Replace the holidays and working weekends of a year. Today and earlier days do not change.",
			Example: "2025 --closed 2025-01-01,2025-01-28..2025-02-04 --working 2025-01-26,2025-02-08 --cosign ministry-2.key",
			By:      "ministry",
		},
		Source:  "yearly notice of the State Council on holidays",
		Promise: "Replaces a year's closed weekdays and working weekends. Today and earlier days cannot change.",
		Reasons: []tx.Reason{tx.BadCalendar, tx.DateInPast},
		Run:     rule.By((*tx.Operation).GetSetCalendar, setCalendar),
	},
}

// createInstrument creates the instrument of a vintage: a founding document cannot know them all.
func createInstrument(x *rule.Tx, o *tx.CreateInstrument) *tx.Rejection {
	if !rule.ValidID(o.Instrument) || o.Vintage < rule.FirstYear || o.Vintage > 9999 || o.Price < 0 || o.Price > rule.MaxPrice || !o.From.Valid() || len(x.Chain.Instruments) == rule.MaxInstruments {
		return rule.About(tx.BadInstrument, o.Instrument)
	}
	if n := x.AgreesByRole(tx.Ministry, "CreateInstrument"); n != nil {
		return n
	}
	for _, i := range x.Chain.Instruments {
		// A year's deduction and true-up are of the units of its vintage.
		if i.Code == o.Instrument || i.Vintage == o.Vintage {
			return rule.About(tx.InstrumentExists, i.Code)
		}
	}
	// Orders, freezes and pledges name instruments and batches in the same field.
	if x.Version >= 3 && x.At(rule.KeyOf1(x.Key(), rule.RangeOf[tx.Reduction](), o.Instrument)).Exists() {
		return rule.About(tx.InstrumentExists, o.Instrument+" is a batch of CCER")
	}
	if o.From <= x.Today() {
		return rule.Counted(tx.DateInPast, o.Instrument, x.Today().Next(), o.From)
	}
	// Past this point the instrument exists.
	x.AddInstrument(o)
	return nil
}

// setCalendar sets a year's holidays, which the State Council announces in the autumn before.
func setCalendar(x *rule.Tx, o *tx.SetCalendar) *tx.Rejection {
	if o.Year < rule.FirstYear || o.Year > 9999 {
		return rule.About(tx.BadCalendar, rule.YearName(o.Year))
	}
	x.Meter.Add(meter.CalendarStep * meter.Work(len(o.Closed)+len(o.Working)))
	for _, list := range []struct {
		days    []tx.Day
		weekend bool
	}{{o.Closed, false}, {o.Working, true}} {
		for i, d := range list.days {
			if !d.Valid() || d.Year() != o.Year || rule.Weekend(d) != list.weekend || i > 0 && d <= list.days[i-1] {
				return rule.About(tx.BadCalendar, d.String())
			}
		}
	}
	old, today := x.Chain.Calendar(o.Year), x.Today()
	past := func(days []tx.Day) []tx.Day {
		n, _ := slices.BinarySearch(days, today+1)
		return days[:n]
	}
	if o.Year < today.Year() || !slices.Equal(past(old.Closed), past(o.Closed)) || !slices.Equal(past(old.Working), past(o.Working)) {
		return rule.Counted(tx.DateInPast, rule.YearName(o.Year), today.Next(), today)
	}
	// Past this point the calendar is set.
	x.SetCalendar(o)
	return nil
}
