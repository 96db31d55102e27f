package api

import (
	"context"
	"net"
	"net/netip"
	"time"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"carbonledger/internal/allowance"
	"carbonledger/internal/fdlimit"
	"carbonledger/internal/msglimit"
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
}

// metadataForwardedFor names the client in a request from a trusted proxy.
const metadataForwardedFor = "x-forwarded-for"

func ipOf(a net.Addr) netip.Addr {
	if tcp, ok := a.(*net.TCPAddr); ok {
		return tcp.AddrPort().Addr()
	}
	return netip.Addr{}
}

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

// budget is room for many holders: places, or bytes.
type budget = allowance.Budget[holder]

func newBudget(total int) *budget { return allowance.NewBudget[holder](total) }

func newOpenCalls() *budget {
	open := newBudget(openCalls)
	open.Share = func(_ holder, free int) int { return openShare * free }
	return open
}

// LimitListener applies the limits on connections, in total and for each address, to a listener.
func (s *Server) LimitListener(l net.Listener) net.Listener {
	return fdlimit.FairListener(l, s.cfg.MaxConnections, s.proxies)
}
