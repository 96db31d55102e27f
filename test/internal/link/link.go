//go:build linux

// Package link simulates the network between sites for processes on one machine. Each process is known to the others
// by the address of a TCP proxy, which delays the bytes that cross sites. TCP handshakes are not delayed, and bandwidth
// is not limited.
package link

import (
	"io"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// oneWay is half the round trip between any two sites.
const oneWay = 15 * time.Millisecond

// Member is a process at a site.
type Member struct {
	Site string
	// Advertised is the address that the others dial, and Actual the one at which the process listens. Both are on 127.0.0.1.
	Advertised, Actual string
	// PID returns the current process ID, or 0 while the member is down.
	PID func() int
}

// Network carries the connections between its members. It closes those of any other process.
type Network struct {
	// OnError reports a failure of the simulation itself. It must be set.
	OnError func(error)

	isolated atomic.Pointer[string]
	mu       sync.Mutex
	members  []Member
}

// Cut silently drops all traffic between a site and the others, including what is in transit. An empty name ends the cut.
func (n *Network) Cut(site string) { n.isolated.Store(&site) }

// Add accepts connections for a member until the result is closed.
func (n *Network) Add(m Member) (io.Closer, error) {
	listener, err := net.Listen("tcp", m.Advertised)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	n.members = append(n.members, m)
	n.mu.Unlock()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go n.carry(conn, m)
		}
	}()
	return listener, nil
}

func (n *Network) carry(near net.Conn, to Member) {
	defer near.Close()
	far, err := net.Dial("tcp", to.Actual)
	if err != nil {
		return
	}
	defer far.Close()
	n.mu.Lock()
	members := slices.Clone(n.members)
	n.mu.Unlock()
	from, err := dialler(near, members) // after the dial: this is slow, and a member that is down is dialled often
	if err != nil {
		n.OnError(err)
	}
	if from == nil {
		return
	}
	ended := make(chan error, 2)
	go func() { ended <- n.pass(far, near, from.Site, to.Site) }()
	go func() { ended <- n.pass(near, far, to.Site, from.Site) }()
	if err := <-ended; err != nil {
		n.OnError(err)
	}
}

// segment is the result of one read, and the time at which it reaches the other site.
type segment struct {
	bytes []byte
	due   time.Time
}

// pass copies one direction of a connection. The end of the connection is not an error.
func (n *Network) pass(to io.Writer, from io.Reader, fromSite, toSite string) error {
	if fromSite == toSite {
		_, _ = io.Copy(to, from)
		return nil
	}
	timer, err := newTimer()
	if err != nil {
		return err
	}
	defer timer.file.Close()
	inTransit := make(chan segment, 1024)
	go read(from, inTransit)
	defer func() {
		for range inTransit { // unblocks the reader
		}
	}()
	for s := range inTransit {
		if err := timer.waitUntil(s.due); err != nil {
			return err
		}
		if site := n.isolated.Load(); site != nil && (*site == fromSite || *site == toSite) {
			continue
		}
		if _, err := to.Write(s.bytes); err != nil {
			break
		}
	}
	return nil
}

func read(from io.Reader, inTransit chan<- segment) {
	defer close(inTransit)
	buffer := make([]byte, 32<<10)
	for {
		n, err := from.Read(buffer)
		if n > 0 {
			inTransit <- segment{slices.Clone(buffer[:n]), time.Now().Add(oneWay)}
		}
		if err != nil {
			return
		}
	}
}
