//go:build unix

package binary

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/readbackup"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// companyReads runs a company's "reads" from yesterday on, and counts the ministry's reads at each validator.
func companyReads(n *process.Network, at ...*process.Validator) (process.Result, map[string]int) {
	n.T.Helper()
	from := tx.Instant(time.Now().Add(-24 * time.Hour).UnixMilli()).Day().String()
	r, count := n.AsAt(at, "entity-1", "reads", "--from", from, "--reader", "ministry", "--json"), map[string]int{}
	for _, read := range r.JSON()["reads"].([]any) {
		if read := read.(map[string]any); read["data_of"] == "entity-1" {
			count[read["validator"].(string)]++
		}
	}
	return r, count
}

// awaitCopied waits until the backup's files of a validator have a text.
func awaitCopied(t *testing.T, backup string, v *process.Validator, pattern, text string) {
	t.Helper()
	process.Until(t, "the backup has "+text+" of "+v.Name, func() error {
		files, _ := filepath.Glob(filepath.Join(backup, "reads", v.Name, "*", pattern))
		for _, file := range files {
			if content, _ := os.ReadFile(file); strings.Contains(string(content), text) {
				return nil
			}
		}
		return fmt.Errorf("not in %v", files)
	})
}

func move(t *testing.T, from, to string) {
	t.Helper()
	if err := os.Rename(from, to); err != nil {
		t.Fatal(err)
	}
}

// One validator is removed in good order, and later another is lost in a forced recovery.
func TestReadsOfLostValidatorsComeFromTheBackup(t *testing.T) {
	t.Parallel()
	backup, o := t.TempDir(), three()
	o.NodeFlags = append(o.NodeFlags, "--backup", backup)
	n := process.Start(t, o)
	survivor := n.Leader()
	removed, lost := n.Others(survivor)[0], n.Others(survivor)[1]
	follow := func(to, token string, all ...*process.Validator) *process.Process {
		args := []string{"archive", "--follow", "500ms", "--private-to", to, "--genesis", n.Genesis, "--token-file", token}
		for _, v := range all {
			args = append(args, "http://"+v.HTTP)
		}
		return n.CLI.Spawn("backup", args...)
	}
	token, limited := n.Path("keys", "auditor.token"), filepath.Join(t.TempDir(), "token")
	unused, incomplete := t.TempDir(), t.TempDir()
	if err := os.WriteFile(limited, []byte(n.As("auditor", "token", "--methods", "Blocks").Must().Stdout), 0o600); err != nil {
		t.Fatal(err)
	}
	whole, partial := follow(backup, token, n.Validators...), follow(incomplete, token, survivor, lost)
	refused := follow(unused, limited, n.Validators...)
	whole.AwaitLog(`"part is up to date" part=reads`)
	partial.AwaitLog("[" + removed.Name + "/")
	refused.AwaitLog("a token that also opens ListReads")
	partial.AwaitLog("of them new")
	partial.Stop()
	process.Run(t, "drill", "restore", incomplete).Want(1, "lacks the read logs ["+removed.Name)
	refused.Stop()
	if _, err := os.Stat(filepath.Join(unused, "reads")); err == nil || strings.Contains(partial.Log(), `"part is up to date" part=reads`) {
		t.Errorf("a limited token got read logs, or a backup without %s was up to date:\n%s", removed.Name, partial.Log())
	}

	for _, v := range n.Validators {
		n.AsAt([]*process.Validator{v}, "ministry", "query", "holdings", "entity-1").Must()
		awaitCopied(t, backup, v, "*/*.jsonl", "ListHoldings")
	}
	want := func(code int, at []*process.Validator, texts ...string) {
		t.Helper()
		r, count := companyReads(n, at...)
		r.Want(code, texts...)
		if count[survivor.Name] != 1 || count[removed.Name] != 1 || count[lost.Name] != 1 {
			t.Errorf("reads by validator: %v", count)
		}
	}
	want(0, n.Validators)
	want(1, n.Others(lost), "no answer came from "+lost.Name)

	n.Remove(removed)
	awaitCopied(t, backup, removed, "index", `"Ended":true`)
	n.AsAt([]*process.Validator{removed}, "ministry", "query", "money", "entity-1", "--allow-stale", "--timeout", "1s").Want(1, "was removed")
	want(0, append(n.Others(), removed))
	n.Stop(removed)
	want(0, n.Validators)

	n.Kill(lost, survivor)
	whole.Stop()
	drill := func() process.Result { return process.Run(t, "drill", "restore", backup, "--json") }
	drill().Want(0, `"reads_verdict":"passed"`, `"reads_gaps":[]`)
	for _, pattern := range []string{"logs.list", removed.Name + "/*/*/*.jsonl"} {
		files, _ := filepath.Glob(filepath.Join(backup, "reads", pattern))
		aside := filepath.Join(t.TempDir(), "aside")
		move(t, files[0], aside)
		drill().Want(1, `"reads_verdict":"failed"`, filepath.Base(files[0]))
		move(t, aside, files[0])
	}
	r := refound(n, survivor)
	want(1, r.on, lost.Name+" has a gap in its read log: it is gone, and nothing is known of its reads from 20")

	if err := os.RemoveAll(backup); err != nil {
		t.Fatal(err)
	}
	answer, _ := companyReads(n, survivor)
	answer.Want(1, removed.Name+" was a validator", lost.Name+" was a validator")
}

func TestDrillNamesTheReadLogOfALostValidator(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	lost, backup := n.Others(n.Leader())[0], t.TempDir()
	args := []string{"archive", "--follow", "500ms", "--private-to", backup, "--genesis", n.Genesis,
		"--token-file", n.Path("keys", "auditor.token")}
	for _, v := range n.Validators {
		args = append(args, "http://"+v.HTTP)
	}
	n.CLI.Spawn("backup", args...).AwaitLog(`"part is up to date" part=reads`)
	n.Kill(lost)
	n.Remove(lost)
	awaitOutput(t, 0, `"reads_gaps":["`+lost.Name+"/", func() process.Result {
		return process.Run(t, "drill", "restore", backup, "--json")
	})
}

// The survivor was cut off and never heard from the non-voter, which the others had started.
func TestNonVoterLostInARecoveryIsAFormerValidator(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	survivor := n.Others(n.Leader())[0]
	added := n.Admit("chengdu-1", "Chengdu")
	n.AwaitSame()
	n.Stop(survivor)
	n.Start(added)
	n.AsAt([]*process.Validator{added}, "ministry", "query", "holdings", "entity-1").Must()
	n.Kill(n.Others(survivor)...)
	refound(n, survivor)
	r, _ := companyReads(n, survivor)
	r.Want(1, "chengdu-1 was a validator", n.Others(survivor)[0].Name+" was a validator")
}

// The recovery drops the admission of a validator that has answered a read. A copy of the log still has that branch.
func TestVerdictsAboutADroppedBranch(t *testing.T) {
	t.Parallel()
	backup := t.TempDir()
	n := process.Start(t, one())
	survivor := n.Leader()
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	kept, early, late := n.AwaitSame().Height, n.Path("early"), n.Path("late")
	n.AwaitAudited(kept, n.Validators, "--save", early)
	added := n.Admit("chengdu-1", "Chengdu")
	n.Start(added)
	n.AsAt([]*process.Validator{added}, "ministry", "query", "holdings", "entity-1").Must()
	n.AwaitAudited(n.AwaitSame().Height, []*process.Validator{survivor}, "--save", late)
	n.Does("ministry", "validator", "remove", added.Name) // the recovery drops this too
	n.Kill(n.Validators...)
	n.Forget(n.Others(survivor)...)
	survivor.Flags = append(survivor.Flags, "--backup", backup)
	r := refound(n, survivor, "--before", fmt.Sprint(kept+1))

	answer, _ := companyReads(n, survivor)
	answer.Want(1, "chengdu-1 was a validator")
	// This backup can be read, and never copied that validator.
	list, err := readbackup.Encode([]string{})
	if err := errors.Join(err, os.Mkdir(backup+"/reads", 0o700), os.WriteFile(backup+"/reads/logs.list", list, 0o600)); err != nil {
		t.Fatal(err)
	}
	answer, _ = companyReads(n, survivor)
	answer.Want(1, "chengdu-1 has a gap in its read log: it is gone")
	n.AsAt(r.on, "entity-1", "reads", "--from", "2020-01-01", "--to", "2020-01-02").Must()

	n.AwaitAudited(kept+1, r.on, "--refounding", r.signed)
	for _, kind := range []string{"restore", "refound"} {
		drill := func(source string) process.Result {
			return process.Run(t, "drill", kind, source, "--log", "http://"+survivor.HTTP, "--genesis", n.Genesis, "--policy", n.Path("policy.txt"))
		}
		drill(late).Want(1, "is from before forced recovery 1")
		drill(early).Must()
	}
}

// awaitOutput repeats a command until it prints a text and exits with a code. On a busy machine it may first time out.
func awaitOutput(t *testing.T, code int, text string, run func() process.Result) {
	t.Helper()
	process.Until(t, text, func() error {
		if r := run(); r.Code != code || !strings.Contains(r.Stdout+r.Stderr, text) {
			return fmt.Errorf("exit code %d: %s%s", r.Code, r.Stdout, r.Stderr)
		}
		return nil
	})
}
