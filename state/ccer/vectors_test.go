package ccer_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"

	"carbonledger/internal/methodfile"
	"carbonledger/state"
	"carbonledger/state/ccer"
	"carbonledger/state/formula"
	"carbonledger/state/internal/product"
	"carbonledger/state/methodology"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var vectorFile = flag.String("vectors", "testdata/vectors.json", "run this file of vectors")

type day tx.Day

func (d *day) UnmarshalText(text []byte) error {
	parsed, err := tx.ParseDay(string(text))
	*d = day(parsed)
	return err
}

// comments are the keys of a case that are for people.
type comments struct {
	What, Why, Source any
	Otherwise         any `json:"if_working_weekends_did_not_count"`
}

func decodeStrictly(t *testing.T, raw []byte, into any) {
	t.Helper()
	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	d.UseNumber()
	if err := d.Decode(into); err != nil {
		t.Fatal(err)
	}
}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// reasonOf is the name of a refusal, or "".
func reasonOf(n *tx.Rejection) string {
	if n == nil {
		return ""
	}
	return n.Reason.String()
}

func TestVectors(t *testing.T) {
	var file struct {
		About      any
		Reductions []json.RawMessage
		Rules      struct {
			Calendar struct {
				comments
				Closed  []day `json:"closed_weekdays"`
				Working []day `json:"working_weekends"`
			}
			Clocks, Days, Price, Turn, Offset, Serials []json.RawMessage
		}
	}
	raw, err := os.ReadFile(*vectorFile)
	if err != nil {
		t.Fatal(err)
	}
	decodeStrictly(t, raw, &file)
	l := newLedger(t, 2)
	v, err := l.View()
	l.must(err)
	defer v.Close()
	x := v.Source().Tx
	for i, days := range [][]day{file.Rules.Calendar.Closed, file.Rules.Calendar.Working} {
		for _, d := range days {
			year := x.Chain.Calendar(tx.Day(d).Year())
			list := [...]*[]tx.Day{&year.Closed, &year.Working}[i]
			*list = append(*list, tx.Day(d))
			x.Chain = x.Chain.WithCalendar(&year)
		}
	}
	cases, failed := 0, 0
	run := func(name string, all []json.RawMessage, play func(*testing.T, *rule.Tx, []byte)) {
		for i, raw := range all {
			var keys map[string]any
			if decodeStrictly(t, raw, &keys); len(keys) == 1 && keys["source"] != nil {
				continue // a comment on the section
			}
			if cases++; !t.Run(fmt.Sprint(name, "/", i+1), func(t *testing.T) { play(t, x, raw) }) {
				failed++
			}
		}
	}
	run("reductions", file.Reductions, playReduction)
	run("clocks", file.Rules.Clocks, playClock)
	run("days", file.Rules.Days, playDay)
	run("price", file.Rules.Price, playPrice)
	run("turn", file.Rules.Turn, playTurn)
	run("offset", file.Rules.Offset, playOffset)
	product := &serialSteps{ledger: newLedger(t, 2)}
	product.allowProjects()
	product.newProject("a", 1)
	run("serials", file.Rules.Serials, product.play)
	product.t = t
	if cases == 0 {
		t.Error("there are no cases")
	}
	t.Logf("vectors: %d cases, %d failed", cases, failed)
}

// filed turns JSON values into filed ones, and lists into items.
func filed(values map[string]any) (y tx.MonitoredYear) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		switch value := values[name].(type) {
		case []any:
			for _, item := range value {
				fields, _ := item.(map[string]any)
				y.Items = append(y.Items, tx.MonitoredItem{List: name, Values: filed(fields).Values})
			}
		case bool:
			y.Values = append(y.Values, tx.MonitoredValue{Name: name, Value: formula.Format(value)})
		default:
			y.Values = append(y.Values, tx.MonitoredValue{Name: name, Value: fmt.Sprint(value)})
		}
	}
	return y
}

func playReduction(t *testing.T, _ *rule.Tx, raw []byte) {
	var c struct {
		comments
		ID, Name    any
		Methodology string
		Facts       map[string]any
		Years       map[tx.Year]map[string]any
		Expected    struct {
			Refused string
			Tonnes  tx.Tonnes
			Years   map[tx.Year]struct {
				Steps       map[string]string
				Tonnes      tx.Tonnes
				ZeroBecause string `json:"zero_because"`
			}
		}
	}
	decodeStrictly(t, raw, &c)
	file := methodfile.Bundled()
	terms, err := file.Find(c.Methodology)
	if err != nil {
		t.Fatal(err)
	}
	m, n := methodology.Compile(terms)
	if n != nil {
		t.Fatal(n)
	}
	var total tx.Tonnes
	for _, year := range slices.Sorted(maps.Keys(c.Years)) {
		grid := file.Grid(fmt.Sprint(c.Years[year]["grid"]))
		delete(c.Years[year], "grid")
		values := filed(c.Years[year])
		got, n := m.Compute(methodology.Year{Facts: filed(c.Facts).Values, Filed: &values, Grid: grid, Trial: true, Explain: true})
		if n != nil {
			equal(t, fmt.Sprintf("%d, refusal %v", year, n), n.Subject, c.Expected.Refused)
			equal(t, "reason", n.Reason, tx.ConditionNotMet)
			return
		}
		total += got.Tonnes
		if c.Expected.Refused != "" {
			continue
		}
		want, steps := c.Expected.Years[year], map[string]string{}
		for _, s := range got.Steps {
			exact, _ := formula.ParseNumber(s.Value)
			steps[s.Name] = exact.FloatString(6)
		}
		for name, value := range want.Steps {
			equal(t, fmt.Sprintf("%d, step %s", year, name), steps[name], value)
		}
		equal(t, fmt.Sprint(year, ", tonnes"), got.Tonnes, want.Tonnes)
		equal(t, fmt.Sprint(year, ", zero because"), got.ZeroBecause, want.ZeroBecause)
	}
	equal(t, "refusal", "", c.Expected.Refused)
	equal(t, "years", len(c.Years), len(c.Expected.Years))
	equal(t, "tonnes", total, c.Expected.Tonnes)
}

func playClock(t *testing.T, x *rule.Tx, raw []byte) {
	var c struct {
		comments
		Opened, Received day
		Days             uint32 `json:"working_days"`
		Last             day    `json:"last_day"`
	}
	decodeStrictly(t, raw, &c)
	if c.Opened != 0 {
		equal(t, "last day for comments", ccer.LastCommentDay(x.Chain, tx.Day(c.Opened), c.Days), tx.Day(c.Last))
	} else {
		equal(t, "last day for the decision", x.Chain.WorkingDaysAfter(tx.Day(c.Received), int(c.Days)), tx.Day(c.Last))
	}
}

func playDay(t *testing.T, x *rule.Tx, raw []byte) {
	var c struct {
		comments
		Day, Applied day
		Refused      string
	}
	decodeStrictly(t, raw, &c)
	if c.Applied == 0 {
		equal(t, "start of construction", reasonOf(ccer.CheckBuilt(x, tx.Day(c.Day))), c.Refused)
	} else {
		equal(t, "start of production", reasonOf(ccer.CheckProduced(x, tx.Day(c.Day), tx.Day(c.Applied))), c.Refused)
	}
}

func playPrice(t *testing.T, x *rule.Tx, raw []byte) {
	var c struct {
		comments
		Trades [][2]int64 `json:"listed_trades_tonnes_fen"`
		Base   tx.Fen     `json:"next_base_fen"`
		Listed [2]tx.Fen  `json:"listed_from_to_fen"`
		Block  [2]tx.Fen  `json:"block_from_to_fen"`
	}
	decodeStrictly(t, raw, &c)
	var p tx.Product
	for _, trade := range c.Trades {
		product.AddListed(&p, start, tx.Tonnes(trade[0]), tx.Fen(trade[1]))
	}
	base := product.BasePrice(&p, start.Next())
	equal(t, "base price", base, c.Base)
	for method, want := range map[tx.TradeKind][2]tx.Fen{tx.Listed: c.Listed, tx.BlockTrade: c.Block} {
		low, high := product.PriceLimits(x, base, method)
		equal(t, method.String(), [2]tx.Fen{low, high}, want)
	}
}

func playTurn(t *testing.T, x *rule.Tx, raw []byte) {
	var c struct {
		comments
		Bought, Sold day
		Sell         day `json:"may_sell_from"`
		Buy          day `json:"may_buy_from"`
	}
	decodeStrictly(t, raw, &c)
	from := product.TradingDaysAfter(x, tx.Day(max(c.Bought, c.Sold)), x.WholeOn(product.ParameterTurnDays, start))
	equal(t, "first day of the opposite trade", from, tx.Day(max(c.Sell, c.Buy)))
}

func playOffset(t *testing.T, _ *rule.Tx, raw []byte) {
	var c struct {
		comments
		Due, Asked, Booked tx.Tonnes
		Before             tx.Tonnes `json:"offset_before"`
		OrRest             bool      `json:"or_what_is_left"`
		Refused            string
		Left               int64
	}
	decodeStrictly(t, raw, &c)
	l := newLedger(t, 2)
	l.oblige("a", c.Due)
	l.accept("registry", &tx.RegisterReduction{Batch: "B", Project: "P", To: "a", Tonnes: c.Before + c.Asked, Document: "R"})
	if c.Before > 0 {
		l.accept("a", &tx.Offset{Batch: "B", Tonnes: c.Before, Year: 2023, Application: "before"})
		l.decide("a", "before", true)
	}
	r := l.send("a", &tx.Offset{Batch: "B", Tonnes: c.Asked, Year: 2023, Application: "O", OrRest: c.OrRest})
	equal(t, "refusal", reasonOf(r.Rejection()), c.Refused)
	equal(t, "left", r.Have, c.Left)
	if r.Reason == tx.Accepted {
		l.decide("a", "O", true)
	}
	obligations := read(l, func(v *state.View) ([]tx.Obligation, error) {
		all, _, _, err := v.Obligations(2023, "", "a", "", 1)
		return all, err
	})
	equal(t, "booked", obligations[0].Offset-c.Before, c.Booked)
}

// serialSteps plays the steps of one product.
type serialSteps struct {
	*ledger
	reports uint32
}

func (l *serialSteps) play(t *testing.T, _ *rule.Tx, raw []byte) {
	var c struct {
		comments
		Issue, Cancel  tx.Tonnes
		Gives, Refused string
		Issues         []string
		Left           int64
	}
	decodeStrictly(t, raw, &c)
	l.t = t
	span := func(first, last int64) string { return fmt.Sprint(first, "-", last) }
	if c.Issue != 0 {
		l.reports++
		l.issue("a", 1, l.reports, c.Issue)
		issues := read(l.ledger, func(v *state.View) ([]tx.ProductIssue, error) {
			all, _, _, err := v.CCER().Issues(1, v.Head().Day, 0, "", 10)
			return all, err
		})
		equal(t, "issued", span(issues[0].First, issues[0].Last), c.Gives)
		return
	}
	number := fmt.Sprint("C", l.Sent)
	r := l.send("a", &tx.CancelCCER{Batch: tx.ProductName(1, 2023), Tonnes: c.Cancel, Kind: tx.VoluntaryBenefit, Cancellation: number})
	equal(t, "refusal", reasonOf(r.Rejection()), c.Refused)
	equal(t, "left", r.Have, c.Left)
	if r.Reason != tx.Accepted {
		return
	}
	got := read(l.ledger, func(v *state.View) (*tx.SerialRange, error) { return v.CCER().Cancellation(number) })
	equal(t, "cancelled", span(got.First, got.Last), c.Gives)
	var issues []string
	for _, i := range got.Issues {
		issues = append(issues, span(i.First, i.Last))
	}
	if c.Issues != nil {
		equal(t, "issues", fmt.Sprint(issues), fmt.Sprint(c.Issues))
	}
}
