package consensus

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/protection"
	"carbonledger/state"
	"carbonledger/tx"
)

// modelLedger is a pool with a simulated ledger, which limits a block's work as protocol version 3 does. Each
// transaction is a big-endian integer that states its work.
type modelLedger struct {
	*pool
	flights       []*proposal
	height, index uint64
	work          int64
}

func newModelLedger() *modelLedger { return &modelLedger{pool: newPool(1<<30, new(quotas))} }

// costing returns one transaction of party for each given amount of work.
func costing(party string, work ...int64) []item {
	var raws [][]byte
	for _, w := range work {
		raws = append(raws, binary.BigEndian.AppendUint64(nil, uint64(w)))
	}
	return itemsOf(party, raws, tx.Operation{Operation: &tx.Operation_FileReport{}})
}

func (m *modelLedger) submit(t *testing.T, items []item) *request {
	t.Helper()
	if err := m.quotas.reserve(items); err != nil {
		t.Fatal(err)
	}
	r, err := m.add(items)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// step proposes as many blocks as may be in flight, and executes the oldest. It reports whether there was one.
func (m *modelLedger) step() bool {
	for len(m.flights) < maxInFlight {
		b := m.take()
		if len(b.raws) == 0 {
			break
		}
		m.flights = append(m.flights, b)
	}
	if len(m.flights) == 0 {
		return false
	}
	m.height++
	applied, left := &state.Applied{Height: m.height}, state.MaxBlockWork
	for _, raw := range m.flights[0].raws {
		r := tx.Receipt{Height: m.height, Work: int64(binary.BigEndian.Uint64(raw))}
		if r.Work > left {
			r.Reason, r.Work = tx.BlockFull, left
		} else {
			m.index++
			r.Index = m.index
		}
		left, m.work = left-r.Work, m.work+r.Work
		applied.Receipts = append(applied.Receipts, r)
	}
	m.answer(m.flights[0], applied)
	m.flights = m.flights[1:]
	return true
}

// waitFor executes blocks until r ends, and returns their total work.
func (m *modelLedger) waitFor(r *request) int64 {
	before := m.work
	for !r.ended() && m.step() {
	}
	return m.work - before
}

func TestRequestsKeepTheirOrderThroughFullBlocks(t *testing.T) {
	random, m := rand.New(rand.NewPCG(4, 7)), newModelLedger()
	var all []*request
	for range 300 {
		work := make([]int64, 1+random.IntN(30))
		for i := range work {
			work[i] = 1 + state.MaxTransactionWork>>random.IntN(20)
		}
		all = append(all, m.submit(t, costing(fmt.Sprint(random.IntN(100)), work...)))
		m.step()
	}
	for m.step() {
	}
	for _, r := range all {
		inOrder := slices.IsSortedFunc(r.receipts, func(a, b Answer) int { return int(a.Index) - int(b.Index) })
		if !r.ended() || r.err != nil || !inOrder || r.receipts[0].Index == 0 {
			t.Fatalf("ended: %v, error: %v, receipts: %v", r.ended(), r.err, r.receipts)
		}
	}
	if m.bytes != 0 || len(m.waiting) != 0 || m.inFlight != [classes]int64{} {
		t.Errorf("%d bytes, %d queues and %v units remain", m.bytes, len(m.waiting), m.inFlight)
	}
}

func TestNobodyWaitsForAFlood(t *testing.T) {
	for _, c := range []struct {
		parties            int
		flood, own, blocks int64
	}{{1, 60_000, 100, 1}, {20, 60_000, 100, 1}, {1, 9_000, 100, 1}, {1, 7_000, 100, 4}, {1, 100, 100, 4}, {20, 100, 60_000, 5}} {
		m := newModelLedger()
		m.waitFor(m.submit(t, costing("other", c.own)))
		for party := range c.parties {
			m.waitFor(m.submit(t, costing(fmt.Sprint(party), c.flood)))
		}
		for i := range 200 {
			m.submit(t, costing(fmt.Sprint(i%c.parties), slices.Repeat([]int64{c.flood}, 100)...))
		}
		m.step()
		if waited := m.waitFor(m.submit(t, costing("other", c.own))); waited > c.blocks*state.MaxBlockWork {
			t.Errorf("%+v: another party waits for %d units", c, waited)
		}
		withdrawal := itemsOf("0", [][]byte{binary.BigEndian.AppendUint64(nil, 100)})
		withdrawal[0].protects = protection.Trading
		if waited := m.waitFor(m.submit(t, withdrawal)); waited > (c.blocks+1)*state.MaxBlockWork {
			t.Errorf("%+v: the flooding party's withdrawal waits for %d units", c, waited)
		}
	}
}

func TestAbandonedRequestPaysForWhatRan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, quota := newModelLedger(), account{bucket{holder: "firm"}, 3600_000}
		items := costing("firm", slices.Repeat([]int64{40_000}, 200)...)
		for i := range items {
			items[i].account = quota
		}
		r := m.submit(t, items)
		m.flights = append(m.flights, m.take())
		for m.abandon(r); m.step(); {
		}
		// The quota refills by a byte each millisecond.
		if used := m.quotas.wait(quota, quota.perHour).Milliseconds(); m.index != 1 || used != 40_000/workPerByte || m.bytes != 0 {
			t.Errorf("%d transactions ran and cost %d bytes; %d bytes wait", m.index, used, m.bytes)
		}
		time.Sleep(10 * halfLife)
		if m.take(); m.estimator.estimate(&items[199]) > unmeasuredWork {
			t.Error("a costly operation is never forgotten")
		}
	})
}

func TestMixedRequestWaitsInItsShortestLane(t *testing.T) {
	m := newModelLedger()
	for range 50 {
		m.submit(t, costing("busy", slices.Repeat([]int64{5_000}, 20)...))
	}
	mixed := m.submit(t, append(costing("busy", 100), costing("other", 100)...))
	if waited := m.waitFor(mixed); waited > 5*state.MaxBlockWork {
		t.Errorf("it waits for %d units", waited)
	}
}

func TestPaddingDoesNotHideWork(t *testing.T) {
	e, it := newEstimator(), &item{payer: "firm", operations: make([]tx.Operation, 2000)}
	for range 50 {
		e.learn(it, &tx.Receipt{Work: 2000})
	}
	if e.learn(it, &tx.Receipt{Reason: tx.WorkLimit, Operation: 1999, Work: 60_000}); e.estimate(it) != 60_000 {
		t.Errorf("the estimate is %d", e.estimate(it))
	}
}
