package position

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Problems lists what does not add up within the position, up to a limit. Source.Check also applies the ledger's rules.
func (p *Position) Problems() []string {
	c := check{p: p}
	c.consistency()
	return bilingual.English(c.found.Lines())
}

// Check lists what does not add up and what the ledger's rules would refuse, up to a limit, and counts all of it.
func (s *Source) Check(n Network) (problems []string, count int) {
	c := check{p: s.Position, origins: s.origins}
	c.consistency()
	c.rehearse(n)
	return bilingual.English(c.found.Lines()), c.found.Count
}

type check struct {
	p       *Position
	origins map[string]origin
	found   table.Problems
	// reported has the rows with a problem; sumsWrong is set by a problem that is not one row's.
	reported  map[rowID]bool
	sumsWrong bool
}

type rowID struct {
	table string
	index int
}

func (c *check) consistency() {
	c.reported = map[rowID]bool{}
	c.repeats()
	c.units()
	c.claims()
	c.ccer()
	c.duties()
	c.market()
}

// sum reports a problem that belongs to no single row.
func (c *check) sum(chinese, english string, a ...any) {
	c.sumsWrong = true
	c.found.Add(table.Problem{Message: bilingual.New(chinese, english, a...)})
}

// row reports a problem of one row.
func (c *check) row(name string, index int, chinese, english string, a ...any) {
	problem := table.Problem{File: name, Row: c.rowNumber(name, index), Message: bilingual.New(chinese, english, a...)}
	if o, ok := c.origins[name]; ok {
		problem.File, problem.Sheet = o.file, o.sheet
	}
	c.reported[rowID{name, index}] = true
	c.found.Add(problem)
}

func (c *check) rowNumber(name string, index int) int {
	if o, ok := c.origins[name]; ok {
		return o.rows[index]
	}
	return index + 1
}

// repeats reports rows with the same key. An account may have several rows of holdings or money, which the signed
// totals cover.
func (c *check) repeats() {
	for _, l := range c.p.tables() {
		names := strings.Fields(layouts[l.name].key)
		key := slices.DeleteFunc(columns(l.rows.Type().Elem()), func(c column) bool { return !slices.Contains(names, c.name) })
		seen := map[string]int{}
		for i := 0; i < l.rows.Len() && len(key) > 0; i++ {
			k := keyOf(l.rows.Index(i), key)
			if first, again := seen[k]; again {
				c.row(l.name, i, "%s在第%d行和第%d行重复，请只保留一行",
					"%s is in both rows %d and %d: keep one", k, c.rowNumber(l.name, first), c.rowNumber(l.name, i))
			} else {
				seen[k] = i
			}
		}
	}
}

func keyOf(row reflect.Value, key []column) string {
	parts := make([]string, len(key))
	for i, c := range key {
		parts[i] = show(row.Field(c.index))
	}
	return strings.Join(parts, " / ")
}

type place struct{ party, instrument string }

func (p place) text() bilingual.Text {
	return bilingual.New("%[2]s的%[1]s", "%s of %s", p.instrument, p.party)
}

func (c *check) units() {
	held, signed, owing := map[string]tx.Tonnes{}, map[string]bool{}, map[place]int{}
	for _, i := range c.p.Signed.Instruments {
		signed[i.Instrument] = true
	}
	for i, h := range c.p.Rows.Holdings {
		at := place{h.Party, h.Instrument}
		switch first, again := owing[at]; {
		case h.Tonnes < 0 || h.Receivable < 0 || h.Tonnes == 0 && h.Receivable == 0:
			c.row("holdings", i, "%s为%s吨，请删除没有持仓的行",
				"%s is %s t: leave out a row without units", at.text(), h.Tonnes)
		case h.Trading < 0 || h.Trading > h.Tonnes:
			c.row("holdings", i, "%s：交易持仓为%s吨，而总量为%s吨",
				"%s: %s t of %s t are in the trading holding", at.text(), h.Trading, h.Tonnes)
		case again && h.Receivable > 0: // no total covers receivables
			c.row("holdings", i, "%s在第%d行已有应收量，请只保留一处",
				"%s already has a receivable in row %d: keep one", at.text(), c.rowNumber("holdings", first))
		}
		if h.Receivable > 0 {
			owing[at] = i
		}
		if _, seen := held[h.Instrument]; !seen && !signed[h.Instrument] {
			c.row("holdings", i, "品种表中没有%s", "units of %s, which instruments.csv does not name", h.Instrument)
		}
		held[h.Instrument] += h.Tonnes
	}
	for _, i := range c.p.Signed.Instruments {
		if held[i.Instrument] != i.Tonnes {
			c.sum("品种表：%s为%s吨，而持仓合计为%s吨",
				"instruments: %s has %s t, the holdings add up to %s t", i.Instrument, i.Tonnes, held[i.Instrument])
		}
	}
	var money tx.Fen
	for i, m := range c.p.Rows.Money {
		if money += m.Amount; m.Amount <= 0 {
			c.row("money", i, "%s的资金为%s元，请删除没有资金的行",
				"%s has %s yuan: leave out a row without money", m.Party, m.Amount)
		}
	}
	if money != c.p.Signed.Money {
		c.sum("总表：资金为%s元，而各行合计为%s元",
			"register: the money is %s yuan, the rows add up to %s", c.p.Signed.Money, money)
	}
}

// claims checks that pledged and frozen units are in the registry holding.
func (c *check) claims() {
	free, claimed, rows := map[place]tx.Tonnes{}, map[place]tx.Tonnes{}, map[place][]rowID{}
	for _, h := range c.p.Rows.Holdings {
		free[place{h.Party, h.Instrument}] += h.Tonnes - h.Trading
	}
	for _, h := range c.p.Rows.CcerHoldings {
		free[place{h.Party, h.Batch}] += h.Tonnes
	}
	var order []place
	claim := func(row rowID, at place, t tx.Tonnes) {
		if rows[at] == nil {
			order = append(order, at)
		}
		claimed[at], rows[at] = claimed[at]+t, append(rows[at], row)
	}
	for i, r := range c.p.Rows.Pledges {
		if claim(rowID{"pledges", i}, place{r.Pledgor, r.Instrument}, r.Tonnes); r.Released {
			c.row("pledges", i, "%s已解除，请删除该行", "%s is released: leave it out", r.Registration)
		}
	}
	for i, r := range c.p.Rows.Freezes {
		claim(rowID{"freezes", i}, place{r.Party, r.Instrument}, r.Tonnes)
	}
	for _, at := range order {
		if claimed[at] > free[at] {
			c.sum("质押或冻结了%s吨（%s），而登记持仓为%s吨",
				"pledges, freezes: %s t of %s are pledged or frozen, %s t are in its registry holding",
				claimed[at], at.text(), free[at])
			for _, row := range rows[at] {
				c.reported[row] = true
			}
		}
	}
}

func (c *check) ccer() {
	batches := map[string]bool{}
	var cancelled, offset tx.Tonnes
	for _, b := range c.p.Rows.CcerBatches {
		batches[b.Batch] = true
		cancelled += b.Cancelled
	}
	for i, h := range c.p.Rows.CcerHoldings {
		if !batches[h.Batch] {
			c.row("ccer_holdings", i, "%s持有%s吨，但批次表中没有批次%s",
				"%s has %s t of the batch %s, which ccer_batches.csv does not name", h.Party, h.Tonnes, h.Batch)
		}
	}
	for _, o := range c.p.Rows.Obligations {
		offset += o.Offset
	}
	if offset > cancelled {
		c.sum("清缴表：已抵销%s吨，但只注销了%s吨CCER",
			"obligations: %s t were offset, but only %s t of CCER were cancelled", offset, cancelled)
	}
}

func (c *check) duties() {
	surrendered, years := map[tx.Year]tx.Tonnes{}, map[tx.Year]bool{}
	for i, o := range c.p.Rows.Obligations {
		switch left := o.Due - o.Surrendered - o.Offset - o.Deducted; {
		case o.Due == 0:
			c.row("obligations", i, "%s在%d年度无应清缴量，请删除该行",
				"nothing is due from %s for %d: leave the row out", o.Entity, o.Year)
		case left < 0:
			c.row("obligations", i, "应清缴%s吨（%s），而清缴量更多",
				"%s t are due from %s, more is covered", o.Due, o.Entity)
		case left > 0 && o.Completed != 0:
			c.row("obligations", i, "足额日期为%s，但尚缺%s吨", "completed on %s, but %s t are missing", o.Completed, left)
		case left == 0 && o.Deducted == 0 && o.Completed == 0:
			c.row("obligations", i, "已足额清缴，但缺少足额日期", "all is covered, but the day of completion is missing")
		case o.Submitted > 0:
			c.row("obligations", i, "尚有%s吨在申请中，请先作出决定",
				"%s t wait in applications: decide them first", o.Submitted)
		}
		surrendered[o.Year] += o.Surrendered
		years[o.Year] = true
	}
	for i, y := range c.p.Rows.ObligationYears {
		if !years[y.Year] {
			c.row("obligation_years", i, "%d年度没有应清缴记录", "%d has no obligations", y.Year)
		} else if y.OwnVintage > surrendered[y.Year] {
			c.row("obligation_years", i, "当年度配额清缴量为%s吨，但共清缴%s吨",
				"%s t of its own vintage, but only %s t were surrendered", y.OwnVintage, surrendered[y.Year])
		}
	}
}

func (c *check) market() {
	var tonnes tx.Tonnes
	var amount tx.Fen
	for _, v := range c.p.Rows.Volumes {
		tonnes += v.ListedTonnes + v.BlockTonnes + v.BiddingTonnes
		amount += v.ListedAmount + v.BlockAmount + v.BiddingAmount
	}
	if s := &c.p.Signed; tonnes > s.CumulativeTonnes || amount > s.CumulativeAmount {
		c.sum("总表：累计成交%s吨、%s元，而成交量表合计为%s吨、%s元",
			"register: %s t were traded for %s yuan, the volumes come to %s t for %s yuan",
			s.CumulativeTonnes, s.CumulativeAmount, tonnes, amount)
	}
}

// Parties returns all parties that a row names, sorted. Each needs an account before its page is booked.
func (p *Position) Parties() []string {
	all := map[string]bool{}
	p.eachText(partyColumns, func(party *string) { all[*party] = true })
	return slices.Sorted(maps.Keys(all))
}
