package cluster

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/consensus"
	"carbonledger/tx"

	"github.com/anishathalye/porcupine"
)

// observed is the account that a history pays into and reads. Nothing else changes its balance.
const observed = "e2"

func payObserved() tx.Operation {
	return tx.Operation{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: observed, Amount: 1}}}
}

// counter is the sequential model. An operation without output adds one fen; the others return the balance.
func counter(initial tx.Fen) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return initial },
		Step: func(state, _, output any) (bool, any) {
			if output == nil {
				return true, state.(tx.Fen) + 1
			}
			return output == state, state
		},
	}
}

// history records payments and reads. Each read is made twice: as it finds the replica, and after WaitCurrent.
type history struct {
	initial tx.Fen
	// clock orders events that have the same virtual time.
	clock   atomic.Int64
	pending sync.WaitGroup

	mu                       sync.Mutex
	payments, current, stale []porcupine.Operation
}

func (h *history) add(to *[]porcupine.Operation, o porcupine.Operation) {
	h.mu.Lock()
	defer h.mu.Unlock()
	*to = append(*to, o)
}

// beginPayment returns the function that records its receipt. Only the first call counts.
func (h *history) beginPayment() (end func(tx.Receipt)) {
	call := h.clock.Add(1)
	var once sync.Once
	return func(r tx.Receipt) {
		if r.Reason == tx.Accepted {
			once.Do(func() { h.add(&h.payments, porcupine.Operation{Call: call, Return: h.clock.Add(1)}) })
		}
	}
}

func balanceAt(n *consensus.Node) (fen tx.Fen, ok bool) {
	view, err := n.Ledger().View()
	if err != nil {
		return 0, false
	}
	defer view.Close()
	money, _, _, err := view.Money(observed, "", 1)
	if len(money) > 0 {
		fen = money[0].Amount
	}
	return fen, err == nil
}

// read begins a read in the background. One that fails is left out.
func (h *history) read(n *consensus.Node) {
	call := h.clock.Add(1)
	record := func(to *[]porcupine.Operation) {
		if fen, ok := balanceAt(n); ok {
			h.add(to, porcupine.Operation{Call: call, Output: fen, Return: h.clock.Add(1)})
		}
	}
	record(&h.stale)
	h.pending.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		if n.WaitCurrent(ctx) == nil {
			record(&h.current)
		}
	})
}

// linearizable gives Porcupine's verdicts on the payments with each kind of read.
func (h *history) linearizable() (current, stale bool) {
	h.pending.Wait()
	model := counter(h.initial)
	return porcupine.CheckOperations(model, append(h.current, h.payments...)),
		porcupine.CheckOperations(model, append(h.stale, h.payments...))
}
