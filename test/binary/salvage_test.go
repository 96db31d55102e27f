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
	"regexp"
	"sync"
	"testing"

	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// refounded is a network after a refounding: the one validator that went on runs.
type refounded struct {
	*process.Network
	on []*process.Validator
	// signed is the refounding, policy that of the log from then on.
	signed, policy string
}

// refound lets the register go on from what a validator has that does not run.
func refound(n *process.Network, v *process.Validator, planFlags ...string) refounded {
	n.T.Helper()
	dir := n.T.TempDir()
	plan, r := filepath.Join(dir, "refound.tx"), refounded{n, []*process.Validator{v}, filepath.Join(dir, "signed.tx"), filepath.Join(dir, "policy.txt")}
	key, err := tx.GenerateKey(tx.Ed25519, bytes.NewReader(bytes.Repeat([]byte{7}, 32)))
	if err == nil {
		err = keyfile.Write(filepath.Join(dir, "log.key"), key, "", keyfile.Options{Unprotected: true})
	}
	if err != nil {
		n.T.Fatal(err)
	}
	process.Run(n.T, append([]string{
		"recover", "plan", v.Dir, "--genesis", n.Genesis, "--log-key", key.Public().String(), "--document", "D-1", "--off", "burnt",
		"--out", plan, "--policy", r.policy,
	}, planFlags...)...).Must()
	cosign := []string{"cosign", plan, "--genesis", n.Genesis, "--out", r.signed, "--key", n.KeyFile("ministry"), "--yes"}
	for _, name := range []string{"ministry-2", "registry", "registry-2", "auditor", "auditor-2"} {
		cosign = append(cosign, "--cosign", n.KeyFile(name))
	}
	process.Run(n.T, cosign...).Must()
	process.Run(n.T, "recover", "apply", r.signed, "--genesis", n.Genesis, "--data", v.Dir, "--log-key", filepath.Join(dir, "log.key")).Must()
	n.Start(v)
	return r
}

func (r refounded) salvage(v *process.Validator, out string, more ...string) process.Result {
	r.T.Helper()
	return process.Run(r.T, append([]string{"recover", "salvage", v.Dir, "--genesis", r.Genesis, "--refounded", r.signed, "--out", out}, more...)...)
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
	n := process.Start(t, three())
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	survivor := n.Others(n.Leader())[0]
	n.AwaitSame()
	n.Kill(survivor)
	lost := n.Others(survivor)
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "20", "--reference", "lost/1")
	n.As("bank", "withdraw", "--from", "entity-1", "--yuan", "500", "--yes").Want(3)
	n.Admit("chengdu-1", "Chengdu")
	n.Does("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "1", "--prepare")
	n.AwaitSame(lost...)
	n.Kill(lost...)
	r := refound(n, survivor)

	before, out := content(t, lost[0].Dir), filepath.Join(t.TempDir(), "found")
	r.salvage(lost[0], out).Want(0, "written           2\n", "refused           1\n", "about validators  1\n", "lost/1", "Deposit", "Prepare")
	if after := content(t, lost[0].Dir); after != before {
		t.Error("the disk has changed")
	}
	r.salvage(lost[0], out).Want(1, "--out must be a new directory")
	r.salvage(survivor, filepath.Join(t.TempDir(), "f")).Want(1, "is in use by process")
	again := process.Run(t, "submit", out, "--api", survivor.API, "--genesis", n.Genesis).Want(0, "accepted")
	twice := process.Run(t, "submit", out, "--api", survivor.API, "--genesis", n.Genesis).Want(0, "booked earlier")
	if regexp.MustCompile("; booked earlier.*").ReplaceAllString(twice.Stdout, "") != again.Stdout {
		t.Errorf("submitted twice:\n%s%s\nfirst\n%s", twice.Stdout, twice.Stderr, again.Stdout)
	}
	n.AsAt(r.on, "auditor", "query", "money", "entity-1").Want(0, "21.00")
	n.Kill(survivor)
	r.salvage(survivor, filepath.Join(t.TempDir(), "f")).Want(1, "already includes forced recovery 1")
}

// TestSalvageFork: the leader had a transaction that nobody else heard of, and survives. The
// others accepted something else at that height: only today's log tells where they parted.
func TestSalvageFork(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	n.AwaitSame()
	alone := n.Leader()
	others := n.Others(alone)
	deposit, client := n.Sign("bank", process.Deposit("entity-1", 300_00)), n.Client("", alone)
	ctx, cancel := context.WithCancel(t.Context())
	var submitting sync.WaitGroup
	defer func() { cancel(); submitting.Wait() }()
	storeWithoutQuorum(n, func() {
		submitting.Go(func() {
			if got, err := client.Submit(ctx, [][]byte{deposit}); err == nil {
				t.Errorf("accepted by one of three: %v", got)
			}
		})
	})
	cancel()
	submitting.Wait()
	n.Kill(n.Validators...)
	n.Start(others...)
	n.AsAt(others, "bank", "deposit", "--to", "entity-1", "--yuan", "20", "--yes").Must()
	n.AwaitSame(others...)
	n.Kill(others...)
	r := refound(n, alone)
	n.AsAt(r.on, "auditor", "query", "money", "entity-1").Want(0, "301.00")

	out := filepath.Join(t.TempDir(), "found")
	r.salvage(others[0], out).Want(1, "give --log")
	n.AwaitAudited(n.AwaitSame().Height, r.on, "--policy", r.policy, "--refounding", r.signed)
	r.salvage(others[0], out, "--log", "http://"+alone.HTTP, "--policy", r.policy).Want(0, "written           1\n")
	process.Run(t, "submit", out, "--api", alone.API, "--genesis", n.Genesis).Want(0, "accepted")
	n.AsAt(r.on, "auditor", "query", "money", "entity-1").Want(0, "321.00")
}
