//go:build unix

package binary

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"carbonledger/consensus/raftlog"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/hashicorp/raft"
)

// jumpAhead restarts the validators with the blocks that a leader proposes while most clocks are a month ahead. They
// move ledger time forward by ten minutes each. The last one holds the transactions.
func jumpAhead(n *process.Network, blocks int, transactions ...[]byte) {
	n.T.Helper()
	head, leader := n.AwaitSame(), n.Leader()
	n.Kill(n.Validators...)
	stamp := tx.Instant(time.Now().AddDate(0, 1, 0).UnixMilli())
	var end raft.Log
	for i, v := range n.Validators {
		log, err := raftlog.Open(filepath.Join(v.Dir, "raft"), raftlog.Options{OnFailure: func(error) {}})
		if err != nil {
			n.T.Fatal(err)
		}
		var last raft.Log
		index, err := log.LastIndex()
		err = errors.Join(err, log.GetLog(index, &last))
		entries := make([]*raft.Log, blocks)
		for k := range entries {
			b := tx.Block{Proposer: leader.Name, Stamp: stamp, AppliedHeight: head.Height, AppliedHash: head.Hash}
			if k == blocks-1 {
				b.Stamp, b.Transactions = head.Time+tx.Instant(k)*10*60*1000, transactions // ledger time has caught up
			}
			raw, failed := b.Marshal()
			err = errors.Join(err, failed)
			entries[k] = &raft.Log{Index: index + 1 + uint64(k), Term: last.Term, Type: raft.LogCommand, Data: raw}
		}
		if err := errors.Join(err, log.StoreLogs(entries), log.Close()); err != nil {
			n.T.Fatal(err)
		}
		if i == 0 {
			end = last
		} else if last.Index != end.Index || last.Term != end.Term {
			process.LostPrecondition(n.T, "the Raft logs end at entries %d and %d", end.Index, last.Index)
		}
	}
	n.Start(n.Validators...)
}

// TestGoBackBeforeAJump: every validator has executed and published blocks that moved ledger time two weeks ahead. A
// forced recovery cuts the ledger before them, and the network continues at the right time.
func TestGoBackBeforeAJump(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	path := func(name string) string { return n.Path(name) }
	run := func(args ...string) process.Result { return n.CLI.Run(append(args, "--genesis", n.Genesis)...) }
	pay := func(reference string, yuan string) string {
		return signedFile(n, "bank", "deposit", "--to", "entity-1", "--yuan", yuan, "--reference", reference)
	}
	kept, dropped := pay("kept/1", "1"), pay("dropped/1", "20")
	run("submit", kept, "--api", process.Addresses(n.Validators...), "--journal", path("journal")).Must()
	before := n.AwaitSame()
	raw, err := os.ReadFile(dropped)
	if err != nil {
		t.Fatal(err)
	}
	lastRight := time.Now().Add(5 * time.Minute).Format(time.RFC3339)
	jumpAhead(n, 2016, raw, n.Sign("bank", process.Deposit("nobody", 1)))
	run("submit", dropped, "--api", process.Addresses(n.Validators...), "--journal", path("journal")).Want(0, "accepted")
	ahead := n.AwaitSame()
	if lead := time.Until(time.UnixMilli(int64(ahead.Time))); lead < 13*24*time.Hour {
		t.Fatalf("ledger time is only %s ahead", lead)
	}
	n.AwaitAudited(ahead.Height, n.Validators, "--dir", path("audit"), "--save", path("copy"))
	for name, file := range map[string]string{"kept.proof": kept, "dropped.proof": dropped} {
		raw, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		number := n.Commit(raw)[0].Index
		run("receipt", "get", fmt.Sprint(number), "--log", path("copy"), "--out", path(name)).Must()
	}
	old := n.Validators
	n.Stop(old...)

	logKey, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	if err := errors.Join(err, keyfile.Write(path("log.key"), logKey, "", keyfile.Options{Unprotected: true})); err != nil {
		t.Fatal(err)
	}
	plan := func(flags ...string) process.Result {
		return run(append([]string{"recover", "plan", old[0].Dir, old[1].Dir, old[2].Dir, path("copy"), "--document", "D-1",
			"--off", "stopped", "--log-key", logKey.Public().String(),
			"--out", path("plan.tx"), "--policy", path("policy-2.txt")}, flags...)...)
	}
	plan("--before", lastRight, "--receipt", path("dropped.proof")).Want(1, "dropped.proof", "would be dropped")
	plan("--before", "1").Want(2, "keeps no block")
	plan("--before", "soon").Want(2, "a height or a time")
	plan("--before", "9999").Want(1, "ends at height")
	planned := plan("--before", lastRight, "--receipt", path("kept.proof"), "--save", path("dropped")).
		Want(0, "dropped/1", "record a deposit of 20.00")
	keptHeight, _ := strconv.ParseUint(planned.Field("kept height"), 10, 64)
	if keptHeight < before.Height || keptHeight > ahead.Height-2016 ||
		planned.Field("transactions dropped") != "1" || planned.Field("rejections dropped") != "1" {
		t.Fatalf("the jump began after height %d:\n%s", before.Height, planned.Stdout)
	}
	warning := "DROPS HISTORY: " + planned.Field("blocks dropped")
	run("show", path("plan.tx")).Want(0, warning)

	var on *process.Validator
	for _, v := range old {
		if planned.Field("goes on") == v.Name+" in "+v.Dir {
			on = v
		}
	}
	if on == nil {
		t.Fatalf("the plan chose no validator:\n%s", planned.Stdout)
	}
	apply := func(file string) process.Result {
		return run("recover", "apply", path(file), "--data", on.Dir, "--log-key", path("log.key"))
	}
	run("cosign", path("plan.tx"), "--out", path("one.tx"), "--yes", "--key", n.KeyFile("ministry"),
		"--cosign", n.KeyFile("ministry-2")).Want(0, warning)
	apply("one.tx").Want(3, "nothing was changed")
	run("cosign", path("one.tx"), "--out", path("signed.tx"), "--yes", "--key", n.KeyFile("registry"),
		"--cosign", n.KeyFile("registry-2"), "--cosign", n.KeyFile("auditor"), "--cosign", n.KeyFile("auditor-2")).Must()
	apply("signed.tx").Must()
	others := n.Others(on)
	n.Forget(others...)
	n.Start(on)
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "300", "--expiry", "2h")
	n.As("auditor", "query", "money", "entity-1").Want(0, "301.00")

	n.As("bank", "query", "voided").Want(0, "apply", "dropped/1  ", "accepted", "rejected")

	// The two old validators are a majority of the old cluster. They retire, and change nothing here.
	for _, v := range others {
		n.CLI.Spawn(v.Name, v.Args()...).AwaitLog("retired")
	}
	journal, err := os.ReadFile(path("journal"))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path("second journal"), journal, 0o600); err != nil {
		t.Fatal(err)
	}
	withoutVoid := []string{"submit", kept, "--api", on.API, "--journal", path("second journal")}
	for range 2 {
		run(withoutVoid...).Want(4, dropped, "--give-up-void")
	}
	run(append(withoutVoid, "--give-up-void")...).Want(0, dropped)
	run(withoutVoid...).Want(0)
	n.As("auditor", "query", "money", "entity-1").Want(0, "301.00")
	run("submit", kept, dropped, "--api", on.API, "--journal", path("journal")).Want(0, "1 receipts of this journal are void")
	run("submit", path("dropped"), "--api", on.API).Want(0, "accepted")
	n.As("auditor", "query", "money", "entity-1").Want(0, "321.00")
	now := n.AwaitSame()
	if off := time.Since(time.UnixMilli(int64(now.Time))).Abs(); off > 5*time.Minute {
		t.Errorf("ledger time is %s, %s from the clock", now.Time, off)
	}

	after := []string{"--policy", path("policy-2.txt"), "--refounding", path("signed.tx")}
	n.AwaitAudited(now.Height, n.Validators, after...)
	n.Audit(n.Validators, append(after, "--dir", path("audit"))...).Want(1, "keep the directory as evidence")
	verify := []string{"receipt", "verify", "--policy", path("policy.txt"), "--refounding", path("signed.tx")}
	run(append(verify, path("kept.proof"))...).Must()
	run(append(verify, path("dropped.proof"))...).Want(1, "this receipt is void")
	backup := n.CLI.Spawn("backup", "archive", "http://"+on.HTTP, "--follow", "500ms", "--to", path("copy"),
		"--policy", path("policy-2.txt"), "--token-file", n.Path("keys", "auditor.token"))
	backup.AwaitLog("voided entries are kept in voided/1/")
	run(append([]string{"audit", path("copy")}, after...)...).Want(0, "passed")
	run("recover", "salvage", path("copy"), "--refounded", path("signed.tx"), "--out", path("found")).
		Want(0, "written           1\n", "refused           1\n", "dropped/1")
}
