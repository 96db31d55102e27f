//go:build unix

package binary

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// refounded is a network after a refounding: the one validator that went on runs.
type refounded struct {
	*network
	on []*validator
	// signed is the refounding, policy that of the log from then on.
	signed, policy string
}

// refound lets the register go on from what a validator has that does not run.
func (n *network) refound(v *validator) refounded {
	n.t.Helper()
	dir := n.t.TempDir()
	plan, r := filepath.Join(dir, "refound.tx"), refounded{n, []*validator{v}, filepath.Join(dir, "signed.tx"), filepath.Join(dir, "policy.txt")}
	key, err := tx.GenerateKey(tx.Ed25519, bytes.NewReader(bytes.Repeat([]byte{7}, 32)))
	if err == nil {
		err = keyfile.Write(filepath.Join(dir, "log.key"), key, "", keyfile.Options{Unprotected: true})
	}
	if err != nil {
		n.t.Fatal(err)
	}
	command(n.t, "recover", "plan", v.dir, "--genesis", n.genesis, "--log-key", key.Public().String(), "--document", "D-1", "--off", "burnt", "--out", plan, "--policy", r.policy).must(n.t)
	cosign := []string{"cosign", plan, "--genesis", n.genesis, "--out", r.signed, "--key", n.key("ministry"), "--yes"}
	for _, name := range []string{"ministry-2", "registry", "registry-2", "auditor", "auditor-2"} {
		cosign = append(cosign, "--cosign", n.key(name))
	}
	command(n.t, cosign...).must(n.t)
	command(n.t, "recover", "apply", r.signed, "--genesis", n.genesis, "--data", v.dir, "--log-key", filepath.Join(dir, "log.key")).must(n.t)
	n.start(v)
	n.awaitServing(v)
	return r
}

func (r refounded) salvage(v *validator, out string, more ...string) result {
	r.t.Helper()
	return command(r.t, append([]string{"recover", "salvage", v.dir, "--genesis", r.genesis, "--refounded", r.signed, "--out", out}, more...)...)
}

// content is one hash over all files of a directory.
func content(t *testing.T, dir string) string {
	t.Helper()
	all := sha256.New()
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		fmt.Fprintf(all, "%s %x\n", path, sha256.Sum256(b))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%x", all.Sum(nil))
}

// TestSalvage: a lost disk is found after a refounding. What was accepted there alone becomes
// files that anybody submits; what was refused, and what was about validators, does not.
func TestSalvage(t *testing.T) {
	t.Parallel()
	n := running(t, three())
	n.does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	survivor := n.others(n.awaitLeader())[0]
	n.awaitSame(n.nodes...)
	n.kill(survivor)
	lost := n.others(survivor)
	n.does("bank", "deposit", "--to", "entity-1", "--yuan", "20", "--reference", "lost/1")
	n.as("bank", "withdraw", "--from", "entity-1", "--yuan", "500", "--yes").want(t, 3)
	n.admit("chengdu-1", "Chengdu")
	n.does("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "1", "--prepare")
	n.awaitSame(lost...)
	n.kill(lost...)
	r := n.refound(survivor)

	before, out := content(t, lost[0].dir), filepath.Join(t.TempDir(), "found")
	r.salvage(lost[0], out).want(t, 0, "written           2\n", "refused           1\n", "about validators  1\n", "lost/1", "Deposit", "Prepare")
	if after := content(t, lost[0].dir); after != before {
		t.Error("the disk has changed")
	}
	r.salvage(lost[0], out).want(t, 1, "--out must be a new directory")
	r.salvage(survivor, filepath.Join(t.TempDir(), "f")).want(t, 1, "is in use by process")
	again := command(t, "submit", out, "--api", survivor.api, "--genesis", n.genesis).want(t, 0, "accepted")
	if twice := command(t, "submit", out, "--api", survivor.api, "--genesis", n.genesis); twice.out != again.out {
		t.Errorf("submitted twice:\n%s%s\nfirst\n%s", twice.out, twice.errOut, again.out)
	}
	n.asAt(r.on, "auditor", "query", "money", "entity-1").want(t, 0, "21.00")
	n.kill(survivor)
	r.salvage(survivor, filepath.Join(t.TempDir(), "f")).want(t, 1, "went on by refounding 1 itself")
}

// TestSalvageFork: the leader had a transaction that nobody else heard of, and survives. The
// others accepted something else at that height: only today's log tells where they parted.
func TestSalvageFork(t *testing.T) {
	t.Parallel()
	n := running(t, three())
	n.does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	n.awaitSame(n.nodes...)
	alone := n.awaitLeader()
	others := n.others(alone)
	b, err := os.ReadFile(n.signs("bank", "deposit", "--to", "entity-1", "--yuan", "300"))
	if err != nil {
		t.Fatal(err)
	}
	c := n.client(alone)
	c.SetDomain(n.domain)
	n.signal(syscall.SIGSTOP, others...)
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
	defer cancel()
	if got, err := c.Submit(ctx, [][]byte{b}); err == nil {
		t.Fatalf("accepted by one of three: %v", got)
	}
	n.kill(others...)
	n.kill(alone)
	for _, v := range others {
		n.start(v)
	}
	for _, v := range others {
		n.awaitServing(v)
	}
	n.asAt(others, "bank", "deposit", "--to", "entity-1", "--yuan", "20", "--yes").must(t)
	n.awaitSame(others...)
	n.kill(others...)
	r := n.refound(alone)
	n.asAt(r.on, "auditor", "query", "money", "entity-1").want(t, 0, "301.00")

	out := filepath.Join(t.TempDir(), "found")
	r.salvage(others[0], out).want(t, 1, "give --log")
	n.awaitLog(alone)
	r.salvage(others[0], out, "--log", "http://"+alone.log, "--policy", r.policy).want(t, 0, "written           1\n")
	command(t, "submit", out, "--api", alone.api, "--genesis", n.genesis).want(t, 0, "accepted")
	n.asAt(r.on, "auditor", "query", "money", "entity-1").want(t, 0, "321.00")
}
