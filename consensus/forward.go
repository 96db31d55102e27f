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

// A follower forwards requests over forward streams, which stay open. The leader replies there as soon as it has
// executed a request, and the follower itself waits for a majority's attestations. A submit stream carries one request,
// and the leader replies only once it has those attestations. It serves earlier releases, and followers that lack a
// majority's reports. See ADR 071.

// answerTime selects when the leader returns a request's receipts.
type answerTime int

const (
	// whenAgreed returns receipts once a majority has attested to their block, which makes them final.
	whenAgreed answerTime = iota
	// whenExecuted returns receipts once the leader has executed their block. The follower that forwarded the request
	// must then wait for a majority's attestations.
	whenExecuted
)

// forward sends a request to the leader, and returns its receipts as the local ledger has them. If countReports is set,
// this node waits for a majority's attestations itself. Otherwise the leader does so before it replies.
func (sb *submitter) forward(ctx context.Context, leader string, raws [][]byte, countReports bool) ([]Answer, error) {
	conn, err := sb.streamToLeader(ctx, leader, countReports)
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrNoLeader, err)
	}
	// The grace period is for a leader that has handed over, which still replies.
	asking, cancel := sb.raft.untilReplaced(ctx, leader, sb.cfg.Timing.Lease/4)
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
	// The receipts come from the local ledger, which cannot be relied on during a dispute.
	if _, undisputed := sb.agreement.agreedHeight(); err == nil && !undisputed {
		return nil, fmt.Errorf("%w (replicas differ)", ErrUnknownOutcome)
	}
	if err != nil || !countReports {
		return receipts, err
	}
	// If the reports do not arrive in time, the next attempt leaves the counting to the leader.
	ctx, stop := context.WithTimeout(ctx, 2*sb.cfg.Timing.Lease)
	defer stop()
	if err := sb.agreement.waitAgreed(ctx, newestHeight(receipts)); err != nil {
		return nil, fmt.Errorf("%w (no majority has confirmed the block: %v)", ErrUnknownOutcome, err)
	}
	return receipts, nil
}

// checkForOlderLeader runs the safety check for membership changes on behalf of a leader that knows only protocol
// version 1, whose release may lack the check. Unlike a leader, it cannot see concurrent requests.
func (sb *submitter) checkForOlderLeader(ctx context.Context, leader string, raws [][]byte) error {
	if sb.agreement.lookUp(leader).version.Version != 1 {
		return nil
	}
	e, err := sb.admission.verify(raws)
	if err != nil {
		return nil // left to the leader, whose ledger may be newer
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

// streamToLeader returns a stream for one request: a forward stream if countReports is set and the leader serves them,
// otherwise a submit stream. It reuses no open stream to a leader that has been silent for half a lease, because a
// failed dial proves that nothing was submitted, and a failed write does not.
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

// exchange sends a request's transactions over conn, and reads the code and the list of the leader's reply.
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

// confirmReceipts replaces the leader's receipts with those of the local ledger, once it has executed their blocks, so
// that a Byzantine leader cannot pass a false receipt through this node. A rejection without a record is kept as it is:
// it claims only that nothing happened.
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
			if own.Work == 0 { // a look-up by index omits the usage figures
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

// submitForwarded submits a request that a follower has forwarded. It never forwards it again: if this node does not
// lead, it returns ErrNoLeader.
func (sb *submitter) submitForwarded(ctx context.Context, raws [][]byte, when answerTime) ([]Answer, error) {
	if sb.raft.leader() != sb.cfg.Name || sb.agreement.signerDown() { // without a signer, it is about to hand over
		return nil, ErrNoLeader
	}
	if full := sb.fitness.diskFull(); full != nil {
		return nil, full
	}
	return sb.submitAsLeader(ctx, raws, when)
}
