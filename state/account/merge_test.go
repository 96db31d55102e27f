package account

import (
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/state/book"
	"carbonledger/state/disk"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// mergeLedger runs parts of a merger over records that no script writes at once.
func mergeLedger(t *testing.T, day tx.Day) *rule.Tx {
	db, err := disk.Open("merge", disk.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	c, err := rule.NewChain(tx.Founding{ProtocolVersion: 1, Instruments: []tx.Instrument{{Code: "CEA24", Vintage: 2024}}})
	if err != nil {
		t.Fatal(err)
	}
	return rule.New(c, db, rule.Facts{Time: day.Start(), Version: 1})
}

// TestMergeYearEnds: after a merger the one that goes on held, at the end of each
// past year, what both held.
func TestMergeYearEnds(t *testing.T) {
	x := mergeLedger(t, 20220301)
	in := func(day tx.Day, party string, sub book.SubBalance, n tx.Tonnes) {
		x.Facts.Time = day.Start()
		book.Change(x, party, "CEA24", sub, n)
	}
	in(20220301, "gone", book.RegistryAvailable, 10)
	in(20230301, "gone", book.TradingAvailable, 5)
	in(20230401, "stays", book.RegistryAvailable, 100)
	in(20240301, "stays", book.RegistryAvailable, -40)
	in(20250301, "gone", book.RegistryAvailable, -3)
	years := []tx.Year{2021, 2022, 2023, 2024, 2025}
	var want []tx.Tonnes
	for _, y := range years {
		a, b := book.EndOfYear(x, "gone", "CEA24", y), book.EndOfYear(x, "stays", "CEA24", y)
		want = append(want, a.All()+b.All())
	}
	if !slices.Equal(want, []tx.Tonnes{0, 10, 115, 75, 72}) {
		t.Fatalf("before the merger the years ended with %v", want)
	}
	x.Facts.Time = tx.Day(20260301).Start()
	mergeHolding(x, "gone", "stays", "CEA24")
	var have []tx.Tonnes
	for _, y := range years {
		h := book.EndOfYear(x, "stays", "CEA24", y)
		have = append(have, h.All())
	}
	if !slices.Equal(have, want) {
		t.Errorf("after the merger the years ended with %v, not %v", have, want)
	}
	_, gone := book.HoldingOf(x, "gone", "CEA24")
	_, stays := book.HoldingOf(x, "stays", "CEA24")
	if gone.All() != 0 || stays.Of[book.RegistryAvailable] != 67 || stays.Of[book.TradingAvailable] != 5 {
		t.Errorf("the merger left %v and %v", gone, stays)
	}
}

// TestMergeSales: net sales of all years are those of both.
func TestMergeSales(t *testing.T) {
	x := mergeLedger(t, 20250301)
	book.AddSales(x, 2024, "gone", "CEA24", 7, 2)
	book.AddSales(x, 2025, "gone", "CEA24", 1, 0)
	book.AddSales(x, 2024, "stays", "CEA24", 10, 20)
	mergeSales(x, "gone", "stays", "CEA24")
	for _, w := range []struct {
		year         tx.Year
		party        string
		sold, bought tx.Tonnes
	}{{2024, "stays", 17, 22}, {2025, "stays", 1, 0}, {2024, "gone", 0, 0}, {2025, "gone", 0, 0}} {
		if _, sold, bought := book.SalesOf(x, w.year, w.party, "CEA24"); sold != w.sold || bought != w.bought {
			t.Errorf("%s in %d sold %d and bought %d", w.party, w.year, sold, bought)
		}
	}
}

// TestOneInstrumentAYear: a founding with two of one vintage is none.
func TestOneInstrumentAYear(t *testing.T) {
	f := tx.Founding{ProtocolVersion: 1, Instruments: []tx.Instrument{{Code: "CEA23", Vintage: 2023}, {Code: "CEA24", Vintage: 2024}}}
	if _, err := rule.NewChain(f); err != nil {
		t.Error(err)
	}
	f.Instruments[1].Vintage = 2023
	if _, err := rule.NewChain(f); err == nil || !strings.Contains(err.Error(), `"CEA23" and "CEA24"`) {
		t.Errorf("two instruments of 2023: %v", err)
	}
}
