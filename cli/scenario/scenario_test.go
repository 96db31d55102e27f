package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"carbonledger/internal/carry"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// year is one that the program has.
func year(t *testing.T, name string) *File {
	t.Helper()
	f, err := Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// founding is what a plan's network begins with.
func founding(t *testing.T, p *Plan) tx.Founding {
	t.Helper()
	founding := tx.Founding{
		ChainID: "test", Hash: tx.Domain{7}, ProtocolVersion: state.ProtocolVersion, ScriptClock: true, Start: p.Start(),
		Instruments: p.Instruments(), ClosedDays: p.ClosedDays(),
	}
	for id, role := range map[string]tx.Role{Ministry: tx.Ministry, Registry: tx.Registry, Timekeeper: tx.Timekeeper} {
		keys, err := p.Keys(id)
		if err != nil {
			t.Fatal(err)
		}
		o := tx.OpenAccount{Id: id, Role: role, Name: id}
		for _, k := range keys {
			o.Keys = append(o.Keys, tx.ProvenKey{Key: k.Public()})
		}
		founding.Parties = append(founding.Parties, o)
	}
	return founding
}

// submit applies a step, all of which is accepted.
func submit(t *testing.T, ledger *state.Ledger, s *Step) {
	t.Helper()
	for _, r := range execute(t, ledger, s.Transactions) {
		if no := r.Rejection(); no != nil {
			t.Fatalf("%s %s: %s of %s: %v", s.Day, s.What, r.Reference, r.Party, no)
		}
	}
}

// play applies a plan, and those before it, to a real ledger, and asks it at the end of each year.
func play(t *testing.T, p *Plan) (all []*Answers, ledger *state.Ledger) {
	t.Helper()
	years := p.years()
	f := founding(t, years[0])
	ledger, err := state.Open("ledger", f, tx.NewVerifier(f.Hash), state.Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ledger.Close() })
	for s, err := range p.Batches(f.ChainID, f.Hash) {
		if err != nil {
			t.Fatal(err)
		}
		if s.Year != years[len(all)] {
			all = append(all, ask(t, ledger, years[len(all)].File))
		}
		submit(t, ledger, &s)
	}
	return append(all, ask(t, ledger, p.File)), ledger
}

// execute applies transactions in blocks that a leader could propose.
func execute(t *testing.T, ledger *state.Ledger, raws [][]byte) []tx.Receipt {
	t.Helper()
	if len(raws) == 0 {
		return nil
	}
	receipts, err := carry.Blocks(raws, func(raws [][]byte) ([]tx.Receipt, error) {
		b, size := tx.Block{AppliedHash: make([]byte, 32)}, 0
		for _, raw := range raws {
			if size += len(raw); size > 400_000 {
				break
			}
			b.Transactions = append(b.Transactions, raw)
		}
		block, err := b.Marshal()
		if err != nil {
			return nil, err
		}
		applied, err := ledger.Apply([]state.Entry{{Index: ledger.AppliedIndex() + 1, Block: block}})
		if err != nil {
			return nil, err
		}
		return applied[0].Receipts, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return receipts
}

func ask(t *testing.T, ledger *state.Ledger, f *File) *Answers {
	t.Helper()
	v, err := ledger.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	a := &Answers{Sessions: map[tx.Day]int64{}}
	day := tx.Day(f.Calendar.Year * 10000)
	var err1, err2, err3, err4 error
	a.Bulletins, _, _, err1 = v.Bulletins(day, day+1231, 0, 1000)
	a.Totals, _, err2 = v.YearTotals(tx.Year(f.Calendar.Year))
	a.Obligation, _, err3 = v.YearObligation(tx.Year(f.obligation().Year))
	c, err4 := v.Conservation()
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		t.Fatal(err)
	}
	if len(c.Breaks) > 0 {
		t.Fatal(c.Breaks)
	}
	for year := tx.Year(2019); year <= tx.Year(f.Calendar.Year); year++ {
		all, err := v.Volumes(year)
		if err != nil {
			t.Fatal(err)
		}
		a.Volumes = append(a.Volumes, all...)
	}
	parties, _, _, err := v.Parties(tx.KeyEmittingEntity, "", "", 100_000)
	if err != nil {
		t.Fatal(err)
	}
	for i := range parties {
		a.Count(&parties[i])
	}
	for _, b := range f.Bidding {
		for k := 1; ; k++ {
			session, there, err := v.Session(fmt.Sprintf("%s-%d", b.Day.Day(), k))
			if err != nil {
				t.Fatal(err)
			}
			if !there {
				break
			}
			if session.Concluded {
				a.Sessions[b.Day.Day()]++
			}
		}
	}
	return a
}

// allEqual plays files, one year after the other, and wants every row equal and so many of them.
func allEqual(t *testing.T, seed uint64, ledgerMatches bool, files []*File, rows ...int) ([]*Answers, *state.Ledger) {
	t.Helper()
	var p *Plan
	for _, f := range files {
		var err error
		if p, err = Generate(f, seed, p); err != nil {
			t.Fatal(err)
		}
	}
	p.LedgerMatches = ledgerMatches
	all, ledger := play(t, p)
	for n, a := range all {
		table, err := files[n].Table(a)
		if err != nil {
			t.Fatal(err)
		}
		compared := 0
		for _, r := range table {
			if r.NotCompared != "" {
				continue
			}
			compared++
			if !r.Equal {
				t.Errorf("%s: published %s, the ledger has %s", r.Name, r.Published, r.Ledger)
			}
		}
		if compared != rows[n] {
			t.Errorf("%s: %d rows, want %d", files[n].Title, compared, rows[n])
		}
	}
	return all, ledger
}

func TestYears(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for seed, ledgerMatches := range map[uint64]bool{1: true, 20240716: false} {
		files := []*File{year(t, "2024"), year(t, "2025")}
		all, _ := allEqual(t, seed, ledgerMatches, files, 59, 17)
		// 5,244 × 99.98 % − 6.47 − 5,215 Mt can come from older vintages only.
		if older := all[0].Obligation.SurrenderedOlder; older < 21_000_000 {
			t.Errorf("seed %d: %d t of older vintages were surrendered", seed, older)
		}
		headlines := files[0].Headlines(all[0])
		headlines[0].Ledger = strings.TrimLeft(headlines[0].Ledger, "0123456789,") // follows the seed
		if want := []Headline{{"traded", " t", "189 million t"}, {"last close", "¥97.49", "¥97.49"}, {"surrendered", "99.98 %", "99.98 %"}}; !slices.Equal(headlines, want) {
			t.Errorf("seed %d: headlines %q, want %q", seed, headlines, want)
		}
	}
}

func TestAnotherYear(t *testing.T) {
	// Trading days, volume, turnover, entities trading, two closes, a cumulative
	// volume and turnover, eight of the bulletin, five of the obligation.
	for _, ledgerMatches := range []bool{false, true} {
		allEqual(t, 3, ledgerMatches, []*File{year(t, "testdata/small.toml")}, 21)
	}
}
