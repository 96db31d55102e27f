package api

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	runtimemetrics "runtime/metrics"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/status"

	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// dialerFrom connects from an address of this machine: all of 127.0.0.0/8 is.
func dialerFrom(address string) *net.Dialer {
	return &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}, Timeout: 5 * time.Second}
}

// from is a bare connection from an address of this machine.
func from(t *testing.T, address string, s *Server, options ...grpc.DialOption) *grpc.ClientConn {
	t.Helper()
	return dial(t, s.Address(), append([]grpc.DialOption{ourCodec(), grpc.WithContextDialer(func(ctx context.Context, to string) (net.Conn, error) {
		return dialerFrom(address).DialContext(ctx, "tcp", to)
	})}, options...)...)
}

// stuck is a backend that keeps submissions which begin with "stuck" for as long as it may,
// as if no leader answered.
type stuck struct{ *solo }

func (b stuck) Submit(ctx context.Context, raws [][]byte) ([]tx.Receipt, error) {
	if bytes.HasPrefix(raws[0], []byte("stuck")) {
		<-ctx.Done()
		return nil, fmt.Errorf("%w: %w", ErrWithoutEffect, ctx.Err())
	}
	return b.solo.Submit(ctx, raws)
}

func networkOf(a net.Addr) holder { return holderOf(ipOf(a)) }

// awaitFull waits until an address cannot take so much any more.
func awaitFull(t *testing.T, b *budget, address string, n int) {
	t.Helper()
	who := networkOf(&net.TCPAddr{IP: net.ParseIP(address)})
	for range 60_000 {
		if !b.Fits(who, n) {
			return
		}
		time.Sleep(time.Millisecond)
	}
	t.Fatalf("%s can still take %d", address, n)
}

// works does what an honest client does, and wants none of it refused.
func works(t *testing.T, s *solo, l LedgerClient, reference string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := l.Status(ctx, &StatusRequest{}); err != nil {
		t.Errorf("status: %v", err)
	}
	height := s.ledger.Head().Height
	read := make(chan error, 1)
	go func() {
		_, err := l.GetParty(ctx, &GetPartyRequest{Id: "e00", MinHeight: height + 1})
		read <- err
	}()
	stream, err := l.SubmitStream(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Send(&SubmitRequest{Transactions: [][]byte{s.sign(t, "bank", reference+"/s", deposit("e00", 1))}}); err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Recv(); err != nil {
		t.Errorf("a stream of submissions: %v", err)
	}
	if _, err := l.Submit(ctx, &SubmitRequest{Transactions: [][]byte{s.sign(t, "bank", reference, deposit("e00", 1))}}); err != nil {
		t.Errorf("submit: %v", err)
	}
	if err := <-read; err != nil {
		t.Errorf("a read that waits for a height: %v", err)
	}
}

// TestOneAddressLeavesRoom: whatever one address takes, another one gets what it asks for.
func TestOneAddressLeavesRoom(t *testing.T) {
	s := stuck{newSolo(t, 1)}
	server := start(t, s, Config{})
	greedy := make([]*grpc.ClientConn, 40)
	for i := range greedy {
		greedy[i] = from(t, "127.0.0.2", server)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	// all calls f often from all connections at once, until there is no room for one more.
	all := func(what string, b *budget, n int, f func(*grpc.ClientConn, LedgerClient)) {
		for _, c := range greedy {
			for range 15 {
				go f(c, NewLedgerClient(c))
			}
		}
		awaitFull(t, b, "127.0.0.2", n)
		if other := networkOf(&net.TCPAddr{IP: net.ParseIP("127.0.0.3")}); b.Try(other, n) {
			b.Give(other, n)
		} else {
			t.Errorf("%s: another address would have to queue", what)
		}
		works(t, s.solo, NewLedgerClient(from(t, "127.0.0.3", server)), what)
	}
	all("streams", server.submits, 1, func(_ *grpc.ClientConn, l LedgerClient) { _, _ = l.SubmitStream(ctx) })
	all("reads", server.waits, 1, func(_ *grpc.ClientConn, l LedgerClient) {
		_, _ = l.GetParty(ctx, &GetPartyRequest{Id: "e00", MinHeight: 500})
	})
	all("submissions", server.requests, 1, func(_ *grpc.ClientConn, l LedgerClient) {
		for ctx.Err() == nil {
			_, _ = l.Submit(ctx, &SubmitRequest{Transactions: [][]byte{[]byte("stuck")}})
		}
	})
	all("begun", server.ledger.memory, DefaultMaxRequestBytes, func(c *grpc.ClientConn, _ LedgerClient) {
		_, _ = c.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true}, fullName("Submit"))
	})
	server.SetProblem("")
	if out, err := healthv1.NewHealthClient(from(t, "127.0.0.2", server)).Check(t.Context(), &healthv1.HealthCheckRequest{}); err != nil || out.Status != healthv1.HealthCheckResponse_SERVING {
		t.Errorf("health, even for the greedy one: %v, %v", out, err)
	}
}

// TestSilentConnectionsOfOneAddress close the door to nobody else.
func TestSilentConnectionsOfOneAddress(t *testing.T) {
	s := newSolo(t, 1)
	server := start(t, s, Config{})
	for range 4200 {
		c, err := dialerFrom("127.0.0.2").DialContext(t.Context(), "tcp", server.Address())
		if err != nil {
			t.Fatal(err)
		}
		defer closeQuietly(c)
	}
	works(t, s, NewLedgerClient(from(t, "127.0.0.3", server)), "r")
}

// shared sends the same bytes again and again without a copy for each.
type shared struct{ codec }

func (shared) Marshal(v any) (mem.BufferSlice, error) {
	if b, ok := v.([]byte); ok {
		return mem.BufferSlice{mem.SliceBuffer(b)}, nil
	}
	return codec{}.Marshal(v)
}

func sharing() grpc.DialOption { return grpc.WithDefaultCallOptions(grpc.ForceCodecV2(shared{})) }

// mostHeap bounds the live heap of a server and its clients, which is usually below 200 MiB.
const mostHeap = 400 << 20

// rerunWithExactHeap runs the test in a child process whose garbage collector stops the world. It returns false in
// that child. A concurrent collection counts everything allocated while it marks as live, which can be hundreds of MiB.
func rerunWithExactHeap(t *testing.T) bool {
	t.Helper()
	const setting = "gcstoptheworld=1"
	if os.Getenv("GODEBUG") == setting {
		return false
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.timeout=5m", "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), "GODEBUG="+setting)
	out, err := child.CombinedOutput()
	t.Logf("%s", out)
	if err != nil || !bytes.Contains(out, []byte("--- PASS: "+t.Name())) {
		t.Errorf("the test did not pass in the child process: %v", err)
	}
	return true
}

// TestLargeRequestsAreBounded: two thousand of them, from one address or from twenty, while
// the ledger is slow.
func TestLargeRequestsAreBounded(t *testing.T) {
	longtest.Slow(t)
	if rerunWithExactHeap(t) {
		return
	}
	large := &SubmitRequest{Transactions: make([][]byte, 19_000)}
	for i := range large.Transactions {
		large.Transactions[i] = slices.Concat([]byte("stuck"), make([]byte, 210))
	}
	request, err := large.Marshal()
	if err != nil {
		t.Fatal(err)
	}
	for _, addresses := range []int{1, 20} {
		t.Run(fmt.Sprintf("from %d", addresses), func(t *testing.T) {
			server := start(t, stuck{newSolo(t, 1)}, Config{})
			conns := make([]*grpc.ClientConn, 40)
			for i := range conns {
				conns[i] = from(t, fmt.Sprintf("127.0.1.%d", 1+i%addresses), server, sharing())
			}
			idle := held()
			ctx, cancel := context.WithCancel(t.Context())
			var wg sync.WaitGroup
			defer wg.Wait()
			defer cancel()
			for _, c := range conns {
				for range 50 {
					wg.Go(func() { _ = c.Invoke(ctx, fullName("Submit"), request, &SubmitResponse{}) })
				}
			}
			most := awaitMost(func() uint64 { return max(idle, held()) - idle })
			t.Logf("%d MiB", most>>20)
			if most > mostHeap {
				t.Errorf("the heap grew by %d MiB", most>>20)
			}
		})
	}
}

func heap() (m runtime.MemStats) {
	runtime.GC()
	runtime.GC() // what pools keep goes with the second
	runtime.ReadMemStats(&m)
	return m
}

// held returns the live heap. It is exact only under rerunWithExactHeap.
func held() uint64 {
	runtime.GC()
	live := []runtimemetrics.Sample{{Name: "/gc/heap/live:bytes"}}
	runtimemetrics.Read(live)
	return live[0].Value.Uint64()
}

// awaitMost watches a size for about a second, and not until the machine has no more.
func awaitMost(size func() uint64) (most uint64) {
	for range 10 {
		time.Sleep(100 * time.Millisecond)
		if most = max(most, size()); most > 1<<30 {
			break
		}
	}
	return most
}

// TestTinyItemsAreCountedFirst: a request with as many as it can hold takes little more
// than its size.
func TestTinyItemsAreCountedFirst(t *testing.T) {
	c := from(t, "127.0.0.1", start(t, newSolo(t, 1), Config{}), sharing())
	before := heap().TotalAlloc
	err := c.Invoke(t.Context(), fullName("Submit"), bytes.Repeat([]byte{0x0a, 0x00}, DefaultMaxRequestBytes/2), &SubmitResponse{})
	took := heap().TotalAlloc - before
	if status.Code(err) != codes.InvalidArgument || took > 40<<20 {
		t.Errorf("%v after %d MiB", err, took>>20)
	}
}

// TestUnreadAnswersAreBounded: who asks for long lists and does not read them fills
// neither the node's memory nor, once it has gone, anybody's share.
func TestUnreadAnswersAreBounded(t *testing.T) {
	longtest.Slow(t)
	if rerunWithExactHeap(t) {
		return
	}
	// Most of a burst is refused on arrival. Requests in sequence are stopped only by their unread answers.
	t.Run("burst", func(t *testing.T) { checkUnreadAnswers(t, 60, 1) })
	t.Run("sequence", func(t *testing.T) { checkUnreadAnswers(t, 1, 20) })
}

// longAnswers makes the list of parties exceed a client's flow-control window, so that the server must hold it.
type longAnswers struct{ *solo }

func (b longAnswers) View(ctx context.Context, height uint64) (View, error) {
	v, err := b.solo.View(ctx, height)
	return longParties{v}, err
}

type longParties struct{ View }

func (longParties) Parties(tx.Role, string, string, int) ([]tx.Party, int, string, error) {
	return []tx.Party{{Id: "long", Name: strings.Repeat("n", 256<<10)}}, 1, "", nil
}

// checkUnreadAnswers starts senders on each of 120 connections. Each sends its requests until one is refused.
func checkUnreadAnswers(t *testing.T, senders, requests int) {
	s := newSolo(t, 1)
	server := start(t, longAnswers{s}, Config{})
	idle := held()
	grown := func() uint64 { return max(idle, held()) - idle }
	var greedy []*grpc.ClientConn
	var sending sync.WaitGroup
	var answered atomic.Bool
	for range 120 {
		c := from(t, "127.0.0.2", server, grpc.WithInitialWindowSize(64<<10))
		greedy = append(greedy, c)
		for range senders {
			sending.Go(func() {
				for range requests {
					if !askWithoutReading(t.Context(), c) {
						return
					}
					answered.Store(true)
				}
			})
		}
	}
	most := awaitMost(grown)
	works(t, s, NewLedgerClient(from(t, "127.0.0.3", server)), "r")
	sending.Wait()
	if !answered.Load() {
		t.Error("the server began no answer")
	}
	most = max(most, grown())
	t.Logf("%d MiB", most>>20)
	if most > mostHeap {
		t.Errorf("the heap grew by %d MiB", most>>20)
	}
	for _, c := range greedy {
		closeQuietly(c)
	}
	awaitIdle(t, server.ledger.memory)
}

// askWithoutReading requests the list of parties, and reports whether the server began to answer.
func askWithoutReading(ctx context.Context, c *grpc.ClientConn) bool {
	stream, err := c.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, fullName("ListParties"))
	if err != nil || stream.SendMsg(&ListPartiesRequest{}) != nil {
		return false
	}
	header, err := stream.Header()
	return err == nil && header != nil
}

// awaitIdle waits until everything is given back, some of it by the garbage collector.
func awaitIdle(t *testing.T, b *budget) {
	t.Helper()
	for range 3000 {
		if runtime.GC(); b.Idle() {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Error("some room was not given back")
}

// TestWhoSignsIsNotItsAddress: a party has room where its neighbours took all that their
// address has, but who invents a party or a key has none.
func TestWhoSignsIsNotItsAddress(t *testing.T) {
	s := newSolo(t, 1)
	w := &waiter{solo: s, waits: make(chan uint64, 100)}
	server := start(t, w, Config{MaxConcurrent: 8})
	l := NewLedgerClient(dial(t, server.Address(), ourCodec()))
	var waiting sync.WaitGroup
	for range 4 {
		waiting.Go(func() {
			if _, err := l.GetParty(t.Context(), &GetPartyRequest{Id: "e00", MinHeight: 1}); err != nil {
				t.Error(err)
			}
		})
		<-w.waits
	}
	read := func(party, key string) error {
		in, secret := &ListHoldingsRequest{Party: party, MinHeight: 1}, keyOf(key)
		c := newClient(t, ClientConfig{Addresses: []string{server.Address()}, Party: party, Key: &secret, Domain: s.domain()})
		ctx, err := c.sign(t.Context(), "ListHoldings", in)
		if err != nil {
			t.Fatal(err)
		}
		_, err = l.ListHoldings(ctx, in)
		return err
	}
	for _, stranger := range [][2]string{{"nobody", "nobody"}, {"e00", "nobody"}} {
		if err := read(stranger[0], stranger[1]); status.Code(err) != codes.ResourceExhausted {
			t.Errorf("%v: %v", stranger, err)
		}
	}
	waiting.Go(func() {
		if err := read("e00", "e00"); err != nil {
			t.Errorf("who signs: %v", err)
		}
	})
	<-w.waits
	s.must(t, "bank", "r", deposit("e00", 1))
	waiting.Wait()
}

// TestNetworkOf: whoever has one address of IPv6 has 2^64 of them.
func TestNetworkOf(t *testing.T) {
	of := func(ip string) holder { return networkOf(&net.TCPAddr{IP: net.ParseIP(ip), Port: 7}) }
	for _, same := range [][2]string{{"192.0.2.1", "::ffff:192.0.2.1"}, {"2001:db8::1", "2001:db8::ffff:0:0:1"}} {
		if of(same[0]) != of(same[1]) {
			t.Errorf("%v are two", same)
		}
	}
	for _, other := range [][2]string{{"192.0.2.1", "192.0.2.2"}, {"2001:db8::1", "2001:db8:0:1::1"}} {
		if of(other[0]) == of(other[1]) {
			t.Errorf("%v are one", other)
		}
	}
}
