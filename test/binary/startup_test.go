//go:build unix

package binary

import (
	"crypto/sha256"
	"fmt"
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
	n := running(t, []string{"Wuhan"})
	v := n.nodes[0]
	tried := 0
	refused := func(code int, flags []string, words ...string) {
		t.Helper()
		tried++
		// Each try has a data directory of its own, with the identity of a founder.
		other := newNetwork(t, []string{"Wuhan"})
		w := other.nodes[0]
		args := append([]string{"node", "--data", w.dir, "--genesis", other.genesis, "--api-listen", w.api, "--profile", "loopback"}, flags...)
		command(t, args...).want(t, code, words...)
	}
	peer := "/ip4/127.0.0.1/tcp/" + strconv.Itoa(v.peer)
	refused(1, []string{"--api-listen", v.api}, v.api+" is in use", "--api-listen")
	refused(1, []string{"--p2p-listen", peer}, peer, "in use", "--p2p-listen")
	refused(1, []string{"--metrics-listen", v.metrics}, v.metrics+" is in use", "--metrics-listen")
	refused(2, []string{"--api-listen", "localhost"}, "--api-listen", "localhost", "host:port")
	refused(2, []string{"--metrics-listen", "here"}, "--metrics-listen", "here")
	refused(2, []string{"--profile", "moon"}, "moon", "wan or loopback")
	refused(2, []string{"--log-level", "loud"}, "--log-level", "loud")
	refused(2, []string{"--min-free-disk", "much"}, "--min-free-disk", "much")
	refused(1, []string{"--p2p-listen", "127.0.0.1:7000"}, "127.0.0.1:7000", "/ip4/")
	refused(1, []string{"--tls-cert", "none.pem", "--tls-key", "none.pem"}, "none.pem")
	refused(1, []string{"--genesis", "none.toml"}, "none.toml")

	command(t, "node", "--data", v.dir, "--genesis", n.genesis, "--api-listen", "127.0.0.1:0").want(t, 1,
		v.dir+" is in use by process "+strconv.Itoa(v.process.PID())+": stop that node first")
	empty := t.TempDir()
	command(t, "node", "--data", empty).want(t, 1, empty+" is no validator's data directory", "carbonledger init node --dir")
	command(t, "init", "node", "--dir", v.dir, "--name", "x-1", "--site", "X", "--p2p", peer).want(t, 2, "--passphrase-file", "CARBONLEDGER_PASSPHRASE")
	command(t, "init", "node", "--dir", v.dir, "--name", "x-1", "--site", "X", "--p2p", peer, "--passphrase-file", secretFile(t), "--work-factor", "10").want(t, 1, v.dir+" is not empty", "choose another directory")
	n.awaitServing(v)
	n.does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	n.stop(v)
}

// awaitLogged waits until a validator's log has each of these texts.
func (n *network) awaitLogged(v *validator, texts ...string) {
	n.t.Helper()
	process.Await(n.t, "the log of "+v.name, func() (bool, error) {
		log, err := os.ReadFile(filepath.Join(n.dir, v.name+".log"))
		if err != nil {
			return false, err
		}
		for _, text := range texts {
			if !strings.Contains(string(log), text) {
				return false, fmt.Errorf("it has no %q:\n%s", text, log)
			}
		}
		return true, nil
	})
}

// TestStrangers: a node with another genesis, and one that nobody admitted, find
// no way in, and everybody's log says why. The network does not notice.
func TestStrangers(t *testing.T) {
	t.Parallel()
	n := running(t, three())
	v := n.others(n.awaitLeader())[0]
	n.stop(v)

	// The same validators, one figure of the document changed.
	content, err := os.ReadFile(n.genesis)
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
	hash := command(t, "config", "check", "--genesis", file).must(t).field(t, "genesis hash")
	odd := n.add("odd-"+v.name, v.site, filepath.Join(t.TempDir(), "odd"), v.peer, freePorts(t, 3))
	odd.flags, odd.domain = []string{"--genesis", file}, sha256.Sum256([]byte(changed))
	copyOf(t, v.dir, odd.dir)
	for _, old := range []string{"raft", "state", "snapshots"} {
		if err := os.RemoveAll(filepath.Join(odd.dir, old)); err != nil {
			t.Fatal(err)
		}
	}
	n.start(odd)
	n.awaitLogged(odd, "peer refuses us", "it runs another genesis (theirs "+n.domain.String()[:16]+"…, ours "+hash[:16]+"…)", "compare")
	s := n.awaitStatus(odd, "waits", func(s *api.StatusResponse) bool { return strings.Contains(s.Problem, "waits for ") })
	if s.Serving || s.Head.Height != 0 {
		t.Errorf("the node with another genesis takes part: %+v", s)
	}
	for _, w := range n.others(v, odd) {
		n.awaitLogged(w, "it runs another genesis", hash[:16])
	}
	n.kill(odd)
	n.nodes = n.nodes[:3]
	n.start(v)
	n.awaitServing(v)

	// A validator whose line the ministry never admitted.
	port, dir := freePorts(t, 4), filepath.Join(t.TempDir(), "stranger")
	secret := secretFile(t)
	command(t, "init", "node", "--dir", dir, "--name", "stranger", "--site", "Nowhere", "--p2p", "/ip4/127.0.0.1/tcp/"+strconv.Itoa(port),
		"--passphrase-file", secret, "--work-factor", "10").must(t)
	stranger := n.add("stranger", "Nowhere", dir, port, port+1)
	stranger.flags = []string{"--passphrase-file", secret}
	n.start(stranger)
	n.awaitLogged(stranger, "peer refuses us", "not admitted: the key of stranger, ed25519:", "is not on its allow list: have it added there")
	process.Await(t, "a refusal", func() (bool, error) {
		for _, w := range n.others(stranger) {
			log, err := os.ReadFile(filepath.Join(n.dir, w.name+".log"))
			if err == nil && strings.Contains(string(log), `msg="peer refused" reason="not admitted"`) {
				return true, nil
			}
		}
		return false, fmt.Errorf("nobody refused it")
	})
	if s, err := statusOf(stranger); err != nil || s.Serving || s.Head.Height != 0 {
		t.Errorf("the stranger says %+v, %v", s, err)
	}
	n.asAt(n.others(stranger), "bank", "deposit", "--to", "entity-1", "--yuan", "1", "--yes").must(t)
	n.awaitSame(n.others(stranger)...)
}
