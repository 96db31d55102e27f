package consensus

import (
	"sync"
	"time"
)

const (
	// maxInFlight blocks, at most, are proposed and not yet executed alike by a
	// majority. It is also what makes a leader wait for the slowest member of its
	// quorum.
	maxInFlight = 12
	// timePerBlock is the time for which one block in flight is enough.
	timePerBlock = 5 * time.Millisecond
	// tripWindow are compared for so long: a network may change.
	tripWindow = 10 * time.Second
)

// pace says how many blocks may be on their way: enough to fill the round trip between the
// validators. What waits then goes into one block, which costs everybody less than many
// small ones.
type pace struct {
	mu       sync.Mutex
	inFlight int
	// executed are those of them that this node has executed.
	executed int
	// held is set while a handover allows no new block.
	held bool
	// trip is the shortest time lately in which a majority executed a block alike, and next
	// the shortest since a moment: it takes the place of trip.
	trip, next time.Duration
	since      time.Time
	// freed tells that one has arrived.
	freed chan struct{}
}

func newPace() *pace { return &pace{freed: make(chan struct{}, 1), since: time.Now()} }

// begin takes a place for a block, if there is one. While many are due, as they are where
// ledger time is far behind, all places may be taken.
func (p *pace) begin(manyDue bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.held || p.inFlight >= maxInFlight || !manyDue && p.inFlight >= 2+int(p.trip/timePerBlock) {
		return false
	}
	p.inFlight++
	return true
}

// hold gives out no place until the returned function is called.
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

// clear gives back the places of the blocks that failed.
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

// allExecuted reports whether the blocks in flight wait only for the others' reports.
func (p *pace) allExecuted() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.executed == p.inFlight
}

// idle reports whether no place is taken.
func (p *pace) idle() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.inFlight == 0
}

// alone reports whether the caller's place is the only one that is taken.
func (p *pace) alone() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.inFlight == 1
}

// release gives back a place that was not used.
func (p *pace) release() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.inFlight--
}

// end gives the place of a block back; took is how long the block was on its way.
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
