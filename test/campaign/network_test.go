//go:build linux

package campaign

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"carbonledger/consensus"
	"carbonledger/node/api"
	"carbonledger/test/internal/link"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

var (
	lease = flag.Duration("lease", 0, "leader lease of the validators, for measuring outages on an idle machine")
	seed  = flag.Uint64("seed", rand.Uint64(), "seed for the order of faults and the validators that they hit")
)

type validator = process.Validator

// network adds links between the sites, and forced recoveries, to a network of the harness.
type network struct {
	*process.Network
	links  *link.Network
	random *rand.Rand
	lease  time.Duration
	// policy is that of the log. Clients read it while it changes.
	policy atomic.Pointer[proof.Policy]
	// refoundings are those that clients know of.
	refoundings []refounding
	// plans counts the signed refoundings, and admitted the validators that joined.
	plans, admitted int
	// added includes the validators that have left.
	added []*validator
	// majoritySince is when restart last brought a majority back.
	majoritySince time.Time
}

// start founds a network whose validators reach each other through delayed links, and waits until they serve.
func start(t *testing.T, o process.Options) *network {
	t.Helper()
	n := found(t, o)
	n.Start(n.Validators...)
	return n
}

// found is start without starting the validators.
func found(t *testing.T, o process.Options) *network {
	t.Helper()
	links := newLinks(t)
	n := &network{links: links, random: rand.New(rand.NewPCG(*seed, 0))}
	o.OnAdd = func(v *validator) {
		connect(t, links, v)
		n.added = append(n.added, v)
	}
	o.Lease = cmp.Or(*lease, o.Lease)
	n.lease = cmp.Or(o.Lease, process.LongLease)
	o.Env = []string{"CARBONLEDGER_PASSPHRASE=" + process.Passphrase}
	n.Network = process.Found(t, o)
	t.Cleanup(n.wantNoAccusation) // runs before the harness ends the validators
	n.readPolicy()
	return n
}

func newLinks(t *testing.T) *link.Network {
	return &link.Network{OnError: func(err error) { t.Errorf("link between sites: %v", err) }}
}

// defaultTiming returns the options of validators with the timing that they have in production.
func defaultTiming(sites []string) process.Options {
	return process.Options{Sites: sites, Lease: consensus.DefaultTiming.Lease, NodeFlags: []string{"--profile", "wan"}, AnyLeader: true}
}

// connect gives a validator's peer port to the links until the test ends, and moves the validator to another port.
func connect(t *testing.T, links *link.Network, v *validator) {
	port := process.Ports(t, 1)
	v.Flags = append(v.Flags, "--p2p-listen", "/ip4/127.0.0.1/tcp/"+strconv.Itoa(port))
	pid := func() int {
		if !v.Running() {
			return 0
		}
		return v.Process().PID()
	}
	proxy, err := links.Add(link.Member{Site: v.Site, Advertised: process.Loopback(v.PeerPort), Actual: process.Loopback(port), PID: pid})
	must(t, err)
	t.Cleanup(func() { _ = proxy.Close() })
}

// running returns a network with a validator at each site, all of which have executed one transaction.
func running(t *testing.T, sites ...string) *network {
	t.Helper()
	n := start(t, process.Options{Sites: sites})
	n.takes(n.Validators[0])
	n.AwaitSame()
	return n
}

// admit adds a validator without a vote at a site, and does not start it.
func (n *network) admit(site string) *validator {
	n.T.Helper()
	n.admitted++
	return n.Admit(strings.ToLower(site)+"-new-"+strconv.Itoa(n.admitted), site)
}

// takes waits until a validator accepts a new transaction.
func (n *network) takes(at *validator) {
	n.T.Helper()
	c, raw := n.Client("bank", at), n.Sign("bank", process.Deposit("entity-1", 1))
	defer c.Close()
	got := process.Await(n.T, at.Name+" takes a transaction", func() ([]tx.Receipt, error) {
		ctx, cancel := context.WithTimeout(n.T.Context(), process.Patience)
		defer cancel()
		return c.Submit(ctx, [][]byte{raw})
	})
	if got[0].Reason != tx.Accepted {
		n.T.Fatalf("%s rejects a deposit: %v", at.Name, got[0].Rejection())
	}
}

// status waits until a validator answers.
func (n *network) status(v *validator) *api.StatusResponse {
	n.T.Helper()
	return n.AwaitStatus(v, "answers", func(*api.StatusResponse) bool { return true })
}

func (n *network) awaitTermAfter(v *validator, term uint64) {
	n.T.Helper()
	n.AwaitStatus(v, "enters a new term", func(s *api.StatusResponse) bool { return s.Term > term })
}

// command runs the program, which must succeed, and returns what it printed.
func (n *network) command(args ...string) string {
	n.T.Helper()
	return n.CLI.Run(args...).Must().Text()
}

// refuses runs a command that must fail with a text.
func (n *network) refuses(want string, args ...string) {
	n.T.Helper()
	wantFailure(n.CLI.Run(args...), want)
}

// startFails starts a validator that must exit with a text.
func (n *network) startFails(v *validator, text string) {
	n.T.Helper()
	n.Launch(v)
	wantFailure(n.AwaitExit(v), text)
}

func wantFailure(r process.Result, text string) {
	r.T.Helper()
	r.Want(max(r.Code, 1), text)
}

// asking completes an anonymous command with the genesis document and the addresses of some validators.
func (n *network) asking(at []*validator, args ...string) []string {
	return append(args, "--api", process.Addresses(at...), "--genesis", n.Genesis)
}

func (n *network) readPolicy() {
	n.T.Helper()
	text, err := os.ReadFile(n.Path("policy.txt"))
	must(n.T, err)
	policy, err := proof.ParsePolicy(string(text))
	must(n.T, err)
	n.policy.Store(policy)
}

// checkpoint returns the newest checkpoint that a validator publishes.
func (n *network) checkpoint(ctx context.Context, of *validator) (c proof.Checkpoint, err error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+of.HTTP+"/"+proof.CheckpointPath, nil)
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

// every calls do at an interval until ctx ends.
func every(ctx context.Context, interval time.Duration, do func()) {
	tick := time.NewTicker(max(interval, time.Microsecond))
	defer tick.Stop()
	for ; ctx.Err() == nil; <-tick.C {
		do()
	}
}

func contains(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(process.PlainSpaces(text), part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
