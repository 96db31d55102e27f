package consensus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/tx"
)

const (
	// keptReports is how many of a peer's attestations are queued until this replica reaches their heights.
	keptReports = 64
	// keptAttestations is how many recent attestations of each validator are kept for Node.Attestations.
	keptAttestations = 64
)

// agreement compares this replica's attestations (signed heights and running hashes) with those in the peers' reports.
// From them it derives the agreed height, up to which receipts may be returned (ADR 006). It also tracks which peers
// are reachable.
type agreement struct {
	cfg        *Config
	life       *lifecycle
	stores     *stores
	persisted  *persistedState
	validators *validatorSet
	stages     *stages
	disputes   *disputes
	clock      *networkClock
	refusals   *snapshotRefusals

	// attesting is held while the ledger's head is signed, so that the attestation of an older head never replaces that
	// of a newer one.
	attesting sync.Mutex
	// unattested is set while the newest head is not signed because an external signer failed.
	unattested atomic.Bool

	inbox inbox

	// mu guards the fields below it, including the records in peers.
	mu    sync.Mutex
	peers map[string]*peer
	// attestations holds each validator's recent attestations, by name and in ascending order of height.
	attestations map[string][]tx.Attestation
	// own is this replica's latest attestation.
	own tx.Attestation
	// changed is closed and replaced whenever the agreed height may have changed. moved is closed and replaced when
	// this replica's attested height changes.
	changed, moved chan struct{}
}

// wake wakes all goroutines that wait on a.changed. The caller must hold a.mu.
func (a *agreement) wake() {
	close(a.changed)
	a.changed = make(chan struct{})
}

// wakeWaiters locks a.mu and wakes all goroutines that wait for the agreed height to change.
func (a *agreement) wakeWaiters() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.wake()
}

// watchHeight returns this replica's attested height, and a channel that is closed when that changes.
func (a *agreement) watchHeight() (uint64, <-chan struct{}) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.own.Height, a.moved
}

// waitHeight blocks until this replica has executed and attested the given height. It returns an error if ctx ends or
// the node stops first.
func (a *agreement) waitHeight(ctx context.Context, height uint64) error {
	for {
		at, changed := a.watchHeight()
		if at >= height {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("consensus: wait for height %d, at height %d: %w", height, at, ctx.Err())
		case <-a.life.done:
			return ErrStopping
		case <-changed:
		}
	}
}

// keepAttestation adds at to its signer's recent attestations, unless one of the same or a greater height is already
// kept. The caller must hold a.mu.
func (a *agreement) keepAttestation(at tx.Attestation) {
	all := a.attestations[at.Validator]
	if len(all) > 0 && all[len(all)-1].Height >= at.Height {
		return
	}
	a.attestations[at.Validator] = append(all[max(0, len(all)-keptAttestations+1):], at)
}

// highestAttestation returns the named validator's attestation with the greatest height, or nil if there is none. It
// need not be the latest one, because a crash can set a validator back.
func (a *agreement) highestAttestation(name string) *tx.Attestation {
	a.mu.Lock()
	defer a.mu.Unlock()
	all := a.attestations[name]
	if len(all) == 0 {
		return nil
	}
	return new(all[len(all)-1])
}

// attestAndWake signs this replica's newest block, and wakes the goroutines that wait for the agreed height. A signing
// error stops the node, unless it comes from an external signer.
func (a *agreement) attestAndWake() {
	if err := a.attest(); err != nil {
		if !errors.Is(err, tx.ErrSigner) { // upkeep retries an external signer
			a.life.fail(err)
		}
		return
	}
	a.wakeWaiters()
}

// attest signs this replica's height, running hash and tx.Stored, unless they are unchanged. It compares the new head
// with the peers' queued attestations before it releases a.mu, so that a known conflict withholds receipts before any
// waiter sees the new height.
func (a *agreement) attest() error {
	a.attesting.Lock()
	defer a.attesting.Unlock()
	head := a.stores.ledger().Head()
	own := tx.Attestation{Validator: a.cfg.Name, Height: head.Height, Hash: head.Hash, Stored: a.persisted.stored()}
	last := a.attested()
	if own.Signature = last.Signature; own.Equal(&last) {
		return nil
	}
	var err error
	signed := a.stages.signing.Begin(1)
	own.Signature, err = a.cfg.Key.Sign(tx.AttestMessage(a.cfg.Founding.Hash, &own))
	signed()
	a.unattested.Store(err != nil)
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if own.Height != a.own.Height {
		close(a.moved)
		a.moved = make(chan struct{})
	}
	a.own = own
	a.keepAttestation(own)
	a.disputes.book.Advance(own, a.cfg.Key.Public().Key)
	for name, p := range a.peers {
		a.compare(name, p)
	}
	return nil
}

// errSigner reports that this node cannot sign. The cause is only logged, because clients see this text.
var errSigner = fmt.Errorf("%w: this node cannot sign with its key; see its log, and use another node meanwhile", tx.ErrSigner)

// signerDown reports whether this node cannot sign. It then keeps replicating, but sends no reports and accepts no
// transactions, so that nobody counts on it for an acknowledgement.
func (a *agreement) signerDown() bool {
	return a.unattested.Load() || a.cfg.SignerUp != nil && !a.cfg.SignerUp()
}

// retrySigner attests the head again if an external signer has failed to sign it.
func (a *agreement) retrySigner() {
	if a.signerDown() || a.attested().Height < a.stores.ledger().Head().Height && a.cfg.Key.External() {
		a.attestAndWake()
	}
}

// attested returns this replica's latest attestation (signed height and running hash).
func (a *agreement) attested() tx.Attestation {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.own
}

// compare checks a peer's queued attestations, up to this replica's height, against the local running hashes, and
// records the results in p. The caller must hold a.mu.
func (a *agreement) compare(name string, p *peer) {
	for len(p.waiting) > 0 && p.waiting[0].Height <= a.own.Height {
		r := p.waiting[0]
		p.waiting = p.waiting[1:]
		switch ours, known := a.disputes.book.Observe(r, p.key); {
		case ours:
			p.matched = max(p.matched, r.Height)
			if r.Height >= p.differsAt { // a peer that differed has been repaired
				p.differsAt = 0
			}
		case known && p.differsAt == 0:
			p.differsAt = r.Height
			a.cfg.Logger.Error("consensus: replicas differ", "peer", name, "height", r.Height)
		}
	}
	// A peer that withholds receipts knows of a conflicting history, so its attestations count for no new receipt.
	if !p.disputed {
		p.agreed = max(p.agreed, p.matched)
	}
}

// handleReport verifies a report from the named peer, updates that peer's record, and compares the attested hash with
// the local history. It drops a report from an unknown validator, or one whose attestation has an invalid signature.
func (a *agreement) handleReport(from string, r tx.PeerReport) {
	v, ok := a.validators.lookUp(from)
	if !ok {
		return
	}
	a.mu.Lock()
	last := a.peer(from).latest
	known := a.peer(from).version
	a.mu.Unlock()
	if !r.Known.Equal(&known) &&
		(r.Known.Validator != from || !tx.VerifyKnownVersion(a.cfg.Founding.Hash, &r.Known, v.NodeKey)) {
		r.Known = known
	}
	if !r.Attestation.Equal(&last) {
		if !a.validators.signedBy(v, &r.Attestation) {
			a.cfg.Logger.Warn("consensus: peer report has an invalid signature", "from", from, "height", r.Attestation.Height)
			return
		}
		a.persisted.keepAttestation(server(v).ID, r.Attestation)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	p := a.peer(from)
	p.version = r.Known
	if !a.reachable(p) || p.latest.Stored.Run != r.Attestation.Stored.Run {
		p.catchUpHeight = a.own.Height
	}
	p.lastReport = time.Now()
	p.unfit = r.Unfit
	p.wall = a.clock.originOf(time.UnixMilli(r.Clock))
	p.networkTime = time.Time{}
	if r.NetworkTime != 0 {
		p.networkTime = a.clock.originOf(time.UnixMilli(r.NetworkTime))
	}
	p.syncTime = time.Duration(r.Sync)
	p.leader = r.Leader
	p.latest = r.Attestation
	p.key = v.NodeKey
	repeated := r.Attestation.Height == last.Height && bytes.Equal(r.Attestation.Hash, last.Hash)
	if repeated && r.Disputed == p.disputed && (p.matched >= last.Height || p.differsAt != 0) {
		return
	}
	p.disputed = r.Disputed
	if r.Attestation.Height > p.height {
		a.refusals.clearPeer(from)
	}
	p.height = max(p.height, r.Attestation.Height)
	p.enqueue(r.Attestation)
	a.keepAttestation(r.Attestation)
	a.compare(from, p)
	a.wake()
}

// agreedHeightLocked returns the agreed height: the greatest height at which a majority of voters, at as many sites as
// the ledger requires, has attested this replica's running hash. It returns 0 while a dispute withholds receipts. The
// caller must hold a.mu.
func (a *agreement) agreedHeightLocked() uint64 {
	if a.disputes.withholdsReceipts() {
		return 0
	}
	var heights []uint64
	voters := a.validators.voters()
	for _, v := range voters {
		switch {
		case v.Name == a.cfg.Name:
			heights = append(heights, a.own.Height)
		default:
			heights = append(heights, a.peer(v.Name).agreed)
		}
	}
	slices.Sort(heights)
	if len(heights) == 0 {
		return 0
	}
	return min(heights[len(heights)-(len(voters)/2+1)], a.sitesHeightLocked())
}

// agreedHeight returns the greatest height at which a majority of voters, at as many sites as the ledger requires, has
// attested this replica's running hash. It returns 0 and false while a dispute withholds receipts.
func (a *agreement) agreedHeight() (uint64, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.agreedHeightLocked(), !a.disputes.withholdsReceipts()
}

// waitAgreed blocks until a majority of voters, at as many sites as the ledger requires, has attested this replica's
// running hash at height or above. It returns an error if ctx ends, the node stops, or a forced recovery has superseded
// the node.
func (a *agreement) waitAgreed(ctx context.Context, height uint64) error {
	a.verifyUpTo(height)
	for {
		a.mu.Lock()
		agreed := a.agreedHeightLocked()
		changed := a.changed
		a.mu.Unlock()
		if err := a.life.checkSuperseded(); err != nil {
			return err
		}
		if agreed >= height {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-a.life.done:
			return a.life.failure()
		case <-changed:
		}
	}
}

// newestAttestations returns this replica's attestation of one height and the matching ones of other validators, sorted
// by name. It picks the newest height with as many attestations as a majority of voters, or else the height with the
// most. It skips heights that have not reached the required number of sites.
func (a *agreement) newestAttestations() []tx.Attestation {
	a.verifyDeferred()
	a.mu.Lock()
	defer a.mu.Unlock()
	need := len(a.validators.voters())/2 + 1
	atSites := a.sitesHeightLocked()
	var best []tx.Attestation
	for i := len(a.attestations[a.cfg.Name]) - 1; i >= 0; i-- {
		own := a.attestations[a.cfg.Name][i]
		if own.Height > atSites {
			continue
		}
		same := []tx.Attestation{own}
		for name, all := range a.attestations {
			for k := range all {
				if name != a.cfg.Name && all[k].Height == own.Height && bytes.Equal(all[k].Hash, own.Hash) {
					same = append(same, all[k])
				}
			}
		}
		if len(same) > len(best) {
			best = same
		}
		if len(best) >= need {
			break
		}
	}
	slices.SortFunc(best, func(x, y tx.Attestation) int { return bytes.Compare([]byte(x.Validator), []byte(y.Validator)) })
	return best
}
