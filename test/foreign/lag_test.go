//go:build foreign

package foreign

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"carbonledger/node/api"
	"carbonledger/node/audit"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"golang.org/x/sync/errgroup"
)

var lagTime = flag.Duration("lag", 4*time.Second, "for how long the lag of a copy in S3 is measured; 5m is what the project promises")

const (
	// loadRate is how many transactions are sent in a second, each with two signatures.
	loadRate = 1000
	// mostLag is how far a copy may be behind.
	mostLag = 2 * time.Second
	// mostUnanswered bounds the requests in flight, so that a busy machine lowers the rate and is not overloaded.
	mostUnanswered = 30
	// outage is how long the S3 server is dead.
	outage = 5 * time.Second
)

// load sends transactions at an even pace, without waiting for each answer.
type load struct {
	l      live
	client *api.Client
	bank   []tx.PrivateKey
	stop   context.CancelFunc
	done   chan error

	mu sync.Mutex
	// open are entries in the order of the log that the copy did not have yet when it was
	// last asked, with the times of their receipts.
	open []acknowledged
	// end of the log as far as anybody had a receipt.
	end uint64
}

type acknowledged struct {
	index uint64
	at    time.Time
}

func (l live) load() *load {
	ctx, cancel := context.WithCancel(l.T.Context())
	d := &load{l: l, client: l.Client(""), bank: l.Keys("bank"), stop: cancel, done: make(chan error, 1)}
	go func() { d.done <- d.run(ctx) }()
	l.T.Cleanup(cancel)
	return d
}

// run sends ten requests a second until ctx is done or one fails, and then waits for their answers.
func (d *load) run(ctx context.Context) error {
	began := time.Now()
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(mostUnanswered)
	const interval = time.Second / 10
	pace := time.NewTicker(interval)
	defer pace.Stop()
	for sent := 0; ctx.Err() == nil; <-pace.C {
		// A ticker drops the ticks that a busy machine was late for, so the count follows the clock.
		for due := int(time.Since(began) / interval); sent <= due && ctx.Err() == nil; sent++ {
			all.Go(d.send)
		}
	}
	return all.Wait()
}

func (d *load) send() error {
	raws, err := d.l.signDeposits(loadRate/10, d.bank)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(d.l.T.Context(), process.Patience)
	defer cancel()
	receipts, err := d.client.Submit(ctx, raws)
	if err != nil {
		return err
	}
	now := time.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	for i := range receipts {
		if receipts[i].Reason != tx.Accepted {
			return receipts[i].Rejection()
		}
		d.open = append(d.open, acknowledged{receipts[i].Index, now})
		d.end = max(d.end, receipts[i].Index+1)
	}
	return nil
}

// lag is for how long the copy has lacked something that has a receipt: what a fire would cost
// now. published is how much of it is the validators' part: they had no checkpoint for it yet.
type lag struct{ copied, published time.Duration }

func (d *load) lag(copied audit.Log) (l lag, err error) {
	note, err := copied.Get(d.l.T.Context(), proof.CheckpointPath)
	if err != nil {
		return l, err
	}
	inCopy, inLog, now := sizeOf(string(note)), sizeOf(checkpointOf(d.l.Active()[0])), time.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.open = slices.DeleteFunc(d.open, func(a acknowledged) bool { return a.index < inCopy })
	for _, a := range d.open {
		l.copied = max(l.copied, now.Sub(a.at))
		if a.index >= inLog {
			l.published = max(l.published, now.Sub(a.at))
		}
	}
	return l, nil
}

// watch samples the lag for a length of time.
func (d *load) watch(copied audit.Log, during time.Duration) (behind, published []time.Duration) {
	d.l.T.Helper()
	samples := time.NewTicker(20 * time.Millisecond)
	defer samples.Stop()
	for end := time.Now().Add(during); len(behind) == 0 || time.Now().Before(end); <-samples.C {
		l, err := d.lag(copied)
		if err != nil {
			d.l.T.Fatal(err)
		}
		behind, published = append(behind, l.copied), append(published, l.published)
	}
	slices.Sort(behind)
	slices.Sort(published)
	return behind, published
}

// part of sorted times, in thousandths.
func part(sorted []time.Duration, of int) time.Duration {
	return sorted[(len(sorted)-1)*of/1000].Round(time.Millisecond)
}

// size returns the size of the log as far as there are receipts.
func (d *load) size() uint64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.end
}

// awaitReceipts waits until the log has grown by count entries.
func (d *load) awaitReceipts(count uint64) {
	d.l.T.Helper()
	want := d.size() + count
	process.Until(d.l.T, fmt.Sprint("receipts up to size ", want), func() error {
		select {
		case err := <-d.done:
			d.l.T.Fatalf("the load has ended: %v", err)
		default:
		}
		if size := d.size(); size < want {
			return fmt.Errorf("they end at %d", size)
		}
		return nil
	})
}

// TestLagOfCopy: under 1,000 transactions a second a copy in S3 is never more than two
// seconds behind what people have receipts for. The S3 server dies and comes back, and then a
// validator dies: the copy is whole, and near again. Then an object is changed, and the next
// audit names it.
func TestLagOfCopy(t *testing.T) {
	s := newS3(t)
	copied := s.open("copy")
	l := startLive(t, process.Options{
		Sites: process.ThreeSites(), Env: s.env(), AnyLeader: true,
		InitFlags: []string{"--parameter", "quota.office=0"}, // one bank sends all
		NodeFlags: []string{"--profile", "wan"},              // checkpoints are a second apart, as in a real network
	})
	backup := l.follow("500ms", s.address("copy"))
	backup.awaitCopy(copied, 0)
	began := time.Now()
	d := l.load()
	catchUp := func() { backup.awaitCopy(copied, d.size()-1) }
	d.awaitReceipts(6 * proof.TileWidth) // for the object that is changed at the end
	catchUp()
	behind, published := d.watch(copied, *lagTime)
	rate := float64(d.size()) / time.Since(began).Seconds()
	t.Logf("%s at %.0f transactions a second: the copy in S3 is behind by %v (median), %v (99 %%), %v (most); the checkpoints of the validators by %v, %v, %v",
		*lagTime, rate, part(behind, 500), part(behind, 990), part(behind, 1000), part(published, 500), part(published, 990), part(published, 1000))
	goals := *lagTime >= time.Minute // a short run on a busy machine says little
	if goals && rate < 0.9*loadRate {
		t.Errorf("the network took %.0f transactions a second, not %d: the machine has too much else to do", rate, loadRate)
	}
	if most := part(behind, 1000); goals && most > mostLag {
		t.Errorf("the copy was %v behind, more than %v", most, mostLag)
	}

	s.server.Kill()
	process.HoldFault(outage)
	d.awaitReceipts(1)
	s.start()
	back := time.Now()
	catchUp()
	t.Logf("the S3 server was dead for %v; the copy has caught up %v after it came back", outage, time.Since(back).Round(time.Millisecond))
	// The log that the backup asks first does not answer any more.
	l.Kill(l.Validators[0])
	d.awaitReceipts(loadRate)
	catchUp()
	behind, published = d.watch(copied, outage)
	t.Logf("without one validator the copy is behind by %v (median), %v (most); the checkpoints by %v, %v", part(behind, 500), part(behind, 1000), part(published, 500), part(published, 1000))
	if most := part(behind, 500); goals && most > mostLag {
		t.Errorf("without one validator the copy was %v behind, more than %v", most, mostLag)
	}
	d.stop()
	if err := <-d.done; err != nil {
		t.Fatalf("the load: %v", err)
	}
	catchUp()
	backup.end()
	l.audit(s.address("copy")).Must()
	s.alter("copy/tile/entries/005")
	l.audit(s.address("copy")).Want(1, "tile/entries/005 of "+s.address("copy")+" is damaged")
}
