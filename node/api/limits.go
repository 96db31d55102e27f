package api

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"carbonledger/internal/forwarded"
	"carbonledger/node/internal/msglimit"
)

// requestLimits bound the shape of a request in every encoding. The longest list is that of a Submit.
// Some JSON writers escape "+" and "/", which makes about 130,000 escapes in 4 MiB of base64.
var requestLimits = msglimit.Limits{Items: maxTransactions, Depth: 32, Escapes: 200_000}

// What others may take of a node. Each total is a budget: nobody gets more of it than is
// then still free, so that one address has at most half. Config.MaxConcurrent is the
// number of requests in progress; places follow it.
const (
	// connections: each costs a file and some 80 KiB.
	connections = 4096
	// proxyShare lets a trusted proxy hold seven eighths of the connections instead of half.
	proxyShare = 7
	// streamsPerConnection bounds what one connection may have in the air.
	streamsPerConnection = 64
	// privateStreams is the number of private streams for each place of Config.MaxConcurrent: 8,192 by default, two
	// for every firm. ownStreams is how many one party may have of its own events.
	privateStreams, ownStreams = 16, 64
	// workers are goroutines that take one call after the other: a new one would grow its stack
	// again. Calls beyond them get their own.
	workers = 256
	// openCalls: an office that comes all at once waits for milliseconds in place of being
	// refused, so one address may have openShare times what it leaves free, 1,024.
	openCalls, openShare = 1280, 4
	// unreadBytes is what an open request may send before somebody reads it, the least
	// that gRPC knows; connectionBytes lets a large one come in one go once it is read.
	unreadBytes, connectionBytes = 64 << 10, 4 << 20
	// largeRequests is how many of the largest requests fit into the memory for all that
	// is being received and in progress, and for answers on their way: 96 MiB, for one
	// address 48, which is enough for a client with 12 of them. One that is being received
	// counts as a largest one, because nobody knows its size before it is there.
	largeRequests = 24
	// Health checks have places of their own, however busy the node is.
	healthChecks, largeHealthChecks = 256, 8
	// receiveTime is for a request to come in, so that slow senders free their place.
	receiveTime = 10 * time.Second
	// queueTime is how long a request waits for room, less than our client waits for an
	// answer: it hears why, and when to come again.
	queueTime = 2 * time.Second
	// againTime is when who was refused may come again: most requests are done by then.
	againTime = time.Second

	// currentWait is how long a read waits for the node to become ready. It covers the delay between the node's
	// status and SetProblem, so that a read succeeds once Status has reported the node ready.
	currentWait = 500 * time.Millisecond
	// electionTime covers an election, during which no node is ready. Streams stay open, and the client repeats a
	// refused read, for this long.
	electionTime = 10 * time.Second
	// httpIdleTime exceeds the 60 s for which nginx keeps an idle upstream connection, so the proxy closes first.
	httpIdleTime = 75 * time.Second

	handshakeTime = 10 * time.Second
	idleTime      = 15 * time.Minute
	headerBytes   = 16 << 10
	// maxWait is how long a query waits for min_height, and Submit for a
	// leader, at most.
	maxWait = 10 * time.Second
	// farAhead is how many blocks above the newest height known of any peer a
	// query may wait for: more will not be there in time.
	farAhead = 1000
	// flushTime is for the last answers to leave, after the last request.
	flushTime = time.Second
)

// holder is in whose name room is taken: a network, or a party that signed.
type holder struct {
	network netip.Prefix
	party   string
	// proxy marks a trusted reverse proxy, whose connections carry the requests of many clients.
	proxy bool
}

// metadataForwardedFor names the client in a request from a trusted proxy.
const metadataForwardedFor = "x-forwarded-for"

func ipOf(a net.Addr) netip.Addr {
	if tcp, ok := a.(*net.TCPAddr); ok {
		return tcp.AddrPort().Addr()
	}
	return netip.Addr{}
}

// networkOf is the holder behind a socket address.
func networkOf(a net.Addr) holder { return holderOf(ipOf(a)) }

// holderOf is the holder behind an IP address. An IPv6 client usually controls a whole /64.
func holderOf(ip netip.Addr) holder {
	ip, bits := ip.Unmap().WithZone(""), 32
	if ip.Is6() {
		bits = 64
	}
	network, _ := ip.Prefix(bits) // its error is a number of bits that no address has
	return holder{network: network}
}

// callerOf is the holder that a request comes from.
func (s *Server) callerOf(ctx context.Context) holder {
	if p, ok := peer.FromContext(ctx); ok {
		return holderOf(s.proxies.Client(ipOf(p.Addr), metadata.ValueFromIncomingContext(ctx, metadataForwardedFor)))
	}
	return holder{}
}

// budget is room for many: places, or bytes. Nobody gets more than what is then still
// free, or a multiple of that. So one greedy holder ends at half of it, and ten of them
// leave an eleventh: who comes next finds some, whoever came before.
type budget struct {
	mu          sync.Mutex
	free, total int
	// share is the multiple, 1 but for what many at one address take for a moment.
	share int
	held  map[holder]int
	// lines are those who wait, each holder's in their order.
	lines map[holder][]*claim
}

type claim struct {
	n      int
	served chan struct{}
}

func newBudget(total int) *budget {
	total = max(1, total)
	return &budget{free: total, total: total, share: 1, held: map[holder]int{}, lines: map[holder][]*claim{}}
}

// try takes room if there is some at once.
func (b *budget) try(who holder, n int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return len(b.lines[who]) == 0 && b.grab(who, n)
}

// tryWithin is try for one place, of which a holder may have only so many.
func (b *budget) tryWithin(who holder, most int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.held[who] < most && b.grab(who, 1)
}

// take waits for room until ctx ends, at most for the given time, and reports whether
// it has some.
func (b *budget) take(ctx context.Context, who holder, n int, patience time.Duration) bool {
	if b.try(who, n) {
		return true
	}
	c := &claim{n, make(chan struct{})}
	b.mu.Lock()
	b.lines[who] = append(b.lines[who], c)
	b.serve()
	b.mu.Unlock()
	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case <-c.served:
		return true
	case <-timer.C:
	case <-ctx.Done():
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	i := slices.Index(b.lines[who], c)
	if i < 0 {
		return true // served in this very moment
	}
	b.line(who, slices.Delete(b.lines[who], i, i+1))
	b.serve() // who stood behind may want less
	return false
}

// give returns room.
func (b *budget) give(who holder, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.free += n
	b.drop(who, n)
	b.serve()
}

// pass puts room that one holds into the name of another, if that one could take it.
func (b *budget) pass(from, to holder, n int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.held[to] > b.share*b.free {
		return false
	}
	b.drop(from, n)
	b.held[to] += n
	b.serve()
	return true
}

// idle reports whether nobody holds anything.
func (b *budget) idle() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.free == b.total
}

// drop, grab, serve and line want the mutex held.
func (b *budget) drop(who holder, n int) {
	if b.held[who] -= n; b.held[who] == 0 {
		delete(b.held, who)
	}
}

func (b *budget) grab(who holder, n int) bool {
	share := b.share
	if who.proxy {
		share *= proxyShare
	}
	if n > b.free || b.held[who]+n > share*b.free {
		return false
	}
	b.free -= n
	b.held[who] += n
	return true
}

// serve looks at the first of each line alone, so that a long one costs nobody time.
func (b *budget) serve() {
	for who, line := range b.lines {
		for len(line) > 0 && b.grab(who, line[0].n) {
			close(line[0].served)
			line = line[1:]
		}
		b.line(who, line)
	}
}

func (b *budget) line(who holder, line []*claim) {
	if b.lines[who] = line; len(line) == 0 {
		delete(b.lines, who)
	}
}

// LimitListener applies the limits on connections, in total and for each address, to a listener.
func (s *Server) LimitListener(l net.Listener) net.Listener {
	return listener{l, newBudget(s.cfg.MaxConnections), s.proxies}
}

// listener counts the connections of each network, and closes at once those for which
// there is no room: one that waited would keep out all behind it.
type listener struct {
	net.Listener
	open    *budget
	proxies forwarded.Proxies
}

func (l listener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		who := networkOf(c.RemoteAddr())
		who.proxy = l.proxies.Contains(ipOf(c.RemoteAddr()))
		if l.open.try(who, 1) {
			return &connection{Conn: c, leave: sync.OnceFunc(func() { l.open.give(who, 1) })}, nil
		}
		_ = c.Close() // nothing was said on it
	}
}

type connection struct {
	net.Conn
	leave func()
}

func (c *connection) Close() error {
	defer c.leave()
	return c.Conn.Close()
}
