package api

import (
	"context"
	"fmt"
	"path"
	"runtime"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"carbonledger/internal/allowance"
	"carbonledger/internal/readwork"
)

// Reads, streams and dry runs are charged to their caller by work: see docs/adr/049-bounded-queries.md.

// readAllowance is about half a core for each caller.
var readAllowance = allowance.Limit{Amount: int64(10_000_000 * readwork.Unit), Period: 20 * time.Second}

const (
	// longestDelay is how long a request waits for its caller's allowance. One that would wait longer is refused.
	longestDelay = time.Second
	// priceView is opening a view, and the fixed costs of a request.
	priceView = 50 * readwork.Unit
	// metadataNoTotal spares a node the counting of a list. The public site sends it.
	metadataNoTotal = "carbonledger-no-total"
)

// readLimits is what a server keeps to share the work of reading.
type readLimits struct {
	limit   allowance.Limit
	used    allowance.Buckets[holder]
	cursors *readwork.Cursors
	// dryRuns and longQueries each have a turn for every fourth core, and at least one.
	dryRuns, longQueries *budget
	// delayed are the requests that wait for an allowance or a turn.
	delayed *budget
}

func newReadLimits(maxConcurrent int) (*readLimits, error) {
	cursors, err := readwork.NewCursors()
	turns := runtime.GOMAXPROCS(0) / 4
	return &readLimits{
		limit: readAllowance, cursors: cursors,
		dryRuns: newBudget(turns), longQueries: newBudget(turns), delayed: newBudget(maxConcurrent),
	}, err
}

// payer returns who pays for the call's next read, and how long that has to wait. A party that has used its allowance
// falls back on its address's, so that the thief of one key cannot stop the party's other readers.
func (c *call) payer() (holder, time.Duration) {
	l := c.reading
	wait := l.used.Wait(c.who, 0, l.limit)
	if wait > 0 {
		if other := l.used.Wait(c.from, 0, l.limit); other < wait {
			return c.from, other
		}
	}
	return c.who, wait
}

func (c *call) charge(payer holder, m *readwork.Meter) {
	c.reading.used.Charge(payer, int64(m.Used()), c.reading.limit)
}

func (c *call) newMeter(limit readwork.Work, json bool) *readwork.Meter {
	m := &readwork.Meter{Page: readwork.PublicPage, Limit: limit, JSON: json, Cursors: c.reading.cursors}
	if c.known {
		m.Page = readwork.SignedPage
	}
	return m
}

// countWork makes a view count for the request, if the backend's views can.
func countWork(ctx context.Context, v View) {
	m := readwork.FromContext(ctx)
	m.Add(priceView)
	if counting, ok := v.(interface{ CountWork(*readwork.Meter) }); ok {
		counting.CountWork(m)
	}
}

// meterUnary runs a read within a limit of work. Its cost is not known in advance, so a read that is cut off starts
// again with a higher limit, once it has waited for what that needs. Nothing waits while it holds a view or a lock.
func (s *Server) meterUnary(ctx context.Context, in any, info *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
	if _, submits := in.(*SubmitRequest); submits || !ours(info.FullMethod) {
		return next(ctx, in)
	}
	c := callOf(ctx)
	h, overHTTP := grpc.ServerTransportStreamFromContext(ctx).(*heard)
	var out any
	var err error
	within := func(limit readwork.Work) bool {
		payer, wait := c.payer()
		m := c.newMeter(limit, overHTTP && h.encode != nil)
		m.NoTotal = len(metadata.ValueFromIncomingContext(ctx, metadataNoTotal)) > 0
		out, err = next(readwork.NewContext(ctx, m), in)
		if wait == 0 || limit > readwork.Small { // what is never refused must not pile up debt
			c.charge(payer, m)
		}
		return !m.Exceeded()
	}
	_, dryRun := in.(interface{ GetTransaction() []byte })
	dryRun = dryRun || path.Base(info.FullMethod) == "Preview"
	if _, wait := c.payer(); wait > 0 || dryRun {
		if within(readwork.Small) {
			return out, err
		}
		if err := c.awaitAllowance(ctx); err != nil {
			return nil, err
		}
	}
	turns, what, limit := s.reading.longQueries, "long queries", readwork.PublicQuery
	if dryRun {
		turns, what = s.reading.dryRuns, "dry runs"
	} else if within(readwork.Long) {
		return out, err
	}
	if c.known {
		limit = readwork.SignedQuery
	}
	defer c.endTurn()
	if err := c.awaitTurn(ctx, turns, what); err != nil {
		return nil, err
	}
	if within(limit) {
		return out, err
	}
	return nil, failure{code: codes.FailedPrecondition, reason: reasonQueryTooLarge, text: fmt.Sprintf(
		"this query needs more than the %d units of work that one request may use: "+
			"ask for less, or compute it from the lists or an audit's export", limit/readwork.Unit)}.err()
}

func (c *call) awaitAllowance(ctx context.Context) error {
	_, wait := c.payer()
	if wait == 0 || wait > longestDelay {
		return overdrawn(wait)
	}
	return c.delay(ctx, func() error { return c.sleep(ctx, wait) })
}

func (c *call) awaitTurn(ctx context.Context, turns *budget, what string) error {
	return c.delay(ctx, func() error {
		if !turns.Take(ctx, c.who, 1, queueTime) {
			return c.endedOr(ctx, crowded(what))
		}
		c.turn = turns
		_, wait := c.payer() // the caller's requests ahead of this one may have used the allowance
		return overdrawn(wait)
	})
}

// endTurn gives back the call's turn, if it has one.
func (c *call) endTurn() {
	if c != nil && c.turn != nil {
		c.turn.Give(c.who, 1)
		c.turn = nil
	}
}

// delay waits without a place among the requests in progress, which the caller's submissions need too.
func (c *call) delay(ctx context.Context, wait func() error) error {
	if !c.reading.delayed.Try(c.who, 1) {
		return crowded("expensive reads")
	}
	defer c.reading.delayed.Give(c.who, 1)
	c.rest()
	if err := wait(); err != nil {
		return err
	}
	return c.work(ctx)
}

func (c *call) sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
	case <-c.stopping.Done():
	}
	return c.ended(ctx)
}

// overdrawn refuses a caller that would have to wait longer than longestDelay.
func overdrawn(wait time.Duration) error {
	if wait <= longestDelay {
		return nil
	}
	wait = wait.Truncate(time.Second) + time.Second // an exact time would show the work done on hidden records
	return failure{
		code: codes.ResourceExhausted, reason: reasonOverloaded, retry: wait, metadata: map[string]string{"allowance": "reads"},
		text: fmt.Sprintf("your reads and dry runs have used their allowance of work: retry in %s, or use another node", wait),
	}.err()
}

// IsReadAllowanceUsedUp reports whether a node refused a query or dry run because the caller has read too much. That is
// independent of the party's quota for transactions.
func IsReadAllowanceUsedUp(err error) bool { return infoOf(err).GetMetadata()["allowance"] == "reads" }

// replay paces a stream, which is read and sent in chunks.
type replay struct {
	call *call
	// sse is set for server-sent events.
	sse bool
	// meter counts the current chunk, for which payer pays.
	meter *readwork.Meter
	payer holder
}

// priceSend and priceSendSSE are writing one message to a stream.
const priceSend, priceSendSSE = 4 * readwork.Unit, 15 * readwork.Unit

// newReplay starts the count. The caller defers settle.
func newReplay(ctx context.Context) *replay {
	c := callOf(ctx)
	_, sse := grpc.ServerTransportStreamFromContext(ctx).(*heard)
	return &replay{call: c, sse: sse}
}

// nextChunk waits for the caller's allowance, and returns the context in which to read. A stream that has begun is
// slowed down, but never refused.
func (r *replay) nextChunk(ctx context.Context) (_ context.Context, err error) {
	first := r.meter == nil
	r.settle()
	payer, wait := r.call.payer()
	if first {
		err = overdrawn(wait)
	}
	if err == nil && wait > 0 {
		err = r.call.sleep(ctx, wait)
	}
	r.payer, r.meter = payer, r.call.newMeter(0, r.sse)
	return readwork.NewContext(ctx, r.meter), err
}

// sent counts a message.
func (r *replay) sent(bytes int) {
	if r.meter.AddItem(bytes); r.sse {
		r.meter.Add(priceSendSSE)
	} else {
		r.meter.Add(priceSend)
	}
}

// settle charges the current chunk.
func (r *replay) settle() {
	r.call.charge(r.payer, r.meter)
}
