package api

import (
	"context"
	"errors"
	"path"
	"reflect"
	"time"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"carbonledger/internal/readwork"
)

// network is all nodes of a client as one connection: the generated code asks it.
type network struct{ *Client }

// Conn returns the nodes as one connection, for the generated clients of further services. Their queries get the
// same failover, signatures and freshness as those of the Ledger service.
func (c *Client) Conn() grpc.ClientConnInterface { return network{c} }

// Invoke asks one query, signed where not everybody may read the answer.
func (n network) Invoke(ctx context.Context, method string, in, out any, _ ...grpc.CallOption) error {
	if !readwork.WantsTotals(ctx) {
		ctx = metadata.AppendToOutgoingContext(ctx, metadataNoTotal, "true")
	}
	signed := rights[path.Base(method)] != forAll
	err := n.ask(ctx, method, signed, in.(gogoproto.Message), out, nil)
	request, paged := in.(ListRequest)
	response, listed := out.(listResponse)
	if err != nil || !paged || !listed {
		return err
	}
	return fillPage(ctx, request, response, func(ctx context.Context, in ListRequest, out any) error {
		return n.ask(ctx, method, signed, in, out, nil)
	})
}

// NewStream is not for streams: each has its own way of going on at another node.
func (network) NewStream(context.Context, *grpc.StreamDesc, string, ...grpc.CallOption) (grpc.ClientStream, error) {
	return nil, errors.New("api: a client has no such stream: use EachBlock")
}

// SubmitStream opens a stream of submissions to the node that answered last. What has no
// answer when it ends is submitted again, by Submit or over another one.
func (c *Client) SubmitStream(ctx context.Context, o ...grpc.CallOption) (Ledger_SubmitStreamClient, error) {
	return c.nodes[c.healthy.Load()].ledger.SubmitStream(ctx, o...)
}

// slow are the methods that read the whole ledger.
var slow = map[string]bool{"CheckConservation": true, "ListRisks": true}

// ask is each for one query. right judges an answer, if it is given: another node is asked
// for a better one.
func (c *Client) ask(ctx context.Context, method string, signed bool, in gogoproto.Message, out any, right func() error) error {
	in, method = c.floored(in), fullName(method)
	limit := patience
	if slow[path.Base(method)] {
		limit = slowTry
	}
	ctx, cancel := patient(ctx, limit)
	defer cancel()
	var current *node // found after a stale answer; it is tried before stale data is accepted
	probed, skipped := false, 0
	return c.each(c.consistency(ctx), queryRounds, func(ctx context.Context, n *node, limit time.Duration) error {
		if current != nil && n != current && skipped < len(c.nodes) {
			skipped++
			return errCurrentElsewhere
		}
		current = nil
		if slow[path.Base(method)] {
			limit = slowTry
		}
		var header, trailer metadata.MD
		err := c.authenticated(func(authenticate credential) (err error) {
			try := ctx
			if signed { // before the attempt's time begins: a device may wait for a touch
				if try, err = authenticate(ctx, method, in); err != nil {
					return err
				}
			}
			try, cancel := context.WithTimeout(try, limit)
			defer cancel()
			err = n.conn.Invoke(try, method, in, out, grpc.Header(&header), grpc.Trailer(&trailer))
			keepConfirmation(ctx, trailer)
			if err == nil && right != nil {
				err = right()
			}
			return c.aged(try, n, withStanding(trailer, header, out), err)
		})
		var refounded *RefoundedError
		if errors.As(err, &refounded) {
			return err // reported only once, so nothing may replace it
		}
		stale := len(header.Get(metadataProblem)) > 0 && needsCurrent(method) && c.allowsStale(ctx)
		if s, ok := out.(*StatusResponse); ok && err == nil {
			stale = !s.Serving
		}
		if stale && !probed {
			probed = true
			if current = c.currentNode(ctx, n); current != nil {
				return errCurrentElsewhere
			}
		}
		return c.hear(ctx, n, method, header, err)
	})
}

var errCurrentElsewhere = status.Error(codes.Unavailable, "another node is current")

// floored is a query with min_height filled in where the caller left it open: one reads what
// one wrote.
func (c *Client) floored(in gogoproto.Message) gogoproto.Message {
	asked := reflect.ValueOf(in).Elem()
	field, has := asked.Type().FieldByName("MinHeight")
	if !has || asked.FieldByIndex(field.Index).Uint() != 0 {
		return in
	}
	filled := reflect.New(asked.Type())
	filled.Elem().Set(asked) // the caller's own stays as it is
	filled.Elem().FieldByIndex(field.Index).SetUint(c.MinHeight())
	return filled.Interface().(gogoproto.Message)
}
