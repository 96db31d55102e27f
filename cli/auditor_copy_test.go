package cli_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/auditor"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/cli/localnet"
	"carbonledger/internal/longtest"
	"carbonledger/node/audit"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

const keptDay = "checkpoints/2024-01-02"

var verdictPassed = regexp.MustCompile(`(?m)^verdict +passed`)

func noErrors(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// depositMany adds a block of this many entries.
func depositMany(t *testing.T, s *clitest.Solo, count int) {
	t.Helper()
	_, err := s.Submit(t.Context(), signDeposits(t, s, count, 1))
	noErrors(t, err)
}

// signDeposits returns deposits for entity-1, signed by two persons of the bank.
func signDeposits(t *testing.T, s *clitest.Solo, count int, amount tx.Fen) (raws [][]byte) {
	t.Helper()
	first, err := keyfile.Read(localnet.PartyKeyPath(s.Dir, "bank"), "")
	second, err2 := keyfile.Read(localnet.PartyKeyPath(s.Dir, "bank-2"), "")
	noErrors(t, err, err2)
	deposit := tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: "entity-1", Amount: amount}}}
	for i := range count {
		body := &tx.Body{ChainId: "script-test", Party: "bank", Reference: fmt.Sprint("many-", s.Height(), "-", i),
			Operations: []tx.Operation{deposit}}
		raw, err := tx.NewTransaction(s.Domain, body, first, second)
		noErrors(t, err)
		raws = append(raws, raw)
	}
	return raws
}

// withKeptDay publishes the log, with its checkpoint also as that of the closed day.
func withKeptDay(t *testing.T, s *clitest.Solo) string {
	t.Helper()
	dir := s.Publish()
	_, note := checkpointOf(t, dir)
	noErrors(t, os.Mkdir(filepath.Join(dir, "checkpoints"), 0o700), os.WriteFile(filepath.Join(dir, keptDay), note, 0o600))
	return dir
}

// serveCopy serves a directory as a web server does, or as the validator with this name.
func serveCopy(t *testing.T, dir, validator string) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if validator != "" {
			w.Header().Set("Carbonledger-Validator", validator)
		}
		http.FileServer(http.Dir(dir)).ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// TestDamagedCopies flips, cuts and deletes each file of a backup, and runs everything that reads or continues one.
func TestDamagedCopies(t *testing.T) {
	longtest.Slow(t)
	t.Setenv("TMPDIR", t.TempDir()) // a failed audit leaves its evidence there
	s := clitest.Traded(t)
	depositMany(t, s, proof.TileWidth)
	intact, backup := withKeptDay(t, s), filepath.Join(t.TempDir(), "backup")
	depositMany(t, s, 1)
	live, policyFile := withKeptDay(t, s), filepath.Join(s.Dir, "policy.txt")
	policy, err := auditor.ReadPolicy(policyFile)
	noErrors(t, err)

	command := func(words ...string) (string, bool) {
		r := clitest.Run(append(words, "--genesis", s.Genesis)...)
		return r.Out + r.Err, r.Code == exit.Done
	}
	run := func(words ...string) (string, bool) { return command(append(words, "--policy", policyFile)...) }
	newNode := func() string {
		dir, _ := clitest.InitNode(t, "spare", "Wuhan")
		return dir
	}
	follow := func(from string) (string, bool) {
		to, err := audit.NewDirectory(backup)
		noErrors(t, err)
		_, err = (&audit.Follower{Policy: policy, Logs: []audit.Log{audit.Directory(from)}, To: to}).Round(t.Context())
		return fmt.Sprint(err), err == nil
	}
	state, liveState, survivor, web := t.TempDir(), t.TempDir(), newNode(), serveCopy(t, backup, "")
	interrupted, fresh := newNode(), newNode()
	for _, words := range [][]string{
		{"audit", intact, "--dir", state},
		{"audit", live, "--dir", liveState},
		{"audit", intact, "--dir", filepath.Join(interrupted, "rebuild")},
		{"rebuild", live, "--data", survivor},
	} {
		if out, ok := run(words...); !ok {
			t.Fatal(out)
		}
	}
	rebuild := func(data *string) (string, bool) {
		out, ok := run("rebuild", backup, "--data", *data)
		if ok {
			*data = newNode()
		}
		return out, ok
	}
	commands := []struct {
		name string
		// passesWithoutCheckpoint: to a writer that is an interrupted first run.
		passesWithoutCheckpoint bool
		run                     func() (string, bool)
	}{
		{"audit", false, func() (string, bool) { return run("audit", backup) }},
		{"resumed audit", false, func() (string, bool) { return run("audit", backup, "--dir", state) }},
		{"resumed audit of a web server", false, func() (string, bool) { return run("audit", web, "--dir", state) }},
		{"audit of two copies", false, func() (string, bool) { return run("audit", live, backup, "--dir", liveState) }},
		{"audit of a copy and a web server", false, func() (string, bool) { return run("audit", live, web, "--dir", liveState) }},
		{"audit --save", true, func() (string, bool) { return run("audit", live, "--dir", liveState, "--save", backup) }},
		{"archive from it", false, func() (string, bool) { return run("archive", backup, t.TempDir(), "--until", "2024-01-02") }},
		{"archive into it", true, func() (string, bool) { return run("archive", live, backup, "--until", "2024-01-02") }},
		{"backup with nothing new", true, func() (string, bool) { return follow(intact) }},
		{"backup with new entries", true, func() (string, bool) { return follow(live) }},
		{"rebuild", false, func() (string, bool) { return rebuild(&fresh) }},
		{"resumed rebuild", false, func() (string, bool) { return rebuild(&interrupted) }},
		{"drill restore", false, func() (string, bool) { return run("drill", "restore", backup, "--log", live) }},
		{"recover plan", false, func() (string, bool) {
			return command("recover", "plan", survivor, backup, "--document", "D", "--off", "lost",
				"--log-key", clitest.PublicKey(t, tx.Ed25519), "--out", filepath.Join(t.TempDir(), "plan.tx"))
		}},
	}
	var files []string
	noErrors(t, fs.WalkDir(os.DirFS(intact), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			files = append(files, name)
		}
		return err
	}))
	if len(files) != 7 { // two checkpoints, a full and a partial bundle, their leaves, and the tile above
		t.Fatalf("the backup has %q", files)
	}
	reset := func() { noErrors(t, os.RemoveAll(backup), os.CopyFS(backup, os.DirFS(intact))) }
	for _, c := range commands {
		for _, name := range files {
			whole, err := os.ReadFile(filepath.Join(intact, name))
			noErrors(t, err)
			flipped := bytes.Clone(whole)
			flipped[len(whole)/2] ^= 1
			for fault, content := range map[string][]byte{"flipped": flipped, "cut": whole[:len(whole)/2], "deleted": nil} {
				if content == nil && (name == keptDay || name == proof.CheckpointPath && c.passesWithoutCheckpoint) {
					continue // TestOptionalFilesOfACopy
				}
				reset()
				path := filepath.Join(backup, name)
				noErrors(t, os.Remove(path))
				if content != nil {
					noErrors(t, os.WriteFile(path, content, 0o600))
				}
				if out, ok := c.run(); ok || !strings.Contains(out, name) || verdictPassed.MatchString(out) {
					t.Errorf("%s, %s %s: passed is %t: %.300s", c.name, name, fault, ok, out[max(0, len(out)-300):])
				}
			}
		}
		reset()
		if out, ok := c.run(); !ok {
			t.Errorf("%s, intact: %s", c.name, out)
		}
	}
	// The damage has not cost the auditor its verified state.
	if out, _ := run("audit", intact, "--dir", state, "--json"); !strings.Contains(out, `"transactions":0,`) {
		t.Errorf("the audit began again: %s", out)
	}
	// A monitor ends, and does not leave its last report.
	reset()
	report := filepath.Join(t.TempDir(), "report.json")
	noErrors(t, os.RemoveAll(filepath.Join(backup, "tile")))
	if out, ok := run("audit", backup, "--dir", state, "--report", report); ok {
		t.Fatalf("a copy with only its checkpoint: %s", out)
	}
	out, ok := command("recover", "plan", survivor, "--receipt", filepath.Join(backup, proof.CheckpointPath), "--document", "D",
		"--off", "lost", "--log-key", clitest.PublicKey(t, tx.Ed25519), "--out", filepath.Join(t.TempDir(), "plan.tx"))
	if !ok {
		t.Errorf("a plan with the checkpoint of a damaged copy: %s", out)
	}
	_, ok = run("audit", backup, "--dir", state, "--follow", "20ms")
	if written, err := os.ReadFile(report); ok || !bytes.Contains(written, []byte(`"verdict": "failed"`)) {
		t.Errorf("passed is %t, and the report is %.200s %v", ok, written, err)
	}
}

// TestOptionalFilesOfACopy: a copy need not have the checkpoints of closed days, and one without a checkpoint is an
// interrupted first run. An audit names an absent day, and a writer adds what is absent.
func TestOptionalFilesOfACopy(t *testing.T) {
	longtest.Slow(t)
	s := clitest.Traded(t)
	policyFile := filepath.Join(s.Dir, "policy.txt")
	policy, err := auditor.ReadPolicy(policyFile)
	noErrors(t, err)
	for _, name := range []string{keptDay, proof.CheckpointPath} {
		backup := withKeptDay(t, s)
		depositMany(t, s, 1)
		live := withKeptDay(t, s)
		noErrors(t, os.Remove(filepath.Join(backup, name)))
		flags := []string{"--genesis", s.Genesis, "--policy", policyFile}
		if name == keptDay {
			if out := clitest.MustRun(t, append([]string{"audit", live, backup}, flags...)...); !strings.Contains(out, backup+"/"+name) {
				t.Errorf("%s is not named:\n%s", name, out)
			}
		} else {
			for _, writer := range [][]string{{"audit", live, "--save", backup}, {"archive", live, backup, "--until", "2024-01-02"}} {
				for _, warnings := range []int{1, 0} {
					r := clitest.Run(append(writer, flags...)...)
					if r.Code != exit.Done || strings.Count(r.Err, "has tiles but no checkpoint") != warnings {
						t.Errorf("%s: want %d warnings: %+v", writer[0], warnings, r)
					}
				}
				noErrors(t, os.Remove(filepath.Join(backup, name)))
			}
		}
		to, err := audit.NewDirectory(backup)
		noErrors(t, err)
		_, err = (&audit.Follower{Policy: policy, Logs: []audit.Log{audit.Directory(live)}, To: to}).Round(t.Context())
		_, err2 := os.Stat(filepath.Join(backup, name))
		noErrors(t, err, err2)
	}
}

// TestResumedReport: a report says from which entry the audit read and executed, and claims no more.
func TestResumedReport(t *testing.T) {
	longtest.Slow(t)
	s := clitest.Traded(t)
	first := s.Publish()
	_, note := checkpointOf(t, first)
	size := sizeOf(t, note)
	depositMany(t, s, 1)
	second := s.Publish()
	for _, c := range []struct {
		log            string
		resumed        bool
		read, executed uint64
	}{
		{serveCopy(t, second, "wuhan-1"), false, 0, 1},
		{serveCopy(t, second, "wuhan-1"), true, size, size},
		{serveCopy(t, second, ""), true, 0, size},
		{second, true, 0, size},
	} {
		report := filepath.Join(t.TempDir(), "report.html")
		flags := []string{"--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt"),
			"--dir", t.TempDir(), "--report", report, "--json"}
		if c.resumed {
			clitest.MustRun(t, append([]string{"audit", first}, flags...)...)
		}
		var said map[string]any
		noErrors(t, json.Unmarshal([]byte(clitest.MustRun(t, append([]string{"audit", c.log}, flags...)...)), &said))
		if said["read_from"] != float64(c.read) || said["executed_from"] != float64(c.executed) {
			t.Errorf("%+v: read from %v, executed from %v", c, said["read_from"], said["executed_from"])
		}
		page, err := os.ReadFile(report)
		noErrors(t, err)
		shown, whole := pagetest.ShownIn(t, string(page)), []string{"whole history", "every entry", "全部历史"}
		if !c.resumed {
			pagetest.RequireShown(t, shown, whole...)
			continue
		}
		pagetest.RefuseShown(t, shown, whole...)
		pagetest.RequireShown(t, shown, fmt.Sprintf("read the log from entry %d, and executed it from entry %d", c.read, c.executed),
			fmt.Sprintf("自第%d号条目起读取日志，自第%d号条目起重新执行", c.read, c.executed))
	}
}

// TestKnownEvidence: a first audit that is given a receipt or a checkpoint notices a rollback and a fork.
func TestKnownEvidence(t *testing.T) {
	longtest.Slow(t)
	t.Setenv("TMPDIR", t.TempDir()) // a failed audit leaves its evidence there
	s := clitest.NewSolo(t)
	depositMany(t, s, 2)
	older := s.Publish()
	depositMany(t, s, 1)
	current, fork := s.Publish(), s.Publish()
	s.Lie(fork, func(r *tx.OutcomeRecord) { r.Head.Proposer = "another" })
	depositMany(t, s, 1)
	later := s.Publish()
	words := func(log, known string) []string {
		return []string{"audit", log, "--known", known, "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt")}
	}
	checkpoint, note := checkpointOf(t, current)
	for _, known := range []string{checkpoint, clitest.LastReceipt(t, current)} {
		clitest.MustRun(t, words(current, known)...)
		clitest.MustRun(t, words(later, known)...)
		clitest.MustFail(t, exit.Failed, "has forked", words(fork, known)...)
		// With --follow the audit waits less for a log that lags.
		clitest.MustFail(t, exit.Failed, "was rolled back",
			slices.Concat(words(older, known), []string{"--follow", "10ms", "--dir", t.TempDir()})...)
	}
	clitest.MustFail(t, exit.Failed, "has forked", words(later, clitest.LastReceipt(t, fork))...)
	forged := clitest.TextFile(t, strings.Replace(string(note), "\n4\n", "\n3\n", 1))
	clitest.MustFail(t, exit.Failed, forged+" is not valid by this policy", words(current, forged)...)
}

// TestWrongDefault: a validator whose default of fee.vat differs settles a trade. The audit names the settlement.
func TestWrongDefault(t *testing.T) {
	longtest.Slow(t)
	t.Setenv("TMPDIR", t.TempDir()) // which also keeps this test from running beside others
	vat := rule.ParametersByName["fee.vat"]
	released := vat.Default
	t.Cleanup(func() { vat.Default = released })
	vat.Default = "9/100"
	s := clitest.TradedWith(t, "--parameter", "fee.allowance.buy=1/100")
	words := []string{"audit", s.Publish(), "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt")}
	clitest.MustRun(t, words...)
	vat.Default = released
	r := clitest.Run(words...)
	if r.Code != exit.Failed || !strings.Contains(r.Err, "the effects of this block differ: it executed CloseDay by exchange") {
		t.Errorf("exit code %d: %s", r.Code, r.Err)
	}
	t.Log(r.Err)
}

// TestForkedCopies: a fork is called a fork, whichever side is longer, and no verdict says "passed" beside it.
func TestForkedCopies(t *testing.T) {
	longtest.Slow(t)
	t.Setenv("TMPDIR", t.TempDir()) // a failed audit leaves its evidence there
	s := clitest.Traded(t)
	base := s.Publish()
	depositMany(t, s, 1)
	current, fork := s.Publish(), s.Publish()
	s.Lie(fork, func(r *tx.OutcomeRecord) { r.Head.Proposer = "another" })
	depositMany(t, s, 1)
	later := s.Publish()
	given := func(words ...string) []string {
		return append(words, "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt"))
	}
	const forked = "the log has forked"

	old, _ := clitest.InitNode(t, "spare", "Wuhan")
	clitest.MustRun(t, given("rebuild", base, "--data", old)...)
	plan := func(sources ...string) []string {
		return append([]string{"recover", "plan", "--genesis", s.Genesis, "--document", "D", "--off", "lost", "--accept-loss",
			"--log-key", clitest.PublicKey(t, tx.Ed25519), "--out", filepath.Join(t.TempDir(), "plan.tx")}, sources...)
	}
	forkNote, _ := checkpointOf(t, fork)
	currentNote, _ := checkpointOf(t, current)
	clitest.MustRun(t, plan(old, current, later, "--receipt", currentNote)...)
	astray, _ := clitest.InitNode(t, "spare", "Wuhan")
	clitest.MustRun(t, given("rebuild", fork, "--data", astray)...)
	for _, words := range [][]string{
		plan(old, fork, later),
		plan(old, later, "--receipt", forkNote),
		plan(old, "--receipt", currentNote, "--receipt", forkNote),
		plan(astray, later),
		given("drill", "restore", later, "--log", fork),
		given("drill", "refound", later, "--log", fork),
		given("audit", later, "--save", fork),
	} {
		if r := clitest.Run(words...); r.Code != exit.Failed || !strings.Contains(r.Err, forked) || strings.Contains(r.Out, "passed") {
			t.Errorf("%q: exit code %d: %.100s %s", words, r.Code, r.Out, r.Err)
		}
	}
	clitest.MustFail(t, exit.Failed, "ask a log that is as far", given("drill", "restore", later, "--log", current)...)
}

// TestReportAgreesWithExitCode: the report of an audit that exits with 1 does not begin with "passed".
func TestReportAgreesWithExitCode(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t)
	s.Does("exchange", "day", "open", "2024-01-02") // so that no position can be exported
	log, damaged, state := s.Publish(), s.Publish(), t.TempDir()
	noErrors(t, os.RemoveAll(filepath.Join(damaged, "tile")))
	flags := []string{"--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt"), "--dir", state}
	clitest.MustRun(t, append([]string{"audit", log}, flags...)...)
	for _, c := range []struct {
		words      []string
		logVerdict any
		shown      string
	}{
		{[]string{"audit", log, "--save", damaged}, "passed", "LOG PASSED, RESULTS NOT SAVED"},
		{[]string{"audit", log, "--position", t.TempDir()}, "passed", "LOG PASSED, RESULTS NOT SAVED"},
		{[]string{"audit", t.TempDir()}, nil, "is missing"}, // the copy was emptied; this error also ends a monitor
	} {
		report := filepath.Join(t.TempDir(), "report.html")
		r := clitest.Run(slices.Concat(c.words, flags, []string{"--json", "--report", report})...)
		var said map[string]any
		_ = json.Unmarshal([]byte(r.Out), &said)
		page, _ := os.ReadFile(report)
		if r.Code != exit.Failed || said["verdict"] != "failed" || said["log_verdict"] != c.logVerdict ||
			!strings.Contains(string(page), c.shown) {
			t.Errorf("%q: exit code %d: %.100s %s", c.words, r.Code, r.Out, r.Err)
		}
	}
	if r := clitest.Run(append([]string{"audit", log, "--known",
		clitest.TextFile(t, "\n")}, flags...)...); !strings.Contains(r.Err, "is empty") {
		t.Errorf("an empty file for --known: %s", r.Err)
	}
}

// TestWithheldEntries: a server that refuses to show entries is not used, and is not called damaged.
func TestWithheldEntries(t *testing.T) {
	longtest.Slow(t)
	s := clitest.Traded(t)
	log := s.Publish()
	for status, want := range map[int]int{http.StatusUnauthorized: exit.Done, http.StatusForbidden: exit.Done,
		http.StatusNotFound: exit.Failed} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/tile/entries/") {
				w.WriteHeader(status)
				return
			}
			http.FileServer(http.Dir(log)).ServeHTTP(w, r)
		}))
		r := clitest.Run("audit", log, server.URL, "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt"))
		server.Close()
		if r.Code != want || !strings.Contains(r.Out+r.Err, "tile/entries/000") {
			t.Errorf("status %d: %+v", status, r)
		}
	}
}
