//go:build foreign

package foreign

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/tx"
)

// The independent verifiers accept a log with records of time-driven work.
func TestDueWorkInForeignVerifiers(t *testing.T) {
	l := newLive(t, "--clock", "script", "--start", "2025-03-03T10:00:00+08:00", "--parameter", "engine.day=ledger")
	l.startAll()
	l.awaitSize(1)
	l.deposits(1) // the first day opens in the next block
	l.run("clock", "set", "2025-03-04T10:00:00+08:00", "--api", l.nodes[0].api, "--genesis", l.file("genesis.toml"),
		"--party", "timekeeper", "--key", l.file("keys/timekeeper.key"), "--yes")
	l.reconcileEmptyDay(2025_03_03, 1) // and so does the second
	l.awaitSize(int(l.deposits(1).Index) + 1)
	copied := filepath.Join(t.TempDir(), "copy")
	l.run("audit", "http://"+l.nodes[1].log, "--genesis", l.file("genesis.toml"), "--policy", l.file("policy.txt"),
		"--token-file", l.file("keys/auditor.token"), "--save", copied)
	if n := workRecords(t, copied); n != 2 {
		t.Fatalf("the log has %d records of due work, want 2", n)
	}
	out, err := python(t, "verify.py", "--log", copied, "--policy", l.file("policy.txt"), "--genesis", l.founded.Hash.String())
	if err != nil || !strings.HasPrefix(out, "OK log of size") {
		t.Errorf("the Python verifier: %v\n%s", err, out)
	}
	key := filepath.Join(t.TempDir(), "log.pub")
	writeToolFile(t, key, []byte(l.vkey()+"\n"))
	if err := fsck(t, "file://"+copied, key, "", ""); err != nil {
		t.Errorf("Tessera's fsck: %v", err)
	}
}

// reconcileEmptyDay reconciles a day without trades or units.
func (l *live) reconcileEmptyDay(day tx.Day, money tx.Fen) {
	l.t.Helper()
	exchange := &tx.StateTotals{Day: day}
	for _, i := range l.founded.Instruments {
		exchange.Tradable = append(exchange.Tradable, tx.InstrumentTotal{Instrument: i.Code})
	}
	for _, step := range []struct {
		party string
		tx.Operation
	}{
		{"exchange", tx.Operation{Operation: &tx.Operation_StateTotals{StateTotals: exchange}}},
		{"bank", tx.Operation{Operation: &tx.Operation_StateTotals{StateTotals: &tx.StateTotals{Day: day, Money: money}}}},
		{"registry", tx.Operation{Operation: &tx.Operation_Reconcile{Reconcile: &tx.Reconcile{Day: day}}}},
	} {
		body := &tx.Body{ChainId: l.founded.ChainID, Party: step.party, Reference: "totals", Operations: []tx.Operation{step.Operation}}
		raw, err := tx.NewTransaction(l.founded.Hash, body, l.keys(step.party, step.party+"-2")...)
		if err != nil {
			l.t.Fatal(err)
		}
		if r, err := l.client.Submit(l.t.Context(), [][]byte{raw}); err != nil || r[0].Reason != tx.Accepted {
			l.t.Fatalf("totals of %s: %v, %v", step.party, r, err)
		}
	}
}

// workRecords counts the records of due work in a saved log of less than one tile.
func workRecords(t *testing.T, dir string) (n int) {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, "tile/entries/000.p/*"))
	if err != nil || len(found) != 1 {
		t.Fatalf("entry bundles %v: %v", found, err)
	}
	bundle, err := os.ReadFile(found[0])
	for err == nil && len(bundle) > 0 {
		var r tx.OutcomeRecord
		end := 2 + int(binary.BigEndian.Uint16(bundle))
		if err, bundle = r.Unmarshal(bundle[2:end]), bundle[end:]; r.Work != nil {
			n++
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}
