//go:build linux

package campaign

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"text/tabwriter"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

var (
	long = flag.Duration("duration", 0, "inject faults in any order for so long, instead of a few once")
	only = flag.String("fault", "", "inject only the faults whose name contains this text")
	seed = flag.Uint64("seed", 0, "of the order of faults; 0 for a new one")
)

// fault breaks a network under load and mends it again.
type fault struct {
	name string
	// short: it is in the short form too.
	short bool
	do    func(*network)
}

// away is how long what was broken stays so.
const away = 4 * time.Second

var faults = append([]fault{
	{"power cut of the leader", false, func(n *network) { n.powerCut(n.leader()) }},
	{"power cut of a site", true, func(n *network) { n.powerCut(n.at(n.leader().site)...) }},
	{"power cut of all", true, func(n *network) { n.powerCut(n.nodes...) }},
	{"a site is cut off", false, func(n *network) {
		n.lines.cut(n.leader().site)
		awaitPast(time.Now().Add(away))
		n.lines.cut("")
	}},
	{"the leader stands still", false, func(n *network) {
		leader := n.leader()
		n.signal(leader, syscall.SIGSTOP)
		awaitPast(time.Now().Add(away))
		n.signal(leader, syscall.SIGCONT)
	}},
	{"all are started anew, one by one", false, func(n *network) {
		for _, v := range slices.Clone(n.nodes) {
			n.signal(v, syscall.SIGTERM)
			<-v.process.Done()
			n.start(v)
			n.awaitServing(v)
		}
	}},
	{"two of three sites are lost for ever", true, (*network).loseMajority},
	{"a disk is lost, another validator takes its place", true, func(n *network) {
		lost := n.nodes[0] // the oldest: after a refounding the one that went on
		n.kill(lost)
		n.drop(lost)
		fresh := n.admit(lost.site)
		n.rebuild(fresh) // the one that is lost may be all that the refounding's file names
		n.start(fresh)
		n.vote(fresh)
		n.ministry("validator", "remove", lost.name)
	}},
}, mistakes...)

func (n *network) powerCut(all ...*validator) {
	n.kill(all...)
	awaitPast(time.Now().Add(away / 4))
	n.start(all...)
}

func (n *network) signal(v *validator, s syscall.Signal) {
	n.t.Helper()
	if err := syscall.Kill(v.process.PID(), s); err != nil {
		n.t.Fatal(err)
	}
	if s == syscall.SIGSTOP {
		process.AwaitStopped(n.t, v.process.PID())
	}
}

// loseMajority goes on from a validator at one site, and fills the others with new ones.
func (n *network) loseMajority() {
	left := n.nodes[rand.N(len(n.nodes))]
	sites := []string{}
	for _, v := range n.nodes {
		if v != left {
			sites = append(sites, v.site)
		}
	}
	n.kill(n.nodes...)
	r := n.plan(left)
	n.apply(r, left)
	for _, v := range slices.Clone(n.nodes) {
		if v != left {
			n.drop(v)
		}
	}
	n.start(left)
	n.awaitServing(left)
	for _, site := range sites {
		fresh := n.admit(site)
		n.start(fresh)
		n.vote(fresh)
	}
}

// drop forgets a validator that is gone for ever.
func (n *network) drop(lost *validator) {
	n.nodes = slices.DeleteFunc(slices.Clone(n.nodes), func(v *validator) bool { return v == lost })
}

// admit makes a new validator at a site, which has no vote yet.
func (n *network) admit(site string) *validator {
	n.t.Helper()
	n.admitted++
	name := strings.ToLower(site) + "-new-" + strconv.Itoa(n.admitted)
	port := freePorts(n.t, 4)
	v := &validator{name: name, site: site, dir: filepath.Join(n.dir, "nodes", name), known: port, peer: port + 1, api: loopback(port + 2), log: loopback(port + 3)}
	v.line = n.command("init", "node", "--dir", v.dir, "--name", name, "--site", site, "--p2p", fmt.Sprintf("/ip4/127.0.0.1/tcp/%d", port), "--work-factor", "10")
	// Every validator holds the log's key, and says by which refounding the network is what it is.
	for _, file := range []string{"origin.key", "refounding.tx"} {
		content, err := os.ReadFile(filepath.Join(n.nodes[0].dir, file))
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		if err == nil {
			err = os.WriteFile(filepath.Join(v.dir, file), content, 0o600)
		}
		if err != nil {
			n.t.Fatal(err)
		}
	}
	n.ministry("validator", "set", v.line)
	n.nodes = append(slices.Clone(n.nodes), v)
	if err := n.lines.open(v); err != nil {
		n.t.Fatal(err)
	}
	return v
}

// vote waits until a validator is level, and gives it its vote.
func (n *network) vote(v *validator) {
	n.t.Helper()
	n.awaitServing(v)
	n.ministry("validator", "set", v.line, "--voter")
	n.awaitStatus(v, "it votes", func(s *api.StatusResponse) error {
		if !s.Voter || len(s.MembershipPending) > 0 {
			return fmt.Errorf("voter %v, pending %v", s.Voter, s.MembershipPending)
		}
		return nil
	})
}

// ministry has the ministry ask for something.
func (n *network) ministry(args ...string) {
	n.t.Helper()
	n.command(n.asMinistry(args...)...)
}

// running are the addresses of the validators that run, for --api.
func (n *network) running() string {
	var running []string
	for _, v := range n.nodes {
		if v.process != nil && v.process.Running() {
			running = append(running, v.api)
		}
	}
	return strings.Join(running, ",")
}

// asMinistry completes a command with the ministry's signatures.
func (n *network) asMinistry(args ...string) []string {
	return append(args, "--api", n.running(), "--genesis", filepath.Join(n.dir, "genesis.toml"), "--party", "ministry", "--key", n.keyFile("ministry"),
		"--cosign", n.keyFile("ministry-2"), "--yes", "--pending", n.dir)
}

// leader is who leads now.
func (n *network) leader() *validator {
	n.t.Helper()
	return process.Await(n.t, "a leader", func() (*validator, error) {
		for _, v := range n.nodes {
			s, err := n.status(v)
			if err != nil {
				return nil, err
			}
			for _, l := range n.nodes {
				if l.name == s.Leader {
					return l, nil
				}
			}
		}
		return nil, errors.New("nobody knows one")
	})
}

func (n *network) status(v *validator) (*api.StatusResponse, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return n.asks(v).Status(ctx, &api.StatusRequest{})
}

func (n *network) awaitStatus(v *validator, what string, like func(*api.StatusResponse) error) {
	n.t.Helper()
	process.Await(n.t, v.name+": "+what, func() (any, error) {
		s, err := n.status(v)
		if err != nil {
			return nil, err
		}
		return nil, like(s)
	})
}

// score is what a kind of fault has done so far.
type score struct {
	times      int
	gaps       []time.Duration
	told, lost int
}

// TestFaults breaks one network again and again under load. After each fault all that
// anybody was told is compared with the ledger, the replicas with each other, and the whole
// log is audited.
func TestFaults(t *testing.T) {
	t.Parallel()
	n := found(t, "Wuhan", "Wuhan", "Shanghai", "Shanghai", "Beijing")
	n.start(n.nodes...)
	n.awaitServing(n.nodes...)
	if *seed == 0 {
		*seed = rand.Uint64()
	}
	t.Logf("seed %d", *seed)
	order, scores := rand.New(rand.NewPCG(*seed, 0)), map[string]*score{}
	play := func(f fault) {
		if !strings.Contains(f.name, *only) {
			return
		}
		if scores[f.name] == nil {
			scores[f.name] = &score{}
		}
		n.endure(f, scores[f.name])
	}
	defer func() { t.Logf("\n%s", table(scores)) }()
	began := time.Now()
	for next := []int{}; time.Since(began) < *long; next = next[1:] {
		if len(next) == 0 {
			next = order.Perm(len(faults))
		}
		play(faults[next[0]])
	}
	for _, f := range faults {
		if *long == 0 && (f.short || *only != "") {
			play(f)
		}
	}
}

func table(scores map[string]*score) string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 4, 2, ' ', 0)
	fmt.Fprintln(w, "fault\ttimes\tlongest time without a receipt: median, most\ttold\tlost")
	for _, f := range faults {
		if s := scores[f.name]; s != nil {
			fmt.Fprintf(w, "%s\t%d\t%v, %v\t%d\t%d\n", f.name, s.times, part(s.gaps, 50), part(s.gaps, 100), s.told, s.lost)
		}
	}
	_ = w.Flush() // into memory
	return b.String()
}

// endure breaks the network once under load, and looks at everything afterwards.
func (n *network) endure(f fault, s *score) {
	n.t.Helper()
	n.learnPolicy()
	before := n.money()
	l := n.begin(n.nodes...)
	awaitPast(time.Now().Add(time.Second))
	began := time.Now()
	f.do(n)
	n.awaitServing(n.nodes...)
	mended := time.Now()
	process.Await(n.t, "receipts again after "+f.name, func() (any, error) {
		if last, _ := l.last(); last.Before(mended) {
			return nil, fmt.Errorf("the last came at %v", last)
		}
		return nil, nil
	})
	l.stop()
	s.times++
	s.gaps = append(s.gaps, l.longest(began))
	n.alike()
	n.audited()

	// The disk of any of them has all that anybody was told.
	any := n.nodes[rand.N(len(n.nodes))]
	n.kill(any)
	ledger := n.left(any)
	l.facts = slices.DeleteFunc(l.facts, func(f fact) bool { return f.void(n.refoundings) })
	for kind, c := range l.compare(ledger) {
		s.told, s.lost = s.told+c.told, s.lost+c.lost
		if c.lost > 0 {
			n.t.Errorf("%s: %d of %d %s are lost", f.name, c.lost, c.told, kind)
		}
	}
	booked := l.booked(ledger)
	n.start(any)
	n.awaitServing(any)
	if after := n.money(); after != before+booked {
		n.t.Errorf("%s: %d payments of one fen were booked, and the money went from %d to %d fen", f.name, booked, before, after)
	}
	n.t.Logf("%s: %v without a receipt", f.name, s.gaps[len(s.gaps)-1].Round(time.Millisecond))
	if n.t.Failed() {
		n.t.FailNow()
	}
}

// money of entity-1 in fen: each payment of the load is one.
func (n *network) money() int64 {
	n.t.Helper()
	return process.Await(n.t, "the money of entity-1", func() (int64, error) {
		out, err := n.asks(n.nodes[0]).ListMoney(context.Background(), &api.ListMoneyRequest{Party: "entity-1", Limit: 1})
		if err != nil || len(out.Money) == 0 {
			return 0, err
		}
		return int64(out.Money[0].Amount), nil
	})
}

// alike waits until all replicas have the same height, and then the same hash.
func (n *network) alike() {
	n.t.Helper()
	process.Await(n.t, "replicas are alike", func() (any, error) {
		var first tx.Head
		for i, v := range n.nodes {
			s, err := n.status(v)
			if err != nil {
				return nil, err
			}
			if i == 0 {
				first = s.Head
			}
			if s.Head.Height != first.Height || string(s.Head.Hash) != string(first.Hash) {
				return nil, fmt.Errorf("%s is at %d with %x, %s at %d with %x", n.nodes[0].name, first.Height, first.Hash, v.name, s.Head.Height, s.Head.Hash)
			}
		}
		return nil, nil
	})
}

// learnPolicy asks for the log's policy by the validators of now.
func (n *network) learnPolicy() string {
	n.t.Helper()
	path := filepath.Join(n.dir, "policy.txt")
	text := n.command("query", "policy", "--api", n.nodes[0].api, "--genesis", filepath.Join(n.dir, "genesis.toml")) + "\n"
	err := os.WriteFile(path, []byte(text), 0o644)
	var policy *proof.Policy
	if err == nil {
		policy, err = proof.ParsePolicy(text)
	}
	if err != nil {
		n.t.Fatal(err)
	}
	n.policy.Store(policy)
	return path
}

// audited: the whole history passes the audit, from the genesis on.
func (n *network) audited() {
	n.t.Helper()
	args := n.auditing("audit")
	process.Await(n.t, "the audit passes", func() (string, error) { return n.run(args...) }) // a checkpoint by the policy of now comes within a moment
}

// rebuild gives a new validator the ledger, from another one's log.
func (n *network) rebuild(v *validator) {
	n.t.Helper()
	args := append(n.auditing("rebuild"), "--data", v.dir)
	process.Await(n.t, "a rebuilt ledger", func() (string, error) { return n.run(args...) })
}

// auditing is a command that reads a log as an auditor.
func (n *network) auditing(command string) []string {
	n.t.Helper()
	args := []string{command, "http://" + n.nodes[0].log, "--policy", n.learnPolicy(), "--genesis", filepath.Join(n.dir, "genesis.toml"), "--party", "auditor", "--key", n.keyFile("auditor")}
	if known := len(n.refoundings); known > 0 {
		args = append(args, "--refounding", n.refoundings[known-1].file)
	}
	return args
}
