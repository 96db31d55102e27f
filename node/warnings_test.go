package node

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/warning"
)

func TestClockWarnings(t *testing.T) {
	s := &consensus.Status{
		Name:  "a",
		Clock: consensus.ClockStatus{Offset: time.Hour, Jump: time.Hour, LedgerLag: 3 * time.Minute},
		Peers: []consensus.PeerStatus{{Name: "b", ClockOffset: time.Hour}, {Name: "c", ClockOffset: time.Second}},
	}
	var got []string
	for _, w := range clockWarnings(s) {
		got = append(got, w.Kind+"/"+w.Subject)
	}
	if want := "clock_jump/ ledger_time_behind/ clock_offset/a clock_offset/b"; strings.Join(got, " ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestWarningsAreLoggedOncePerChange(t *testing.T) {
	var out strings.Builder
	log, now := warningLog{log: slog.New(slog.NewTextHandler(&out, nil))}, time.Unix(0, 0)
	step := func(after time.Duration, ready bool, present []warning.Warning, want string) {
		t.Helper()
		out.Reset()
		now = now.Add(after)
		log.update(present, ready, now)
		if got := out.String(); !strings.Contains(got, want) || strings.Count(got, "\n") != min(len(want), 1) {
			t.Errorf("logged %q, want %q", got, want)
		}
	}
	step(time.Second, true, warning.ClockOffset("a", 3*time.Second), "level=WARN")
	step(time.Second, true, warning.ClockOffset("a", 4*time.Second), "")
	step(time.Second, true, nil, "")
	step(time.Second, true, warning.ClockOffset("a", 3*time.Second), "")
	step(time.Minute, false, nil, "")
	step(time.Second, true, nil, "warning cleared")
	step(time.Minute, true, nil, "")

	day := func(text string, critical bool) []warning.Warning {
		return []warning.Warning{{Kind: warning.KindDay, Text: text, Critical: critical}}
	}
	step(time.Second, true, day("waits for two", false), "waits for two")
	step(time.Minute, true, day("waits for two", false), "")
	step(time.Second, true, day("waits for one", false), "waits for one")
	step(time.Second, true, day("waits for one", true), "level=ERROR")
}

func TestTwoWarningsOfOneKindAreLoggedOnce(t *testing.T) {
	var out strings.Builder
	log := warningLog{log: slog.New(slog.NewTextHandler(&out, nil))}
	both := append(warning.About(warning.KindFork, "n1", "contradicted"), warning.DoubleSigned("n1", 2, "proof", true))
	for second := range int64(3) {
		log.update(both, true, time.Unix(second, 0))
	}
	if lines := strings.Count(out.String(), "\n"); lines != 2 {
		t.Errorf("%d lines:\n%s", lines, &out)
	}
}
