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

// checkDivergence stops this replica if a majority of voters has signed a conflicting history, unless the local history
// may contain transactions with receipts that the other one lacks. Only the number of voters decides, and the leader
// has no special weight (ADR 006). height is any height at which the histories differ.
func (a *arbiter) checkDivergence(ctx context.Context, height uint64) {
	voters := a.validators.voters()
	opponents := slices.DeleteFunc(slices.Clone(voters), func(v tx.Validator) bool {
		return v.Name == a.cfg.Name || !a.disputes.book.Opposes(v)
	})
	if len(opponents) <= len(voters)/2 {
		return
	}
	a.handOverAsDiverged(ctx)
	// Pick an opponent at random, because any fixed one may be Byzantine or unreachable.
	d, err := a.firstDifference(ctx, height, opponents[rand.IntN(len(opponents))].Name)
	if err != nil {
		a.cfg.Logger.Debug("consensus: look for the first difference", "error", err)
		return
	}
	// A voter that also signed the local history at or above the first difference counts for neither side.
	opponents = slices.DeleteFunc(opponents, func(v tx.Validator) bool { return a.disputes.book.Agreed(v) >= d.Height })
	// Count only the opponents that share one hash. Those with a third hash may have left the local history earlier, at
	// a block that has receipts.
	sameHash := 0
	for _, answer := range poll(ctx, servers(opponents), a.asker.askFunc(ctx, question{Hash: &d.Height})) {
		if hex.EncodeToString(answer.Hash) == d.Theirs {
			sameHash++
		}
	}
	// The remaining voters, plus one Byzantine opponent, could have formed a majority for the local history.
	mayHaveReceipts := len(voters)-sameHash+1 > len(voters)/2
	if !mayHaveReceipts || a.sameInput(ctx, opponents, d.Height) > len(voters)/2 {
		a.stopAsDiverged(ctx, d)
	}
}

// sameInput counts the validators that executed, at height, the same block on the same prior state as this replica. If
// their hashes still differ from this replica's, the cause is faulty execution and not a fork: both histories have the
// same transactions. A validator of an earlier release does not report its input, and is counted.
func (a *arbiter) sameInput(ctx context.Context, validators []tx.Validator, height uint64) (count int) {
	own := a.history.inputDigest(height)
	for _, reply := range poll(ctx, servers(validators), a.asker.askFunc(ctx, question{Trace: height})) {
		earlierRelease := reply.Input == nil && reply.Missing == ""
		if earlierRelease || own != nil && bytes.Equal(reply.Input, own) {
			count++
		}
	}
	return count
}

// handOverAsDiverged transfers leadership away from this node because a majority has another history. It does nothing
// if this node is not the leader, or if no majority of other voters can take over.
func (a *arbiter) handOverAsDiverged(ctx context.Context) {
	if !a.raft.leads() {
		return
	}
	if others := a.handover.fasterMajority(ctx, math.MaxInt64, true); others != nil {
		a.handover.urgent(others, ErrDiverged.Error())
	}
}

// stopAsDiverged stops this replica with ErrDiverged. Before that, it writes a report that names the first transaction
// with a different result, and flushes the state for inspection.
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
	// Unflushed state would be lost when the process exits, and the evidence with it. A crash at this point leaves less
	// evidence, but the next start finds the difference again.
	if err := a.stores.ledger().Flush(); err != nil {
		a.cfg.Logger.Error("consensus: keep the diverged state", "error", err)
	}
	a.life.fail(fmt.Errorf("consensus: %s: %w: first at %s (%s has %s, this node has %s). Its data is kept for inspection "+
		"(\"carbonledger diverge\" names the record); to rejoin, move its state directory away and start it: it replays its log. "+
		"If it stops again, its snapshot or log differs as well: keep this directory, and make a new one (\"carbonledger init node\")",
		a.cfg.Name, ErrDiverged, text, d.Peer, d.Theirs, d.Ours))
}

// difference locates the first block at which this replica and a peer have different running hashes. It is the content
// of the file divergence-HEIGHT.json.
type difference struct {
	Height uint64 `json:"height"`
	Peer   string `json:"peer"`
	// Ours and Theirs are this replica's and the peer's running hash at Height, in hexadecimal.
	Ours   string `json:"ours"`
	Theirs string `json:"theirs"`
	// Position is the index of the first differing entry in the block's trace (its digests of writes), or -1 if it is
	// unknown. Transaction is the ID of that entry's transaction, if there is one.
	Position    int    `json:"position"`
	Transaction string `json:"transaction,omitempty"`
}

// firstDifference finds, by binary search, the lowest height at which this replica's running hash differs from the
// peer's. It returns an error unless they differ at the given height. Hashes are chained, so they match at every height
// below the first difference and at none above it.
func (a *arbiter) firstDifference(ctx context.Context, height uint64, peer string) (d difference, err error) {
	low, high := uint64(0), height
	for probe := height; low < high && probe > low; probe = low + (high-low)/2 {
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

// hashes returns this replica's and the peer's running hash at height.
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

// firstTransaction compares the local trace of the block at height (a digest of each transaction's writes) with the
// peer's. It returns the index of the first entry that differs, or -1 if none is found, and the ID of that entry's
// transaction, or "" if it has none or the ID is unknown.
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
