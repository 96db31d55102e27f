package bench

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"carbonledger/cli/status"
	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// client is the client process of bench.
type client struct {
	*load
	api, validators []string
	// connections to the leader: one for each stream, shared client, or call in flight.
	connections []*api.Client
}

// NewClientCommand is the hidden command of the client process.
func NewClientCommand() *cobra.Command {
	var o options
	var addresses, genesisFile, validators string
	cmd := &cobra.Command{
		Use: "bench-client", Hidden: true, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			document, err := genesis.Read(genesisFile)
			if err != nil {
				return err
			}
			c := &client{load: newLoad(o, document.Founding()), api: strings.Split(addresses, ","), validators: strings.Split(validators, ",")}
			var r any
			if o.marketPart != "" {
				r, err = c.runMarket(cmd)
			} else {
				r, err = c.run(cmd)
			}
			if err != nil {
				return err
			}
			return json.NewEncoder(cmd.OutOrStdout()).Encode(r)
		},
	}
	o.flags(cmd)
	f := cmd.Flags()
	f.StringVar(&addresses, "api", "", "addresses of all nodes")
	f.StringVar(&genesisFile, "genesis", "", "genesis document")
	f.StringVar(&o.marketPart, "market-part", "", "part of --market")
	f.StringVar(&validators, "validators", "", "process ids of the nodes")
	return cmd
}

// preparedRate is how many transactions are signed for a second without a rate: more than
// two cores commit, and little enough to hold.
const preparedRate = 40_000

// requestRate is more requests a second than one caller completes.
const requestRate = 2_000

func (c *client) run(cmd *cobra.Command) (r result, err error) {
	ctx := cmd.Context()
	defer c.close()
	if err := c.prepare(ctx); err != nil {
		return r, err
	}
	if r, err = c.measured(cmd); err != nil || c.History == 0 {
		return r, err
	}
	say(cmd, "%.0f a second; submitting %d for a history", r.SignedTxPerSecond, c.History)
	const atOnce = 200_000
	before, done := measure(c.validators), 0
	var way []step
	for left := c.History; left > 0; left -= atOnce {
		requests, err := c.requests(min(left, atOnce))
		if err != nil {
			return r, err
		}
		part, err := c.drive(ctx, requests, 0, time.Time{})
		if err != nil {
			return r, err
		}
		done += part.Transactions
		way = append(way, step{done, part.SignedTxPerSecond})
		say(cmd, "%.0f a second, %d to go", part.SignedTxPerSecond, max(0, left-atOnce))
	}
	start := r.SignedTxPerSecond
	r, err = c.measured(cmd)
	r.AtStart, r.Way = start, way
	// Some seconds may have a snapshot or none: the long run has them all.
	r.WrittenBytes = float64(measure(c.validators).written-before.written) / float64(done+r.Transactions)
	return r, err
}

// enough is how many transactions the network cannot use up in so many seconds.
func (c *client) enough(seconds int) int {
	if c.Rate > 0 || seconds == 0 {
		return seconds * c.Rate
	}
	perSecond := min(preparedRate, requestRate*c.InFlight*c.PerRequest)
	return max(seconds*perSecond/c.Ops, 2*c.InFlight*max(1, c.PerRequest/c.Ops))
}

// measured signs what a measurement and its warm-up need, and submits it.
func (c *client) measured(cmd *cobra.Command) (r result, err error) {
	say(cmd, "signing %d transactions", c.enough(c.WarmUp)+c.enough(c.Seconds))
	warmUp, err := c.requests(c.enough(c.WarmUp))
	if err != nil {
		return r, err
	}
	requests, err := c.requests(c.enough(c.Seconds))
	if err != nil {
		return r, err
	}
	submit := func(requests [][][]byte, seconds int) (result, error) {
		return c.drive(cmd.Context(), requests, c.Rate, time.Now().Add(time.Duration(seconds)*time.Second))
	}
	if c.WarmUp > 0 {
		say(cmd, "warming up for %d seconds", c.WarmUp)
		if _, err := submit(warmUp, c.WarmUp); err != nil {
			return r, err
		}
	}
	say(cmd, "submitting for %d seconds", c.Seconds)
	before := measure(c.validators)
	if r, err = submit(requests, c.Seconds); err != nil {
		return r, err
	}
	after := measure(c.validators)
	r.OthersCPU, r.PeakMemory = others(before, after), float64(after.peak)/1e6
	r.MicrosPerTx = float64(after.ours-before.ours) * tick / float64(max(1, r.Transactions))
	r.WrittenBytes = float64(after.written-before.written) / float64(max(1, r.Transactions))
	return r, nil
}

// connect opens the connections before any clock runs, as an institution has them open.
func (c *client) connect(ctx context.Context) error {
	leader, err := c.findLeader(ctx)
	if err != nil {
		return err
	}
	for range cmp.Or(c.Streams, c.Clients, c.InFlight) {
		to, err := api.NewClient(api.ClientConfig{Addresses: []string{leader}})
		if err != nil {
			return err
		}
		c.connections = append(c.connections, to)
		if _, err := to.ListValidators(ctx, &api.ListValidatorsRequest{}); err != nil {
			return err
		}
	}
	return nil
}

// findLeader spares the followers the forwarding: the leader is what an institution
// near it would use.
func (c *client) findLeader(ctx context.Context) (string, error) {
	key := keyOf("ministry") // not everybody is told who leads
	names := map[string]string{}
	var leader string
	for _, a := range c.api {
		s, err := status.Of(ctx, api.ClientConfig{Addresses: []string{a}, Party: "ministry", Key: &key, Domain: c.founding.Hash})
		if err != nil {
			return "", err
		}
		names[s.Node], leader = a, s.Leader
	}
	if names[leader] == "" {
		return "", errors.New("the network has no leader")
	}
	return names[leader], nil
}

// prepare connects, and gives the entities what they need.
func (c *client) prepare(ctx context.Context) error {
	if err := c.connect(ctx); err != nil {
		return err
	}
	all, err := c.opening()
	if err != nil {
		return err
	}
	for some := range slices.Chunk(all, 8) {
		if _, err := c.submitAccepted(ctx, some...); err != nil {
			return err
		}
	}
	return nil
}

func (c *client) close() {
	for _, to := range c.connections {
		_ = to.Close()
	}
}

// submitAccepted submits transactions that must be accepted, and returns the height of the last.
func (c *client) submitAccepted(ctx context.Context, raws ...[]byte) (height uint64, err error) {
	receipts, err := c.connections[0].Submit(ctx, raws)
	for i := range receipts {
		if r := receipts[i].Rejection(); r != nil {
			return 0, fmt.Errorf("%s of %s: %w", receipts[i].Reference, receipts[i].Party, r)
		}
		height = receipts[i].Height
	}
	return height, err
}

// tally is what came back.
type tally struct {
	mu        sync.Mutex
	latencies []float64 // ms, of each request
	weights   []int     // its transactions
	accepted  int
	lowest    uint64
	height    uint64
	failed    error
}

func (t *tally) add(took time.Duration, receipts []tx.Receipt, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range receipts {
		if r := receipts[i].Rejection(); r != nil && err == nil {
			err = r
		}
		t.height = max(t.height, receipts[i].Height)
		if t.lowest == 0 || receipts[i].Height < t.lowest {
			t.lowest = receipts[i].Height
		}
	}
	if err != nil && t.failed == nil {
		t.failed = err
	}
	if len(receipts) > 0 {
		t.latencies, t.weights = append(t.latencies, milliseconds(took)), append(t.weights, len(receipts))
	}
	t.accepted += len(receipts)
}

// source hands out requests when they are due, until the end.
type source struct {
	requests [][][]byte
	next     atomic.Int64
	rate     int
	began    time.Time
	end      time.Time // zero: until all are sent
}

// take is the next request, and since when it is due.
func (s *source) take() (raws [][]byte, since time.Time) {
	k := int(s.next.Add(1)) - 1
	if k >= len(s.requests) || !s.end.IsZero() && time.Now().After(s.end) {
		return nil, since
	}
	since = time.Now()
	if s.rate > 0 {
		since = due(s.began, k, len(s.requests[0]), s.rate)
		time.Sleep(time.Until(since))
	}
	return s.requests[k], since
}

// drive submits until the end, and then waits for every replica.
func (c *client) drive(ctx context.Context, requests [][][]byte, rate int, end time.Time) (result, error) {
	s := &source{requests: requests, rate: rate, began: time.Now(), end: end}
	var t tally
	var wg sync.WaitGroup
	send := c.calls
	if c.Streams > 0 {
		send = c.stream
	}
	for i := range cmp.Or(c.Streams, c.InFlight) {
		wg.Go(func() { send(ctx, c.connections[i%len(c.connections)], s, &t) })
	}
	wg.Wait()
	if t.failed != nil {
		return result{}, t.failed
	}
	for _, a := range c.api {
		if err := waitHeight(ctx, a, t.height); err != nil {
			return result{}, err
		}
	}
	took := time.Since(s.began).Seconds()
	return result{
		SignedTxPerSecond: float64(t.accepted) / took, Transactions: t.accepted, Blocks: t.height - t.lowest + 1,
		P50: t.at(0.50), P99: t.at(0.99),
	}, nil
}

// at is the latency below which so large a share of the transactions stayed.
func (t *tally) at(share float64) float64 {
	order := make([]int, len(t.latencies))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(a, b int) int {
		if t.latencies[a] < t.latencies[b] {
			return -1
		}
		return 1
	})
	seen := 0
	for _, i := range order {
		if seen += t.weights[i]; float64(seen) >= share*float64(t.accepted) {
			return t.latencies[i]
		}
	}
	return 0
}

// calls submits one request after the other, each by a call.
func (c *client) calls(ctx context.Context, to *api.Client, s *source, t *tally) {
	for {
		raws, since := s.take()
		if raws == nil {
			return
		}
		receipts, err := to.Submit(ctx, raws)
		t.add(time.Since(since), receipts, err)
		if err != nil {
			return
		}
	}
}

// stream keeps its part of the requests on their way over one open stream.
func (c *client) stream(ctx context.Context, to *api.Client, s *source, t *tally) {
	stream, err := to.SubmitStream(ctx)
	if err != nil {
		t.add(0, nil, err)
		return
	}
	onWay := make(chan time.Time, c.InFlight/c.Streams-1) // one more is being awaited
	go func() {
		defer close(onWay)
		for {
			raws, since := s.take()
			if raws == nil {
				_ = stream.CloseSend()
				return
			}
			onWay <- since
			if stream.Send(&api.SubmitRequest{Transactions: raws}) != nil {
				return // Recv says why
			}
		}
	}()
	for since := range onWay {
		out, err := stream.Recv()
		if err != nil {
			t.add(0, nil, err)
			for range onWay { // until the sender has seen it
			}
			return
		}
		if out.Refused != nil {
			err = out.Refused.Rejection()
		}
		t.add(time.Since(since), out.Receipts, err)
	}
}

// waitHeight waits until a node has executed a height.
func waitHeight(ctx context.Context, address string, height uint64) error {
	c, err := api.NewClient(api.ClientConfig{Addresses: []string{address}})
	if err != nil {
		return err
	}
	_, err = c.ListValidators(ctx, &api.ListValidatorsRequest{MinHeight: height})
	if err != nil {
		err = fmt.Errorf("wait for height %s at %s: %w", strconv.FormatUint(height, 10), address, err)
	}
	return errors.Join(err, c.Close())
}
