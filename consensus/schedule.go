package consensus

import (
	"slices"

	"carbonledger/state"
	"carbonledger/tx"
)

// Lanes take turns filling a block, and turnWork and turnBytes limit one turn. A transaction whose estimated work
// exceeds a turn is heavy. Blocks of heavy and of light transactions alternate, so that a light transaction waits for
// about one block of heavy ones, however many are queued. See docs/adr/046-metered-work.md.
const (
	turnWork  = 8_000
	turnBytes = 128 << 10
	// blockWork is the estimated work up to which a block is filled. It leaves a margin below the ledger's limit, for
	// estimates that are too low.
	blockWork = state.MaxBlockWork * 3 / 4
)

// These are upper bounds on a block's encoding overhead in bytes, for each transaction and for the block itself.
const (
	perTransaction = 8
	perBlock       = 256
)

// class separates light transactions from heavy ones, whose estimated work exceeds turnWork. A block has one class.
type class uint8

const (
	light class = iota
	heavy
	classes
)

// maxWorkInFlight is, for each class, the estimated work in flight at which the leader proposes no further block of it.
var maxWorkInFlight = [classes]int64{light: 3 * blockWork, heavy: blockWork / 2}

// proposal holds the transactions selected for one block, and the requests that they came from.
type proposal struct {
	class     class
	raws      [][]byte
	positions []position
	// withheld holds the receipts of the transactions that a trial (dry run) removed from raws, by index in positions.
	withheld map[int]*tx.Receipt
	// work is the block's estimated work. bytes is its size, including the prepared transactions that its approvals may
	// execute, because they are recorded with the block.
	work  int64
	bytes int
}

// position identifies a transaction by its request and its index in that request.
type position struct {
	request *request
	index   int
}

// take selects the transactions of the next block, which may be empty. The caller must pass a block that is not empty
// to answer or fail.
func (p *pool) take() *proposal {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.estimator.age()
	b := &proposal{bytes: perBlock}
	for range classes {
		b.class, p.next = p.next, (p.next+1)%classes
		for more := p.inFlight[b.class] < maxWorkInFlight[b.class]; more; {
			more = p.round(b)
		}
		if len(b.raws) > 0 {
			break
		}
	}
	p.inFlight[b.class] += b.work
	return b
}

// round gives each queue one turn to add transactions to b, and reports whether any did. Those queues move to the back
// of the order. The caller holds p.mu.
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

// turn adds a queue's next transactions to b, until they reach turnWork or turnBytes. It skips requests that are in
// another block. The caller holds p.mu.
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

// approvalBytes returns the ledger's upper bound on the size of the prepared transactions that approvals among the
// operations can execute, or 0 if there is no approval.
func approvalBytes(operations []tx.Operation) int {
	if slices.ContainsFunc(operations, func(o tx.Operation) bool { return o.GetApprove() != nil }) {
		return tx.MaxTransactionBytes
	}
	return 0
}
