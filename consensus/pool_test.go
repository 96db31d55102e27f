package consensus

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/hashicorp/raft"
)

func pieces(n, size int) [][]byte {
	all := make([][]byte, n)
	for i := range all {
		all[i] = bytes.Repeat([]byte{byte(i)}, size)
	}
	return all
}

func itemsOf(party string, raws [][]byte, operations ...tx.Operation) (items []item) {
	for _, raw := range raws {
		items = append(items, item{raw: raw, operations: operations, payer: party})
	}
	return items
}

// put adds a request to the pool whose transactions have no operations, and so no estimated work.
func put(p *pool, raws [][]byte) (*request, error) { return p.add(itemsOf("", raws)) }

// accept answers a block as if all its transactions had been accepted at the given height.
func accept(p *pool, b *proposal, height uint64) {
	receipts := make([]tx.Receipt, len(b.raws))
	for k := range receipts {
		receipts[k] = tx.Receipt{Height: height, Position: uint32(k)}
	}
	p.answer(b, &state.Applied{Height: height, Receipts: receipts})
}

func (r *request) ended() bool {
	select {
	case <-r.done:
		return true
	default:
		return false
	}
}

// TestPoolBlocks checks that transactions leave the pool in the order of submission, in blocks that respect the size
// limit and are as full as the next transaction allows.
func TestPoolBlocks(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	p := newPool(1<<30, new(quotas))
	var all [][]byte
	for i := range 60 {
		raws := pieces(1+r.IntN(40), 1+r.IntN(tx.MaxTransactionBytes))
		for k := range raws {
			raws[k] = fmt.Appendf(raws[k][:0:0], "%d/%d", i, k)
			raws[k] = append(raws[k], make([]byte, r.IntN(tx.MaxTransactionBytes-20))...)
		}
		all = append(all, raws...)
		if _, err := put(p, raws); err != nil {
			t.Fatal(err)
		}
	}
	if p.size() != len(all) {
		t.Errorf("%d wait, want %d", p.size(), len(all))
	}
	var out [][]byte
	for {
		b := p.take()
		raws := b.raws
		if len(raws) == 0 {
			break
		}
		accept(p, b, 1)
		block := tx.Block{Proposer: "a-validator-with-a-long-name", Stamp: 1 << 60, AppliedHeight: 1 << 60, AppliedHash: make([]byte, 32), Transactions: raws}
		raw, err := block.Marshal()
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, raws...)
		if len(raw) > tx.MaxBlockBytes {
			t.Errorf("a block of %d bytes", len(raw))
		}
		if len(out) < len(all) && len(raw)+len(all[len(out)])+perTransaction+perBlock <= tx.MaxBlockBytes {
			t.Errorf("a block of %d bytes leaves out a transaction of %d", len(raw), len(all[len(out)]))
		}
	}
	if len(out) != len(all) || p.bytes != 0 || p.size() != 0 {
		t.Fatalf("%d of %d came out, %d bytes and %d transactions stay", len(out), len(all), p.bytes, p.size())
	}
	for i := range all {
		if !bytes.Equal(all[i], out[i]) {
			t.Fatalf("transaction %d is another", i)
		}
	}
}

func TestPoolLimits(t *testing.T) {
	p := newPool(1000, new(quotas))
	first, err := put(p, pieces(1, 5000)) // an empty pool accepts a request of any size
	if err != nil {
		t.Fatal(err)
	}
	if _, err := put(p, pieces(1, 1)); !errors.Is(err, ErrOverloaded) {
		t.Errorf("more than the pool holds: %v", err)
	}
	b := p.take()
	for range 10 {
		if _, err := put(p, pieces(1, 100)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := put(p, pieces(1, 1)); !errors.Is(err, ErrOverloaded) {
		t.Errorf("one byte more than the pool holds: %v", err)
	}
	accept(p, b, 1)
	if !first.ended() || first.err != nil {
		t.Errorf("the first request ended: %v, %v", first.ended(), first.err)
	}
}

// TestPoolCarried checks that the prepared transactions which approvals may execute count towards a block's size, so
// that many small approvals cannot form a block that takes seconds.
func TestPoolCarried(t *testing.T) {
	p := newPool(1<<30, new(quotas))
	approve := tx.Operation{Operation: &tx.Operation_Approve{Approve: &tx.Approve{}}}
	if _, err := p.add(itemsOf("", pieces(40, 200), approve)); err != nil {
		t.Fatal(err)
	}
	if _, err := put(p, pieces(1, 10)); err != nil {
		t.Fatal(err)
	}
	fit := (tx.MaxBlockBytes - perBlock) / (200 + perTransaction + tx.MaxTransactionBytes)
	for left := 41; left > 0; {
		b := p.take()
		accept(p, b, 1)
		raws := b.raws
		if len(raws) == 0 || len(raws) > fit+1 {
			t.Fatalf("%d transactions in a block, %d approvals fit", len(raws), fit)
		}
		left -= len(raws)
	}
}

// TestPoolAnswers checks that a request that spans several blocks is answered once, with its receipts in order.
func TestPoolAnswers(t *testing.T) {
	p := newPool(1<<30, new(quotas))
	small, _ := put(p, pieces(3, 10))
	large, _ := put(p, pieces(30, 50_000))
	last, _ := put(p, pieces(2, 10))
	height := uint64(0)
	for p.size() > 0 {
		if height == 1 && (!small.ended() || large.ended() || last.ended()) {
			t.Errorf("after one block: %v %v %v", small.ended(), large.ended(), last.ended())
		}
		height++
		accept(p, p.take(), height)
	}
	if height < 3 {
		t.Fatalf("%d blocks", height)
	}
	for _, r := range []*request{small, large, last} {
		if !r.ended() || r.err != nil {
			t.Fatalf("ended: %v, %v", r.ended(), r.err)
		}
		for k := 1; k < len(r.receipts); k++ {
			a, b := r.receipts[k-1], r.receipts[k]
			if b.Height < a.Height || b.Height == a.Height && b.Position != a.Position+1 || b.Height > a.Height && b.Position != 0 {
				t.Errorf("receipt %d is %d/%d after %d/%d", k, b.Height, b.Position, a.Height, a.Position)
			}
		}
	}
}

// TestPoolEnds checks each request's outcome when leadership ends, depending on whether all, some or none of its
// transactions are in flight.
func TestPoolEnds(t *testing.T) {
	p := newPool(1<<30, new(quotas))
	inBlock, _ := put(p, pieces(1, 400_000))
	split, _ := put(p, pieces(20, 50_000))
	waiting, _ := put(p, pieces(1, 10))
	first := p.take() // inBlock and a part of split
	if inBlock.taken != 1 || split.taken == 0 || split.taken == 20 {
		t.Fatalf("parts: %v", first)
	}
	p.shut(ErrNoLeader)
	for what, want := range map[*request]error{split: ErrUnknownOutcome, waiting: ErrNoLeader} {
		if !what.ended() || !errors.Is(what.err, want) {
			t.Errorf("%d transactions: %v, want %v", len(what.items), what.err, want)
		}
	}
	if inBlock.ended() {
		t.Error("a request in a block has its outcome from there")
	}
	if _, err := put(p, pieces(1, 1)); !errors.Is(err, ErrNoLeader) {
		t.Errorf("a shut pool took a request: %v", err)
	}
	accept(p, first, 1) // must not end split twice
	if p.bytes != 0 || p.size() != 0 {
		t.Errorf("%d bytes of %d transactions stay", p.bytes, p.size())
	}
	if !inBlock.ended() || inBlock.err != nil || !errors.Is(split.err, ErrUnknownOutcome) {
		t.Errorf("after the answer: %v, %v", inBlock.err, split.err)
	}
	p.open()
	if _, err := put(p, pieces(1, 1)); err != nil {
		t.Error(err)
	}
}

// TestPoolRefusedBlock checks that a request has an unknown outcome if Raft refuses its second block, because its first
// block was executed.
func TestPoolRefusedBlock(t *testing.T) {
	p := newPool(1<<30, new(quotas))
	split, _ := put(p, pieces(12, 50_000))
	accept(p, p.take(), 1)
	next, _ := put(p, pieces(1, 10))
	second := p.take()
	if split.block != second || next.block != second {
		t.Fatalf("parts: %v", second)
	}
	p.fail(second, outcomeOfRaftError(raft.ErrNotLeader))
	if !errors.Is(split.err, ErrUnknownOutcome) || !errors.Is(next.err, ErrNoLeader) {
		t.Errorf("the request over two blocks: %v; the one in the refused block: %v", split.err, next.err)
	}
	// A request that ended leaves no transactions behind for the next block.
	gone, _ := put(p, pieces(20, 50_000))
	b := p.take()
	p.fail(b, ErrUnknownOutcome)
	if raws := p.take().raws; len(raws) != 0 || p.bytes != 0 || !gone.ended() {
		t.Errorf("%d transactions of an ended request go into the next block, %d bytes stay", len(raws), p.bytes)
	}
}

func TestOutcome(t *testing.T) {
	for err, want := range map[error]error{
		raft.ErrNotLeader:      ErrNoLeader,
		raft.ErrLeadershipLost: ErrUnknownOutcome, raft.ErrRaftShutdown: ErrUnknownOutcome, errHalted: ErrUnknownOutcome, errNotApplied: ErrUnknownOutcome,
	} {
		if got := outcomeOfRaftError(err); got != want {
			t.Errorf("%v: %v, want %v", err, got, want)
		}
	}
}

// TestPoolTurns checks that a party's transaction gets into one of the next two blocks, however much other parties have
// queued, and that a full pool still accepts its small request.
func TestPoolTurns(t *testing.T) {
	for _, greedy := range []int{1, 4} {
		p := newPool(8<<20, new(quotas))
		for i := range greedy {
			for {
				if _, err := p.add(itemsOf(fmt.Sprint("greedy", i), pieces(100, 400))); err != nil {
					break
				}
			}
		}
		p.take()
		r, err := p.add(itemsOf("small", pieces(3, 400)))
		if err != nil {
			t.Fatalf("a small party has no room beside %d greedy ones: %v", greedy, err)
		}
		p.take()
		p.take()
		if r.taken != 3 {
			t.Errorf("beside %d greedy parties %d of 3 transactions are in two blocks", greedy, r.taken)
		}
	}
}

// TestQuota checks that a party can spend an hour's quota at once and then at the refill rate, independently of other
// parties.
func TestQuota(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var q quotas
		take := func(party string, bytes int, perHour int64) time.Duration {
			err := q.reserve([]item{{raw: make([]byte, bytes), payer: party, account: account{bucket{holder: party}, perHour}}})
			if later, ok := err.(*Later); ok && later.Party == party {
				return later.After
			} else if err != nil {
				t.Error(err)
			}
			return 0
		}
		for i, c := range []struct {
			party string
			bytes int
			after time.Duration
		}{
			{"e0", 3000, 0}, {"e0", 600, 0}, {"e0", 100, 100 * time.Second}, {"e1", 3600, 0}, {"e2", 9999, 0}, {"e2", 1, 6400 * time.Second},
		} {
			if got := take(c.party, c.bytes, 3600); got.Round(time.Second) != c.after {
				t.Errorf("%d: after %v, want %v", i, got, c.after)
			}
		}
		time.Sleep(100 * time.Second)
		if got := take("e0", 100, 3600); got != 0 {
			t.Errorf("after the time that it was told: %v", got)
		}
		if got := take("registry", 1<<20, 0) + take("registry", 1<<20, 0); got != 0 {
			t.Errorf("a party without a quota waits %v", got)
		}
	})
}

// TestPace checks that the limit on blocks in flight follows the round trip, between two and twelve, and that a longer
// round trip counts only once the shorter samples have expired.
func TestPace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPace()
		fill := func(manyDue bool) (n int) {
			for p.begin(manyDue) {
				n++
			}
			for range n {
				p.end(0)
			}
			return n
		}
		trip := func(took time.Duration) {
			p.begin(true)
			p.end(took)
		}
		for _, test := range []struct {
			took time.Duration
			want int
		}{{30 * time.Millisecond, 8}, {time.Millisecond, 2}, {time.Second, 2}} {
			if trip(test.took); fill(false) != test.want {
				t.Errorf("after %v: %d blocks, not %d", test.took, fill(false), test.want)
			}
		}
		for range 3 {
			time.Sleep(tripWindow + time.Second)
			trip(time.Second)
		}
		if n, all := fill(false), fill(true); n != maxInFlight || all != maxInFlight {
			t.Errorf("with long trips alone: %d blocks, and %d", n, all)
		}
		trip(time.Millisecond)
		if n, all := fill(false), fill(true); n != 2 || all != maxInFlight {
			t.Errorf("where many are due: %d blocks, and %d", n, all)
		}
	})
}
