package cli_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/internal/longtest"
	"carbonledger/internal/testdata/virtualtime"
	"carbonledger/node/api"
)

// overQuota is a refusal without effect that the client does not retry. With one that it retries, the command's timeout
// can end an attempt in flight, and the outcome is then unknown.
var overQuota = quotaError{api.ErrOverloaded}

type quotaError struct{ error }

func (e quotaError) Unwrap() error           { return e.error }
func (quotaError) RetryAfter() time.Duration { return time.Hour }

func TestVerbsOnALedger(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t)
	s.Does("registry", "issue", "--stage", "final", "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "1,200", "--document", "D1", "--table", clitest.TextFile(t, "table"),
		"--cosign", localnet.PartyKeyPath(s.Dir, "region"), "--cosign", localnet.PartyKeyPath(s.Dir, "region-2"))
	s.Does("bank", "deposit", "--to", "entity-2", "--yuan", "10,000")
	pending := t.TempDir()
	over := s.As("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "2,000", "--yes", "--pending", pending)
	r := clitest.Run(over...)
	if r.Code != exit.Rejected || !strings.Contains(r.Out, "rejected at height 3: the holding is too small (INSUFFICIENT_HOLDING)") ||
		!strings.Contains(r.Out, "short by 800 t") || !strings.Contains(r.Err, "INSUFFICIENT_HOLDING") {
		t.Errorf("more than is held: %+v", r)
	}
	var said map[string]any
	r = clitest.Run(append(over, "--json")...)
	if json.Unmarshal([]byte(r.Out), &said) != nil || r.Code != exit.Rejected || said["have"] != 1200.0 || said["want"] != 2000.0 || said["unit"] != "tonnes" {
		t.Errorf("as JSON: %+v", r)
	}
	left, err := os.ReadDir(pending)
	if err != nil || len(left) != 0 {
		t.Errorf("after the receipt files stay: %v, %v", left, err)
	}

	height := s.Ledger.Head().Height
	dry := s.As("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "200", "--yes", "--dry-run")
	if out := clitest.MustRun(t, dry...); !strings.Contains(out, "would be accepted") {
		t.Errorf("dry run prints %q", out)
	}
	if r := clitest.Run(s.As("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "2_000", "--yes", "--dry-run")...); r.Code != exit.Rejected || !strings.Contains(r.Out, "would be rejected") {
		t.Errorf("dry run of too much: %+v", r)
	}
	if now := s.Ledger.Head().Height; now != height {
		t.Errorf("a dry run moved the ledger from height %d to %d", height, now)
	}

	// Two documents, one of another network.
	other := clitest.NewOffline(t)
	args := s.As("bank", "deposit", "--to", "entity-2", "--yuan", "1", "--yes", "--pending", pending)
	clitest.MustFail(t, exit.Failed, "use the network's own document", append(args, "--genesis", other.Genesis)...)
	s.Set(func() { s.Refused = overQuota })
	clitest.MustFail(t, exit.Failed, "nothing was done", args...)
	left, err = os.ReadDir(pending)
	if err != nil || len(left) != 0 {
		t.Errorf("what surely had no effect leaves files: %v, %v", left, err)
	}
}

// TestUnknownOutcome: the message's own command tells the outcome, and nothing
// is booked twice.
func TestUnknownOutcome(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		for _, wait := range []string{"--wait", "--wait=false"} {
			s := clitest.NewSolo(t)
			pending := filepath.Join(t.TempDir(), "files to send")
			if err := os.Mkdir(pending, 0o700); err != nil {
				t.Fatal(err)
			}
			s.Set(func() { s.Lost = api.ErrUnknownOutcome })
			r := clitest.Run(s.As("bank", "deposit", "--to", "entity-1", "--yuan", "5", "--yes", "--pending", pending, "--timeout", "2s", wait)...)
			if r.Code != exit.Unknown {
				t.Fatalf("exit code %d\n%s", r.Code, r.Err)
			}
			lines := strings.Split(strings.TrimSpace(r.Err), "\n")
			command := strings.TrimSpace(lines[len(lines)-1])
			if !strings.HasPrefix(command, "carbonledger submit --api "+s.Address+" --again '"+pending+"/") {
				t.Fatalf("the last line is %q", command)
			}
			s.Set(func() { s.Lost = nil })
			file := strings.Trim(command[strings.Index(command, "'"):], "'")
			r = clitest.Run("submit", "--api", s.Address, file)
			if r.Code != exit.Done || !strings.HasPrefix(r.Out, "accepted at height 1\n") {
				t.Errorf("sent again: %+v", r)
			}
			if out := clitest.MustRun(t, s.As("bank", "query", "money", "--json")...); !strings.Contains(out, `"yuan":"5.00"`) {
				t.Errorf("booked %s", out)
			}
		}
	})
}

// TestSentBeforeStaysUnknown: a second attempt that surely had no effect says
// nothing about the first one.
func TestSentBeforeStaysUnknown(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		s := clitest.NewSolo(t)
		file, other := s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "5"), s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "6")
		path := filepath.Join(t.TempDir(), "journal")
		journaled := []string{"submit", file, "--api", s.Address, "--journal", path, "--timeout", "1s"}
		again := []string{"submit", file, "--api", s.Address, "--again", "--timeout", "1s"}
		elsewhere := func(args []string) []string {
			return append([]string{"submit", file, "--api", "127.0.0.1:1"}, args[4:]...)
		}
		s.Set(func() { s.Refused = overQuota })
		clitest.MustFail(t, exit.Failed, "nothing was done", journaled...)
		clitest.MustFail(t, exit.Failed, "connection refused", elsewhere(journaled)...)
		s.Set(func() { s.Lost, s.Refused = api.ErrUnknownOutcome, nil })
		clitest.MustFail(t, exit.Unknown, " --journal ", journaled...)
		s.Set(func() { s.Refused = overQuota })
		clitest.MustFail(t, exit.Unknown, " --journal ", journaled...)
		clitest.MustFail(t, exit.Unknown, " --journal ", append(journaled, other)...)
		clitest.MustFail(t, exit.Unknown, " --journal ", elsewhere(journaled)...)
		clitest.MustFail(t, exit.Unknown, " --again "+file, again...)
		clitest.MustFail(t, exit.Unknown, " --again "+file, elsewhere(again)...)
		clitest.MustFail(t, exit.Failed, "nothing was done", "submit", other, "--api", s.Address)
		s.Set(func() { s.Lost, s.Refused = nil, nil })
		for _, args := range [][]string{again, journaled} {
			if out := clitest.MustRun(t, args...); !strings.HasPrefix(out, "accepted at height 1\n") {
				t.Errorf("%v prints %s", args, out)
			}
		}
	})
}

// TestSubmitResumes: after a lost answer the same command goes on, sends only
// what has no receipt, and books nothing twice.
func TestSubmitResumes(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		s := clitest.NewSolo(t)
		dir := t.TempDir()
		for i, raw := range signDeposits(t, s, 600, 1_00) {
			must(t, os.WriteFile(filepath.Join(dir, fmt.Sprintf("%03d.tx", i)), raw, 0o600))
		}
		rejected := s.Signs("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "9")
		must(t, os.Rename(rejected, filepath.Join(dir, "003.tx")))
		if err := os.WriteFile(filepath.Join(dir, "note.txt"), []byte("no transaction"), 0o600); err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(t.TempDir(), "the journal")
		submit := []string{"submit", dir, "--api", s.Address, "--journal", path, "--timeout", "2s"}
		// The answer to the first batch is lost.
		s.Set(func() { s.Lost = api.ErrUnknownOutcome })
		r := clitest.Run(submit...)
		if r.Code != exit.Unknown || !strings.Contains(r.Err, "carbonledger submit --api "+s.Address+" --journal '"+path+"' "+dir) || r.Out != "" {
			t.Fatalf("%+v", r)
		}
		const batch = 256 // batchTransactions in cli/operation
		if lines := journalLines(t, path); lines != batch {
			t.Errorf("the journal has %d lines, want those of one batch", lines)
		}
		s.Set(func() { s.Lost, s.Submits = nil, 0 })
		r = clitest.Run(submit...)
		if r.Code != exit.Rejected || strings.Count(r.Out, "accepted at height") != 599 || strings.Count(r.Out, "rejected at height") != 1 ||
			!strings.Contains(r.Err, "599 accepted, 1 rejected\n") {
			t.Errorf("exit code %d, %s", r.Code, r.Err)
		}
		if s.Submits != 3 {
			t.Errorf("%d requests, want 3", s.Submits)
		}
		// All have receipts: nothing is sent any more.
		s.Set(func() { s.Submits = 0 })
		r = clitest.Run(submit...)
		if r.Code != exit.Rejected || s.Submits != 0 || !strings.Contains(r.Err, "599 accepted, 1 rejected; 600 of them before") || strings.Count(r.Out, "(from the journal)") != 600 {
			t.Errorf("%d requests, exit code %d, %s", s.Submits, r.Code, r.Err)
		}
		if out := clitest.MustRun(t, s.As("bank", "query", "money", "--json")...); !strings.Contains(out, `"yuan":"599.00"`) {
			t.Errorf("booked %s", out)
		}
		r = clitest.Run(append(submit, "--json")...)
		var said map[string]any
		first, _, _ := strings.Cut(r.Out, "\n")
		if json.Unmarshal([]byte(first), &said) != nil || said["from_journal"] != true || said["accepted"] != true || said["file"] != filepath.Join(dir, "000.tx") {
			t.Errorf("as JSON: %s", first)
		}
	})
}

func journalLines(t *testing.T, path string) int {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Count(string(b), "\n")
}

// TestSubmitStopsWhereNothingWasDone and goes on from there.
func TestSubmitStopsWhereNothingWasDone(t *testing.T) {
	t.Parallel()
	s := clitest.NewSolo(t)
	a := s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	b := s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "2")
	path := filepath.Join(t.TempDir(), "journal")
	clitest.MustRun(t, "submit", a, "--api", s.Address, "--journal", path)
	s.Set(func() { s.Refused = overQuota })
	clitest.MustFail(t, exit.Failed, "1 of 2 have receipts, the others were not booked",
		"submit", a, b, a, "--api", s.Address, "--journal", path)
	s.Set(func() { s.Refused = nil })
	r := clitest.Run("submit", a, b, a, "--api", s.Address, "--journal", path)
	if r.Code != exit.Done || !strings.Contains(r.Err, "2 accepted, 0 rejected; 1 of them before") {
		t.Errorf("%+v", r)
	}
}

func TestSubmitRefuses(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		s := clitest.NewSolo(t)
		good := s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "1")
		raw, err := os.ReadFile(good)
		if err != nil {
			t.Fatal(err)
		}
		damaged := append([]byte{}, raw...)
		damaged[len(damaged)-1] ^= 1
		bad, empty, large := clitest.TextFile(t, string(damaged)), clitest.TextFile(t, ""), clitest.TextFile(t, strings.Repeat("x", 70_000))
		other := clitest.NewOffline(t)
		foreign := filepath.Join(t.TempDir(), "foreign.tx")
		clitest.MustRun(t, other.As("bank", "deposit", "--to", "entity-1", "--yuan", "1", "--yes", "--out", foreign)...)
		for file, want := range map[string]string{bad: "BAD_SIGNATURE", empty: "nothing was sent", large: "TOO_LARGE", foreign: "BAD_SIGNATURE"} {
			clitest.MustFail(t, exit.BadUsage, want, "submit", good, file, "--api", s.Address)
			clitest.MustFail(t, exit.BadUsage, file, "submit", good, file, "--api", s.Address)
		}
		clitest.MustFail(t, exit.Failed, "no such file", "submit", good, good+".none", "--api", s.Address)
		clitest.MustFail(t, exit.Failed, "holds no file *.tx", "submit", t.TempDir(), "--api", s.Address)
		stick := t.TempDir()
		if err := os.WriteFile(filepath.Join(stick, "._a.tx"), []byte("left by macOS"), 0o600); err != nil {
			t.Fatal(err)
		}
		clitest.MustFail(t, exit.Failed, "holds no file *.tx", "submit", stick, "--api", s.Address)
		clitest.MustFail(t, exit.Failed, "is damaged", "submit", good, "--api", s.Address, "--journal", clitest.TextFile(t, "hello\n"))
		clitest.MustFail(t, exit.Failed, "use the network's own document", "submit", good, "--api", s.Address, "--genesis", other.Genesis)
		clitest.MustFail(t, exit.Failed, "connection refused", "submit", good, "--api", "127.0.0.1:1", "--timeout", "1s")
		clitest.MustFail(t, exit.BadUsage, "needs the argument FILE", "submit")
		if h := s.Ledger.Head().Height; h != 0 {
			t.Errorf("refusals moved the ledger to height %d", h)
		}
	})
}

func TestReceipt(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t)
	file := s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	clitest.MustFail(t, exit.Unknown, "no block up to height 0 holds transaction", "receipt", file, "--api", s.Address)
	if r := clitest.Run("receipt", file, "--api", s.Address, "--json"); r.Code != exit.Unknown || !strings.Contains(r.Out, `"found":false,"height":0`) {
		t.Errorf("%+v", r)
	}
	out := clitest.MustRun(t, "submit", file, "--api", s.Address)
	if again := clitest.MustRun(t, s.As("bank", "receipt", file)...); again != out {
		t.Errorf("the receipt was\n%s\nand is\n%s", out, again)
	}
	_, rest, _ := strings.Cut(out, "transaction ")
	id, _, _ := strings.Cut(rest, "\n")
	for _, command := range [][]string{{"receipt"}, {"query", "receipt"}} {
		if again := clitest.MustRun(t, s.As("bank", append(command, id, "--min-height", "1")...)...); again != out {
			t.Errorf("%v %s prints\n%s", command, id, again)
		}
	}
	over := s.Signs("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "9")
	clitest.MustFail(t, exit.Rejected, "INSUFFICIENT_HOLDING", "submit", over, "--api", s.Address)
	clitest.MustFail(t, exit.Rejected, "INSUFFICIENT_HOLDING", s.As("entity-1", "receipt", over)...)
	// Everybody else learns whether it took effect.
	for want, r := range map[string]clitest.Ran{
		"accepted at height 1\n": clitest.Run("receipt", file, "--api", s.Address),
		"rejected at height 2\n": clitest.Run("receipt", over, "--api", s.Address),
		`"accepted":false`:       clitest.Run(s.As("entity-2", "receipt", over, "--json")...),
	} {
		if !strings.Contains(r.Out, want) || (r.Code == exit.Rejected) == strings.HasPrefix(want, "accepted") {
			t.Errorf("%+v, want %q", r, want)
		}
		for _, secret := range []string{"INSUFFICIENT", "entity-1", "bank", "CEA22"} {
			if strings.Contains(r.Out+r.Err, secret) {
				t.Errorf("a stranger reads %s: %+v", secret, r)
			}
		}
	}
	s.NoWait.Store(true)
	clitest.MustFail(t, exit.Failed, "not yet at 99", "receipt", file, "--api", s.Address, "--min-height", "99")
}

// TestTypedAgain: the same command after a time-out has the first receipt, whatever it
// says of the expiry, and a new reference makes a new request.
func TestTypedAgain(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		s, pending := clitest.NewSolo(t), t.TempDir()
		deposit := func(more ...string) clitest.Ran {
			return clitest.Run(s.As("bank", append([]string{"deposit", "--to", "entity-1", "--yuan", "5", "--yes", "--pending", pending, "--timeout", "1s"}, more...)...)...)
		}
		booked := func(yuan string) {
			t.Helper()
			if out := clitest.MustRun(t, s.As("bank", "query", "money", "entity-1", "--json")...); !strings.Contains(out, `"yuan":"`+yuan+`"`) {
				t.Errorf("not %s yuan: %s", yuan, out)
			}
		}
		for i, flags := range [][]string{{"--expiry", "2h"}, {"--reference", "D-1", "--expiry", "2h"}} {
			s.Set(func() { s.Lost = api.ErrUnknownOutcome })
			if r := deposit(flags...); r.Code != exit.Unknown {
				t.Fatalf("the first attempt: %+v", r)
			}
			// What surely had no effect now says nothing about before.
			s.Set(func() { s.Lost, s.Refused = nil, overQuota })
			if r := deposit(flags...); r.Code != exit.Unknown {
				t.Errorf("without effect: %+v", r)
			}
			if r := deposit(append(flags, "--api", "127.0.0.1:1")...); r.Code != exit.Unknown || !strings.Contains(r.Err, "--again") {
				t.Errorf("without a node: %+v", r)
			}
			s.Set(func() { s.Refused = nil })
			r := deposit(flags...)
			if r.Code != exit.Done || !strings.HasPrefix(r.Out, "accepted") || !strings.Contains(r.Err, "signed before") {
				t.Errorf("typed again: %+v", r)
			}
			booked(fmt.Sprintf("%d.00", 10*i+5))
			if r := deposit(); r.Code != exit.Done || strings.Contains(r.Err, "signed before") {
				t.Errorf("the next one like it: %+v", r)
			}
			booked(fmt.Sprintf("%d.00", 10*i+10))
		}
		// The printed command told the outcome, as often as it is run: then the same is new.
		s.Set(func() { s.Lost = api.ErrUnknownOutcome })
		r := deposit()
		s.Set(func() { s.Lost = nil })
		for range 2 {
			clitest.MustRun(t, strings.Fields(r.Err[strings.LastIndex(r.Err, "carbonledger submit "):])[1:]...)
		}
		if r := deposit(); r.Code != exit.Done || strings.Contains(r.Err, "signed before") {
			t.Errorf("after the printed command: %+v", r)
		}
		booked("30.00")
		// So did a question for it.
		s.Set(func() { s.Lost = api.ErrUnknownOutcome })
		r = deposit()
		s.Set(func() { s.Lost = nil })
		line := strings.Fields(r.Err)
		clitest.MustRun(t, "receipt", line[len(line)-1], "--api", s.Address)
		if r := deposit(); r.Code != exit.Done || strings.Contains(r.Err, "signed before") {
			t.Errorf("after receipt: %+v", r)
		}
		booked("40.00")
		// A reference of her own asks for another one while the first waits.
		s.Set(func() { s.Lost = api.ErrUnknownOutcome })
		if r := deposit(); r.Code != exit.Unknown {
			t.Fatalf("%+v", r)
		}
		s.Set(func() { s.Lost = nil })
		if r := deposit("--reference", "D-2"); r.Code != exit.Done || strings.Contains(r.Err, "signed before") {
			t.Errorf("with a new reference: %+v", r)
		}
		booked("50.00")
		if r := deposit(); r.Code != exit.Done || !strings.Contains(r.Err, "signed before") {
			t.Errorf("%+v", r)
		}
		booked("50.00")
	})
}
