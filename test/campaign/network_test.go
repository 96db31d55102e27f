//go:build linux

package campaign

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"carbonledger/cli/local"
	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
	"carbonledger/tx/proof"
)

// network is one whose validators are processes of the program. They end with the test.
type network struct {
	t        *testing.T
	dir      string
	founding tx.Founding
	policy   atomic.Pointer[proof.Policy] // clients read it while it changes
	nodes    []*validator
	lines    *lines
	// refoundings so far.
	refoundings []refounding
	// plans counts those that were signed, whether applied or not.
	plans int
	// admitted counts the validators that came later.
	admitted int
}

// validator is a data directory with its ports, and the process that runs on it.
type validator struct {
	name, site, dir string
	// known is the port by which the others know it, peer where it listens itself.
	known, peer int
	api, log    string
	// line describes one that came later.
	line string
	// asked is a client of an auditor.
	asked   *api.Client
	process *local.Process
	pid     atomic.Int64
}

// passphrase protects the keys that are made after the founding.
const passphrase = "a long passphrase"

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// found makes a network with a validator for each site; none runs yet.
func found(t *testing.T, sites ...string) *network {
	t.Helper()
	n := &network{t: t, dir: filepath.Join(t.TempDir(), "net")}
	count := len(sites)
	base := freePorts(t, 4*count)
	out, err := exec.Command(program, "init", "--all", strconv.Itoa(count), "--dir", n.dir, "--sites", strings.Join(sites, ","), "--base-port", strconv.Itoa(base)).CombinedOutput()
	if err != nil {
		t.Fatalf("found a network: %v\n%s", err, out)
	}
	d, err := genesis.Read(filepath.Join(n.dir, "genesis.toml"))
	if err != nil {
		t.Fatal(err)
	}
	n.founding = d.Founding()
	text, err := os.ReadFile(filepath.Join(n.dir, "policy.txt"))
	var policy *proof.Policy
	if err == nil {
		policy, err = proof.ParsePolicy(string(text))
	}
	if err != nil {
		t.Fatal(err)
	}
	n.policy.Store(policy)
	n.lines = &lines{n: n}
	for i, v := range n.founding.Validators {
		port := base + count + 3*i
		n.nodes = append(n.nodes, &validator{
			name: v.Name, site: v.Site, dir: filepath.Join(n.dir, "nodes", v.Name), known: base + i, peer: port, api: loopback(port + 1), log: loopback(port + 2),
		})
	}
	for _, v := range n.nodes {
		if err := n.lines.open(v); err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() {
		n.kill(n.nodes...)
		for _, v := range n.nodes {
			if v.process == nil {
				continue
			}
			process.NoCrash(t, v.process)
			if t.Failed() {
				t.Logf("%s said at last:\n%s", v.name, v.process.Tail())
			}
		}
	})
	return n
}

// freePorts are so many neighbouring ports that nobody else has; the first of them.
func freePorts(t *testing.T, count int) int {
	t.Helper()
	return process.Await(t, "free ports in a row", func() (int, error) {
		ports, err := local.FreePorts(count)
		if err == nil && ports[count-1] != ports[0]+count-1 {
			err = errors.New("something lies between")
		}
		if err != nil {
			return 0, err
		}
		return ports[0], nil
	})
}

func (n *network) start(all ...*validator) {
	n.t.Helper()
	for _, v := range all {
		var err error
		v.process, err = local.Start(v.name, program, []string{
			"node", "--data", v.dir, "--genesis", filepath.Join(n.dir, "genesis.toml"), "--p2p-listen", fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", v.peer),
			"--api-listen", v.api, "--http-listen", v.log, "--profile", "loopback", "--min-free-disk", "64", "--stop-with-stdin",
		}, []string{"CARBONLEDGER_PASSPHRASE=" + passphrase}, filepath.Join(n.dir, v.name+".log"))
		if err != nil {
			n.t.Fatal(err)
		}
		v.pid.Store(int64(v.process.PID()))
	}
}

// kill ends processes as a power cut does, all at once.
func (n *network) kill(all ...*validator) {
	for _, v := range all {
		if v.process != nil {
			defer v.process.Kill() // waits
			_ = syscall.Kill(v.process.PID(), syscall.SIGKILL)
		}
	}
}

// at are the validators of a site.
func (n *network) at(site string) (all []*validator) {
	for _, v := range n.nodes {
		if v.site == site {
			all = append(all, v)
		}
	}
	return all
}

// awaitServing waits until validators serve.
func (n *network) awaitServing(all ...*validator) {
	n.t.Helper()
	for _, v := range all {
		c := n.asks(v)
		process.Await(n.t, v.name+" serves", func() (any, error) {
			if !v.process.Running() {
				n.t.Fatalf("%s ended (%v):\n%s", v.name, v.process.Err(), v.process.Tail())
			}
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			s, err := c.Status(ctx, &api.StatusRequest{})
			if err == nil && !s.Serving {
				err = errors.New(s.Problem)
			}
			return nil, err
		})
	}
}

// keys are those of a founding party's persons.
func (n *network) keys(party string) (all []tx.PrivateKey) {
	n.t.Helper()
	for _, name := range []string{party, party + "-2"} {
		key, err := keyfile.Read(n.keyFile(name), "")
		if errors.Is(err, os.ErrNotExist) && len(all) > 0 {
			break
		}
		if err != nil {
			n.t.Fatal(err)
		}
		all = append(all, key)
	}
	return all
}

// client asks validators for a party.
func (n *network) client(party string, all ...*validator) *api.Client {
	n.t.Helper()
	key := n.keys(party)[0]
	c := api.ClientConfig{Party: party, Key: &key, Domain: n.founding.Hash}
	if known := len(n.refoundings); known > 0 {
		c.Refounding = n.refoundings[known-1].Raw
	}
	for _, v := range all {
		c.Addresses = append(c.Addresses, v.api)
	}
	made, err := api.NewClient(c)
	if err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { _ = made.Close() })
	return made
}

// asks is an auditor's client that is kept.
func (n *network) asks(v *validator) *api.Client {
	n.t.Helper()
	if v.asked == nil {
		v.asked = n.client("auditor", v)
	}
	return v.asked
}

// sign makes a transaction of one operation.
func (n *network) sign(party, reference string, keys []tx.PrivateKey, o tx.Operation) []byte {
	raw, err := tx.NewTransaction(n.founding.Hash, &tx.Body{ChainId: n.founding.ChainID, Party: party, Reference: reference, Operations: []tx.Operation{o}}, keys...)
	if err != nil {
		panic(err)
	}
	return raw
}

// set gives a parameter a value from today on.
func (n *network) set(name, value string) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), process.Patience)
	defer cancel()
	c := n.client("ministry", n.nodes...)
	head, err := c.Head(ctx)
	if err != nil {
		n.t.Fatal(err)
	}
	o := tx.SetParameter{Name: name, Value: value, From: head.Time.Day()}
	receipts, err := c.Submit(ctx, [][]byte{n.sign("ministry", "set-"+name, n.keys("ministry"), tx.Operation{Operation: &tx.Operation_SetParameter{SetParameter: &o}})})
	if err == nil && receipts[0].Reason != tx.Accepted {
		err = receipts[0].Rejection()
	}
	if err != nil {
		n.t.Fatalf("set %s: %v", name, err)
	}
}

// checkpoint is the newest that a validator publishes.
func (n *network) checkpoint(ctx context.Context, of *validator) (c proof.Checkpoint, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+of.log+"/"+proof.CheckpointPath, nil)
	if err != nil {
		return c, err
	}
	got, err := http.DefaultClient.Do(r)
	if err != nil {
		return c, err
	}
	defer got.Body.Close()
	signed, err := io.ReadAll(got.Body)
	if err != nil || got.StatusCode != http.StatusOK {
		return c, errors.Join(err, errors.New(got.Status))
	}
	c, _, err = n.policy.Load().Open(signed)
	return c, err
}
