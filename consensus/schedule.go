package consensus

import (
	"slices"

	"carbonledger/state"
	"carbonledger/tx"
)

// Lanes take turns in a block, by estimated work and by bytes. A transaction that needs more than a turn is heavy.
// Blocks of heavy and of light transactions alternate, so that however many heavy ones wait, a light one is behind
// about one block of them. See docs/adr/046-metered-work.md.
const (
	turnWork  = 8_000
	turnBytes = 128 << 10
	// blockWork leaves a margin below the ledger's limit for estimates that are too low.
	blockWork = state.MaxBlockWork * 3 / 4
)

// These bound the bytes that a block adds to a transaction, and to itself.
const (
	perTransaction = 8
	perBlock       = 256
)

type class uint8

const (
	light class = iota
	heavy
	classes
)

// mostInFlight is the estimated work in flight from which a class gets no further block.
var mostInFlight = [classes]int64{light: 3 * blockWork, heavy: blockWork / 2}

// proposal is the content of a block.
type proposal struct {
	class     class
	raws      [][]byte
	positions []position
	// withheld has the answers, by index of positions, of transactions that a trial took out of raws.
	withheld map[int]*tx.Receipt
	// work is estimated. bytes includes what approvals may carry out, which is recorded with the block.
	work  int64
	bytes int
}

// position is where a transaction is in its request.
type position struct {
	request *request
	index   int
}

// take fills the next block, which may stay empty. The caller passes it to answer or fail.
func (p *pool) take() *proposal {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.estimator.age()
	b := &proposal{bytes: perBlock}
	for range classes {
		b.class, p.next = p.next, (p.next+1)%classes
		for more := p.inFlight[b.class] < mostInFlight[b.class]; more; {
			more = p.round(b)
		}
		if len(b.raws) > 0 {
			break
		}
	}
	p.inFlight[b.class] += b.work
	return b
}

// round gives each queue a turn, and reports whether any used it. Those that did go to the back.
func (p *pool) round(b *proposal) bool {
	var served []*queue
	p.turns = slices.DeleteFunc(p.turns, func(q *queue) bool {
		if len(q.requests) == 0 {
			delete(p.waiting, q.lane)
			return true
		}
		before := len(b.raws)
		if p.turn(b, q); len(b.raws) > before {
			served = append(served, q)
		}
		return len(b.raws) > before
	})
	p.turns = append(p.turns, served...)
	return len(served) > 0
}

// turn adds a queue's next transactions to a block. It passes over requests that are in another block.
func (p *pool) turn(b *proposal, q *queue) {
	endWork, endBytes := b.work+turnWork, b.bytes+turnBytes
	for i := 0; i < len(q.requests) && b.work < endWork && b.bytes < endBytes; {
		r := q.requests[i]
		if r.taken == len(r.items) || r.block != nil && r.block != b {
			i++
			continue
		}
		it := &r.items[r.taken]
		if it.newSender && i > 0 { // an earlier request may have yet to open its account
			i++
			continue
		}
		if p.quotas.overdrawn(it) {
			if r.block != nil {
				return
			}
			p.end(r, errOverdrawn)
			continue
		}
		if !b.add(it, p.estimator.estimate(it)) {
			return
		}
		b.positions = append(b.positions, position{r, r.taken})
		r.block, r.taken = b, r.taken+1
		p.count(q, -len(it.raw))
	}
}

// add appends a transaction if it is of the block's class and fits. The first one always fits.
func (b *proposal) add(it *item, work int64) bool {
	bytes := len(it.raw) + perTransaction + approvalBytes(it.operations)
	if (work > turnWork) != (b.class == heavy) || len(b.raws) > 0 && (b.work+work > blockWork || b.bytes+bytes > tx.MaxBlockBytes) {
		return false
	}
	b.raws, b.work, b.bytes = append(b.raws, it.raw), b.work+work, b.bytes+bytes
	return true
}

// approvalBytes is the ledger's bound on the bytes of prepared transactions that these operations carry out.
func approvalBytes(operations []tx.Operation) int {
	if slices.ContainsFunc(operations, func(o tx.Operation) bool { return o.GetApprove() != nil }) {
		return tx.MaxTransactionBytes
	}
	return 0
}
