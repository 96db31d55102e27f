package api

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"carbonledger/tx"
)

// EachBlock calls f with the blocks from a height on, in order and each once,
// and goes on at another node where one fails. to 0 is the newest height at
// the beginning, at least MinHeight; with follow it goes on until ctx ends or
// f fails, and its error is then theirs.
func (c *Client) EachBlock(ctx context.Context, from, to uint64, follow bool, f func(*tx.BlockRecord) error) error {
	next := from
	for {
		err := c.progress(ctx, follow, func(ctx context.Context, n *node) (bool, error) {
			begin := next
			err := c.blocksOf(ctx, n, &next, &to, follow, f)
			return next > begin, err
		})
		var stop stopped
		switch {
		case errors.As(err, &stop):
			return stop.err
		case err != nil:
			return err
		case follow && (to == 0 || next <= to):
			continue
		case to == 0 && next <= c.MinHeight():
			to = c.MinHeight()
		case to == 0 || next > to:
			return nil
		}
	}
}

// stopped carries an error of the caller's own function through the retries.
type stopped struct{ err error }

func (s stopped) Error() string { return s.err.Error() }

// errMoved is a stream that broke after some blocks: the tries begin anew.
var errMoved = errors.New("api: the stream broke on its way")

// progress asks nodes for the next blocks until one answers to the end.
// Rounds without any progress are bounded where nobody follows.
func (c *Client) progress(ctx context.Context, follow bool, f func(context.Context, *node) (moved bool, err error)) error {
	rounds := 2 * queryRounds
	if follow {
		rounds = 0
	}
	for {
		broke := 0
		err := c.each(ctx, rounds, func(ctx context.Context, n *node, _ time.Duration) error {
			broke = slices.Index(c.nodes, n)
			moved, err := f(ctx, n)
			if err != nil && moved && elsewhere(err) {
				return errMoved
			}
			return err
		})
		if !errors.Is(err, errMoved) {
			return err
		}
		c.healthy.Store(int32((broke + 1) % len(c.nodes)))
	}
}

// blocksOf reads one stream of one node; next moves with every block.
func (c *Client) blocksOf(ctx context.Context, n *node, next, to *uint64, follow bool, f func(*tx.BlockRecord) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	in := &BlocksRequest{From: *next, To: *to, Follow: follow}
	ctx, err := c.sign(ctx, "Blocks", in)
	if err != nil {
		return err
	}
	stream, err := n.ledger.Blocks(c.consistency(ctx), in)
	if err != nil {
		return err
	}
	for {
		out, err := stream.Recv()
		if *next == in.From {
			header, _ := stream.Header() // its error is that of Recv
			err = c.hear(ctx, n, fullName("Blocks"), header, err)
		}
		if errors.Is(err, io.EOF) {
			if !follow && *to != 0 && *next <= *to && *next == in.From {
				return status.Errorf(codes.DataLoss, "sent no block, though there are some up to %d", *to)
			}
			return nil
		}
		if err != nil {
			return err
		}
		if out.Block.Height != *next {
			return status.Errorf(codes.DataLoss, "sent block %d in place of %d", out.Block.Height, *next)
		}
		if *to == 0 && !follow {
			*to = out.Newest
		}
		if err := f(&out.Block); err != nil {
			return stopped{err}
		}
		*next++
	}
}

// EachEvent hands over the events behind a number, each once and in order, from whichever node answers:
// those for everybody, or a party's own. It goes on with new ones, or ends with the newest.
// An empty operation in an event stands for what a later release wrote: see tx.KnownOperations.
func (c *Client) EachEvent(ctx context.Context, in *EventsRequest, f func(*Event) error) error {
	next := in.After
	err := c.progress(ctx, !in.Once, func(ctx context.Context, n *node) (bool, error) {
		before := next
		err := c.authenticated(func(authenticate credential) error {
			if !in.Once { // it would outlast a token
				authenticate = c.sign
			}
			return c.eventsOf(ctx, n, authenticate, &EventsRequest{Party: in.Party, After: next, Once: in.Once}, &next, f)
		})
		return next > before, err
	})
	var own stopped
	if errors.As(err, &own) {
		return own.err
	}
	return err
}

// eventsOf reads one stream of one node; next moves with every event.
func (c *Client) eventsOf(ctx context.Context, n *node, authenticate credential, in *EventsRequest, next *uint64, f func(*Event) error) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if in.Party != "" {
		if ctx, err = authenticate(ctx, "Events", in); err != nil {
			return err
		}
	}
	stream, err := n.ledger.Events(c.consistency(ctx), in)
	if err == nil {
		header, _ := stream.Header() // its error is that of Recv
		err = c.hear(ctx, n, fullName("Events"), header, nil)
	}
	for err == nil {
		var e *Event
		if e, err = stream.Recv(); err != nil {
			break
		}
		if e.Number <= *next || in.Party != "" && e.Number != *next+1 {
			return status.Errorf(codes.DataLoss, "sent event %d behind event %d", e.Number, *next)
		}
		if err := f(e); err != nil {
			return stopped{err}
		}
		*next = e.Number
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// GetReceipt asks for the outcome of a transaction. MoreBlocks may be shorter than MoreIds: ask again for the rest.
func (c *Client) GetReceipt(ctx context.Context, in *GetReceiptRequest) (*GetReceiptResponse, error) {
	out := &GetReceiptResponse{}
	err := c.ask(ctx, "GetReceipt", rights["GetReceipt"] != forAll, in, out, func() error {
		if out.Found && (!bytes.Equal(out.Id, in.Id) || out.Receipt != nil && !bytes.Equal(out.Receipt.Id, in.Id)) {
			return status.Errorf(codes.DataLoss, "answered with the receipt of %x in place of %x: do not trust this node", out.Id, in.Id)
		}
		if len(out.MoreBlocks) > len(in.MoreIds) {
			return status.Error(codes.DataLoss, "answered for more transactions than were asked for: do not trust this node")
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	if out.Found {
		c.saw(tx.Receipt{Height: out.Block})
	}
	for _, height := range out.MoreBlocks {
		c.saw(tx.Receipt{Height: height})
	}
	return out, nil
}

// Check says what a transaction would answer now, without effect.
func (c *Client) Check(ctx context.Context, in *CheckRequest) (*CheckResponse, error) {
	out, err := c.LedgerClient.Check(ctx, in)
	if no := rejectionOf(err); no != nil {
		return nil, fmt.Errorf("%w (%w)", no, err)
	}
	return out, err
}

// Head is how far a node is, and of which chain. It is asked without a signature, which
// would have to name the chain.
func (c *Client) Head(ctx context.Context) (*tx.Head, error) {
	out := &StatusResponse{}
	if err := c.ask(ctx, "Status", false, &StatusRequest{}, out, nil); err != nil {
		return nil, err
	}
	return &out.Head, nil
}
