package consensus

import (
	"slices"
	"sync"

	"carbonledger/internal/protection"
	"carbonledger/state"
	"carbonledger/tx"
)

// item is a transaction that has passed admission, with the data needed to schedule it and charge its quota.
type item struct {
	verified   tx.Verified
	raw        []byte
	operations []tx.Operation
	// payer is the party that is charged for the transaction: its sender or, if the sender is not on the ledger yet
	// (newSender), the party that creates its account or key.
	payer     string
	newSender bool
	account   account
	protects  protection.Kind
	// verification is the work of verifying the transaction's signatures. least is a lower bound for the estimate of
	// its total work, raised when it does not fit into a block.
	verification, least int64
}

func (it *item) size() int64 { return int64(len(it.raw)) }

// protective reports whether all the transactions only reduce risk, for example by withdrawing orders or revoking keys.
func protective(items []item) bool {
	return !slices.ContainsFunc(items, func(it item) bool { return it.protects == protection.None })
}

func bytesOf(items []item) (size int) {
	for i := range items {
		size += len(items[i].raw)
	}
	return size
}

// request holds the transactions of one submission, which are executed in the caller's order. A block that reaches its
// work limit returns some of them to the pool, so to keep that order a request is in at most one block in flight.
type request struct {
	items    []item
	receipts []Answer
	queue    *queue
	// items[:answered] have their receipts, items[answered:taken] are in the block in flight, and the rest wait.
	taken, answered int
	block           *proposal
	err             error
	done            chan struct{}
	// executed receives the receipts as soon as the leader has executed the request. It is nil unless pool.watch was
	// called.
	executed chan []Answer
}

// lane identifies a queue in the pool. A party's protective (risk-reducing) requests have their own lane, so that they
// do not wait behind its other requests.
type lane struct {
	party      string
	protective bool
}

// queue holds the unfinished requests of one lane, oldest first.
type queue struct {
	lane     lane
	requests []*request
	// bytes is the total size of the queue's transactions that still wait for a block.
	bytes int
}

// pool holds the leader's requests until they are answered. schedule.go fills blocks from it.
type pool struct {
	maxBytes int
	quotas   *quotas

	mu sync.Mutex
	// turns lists the queues in round-robin order, starting with the next one to be served.
	turns   []*queue
	waiting map[lane]*queue
	bytes   int
	// inFlight is the estimated work of the blocks in flight, by class. next is the class of the next block.
	inFlight  [classes]int64
	next      class
	estimator estimator
	closed    error
	arrived   chan struct{}
}

func newPool(most int, q *quotas) *pool {
	return &pool{maxBytes: most, quotas: q, waiting: map[lane]*queue{}, estimator: newEstimator(), arrived: make(chan struct{}, 1)}
}

// add queues transactions as one request. Each paying party has its own queue (a lane), and a request with several
// payers joins the shortest. The caller has charged the transactions to their parties' hourly quotas, and add refunds
// that if it fails. It returns the error given to shut if the pool is shut, and ErrOverloaded if it is full. Even in a
// full pool, each lane may hold 1/64 of the capacity.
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
	if err == nil && p.bytes > 0 && p.bytes+size > p.maxBytes && q.bytes+size > p.maxBytes/64 {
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

// count adds bytes, which may be negative, to the waiting bytes of q and of the pool. The caller holds p.mu.
func (p *pool) count(q *queue, bytes int) { q.bytes, p.bytes = q.bytes+bytes, p.bytes+bytes }

// watch returns a channel that receives a request's receipts as soon as this node has executed it, before a majority
// has agreed on them.
func (p *pool) watch(r *request) <-chan []Answer {
	p.mu.Lock()
	defer p.mu.Unlock()
	r.executed = make(chan []Answer, 1)
	return r.executed
}

// executed sends their receipts to the watched requests that an executed block completes. The block stays in flight
// until answer or fail is called.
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

// answer gives an agreed block's receipts to its requests, and charges their work to the quotas. Transactions that
// exceeded the block's work limit return to their queues.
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
		case at.index != r.answered: // a duplicate that follows a requeued transaction
			continue
		case receipt.Index == 0: // it left no record, and costs its size
		case answers[i].Booking == BookingNew:
			p.estimator.learn(it, receipt)
			p.quotas.chargeRest(it, receipt)
		default: // another request had the same transaction
			p.quotas.refund(r.items[at.index : at.index+1])
		}
		r.receipts[at.index] = answers[i]
		r.answered++
	}
	p.finishBlock(b, nil)
}

// fail ends, with err, the requests of a block that produced no receipts. If err is nil, they wait for another block.
func (p *pool) fail(b *proposal, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.finishBlock(b, err)
}

// finishBlock takes a block out of flight. Each of its requests ends if it is complete, fails if err is set or the pool
// is shut, and otherwise waits for another block. The caller holds p.mu.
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

// interrupt ends a request with err, which may claim that nothing was submitted. If part of the request is already
// executed or in flight, it uses ErrUnknownOutcome instead. The caller holds p.mu.
func (p *pool) interrupt(r *request, err error) {
	if r.taken > 0 {
		err = ErrUnknownOutcome
	}
	p.end(r, err)
}

// end completes a request with err, or nil for success, unless it has already failed. Once the request is in no block,
// it leaves the pool, and the quota reserved for its unanswered transactions is refunded. The caller holds p.mu.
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

// abandon ends a request whose caller has given up, with ErrUnknownOutcome. No more of its transactions are proposed.
func (p *pool) abandon(r *request) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if r.err == nil && r.answered < len(r.items) {
		p.end(r, ErrUnknownOutcome)
	}
}

// open makes the pool accept requests, until shut is called.
func (p *pool) open() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = nil
}

// shut makes the pool refuse new requests with err, and ends those that wait for a block. A request whose remaining
// transactions are all in flight gets the outcome of that block.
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

// refusal returns the error with which the pool refuses requests, or nil while it is open.
func (p *pool) refusal() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.closed
}

// size returns the number of transactions that wait for a block.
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

// wake makes an idle leader check whether it should propose a block.
func (p *pool) wake() { nudge(p.arrived) }
