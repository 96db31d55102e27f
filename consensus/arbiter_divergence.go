package consensus

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"carbonledger/tx"
)

// judge stops this replica if a majority has signed another history, unless this one may have receipts. It is decided by
// count, never by office. height is one at which the histories differ.
func (a *arbiter) judge(ctx context.Context, height uint64) {
	voters := a.validators.voters()
	opponents := slices.DeleteFunc(slices.Clone(voters), func(v tx.Validator) bool {
		return v.Name == a.cfg.Name || !a.disputes.book.Opposes(v)
	})
	if len(opponents) <= len(voters)/2 {
		return
	}
	a.handOverAsDiverged(ctx)
	d, err := a.firstDifference(ctx, height, opponents[rand.IntN(len(opponents))].Name) // one of them may lie, or be gone
	if err != nil {
		a.cfg.Logger.Debug("consensus: look for the first difference", "error", err)
		return
	}
	opponents = slices.DeleteFunc(opponents, func(v tx.Validator) bool { return a.disputes.book.Agreed(v) >= d.Height })
	// Opponents with yet another hash may have left this history earlier, at a block that has receipts.
	sameHash := 0
	for _, answer := range poll(ctx, servers(opponents), a.asker.askFunc(ctx, question{Hash: &d.Height})) {
		if hex.EncodeToString(answer.Hash) == d.Theirs {
			sameHash++
		}
	}
	// The other voters, and one of these that cheats, could have been a majority for this history.
	mayHaveReceipts := len(voters)-sameHash+1 > len(voters)/2
	if !mayHaveReceipts || a.sameInput(ctx, opponents, d.Height) > len(voters)/2 {
		a.stopAsDiverged(ctx, d)
	}
}

// sameInput counts the validators that executed this replica's block on this replica's state. If their hashes differ
// all the same, that is a fault of execution, and no fork: their history has the same transactions.
func (a *arbiter) sameInput(ctx context.Context, validators []tx.Validator, height uint64) (count int) {
	own := a.history.inputOf(height)
	for _, reply := range poll(ctx, servers(validators), a.asker.askFunc(ctx, question{Trace: height})) {
		earlierRelease := reply.Input == nil && reply.Missing == "" // which does not say
		if earlierRelease || own != nil && bytes.Equal(reply.Input, own) {
			count++
		}
	}
	return count
}

func (a *arbiter) handOverAsDiverged(ctx context.Context) {
	if !a.raft.leads() {
		return
	}
	if others := a.handover.fasterMajority(ctx, math.MaxInt64, true); others != nil {
		a.handover.urgent(others, ErrDiverged.Error())
	}
}

// stopAsDiverged stops this replica, and leaves a file that names the first transaction that differs.
func (a *arbiter) stopAsDiverged(ctx context.Context, d difference) {
	a.proposer.stopProposing()
	a.handOverAsDiverged(ctx)
	d.Position, d.Transaction = a.firstTransaction(ctx, d.Height, d.Peer)
	text := fmt.Sprintf("height %d", d.Height)
	if d.Transaction != "" {
		text += ", transaction " + d.Transaction
	}
	if err := a.writeDivergence(d); err != nil {
		a.cfg.Logger.Error("consensus: write the divergence report", "error", err)
	}
	// What is not flushed would be gone with the process, and with it the evidence. A
	// crash here leaves less of it, and the next start finds the difference again.
	if err := a.stores.ledger().Flush(); err != nil {
		a.cfg.Logger.Error("consensus: keep the diverged state", "error", err)
	}
	a.life.fail(fmt.Errorf("consensus: %s: %w: first at %s (%s has %s, this node has %s). Its data is kept for inspection "+
		"(\"carbonledger diverge\" names the record); to rejoin, move its state directory away and start it: it replays its log. "+
		"If it stops again, its snapshot or log differs as well: keep this directory, and make a new one (\"carbonledger init node\")",
		a.cfg.Name, ErrDiverged, text, d.Peer, d.Theirs, d.Ours))
}

// difference is the first thing in which two replicas differ.
type difference struct {
	Height      uint64 `json:"height"`
	Peer        string `json:"peer"`
	Ours        string `json:"ours"`
	Theirs      string `json:"theirs"`
	Position    int    `json:"position"`
	Transaction string `json:"transaction,omitempty"`
}

// firstDifference bisects the heights up to one that differs: hashes are
// chained, so they agree below the first difference and nowhere above.
func (a *arbiter) firstDifference(ctx context.Context, height uint64, peer string) (d difference, err error) {
	for low, high, probe := uint64(0), height, height; low < high && probe > low; probe = low + (high-low)/2 {
		own, theirs, err := a.hashes(ctx, probe, peer)
		if err != nil {
			return d, err
		}
		if own == theirs {
			low = probe
			continue
		}
		high = probe
		d = difference{Height: high, Peer: peer, Ours: own.String(), Theirs: theirs.String()}
	}
	if d.Height == 0 {
		return d, fmt.Errorf("consensus: %s has the same hash at height %d", peer, height)
	}
	return d, nil
}

func (a *arbiter) hashes(ctx context.Context, height uint64, peer string) (own, theirs tx.ID, err error) {
	own, ok, err := a.stores.hashAt(height)
	if err != nil || !ok {
		return own, theirs, fmt.Errorf("consensus: no hash of height %d: %w", height, err)
	}
	var reply answer
	if err := a.asker.ask(ctx, peer, question{Hash: &height}, &reply); err != nil {
		return own, theirs, err
	}
	if len(reply.Hash) != len(theirs) {
		return own, theirs, errors.New("consensus: " + reply.Missing)
	}
	return own, tx.ID(reply.Hash), nil
}

// firstTransaction compares what each transaction of a block wrote.
func (a *arbiter) firstTransaction(ctx context.Context, height uint64, peer string) (int, string) {
	own, ok, err := a.stores.ledger().Trace(height)
	var reply answer
	if err != nil || !ok || a.asker.ask(ctx, peer, question{Trace: height}, &reply) != nil || reply.Missing != "" {
		return -1, ""
	}
	for i := range own.Transactions {
		if i < len(reply.Trace) && own.Transactions[i] == reply.Trace[i] {
			continue
		}
		raw, _ := a.history.blockAt(height)
		block, ok := tx.DecodeBlock(raw, height)
		if raw == nil || !ok {
			return i, ""
		}
		// Time-driven work has the first trace entry, and no transaction.
		k := i - max(0, len(own.Transactions)-len(block.Transactions))
		if k < 0 {
			return i, ""
		}
		id, err := tx.TransactionID(a.cfg.Founding.Hash, block.Transactions[k])
		if err != nil {
			return i, ""
		}
		return i, id.String()
	}
	return -1, ""
}

func (a *arbiter) writeDivergence(d difference) error {
	return a.stores.writeJSON(fmt.Sprintf("divergence-%d.json", d.Height), d)
}
