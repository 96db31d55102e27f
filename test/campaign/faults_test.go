//go:build linux

package campaign

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

var (
	long = flag.Duration("duration", 0, "inject faults in any order for so long, instead of a few once")
	only = flag.String("fault", "", "inject only the faults whose name contains this text")

	faultsPrimary = flag.String("primary-site", primarySite,
		"primary site of TestFaults with -duration or -fault, or none if empty")
)

// fault breaks a network under load and mends it again.
type fault struct {
	name string
	// short: it is in the short form too.
	short bool
	do    func(*network, *load)
}

// away is how long what was broken stays so.
const away = 4 * time.Second

var faults = append([]fault{
	{"power cut of the leader", false, func(n *network, _ *load) { n.powerCut(n.Leader()) }},
	{"power cut of a site", true, func(n *network, _ *load) { n.powerCut(n.At(n.Leader().Site)...) }},
	{"power cut of all", true, func(n *network, _ *load) { n.powerCut(n.Validators...) }},
	{"a site is cut off", false, func(n *network, l *load) {
		site := n.Leader().Site
		n.links.Cut(site)
		n.hold(away)
		l.awaitReceipts(1, n.Others(n.At(site)...)...)
		n.links.Cut("")
	}},
	{"the leader stands still", false, func(n *network, l *load) {
		leader := n.Leader()
		n.Pause(leader)
		n.hold(away)
		l.awaitReceipts(1, n.Others(leader)...)
		n.Resume(leader)
	}},
	{"all are started anew, one by one", false, func(n *network, _ *load) {
		for _, v := range n.Validators {
			n.Stop(v)
			n.Start(v)
		}
	}},
	{"the leader's site is down for 15 s", false, func(n *network, _ *load) {
		site := n.At(n.Leader().Site)
		n.Kill(site...)
		n.hold(longAbsence)
		n.Start(site...)
	}},
	{"a firewall rejects a validator for 15 s", false, func(n *network, _ *load) {
		n.links.Reject(process.Loopback(n.shuffled()[0].PeerPort))
		process.HoldFault(longAbsence)
		n.links.Reject("")
	}},
	{"a voter restarts as a new term begins", false, plain((*network).restartInNewTerm)},
	{"a deposed leader restarts as it learns of the new term", false, (*network).restartDeposedLeader},
	{"two of three sites are lost for ever", true, plain((*network).loseMajority)},
	{"a disk is lost, another validator takes its place", true, func(n *network, _ *load) {
		lost := n.Validators[0] // the oldest: after a refounding the one that went on
		n.Kill(lost)
		n.Forget(lost)
		fresh := n.admit(lost.Site)
		n.rebuild(fresh) // the one that is lost may be all that the refounding's file names
		n.Start(fresh)
		n.Promote(fresh)
		n.Remove(lost)
	}},
}, mistakes...)

// plain adapts a fault that does not look at the load.
func plain(do func(*network)) func(*network, *load) { return func(n *network, _ *load) { do(n) } }

func (n *network) powerCut(all ...*validator) {
	n.Kill(all...)
	n.hold(away / 4)
	n.restart(all...)
}

// restart is Start for validators without which there may be no majority. It notes when there is one again.
func (n *network) restart(all ...*validator) {
	n.T.Helper()
	hadMajority := len(n.Active()) > len(n.Validators)/2
	n.Launch(all...)
	if !hadMajority {
		for _, v := range all {
			n.status(v)
		}
		n.majoritySince = time.Now()
	}
	n.AwaitServing(all...)
}

// restartInNewTerm kills the leader, and then a voter as soon as it has stored the next term. Whether the term's first
// entries reach that voter before is a race, which only the simulation in test/cluster controls.
func (n *network) restartInNewTerm() {
	leader := n.Leader()
	followers := n.Others(leader)
	voter := followers[n.random.IntN(len(followers))]
	term := n.status(leader).Term
	n.Kill(leader)
	n.awaitTermAfter(voter, term)
	n.Kill(voter)
	n.Start(voter, leader)
}

// restartDeposedLeader cuts the leader's site off under load, so that it keeps entries which the next leader replaces.
func (n *network) restartDeposedLeader(l *load) {
	old := n.Leader()
	term := n.status(old).Term
	n.links.Cut(old.Site)
	l.awaitReceipts(1, n.Others(n.At(old.Site)...)...)
	n.links.Cut("")
	n.awaitTermAfter(old, term)
	n.Stop(old)
	n.Start(old)
}

// loseMajority goes on from a validator at one site, and fills the others with new ones.
func (n *network) loseMajority() {
	left := n.shuffled()[0]
	lost := n.Others(left)
	n.Kill(n.Validators...)
	n.apply(n.plan(left), left)
	n.Forget(lost...)
	n.restart(left)
	for _, v := range lost {
		fresh := n.admit(v.Site)
		n.Start(fresh)
		n.Promote(fresh)
	}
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
	o := process.Options{Sites: process.FiveSites(), AnyLeader: true}
	if *long > 0 || *only != "" { // waiting for the leadership to return would add ten leases to each short fault
		o.PrimarySite = *faultsPrimary
	}
	n := start(t, o)
	t.Logf("seed %d", *seed)
	scores := map[string]*score{}
	play := func(f fault) {
		if !strings.Contains(f.name, *only) {
			return
		}
		if scores[f.name] == nil {
			scores[f.name] = &score{}
		}
		n.endure(f, scores[f.name])
	}
	defer func() { t.Logf("\n%s", table(faults, scores)) }()
	began := time.Now()
	for next := []int{}; time.Since(began) < *long; next = next[1:] {
		if len(next) == 0 {
			next = n.random.Perm(len(faults))
		}
		play(faults[next[0]])
	}
	for _, f := range faults {
		if *long == 0 && (f.short || *only != "") {
			play(f)
		}
	}
}

func table(faults []fault, scores map[string]*score) string {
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
	n.T.Helper()
	n.learnPolicy()
	before := n.money()
	l := n.begin(n.Validators...)
	l.awaitReceipts(50, n.Validators...)
	loaded, began := n.Validators, time.Now()
	f.do(n, l)
	n.AwaitServing(n.Validators...)
	l.awaitReceipts(1, loaded...)
	l.settle()
	s.times++
	s.gaps = append(s.gaps, l.longest(began))
	n.wantReceiptsInTime(l, began)
	n.AwaitSame()
	n.audited()

	// The check keeps its promise, and the disk of any validator has all that anybody was told.
	site := n.At(n.awaitCheck())
	n.Kill(site...)
	n.proves()
	ledger := n.left(site[n.random.IntN(len(site))])
	l.facts = slices.DeleteFunc(l.facts, func(f fact) bool { return f.void(n.refoundings) })
	for kind, c := range l.compare(ledger) {
		s.told, s.lost = s.told+c.told, s.lost+c.lost
		if c.lost > 0 {
			n.T.Errorf("%s: %d of %d %s are lost", f.name, c.lost, c.told, kind)
		}
	}
	booked := l.booked(ledger)
	n.Start(site...)
	if after := n.money(); after != before+booked {
		n.T.Errorf("%s: %d payments of one fen were booked, and the money went from %d to %d fen", f.name, booked, before, after)
	}
	n.T.Logf("%s: %v without a receipt", f.name, s.gaps[len(s.gaps)-1].Round(time.Millisecond))
	if n.T.Failed() {
		n.T.FailNow()
	}
}

// money of entity-1 in fen: each payment of the load is one.
func (n *network) money() int64 {
	n.T.Helper()
	c := n.Client("auditor", n.Validators[0])
	defer c.Close()
	return process.Await(n.T, "the money of entity-1", func() (int64, error) {
		out, err := c.ListMoney(context.Background(), &api.ListMoneyRequest{Party: "entity-1", Limit: 1})
		if err != nil || len(out.Money) == 0 {
			return 0, err
		}
		return int64(out.Money[0].Amount), nil
	})
}

// learnPolicy asks for the log's policy by the validators of now.
func (n *network) learnPolicy() string {
	n.T.Helper()
	path := n.Path("policy.txt")
	text := n.command(n.asking(n.Validators[:1], "query", "policy")...)
	must(n.T, os.WriteFile(path, []byte(text+"\n"), 0o644))
	n.readPolicy()
	return path
}

// audited: the whole history passes the audit, from the genesis on.
func (n *network) audited() {
	n.T.Helper()
	args := n.auditing("audit")
	process.Until(n.T, "the audit passes", func() error { return n.CLI.Run(args...).Err() }) // a checkpoint by the policy of now comes within a moment
}

// rebuild gives a new validator the ledger, from another one's log.
func (n *network) rebuild(v *validator) {
	n.T.Helper()
	args := append(n.auditing("rebuild"), "--data", v.Dir)
	process.Until(n.T, "a rebuilt ledger", func() error { return n.CLI.Run(args...).Err() })
}

// auditing is a command that reads a log as an auditor.
func (n *network) auditing(command string) []string {
	n.T.Helper()
	args := []string{command, "http://" + n.Validators[0].HTTP, "--policy", n.learnPolicy(), "--genesis", n.Genesis, "--party", "auditor", "--key", n.KeyFile("auditor")}
	if known := len(n.refoundings); known > 0 {
		args = append(args, "--refounding", n.refoundings[known-1].file)
	}
	return args
}
