package consensus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"carbonledger/tx"
)

// unavailable is an error that gives the reason why a node accepts no transactions. It matches ErrNoLeader, and
// likewise means that nothing was submitted.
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

// submit sends transactions to the leader, and retries until it has their receipts, the request is refused, or ctx
// ends. Node.Submit describes the errors.
func (sb *submitter) submit(ctx context.Context, raws [][]byte) (_ []Answer, err error) {
	if len(raws) == 0 {
		return nil, nil
	}
	if err := errors.Join(sb.life.checkSuperseded(), checkSizes(raws)); err != nil {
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
	if !sb.raft.leads() { // the leader verifies in submitAsLeader
		var large []largeTransaction
		if large, err = sb.admission.verifyBeforeForwarding(raws); err != nil {
			return nil, err
		}
		defer func() { sb.admission.noteRefusal(large, err) }()
	}
	return sb.submitWithRetries(ctx, raws)
}

// submitWithRetries repeats submitOnce through changes of leader, until the request has receipts or a final refusal,
// ctx ends, or the node stops.
func (sb *submitter) submitWithRetries(ctx context.Context, raws [][]byte) ([]Answer, error) {
	arrival := sb.stores.ledger().Head().Height
	unknown := false
	var cause unavailable // kept across attempts, because it may itself cause a change of leader
	for {
		newLeader := sb.raft.leaderChanges.next()
		receipts, err := sb.submitOnce(ctx, raws, unknown)
		if err == nil {
			for i := range receipts {
				receipts[i].correctBooking(arrival, unknown)
			}
			return receipts, nil
		}
		if _, partly := err.(partlyExecuted); partly && !unknown {
			return nil, err
		}
		errors.As(err, &cause)
		// Once an attempt may have committed, no later error may claim that nothing was submitted. Only receipts or
		// ErrUnknownOutcome can end the request then.
		unknown = unknown || errors.Is(err, ErrUnknownOutcome)
		if !errors.Is(err, ErrUnknownOutcome) && !errors.Is(err, ErrNoLeader) && !errors.Is(err, ErrOneSite) && !unknown {
			return nil, err
		}
		if !unknown && sb.agreement.removalNotice() != "" {
			return nil, errRemoved
		}
		retry := nextAttempt(ctx)
		if retry == nil {
			newLeader = nil
		}
		select {
		case <-ctx.Done():
			if unknown {
				return nil, fmt.Errorf("consensus: %w (%v)", ErrUnknownOutcome,
					cmp.Or(sb.agreement.checkSites(), sb.explainTimeout(context.Cause(ctx))))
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
			// Resubmitting is always safe: a duplicate gets its first receipt.
		}
	}
}

// explainTimeout wraps the reason for giving up on a request with what this node was waiting for: a majority, a leader,
// or the leader's reply.
func (sb *submitter) explainTimeout(reason error) error {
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

// checkSizes refuses a transaction or a request that exceeds the size limits with which the leader reads forwarded
// requests.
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

// nextAttempt returns a channel that fires when a submission should be retried, or nil if ctx's deadline is too near:
// an attempt that is cut short would turn a known outcome into an unknown one.
func nextAttempt(ctx context.Context) <-chan time.Time {
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < 2*retryAfter {
		return nil
	}
	return time.After(retryAfter)
}

// submitOnce makes one attempt to submit a request, locally if this node leads and otherwise by forwarding it. repeat
// means that an earlier attempt had an unknown outcome.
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
		return sb.submitAsLeader(ctx, raws, whenAgreed)
	default:
		if err := sb.checkForOlderLeader(ctx, leader, raws); err != nil {
			return nil, err
		}
		return sb.forward(ctx, leader, raws, !repeat && sb.agreement.majorityReachable())
	}
}

// submitAsLeader admits a request on the leader and waits for its receipts. Transactions that are already on the ledger
// get their first receipts, and the others are put into blocks.
func (sb *submitter) submitAsLeader(ctx context.Context, raws [][]byte, when answerTime) (_ []Answer, err error) {
	// The pool is shut until a new leader has executed its log. Before that, it could wrongly refuse a sender that
	// those entries create.
	if err := sb.pool.refusal(); err != nil {
		return nil, err
	}
	// Keys and protocol versions are checked at ledger time, which is still in the past.
	if sb.timekeeper.catchingUp(sb.timekeeper.now()) {
		return nil, errLedgerTime
	}
	e, err := sb.admission.verify(raws)
	if err != nil {
		return nil, err
	}
	defer func() { sb.admission.release(e); sb.admission.noteRefusal(e.large, err) }()
	if sb.membership.transactions(e.verified) != nil {
		return sb.membership.submit(ctx, e, sb.submitVerified)
	}
	return sb.submitVerified(ctx, e, when)
}

// submitVerified answers the duplicates in a request that has passed admission.verify, proposes the other transactions,
// and returns all receipts in the request's order. It runs on the leader.
func (sb *submitter) submitVerified(ctx context.Context, e *checkedRequest, when answerTime) ([]Answer, error) {
	foreseen, err := sb.admission.checkAgainstLedger(e)
	if err != nil {
		return nil, err
	}
	terms, err := sb.stores.ledger().Terms(e.verified)
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrNoLeader, err)
	}
	// A transaction that occurs twice in the request is proposed once. itemOf maps its ID to its item, and at maps each
	// item to its first index in the request.
	items := make([]item, 0, len(foreseen))
	itemOf := make(map[tx.ID]int, len(foreseen))
	var at []int
	for i, v := range e.verified {
		if first := foreseen[i].First; first != nil {
			// A receipt is final, so even that of a duplicate waits until a majority has agreed on its block.
			if sb.agreement.waitAgreed(ctx, first.Height) != nil {
				return nil, ErrUnknownOutcome
			}
		} else if _, repeated := itemOf[v.ID()]; !repeated {
			itemOf[v.ID()] = len(items)
			items = append(items, sb.admission.newItem(v, terms[i], foreseen[i].Refused != nil))
			at = append(at, i)
		}
	}
	fresh, err := sb.propose(ctx, items, when)
	if later, ok := err.(*Later); ok && len(fresh) > 0 {
		later.executed = at[len(fresh)]
		return nil, partlyExecuted{later}
	} else if refused, ok := err.(*Refused); ok {
		return nil, &Refused{at[refused.Transaction], refused.Rejection}
	} else if err != nil {
		return nil, err
	}
	receipts := make([]Answer, len(foreseen))
	for i, v := range e.verified {
		if first := foreseen[i].First; first != nil {
			receipts[i] = Answer{*first, BookingFound}
		} else if k := itemOf[v.ID()]; at[k] == i {
			receipts[i] = fresh[k]
		} else {
			receipts[i] = Answer{fresh[k].Receipt, BookingFound}
		}
	}
	return receipts, nil
}

// propose charges the transactions to their quotas, adds them to the pool and waits for their receipts. If a quota runs
// out partway, it returns a *Later together with the receipts of the transactions that were executed.
func (sb *submitter) propose(ctx context.Context, items []item, when answerTime) ([]Answer, error) {
	if len(items) == 0 {
		return nil, nil
	}
	// Without a required second site, the receipts would wait indefinitely. Refusing now keeps the outcome known.
	if lacks := sb.agreement.checkSites(); lacks != nil {
		return nil, fmt.Errorf("%w: nothing was submitted", lacks)
	}
	if err := sb.admission.reserve(items); err != nil {
		return nil, err
	}
	r, err := sb.pool.add(items)
	if err != nil {
		return nil, err
	}
	var executed <-chan []Answer
	if when == whenExecuted {
		executed = sb.pool.watch(r)
	}
	select {
	case receipts := <-executed:
		return receipts, nil
	case <-r.done:
	case <-ctx.Done():
		sb.pool.abandon(r)
	}
	switch r.err {
	case nil:
		return r.receipts, nil
	case errOverdrawn:
		// The refund may have made room, and a protective request gets its allowance when it is sent again.
		rest := items[r.answered:]
		later := sb.quotas.shortage(rest)
		if later == nil || protective(rest) {
			later = &Later{Party: rest[0].payer, After: retryAfter}
		}
		return r.receipts[:r.answered], later
	}
	return nil, r.err
}
