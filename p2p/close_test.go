package p2p

import (
	"context"
	"errors"
	"net"
	"regexp"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/transport"
	"github.com/multiformats/go-multiaddr"
)

// pausingTransport calls pause while libp2p selects the addresses of a dial.
type pausingTransport struct {
	transport.Transport
	pause func()
}

func (pausingTransport) Protocols() []int { return []int{multiaddr.P_UDP} }

func (pausingTransport) Proxy() bool { return false }

func (p pausingTransport) CanDial(multiaddr.Multiaddr) bool {
	p.pause()
	return true
}

func (pausingTransport) Dial(context.Context, multiaddr.Multiaddr, peer.ID) (transport.CapableConn, error) {
	return nil, errors.ErrUnsupported
}

// libp2p's Close removes the transports without waiting for its dial workers.
func TestCloseDuringDial(t *testing.T) {
	lookup := int32(1)
	for closeAtLookup(t, lookup) {
		lookup++
	}
	if lookup == 1 {
		t.Fatal("the dial never looked up its transport")
	}
}

var closeIsBlocked = regexp.MustCompile(`RWMutex\)\.Lock.*\n.*\n.*\(\*Swarm\)\.close`)

// closeAtLookup closes a host while a dial looks up its transport for the nth time. It reports whether there was one.
func closeAtLookup(t *testing.T, n int32) bool {
	a, b := node(t, "a"), node(t, "b").asPeer()
	b.Address = ""
	a.SetPeers([]Peer{b})
	a.book.AddAddr(a.gate.member("b").id, multiaddr.StringCast("/ip4/127.0.0.1/udp/1"), time.Hour)
	closed := make(chan error, 1)
	var lookups atomic.Int32
	pause := func() {
		if lookups.Add(1) != n {
			return
		}
		go func() { closed <- a.Close() }()
		until(t, "Close waits for the lock of the transports", func() bool {
			stacks := make([]byte, 1<<20)
			return closeIsBlocked.Match(stacks[:runtime.Stack(stacks, true)])
		})
	}
	if err := a.swarm.AddTransport(&pausingTransport{pause: pause}); err != nil {
		t.Fatal(err)
	}
	_, err := a.Dial(t.Context(), "b", "raft")
	if lookups.Load() < n {
		return false
	}
	if !errors.Is(err, net.ErrClosed) {
		t.Fatalf("Dial returned %v, want %v", err, net.ErrClosed)
	}
	if err := <-closed; err != nil {
		t.Fatal(err)
	}
	return true
}
