package drill

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/operation"
	"carbonledger/cli/outcome"
	"carbonledger/cli/sentence"
	"carbonledger/cli/status"
	"carbonledger/cli/terminal"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/quorum"

	"github.com/spf13/cobra"
)

const (
	// probeEvery is how exactly the time without the register is measured.
	probeEvery = 50 * time.Millisecond
	// maxProbes may wait for a receipt at the same time; while so many do, no more are sent.
	maxProbes = 200
	// steadyAfter is for how long the register must answer without the site.
	steadyAfter = 3 * time.Second
)

// siteDrill submits while the operators stop a site.
type siteDrill struct {
	drilling
	data   string
	within time.Duration
}

func newDrillSiteCommand(g *access.Flags) *cobra.Command {
	d := &siteDrill{drilling: drilling{Signing: operation.Signing{Flags: g}}}
	cmd := &cobra.Command{
		Use:   "site NAME",
		Short: "Measure how the ledger continues while you stop a site (registry)",
		Long: `Send a harmless transaction every 50 ms while the site's operators stop its validators.
The command says when to stop them, sees that they are gone, and ends by itself once the
ledger has answered for three seconds without them. Start them again afterwards.

RTO is the longest time without a receipt. RPO is how many transactions had a receipt and
are lost: it must be 0, and the exit code is 1 if it is not.

The transactions withdraw something that was never prepared; the ledger records their
refusal. The validator of --data reports which peers are up. The drill does not begin if the ledger
would stop without the site. An auditor who attends signs the record too.`,
		Example: "  sudo carbonledger drill site Wuhan --data /var/lib/carbonledger/data --api shanghai:7071,beijing:7071,wuhan:7071 --document DR-2026-2 --out drill.tx --cosign registry-2.key" + operation.AsRegistry,
		Args:    cobra.ExactArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return d.measure(cmd, args[0]) },
	}
	d.addFlags(cmd)
	f := cmd.Flags()
	f.StringVar(&d.data, "data", "", "data directory of a validator, whose node key signs the status requests")
	f.DurationVar(&d.within, "within", 10*time.Minute, "maximum duration of the drill")
	_ = cmd.MarkFlagRequired("data")
	return cmd
}

func (d *siteDrill) measure(cmd *cobra.Command, site string) error {
	if err := d.ready(cmd); err != nil {
		return err
	}
	watcher, err := d.Flags.ClientConfig(cmd, access.Anonymous)
	if err != nil {
		return err
	}
	if err := status.AsValidator(d.Flags, cmd, d.data, &watcher); err != nil {
		return err
	}
	see := func() (*api.StatusResponse, error) { return status.Newest(d.Flags, cmd, watcher) }
	before, err := see()
	if err != nil {
		return err
	}
	if err := mayStop(status.Members(before), int(before.SitesAcknowledged), site); err != nil {
		return err
	}
	p, err := d.newProbes(cmd)
	if err != nil {
		return err
	}
	defer p.client.Close()
	fmt.Fprintf(cmd.ErrOrStderr(), "Every %s until the drill ends:\n%s", probeEvery, terminal.Visible(sentence.Words.DescribeBody(p.body("0"), p.domain.String())))
	if err := operation.Confirm(cmd, d.Yes); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), d.within)
	defer cancel()
	// The first one shows that the register takes them.
	if err := p.send(ctx, "0"); err != nil {
		return err
	}
	began := time.Now()
	p.start(ctx)
	err = d.watch(ctx, cmd, p, site, see)
	p.end()
	took := time.Since(began)
	if err != nil {
		return err
	}
	return d.conclude(cmd, p, site, took, see)
}

// mayStop refuses a drill that would be a disaster.
func mayStop(all []quorum.Member, sites int, site string) error {
	l := quorum.Bearable(all, sites)
	switch {
	case slices.Contains(l.Critical, site):
		return fmt.Errorf("the ledger would stop without %s now: the drill was not started; see \"carbonledger membership plan\"", site)
	case !slices.Contains(l.Sites, site):
		return fmt.Errorf("no validator is up at a site %s: the drill was not started", site)
	}
	return nil
}

// watch returns once the site is gone and the register answers steadily without it.
func (d *siteDrill) watch(ctx context.Context, cmd *cobra.Command, p *probes, site string, see func() (*api.StatusResponse, error)) error {
	asked, gone := false, time.Time{}
	for {
		select {
		case <-ctx.Done():
			switch {
			case cmd.Context().Err() != nil:
				return fmt.Errorf("stopped: nothing is recorded; start what you stopped in %s", site)
			case gone.IsZero():
				return fmt.Errorf("%s was not stopped within %s: nothing is recorded", site, d.within)
			}
			return fmt.Errorf("the ledger did not answer steadily without %s within %s: start its validators again", site, d.within)
		case <-time.After(4 * probeEvery):
		}
		if !asked && !p.last().IsZero() {
			asked = true
			fmt.Fprintf(cmd.ErrOrStderr(), "Stop every validator in %s now.\n", site)
		}
		s, err := see()
		if err != nil || !asked {
			continue // it may be an election
		}
		up := slices.ContainsFunc(status.Members(s), func(m quorum.Member) bool { return m.Site == site && m.Up })
		switch {
		case up:
			gone = time.Time{}
		case gone.IsZero():
			gone = time.Now()
			fmt.Fprintf(cmd.ErrOrStderr(), "%s is gone.\n", site)
		case p.steady(gone, time.Now()):
			return nil
		}
	}
}

// conclude counts what was lost, and waits for a checkpoint that has all of it.
func (d *siteDrill) conclude(cmd *cobra.Command, p *probes, site string, took time.Duration, see func() (*api.StatusResponse, error)) error {
	ctx, cancel := d.Flags.Patience(cmd)
	defer cancel()
	lost, newest, err := p.lost(ctx)
	if err != nil {
		return err
	}
	o := &tx.RecordDrill{Kind: tx.SiteDrill, Site: site, RTOMillis: uint64(p.longest().Milliseconds()), RPORecords: lost}
	for {
		s, err := see()
		if err == nil && s.Log.Size_ > newest {
			o.Checkpoint = s.Log.Size_
			lasted(o, took, s.Head.Chain.ScriptClock, s.Head.Time)
			break
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the longest outage was %s and %d transactions were lost, but no checkpoint covered the drill within --timeout: check the log in \"carbonledger status\"", p.longest(), lost)
		case <-time.After(4 * probeEvery):
		}
	}
	fmt.Fprintf(cmd.ErrOrStderr(), "Start the validators in %s again.\n", site)
	if err := d.tell(cmd, o); err != nil || lost == 0 {
		return err
	}
	return fmt.Errorf("%d transactions had a receipt and were lost: call the auditors", lost)
}

// probes are transactions without an effect, and when each had its receipt.
type probes struct {
	client *api.Client
	domain tx.Domain
	chain  string
	party  string
	key    tx.PrivateKey
	name   string // of this drill, in their references

	stop context.CancelFunc
	all  sync.WaitGroup

	mu    sync.Mutex
	began time.Time
	acked []probe // in the order of their receipts
}

type probe struct {
	raw     []byte
	receipt tx.Receipt
	at      time.Time
}

func (d *siteDrill) newProbes(cmd *cobra.Command) (*probes, error) {
	f, err := d.Flags.Founding()
	if err != nil {
		return nil, err
	}
	keys, err := d.Keys(cmd)
	if err != nil {
		return nil, err
	}
	client, err := d.Flags.Client(cmd, access.Anonymous)
	if err != nil {
		return nil, err
	}
	return &probes{client: client, domain: f.Hash, chain: f.ChainID, party: d.Flags.Party, key: keys[0], name: "drill-" + rand.Text()[:12]}, nil
}

// body asks to take back a transaction that nobody prepared.
func (p *probes) body(number string) *tx.Body {
	return &tx.Body{ChainId: p.chain, Party: p.party, Reference: p.name + "-" + number, Operations: []tx.Operation{{
		Operation: &tx.Operation_WithdrawPrepared{WithdrawPrepared: &tx.WithdrawPrepared{Prepared: make([]byte, 32)}},
	}}}
}

// start sends one after the other, until end. One that waits does not hold up the next.
func (p *probes) start(ctx context.Context) {
	ctx, p.stop = context.WithCancel(ctx)
	p.began = time.Now()
	free := make(chan struct{}, maxProbes)
	p.all.Go(func() {
		tick := time.NewTicker(probeEvery)
		defer tick.Stop()
		for i := 1; ; i++ {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
			select {
			case free <- struct{}{}:
			default:
				continue
			}
			p.all.Go(func() {
				defer func() { <-free }()
				_ = p.send(ctx, fmt.Sprint(i)) // the time without a receipt tells it
			})
		}
	})
}

func (p *probes) send(ctx context.Context, number string) error {
	raw, err := tx.NewTransaction(p.domain, p.body(number), p.key)
	if err != nil {
		return err
	}
	receipts, err := p.client.Submit(ctx, [][]byte{raw})
	if err != nil {
		return err
	}
	if no := receipts[0].Rejection(); no == nil || no.Reason != tx.UnknownPrepared {
		return fmt.Errorf("unexpected answer to the drill's test transaction: %w", outcome.Error(&receipts[0]))
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.acked = append(p.acked, probe{raw, receipts[0], time.Now()})
	return nil
}

func (p *probes) end() {
	p.stop()
	p.all.Wait()
}

// last is when the newest receipt came; zero before the first.
func (p *probes) last() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.acked) == 0 {
		return time.Time{}
	}
	return p.acked[len(p.acked)-1].at
}

// steady reports whether the site was gone, and receipts came less than a second apart, for the last steadyAfter.
func (p *probes) steady(gone, now time.Time) bool {
	from := now.Add(-steadyAfter)
	return gone.Before(from) && now.Sub(p.last()) < time.Second && p.gapSince(from) < time.Second
}

// longest is the longest time without a receipt.
func (p *probes) longest() time.Duration { return p.gapSince(p.began) }

func (p *probes) gapSince(from time.Time) (longest time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, one := range p.acked {
		if one.at.After(from) {
			longest, from = max(longest, one.at.Sub(from)), one.at
		}
	}
	return longest
}

// lost counts the transactions that had a receipt and are not on the ledger any more. The same
// bytes again have their first receipt; one that was lost is booked anew, and has another.
func (p *probes) lost(ctx context.Context) (lost, newest uint64, err error) {
	if len(p.acked) == 0 {
		return 0, 0, errors.New("no transaction had a receipt: nothing is measured")
	}
	for some := range slices.Chunk(p.acked, 100) {
		var raws [][]byte
		for i := range some {
			raws = append(raws, some[i].raw)
		}
		again, err := p.client.Submit(ctx, raws)
		if err != nil {
			return 0, 0, fmt.Errorf("look up the acknowledged transactions: %w", err)
		}
		for i := range again {
			if !again[i].Equal(&some[i].receipt) {
				lost++
			}
			newest = max(newest, again[i].Index)
		}
	}
	return lost, newest, nil
}
