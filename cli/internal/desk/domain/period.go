package domain

import (
	"cmp"
	"errors"
	"math"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Period is a range of days. A day of 0 leaves that end open.
type Period struct{ From, To tx.Day }

func (p Period) Has(day tx.Day) bool { return day >= p.From && (p.To == 0 || day <= p.To) }

// Pairs returns the period as query keys and values. It always sets "to", because no keys mean the default period.
func (p Period) Pairs(today tx.Day) []any {
	pairs := []any{"to", cmp.Or(p.To, max(p.From, today))}
	if p.From != 0 {
		pairs = append(pairs, "from", p.From)
	}
	return pairs
}

// monthUpTo and yearUpTo rely on a tx.Day being the number YYYYMMDD.
func monthUpTo(day tx.Day) Period { return Period{day/100*100 + 1, day} }
func yearUpTo(day tx.Day) Period  { return Period{day/10000*10000 + 101, day} }

func (p Period) dayBefore() tx.Day { return (p.From.Start() - 1).Day() }

// RecentPeriod covers last month and this one, so that a statement is not empty early in a month.
func RecentPeriod(v *core.Visit) Period {
	return Period{monthUpTo(monthUpTo(v.Head.Day).dayBefore()).From, v.Head.Day}
}

// ChosenPeriod reads the period from the query. The default is RecentPeriod for a page, and all days for a download.
func ChosenPeriod(v *core.Visit) Period {
	if given := v.In.Values; !given.Has("from") && !given.Has("to") && !given.Has(core.DownloadKey) {
		p, query := RecentPeriod(v), v.Request.URL.Query()
		query.Set("from", p.From.String())
		v.Request = v.Request.Clone(v.Request.Context())
		v.Request.URL.RawQuery = query.Encode() // the page's downloads keep its period
		return p
	}
	p := Period{form.Optional[tx.Day](v.In, "from"), form.Optional[tx.Day](v.In, "to")}
	if p.To != 0 && p.To < p.From {
		v.In.Fail("to", "截止日不能早于起始日。", "The period must not end before it begins.")
	}
	return p
}

// PeriodChooser returns tabs for the usual periods and a form for any other. Both preserve the query key kept.
func PeriodChooser(v *core.Visit, path string, p Period, kept string) []page.Block {
	today, value := v.Head.Day, v.In.Values.Get(kept)
	tabs := &page.Tabs{Label: v.T("期间", "Period")}
	offer := func(zh, en string, usual Period) {
		tabs.Links = append(tabs.Links, page.Link{Text: v.T(zh, en),
			Href:    v.Link(path, append(usual.Pairs(today), kept, value)...),
			Current: usual == Period{p.From, cmp.Or(p.To, today)}})
	}
	if RecentPeriod(v) != yearUpTo(today) {
		offer("上月至今", "Since last month", RecentPeriod(v))
	}
	offer("上月", "Last month", monthUpTo(monthUpTo(today).dayBefore()))
	offer("本年", "This year", yearUpTo(today))
	offer("上年", "Last year", yearUpTo(yearUpTo(today).dayBefore()))
	offer("全部", "All", Period{To: today})
	f := &page.Form{Search: true, Buttons: []page.Button{{Label: v.T("查询", "Show"), Secondary: true}}, Fields: []page.Field{
		form.Field[tx.Day](v.Language, "from", v.T("起始日", "From")),
		form.Field[tx.Day](v.Language, "to", v.T("截止日", "To")),
		{Name: kept, Control: page.Hidden, Value: value},
	}}
	for i, day := range []tx.Day{p.From, p.To} {
		f.Fields[i].Optional = true
		if day != 0 {
			f.Fields[i].Value, f.Fields[i].Hint = day.String(), ""
		}
	}
	return []page.Block{tabs, f}
}

// HeightRange is the blocks after one height, up to and including another.
type HeightRange struct{ After, Until uint64 }

// HeightsOf returns the range of blocks in a period.
func HeightsOf(v *core.Visit, p Period) HeightRange {
	r := HeightRange{Until: v.Head.Height}
	if p.From != 0 {
		r.After = heightBefore(v, p.From)
	}
	if p.To != 0 && p.To < v.Head.Day {
		r.Until = heightBefore(v, p.To.Next())
	}
	return r
}

// heightBefore returns the last block before a day, or 0 if the ledger began later.
func heightBefore(v *core.Visit, day tx.Day) uint64 {
	if day > v.Head.Day {
		return v.Head.Height
	}
	in := &api.ListMoneyRequest{Party: v.Self.Id, AtTime: day.Start() - 1, MinHeight: v.Head.Height}
	out, err := v.Client.ListMoney(v.Ctx, in)
	if !api.IsBadRequest(err) {
		v.Fail(err)
	}
	return out.GetPage().Height
}

// StatementSize counts the events of the desk's party up to a height.
func StatementSize(v *core.Visit, height uint64) uint64 {
	if height == 0 || v.Err != nil {
		return 0
	}
	in := &api.ListStatementRequest{Party: v.Self.Id, AtHeight: height, After: math.MaxUint64}
	out, err := v.Client.ListStatement(v.Ctx, in)
	v.Fail(err)
	return out.GetSize_()
}

var errPastRange = errors.New("the event is past the range")

// EachOwnEvent calls take for each event of the desk's party in a range, oldest first. It fetches no earlier events.
func EachOwnEvent(v *core.Visit, r HeightRange, take func(*api.Event)) {
	if r.After >= r.Until {
		return
	}
	in := &api.EventsRequest{Party: v.Self.Id, After: StatementSize(v, r.After), Once: true}
	if v.Err != nil {
		return
	}
	err := v.Client.EachEvent(v.Ctx, in, func(e *api.Event) error {
		if e.Height > r.Until {
			return errPastRange
		}
		take(e)
		return nil
	})
	if !errors.Is(err, errPastRange) {
		v.Fail(err)
	}
}
