package cluster

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/consensus"
	"carbonledger/internal/longtest"
	"carbonledger/internal/warning"
	"carbonledger/node/publish"
	"carbonledger/tx"
)

// promises runs a publisher beside each node of a cluster, and tries what the nodes' Health promises.
type promises struct {
	*Cluster
	dir        string
	logKey     ed25519.PrivateKey
	publishers map[string]*publish.Publisher
	// keyless validators start without the log's key. A validator in refusing cannot cosign while its flag is set.
	keyless  map[string]bool
	refusing map[string]*atomic.Bool
	serial   int
	// passed counts the checks that passed, and lost the sites that were then stopped.
	passed, lost int
}

// newPromises founds a cluster that publishes its log.
func newPromises(t *testing.T, o Options) *promises {
	p := &promises{
		dir: t.TempDir(), logKey: ed25519.NewKeyFromSeed(make([]byte, 32)),
		publishers: map[string]*publish.Publisher{}, keyless: map[string]bool{}, refusing: map[string]*atomic.Bool{},
	}
	found := o.Found
	o.Found = func(f *tx.Founding) {
		f.LogKey = p.logKey.Public().(ed25519.PublicKey)
		found(f)
	}
	o.beside = p.publish
	p.Cluster = New(t, o)
	return p
}

type examiner struct{ *publish.Publisher }

func (e examiner) Warnings(s *consensus.Status) []warning.Warning {
	return e.Publisher.Warnings(s.Voter)
}

type failingSigner struct {
	crypto.Signer
	fails *atomic.Bool
}

func (s failingSigner) Sign(random io.Reader, message []byte, o crypto.SignerOpts) ([]byte, error) {
	if s.fails.Load() {
		return nil, errors.New("injected: the token is locked")
	}
	return s.Signer.Sign(random, message, o)
}

func (p *promises) publish(c *Cluster, n *Node) (stop func()) {
	dir := filepath.Join(p.dir, n.Name)
	if p.refusing[n.Name] == nil {
		p.refusing[n.Name] = new(atomic.Bool)
		c.must(errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "signer"), []byte("new\n"), 0o600)))
	}
	config := publish.Config{
		Name: n.Name, Origin: c.Founding.LogOrigin, LogKey: c.Founding.LogKey,
		CosignSigner: failingSigner{ed25519.NewKeyFromSeed(c.Key("cosign/" + n.Name).Secret()), p.refusing[n.Name]},
		Signer:       filepath.Join(dir, "signer"), Checkpoint: filepath.Join(dir, "checkpoint"), Evidence: filepath.Join(dir, "evidence"),
		Network: c.Wire.At(n.Name), Ledger: n.Ledger, Agreed: n.AgreedHeight, Leads: n.Leads, Unfit: n.SetUnfit,
		Fail:   func(err error) { c.t.Errorf("the publisher of %s fails: %v", n.Name, err) },
		Timing: publish.DefaultTiming, Now: n.now, Logger: c.logger(n.Name),
	}
	config.Timing.Scrub = time.Hour
	if !p.keyless[n.Name] {
		config.OriginKey = p.logKey
	}
	publisher, err := publish.Start(config)
	c.must(err)
	p.publishers[n.Name] = publisher
	n.SetExaminer(examiner{publisher})
	return publisher.Stop
}

// check is what "status --check" decides from one node's answer.
func (p *promises) check(at string) (h consensus.Health, passes bool) {
	h = p.Nodes[at].Health(context.Background(), consensus.Probe)
	failing := slices.ContainsFunc(h.All, func(w warning.Warning) bool { return !w.Advisory })
	return h, h.Serving && !failing && len(h.CriticalSites) == 0
}

// warns reports whether a node's answer has a warning about a validator.
func warns(h consensus.Health, kind, validator string) bool {
	return slices.ContainsFunc(h.All, func(w warning.Warning) bool { return w.Kind == kind && w.Subject == validator })
}

// provenBound is the longest wait for a proven receipt: an election, a handover to a voter with the log's key, and a
// round of cosignatures that waits for a silent one.
const provenBound = 30 * time.Second

// proven pays as a client that knows all running validators does, and waits for a checkpoint that covers the payment.
func (p *promises) proven(why string) {
	p.t.Helper()
	p.serial++
	raw := p.Sign("bank", fmt.Sprint("proven-", p.serial), deposit(1))
	var err error
	for began := time.Now(); time.Since(began) < provenBound; time.Sleep(100 * time.Millisecond) {
		for _, name := range p.running() {
			ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
			var receipts []tx.Receipt
			if receipts, err = p.Nodes[name].Submit(ctx, [][]byte{raw}); err == nil {
				err = p.publishers[name].Wait(ctx, receipts[0].Index+1)
			}
			if cancel(); err == nil {
				return
			}
		}
	}
	p.t.Fatalf("%s, but a payment gets no proven receipt: %v", why, err)
}

func (p *promises) running() []string {
	return slices.DeleteFunc(slices.Clone(p.Names), func(name string) bool { return !p.Nodes[name].Up })
}

// try checks at a node. If that passes it pays, and pays again without one of the sites that were called survivable.
func (p *promises) try(at string, start func(name string)) (passes bool) {
	p.t.Helper()
	h, passes := p.check(at)
	if !passes {
		return false
	}
	p.passed++
	p.proven("the check passes at " + at)
	p.without(h, h.SurvivableSites[p.passed%len(h.SurvivableSites)], start)
	return true
}

// without crashes a site that a node called survivable, pays, and starts the site again.
func (p *promises) without(h consensus.Health, site string, start func(name string)) {
	p.t.Helper()
	var lost []string
	for _, v := range p.Nodes[h.Name].Validators() {
		if n := p.Nodes[v.Name]; v.Site == site && n != nil && n.Up {
			lost = append(lost, v.Name)
			p.Crash(v.Name)
		}
	}
	p.lost++
	p.proven(fmt.Sprintf("%s called %s survivable with the warnings %q", h.Name, site, h.All))
	for _, name := range lost {
		start(name)
	}
}

// awaitPass waits until the check passes at a node.
func (p *promises) awaitPass(at string) {
	p.t.Helper()
	for began := time.Now(); ; time.Sleep(200 * time.Millisecond) {
		h, passes := p.check(at)
		if passes {
			return
		}
		if time.Since(began) > provenBound {
			p.t.Fatalf("the check still fails at %s: critical sites %v, warnings %q", at, h.CriticalSites, h.All)
		}
	}
}

// A proofFault breaks one validator, or its link to another, and returns the repair.
type proofFault struct {
	name string
	do   func(p *promises, name, other string) (repair func())
}

var proofFaults = []proofFault{
	{"crash", func(p *promises, name, _ string) func() {
		p.Crash(name)
		return func() { p.Start(name) }
	}},
	{"silence", func(p *promises, name, _ string) func() {
		p.Wire.Silence(name)
		return p.Wire.Heal
	}},
	{"cut one link", func(p *promises, name, other string) func() {
		p.Wire.Cut(name, other)
		return p.Wire.Heal
	}},
	{"fill the disk", func(p *promises, name, _ string) func() {
		p.Nodes[name].Full.Store(true)
		time.Sleep(consensus.LoopbackTiming.Lease) // until the node has measured it
		return func() { p.Nodes[name].Full.Store(false) }
	}},
	{"refuse to cosign", func(p *promises, name, _ string) func() {
		p.refusing[name].Store(true)
		return func() { p.refusing[name].Store(false) }
	}},
	{"lose the log's key", func(p *promises, name, _ string) func() {
		restart := func(keyless bool) {
			p.keyless[name] = keyless
			p.Stop(name)
			p.Start(name)
		}
		restart(true)
		return func() { restart(false) }
	}},
}

// TestCheckKeepsItsPromise breaks up to three validators in ways that cost votes, cosignatures or the log's key, and
// checks at once or a little later. Every site that is called survivable is then stopped, whether the check passed or not.
func TestCheckKeepsItsPromise(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				random := rand.New(rand.NewPCG(seed, 3))
				p := newPromises(t, Options{
					Voters: []int{3, 5, 6, 7}[seed%4], Entities: 1, ScriptClock: true, NoConservation: true, Seed: seed, Found: threeSites,
				})
				for range 4 {
					p.breakAndCheck(random)
				}
				t.Logf("%d checks passed, %d sites stopped", p.passed, p.lost)
			})
		})
	}
}

func (p *promises) breakAndCheck(random *rand.Rand) {
	order := slices.Clone(p.Names)
	random.Shuffle(len(order), func(i, k int) { order[i], order[k] = order[k], order[i] })
	p.awaitPass(order[0])
	var repairs []func()
	fault := proofFaults[random.IntN(len(proofFaults))]
	for i, name := range order[:1+random.IntN(3)] {
		if random.IntN(2) == 0 { // otherwise the same again: two voters without the log's key are worse than one
			fault = proofFaults[random.IntN(len(proofFaults))]
		}
		p.t.Logf("%s: %s", name, fault.name)
		repairs = append(repairs, fault.do(p, name, order[(i+1)%len(order)]))
	}
	time.Sleep([]time.Duration{0, 300 * time.Millisecond, 5 * time.Second}[random.IntN(3)])
	if running := p.running(); len(running) > 0 {
		h, passes := p.check(running[random.IntN(len(running))])
		p.t.Logf("%s: passes %v, survivable %v, %q", h.Name, passes, h.SurvivableSites, h.All)
		if passes {
			p.passed++
			p.proven("the check passes at " + h.Name)
		}
		if h.Serving && len(h.SurvivableSites) > 0 {
			p.without(h, h.SurvivableSites[random.IntN(len(h.SurvivableSites))], p.Start)
		}
	}
	for _, repair := range repairs {
		repair()
	}
	p.awaitPass(order[0])
}

// TestCheckNamesTheCause: each fault of the catalogue is reported by the other validators too.
func TestCheckNamesTheCause(t *testing.T) {
	t.Parallel()
	want := map[string]struct{ kind, critical string }{
		"crash":              {warning.KindUnreachable, "Shanghai Wuhan"},
		"silence":            {warning.KindUnreachable, "Shanghai Wuhan"},
		"cut one link":       {warning.KindLink, "Wuhan"},
		"fill the disk":      {warning.KindNotReady, "Shanghai Wuhan"},
		"refuse to cosign":   {warning.KindLog, "Shanghai Wuhan"},
		"lose the log's key": {warning.KindLogKey, ""},
	}
	synctest.Test(t, func(t *testing.T) {
		p := newPromises(t, Options{Voters: 3, Entities: 1, ScriptClock: true, NoConservation: true, Found: threeSites})
		for _, fault := range proofFaults {
			p.awaitPass("n1")
			p.must(p.Lead("n1"))
			repair := fault.do(p, "n3", "n2")
			if h, passes := p.check("n1"); passes {
				t.Errorf("%s: the check passes in the first moment, with the warnings %q", fault.name, h.All)
			}
			time.Sleep(3 * time.Second)
			h, passes := p.check("n1")
			named := warns(h, want[fault.name].kind, "n3")
			if passes || !named || strings.Join(h.CriticalSites, " ") != want[fault.name].critical {
				t.Errorf("%s: passes %v, critical sites %v, warnings %q", fault.name, passes, h.CriticalSites, h.All)
			}
			repair()
		}
	})
}

// TestCheckWhileAValidatorStarts: a validator votes before its publisher runs, and cannot cosign until then.
func TestCheckWhileAValidatorStarts(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newPromises(t, Options{Voters: 3, Entities: 1, ScriptClock: true, NoConservation: true, Found: threeSites})
		p.awaitPass("n1")
		p.must(p.Lead("n1"))
		p.Stop("n3")
		p.options.beside = func(c *Cluster, n *Node) (stop func()) {
			time.Sleep(3 * time.Second)
			if !n.Status().Serving {
				t.Error("n3 does not serve yet, so the check would fail for another cause")
			}
			h, passes := p.check("n1")
			named := warns(h, warning.KindNotReady, "n3")
			if passes || !named || strings.Join(h.CriticalSites, " ") != "Shanghai Wuhan" {
				t.Errorf("passes %v, critical sites %v, warnings %q", passes, h.CriticalSites, h.All)
			}
			return p.publish(c, n)
		}
		p.Start("n3")
		p.awaitPass("n1")
	})
}

// slowProbe is an examiner whose probe first runs a function.
type slowProbe struct {
	examiner
	first func()
}

func (e slowProbe) Probe(ctx context.Context) {
	e.first()
	e.examiner.Probe(ctx)
}

// TestCheckWhileAValidatorReconnects: a validator that returns during a check was not asked, so it must not count.
func TestCheckWhileAValidatorReconnects(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newPromises(t, Options{Voters: 3, Entities: 1, ScriptClock: true, NoConservation: true, Found: threeSites})
		p.awaitPass("n1")
		p.must(p.Lead("n1"))
		p.keyless["n3"] = true
		p.Stop("n3")
		p.Start("n3")
		p.Wire.Cut("n1", "n3")
		time.Sleep(3 * time.Second)

		n1 := p.Nodes["n1"]
		n1.SetExaminer(slowProbe{examiner{p.publishers["n1"]}, func() {
			time.Sleep(10 * time.Millisecond) // until the questions are sent
			p.Wire.Heal()
			time.Sleep(500 * time.Millisecond)
			if slices.ContainsFunc(n1.Status().Peers, func(peer consensus.PeerStatus) bool { return !peer.Reachable }) {
				t.Error("n3 has not reconnected during the check")
			}
		}})
		if h, passes := p.check("n1"); passes || !warns(h, warning.KindUnreachable, "n3") {
			t.Errorf("passes %v, warnings %q", passes, h.All)
		}
	})
}
