package cli_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
)

// week is a network that was founded on 2024-01-02, closed that day, and is on
// 2024-01-04, of which nothing is closed.
func week(t *testing.T) *clitest.Solo {
	t.Helper()
	s := clitest.Traded(t)
	s.Does("timekeeper", "clock", "set", "2024-01-04T09:00:00+08:00")
	s.Does("exchange", "day", "open", "2024-01-04")
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "5")
	return s
}

// TestDaysThatAreNotThere: a day before the founding, or one that the ledger has not
// reached, is refused in the words that were typed, and nothing is written.
func TestDaysThatAreNotThere(t *testing.T) {
	longtest.Slow(t)
	s := week(t)
	file := filepath.Join(t.TempDir(), "file")
	for command, flags := range map[string][]string{
		"query holdings entity-1": {"at"}, "query money entity-1": {"at"}, "prove holding entity-1 CEA22 --out " + file: {"at"}, "statement entity-1 --out " + file: {"to", "from"},
	} {
		for _, flag := range flags {
			words := func(day string) []string { return s.As("auditor", append(strings.Fields(command), "--"+flag, day)...) }
			for _, day := range []string{"2024-01-05", "2099-01-01", "9999-12-31"} {
				clitest.MustFail(t, exit.BadUsage, "--"+flag+" "+day+": the ledger has not reached that day, it is at 2024-01-04 (height ", words(day)...)
			}
			if flag != "from" {
				clitest.MustFail(t, exit.BadUsage, "--"+flag+" 2024-01-01: the ledger was founded on 2024-01-02: give a later day", words("2024-01-01")...)
			}
		}
	}
	if _, err := os.Stat(file); !os.IsNotExist(err) {
		t.Errorf("something was written: %v", err)
	}
	clitest.MustRun(t, s.As("auditor", "query", "holdings", "entity-1", "--at", "2024-01-04")...)
}

// TestProveSaysWhatItProves: a day that is not closed has no proof of its own, and what
// is proven in its place is said.
func TestProveSaysWhatItProves(t *testing.T) {
	longtest.Slow(t)
	s := week(t)
	const (
		proven = "proof of the close of 2024-01-02 (height 13, normally 15:00 UTC+8; exact time not in the file)"
		later  = "\nnot included: later bookings, even of the same day\n"
	)
	for at, want := range map[string]string{
		"":           proven + later,
		"16":         proven + later,
		"2024-01-02": proven + later,
		"2024-01-04": proven + ", the newest up to 2024-01-04" + later,
	} {
		file := filepath.Join(t.TempDir(), "held.proof")
		r := clitest.Run(s.As("entity-1", "prove", "holding", "entity-1", "CEA22", "--at", at, "--out", file)...)
		if r.Code != exit.Done || r.Out != "" || r.Err != want {
			t.Errorf("--at %q: %+v, want %q", at, r, want)
		}
		if out := clitest.MustRun(t, "prove", "verify", file, "--policy", filepath.Join(s.Dir, "policy.txt")); !strings.Contains(out, "2024-01-02") {
			t.Error(out)
		}
	}
	if r := clitest.Run(s.As("entity-1", "prove", "holding", "entity-1", "CEA22")...); r.Code != exit.Done || !strings.HasPrefix(r.Out, "carbonledger/state-proof@v1\n") || r.Err != "" {
		t.Errorf("without --out: %+v", r)
	}
	clitest.MustFail(t, exit.Failed, "there is no account nobody (at height ", s.As("auditor", "prove", "holding", "nobody", "CEA22")...)
	clitest.MustFail(t, exit.Failed, "there is no instrument CEA99 (at height ", s.As("auditor", "prove", "holding", "entity-1", "CEA99")...)
	clitest.MustFail(t, exit.Failed, "there is no account nobody (at height ", s.As("auditor", "statement", "nobody")...)
	clitest.MustRun(t, s.As("auditor", "prove", "holding", "entity-2", "CEA23")...) // of what is there: that there is none
}

// TestStatementEnds: a statement is between ends in their order, begins at the founding
// where nothing was before, and says which ends it has.
func TestStatementEnds(t *testing.T) {
	longtest.Slow(t)
	s := week(t)
	policy := filepath.Join(s.Dir, "policy.txt")
	ask := func(more ...string) []string {
		return s.As("auditor", append([]string{"statement", "entity-1"}, more...)...)
	}
	for _, c := range []struct{ from, to, want string }{
		{"2024-01-04", "2024-01-03", "--from 2024-01-04 is after --to 2024-01-03"},
		{"2099-01-01", "2024-01-02", "--from 2099-01-01 is after --to 2024-01-02"},
		{"12", "5", "--from 12 is after --to 5"},
		{"2024-01-02", "2024-01-01", "--from 2024-01-02 is after --to 2024-01-01"},
	} {
		clitest.MustFail(t, exit.BadUsage, c.want, ask("--from", c.from, "--to", c.to)...)
	}
	const closed = "the close of 2024-01-02 (height 13, 2024-01-02 09:30:00 UTC+8)"
	for _, c := range []struct {
		flags   []string
		says    string
		entries bool
	}{
		{nil, "from the founding to " + closed + ": entries ", true},
		{[]string{"--from", "2024-01-02"}, "from the founding to " + closed + ": entries ", true},
		{[]string{"--from", "2023-01-01", "--to", "2024-01-02"}, "from the founding to " + closed + ": entries ", true},
		{[]string{"--from", "2024-01-03", "--to", "2024-01-04"},
			"from " + closed + " to " + closed + ", the newest up to 2024-01-04: entries 0\n", false},
	} {
		file := filepath.Join(t.TempDir(), "p.statement")
		r := clitest.Run(ask(append(c.flags, "--out", file)...)...)
		if r.Code != exit.Done || r.Out != "" || !strings.HasPrefix(r.Err, "statement of entity-1 "+c.says) || c.entries == strings.Contains(r.Err, ": entries 0\n") {
			t.Errorf("%q: %+v, want %q", c.flags, r, c.says)
		}
		var said struct {
			Entries int
			From    string `json:"from_close_of"`
		}
		if err := json.Unmarshal([]byte(clitest.MustRun(t, "statement", "verify", file, "--policy", policy, "--json")), &said); err != nil || said.Entries > 0 != c.entries || (said.From == "") != c.entries {
			t.Errorf("%q: %+v %v", c.flags, said, err)
		}
	}
}

// TestStatementOfADayAndAHeight: they have no order until a node says their heights.
func TestStatementOfADayAndAHeight(t *testing.T) {
	longtest.Slow(t)
	s := week(t)
	s.Does("exchange", "day", "close", "2024-01-04")
	s.Does("exchange", "day", "state", "2024-01-04", "--trades", "0", "--tonnes", "0", "--yuan", "0", "--tradable", "CEA22=2,000", "--tradable", "CEA23=0")
	s.Does("timekeeper", "clock", "set", "2024-01-05T09:00:00+08:00")
	clitest.MustFail(t, exit.BadUsage, "--from 2024-01-05 is after --to 16: it begins at height ", s.As("auditor", "statement", "entity-1", "--from", "2024-01-05", "--to", "16")...)
	clitest.MustRun(t, s.As("auditor", "statement", "entity-1", "--from", "16", "--to", "2024-01-04")...)
}

// TestProveObligation: a company shows a stranger that it fulfilled its obligation, and nothing of
// anybody else.
func TestProveObligation(t *testing.T) {
	longtest.Slow(t)
	s := week(t)
	prove := func() string {
		file := filepath.Join(t.TempDir(), "owed.proof")
		clitest.MustRun(t, s.As("entity-1", "prove", "obligation", "entity-1", "2023", "--out", file)...)
		return clitest.MustRun(t, "prove", "verify", file, "--policy", filepath.Join(s.Dir, "policy.txt"))
	}
	if out := prove(); !strings.Contains(out, "At the close of 2024-01-02 entity-1 had covered 0 t of the 5,000 t that it owed for 2023\n") {
		t.Error(out)
	}
	s.Does("exchange", "day", "close", "2024-01-04")
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "5") // its block names the root
	if out := prove(); !strings.Contains(out, "At the close of 2024-01-04 entity-1 had fulfilled its obligation for 2023: 5,000 t, the last of them handed in on 2024-01-02\n") {
		t.Error(out)
	}
	clitest.MustFail(t, exit.Failed, "may not read the data of entity-1", s.As("entity-2", "prove", "obligation", "entity-1", "2023")...)
	clitest.MustFail(t, exit.Failed, "shows others' records", s.As("entity-1", "prove", "obligation", "entity-1", "2022")...)
	clitest.MustFail(t, exit.BadUsage, "23", s.As("entity-1", "prove", "obligation", "entity-1", "23")...)
}

// TestDecisionForTheApplicant: whom a record touched fetches its proof, here the province's decision.
func TestDecisionForTheApplicant(t *testing.T) {
	longtest.Slow(t)
	s := week(t)
	var answer struct {
		Applications []struct {
			DecidedBy string `json:"decided_by"`
		} `json:"applications"`
	}
	if err := json.Unmarshal([]byte(clitest.MustRun(t, s.As("entity-1", "query", "applications", "--json")...)), &answer); err != nil || len(answer.Applications) == 0 {
		t.Fatal(err, answer)
	}
	id, file := answer.Applications[0].DecidedBy, filepath.Join(t.TempDir(), "decision.tlog-proof")
	clitest.MustRun(t, s.As("entity-1", "receipt", "get", id, "--out", file)...)
	if out := clitest.MustRun(t, "receipt", "verify", file, "--policy", filepath.Join(s.Dir, "policy.txt")); !strings.Contains(out, "region") {
		t.Error(out)
	}
	clitest.MustFail(t, exit.Failed, "is none of them", s.As("entity-2", "receipt", "get", id)...)
}
