//go:build foreign

package foreign

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// The independent verifiers accept a log with records of time-driven work.
func TestDueWorkInForeignVerifiers(t *testing.T) {
	l := startLive(t, process.Options{InitFlags: scriptClock("--start", "2025-03-03T10:00:00+08:00", "--parameter", "engine.day=ledger")})
	l.deposits(1) // the first day opens in the next block
	l.Does("timekeeper", "clock", "set", "2025-03-04T10:00:00+08:00")
	l.reconcileEmptyDay(2025_03_03, 1) // and so does the second
	l.publish(1)
	copied := filepath.Join(t.TempDir(), "copy")
	l.Audit(l.Validators, "--save", copied).Must()
	if n := workRecords(t, copied); n != 2 {
		t.Fatalf("the log has %d records of due work, want 2", n)
	}
	out, err := python(t, "verify.py", "--log", copied, "--policy", l.Path("policy.txt"), "--genesis", l.Founding.Hash.String())
	if err != nil || !strings.HasPrefix(out, "OK log of size") {
		t.Errorf("the Python verifier: %v\n%s", err, out)
	}
	if err := l.fsck("file://" + copied); err != nil {
		t.Errorf("Tessera's fsck: %v", err)
	}
}

// reconcileEmptyDay reconciles a day without trades or units.
func (l live) reconcileEmptyDay(day tx.Day, money tx.Fen) {
	l.T.Helper()
	exchange := &tx.StateTotals{Day: day}
	for _, i := range l.Founding.Instruments {
		exchange.Tradable = append(exchange.Tradable, tx.InstrumentTotal{Instrument: i.Code})
	}
	l.Commit(l.Sign("exchange", tx.Operation{Operation: &tx.Operation_StateTotals{StateTotals: exchange}}))
	l.Commit(l.Sign("bank", tx.Operation{Operation: &tx.Operation_StateTotals{StateTotals: &tx.StateTotals{Day: day, Money: money}}}))
	l.Commit(l.Sign("registry", tx.Operation{Operation: &tx.Operation_Reconcile{Reconcile: &tx.Reconcile{Day: day}}}))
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
