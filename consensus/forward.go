package consensus

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"time"

	"carbonledger/consensus/internal/streampool"
	"carbonledger/tx"
)

// A follower forwards requests over forward streams, which stay open. The leader answers there as soon as it has
// executed a request, and the follower counts the signed hashes itself. A submit stream carries one request, and is
// answered when the leader has counted them. It serves earlier releases, and followers that lack a majority's reports.

// answerTime says when the leader hands out a request's receipts.
type answerTime int

const (
	whenAgreed answerTime = iota
	whenExecuted
)

// forward sends the same bytes to the leader. With counts, this node counts the signed hashes.
func (sb *submitter) forward(ctx context.Context, leader string, raws [][]byte, countReports bool) ([]Answer, error) {
	conn, err := sb.streamToLeader(ctx, leader, countReports)
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrNoLeader, err)
	}
	asking, cancel := sb.raft.untilReplaced(ctx, leader, sb.cfg.Timing.Lease/4) // one that handed over does answer
	defer cancel()
	keep := context.AfterFunc(asking, func() { conn.Close() })
	code, list, err := exchange(conn, raws)
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrUnknownOutcome, err)
	}
	if s, pooled := conn.(*streampool.Stream); pooled && keep() {
		sb.transport.forwardStreams.Put(s)
	}
	receipts, err := decodeAnswer(code, list, len(raws))
	if err == nil {
		receipts, err = sb.confirmReceipts(ctx, leader, raws, receipts)
	}
	if _, undisputed := sb.agreement.agreedHeight(); err == nil && !undisputed { // these are this replica's receipts
		return nil, fmt.Errorf("%w (replicas differ)", ErrUnknownOutcome)
	}
	if err != nil || !countReports {
		return receipts, err
	}
	// If the reports do not come, the next attempt lets the leader count.
	ctx, stop := context.WithTimeout(ctx, 2*sb.cfg.Timing.Lease)
	defer stop()
	if err := sb.agreement.waitAgreed(ctx, newestHeight(receipts)); err != nil {
		return nil, fmt.Errorf("%w (no majority has confirmed the block: %v)", ErrUnknownOutcome, err)
	}
	return receipts, nil
}

// checkForOlderLeader checks a request in place of a leader whose release may not. It cannot see other requests.
func (sb *submitter) checkForOlderLeader(ctx context.Context, leader string, raws [][]byte) error {
	if sb.agreement.lookUp(leader).version.Version != 1 {
		return nil
	}
	e, err := sb.admission.verify(raws)
	if err != nil {
		return nil // the leader knows better
	}
	defer sb.admission.release(e)
	if sb.membership.transactions(e.verified) == nil {
		return nil
	}
	// An approval may refer to a block that is not executed here yet.
	height := sb.agreement.lookUp(leader).latest.Height
	if err := sb.agreement.waitHeight(ctx, height); err != nil {
		return fmt.Errorf("%w (%v)", ErrNoLeader, err)
	}
	return sb.membership.check(ctx, e.verified)
}

// streamToLeader prefers an open forward stream. A leader that has fallen silent is dialled instead: if that fails,
// the caller knows that nothing was submitted.
func (sb *submitter) streamToLeader(ctx context.Context, leader string, countReports bool) (net.Conn, error) {
	serves := false
	if countReports && time.Since(sb.raft.LastContact()) < sb.cfg.Timing.Lease/2 {
		var s *streampool.Stream
		if s, serves = sb.transport.forwardStreams.Take(leader); s != nil {
			return s, nil
		}
	}
	ctx, stop := sb.raft.untilReplaced(ctx, leader, 0)
	defer stop()
	if serves {
		return sb.transport.forwardStreams.Dial(ctx, leader)
	}
	return sb.cfg.dial(ctx, leader, submitStream)
}

func exchange(conn net.Conn, raws [][]byte) (code byte, list [][]byte, err error) {
	if err := sendList(conn, raws); err != nil {
		return 0, nil, err
	}
	from := bufio.NewReader(conn)
	if code, err = from.ReadByte(); err == nil {
		list, err = readList(from)
	}
	return code, list, err
}

func newestHeight(receipts []Answer) (height uint64) {
	for i := range receipts {
		height = max(height, receipts[i].Height)
	}
	return height
}

// confirmReceipts hands on a leader's receipts only as the ledger here has them: this node's word
// is worth no less than its own. What leaves no record only says that nothing happened.
func (sb *submitter) confirmReceipts(ctx context.Context, leader string, raws [][]byte, receipts []Answer) ([]Answer, error) {
	newest := newestHeight(receipts)
	if sb.agreement.waitHeight(ctx, newest) != nil {
		return nil, fmt.Errorf("%w (%s reports height %d, which this node has not reached)", ErrUnknownOutcome, leader, newest)
	}
	v, err := sb.stores.ledger().LogView()
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrUnknownOutcome, err)
	}
	defer v.Close()
	for i := range receipts {
		id, err := tx.TransactionID(sb.cfg.Founding.Hash, raws[i])
		if err != nil {
			return nil, fmt.Errorf("%w (%v)", ErrUnknownOutcome, err)
		}
		own, recorded, err := v.ReceiptSaidAt(id, receipts[i].Index)
		if err != nil || !recorded && receipts[i].Reason == tx.Accepted {
			return nil, fmt.Errorf("%w (%s answers %s with a receipt that is not here: %v)", ErrUnknownOutcome, leader, id, err)
		}
		if recorded {
			if own.Work == 0 { // the quick look-up leaves the usage out
				own.Work, own.Stored, own.Orders = receipts[i].Work, receipts[i].Stored, receipts[i].Orders
			}
			receipts[i].Receipt = own
		}
	}
	return receipts, nil
}

// serveSubmit answers the one request of a submit stream.
func (sb *submitter) serveSubmit(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	sb.answerForwarded(ctx, conn, bufio.NewReader(conn), whenAgreed)
}

// serveForwards answers the requests of a forward stream, one at a time.
func (sb *submitter) serveForwards(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	from := bufio.NewReader(conn)
	for _, err := from.Peek(1); err == nil; {
		next := sb.answerForwarded(ctx, conn, from, whenExecuted)
		if next == nil {
			return
		}
		err = <-next
	}
}

// answerForwarded serves one request. Unless the stream has failed, it returns a channel that receives nil when the
// next request begins to arrive, or the error with which the stream ends.
func (sb *submitter) answerForwarded(ctx context.Context, conn net.Conn, from *bufio.Reader, when answerTime) <-chan error {
	var raws [][]byte
	err := sb.requests.readRequest(conn, func() (err error) {
		raws, err = readList(from)
		return err
	})
	if err != nil {
		return nil
	}
	ctx, cancel := sb.stall.untilYield(ctx)
	defer cancel()
	next := make(chan error, 1)
	go func() {
		defer cancel() // the follower hangs up when its caller gives up
		_, err := from.Peek(1)
		next <- err
	}()
	code, list := encodeAnswer(sb.submitForwarded(ctx, raws, when))
	_ = conn.SetWriteDeadline(time.Now().Add(requestTime))
	if sendList(conn, list, code) != nil {
		return nil
	}
	return next
}

func (sb *submitter) submitForwarded(ctx context.Context, raws [][]byte, when answerTime) ([]Answer, error) {
	if sb.raft.leader() != sb.cfg.Name || sb.agreement.signerDown() { // it is about to hand over
		return nil, ErrNoLeader
	}
	if full := sb.fitness.diskFull(); full != nil {
		return nil, full
	}
	return sb.submitAsLeader(ctx, raws, when)
}
