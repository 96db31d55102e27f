package api

import (
	"context"
	"errors"
	io "io"
	"time"

	"golang.org/x/sync/semaphore"
	codes "google.golang.org/grpc/codes"
	status "google.golang.org/grpc/status"

	"carbonledger/tx"
)

// maxTransactions bounds one Submit.
const maxTransactions = 20_000

// service answers the calls of gRPC; it is apart from Server so that the
// server's methods are those that its owner calls.
type service struct{ *Server }

var _ LedgerServer = service{}

func (s service) Submit(ctx context.Context, in *SubmitRequest) (*SubmitResponse, error) {
	if err := wantTransactions(in); err != nil {
		return nil, err
	}
	ctx, cancel := bounded(ctx)
	defer cancel()
	out, err := s.submitDetailed(ctx, in.Transactions)
	if err != nil {
		return nil, submitFailure(err)
	}
	s.withholdFromSenders(ctx, out.Receipts)
	return explained(out), nil
}

// detailedBackend is a Backend that knows which request booked a transaction.
type detailedBackend interface {
	SubmitDetailed(ctx context.Context, raws [][]byte) (*SubmitResponse, error)
}

func (s service) submitDetailed(ctx context.Context, raws [][]byte) (*SubmitResponse, error) {
	if b, ok := s.backend.(detailedBackend); ok {
		return b.SubmitDetailed(ctx, raws)
	}
	receipts, err := s.backend.Submit(ctx, raws)
	return &SubmitResponse{Receipts: receipts, Bookings: make([]Booking, len(receipts))}, err
}

func wantTransactions(in *SubmitRequest) error {
	switch n := len(in.Transactions); {
	case n == 0:
		return badRequest("transactions: none given")
	}
	for i, raw := range in.Transactions {
		if err := wantSize(raw); err != nil {
			return refused(err, "transaction "+decimal(i)+": "+err.Error())
		}
	}
	return nil
}

// wantSize is nil for a transaction that is not too large.
func wantSize(raw []byte) *tx.Rejection {
	if len(raw) > tx.MaxTransactionBytes {
		return &tx.Rejection{Reason: tx.TooLarge, Have: tx.MaxTransactionBytes, Want: int64(len(raw))}
	}
	return nil
}

const (
	// streamRequests of a stream, and about streamBytes, are received before the first of
	// them has its answer; then its sender waits.
	streamRequests = 64
	streamBytes    = 512 << 10
)

// submissions are the requests of a stream that have arrived.
type submissions struct {
	requests chan *SubmitRequest
	room     *semaphore.Weighted
	failed   error // of receiving; set before requests is closed
}

// receive takes requests in until the stream ends.
func (q *submissions) receive(ctx context.Context, stream Ledger_SubmitStreamServer) {
	defer close(q.requests)
	for {
		in, err := stream.Recv()
		if err == nil {
			err = q.room.Acquire(ctx, weight(in))
		}
		if err != nil {
			if !errors.Is(err, io.EOF) {
				q.failed = err
			}
			return
		}
		select {
		case q.requests <- in:
		case <-ctx.Done():
			return
		}
	}
}

func weight(in *SubmitRequest) int64 { return int64(min(in.Size(), streamBytes)) }

// gather is the first request with all that have arrived behind it.
func (q *submissions) gather(first *SubmitRequest) []*SubmitRequest {
	all := []*SubmitRequest{first}
	for {
		select {
		case in, ok := <-q.requests:
			if !ok {
				return all
			}
			all = append(all, in)
		default:
			return all
		}
	}
}

// SubmitStream answers each request in its order. What arrives while others are committed is
// submitted together, so that a stream is as fast as its sender. A refused request ends nothing.
func (s service) SubmitStream(stream Ledger_SubmitStreamServer) error {
	ctx, cancel := s.untilStop(stream.Context())
	defer cancel()
	c := callOf(ctx)
	if !s.submits.Try(c.who, 1) {
		return crowded("streams of submissions")
	}
	defer s.submits.Give(c.who, 1)
	if !c.memory.Take(ctx, c.from, streamBytes, queueTime) {
		return crowded("streams of submissions")
	}
	c.bytes = streamBytes
	q := &submissions{requests: make(chan *SubmitRequest, streamRequests), room: semaphore.NewWeighted(streamBytes)}
	go q.receive(ctx, stream)
	silence := time.NewTimer(s.cfg.SubmitSilence)
	defer silence.Stop()
	for {
		silence.Reset(s.cfg.SubmitSilence)
		select {
		case first, ok := <-q.requests:
			if !ok {
				return q.failed
			}
			if err := s.answerAll(stream, q, q.gather(first)); err != nil {
				return err
			}
		case <-silence.C:
			return overloaded("no whole request for " + s.cfg.SubmitSilence.String() + ", so that its place is free for others")
		case <-ctx.Done():
			return s.ended(stream.Context())
		}
	}
}

// answerAll submits requests that arrived together, and sends each its answer.
func (s service) answerAll(stream Ledger_SubmitStreamServer, q *submissions, all []*SubmitRequest) error {
	c := callOf(stream.Context())
	if err := c.work(stream.Context()); err != nil {
		return err
	}
	defer c.rest()
	return s.submitEach(stream.Context(), all, func(in *SubmitRequest, out *SubmitResponse) error {
		q.room.Release(weight(in))
		return stream.Send(explained(out))
	})
}

// submitEach submits requests in their order: all in one go, and where one of them is
// refused, each half for itself.
func (s service) submitEach(ctx context.Context, all []*SubmitRequest, answer func(*SubmitRequest, *SubmitResponse) error) error {
	together := &SubmitRequest{}
	var err error
	for _, in := range all {
		together.Transactions = append(together.Transactions, in.Transactions...)
		if err == nil {
			err = wantTransactions(in)
		}
	}
	var out *SubmitResponse
	if err == nil {
		out, err = s.Submit(ctx, together)
	}
	switch no := refusalOf(err); {
	case err == nil:
		receipts, bookings := out.Receipts, out.Bookings
		for _, in := range all {
			n := len(in.Transactions)
			if err := answer(in, &SubmitResponse{Receipts: receipts[:n:n], Bookings: bookings[:n:n]}); err != nil {
				return err
			}
			receipts, bookings = receipts[n:], bookings[n:]
		}
		return nil
	case len(all) > 1 && (no != nil || status.Code(err) == codes.InvalidArgument || status.Code(err) == codes.ResourceExhausted):
		half := len(all) / 2
		if err := s.submitEach(ctx, all[:half], answer); err != nil {
			return err
		}
		return s.submitEach(ctx, all[half:], answer)
	case no != nil:
		return answer(all[0], &SubmitResponse{Refused: no})
	}
	return err
}

// refusalOf is the outcome of a refused transaction, nil where an error is none.
func refusalOf(err error) *tx.Receipt {
	r := rejectionOf(err)
	if r == nil {
		return nil
	}
	return &tx.Receipt{Reason: r.Reason, Operation: r.Operation, Subject: r.Subject, Have: r.Have, Want: r.Want}
}
