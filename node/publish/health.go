package publish

import (
	"context"
	"maps"
	"slices"

	"carbonledger/internal/warning"
)

// Probe makes a leader try to publish a checkpoint now, and waits for that, so that Warnings is current on a quiet
// network too. Concurrent probes share a round.
func (p *Publisher) Probe(ctx context.Context) {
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
		p.mu.Lock()
		defer p.mu.Unlock()
		p.overdue = done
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

// late reports whether a round that a probe gave up on is still not over. Callers hold the lock.
func (p *Publisher) late() bool {
	select {
	case <-p.overdue:
		return false
	default:
		return p.overdue != nil
	}
}

// Warnings lists what keeps this validator from cosigning or publishing, and on the leader what the last round found.
func (p *Publisher) Warnings(voter bool) []warning.Warning {
	s, name := p.Status(), p.c.Name
	_, known := p.signer.shown()
	hasKey, leads := p.c.originSigner() != nil, p.c.Leads()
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
	if p.fork {
		all = append(all, warning.About(warning.KindFork, name, p.problem)...)
	}
	if !leads {
		return all
	}
	for _, peer := range slices.Sorted(maps.Keys(p.refusals)) {
		all = append(all, warning.About(warning.KindLog, peer, "it does not cosign: "+p.refusals[peer])...)
	}
	why := p.problem
	switch {
	case why != "":
	case !hasKey:
		why = "it lacks the log's key"
	case p.late():
		why = "the cosigners or witnesses have not answered in time"
	default:
		return all
	}
	return append(all, warning.About(warning.KindNoReceipts, name, "it publishes no checkpoint, so new receipts have no proof: "+why)...)
}
