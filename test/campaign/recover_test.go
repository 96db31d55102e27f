//go:build linux

package campaign

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"carbonledger/genesis"
)

// refounding is a signed one and the log's new key.
type refounding struct {
	file, logKey string
	// planned: what was told before counts up to the kept height.
	planned time.Time
	*genesis.Refounding
}

func (r refounding) unsigned() string { return strings.TrimSuffix(r.file, ".tx") + ".asked" }

// plan signs a refounding, and gives it to the clients that are made from now on.
func (n *network) plan(dead ...*validator) refounding {
	n.T.Helper()
	r := n.planOnly(dead...)
	n.refoundings, n.Refounding = append(n.refoundings, r), r.Raw
	return r
}

// planOnly finds the longest history in the directories of dead validators, and has the ministry, the registry and an
// auditor sign that the ledger continues from it.
func (n *network) planOnly(dead ...*validator) (r refounding) {
	n.T.Helper()
	n.plans++
	document := "MEE-" + strconv.Itoa(n.plans)
	at := n.Path(document)
	r.planned = time.Now()
	r.file, r.logKey = at+".tx", at+".key"
	n.command("keys", "new", "--work-factor", "10", r.logKey)
	args := []string{"recover", "plan", "--genesis", n.Genesis, "--document", document, "--off", "burnt down",
		"--log-key", n.command("keys", "show", r.logKey), "--out", at + ".asked", "--policy", at + ".policy"}
	for _, v := range dead {
		args = append(args, v.Dir)
	}
	n.command(args...)
	args = []string{"cosign", at + ".asked", "--out", r.file, "--yes", "--genesis", n.Genesis, "--key", n.KeyFile("ministry")}
	for _, person := range []string{"ministry-2", "registry", "registry-2", "auditor", "auditor-2"} {
		args = append(args, "--cosign", n.KeyFile(person))
	}
	n.command(args...)
	var err error
	if r.Refounding, err = genesis.ReadRefounding(r.file, n.Founding.Hash); err != nil {
		n.T.Fatal(err)
	}
	return r
}

// apply lets the register go on from a directory.
func (n *network) apply(r refounding, on *validator) {
	n.T.Helper()
	n.command("recover", "apply", r.file, "--data", on.Dir, "--log-key", r.logKey, "--genesis", n.Genesis)
}

// voter is the one with which a refounding goes on.
func (n *network) voter(r refounding) *validator {
	for _, v := range n.Validators {
		for i := range r.Validators {
			if r.Validators[i].Voter && r.Validators[i].Name == v.Name {
				return v
			}
		}
	}
	n.T.Fatalf("refounding %d goes on with nobody here", r.Number)
	return nil
}

// copyOf keeps a dead validator's directory.
func (n *network) copyOf(v *validator) *validator {
	n.T.Helper()
	c := &validator{Name: v.Name, Site: v.Site, Dir: filepath.Join(n.T.TempDir(), v.Name)}
	copyDisk(n.T, v.Dir, c.Dir)
	return c
}

// copyDisk puts a copy in the place of what is at to, with the modes of the files.
func copyDisk(t *testing.T, from, to string) {
	t.Helper()
	if err := os.RemoveAll(to); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("cp", "-a", from, to).CombinedOutput(); err != nil {
		t.Fatalf("copy %s: %v\n%s", from, err, out)
	}
}
