package keeper

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/paging"
	"carbonledger/internal/envelope"
	"carbonledger/internal/voterchain"
	"carbonledger/node/api"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"golang.org/x/sync/errgroup"
)

const (
	// turnTime bounds a turn, and so the time from signing a confirmation to the last attempt to reveal.
	turnTime    = time.Duration(envelope.Margin/4) * time.Millisecond
	longestRest = 30 * time.Second
	maxSessions = 200 // in the ledger's schedule
)

type keeper struct {
	party, instance string
	key             tx.PrivateKey
	secret          []byte
	replace         bool
	network         tx.Founding
	policy          atomic.Pointer[proof.Policy]
	nodes           []*node
	log             *slog.Logger
	// replaced has the slots whose keys this instance has set, or was too late to set. It does not try them again, or
	// two instances would take turns.
	replaced sync.Map
}

// node is a validator. Each has its own turns, so that none can hide a session.
type node struct {
	*api.Client
	address      string
	backoff      time.Duration
	due, checked time.Time
}

func (k *keeper) run(ctx context.Context) {
	for i := 0; ctx.Err() == nil; i++ {
		if n := k.nodes[i%len(k.nodes)]; time.Now().After(n.due) {
			k.turn(ctx, n)
		}
		time.Sleep(time.Second / 2)
	}
}

func (k *keeper) turn(ctx context.Context, n *node) {
	// The context's timer is monotonic. Its deadline, which each attempt checks, is wall time and so counts a suspension.
	ctx, cancel := context.WithDeadline(ctx, time.Now().Add(turnTime).Round(0))
	context.AfterFunc(ctx, cancel) // not on return: a key may still be on its way to other validators
	pending, err := k.serve(ctx, n)
	if err = errors.Join(err, k.check(ctx, n)); err != nil {
		k.log.Warn("keeper's turn failed", "node", n.address, "error", err)
		n.backoff = min(2*n.backoff+time.Second, longestRest)
	} else {
		lastSuccess.WithLabelValues(n.address).SetToCurrentTime()
		n.backoff = 0
	}
	// The rest also follows a reported success, so that invented sessions cannot use up the party's quota.
	n.due = time.Now().Add(max(n.backoff, longestRest*time.Duration(pending)/maxSessions))
}

// serve acts on the sessions that a validator lists, and returns how many awaited this keeper.
func (k *keeper) serve(ctx context.Context, n *node) (int, error) {
	sessions, err := n.sessions(ctx, true)
	var unpublished, mismatched, unrevealed int
	var work errgroup.Group
	work.SetLimit(16)
	for _, s := range sessions[:min(len(sessions), maxSessions)] {
		own := s.Seal.Keeper(k.party)
		if own == nil {
			continue
		}
		slot := s.SlotID(k.network.Hash, s.Seal)
		public, private := envelope.SlotKeys(k.secret, slot, k.party)
		_, replaced := k.replaced.Load(string(slot))
		switch {
		case len(own.PublicKey) == 0, k.replace && !replaced && !bytes.Equal(own.PublicKey, public):
			unpublished++
			work.Go(func() error {
				return k.publish(ctx, n, &tx.PublishSlotKey{Session: s.Session, Slot: slot, PublicKey: public})
			})
		case !bytes.Equal(own.PublicKey, public):
			mismatched++
			err = fmt.Errorf("%s has the key of another secret: restore that secret or, before the slot begins, "+
				"stop all other instances and restart with --replace-keys", s.Session)
		case s.Seal.KeysDue != 0 && len(own.PrivateKey) == 0:
			unrevealed++
			work.Go(func() error { return k.reveal(ctx, n, &s, slot, private) })
		}
	}
	for state, count := range map[string]int{"unpublished": unpublished, "mismatched": mismatched, "unrevealed": unrevealed} {
		sessionCount.WithLabelValues(n.address, state).Set(float64(count))
	}
	return unpublished + unrevealed, errors.Join(err, work.Wait())
}

func (n *node) sessions(ctx context.Context, upcoming bool) ([]tx.BiddingSession, error) {
	list := marketdata.NewMarketDataClient(n.Conn()).ListSessions
	return paging.List(ctx, list, &marketdata.ListSessionsRequest{Upcoming: upcoming}, (*marketdata.ListSessionsResponse).GetSessions)
}

func (k *keeper) publish(ctx context.Context, n *node, op *tx.PublishSlotKey) error {
	err := k.sendKey(ctx, n, op.Session, "key published", tx.Operation{Operation: &tx.Operation_PublishSlotKey{PublishSlotKey: op}})
	if no, refused := errors.AsType[*tx.Rejection](err); k.replace && (err == nil || refused && no.Reason == tx.WrongSlotStage) {
		k.replaced.Store(string(op.Slot), true)
	}
	return err
}

func (k *keeper) reveal(ctx context.Context, n *node, s *tx.BiddingSession, slot, private []byte) error {
	if end := s.Day.At(s.Until); !k.network.ScriptClock && tx.Instant(time.Now().UnixMilli()) < end {
		return fmt.Errorf("by this machine's clock, the slot of %s has not ended: compare the clocks", s.Session)
	}
	proven, err := k.book(ctx, n, k.confirmation(s.Session, slot))
	switch {
	case err != nil:
		return fmt.Errorf("confirm the end of %s: %w", s.Session, err)
	case proven.Checkpoint.Origin != voterchain.Origin(k.network.LogOrigin, int(s.Seal.Recovery)):
		return fmt.Errorf("the slot of %s is not of the log %s: do not trust this validator", s.Session, proven.Checkpoint.Origin)
	case proven.Record.Receipt.Reason == tx.SessionConcluded: // another instance came first
		return nil
	case proven.Record.Receipt.Reason != tx.Accepted:
		return proven.Record.Receipt.Rejection()
	}
	op := &tx.RevealSlotKey{Session: s.Session, Slot: slot, PrivateKey: private}
	return k.sendKey(ctx, n, s.Session, "key revealed", tx.Operation{Operation: &tx.Operation_RevealSlotKey{RevealSlotKey: op}})
}

// book submits a transaction, and returns its outcome as a majority has cosigned it.
func (k *keeper) book(ctx context.Context, n *node, body *tx.Body) (*proof.Proven, error) {
	raw, err := tx.NewTransaction(k.network.Hash, body, k.key)
	if err != nil {
		return nil, err
	}
	for _, other := range k.nodes { // so that n cannot withhold it
		go func() { _, _ = other.Submit(ctx, [][]byte{raw}) }()
	}
	answers, err := n.Submit(ctx, [][]byte{raw})
	if err != nil {
		return nil, err
	}
	out, err := n.GetProof(ctx, &api.GetProofRequest{Id: answers[0].Id}) // Submit has checked the id
	if err != nil {
		return nil, err
	}
	receipt, err := proof.ParseReceipt(out.Receipt)
	if err != nil {
		return nil, err
	}
	policy := k.policy.Load()
	proven, err := receipt.Verify(policy)
	if err != nil {
		return nil, err
	}
	if !bytes.Equal(proven.Record.Receipt.GetId(), answers[0].Id) {
		return nil, errors.New("the proof is of another transaction: do not trust this validator")
	}
	updated, err := policy.Updated(receipt.Checkpoint) // replaced validators no longer count
	k.policy.CompareAndSwap(policy, cmp.Or(updated, policy))
	return proven, err
}

func (k *keeper) sendKey(ctx context.Context, n *node, session, what string, op tx.Operation) error {
	proven, err := k.book(ctx, n, k.body(op))
	if err != nil {
		return fmt.Errorf("send a key of %s: %w", session, err)
	}
	switch r := proven.Record.Receipt; r.Reason {
	case tx.Accepted:
		k.log.Info(what, "session", session)
	case tx.NothingChanged, tx.SessionConcluded: // another instance came first
	default:
		return r.Rejection()
	}
	return nil
}

func (k *keeper) body(op tx.Operation) *tx.Body {
	return &tx.Body{ChainId: k.network.ChainID, Party: k.party, Reference: rand.Text(), Operations: []tx.Operation{op}}
}

func (k *keeper) confirmation(session string, slot []byte) *tx.Body {
	return k.body(tx.Operation{Operation: &tx.Operation_ConfirmSlotEnd{ConfirmSlotEnd: &tx.ConfirmSlotEnd{Session: session, Slot: slot}}})
}
