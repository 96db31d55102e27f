package position

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// founding is a network with the parties of testdata/register.
type founding struct {
	tx.Founding
	signers []tx.PrivateKey // of the registry and the ministry
}

func testFounding(t *testing.T) *founding {
	f := &founding{Founding: tx.Founding{
		ChainID: "test", ProtocolVersion: state.ProtocolVersion, ScriptClock: true, Start: tx.Day(20250107).Start(),
		Instruments: []tx.Instrument{{Code: "CEA22", Vintage: 2022}, {Code: "CEA23", Vintage: 2023}},
		Parties: []tx.OpenAccount{
			{Id: "registry", Role: tx.Registry}, {Id: "ministry", Role: tx.Ministry}, {Id: "region", Role: tx.RegionDepartment},
			{Id: "bank", Role: tx.SettlementBank}, {Id: "court", Role: tx.Court},
			{Id: "entity-1", Role: tx.KeyEmittingEntity, Region: "region", USCC: tx.PracticeUSCC(1)},
			{Id: "entity-2", Role: tx.KeyEmittingEntity, Region: "region", USCC: tx.PracticeUSCC(2)},
		},
	}}
	for i := range f.Parties {
		a := &f.Parties[i]
		for person := range 2 {
			seed := sha256.Sum256(fmt.Append(nil, a.Id, person))
			key, err := tx.NewPrivateKey(tx.Ed25519, seed[:])
			if err != nil {
				t.Fatal(err)
			}
			if a.Name, a.Keys = a.Id, append(a.Keys, tx.ProvenKey{Key: key.Public()}); i < 2 {
				f.signers = append(f.signers, key)
			}
		}
	}
	return f
}

func (f *founding) network() Network {
	n := Network{Instruments: f.Instruments, Today: f.Start.Day()}
	for _, a := range f.Parties {
		n.Accounts = append(n.Accounts, tx.Party{Id: a.Id, Role: a.Role, Region: a.Region})
	}
	return n
}

// book signs and executes an opening on a real ledger, which panics if its books do not balance.
func (f *founding) book(t *testing.T, p *Position) *tx.Rejection {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ledger, err := state.Open("ledger", f.Founding, tx.NewVerifier(f.Hash), state.Options{FS: vfs.NewMem(), CheckConservation: true})
	must(err)
	defer func() { must(ledger.Close()) }()
	pages, err := p.Pages()
	must(err)
	head := ledger.Head()
	block := tx.Block{Stamp: head.Time, AppliedHash: head.Hash}
	for i, o := range openingOperations(p.Totals(pages), pages) {
		body := &tx.Body{ChainId: f.ChainID, Party: "registry", Reference: fmt.Sprint(i), Operations: []tx.Operation{o}}
		raw, err := tx.NewTransaction(f.Hash, body, f.signers...)
		must(err)
		block.Transactions = append(block.Transactions, raw)
	}
	raw, err := block.Marshal()
	must(err)
	applied, err := ledger.Apply([]state.Entry{{Index: 1, Block: raw}})
	must(err)
	for i := range block.Transactions {
		if refusal := applied[0].Receipts[i].Rejection(); refusal != nil {
			return refusal
		}
	}
	return nil
}

// otherTables are those that testdata/register lacks, and columns that it leaves out.
var otherTables = map[string]string{
	"carried_over.csv": "entity,tonnes\nentity-1,7\n",
	"year_ends.csv":    "party,instrument,year,tonnes\nentity-1,CEA22,2024,500\n",
	"volumes.csv":      "year,quarter,instrument,trades,listed_tonnes,listed_amount_yuan\n2024,4,CEA22,3,200,180.00\n",
	"market_years.csv": "year,trades,listed_tonnes,cumulative_tonnes,cumulative_amount_yuan\n2024,3,200,1000,900.00\n",
	"allocations.csv":  "entity,instrument,pre,pre_tonnes,at_region\nentity-1,CEA23,true,9,2000\nentity-2,CEA23,true,9,300\n",
	"holdings.csv": "party,instrument,tonnes,trading,receivable\nentity-1,CEA22,90000,1500,0\nentity-2,CEA22,30000,0,5\n" +
		"entity-2,CEA23,32000,0,0\nregion,CEA23,3000,0,0\n",
}

// TestAcceptedPositionsAreBooked changes cells and rows at random. The ledger must book whatever the check accepts.
func TestAcceptedPositionsAreBooked(t *testing.T) {
	longtest.Slow(t)
	f, dir := testFounding(t), registerWith(t, otherTables)
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil {
		t.Fatal(err)
	}
	kinds := [][]string{
		{"", "0", "1", "4", "5", "300", "2000", "90000", "9万吨", "-1", "9223372036854775807"},
		{"2018", "2019", "2022", "2023", "2024", "2025", "2026", "2027"},
		{"entity-1", "entity-2", "bank", "court", "region"},
		{"CEA22", "CEA23", "cea23", "CEA24"},
		{"", "2024-11-05", "2024-12-09", "2024-12-31", "2025-01-06", "2025-01-07", "2025-01-08"},
		{"", "true", "false"},
		{"B-17", "R-17", "B 18", strings.Repeat("长", 65), "a\u202eb"},
	}
	random, accepted, refused := rand.New(rand.NewPCG(1, 2)), 0, 0
	for range 300 {
		path := files[random.IntN(len(files))]
		original, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(strings.TrimSpace(string(original)), "\n")
		for range 1 + random.IntN(2) {
			at := 1 + random.IntN(len(lines)-1)
			if random.IntN(6) == 0 {
				lines = append(lines, lines[at])
			}
			cells := strings.Split(lines[at], ",")
			cell := &cells[random.IntN(len(cells))]
			kind := kinds[max(0, slices.IndexFunc(kinds, func(values []string) bool { return slices.Contains(values, *cell) }))]
			*cell = kind[random.IntN(len(kind))]
			lines[at] = strings.Join(cells, ",")
		}
		changed := strings.Join(lines, "\n")
		if err := os.WriteFile(path, []byte(changed), 0o600); err != nil {
			t.Fatal(err)
		}
		if p, problems := openAndCheck(dir, f.network()); problems != "" {
			refused++
		} else if accepted++; f.book(t, p) != nil {
			t.Errorf("the check accepts %s, and the ledger answers %v:\n%s", filepath.Base(path), f.book(t, p), changed)
		}
		if err := os.WriteFile(path, original, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if accepted < 50 || refused < 50 {
		t.Errorf("%d accepted and %d refused: the changes do not reach both outcomes", accepted, refused)
	}
}

func (emptyStore) Keys(byte, func([]byte) bool) error { return nil }

// TestAbandonRemovesWhatPagesWrite fails if a page writes a kind of record that AbandonOpening does not know.
func TestAbandonRemovesWhatPagesWrite(t *testing.T) {
	n := testFounding(t).network()
	p, problems := openAndCheck(registerWith(t, otherTables), n)
	if problems != "" {
		t.Fatal(problems)
	}
	for _, l := range p.tables() {
		if l.rows.Len() == 0 {
			t.Errorf("the position has no %s", l.name)
		}
	}
	pages, err := p.Pages()
	if err != nil {
		t.Fatal(err)
	}
	x := p.scratchLedger(n)
	abandon := tx.Operation{Operation: &tx.Operation_AbandonOpening{AbandonOpening: &tx.AbandonOpening{Document: "d"}}}
	for _, o := range append(openingOperations(p.Totals(append(pages, []byte("missing"))), pages), abandon) {
		if refusal := run(x, o); refusal != nil {
			t.Fatal(refusal)
		}
	}
	left := map[string]bool{}
	for _, c := range x.Written() {
		if name, _, _ := rule.Describe([]byte(c.Key), c.Value); c.Exists() {
			left[name] = true
		}
	}
	if got := slices.Sorted(maps.Keys(left)); !slices.Equal(got, []string{"opening position", "party"}) {
		t.Errorf("these records remain: %q", got)
	}
}
