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

// peer is what this node knows of another validator.
type peer struct {
	name       string
	lastReport time.Time
	height     uint64
	unfit      bool
	sync       time.Duration
	leader     string
	waiting    []tx.Attestation
	// wall and kept are the origins of its machine's clock and of its network time; kept is zero if it has none.
	wall, networkTime time.Time
	// latest is its last report, known the rules that its program knows.
	latest  tx.Attestation
	version tx.KnownVersion
	// key has signed said.
	key []byte
	// matched is the greatest height at which its running hash is ours. agreed follows it unless the peer is in a dispute.
	matched, agreed uint64
	disputed        bool
	// differs is a height at which it is not; 0 while none is known.
	differs uint64
	// backlog is the height here when it last came back: it has caught up once it has executed that.
	backlog uint64
	// streams counts its open streams that have delivered a report.
	streams int
	// reconnected is closed, and reset to nil, when another such stream opens.
	reconnected chan struct{}
	// refuses: it does not admit this node.
	refuses bool
}

// enqueue queues a report until this replica has reached its height. The lowest are kept as well as the highest, because
// a replica that is far behind reaches them first.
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

// peerView is a consistent copy of what the agreement knows. Other parts read it without the agreement's lock.
type peerView struct {
	peers map[string]peer
	// height is this replica's attested height, and reached the greatest height that a majority may have reached.
	height, clusterHeight uint64
	// changed is closed when the agreement next changes.
	changed <-chan struct{}
}

// peer returns a validator's record, which is empty if it has sent no report.
func (v peerView) peer(name string) *peer { return new(v.peers[name]) }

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

func (a *agreement) peer(name string) *peer {
	p := a.peers[name]
	if p == nil {
		p = &peer{name: name}
		a.peers[name] = p
	}
	return p
}

// reachable says whether a peer was heard within two leases.
func (a *agreement) reachable(p *peer) bool { return time.Since(p.lastReport) < 2*a.cfg.Timing.Lease }

// silence is how long ago a peer's last report came.
func (a *agreement) silence(name string) time.Duration {
	return time.Since(a.lookUp(name).lastReport)
}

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

// awaitReconnect pauses before another attempt to reach a peer, but not beyond the moment at which that peer connects.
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

// majorityValue is the greatest number that a majority of voters has reached.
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

// majorityAgrees reports whether this node and enough reachable voters for a majority satisfy a condition. The
// caller has checked this node.
func (a *agreement) majorityAgrees(holds func(*peer) bool) bool {
	voters, count := a.validators.voters(), 0
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, v := range voters {
		if p := a.peer(v.Name); v.Name == a.cfg.Name || a.reachable(p) && holds(p) {
			count++
		}
	}
	return count > len(voters)/2
}

// majorityReachable reports whether this node gets the reports that a receipt needs.
func (a *agreement) majorityReachable() bool {
	return a.majorityAgrees(func(*peer) bool { return true }) && a.checkSites() == nil
}

// executedByOthers is the newest entry that a majority has executed without this node. It is in the ledger, whatever
// the clocks showed then.
func (a *agreement) executedByOthers() uint64 {
	return a.majorityValue(func(name string, p *peer) uint64 {
		if name == a.cfg.Name {
			return 0
		}
		return p.latest.Stored.Executed
	})
}

// maxLag is by how many blocks a replica that serves may trail and go on.
const maxLag = 4 * maxInFlight

// clusterHeight is the greatest height that a majority of voters may have reached. One that is
// not heard may have reached any: a node that has heard one peer of two since its start
// does not know yet how far behind it is. Callers hold the agreement's lock.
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
		return a.own.Height // there is no quorum, which is worse
	}
	return heights[len(heights)-need]
}

// caughtUp says whether this replica is as far as a majority, to the block: its list of
// validators is today's.
func (a *agreement) caughtUp() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.own.Height >= a.clusterHeight()
}

// peerLags says whether a validator that is heard has yet to catch up.
func (a *agreement) peerLags() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.ContainsFunc(a.validators.all(), func(v tx.Validator) bool {
		p := a.peer(v.Name)
		return v.Name != a.cfg.Name && a.reachable(p) && p.height+maxLag < a.own.Height
	})
}

// removal says how this validator knows that it was removed; it is empty if it was not.
func (a *agreement) removal() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.validators.delisted.Load() {
		return "was removed from the ledger's list of validators: stop it; " + rejoinAdvice
	}
	self, listed := a.validators.find(a.cfg.Name)
	voters, refused := a.validators.voters(), 0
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
