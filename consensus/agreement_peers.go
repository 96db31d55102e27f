package consensus

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"carbonledger/tx"
)

// peer is this node's record of another validator, built from that validator's reports.
type peer struct {
	name string
	// lastReport is when the peer's latest report was verified.
	lastReport time.Time
	// height is the greatest height that the peer has attested.
	height uint64
	// unfit is set if the peer reports that it should not lead.
	unfit bool
	// syncTime is the median duration of a write to the peer's Raft log.
	syncTime time.Duration
	// leader names the validator that the peer regards as the leader. It is empty if the peer knows none.
	leader string
	// waiting holds the peer's attestations of heights that this replica has not reached, in ascending order.
	waiting []tx.Attestation
	// wall and networkTime are the readings of the peer's system clock and of its network time, each minus this node's
	// uptime (see networkClock.originOf). networkTime is zero if the peer has no network time yet.
	wall, networkTime time.Time
	// latest is the attestation in the peer's latest report.
	latest tx.Attestation
	// version is the peer's signed statement of the newest protocol version that its release supports.
	version tx.KnownVersion
	// key is the public node key that signed the peer's latest attestation.
	key []byte
	// matched is the greatest height at which the peer has attested this replica's running hash. agreed, which counts
	// towards receipts, follows matched except while the peer reports a dispute.
	matched, agreed uint64
	// disputed is set while the peer reports that it withholds receipts because it knows of a conflicting history.
	disputed bool
	// differsAt is a height at which the peer's running hash differs from this replica's, or 0 if none is known.
	differsAt uint64
	// catchUpHeight is this replica's height when the peer last restarted or became reachable again. The peer counts as
	// catching up until it has executed that height.
	catchUpHeight uint64
	// streams counts the peer's open report streams that have delivered at least one report.
	streams int
	// reconnected is closed, and reset to nil, when a new report stream from the peer delivers its first report.
	reconnected chan struct{}
	// refuses is set if the peer rejected this node's last connection attempt because it does not admit this node.
	refuses bool
}

// enqueue queues a peer's attestation until this replica has reached its height. A full queue drops its middle element:
// the lowest heights are kept as well as the highest, because a replica that is far behind reaches them first.
func (p *peer) enqueue(a tx.Attestation) {
	at, found := slices.BinarySearchFunc(p.waiting, a, func(x, y tx.Attestation) int {
		return cmp.Or(cmp.Compare(x.Height, y.Height), bytes.Compare(x.Hash, y.Hash))
	})
	if !found {
		p.waiting = slices.Insert(p.waiting, at, a)
	}
	if len(p.waiting) > keptReports {
		p.waiting = slices.Delete(p.waiting, keptReports/2, keptReports/2+1)
	}
}

// peerView is a consistent copy of the peers' records and this replica's height. It can be read without agreement.mu.
type peerView struct {
	peers map[string]peer
	// height is this replica's attested height. clusterHeight is the greatest height that a majority of voters may have
	// reached.
	height, clusterHeight uint64
	// changed is closed when the agreed height may have changed since this view was taken.
	changed <-chan struct{}
}

// peer returns a validator's record, which is empty if it has sent no report.
func (v peerView) peer(name string) *peer { return new(v.peers[name]) }

// view copies the peers' records and this replica's height at one moment.
func (a *agreement) view() peerView {
	a.mu.Lock()
	defer a.mu.Unlock()
	v := peerView{peers: map[string]peer{}, height: a.own.Height, clusterHeight: a.clusterHeight(), changed: a.changed}
	for name, p := range a.peers {
		v.peers[name] = *p
	}
	return v
}

// lookUp returns a copy of one validator's record.
func (a *agreement) lookUp(name string) peer {
	a.mu.Lock()
	defer a.mu.Unlock()
	return *a.peer(name)
}

// setRefuses records whether a peer refused this node's last attempt to connect as not admitted.
func (a *agreement) setRefuses(name string, refuses bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.peer(name).refuses = refuses
}

// peer returns the named validator's record, and creates it if needed. The caller must hold a.mu.
func (a *agreement) peer(name string) *peer {
	p := a.peers[name]
	if p == nil {
		p = &peer{name: name}
		a.peers[name] = p
	}
	return p
}

// reachable reports whether a peer has sent a valid report within the last two leases.
func (a *agreement) reachable(p *peer) bool { return time.Since(p.lastReport) < 2*a.cfg.Timing.Lease }

// sinceLastReport returns the time since the named peer's latest valid report.
func (a *agreement) sinceLastReport(name string) time.Duration {
	return time.Since(a.lookUp(name).lastReport)
}

// addStreams adds delta to the number of open report streams from the named peer. A positive delta wakes the callers of
// awaitReconnect.
func (a *agreement) addStreams(name string, delta int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	p := a.peer(name)
	p.streams += delta
	if delta > 0 && p.reconnected != nil {
		close(p.reconnected)
		p.reconnected = nil
	}
}

// awaitReconnect pauses before another attempt to reach the named peer. It returns after limit, when that peer opens a
// report stream to this node, or when ctx ends.
func (a *agreement) awaitReconnect(ctx context.Context, name string, limit time.Duration) {
	a.mu.Lock()
	p := a.peer(name)
	if p.reconnected == nil {
		p.reconnected = make(chan struct{})
	}
	reconnected := p.reconnected
	a.mu.Unlock()
	select {
	case <-ctx.Done():
	case <-reconnected:
	case <-time.After(limit):
	}
}

// majorityValue calls reached for each voter, with a.mu held, and returns the greatest value that a majority of the
// results equals or exceeds. It returns 0 if there are no voters.
func (a *agreement) majorityValue(reached func(name string, p *peer) uint64) uint64 {
	var all []uint64
	voters := a.validators.currentVoters()
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, v := range voters {
		all = append(all, reached(v.Name, a.peer(v.Name)))
	}
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)-(len(all)/2+1)]
}

// majorityAgrees reports whether a majority of voters is reachable and satisfies holds. If this node is a voter it
// always counts, so the caller must check the condition for this node itself.
func (a *agreement) majorityAgrees(holds func(*peer) bool) bool {
	voters := a.validators.voters()
	count := 0
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, v := range voters {
		if p := a.peer(v.Name); v.Name == a.cfg.Name || a.reachable(p) && holds(p) {
			count++
		}
	}
	return count > len(voters)/2
}

// majorityReachable reports whether the voters that a receipt needs are reachable: a majority, at as many sites as the
// ledger requires.
func (a *agreement) majorityReachable() bool {
	return a.majorityAgrees(func(*peer) bool { return true }) && a.checkSites() == nil
}

// executedByOthers returns the highest log index that a majority of voters, not counting this node, reports as
// executed. A block up to that index is already in the ledger, so it must be accepted whatever its timestamp.
func (a *agreement) executedByOthers() uint64 {
	return a.majorityValue(func(name string, p *peer) uint64 {
		if name == a.cfg.Name {
			return 0
		}
		return p.latest.Stored.Executed
	})
}

// maxLag is the number of blocks by which a replica may trail the others and still count as caught up.
const maxLag = 4 * maxInFlight

// clusterHeight returns the greatest height that a majority of voters may have reached. An unreachable voter is assumed
// to be arbitrarily far ahead, because a node that has a report from only one of two peers cannot tell how far behind
// it is. If a majority is unreachable, it returns this replica's height. The caller must hold a.mu.
func (a *agreement) clusterHeight() uint64 {
	var heights []uint64
	voters := a.validators.voters()
	for _, v := range voters {
		switch p := a.peer(v.Name); {
		case v.Name == a.cfg.Name:
			heights = append(heights, a.own.Height)
		case a.reachable(p):
			heights = append(heights, p.height)
		}
	}
	slices.Sort(heights)
	need := len(voters)/2 + 1 - (len(voters) - len(heights))
	if need < 1 || len(heights) == 0 {
		return a.own.Height // the missing quorum is reported instead
	}
	return heights[len(heights)-need]
}

// caughtUp reports whether this replica has executed every block that a majority of voters may have executed. Its
// ledger's list of validators is then current.
func (a *agreement) caughtUp() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.own.Height >= a.clusterHeight()
}

// peerLags reports whether a reachable validator is more than maxLag blocks behind this replica.
func (a *agreement) peerLags() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.ContainsFunc(a.validators.all(), func(v tx.Validator) bool {
		p := a.peer(v.Name)
		return v.Name != a.cfg.Name && a.reachable(p) && p.height+maxLag < a.own.Height
	})
}

// removalNotice returns a message for the operator if this validator was removed from the network, and "" otherwise. It
// was removed if its own ledger has dropped it, or if that ledger still lists it but a majority of voters refuses it.
func (a *agreement) removalNotice() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.validators.delisted.Load() {
		return "was removed from the ledger's list of validators: stop it; " + rejoinAdvice
	}
	self, listed := a.validators.find(a.cfg.Name)
	voters := a.validators.voters()
	refused := 0
	for _, v := range voters {
		if a.peer(v.Name).refuses {
			refused++
		}
	}
	if listed && refused > len(voters)/2 && string(self.NodeKey) == string(a.cfg.Key.Public().Key) {
		return fmt.Sprintf("was removed while it was down: %d of %d voters refuse it: stop it; %s", refused, len(voters), rejoinAdvice)
	}
	return ""
}
