package api

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"carbonledger/internal/voterchain"
	"carbonledger/node/secure"
	"carbonledger/tx"
)

const (
	// firstTry bounds one attempt at one node in the first round over all of
	// them; each further round gives it twice as long. A node that hangs or
	// lags then costs little while others are well.
	firstTry, longestTry = 3 * time.Second, 12 * time.Second
	// leastTry is what must be left of a call for another attempt, once a node has refused or all have failed.
	// An attempt that is cut off would hide the cause, or make a known outcome unknown.
	leastTry = 50 * time.Millisecond
	// probeTime bounds the search for a current node after a stale answer.
	probeTime = time.Second
	// slowTry is for what adds up the whole ledger.
	slowTry = 2 * time.Minute
	// patience is how long a call goes on where ctx has no deadline.
	patience = 30 * time.Second
	// queryRounds is how often a query asks all nodes before it gives up.
	queryRounds = 5
	// Pause between rounds over all nodes: doubled each time.
	firstPause, longestPause = 50 * time.Millisecond, time.Second
	// longestRest is how long a node may tell a client to stay away.
	longestRest    = 5 * time.Second
	maxAnswerBytes = 64 << 20
)

// ClientConfig says which nodes a client knows and as whom it reads.
type ClientConfig struct {
	// Addresses are host:port of nodes of one chain, or NAME=host:port to say which
	// validator is there. The client stays with the one that answered last.
	Addresses []string
	// Trust is whom the client believes on other machines.
	Trust secure.Trust
	// Party and Key sign what not everybody may read; a nil Key does not sign.
	Party string
	Key   *tx.PrivateKey
	// Tokens, if set, lets an external Key sign one read token in place of each request. It is not used with
	// Trust.Insecure, where the token could be copied on its way.
	Tokens *TokenCache
	// Domain is the genesis hash of the chain: Key signs for it, and Submit
	// believes only receipts of the transactions that it sent. Without it
	// Submit believes whatever the node answers; see SetDomain.
	Domain tx.Domain
	// Refounding is the signed transaction of the newest refounding that the caller knows: nodes
	// from before it are told, and not believed. Nil for none.
	Refounding []byte
	// RefoundingApplied is the proof that Refounding was applied. With it, validators from before the refounding
	// retire when they are queried.
	RefoundingApplied []byte
	// OnAlarm, if set, is called when a node reports, or is found to be part of, a fork: two different refoundings
	// with one number.
	OnAlarm func(address, alarm string)
	// OnRefounded, if set, is called when the client learns of a forced recovery that Refounding does not name. No
	// recovery has voided anything up to keptHeight.
	OnRefounded func(number uint32, keptHeight uint64)
	// AllowStale accepts answers from a node that is not current (no quorum, catching up) when no other node is.
	// Without it such a read fails with an error for which IsNotCurrent is true. See also WithStaleReads.
	AllowStale bool
	// Linearizable makes every read see all receipts that any client got before it began. That costs each query a round
	// trip between validators, unless WithConfirmation shares one. AllowStale and WithStaleReads turn it off. While a
	// network has validators of release 0e068f1e or earlier, it may have no effect.
	Linearizable bool
	// OnProblem, if set, is called with the node's address and its problem before a stale answer is returned.
	// Concurrent reads call it concurrently.
	OnProblem func(address, problem string)
	// CopyToken is the token of an audited copy, which replaces Party and Key: see NewCopyServer. All addresses must
	// then be loopback.
	CopyToken string
	// OnCopy, if set, is called for each answer of an audited copy, with the height and the time at which that ends.
	OnCopy func(end string)
	// NoMerging makes every Submit a request of its own, even if many run concurrently.
	NoMerging bool
}

// Client asks a network of nodes. It is safe for concurrent use.
type Client struct {
	// LedgerClient has the queries of api.proto; each asks one node after the other until one
	// answers. What only a certain node knows, as Status and ListReads, is asked by a client
	// that has one address.
	LedgerClient
	cfg   ClientConfig
	nodes []*node
	// healthy is the index of the node that answered last.
	healthy   atomic.Int32
	minHeight atomic.Uint64
	age       atomic.Pointer[age]
	domain    atomic.Pointer[tx.Domain]
	merger    merger
}

type node struct {
	address string
	conn    *grpc.ClientConn
	ledger  LedgerClient
	// distrust is why the newest connection was refused; nil after one that was not.
	distrust atomic.Pointer[error]
	// proxyFailure is why the newest connection attempt failed at the proxy; nil if it did not.
	proxyFailure atomic.Pointer[secure.ProxyError]
	// greeted is when it was told the newest refounding, in nanoseconds.
	greeted atomic.Int64
}

// NewClient prepares connections; it does not wait for any.
func NewClient(c ClientConfig) (*Client, error) {
	if len(c.Addresses) == 0 {
		return nil, errors.New("api: no node address: give at least one address")
	}
	cl := &Client{cfg: c}
	cl.merger.send, cl.merger.after = func(batch []*queued) { go cl.submitMerged(batch) }, time.AfterFunc
	cl.LedgerClient = NewLedgerClient(network{cl})
	if c.Domain != (tx.Domain{}) {
		cl.SetDomain(c.Domain)
	}
	if len(c.Refounding) > 0 {
		if err := cl.know(c.Refounding); err != nil {
			return nil, err
		}
	}
	for _, endpoint := range c.Addresses {
		_, address := secure.Endpoint(endpoint)
		if host, _, _ := net.SplitHostPort(address); c.CopyToken != "" && !secure.IsLoopback(host) {
			err := fmt.Errorf("api: %s is not a loopback address, so it must not get the token of an audited copy", address)
			return nil, errors.Join(err, cl.Close())
		}
		n := &node{address: address}
		conn, err := grpc.NewClient("passthrough:///"+address,
			grpc.WithContextDialer(n.dial),
			grpc.WithTransportCredentials(n.credentials(&cl.cfg.Trust, endpoint)),
			grpc.WithDefaultCallOptions(grpc.ForceCodecV2(codec{}), grpc.MaxCallRecvMsgSize(maxAnswerBytes), grpc.MaxCallSendMsgSize(maxAnswerBytes)),
			grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second}),
			grpc.WithConnectParams(grpc.ConnectParams{
				Backoff:           backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second},
				MinConnectTimeout: 2 * time.Second,
			}),
			grpc.WithDisableServiceConfig(),
			grpc.WithPerRPCCredentials(copyToken(c.CopyToken)),
			grpc.WithUserAgent(userAgent+" "+voterchain.ReadsAll),
			// With a window that adapts itself, each answer costs both sides a ping.
			grpc.WithStaticStreamWindowSize(connectionBytes), grpc.WithStaticConnWindowSize(connectionBytes),
		)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("api: node %q: %w", address, err), cl.Close())
		}
		n.conn, n.ledger = conn, NewLedgerClient(conn)
		cl.nodes = append(cl.nodes, n)
	}
	return cl, nil
}

// Close ends the connections.
func (c *Client) Close() error {
	var errs []error
	for _, n := range c.nodes {
		errs = append(errs, n.conn.Close())
	}
	return errors.Join(errs...)
}

// MinHeight is the height of the newest receipt seen: what queries ask for
// that do not say otherwise, so that one reads what one wrote.
func (c *Client) MinHeight() uint64 { return c.minHeight.Load() }

// SetMinHeight sets it, for example from a journal.
func (c *Client) SetMinHeight(h uint64) { c.minHeight.Store(h) }

// SetDomain is ClientConfig.Domain for Submit where the chain is known only
// after a node was asked.
func (c *Client) SetDomain(d tx.Domain) { c.domain.Store(&d) }

func (c *Client) saw(receipts ...tx.Receipt) {
	for i := range receipts {
		for {
			old := c.minHeight.Load()
			if receipts[i].Height <= old || c.minHeight.CompareAndSwap(old, receipts[i].Height) {
				break
			}
		}
	}
}

// fullName is the method's name as gRPC sends it. A bare name is a method of the Ledger service.
func fullName(method string) string {
	if strings.HasPrefix(method, "/") {
		return method
	}
	return "/" + serviceName + "/" + method
}

// sign adds the metadata that opens what not everybody may read.
func (c *Client) sign(ctx context.Context, method string, in gogoproto.Message) (context.Context, error) {
	if c.cfg.Key == nil {
		return ctx, nil
	}
	raw, err := gogoproto.Marshal(in)
	if err != nil {
		return nil, fmt.Errorf("api: encode %s: %w", method, err)
	}
	now := tx.Instant(time.Now().UnixMilli())
	signature, err := c.cfg.Key.Sign(tx.ReadMessage(c.cfg.Domain, fullName(method), raw, now))
	if err != nil {
		return nil, fmt.Errorf("api: sign %s: %w", method, err)
	}
	return metadata.AppendToOutgoingContext(ctx,
		metadataParty, c.cfg.Party,
		metadataKey, c.cfg.Key.Public().String(),
		metadataTime, strconv.FormatInt(int64(now), 10),
		metadataSignature, hex.EncodeToString(signature),
	), nil
}

// elsewhere reports whether another node, or the same one later, may answer
// what this one could not.
func elsewhere(err error) bool {
	switch status.Code(err) {
	case codes.Unavailable, codes.DeadlineExceeded, codes.DataLoss:
		return true
	case codes.OutOfRange:
		// A node that hears no peers does not know how far the others are.
		info := infoOf(err)
		return info != nil && info.Reason == reasonHeightNotKnown
	case codes.ResourceExhausted:
		info := infoOf(err)
		return info != nil && info.Reason == reasonOverloaded
	case codes.Internal:
		// A node with a broken store; grpc's own come without our details.
		return infoOf(err) != nil
	}
	return false
}

// mostSaid bounds what is repeated of a node's words.
const mostSaid = 2000

// inOneLine cuts a node's words to one line: they are anything, and what stands on a
// line of its own in an error is ours.
func inOneLine(err error) error {
	said, ok := err.(interface{ GRPCStatus() *status.Status })
	if !ok {
		return err
	}
	p := said.GRPCStatus().Proto()
	words := oneLine(p.Message)
	if words == p.Message {
		return err
	}
	p.Message = words
	return status.ErrorProto(p)
}

// oneLine is a node's text in one line of a bounded length.
func oneLine(text string) string {
	words := strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' }), " ")
	if len(words) > mostSaid {
		words = words[:mostSaid] + "…"
	}
	return strings.ToValidUTF8(words, "")
}

// each calls f with one node after the other, the healthy one first, until it
// has an answer, an error that no other node would answer differently, or no
// time or rounds left. rounds 0: as long as ctx lasts. f gets the time for one
// try. A node that says when to come again is left alone until then.
func (c *Client) each(ctx context.Context, rounds int, f func(context.Context, *node, time.Duration) error) error {
	pause, try, began := firstPause, firstTry, time.Now()
	var last, told error // told: what a node said, and not only that time ran out
	rests := make([]time.Time, len(c.nodes))
	var distrusted []error // why nodes were not believed
	for round := 1; ; round++ {
		start := int(c.healthy.Load())
		for k := range c.nodes {
			i := (start + k) % len(c.nodes)
			n := c.nodes[i]
			if time.Now().Before(rests[i]) {
				continue
			}
			if until, ok := ctx.Deadline(); ok && time.Until(until) < leastTry {
				if told != nil {
					return fmt.Errorf("%w (%w)", told, context.DeadlineExceeded)
				}
				if round > 1 {
					<-ctx.Done() // callers recognise a timeout by their context
					return last
				}
			}
			err := c.greet(ctx, n)
			if err == nil {
				err = f(ctx, n, try)
			}
			err = inOneLine(err)
			if err == nil {
				c.healthy.Store(int32(i))
				return nil
			}
			last = fmt.Errorf("api: node %s: %w", n.address, err)
			if why := n.proxyFailure.Load(); why != nil && infoOf(err) == nil {
				last = fmt.Errorf("api: %w", unreachable{why, status.Code(err)})
			}
			if infoOf(err) != nil || status.Code(err) == codes.DataLoss {
				told = last
			}
			if why := n.distrust.Load(); why != nil && infoOf(err) == nil {
				last = fmt.Errorf("api: %w", *why)
				told = cmp.Or(told, last)
				if distrusted = append(distrusted, last); len(distrusted) == len(c.nodes) {
					return errors.Join(distrusted...)
				}
				rests[i] = time.Now().Add(time.Hour) // not again in this call
				continue
			}
			if ctx.Err() != nil && told != nil {
				return fmt.Errorf("%w (%w)", told, ctx.Err())
			}
			if !elsewhere(err) || ctx.Err() != nil {
				return last
			}
			again := RetryAfter(err)
			if again > patience {
				return last // a party has used up its quota, which is the same at every node
			}
			rests[i] = time.Now().Add(min(again, longestRest))
		}
		electing := IsNotCurrent(told) && time.Since(began) < electionTime
		if rounds > 0 && round >= rounds && !electing {
			return cmp.Or(told, last)
		}
		// A part of the pause is by chance, so that clients do not come in step.
		rest := max(0, time.Until(slices.MinFunc(rests, time.Time.Compare)))
		timer := time.NewTimer(max(pause/2, rest) + rand.N(max(pause, rest)/2))
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return cmp.Or(told, last)
		}
		pause, try = min(2*pause, longestPause), min(2*try, longestTry)
	}
}

func patient(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, limit)
}

// rejectionOf rebuilds the refusal that a node put into its error.
func rejectionOf(err error) *tx.Rejection {
	info := infoOf(err)
	if info == nil || info.Metadata["reason_number"] == "" {
		return nil
	}
	number := func(name string) int64 {
		n, _ := strconv.ParseInt(info.Metadata[name], 10, 64)
		return n
	}
	return &tx.Rejection{
		Reason: tx.Reason(number("reason_number")), Operation: uint32(number("operation")),
		Subject: info.Metadata["subject"], Have: number("have"), Want: number("want"),
	}
}

// dial connects to the node and notes a failure at the proxy, of which gRPC would keep only the text.
func (n *node) dial(ctx context.Context, address string) (net.Conn, error) {
	if _, _, err := net.SplitHostPort(address); err != nil {
		address = net.JoinHostPort(address, "443") // gRPC's default
	}
	c, err := secure.DialTCP(ctx, address)
	failure, _ := errors.AsType[*secure.ProxyError](err)
	n.proxyFailure.Store(failure)
	return c, err
}

// unreachable is a failure at the proxy, with the status code of the call that it ended.
type unreachable struct {
	*secure.ProxyError
	code codes.Code
}

func (u unreachable) Unwrap() error              { return u.ProxyError }
func (u unreachable) GRPCStatus() *status.Status { return status.New(u.code, u.Error()) }

// credentials are how a client speaks to a node, and whom it takes for it.
func (n *node) credentials(t *secure.Trust, endpoint string) credentials.TransportCredentials {
	if t.Plaintext(endpoint) {
		return insecure.NewCredentials()
	}
	return &judging{credentials.NewTLS(t.Client(endpoint)), n, t, endpoint}
}

// judging notes why a node was not believed: of an error in a handshake gRPC keeps only
// the text, and tries on.
type judging struct {
	credentials.TransportCredentials
	node     *node
	trust    *secure.Trust
	endpoint string
}

func (j *judging) Clone() credentials.TransportCredentials {
	return j.node.credentials(j.trust, j.endpoint)
}

func (j *judging) ClientHandshake(ctx context.Context, authority string, raw net.Conn,
) (c net.Conn, info credentials.AuthInfo, err error) {
	err = j.trust.Connect(j.endpoint, func(config *tls.Config) (err error) {
		if raw == nil { // a refused handshake has closed it
			if raw, err = j.node.dial(ctx, j.node.address); err != nil {
				return err
			}
		}
		config.NextProtos = slices.DeleteFunc(config.NextProtos, func(p string) bool { return p == "http/1.1" }) // gRPC adds h2
		c, info, err = credentials.NewTLS(config).ClientHandshake(ctx, authority, raw)
		raw = nil
		return err
	})
	if why := secure.Distrust(j.node.address, err); why != nil {
		j.node.distrust.Store(&why)
	} else {
		j.node.distrust.Store(nil)
	}
	return c, info, err
}
