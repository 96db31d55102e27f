package publish

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"carbonledger/internal/warning"
)

// maxSigning is how long a round may lack the signatures that it needs before that is a warning. It is shorter than
// what a probe leaves of its time for the round.
const maxSigning = time.Second

// Probe makes a leader try to publish a checkpoint now, and waits for that, so that Warnings is current on a quiet
// network too. Concurrent probes share a round.
func (p *Publisher) Probe(ctx context.Context) {
	p.probing.Add(1)
	defer p.probing.Add(-1)
	p.mu.Lock()
	if p.probed == nil {
		p.probed = make(chan struct{})
		p.probes <- struct{}{}
	}
	done := p.probed
	p.mu.Unlock()
	select {
	case <-done:
	case <-p.ctx.Done():
	case <-ctx.Done():
	}
}

func (p *Publisher) answerProbes() {
	p.mu.Lock()
	done := p.probed
	p.probed = nil
	p.mu.Unlock()
	p.lead(true)
	close(done)
}

// endForProbe ends the wait for witnesses that are not needed, soon after a probe has begun to wait for the round.
func (p *Publisher) endForProbe(ctx context.Context, end func()) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(p.c.Timing.Interval / 4):
		}
		if p.probing.Load() > 0 {
			end()
		}
	}
}

// await notes since when a round has lacked signatures that it needs; the zero time if it lacks none.
func (p *Publisher) await(since time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.awaiting = since
}

// Warnings lists what keeps this validator from cosigning or publishing, and on the leader what the last round found.
func (p *Publisher) Warnings(voter bool) []warning.Warning {
	s, name := p.Status(), p.c.Name
	_, known := p.signer.shown()
	hasKey, leads := p.c.originSigner() != nil, p.c.Leads()
	_, undisputed := p.c.Agreed()
	p.mu.Lock()
	defer p.mu.Unlock()
	var all []warning.Warning
	if !hasKey {
		all = warning.NoLogKey(name)
	}
	if p.damage != "" {
		all = append(all, warning.About(warning.KindLog, name, p.damage)...)
	} else if !known {
		all = append(all, warning.About(warning.KindLog, name, errLost.Error())...)
	}
	for i := range all {
		all[i].Advisory = !voter
	}
	all = append(all, warning.Storage(name, s.Repaired, s.Compared.Differing, s.ArchiveProblem)...)
	if p.fork && undisputed {
		all = append(all, warning.About(warning.KindFork, name, p.problem)...)
	} else if p.fork { // consensus reports the fork, and names only the validator that caused it
		all = append(all, warning.About(warning.KindLog, name, p.problem)...)
	}
	if !leads {
		return all
	}
	for _, peer := range slices.Sorted(maps.Keys(p.refusals)) {
		all = append(all, warning.About(warning.KindLog, peer, "it does not cosign: "+p.refusals[peer])...)
	}
	all = append(all, warning.About(warning.KindWitness, name, strings.Join(p.unaware, "; "))...)
	if !p.awaiting.IsZero() && time.Since(p.awaiting) > maxSigning {
		slow := "its cosigners or witnesses have not answered within a second, so it is not known whether receipts get proofs"
		all = append(all, warning.About(warning.KindUnchecked, name, slow)...)
	}
	why := p.problem
	if why == "" && hasKey {
		return all
	}
	why = cmp.Or(why, "it lacks the log's key")
	return append(all, warning.About(warning.KindNoReceipts, name, "it publishes no checkpoint, so new receipts have no proof: "+why)...)
}
