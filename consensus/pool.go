package consensus

import (
	"slices"
	"sync"

	"carbonledger/internal/protection"
	"carbonledger/state"
	"carbonledger/tx"
)

// item is an admitted transaction.
type item struct {
	verified   tx.Verified
	raw        []byte
	operations []tx.Operation
	// payer is the sender, or for a sender that is not on the ledger yet, the party that opens its account or key.
	payer     string
	newSender bool
	account   account
	protects  protection.Kind
	// verification is the work of its signatures, and least a lower bound for the estimate of all its work.
	verification, least int64
}

func (it *item) size() int64 { return int64(len(it.raw)) }

// protective reports whether transactions only reduce risk.
func protective(items []item) bool {
	return !slices.ContainsFunc(items, func(it item) bool { return it.protects == protection.None })
}

func bytesOf(items []item) (size int) {
	for i := range items {
		size += len(items[i].raw)
	}
	return size
}

// request is what one caller submitted. Its transactions are executed in the caller's order. A full block hands some
// back, so a request is in at most one block in flight.
type request struct {
	items    []item
	receipts []Answer
	queue    *queue
	// The items before answered have receipts, and those from there to taken are in block.
	taken, answered int
	block           *proposal
	err             error
	done            chan struct{}
	// executed is nil unless the request is watched.
	executed chan []Answer
}

// lane names a queue. A party's protective requests have their own, so that they do not wait behind its others.
type lane struct {
	party      string
	protective bool
}

// queue holds the requests of a lane until they end, oldest first.
type queue struct {
	lane     lane
	requests []*request
	// bytes of transactions that are in no block.
	bytes int
}

// pool holds the leader's requests until they are answered. schedule.go fills blocks from it.
type pool struct {
	most   int
	quotas *quotas

	mu sync.Mutex
	// turns are the queues, the next one to be served first.
	turns   []*queue
	waiting map[lane]*queue
	bytes   int
	// inFlight is the estimated work of each class in blocks that have not landed, and next the class whose turn it is.
	inFlight  [classes]int64
	next      class
	estimator estimator
	closed    error
	arrived   chan struct{}
}

func newPool(most int, q *quotas) *pool {
	return &pool{most: most, quotas: q, waiting: map[lane]*queue{}, estimator: newEstimator(), arrived: make(chan struct{}, 1)}
}

// add queues a request in the shortest lane of its payers, and takes over its reservation. It fails with ErrOverloaded
// when too much waits, although each lane always has a little room, and with the reason of shut when this node does not
// lead.
func (p *pool) add(items []item) (*request, error) {
	size, l := bytesOf(items), lane{items[0].payer, protective(items)}
	p.mu.Lock()
	defer p.mu.Unlock()
	q, known := p.waiting[l]
	for i := 1; known && i < len(items); i++ {
		other := lane{items[i].payer, l.protective}
		if o, ok := p.waiting[other]; !ok || o.bytes < q.bytes {
			l, q, known = other, o, ok
		}
	}
	if !known {
		q = &queue{lane: l}
	}
	err := p.closed
	if err == nil && p.bytes > 0 && p.bytes+size > p.most && q.bytes+size > p.most/64 {
		err = ErrOverloaded
	}
	if err != nil {
		p.quotas.refund(items)
		return nil, err
	}
	if !known {
		p.waiting[l], p.turns = q, append(p.turns, q)
	}
	r := &request{items: items, queue: q, receipts: make([]Answer, len(items)), done: make(chan struct{})}
	q.requests = append(q.requests, r)
	p.count(q, size)
	p.wake()
	return r, nil
}

func (p *pool) count(q *queue, bytes int) { q.bytes, p.bytes = q.bytes+bytes, p.bytes+bytes }

// watch returns a channel for a request's receipts, before a majority has confirmed them.
func (p *pool) watch(r *request) <-chan []Answer {
	p.mu.Lock()
	defer p.mu.Unlock()
	r.executed = make(chan []Answer, 1)
	return r.executed
}

// executed tells the watchers of the requests that a block completes. The block stays in flight until answer or fail.
func (p *pool) executed(b *proposal, applied *state.Applied) {
	p.mu.Lock()
	defer p.mu.Unlock()
	answers, gathered := answersOf(applied), map[*request][]Answer{}
	for i, at := range b.positions {
		r := at.request
		if r.executed == nil || r.taken < len(r.items) || applied.Receipts[i].Reason == tx.BlockFull {
			continue
		}
		if gathered[r] == nil {
			gathered[r] = append(make([]Answer, 0, len(r.items)), r.receipts[:r.answered]...)
		}
		if gathered[r] = append(gathered[r], answers[i]); len(gathered[r]) == len(r.items) {
			r.executed <- gathered[r]
			r.executed = nil
		}
	}
}

// answer hands out a block's receipts and charges their work. What the block had no work left for waits again.
func (p *pool) answer(b *proposal, applied *state.Applied) {
	p.mu.Lock()
	defer p.mu.Unlock()
	answers := answersOf(applied)
	for i, at := range b.positions {
		r, it, receipt := at.request, &at.request.items[at.index], &applied.Receipts[i]
		switch {
		case receipt.Reason == tx.BlockFull:
			it.least = max(it.least, 2*receipt.Work)
			p.estimator.learn(it, receipt)
			continue
		case at.index != r.answered: // a repetition behind a transaction that waits again
			continue
		case receipt.Index == 0: // it left no record, and costs its size
		case answers[i].Booking == BookingNew:
			p.estimator.learn(it, receipt)
			p.quotas.settle(it, receipt)
		default: // another request had the same transaction
			p.quotas.refund(r.items[at.index : at.index+1])
		}
		r.receipts[at.index] = answers[i]
		r.answered++
	}
	p.finishBlock(b, nil)
}

// fail ends the requests of a block that has no outcome. With a nil error, they wait for another block.
func (p *pool) fail(b *proposal, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finishBlock(b, err)
}

// finishBlock takes a block out of flight.
func (p *pool) finishBlock(b *proposal, err error) {
	if p.inFlight[b.class] -= b.work; b.class == heavy {
		p.next = light // what arrived meanwhile must not wait for a second heavy block
	}
	for _, at := range b.positions {
		r := at.request
		if r.block == nil {
			continue
		}
		p.count(r.queue, bytesOf(r.items[r.answered:r.taken]))
		r.block, r.taken = nil, r.answered
		switch {
		case r.answered == len(r.items) || r.err != nil:
			p.end(r, nil)
		case err != nil:
			p.interrupt(r, err)
		case p.closed != nil:
			p.interrupt(r, p.closed)
		}
	}
}

// interrupt ends a request with an error that means "nothing happened", if that is true.
func (p *pool) interrupt(r *request, err error) {
	if r.taken > 0 {
		err = ErrUnknownOutcome
	}
	p.end(r, err)
}

// end answers a request, unless it has failed before. Once it is in no block, it leaves the pool, and what was reserved
// for its unanswered transactions is refunded.
func (p *pool) end(r *request, err error) {
	if r.block == nil {
		p.quotas.refund(r.items[r.answered:])
		p.count(r.queue, -bytesOf(r.items[r.answered:]))
		r.queue.requests = slices.DeleteFunc(r.queue.requests, func(other *request) bool { return other == r })
	}
	if r.err == nil {
		r.err = err
		close(r.done)
	}
}

// abandon proposes no more of a request whose caller has left.
func (p *pool) abandon(r *request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r.err == nil && r.answered < len(r.items) {
		p.end(r, ErrUnknownOutcome)
	}
}

// open lets requests in.
func (p *pool) open() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = nil
}

// shut refuses requests with err, and ends those that wait. One whose rest is in a block gets its outcome from there.
func (p *pool) shut(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = err
	for _, q := range p.turns {
		for _, r := range slices.Clone(q.requests) {
			if r.taken < len(r.items) {
				p.interrupt(r, err)
			}
		}
	}
}

// refusal is why no request is let in, nil while a leader works here.
func (p *pool) refusal() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.closed
}

// size is how many transactions wait.
func (p *pool) size() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := 0
	for _, q := range p.waiting {
		for _, r := range q.requests {
			n += len(r.items) - r.taken
		}
	}
	return n
}

// wake makes an idle leader look for business.
func (p *pool) wake() { nudge(p.arrived) }
