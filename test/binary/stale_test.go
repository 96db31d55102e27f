//go:build unix

package binary

import (
	"os"
	"path/filepath"
	"testing"

	"carbonledger/test/process"
)

// TestStaleCopy: a copy is older than what somebody has a receipt for, and no disk is left. The
// plan names who was shown more and what to look for, and writes nothing; only --accept-loss
// goes on, and says how much is lost.
func TestStaleCopy(t *testing.T) {
	t.Parallel()
	n := process.Start(t, one())
	fill(n, 1, 20)
	copied := saveLog(n, n.Validators[0], n.AwaitSame().Height)
	fill(n, 1, 6)
	id := n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "7", "--json").JSON()["id"].(string)
	receipt := filepath.Join(t.TempDir(), "shown.tlog-proof")
	n.As("bank", "receipt", "get", id, "--out", receipt).Must()
	n.Kill(n.Validators...)

	dir, secret, out := filepath.Join(t.TempDir(), "chengdu-1"), secretFile(t), filepath.Join(t.TempDir(), "refound.tx")
	process.Run(t, "init", "node", "--dir", dir, "--name", "chengdu-1", "--site", "Chengdu", "--p2p", "/ip4/127.0.0.1/tcp/1", "--passphrase-file", secret, "--work-factor", "10").Must()
	process.Run(t, "rebuild", copied, "--data", dir, "--genesis", n.Genesis, "--policy", n.Path("policy.txt")).Must()
	key := filepath.Join(t.TempDir(), "origin-2.key")
	public := process.Run(t, "keys", "new", key, "--passphrase-file", secret, "--work-factor", "10").Must().Stdout
	plan := func(words ...string) process.Result {
		return process.Run(t, append([]string{"recover", "plan", dir, copied, "--genesis", n.Genesis, "--document", "d", "--off", "burnt", "--log-key", public[:len(public)-1], "--out", out}, words...)...)
	}
	plan("--receipt", receipt).Want(1, receipt+" was shown ", "no directory has more than ", "carbonledger rebuild", "7 published entries are lost: --accept-loss")
	if _, err := os.Stat(out); err == nil {
		t.Error("a refused plan leaves a refounding")
	}
	restore := flip(t, receipt, -30)
	plan("--receipt", receipt).Want(1, receipt)
	restore()
	plan("--receipt", receipt, "--accept-loss").Want(0, "entries lost          7")
}
