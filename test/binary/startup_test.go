//go:build unix

package binary

import (
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// TestCannotStart: what keeps a node from starting is named, with the flag that
// helps; the node that is in the way is not disturbed.
func TestCannotStart(t *testing.T) {
	t.Parallel()
	n := process.Start(t, one())
	v := n.Validators[0]
	var checks []func() // the tries overlap, because a node waits 10 seconds for a port
	refused := func(code int, flags []string, words ...string) {
		t.Helper()
		// Each try has a data directory of its own, with the identity of a founder.
		other := process.Found(t, one())
		w := other.Validators[0]
		args := append([]string{"node", "--data", w.Dir, "--genesis", other.Genesis, "--api-listen", w.API, "--profile", "loopback"}, flags...)
		p := process.Runner{T: t}.Spawn("refused", args...)
		checks = append(checks, func() { p.AwaitExit().Want(code, words...) })
	}
	peer := "/ip4/127.0.0.1/tcp/" + strconv.Itoa(v.PeerPort)
	refused(1, []string{"--api-listen", v.API}, v.API+" is in use", "--api-listen")
	refused(1, []string{"--p2p-listen", peer}, peer, "in use", "--p2p-listen")
	refused(1, []string{"--metrics-listen", v.Metrics}, v.Metrics+" is in use", "--metrics-listen")
	refused(2, []string{"--api-listen", "localhost"}, "--api-listen", "localhost", "host:port")
	refused(2, []string{"--metrics-listen", "here"}, "--metrics-listen", "here")
	refused(2, []string{"--profile", "moon"}, "moon", "wan or loopback")
	refused(2, []string{"--log-level", "loud"}, "--log-level", "loud")
	refused(2, []string{"--min-free-disk", "much"}, "--min-free-disk", "much")
	refused(1, []string{"--p2p-listen", "127.0.0.1:7000"}, "127.0.0.1:7000", "/ip4/")
	refused(1, []string{"--tls-cert", "none.pem", "--tls-key", "none.pem"}, "none.pem")
	refused(1, []string{"--genesis", "none.toml"}, "none.toml")
	for _, check := range checks {
		check()
	}

	process.Run(t, "node", "--data", v.Dir, "--genesis", n.Genesis, "--api-listen", "127.0.0.1:0").Want(1,
		v.Dir+" is in use by process "+strconv.Itoa(v.Process().PID())+": stop that node first")
	empty := t.TempDir()
	process.Run(t, "node", "--data", empty).Want(1, empty+" is not a validator's data directory", "carbonledger init node --dir")
	process.Run(t, "init", "node", "--dir", t.TempDir(), "--name", "x-1", "--site", "X", "--p2p", peer).Want(2, "--passphrase-file", "CARBONLEDGER_PASSPHRASE")
	process.Run(t, "init", "node", "--dir", v.Dir, "--name", "x-1", "--site", "X", "--p2p", peer, "--passphrase-file", secretFile(t), "--work-factor", "10").Want(1, v.Dir+" is not empty", "choose another directory")
	n.AwaitServing(v)
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	n.Stop(v)
}

// TestStrangers: a node with another genesis, and one that nobody admitted, find
// no way in, and everybody's log says why. The network does not notice.
func TestStrangers(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	v := n.Others(n.Leader())[0]
	n.Stop(v)

	// The same validators, one figure of the document changed.
	content, err := os.ReadFile(n.Genesis)
	if err != nil {
		t.Fatal(err)
	}
	changed := strings.Replace(string(content), `code = 'CEA23'`, `code = 'CEA24'`, 1)
	if changed == string(content) {
		changed = strings.Replace(string(content), `code = "CEA23"`, `code = "CEA24"`, 1)
	}
	if changed == string(content) {
		t.Fatalf("genesis lists no CEA23:\n%s", content)
	}
	file := filepath.Join(t.TempDir(), "changed.toml")
	if err := os.WriteFile(file, []byte(changed), 0o644); err != nil {
		t.Fatal(err)
	}
	hash := process.Run(t, "config", "check", "--genesis", file).Must().Field("genesis hash")
	odd := n.Add(&process.Validator{
		Name: "odd-" + v.Name, Site: v.Site, Dir: filepath.Join(t.TempDir(), "odd"), API: process.FreeAddress(t),
		Flags: []string{"--genesis", file}, Domain: sha256.Sum256([]byte(changed)),
	})
	copyOf(t, v.Dir, odd.Dir)
	for _, old := range []string{"raft", "state", "snapshots", "checkpoint"} {
		if err := os.RemoveAll(filepath.Join(odd.Dir, old)); err != nil {
			t.Fatal(err)
		}
	}
	n.Launch(odd)
	odd.Process().AwaitLog("peer refuses us", "it runs another genesis (theirs "+n.Founding.Hash.String()[:16]+"…, ours "+hash[:16]+"…)", "compare")
	s := n.AwaitStatus(odd, "waits", func(s *api.StatusResponse) bool { return strings.Contains(s.Problem, "waits for ") })
	if s.Serving || s.Head.Height != 0 {
		t.Errorf("the node with another genesis takes part: %+v", s)
	}
	for _, w := range n.Others(v, odd) {
		w.Process().AwaitLog("it runs another genesis", hash[:16])
	}
	n.Kill(odd)
	n.Forget(odd)
	n.Start(v)

	// A validator whose line the ministry never admitted.
	stranger := n.NewValidator("stranger", "Nowhere")
	n.Launch(stranger)
	stranger.Process().AwaitLog("peer refuses us", "not admitted: the key of stranger, ed25519:", "is not on its allow list: have it added there")
	process.Until(t, "a refusal", func() error {
		for _, w := range n.Others(stranger) {
			if strings.Contains(w.Log(), `msg="peer refused" reason="not admitted"`) {
				return nil
			}
		}
		return errors.New("nobody refused it")
	})
	if s := n.AwaitStatus(stranger, "answers", func(*api.StatusResponse) bool { return true }); s.Serving || s.Head.Height != 0 {
		t.Errorf("the stranger says %+v", s)
	}
	n.AsAt(n.Others(stranger), "bank", "deposit", "--to", "entity-1", "--yuan", "1", "--yes").Must()
	n.AwaitSame(n.Others(stranger)...)
}
