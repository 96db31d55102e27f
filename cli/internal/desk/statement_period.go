package desk

import (
	"cmp"
	"errors"
	"math"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// statementPeriod is a range of days. A day of 0 leaves that end open.
type statementPeriod struct{ from, to tx.Day }

func (p statementPeriod) has(day tx.Day) bool { return day >= p.from && (p.to == 0 || day <= p.to) }

// pairs are the period's part of an address. They are never empty, which would stand for the default.
func (p statementPeriod) pairs(today tx.Day) []any {
	pairs := []any{"to", cmp.Or(p.to, max(p.from, today))}
	if p.from != 0 {
		pairs = append(pairs, "from", p.from)
	}
	return pairs
}

// A tx.Day is the number YYYYMMDD.
func monthUpTo(day tx.Day) statementPeriod { return statementPeriod{day/100*100 + 1, day} }
func yearUpTo(day tx.Day) statementPeriod  { return statementPeriod{day/10000*10000 + 101, day} }

func (p statementPeriod) dayBefore() tx.Day { return (p.from.Start() - 1).Day() }

// recentPeriod is the last month and this one, so that it is not empty on a month's first days.
func (v *visit) recentPeriod() statementPeriod {
	return statementPeriod{monthUpTo(monthUpTo(v.head.Day).dayBefore()).from, v.head.Day}
}

// chosenPeriod reads the period of the address. Without one, a page has the recent period, and a file has all.
func (v *visit) chosenPeriod() statementPeriod {
	if given := v.in.Values; !given.Has("from") && !given.Has("to") && !given.Has(downloadKey) {
		p, query := v.recentPeriod(), v.r.URL.Query()
		query.Set("from", p.from.String())
		v.r = v.r.Clone(v.r.Context())
		v.r.URL.RawQuery = query.Encode() // the page's downloads keep its period
		return p
	}
	p := statementPeriod{form.Optional[tx.Day](v.in, "from"), form.Optional[tx.Day](v.in, "to")}
	if p.to != 0 && p.to < p.from {
		v.in.Fail("to", "截止日不能早于起始日。", "The period must not end before it begins.")
	}
	return p
}

// periodChooser offers the usual periods and any other. It keeps one more key of the address.
func (v *visit) periodChooser(path string, p statementPeriod, kept string) []page.Block {
	today, value := v.head.Day, v.in.Values.Get(kept)
	tabs := &page.Tabs{Label: v.T("期间", "Period")}
	offer := func(zh, en string, usual statementPeriod) {
		tabs.Links = append(tabs.Links, page.Link{Text: v.T(zh, en), Href: v.link(path, append(usual.pairs(today), kept, value)...),
			Current: usual == statementPeriod{p.from, cmp.Or(p.to, today)}})
	}
	if v.recentPeriod() != yearUpTo(today) {
		offer("上月至今", "Since last month", v.recentPeriod())
	}
	offer("上月", "Last month", monthUpTo(monthUpTo(today).dayBefore()))
	offer("本年", "This year", yearUpTo(today))
	offer("上年", "Last year", yearUpTo(yearUpTo(today).dayBefore()))
	offer("全部", "All", statementPeriod{to: today})
	f := &page.Form{Search: true, Buttons: []page.Button{{Label: v.T("查询", "Show"), Secondary: true}}, Fields: []page.Field{
		form.Field[tx.Day](v.Language, "from", v.T("起始日", "From")),
		form.Field[tx.Day](v.Language, "to", v.T("截止日", "To")),
		{Name: kept, Control: page.Hidden, Value: value},
	}}
	for i, day := range []tx.Day{p.from, p.to} {
		if f.Fields[i].Optional = true; day != 0 {
			f.Fields[i].Value, f.Fields[i].Hint = day.String(), ""
		}
	}
	return []page.Block{tabs, f}
}

// heightRange is the blocks after one height, up to and including another.
type heightRange struct{ after, until uint64 }

func (v *visit) heightsOf(p statementPeriod) heightRange {
	r := heightRange{until: v.head.Height}
	if p.from != 0 {
		r.after = v.heightBefore(p.from)
	}
	if p.to != 0 && p.to < v.head.Day {
		r.until = v.heightBefore(p.to.Next())
	}
	return r
}

// heightBefore returns the last block before a day, or 0 if the ledger began later.
func (v *visit) heightBefore(day tx.Day) uint64 {
	if day > v.head.Day {
		return v.head.Height
	}
	out, err := v.client.ListMoney(v.ctx, &api.ListMoneyRequest{Party: v.self.Id, AtTime: day.Start() - 1, MinHeight: v.head.Height})
	if !api.IsBadRequest(err) {
		v.fail(err)
	}
	return out.GetPage().Height
}

// statementSize is the number of the own account's events up to a height.
func (v *visit) statementSize(height uint64) uint64 {
	if height == 0 || v.err != nil {
		return 0
	}
	out, err := v.client.ListStatement(v.ctx, &api.ListStatementRequest{Party: v.self.Id, AtHeight: height, After: math.MaxUint64})
	v.fail(err)
	return out.GetSize_()
}

var errPastRange = errors.New("the event is past the range")

// eachOwnEvent reads the own account's events of a range, oldest first, and none before it.
func (v *visit) eachOwnEvent(r heightRange, take func(*api.Event)) {
	if r.after >= r.until {
		return
	}
	in := &api.EventsRequest{Party: v.self.Id, After: v.statementSize(r.after), Once: true}
	if v.err != nil {
		return
	}
	if err := v.client.EachEvent(v.ctx, in, func(e *api.Event) error {
		if e.Height > r.until {
			return errPastRange
		}
		take(e)
		return nil
	}); !errors.Is(err, errPastRange) {
		v.fail(err)
	}
}
