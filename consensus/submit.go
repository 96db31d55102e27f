package consensus

import (
	"bufio"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"carbonledger/tx"
)

// Submit commits transactions in the given order and returns a receipt for
// each. It works on any node, and goes on through changes of leader until ctx
// is done. Its errors are a *Refused or *Later (nothing happened), ErrNoLeader,
// ErrOneSite, ErrOverloaded, ErrDiskFull and ErrStopping (nothing happened), or
// ErrUnknownOutcome. That wraps a *Later if a quota ran out partway.
func (n *Node) Submit(ctx context.Context, raws [][]byte) (_ []tx.Receipt, err error) {
	if len(raws) == 0 {
		return nil, nil
	}
	if err := errors.Join(n.over(), checkSizes(raws)); err != nil {
		return nil, err
	}
	if n.stall.yielded.Load() && !n.signerDown() {
		return nil, stalledError{}
	}
	ctx, cancel := n.untilYield(ctx)
	defer cancel()
	if !n.Leads() { // which checks it when it submits
		var large []largeTransaction
		if large, err = n.checkAhead(raws); err != nil {
			return nil, err
		}
		defer func() { n.noteRefusal(large, err) }()
	}
	unknown := false
	for {
		receipts, err := n.submitOnce(ctx, raws)
		if err == nil {
			return receipts, nil
		}
		if _, partly := err.(partlyExecuted); partly && !unknown {
			return nil, err
		}
		unknown = unknown || errors.Is(err, ErrUnknownOutcome)
		if !errors.Is(err, ErrUnknownOutcome) && !errors.Is(err, ErrNoLeader) && !errors.Is(err, ErrOneSite) && !unknown {
			return nil, err
		}
		select {
		case <-ctx.Done():
			if unknown {
				return nil, fmt.Errorf("consensus: %w (%v)", ErrUnknownOutcome, cmp.Or(n.lacksSite(), context.Cause(ctx)))
			}
			return nil, fmt.Errorf("consensus: %w", err)
		case <-n.done:
			if unknown {
				return nil, fmt.Errorf("consensus: %w: the node stopped", ErrUnknownOutcome)
			}
			return nil, ErrStopping
		case <-nextAttempt(ctx):
			// The same bytes again are always safe: the first receipt answers.
		}
	}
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

func (n *Node) submitOnce(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	if full := n.diskFull(); full != nil {
		return nil, full
	}
	if n.signerDown() {
		return nil, errSigner
	}
	switch leader := n.leader(); leader {
	case "":
		return nil, ErrNoLeader
	case n.cfg.Name:
		return n.submitHere(ctx, raws)
	default:
		if err := n.checkForOlderLeader(ctx, leader, raws); err != nil {
			return nil, err
		}
		return n.forward(ctx, leader, raws)
	}
}

// Codes of an answer to forwarded transactions.
const (
	codeReceipts = iota
	codeNoLeader
	codeOverloaded
	codeUnknown
	codeRejected
	codeDiskFull
	codeLater
	codeOneSite
	codePartlyExecuted // earlier releases read it as codeUnknown
)

// forward sends the same bytes to the leader.
func (n *Node) forward(ctx context.Context, leader string, raws [][]byte) ([]tx.Receipt, error) {
	conn, err := n.dial(ctx, leader, submitStream)
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrNoLeader, err)
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	defer n.whenReplaced(leader, func() { conn.Close() })()
	to := bufio.NewWriterSize(conn, 64<<10)
	writeList(to, raws)
	if err := to.Flush(); err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrUnknownOutcome, err)
	}
	from := bufio.NewReaderSize(conn, 64<<10)
	code, err := from.ReadByte()
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrUnknownOutcome, err)
	}
	list, err := readList(from)
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrUnknownOutcome, err)
	}
	receipts, err := decodeAnswer(code, list, len(raws))
	if err != nil {
		return nil, err
	}
	return n.confirm(ctx, leader, raws, receipts)
}

// whenReplaced calls f soon after another validator has taken a leader's place, unless it is stopped first. A leader
// that hangs never answers what was forwarded to it.
func (n *Node) whenReplaced(leader string, f func()) (stop func()) {
	ctx, cancel := context.WithCancel(n.ctx)
	late := time.AfterFunc(n.cfg.Timing.Lease, func() {
		for ; ctx.Err() == nil; pause(ctx, n.cfg.Timing.Lease/8) {
			if now := n.leader(); now != "" && now != leader {
				f()
				return
			}
		}
	})
	return func() { late.Stop(); cancel() }
}

// confirm hands on a leader's receipts only as the ledger here has them: this node's word
// is worth no less than its own. What leaves no record only says that nothing happened.
func (n *Node) confirm(ctx context.Context, leader string, raws [][]byte, receipts []tx.Receipt) ([]tx.Receipt, error) {
	newest := uint64(0)
	for i := range receipts {
		newest = max(newest, receipts[i].Height)
	}
	if n.WaitHeight(ctx, newest) != nil {
		return nil, fmt.Errorf("%w (%s reports height %d, which this node has not reached)", ErrUnknownOutcome, leader, newest)
	}
	v, err := n.Ledger().LogView()
	if err != nil {
		return nil, fmt.Errorf("%w (%v)", ErrUnknownOutcome, err)
	}
	defer v.Close()
	for i := range receipts {
		id, err := tx.TransactionID(n.cfg.Founding.Hash, raws[i])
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
			receipts[i] = own
		}
	}
	return receipts, nil
}

func decodeAnswer(code byte, list [][]byte, want int) ([]tx.Receipt, error) {
	switch {
	case code == codeReceipts && len(list) == want:
		receipts := make([]tx.Receipt, want)
		for i := range list {
			if err := receipts[i].Unmarshal(list[i]); err != nil {
				return nil, fmt.Errorf("%w (%v)", ErrUnknownOutcome, err)
			}
		}
		return receipts, nil
	case code == codeNoLeader:
		return nil, ErrNoLeader
	case code == codeDiskFull:
		// It hands over as soon as a voter can lead that has room.
		return nil, fmt.Errorf("%w (the leader's disk is nearly full)", ErrNoLeader)
	case code == codeOneSite && len(list) == 1:
		return nil, fmt.Errorf("%w%s", ErrOneSite, list[0])
	case code == codeOverloaded:
		return nil, ErrOverloaded
	case code == codeLater && len(list) == 2 && len(list[1]) == 8:
		return nil, &Later{Party: string(list[0]), After: time.Duration(binary.BigEndian.Uint64(list[1]))}
	case code == codePartlyExecuted && len(list) == 3 && len(list[1]) == 8 && len(list[2]) == 4:
		after, executed := binary.BigEndian.Uint64(list[1]), binary.BigEndian.Uint32(list[2])
		return nil, partlyExecuted{&Later{string(list[0]), time.Duration(after), int(executed)}}
	case code == codeRejected && len(list) == 1:
		var r tx.Receipt
		if err := r.Unmarshal(list[0]); err == nil && r.Reason != tx.Accepted {
			return nil, &Refused{int(r.Position), r.Rejection()}
		}
	}
	return nil, ErrUnknownOutcome
}

// serveSubmits answers requests of followers.
func (n *Node) serveSubmits(ctx context.Context, conn net.Conn) {
	defer conn.Close()
	var raws [][]byte
	err := n.readRequest(conn, func() (err error) {
		raws, err = readList(bufio.NewReaderSize(conn, 64<<10))
		return err
	})
	if err != nil {
		return
	}
	ctx, cancel := n.untilYield(ctx)
	defer cancel()
	// The other side hangs up when its caller gave up.
	go func() {
		_, _ = io.Copy(io.Discard, conn)
		cancel()
	}()
	var code byte
	var list [][]byte
	receipts, err := n.submitForOther(ctx, raws)
	var refused *Refused
	var later *Later
	switch {
	case err == nil:
		code = codeReceipts
		for i := range receipts {
			b, err := receipts[i].Marshal()
			if err != nil {
				panic(fmt.Sprintf("consensus: encode a receipt: %v", err))
			}
			list = append(list, b)
		}
	case errors.As(err, &refused):
		code = codeRejected
		r := tx.Receipt{
			Position: uint32(refused.Transaction), Reason: refused.Rejection.Reason, Operation: refused.Rejection.Operation,
			Subject: refused.Rejection.Subject, Have: refused.Rejection.Have, Want: refused.Rejection.Want,
		}
		b, err := r.Marshal()
		if err != nil {
			panic(fmt.Sprintf("consensus: encode a rejection: %v", err))
		}
		list = [][]byte{b}
	case errors.As(err, &later):
		code, list = codeLater, [][]byte{[]byte(later.Party), binary.BigEndian.AppendUint64(nil, uint64(later.After))}
		if later.executed > 0 {
			code, list = codePartlyExecuted, append(list, binary.BigEndian.AppendUint32(nil, uint32(later.executed)))
		}
	case errors.Is(err, ErrOneSite):
		code, list = codeOneSite, [][]byte{[]byte(strings.TrimPrefix(err.Error(), ErrOneSite.Error()))}
	case errors.Is(err, ErrOverloaded):
		code = codeOverloaded
	case errors.Is(err, ErrDiskFull):
		code = codeDiskFull
	case errors.Is(err, ErrNoLeader):
		code = codeNoLeader
	default:
		code = codeUnknown
	}
	_ = conn.SetWriteDeadline(time.Now().Add(requestTime))
	to := bufio.NewWriterSize(conn, 64<<10)
	_ = to.WriteByte(code)
	writeList(to, list)
	_ = to.Flush()
}

func (n *Node) submitForOther(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	if n.leader() != n.cfg.Name || n.signerDown() { // it is about to hand over
		return nil, ErrNoLeader
	}
	if full := n.diskFull(); full != nil {
		return nil, full
	}
	return n.submitHere(ctx, raws)
}

// writeList writes a count and that many pieces, each after its length. The
// first error stays in the writer until Flush.
func writeList(to *bufio.Writer, list [][]byte) {
	var n [4]byte
	binary.BigEndian.PutUint32(n[:], uint32(len(list)))
	_, _ = to.Write(n[:])
	for _, b := range list {
		binary.BigEndian.PutUint32(n[:], uint32(len(b)))
		_, _ = to.Write(n[:])
		_, _ = to.Write(b)
	}
}

var errTooMuch = errors.New("consensus: a peer's message is too large")

func readList(from *bufio.Reader) ([][]byte, error) {
	var n [4]byte
	if _, err := io.ReadFull(from, n[:]); err != nil {
		return nil, err
	}
	count, total := int(binary.BigEndian.Uint32(n[:])), 0
	if count > maxRequestBytes/8 {
		return nil, errTooMuch
	}
	list := make([][]byte, 0, min(count, 10_000))
	for range count {
		if _, err := io.ReadFull(from, n[:]); err != nil {
			return nil, err
		}
		size := int(binary.BigEndian.Uint32(n[:]))
		if total += size; size > tx.MaxTransactionBytes || total > maxRequestBytes {
			return nil, errTooMuch
		}
		b := make([]byte, size)
		if _, err := io.ReadFull(from, b); err != nil {
			return nil, err
		}
		list = append(list, b)
	}
	return list, nil
}
