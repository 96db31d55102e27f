package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"carbonledger/tx"
)

// unavailable is a cause for which a node takes no transactions. Like ErrNoLeader, it means that nothing happened.
type unavailable string

func (u unavailable) Error() string      { return string(u) }
func (unavailable) Is(target error) bool { return target == ErrNoLeader }

const (
	errStalled    = unavailable("this node is stalled: use another one")
	errRemoved    = unavailable("this validator was removed from the network: use the address of another one")
	errLedgerTime = unavailable("ledger time is catching up after an outage: try again")
)

// submitter takes a request to the leader's pool, directly or over a stream, and retries until it has final receipts.
type submitter struct {
	cfg        *Config
	life       *lifecycle
	stall      *stall
	raft       *raftHandle
	stores     *stores
	validators *validatorSet
	requests   *requestReader
	quotas     *quotas
	pool       *pool
	agreement  *agreement
	timekeeper *timekeeper
	fitness    *fitness
	transport  *transport
	admission  *admission
	membership *membership
}

// submit implements Node.SubmitDetailed.
func (sb *submitter) submit(ctx context.Context, raws [][]byte) (_ []Answer, err error) {
	if len(raws) == 0 {
		return nil, nil
	}
	if err := errors.Join(sb.life.over(), checkSizes(raws)); err != nil {
		return nil, err
	}
	if sb.stall.yielded.Load() && !sb.agreement.signerDown() {
		return nil, errStalled
	}
	if sb.validators.delisted.Load() {
		return nil, errRemoved
	}
	ctx, cancel := sb.stall.untilYield(ctx)
	defer cancel()
	if !sb.raft.leads() { // which checks it when it submits
		var large []largeTransaction
		if large, err = sb.admission.checkAhead(raws); err != nil {
			return nil, err
		}
		defer func() { sb.admission.noteRefusal(large, err) }()
	}
	arrival, unknown := sb.stores.ledger().Head().Height, false
	var cause unavailable // it outlasts the changes of leader that it brings about
	for {
		newLeader := sb.raft.leaderChanges.next()
		receipts, err := sb.submitOnce(ctx, raws, unknown)
		if err == nil {
			for i := range receipts {
				receipts[i].settle(arrival, unknown)
			}
			return receipts, nil
		}
		if _, partly := err.(partlyExecuted); partly && !unknown {
			return nil, err
		}
		errors.As(err, &cause)
		unknown = unknown || errors.Is(err, ErrUnknownOutcome)
		if !errors.Is(err, ErrUnknownOutcome) && !errors.Is(err, ErrNoLeader) && !errors.Is(err, ErrOneSite) && !unknown {
			return nil, err
		}
		if !unknown && sb.agreement.removal() != "" {
			return nil, errRemoved
		}
		retry := nextAttempt(ctx)
		if retry == nil {
			newLeader = nil
		}
		select {
		case <-ctx.Done():
			if unknown {
				return nil, fmt.Errorf("consensus: %w (%v)", ErrUnknownOutcome, cmp.Or(sb.agreement.lacksSite(), sb.unanswered(context.Cause(ctx))))
			}
			if cause != "" {
				err = cause
			} else if err == ErrNoLeader && !sb.agreement.majorityAgrees(func(*peer) bool { return true }) {
				err = fmt.Errorf("no majority of voters is reachable: %w", err)
			}
			return nil, fmt.Errorf("consensus: %w", err)
		case <-sb.life.done:
			if unknown {
				return nil, fmt.Errorf("consensus: %w: the node stopped", ErrUnknownOutcome)
			}
			return nil, ErrStopping
		case <-newLeader:
		case <-retry:
			// The same bytes again are always safe: the first receipt answers.
		}
	}
}

// unanswered adds to the reason for giving up what this node was waiting for.
func (sb *submitter) unanswered(reason error) error {
	switch leader := sb.raft.leader(); {
	case !sb.agreement.majorityReachable():
		return fmt.Errorf("no majority of voters is reachable: %w", reason)
	case leader == "":
		return fmt.Errorf("no leader is known: %w", reason)
	case leader != sb.cfg.Name:
		return fmt.Errorf("no receipt through the leader %s: %w", leader, reason)
	}
	return reason
}

// checkSizes refuses what the leader would not read.
func checkSizes(raws [][]byte) error {
	total := 0
	for i, raw := range raws {
		if len(raw) > tx.MaxTransactionBytes {
			return &Refused{i, &tx.Rejection{Reason: tx.TooLarge, Have: tx.MaxTransactionBytes, Want: int64(len(raw))}}
		}
		total += len(raw)
	}
	if total > maxRequestBytes || len(raws) > maxRequestBytes/8 {
		return fmt.Errorf("%w: %d transactions of %d MiB in one request: send fewer", ErrOverloaded, len(raws), total>>20)
	}
	return nil
}

const retryAfter = 25 * time.Millisecond

// nextAttempt does not fire just before the deadline: an attempt that is cut short would make a known outcome unknown.
func nextAttempt(ctx context.Context) <-chan time.Time {
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < 2*retryAfter {
		return nil
	}
	return time.After(retryAfter)
}

func (sb *submitter) submitOnce(ctx context.Context, raws [][]byte, repeat bool) ([]Answer, error) {
	if full := sb.fitness.diskFull(); full != nil {
		return nil, full
	}
	if sb.agreement.signerDown() {
		return nil, errSigner
	}
	switch leader := sb.raft.leader(); leader {
	case "":
		return nil, ErrNoLeader
	case sb.cfg.Name:
		return sb.submitHere(ctx, raws, whenAgreed)
	default:
		if err := sb.checkForOlderLeader(ctx, leader, raws); err != nil {
			return nil, err
		}
		return sb.forward(ctx, leader, raws, !repeat && sb.agreement.majorityReachable())
	}
}
