package position

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"carbonledger/tx"
)

// TestEveryField: what is written is read again, whatever field of whatever table it stands in.
func TestEveryField(t *testing.T) {
	p := &Position{Signed: tx.BringForward{AsOf: 20241231, Money: 5, CumulativeTonnes: 6, CumulativeAmount: 7}}
	fields := 0
	for _, table := range p.tables() {
		row := reflect.New(table.rows.Type().Elem()).Elem()
		for _, c := range columns(row.Type()) {
			if fill(t, row.Field(c.index)); slices.Contains(partyColumns, c.name) {
				row.Field(c.index).SetString("plant")
			}
			fields++
		}
		table.rows.Set(reflect.Append(table.rows, row))
	}
	dir := filepath.Join(t.TempDir(), "register")
	if err := p.Write(dir); err != nil {
		t.Fatal(err)
	}
	again, err := Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(p, again) || fields < 90 {
		t.Errorf("of %d fields, written\n%+v\nread\n%+v", fields, p, again)
	}
	if err := p.Write(dir); err == nil {
		t.Error("an earlier position is overwritten")
	}
}

func fill(t *testing.T, v reflect.Value) {
	t.Helper()
	switch {
	case v.Type() == dayType:
		v.SetInt(20240229)
	case v.Kind() == reflect.String:
		v.SetString("=a, \"b\"")
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.Slice:
		v.SetBytes(bytes.Repeat([]byte{0x12}, 32))
	case v.CanInt():
		v.SetInt(2031)
	case v.CanUint():
		v.SetUint(9)
	default:
		t.Fatalf("a field of the type %s has no form in CSV", v.Type())
	}
}

// TestBadFiles: what is wrong is named, with file, line and column.
func TestBadFiles(t *testing.T) {
	register := "as_of,money_yuan\n2024-12-31,0.00\n"
	for _, c := range []struct{ name, content, want string }{
		{"register.csv", "", "the file is empty"},
		{"register.csv", "as_of\n", "register.csv must have one row"},
		{"holding.csv", "party\n", "holding.csv is not a table of a position; the tables are instruments, holdings"},
		{"holdings.csv", "party,instrument,tons\n", "column \"tons\"; the columns are party, instrument, tonnes"},
		{"holdings.csv", "party,instrument,tonnes\na,C,1\nb,C,x\n", "row 3, column C (tonnes)"},
		{"holdings.csv", "party,instrument,tonnes\na,C,1,2\n", "a column without a header"},
		{"money.csv", "party,amount_yuan\na,1.234\n", "row 2, column B (amount_yuan)"},
		{"freezes.csv", "party,lifts\n", "unknown column \"lifts\""},
		{"verifications.csv", "entity,year,report_sha256\na,2023,xy\n", "row 2, column C (report_sha256)"},
		{"obligation_years.csv", "year,closed\n2023,31.12.2024\n", "row 2, column B (closed)"},
		{"pledges.xls", "", "save it as pledges.xlsx"},
		{"pledges.csv.txt", "", "save it as pledges.xlsx"},
		{"pledges (1).csv", "", "is not a table"},
		{"总表.TSV", "", "is the same table"},
	} {
		dir := t.TempDir()
		for name, content := range map[string]string{"register.csv": register, c.name: c.content} {
			if name == c.name {
				content = c.content
			}
			if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := Read(dir); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s %q: %v, want %s", c.name, c.content, err, c.want)
		}
	}
	if _, err := Read(t.TempDir()); err == nil {
		t.Error("an empty directory is a register")
	}
}

// TestProblems: each thing that the ledger would refuse is found before anybody signs.
func TestProblems(t *testing.T) {
	sound := func() *Position {
		p := &Position{Signed: tx.BringForward{AsOf: 20241231, Money: 100, CumulativeTonnes: 10, CumulativeAmount: 1000, Instruments: []tx.InstrumentPosition{{Instrument: "CEA23", Tonnes: 50}}}}
		r := &p.Rows
		r.Holdings = []tx.OpeningHolding{{Party: "a", Instrument: "CEA23", Tonnes: 50, Trading: 10}}
		r.Money = []tx.OpeningMoney{{Party: "a", Amount: 100}}
		r.Pledges = []tx.PledgeRecord{{Registration: "P", Pledgor: "a", Instrument: "CEA23", Tonnes: 20}}
		r.Freezes = []tx.FreezeRecord{{Document: "F", Party: "a", Instrument: "CEA23", Tonnes: 20}}
		r.CcerBatches = []tx.OpeningBatch{{Batch: "b", Cancelled: 3}}
		r.CcerHoldings = []tx.ReductionHolding{{Party: "a", Batch: "b", Tonnes: 1}}
		r.Obligations = []tx.Obligation{{Entity: "a", Year: 2023, Due: 9, Surrendered: 6, Offset: 3, Completed: 20241220}, {Entity: "b", Year: 2023, Due: 5}}
		r.ObligationYears = []tx.OpeningYear{{Year: 2023, Closed: 20241231, OwnVintage: 6}}
		r.Volumes = []tx.Volume{{Year: 2024, Quarter: 1, Instrument: "CEA23", ListedTonnes: 10, ListedAmount: 1000}}
		return p
	}
	if all := sound().Problems(); len(all) > 0 {
		t.Fatalf("a sound position has the problems %q", all)
	}
	for want, change := range map[string]func(*Position){
		"the holdings add up to 50 t":          func(p *Position) { p.Signed.Instruments[0].Tonnes = 51 },
		"which instruments.csv does not name":  func(p *Position) { p.Signed.Instruments[0].Instrument = "CEA22" },
		"is in both rows 1 and 2":              func(p *Position) { p.Rows.Pledges = append(p.Rows.Pledges, p.Rows.Pledges[0]) },
		"11 t of 10 t are in the trading":      func(p *Position) { p.Rows.Holdings[0].Tonnes, p.Rows.Holdings[0].Trading = 10, 11 },
		"the rows add up to 1.00":              func(p *Position) { p.Signed.Money = 99 },
		"41 t of CEA23 of a are pledged":       func(p *Position) { p.Rows.Freezes[0].Tonnes = 21 },
		"is released: leave it out":            func(p *Position) { p.Rows.Pledges[0].Released = true },
		"which ccer_batches.csv does not name": func(p *Position) { p.Rows.CcerHoldings[0].Batch = "c" },
		"only 2 t of CCER were cancelled":      func(p *Position) { p.Rows.CcerBatches[0].Cancelled = 2 },
		"more is covered":                      func(p *Position) { p.Rows.Obligations[0].Surrendered = 7 },
		"but 1 t are missing":                  func(p *Position) { p.Rows.Obligations[0].Surrendered = 5 },
		"the day of completion is missing":     func(p *Position) { p.Rows.Obligations[0].Completed = 0 },
		"wait in applications":                 func(p *Position) { p.Rows.Obligations[1].Submitted = 1 },
		"2022 has no obligations":              func(p *Position) { p.Rows.ObligationYears[0].Year = 2022 },
		"7 t of its own vintage":               func(p *Position) { p.Rows.ObligationYears[0].OwnVintage = 7 },
		"the volumes come to 11 t":             func(p *Position) { p.Rows.Volumes[0].ListedTonnes = 11 },
	} {
		p := sound()
		change(p)
		if all := strings.Join(p.Problems(), "\n"); !strings.Contains(all, want) {
			t.Errorf("found %q, want %s", all, want)
		}
	}
}
