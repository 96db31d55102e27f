package api

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"carbonledger/tx"
)

// submit sends one request until ctx ends. The merged request of several callers goes to each node at most once.
func (c *Client) submit(ctx context.Context, raws [][]byte, callers []*queued) ([]Answer, error) {
	rounds := min(len(callers), 1)
	in := &SubmitRequest{Transactions: raws}
	var out *SubmitResponse
	unknown := false
	err := c.each(ctx, rounds, func(ctx context.Context, n *node, limit time.Duration) error {
		if slices.ContainsFunc(callers, (*queued).left) {
			return errCallerLeft
		}
		try, cancel := context.WithTimeout(ctx, limit)
		defer cancel()
		var reached peer.Peer
		var began, trailer metadata.MD // began: of an answer: whatever it is, the node went to work
		var err error
		out, err = n.ledger.Submit(try, in, grpc.Peer(&reached), grpc.Header(&began), grpc.Trailer(&trailer))
		err = c.aged(try, n, trailer, err)
		if err == nil {
			err = c.fits(raws, out.Receipts)
		}
		if err == nil && slices.ContainsFunc(out.Receipts, cameTooEarly) {
			// The others may have been recorded. Sent again, they get the same receipts.
			unknown = unknown || slices.ContainsFunc(out.Receipts, func(r tx.Receipt) bool { return !cameTooEarly(r) })
			return status.Error(codes.Unavailable, tx.LedgerTimeBehind.Text())
		}
		if executed := infoOf(err).GetMetadata()[metadataExecuted]; executed != "" && callers != nil && !unknown {
			if count, malformed := strconv.Atoi(executed); malformed == nil {
				unknown = true
				return stoppedAt(count)
			}
		}
		unknown = unknown || err != nil && reached.Addr != nil && (mayHaveActed(err) || len(began) > 0)
		return err
	})
	switch {
	case err == nil:
		c.saw(out.Receipts...)
		answers := make([]Answer, len(out.Receipts))
		for i := range answers {
			answers[i] = Answer{Receipt: out.Receipts[i], Retried: unknown}
			if i < len(out.Bookings) {
				answers[i].reported = out.Bookings[i]
			}
		}
		return answers, nil
	case unknown:
		return nil, unknownOutcome{err}
	}
	if r := rejectionOf(err); r != nil {
		return nil, &notAdmitted{r, err}
	}
	if status.Code(err) == codes.ResourceExhausted && infoOf(err) == nil {
		return nil, fmt.Errorf("%w: send fewer transactions in one request (%w)", ErrWithoutEffect, err)
	}
	return nil, fmt.Errorf("%w (%w)", ErrWithoutEffect, err)
}

// unknownOutcome is ErrUnknownOutcome with the error of the last attempt.
type unknownOutcome struct{ last error }

func (u unknownOutcome) Unwrap() []error { return []error{ErrUnknownOutcome, u.last} }

func (u unknownOutcome) Error() string {
	switch text := u.last.Error(); {
	case strings.Contains(text, ErrUnknownOutcome.Error()):
		return text
	case infoOf(u.last).GetReason() == reasonNotDone:
		return fmt.Sprintf("%v (an earlier attempt may have taken effect; only the last one is known to have failed: %s)", ErrUnknownOutcome, text)
	default:
		return fmt.Sprintf("%v (%s)", ErrUnknownOutcome, text)
	}
}

// cameTooEarly reports whether a transaction met a block of the catch-up after an outage, which left no record of it.
func cameTooEarly(r tx.Receipt) bool { return r.Reason == tx.LedgerTimeBehind }

// fits refuses receipts that are not of these transactions.
func (c *Client) fits(raws [][]byte, receipts []tx.Receipt) error {
	if len(receipts) != len(raws) {
		return status.Errorf(codes.DataLoss, "answered %d transactions with %d receipts", len(raws), len(receipts))
	}
	domain := c.domain.Load()
	if domain == nil {
		return nil
	}
	for i, raw := range raws {
		id, err := tx.TransactionID(*domain, raw)
		if err != nil {
			return status.Errorf(codes.DataLoss, "returned a receipt for transaction %d, which is malformed: %v", i, err)
		}
		if !bytes.Equal(receipts[i].Id, id[:]) {
			return status.Errorf(codes.DataLoss, "answered transaction %s with the receipt of %x: do not trust this node", id, receipts[i].Id)
		}
	}
	return nil
}

// mayHaveActed reports whether a node that failed like this may have handed
// the transactions to a leader.
func mayHaveActed(err error) bool {
	switch status.Code(err) {
	case codes.InvalidArgument, codes.Unimplemented, codes.ResourceExhausted, codes.Unauthenticated, codes.PermissionDenied:
		return false
	case codes.Unavailable:
		info := infoOf(err)
		return info == nil || info.Reason != reasonNotDone && info.Reason != reasonStopping
	}
	return true
}
