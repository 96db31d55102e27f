//go:build unix

package binary

import (
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/node/recovery"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

// drill is a drill's command, which the registry signs, and an auditor where given.
func (n *network) drill(asks []*validator, signers []string, words ...string) []string {
	for _, s := range signers {
		words = append(words, "--cosign", n.key(s), "--cosign", n.key(s+"-2"))
	}
	return n.with(asks, "registry", append([]string{"drill"}, append(words, "--yes")...)...)
}

// TestDrillSite: the leader's site is stopped during a drill. What the command measures is on
// the ledger, and nothing is where no site was stopped, or where that would be a disaster.
func TestDrillSite(t *testing.T) {
	t.Parallel()
	n := running(t, []string{"Wuhan", "Wuhan", "Shanghai", "Shanghai", "Beijing"})
	secret := secretFile(t)
	site := n.awaitLeader().site
	stopped := n.atSite(site)
	words := func(site string, more ...string) []string {
		data := n.others(stopped...)[0].dir
		return n.drill(n.nodes, []string{"auditor"}, append([]string{"site", site, "--data", data, "--passphrase-file", secret}, more...)...)
	}
	command(t, words(site, "--document", "d-0", "--within", "3s")...).want(t, 1, site+" was not stopped within 3s: nothing is recorded")
	command(t, words("Atlantis", "--document", "d-0")...).want(t, 1, "no validator is up at a site Atlantis")
	command(t, words(site)...).want(t, 2, "give --document")

	said, err := os.Create(filepath.Join(t.TempDir(), "said"))
	if err != nil {
		t.Fatal(err)
	}
	defer said.Close()
	c := exec.Command(program, words(site, "--document", "d-1")...)
	c.Dir, c.Stdout, c.Stderr = t.TempDir(), said, said
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	process.Await(t, "the drill's word", func() (any, error) {
		b, err := os.ReadFile(said.Name())
		if err == nil && !strings.Contains(string(b), "Stop every validator in "+site+" now.") {
			err = fmt.Errorf("it says %s", b)
		}
		return nil, err
	})
	n.kill(stopped...)
	err = c.Wait()
	b, unread := os.ReadFile(said.Name())
	r := result{line: "drill site", out: string(b)}
	if err != nil || unread != nil {
		t.Fatalf("%v, %v\n%s", err, unread, b)
	}
	r.want(t, 0, "accepted at height")
	// A new leader takes a lease at least, and the limit of docs/design/reliability.md is seconds.
	away, err := strconv.Atoi(r.field(t, "rto ms"))
	if err != nil || away < 200 && len(stopped) == 2 || away > 20_000 || r.field(t, "rpo records") != "0" {
		t.Errorf("RTO %d ms, %v:\n%s", away, err, b)
	}
	rest := n.others(stopped...)
	n.asAt(rest, "entity-1", "query", "drills", "--csv").want(t, 0, "d-1,site,"+site+",", fmt.Sprintf(",%d,0,", away), ",auditor")
	n.status(rest).want(t, 0, "drills", "site 20")
	other := rest[0].site
	if len(stopped) == 1 {
		other = "Wuhan"
	}
	command(t, words(other, "--document", "d-2")...).want(t, 1, "the register would stop without "+other+" now")
}

// TestDrillRestore: the ledger is made anew from a copy; a broken one ends with its file's
// name, and an auditor has to sign.
func TestDrillRestore(t *testing.T) {
	t.Parallel()
	n := running(t, three())
	n.does("bank", "deposit", "--to", "entity-1", "--yuan", "7")
	n.fill("some", 5, 3)
	archive := n.archive(n.nodes[0], n.awaitSame(n.nodes...))
	n.does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	n.awaitAudited(n.awaitSame(n.nodes...), n.nodes[:1])
	policy := filepath.Join(n.dir, "policy.txt")
	words := func(source string, more ...string) []string {
		return append([]string{"restore", source, "--log", "http://" + n.nodes[0].log, "--policy", policy}, more...)
	}
	alone := append([]string{"drill", "--genesis", n.genesis}, words(archive)...)
	command(t, alone...).want(t, 0, "rpo records  1\n", "carbonledger drill record --kind restore")

	command(t, n.drill(n.nodes, nil, words(archive, "--document", "d-1")...)...).want(t, 3, "MISSING_COSIGNATURE")
	command(t, n.drill(n.nodes, []string{"auditor"}, words(archive, "--document", "d-1")...)...).want(t, 0, "accepted at height")
	command(t, n.drill(n.nodes, []string{"auditor"}, words(archive, "--document", "d-1")...)...).want(t, 3, "DOCUMENT_USED")
	report := filepath.Join(t.TempDir(), "report.txt")
	n.awaitAudited(n.awaitSame(n.nodes...), n.nodes[:1], "--report", report)
	if b, err := os.ReadFile(report); err != nil || !strings.Contains(string(b), "== Recovery drills") || !strings.Contains(string(b), "d-1") {
		t.Errorf("the audit's report: %v\n%s", err, b)
	}

	broken := filepath.Join(t.TempDir(), "broken")
	copyOf(t, archive, broken)
	bundles, err := filepath.Glob(filepath.Join(broken, "tile", "entries", "*.p", "*"))
	if err != nil || len(bundles) == 0 {
		t.Fatal(bundles, err)
	}
	for _, b := range bundles {
		flip(t, b, -20)
	}
	command(t, append([]string{"drill", "--genesis", n.genesis}, words(broken)...)...).want(t, 1, broken+" is broken: ", ": tile/entries/000.p/", " is damaged")
	if err := os.Remove(bundles[0]); err != nil {
		t.Fatal(err)
	}
	command(t, append([]string{"drill", "--genesis", n.genesis}, words(broken)...)...).want(t, 1, "tile/entries/000.p/")

	other := running(t, three())
	command(t, append([]string{"drill", "--genesis", n.genesis}, words(other.archive(other.nodes[0], 0))...)...).want(t, 1, "does not count by the policy")
}

// TestDrillRefound: the register goes on from a copy, and from what a stopped validator has, in
// a network of its own. Nothing that is signed there moves the real one.
func TestDrillRefound(t *testing.T) {
	t.Parallel()
	n := running(t, three())
	n.does("bank", "deposit", "--to", "entity-1", "--yuan", "7")
	archive := n.archive(n.nodes[0], n.awaitSame(n.nodes...))
	n.does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	height := n.awaitSame(n.nodes...)
	n.awaitAudited(height, n.nodes[:1])
	words := func(source string, more ...string) []string {
		return append([]string{"drill", "refound", source, "--genesis", n.genesis}, more...)
	}
	log := []string{"--log", "http://" + n.nodes[0].log, "--policy", filepath.Join(n.dir, "policy.txt")}
	command(t, words(archive, log...)...).want(t, 0, "rpo records  1\n", "carbonledger drill record --kind refound")
	command(t, words(archive)...).want(t, 2, "give --policy")
	stopped, rest := n.nodes[2], n.nodes[:2]
	command(t, words(stopped.dir)...).want(t, 1, "is in use by process")
	n.stop(stopped)
	before := content(t, stopped.dir)
	r := command(t, n.drill(rest, []string{"auditor"}, append([]string{"refound", stopped.dir, "--document", "d-3"}, log...)...)...).want(t, 0, "rpo records  0\n", "accepted at height")
	if away, err := strconv.Atoi(r.field(t, "rto ms")); err != nil || away < 1 || away > 60_000 {
		t.Errorf("RTO %d ms, %v", away, err)
	}
	if content(t, stopped.dir) != before {
		t.Error("the stopped validator's directory has changed")
	}
	n.asAt(rest, "entity-1", "query", "drills", "--csv").want(t, 0, "d-3,refound,,", ",auditor")
	report := filepath.Join(t.TempDir(), "report.txt")
	n.awaitAudited(n.awaitSame(rest...), rest[:1], "--report", report)
	if b, err := os.ReadFile(report); err != nil || !strings.Contains(string(b), "d-3") {
		t.Errorf("the audit's report: %v\n%s", err, b)
	}
	n.drillStaysAlone(stopped, rest)
	n.start(stopped)
	n.awaitServing(stopped)
	n.awaitSame(n.nodes...)
}

// drillStaysAlone shows running validators what a drill signed: its refounding and a transaction.
func (n *network) drillStaysAlone(stopped *validator, running []*validator) {
	n.t.Helper()
	d, err := genesis.Read(n.genesis)
	if err != nil {
		n.t.Fatal(err)
	}
	data := filepath.Join(n.t.TempDir(), "drill")
	if _, err := datadir.Create(data, datadir.Options{Name: "drill", Site: "drill", P2PAddress: "/ip4/127.0.0.1/tcp/7070", Keys: keyfile.Options{Unprotected: true}}); err != nil {
		n.t.Fatal(err)
	}
	r, err := recovery.Rehearse(d.Founding(), stopped.dir, data)
	if err != nil {
		n.t.Fatal(err)
	}
	plan, err := recovery.NewPlan(recovery.Planning{Founding: r.Founding, Directories: []string{data}, Document: "drill", Off: "drill", LogKey: make([]byte, 32)})
	if err != nil {
		n.t.Fatal(err)
	}
	refounding, err := r.Sign(plan.Refound)
	if err != nil {
		n.t.Fatal(err)
	}
	first, err := r.First()
	if err != nil {
		n.t.Fatal(err)
	}
	for _, v := range running {
		if _, err := n.client(v).ListRefoundings(n.t.Context(), &api.ListRefoundingsRequest{Known: refounding}); err == nil || !strings.Contains(err.Error(), "is not believed here") {
			n.t.Errorf("%s was shown a drill's refounding: %v", v.name, err)
		}
		if got, err := n.client(v).Submit(n.t.Context(), [][]byte{first}); err == nil && got[0].Reason == tx.Accepted {
			n.t.Errorf("%s accepted a drill's transaction", v.name)
		}
		if s, err := statusOf(v); err != nil || !s.Serving {
			n.t.Errorf("%s serves no more: %v", v.name, err)
		}
	}
	command(n.t, "recover", "plan", data, "--genesis", n.genesis, "--log-key", n.privateKey("bank").Public().String(), "--document", "D", "--off", "x").want(n.t, 1, "belongs to genesis")
}

// TestDrillAsksNoWitness: the register's witnesses hear nothing of a drill.
func TestDrillAsksNoWitness(t *testing.T) {
	t.Parallel()
	asked := make(chan string, 1000)
	witness := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		asked <- string(body)
		w.WriteHeader(http.StatusForbidden)
	}))
	t.Cleanup(witness.Close)
	n := newNetwork(t, three(), "--parameter", "log.witnesses=1 one "+witnessKey(t)+" "+witness.URL)
	n.startAll()
	process.Await(t, "a question of the register", func() (any, error) {
		select {
		case <-asked:
			return nil, nil
		default:
			return nil, errors.New("none yet")
		}
	})
	n.stop(n.nodes...)
	for len(asked) > 0 {
		<-asked
	}
	command(t, "drill", "refound", n.nodes[0].dir, "--genesis", n.genesis).want(t, 0, "rpo records  0\n")
	if len(asked) > 0 {
		t.Errorf("the drill asked the register's witness:\n%s", <-asked)
	}
}

func witnessKey(t *testing.T) string {
	t.Helper()
	public, _, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return proof.CosignerVKey("witness.test/one", public)
}
