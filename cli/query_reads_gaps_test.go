package cli_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

func dayAt(at time.Time) string { return tx.Instant(at.UnixMilli()).Day().String() }

// node/readlog has the catalogue of faults.
func TestReadsReportADeletedFile(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s, now := clitest.NewSolo(t), time.Now()
	yesterday := now.Add(-24 * time.Hour)
	read := s.As("ministry", "query", "holdings", "entity-1")
	for _, at := range []*time.Time{&yesterday, &now} {
		s.Now.Store(at)
		clitest.MustRun(t, read...)
	}
	today := s.As("entity-1", "reads", "--day", dayAt(now), "--json")
	contains(t, clitest.MustRun(t, today...), `"complete":true`, "ministry")

	must(t, os.Remove(filepath.Join(s.Dir, "reads", dayAt(now)+".jsonl")))
	clitest.MustRun(t, read...)
	for range 2 {
		ran := clitest.Run(today...)
		if ran.Code != exit.Failed {
			t.Errorf("%+v", ran)
		}
		contains(t, ran.Out, `"complete":false`, dayAt(now)+" is missing", `"reader":"ministry"`)
		clitest.MustRun(t, s.As("entity-1", "reads", "--day", dayAt(yesterday))...)
		must(t, s.ReadLog.Close())
		s.OpenReads()
	}
}

func TestReadsReportAFormerValidator(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, clock := range [][]string{nil, {"--clock", "wall", "--start", ""}} {
		s := clitest.NewSolo(t, clock...)
		v, err := datadir.Create(filepath.Join(t.TempDir(), "node"), datadir.Options{
			Name: "wuhan-2", Site: "wuhan", P2PAddress: "/ip4/127.0.0.1/tcp/7002", Keys: keyfile.Options{Unprotected: true},
		})
		must(t, err)
		before, after := dayAt(time.Now().Add(-48*time.Hour)), dayAt(time.Now().Add(48*time.Hour))
		period := s.As("entity-1", "reads", "--from", before)
		clitest.MustRun(t, period...)
		s.Does("ministry", "validator", "set", datadir.FormatLine(v))
		clitest.MustFail(t, exit.Failed, "no answer came from wuhan-2", period...)
		s.Does("ministry", "validator", "remove", "wuhan-2")
		clitest.MustFail(t, exit.Failed, "wuhan-2 was a validator", period...)
		if clock != nil { // a script clock cannot date the removal
			clitest.MustRun(t, s.As("entity-1", "reads", "--day", before)...)
			clitest.MustRun(t, s.As("entity-1", "reads", "--day", after)...)
		}
	}
}
