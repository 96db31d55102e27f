package consensus

import (
	"sync"
	"time"
)

const (
	// maxInFlight limits the blocks that are proposed but not yet agreed on by a majority. It also provides
	// back-pressure: a leader cannot run ahead of the slowest member of its quorum.
	maxInFlight = 12
	// timePerBlock is the round-trip time for which the leader allows one more block in flight.
	timePerBlock = 5 * time.Millisecond
	// tripWindow is the period over which the shortest round trip is measured. Older samples expire, because the
	// network may change.
	tripWindow = 10 * time.Second
)

// pace limits the leader's blocks in flight to the number that fills the round trip between the validators.
// Transactions that arrive meanwhile share one block, which costs every validator less than many small ones.
type pace struct {
	mu       sync.Mutex
	inFlight int
	// executed is the number of blocks in flight that this node has executed.
	executed int
	// held is set while a handover allows no new block.
	held bool
	// trip is the shortest recent time from proposing a block to a majority's agreement on it. next is the shortest in
	// the current tripWindow, which began at since, and replaces trip when that window ends.
	trip, next time.Duration
	since      time.Time
	// freed is signalled when a block leaves flight or a hold ends, so that the leader may propose again.
	freed chan struct{}
}

func newPace() *pace { return &pace{freed: make(chan struct{}, 1), since: time.Now()} }

// begin reserves a slot for a block in flight, and reports whether one was free. With manyDue, which is set while
// ledger time is catching up, all maxInFlight slots may be used, whatever the round trip.
func (p *pace) begin(manyDue bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.held || p.inFlight >= maxInFlight || !manyDue && p.inFlight >= 2+int(p.trip/timePerBlock) {
		return false
	}
	p.inFlight++
	return true
}

// hold prevents new blocks from being proposed until the returned function is called.
func (p *pace) hold() (resume func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.held = true
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.held = false
		nudge(p.freed)
	}
}

// clear frees all slots, including those of failed blocks, when the leader stops proposing.
func (p *pace) clear() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inFlight, p.executed = 0, 0
}

func (p *pace) blockExecuted() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.executed++
}

// allExecuted reports whether this node has executed every block in flight, so that only the peers' reports are
// missing.
func (p *pace) allExecuted() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.executed == p.inFlight
}

// idle reports whether no block is in flight or being prepared.
func (p *pace) idle() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.inFlight == 0
}

// alone reports whether the slot that the caller reserved is the only one in use, so that no other block is in flight.
func (p *pace) alone() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.inFlight == 1
}

// release frees a slot that begin reserved, but for which no block was proposed.
func (p *pace) release() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inFlight--
}

// end frees the slot of a block on which a majority has agreed. took, the block's time in flight, updates the estimate
// of the round trip unless it is 0.
func (p *pace) end(took time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inFlight--
	p.executed--
	if took > 0 && (p.next == 0 || took < p.next) {
		p.next = took
	}
	if p.trip == 0 || p.next > 0 && (p.next < p.trip || time.Since(p.since) > tripWindow) {
		p.trip = p.next
	}
	if time.Since(p.since) > tripWindow {
		p.next, p.since = 0, time.Now()
	}
	nudge(p.freed)
}
