package consensus

import (
	"sync"

	"carbonledger/tx"
)

// request is what one caller submitted: transactions that enter blocks in the
// caller's order, and their receipts.
type request struct {
	raws     [][]byte
	receipts []tx.Receipt
	// carried is what each may carry out beside itself, in bytes.
	carried []int
	// taken into blocks, and answered, so far.
	taken, answered int
	err             error
	done            chan struct{}
}

// part is the piece of a request that one block carries.
type part struct {
	of       *request
	from, to int
}

// pool holds requests until a block has room for them. Those of one party come first come
// first served; parties take turns, so that nobody waits for all that another has sent.
type pool struct {
	most int

	mu sync.Mutex
	// turns are the parties that wait, the next one first, each with its requests.
	turns   []string
	waiting map[string]*queue
	bytes   int
	closed  error
	arrived chan struct{}
}

type queue struct {
	requests []*request
	bytes    int
}

// turnBytes of a block are a party's before the next has its turn.
const turnBytes = 128 << 10

func newPool(most int) *pool {
	return &pool{most: most, waiting: map[string]*queue{}, arrived: make(chan struct{}, 1)}
}

// add queues a request in a party's turn, of whose transactions each may carry out as many
// bytes beside itself. It fails with ErrOverloaded when too much waits, of which every party
// has a small part for itself, and with the reason of close when no leader works here.
func (p *pool) add(raws [][]byte, carried []int, turn string) (*request, error) {
	size := 0
	for _, raw := range raws {
		size += len(raw)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	q := p.waiting[turn]
	if q == nil {
		q = &queue{}
	}
	switch {
	case p.closed != nil:
		return nil, p.closed
	case p.bytes > 0 && p.bytes+size > p.most && q.bytes+size > p.most/64:
		return nil, ErrOverloaded
	}
	r := &request{raws: raws, carried: carried, receipts: make([]tx.Receipt, len(raws)), done: make(chan struct{})}
	if len(q.requests) == 0 {
		p.waiting[turn], p.turns = q, append(p.turns, turn)
	}
	q.requests = append(q.requests, r)
	q.bytes += size
	p.bytes += size
	p.wake()
	return r, nil
}

// These bound what a block adds to a transaction, and to itself.
const (
	perTransaction = 8
	perBlock       = 256
)

// take removes as many transactions as one block holds, in turns, with what they
// carry out: that is executed and recorded with the block, whose work it bounds too.
func (p *pool) take() (raws [][]byte, parts []part) {
	p.mu.Lock()
	defer p.mu.Unlock()
	room := tx.MaxBlockBytes - perBlock
	for full := 0; full < len(p.turns); {
		turn := p.turns[0]
		q := p.waiting[turn]
		before := room
		for len(q.requests) > 0 && before-room < turnBytes {
			part, weight, size := q.requests[0].take(room, turnBytes-(before-room))
			q.bytes, p.bytes, room = q.bytes-size, p.bytes-size, room-weight
			if part.to > part.from {
				raws, parts = append(raws, part.of.raws[part.from:part.to]...), append(parts, part)
			}
			if r := q.requests[0]; r.err == nil && r.taken < len(r.raws) {
				break
			}
			q.requests = q.requests[1:]
		}
		p.turns = p.turns[1:]
		if len(q.requests) == 0 {
			delete(p.waiting, turn)
		} else {
			p.turns = append(p.turns, turn)
		}
		if full++; before > room {
			full = 0
		}
	}
	return raws, parts
}

// take removes the next transactions for which there is room, in this turn too but for the
// first of them, and says what they weigh in a block, and how many bytes wait no more: all
// where the request has ended.
func (r *request) take(room, turn int) (p part, weight, size int) {
	from := r.taken
	for r.err == nil && r.taken < len(r.raws) {
		next := len(r.raws[r.taken]) + perTransaction + r.carried[r.taken]
		if weight+next > room || weight > 0 && weight+next > turn {
			break
		}
		weight += next
		size += len(r.raws[r.taken])
		r.taken++
	}
	p = part{r, from, r.taken}
	if r.err != nil {
		for _, raw := range r.raws[r.taken:] {
			size += len(raw)
		}
	}
	return p, weight, size
}

// answer hands out a block's receipts, which are in the order of its
// transactions.
func (p *pool) answer(parts []part, receipts []tx.Receipt) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, part := range parts {
		n := part.to - part.from
		r := part.of
		copy(r.receipts[part.from:part.to], receipts[:n])
		receipts = receipts[n:]
		if r.answered += n; r.answered == len(r.raws) && r.err == nil {
			close(r.done)
		}
	}
}

// failParts ends requests of which a block has no outcome. An error that says
// that nothing happened is true only of requests of which no earlier block
// holds a part.
func (p *pool) failParts(parts []part, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, part := range parts {
		if part.from > 0 {
			part.of.fail(ErrUnknownOutcome)
		} else {
			part.of.fail(err)
		}
	}
}

func (r *request) fail(err error) {
	if r.err == nil {
		r.err = err
		close(r.done)
	}
}

// open lets requests in; shut refuses them with err and ends those of which
// nothing is in a block yet with it, the others as unknown.
func (p *pool) open() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = nil
}

func (p *pool) shut(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closed = err
	for _, q := range p.waiting {
		for _, r := range q.requests {
			if r.taken > 0 {
				r.fail(ErrUnknownOutcome)
			} else {
				r.fail(err)
			}
		}
	}
	p.waiting, p.turns, p.bytes = map[string]*queue{}, nil, 0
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
			n += len(r.raws) - r.taken
		}
	}
	return n
}

// wake makes an idle leader look for business.
func (p *pool) wake() {
	select {
	case p.arrived <- struct{}{}:
	default:
	}
}
