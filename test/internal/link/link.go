//go:build linux

// Package link simulates the network between sites for processes on one machine. Each process is known to the others
// by the address of a TCP proxy, which delays the bytes that cross sites. TCP handshakes are not delayed, and bandwidth
// is not limited.
package link

import (
	"io"
	"math/rand/v2"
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
	jitter   atomic.Int64

	mu          sync.Mutex
	members     []Member
	connections map[*connection]bool
	// rejected is the advertised address of the member whose connections are reset.
	rejected string
}

// connection joins two members through a socket to each.
type connection struct {
	from, to  Member
	near, far net.Conn
}

// resetIfOf sends a TCP reset to both members if one of them has this advertised address.
func (c *connection) resetIfOf(address string) bool {
	if address == "" || address != c.from.Advertised && address != c.to.Advertised {
		return false
	}
	sockets := []net.Conn{c.near, c.far}
	for _, socket := range sockets {
		_ = socket.(*net.TCPConn).SetLinger(0) // fails if the connection has just ended
	}
	for _, socket := range sockets {
		_ = socket.Close()
	}
	return true
}

// SetJitter adds a random delay of up to most to each direction between sites. Bytes stay in order.
func (n *Network) SetJitter(most time.Duration) { n.jitter.Store(int64(most)) }

// Reject resets the open and the new connections of the member with this advertised address, as a firewall does.
// An empty address admits new connections again.
func (n *Network) Reject(advertised string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.rejected = advertised
	for c := range n.connections {
		c.resetIfOf(advertised)
	}
}

// admit registers a connection, unless it is rejected.
func (n *Network) admit(c *connection) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if c.resetIfOf(n.rejected) {
		return false
	}
	if n.connections == nil {
		n.connections = map[*connection]bool{}
	}
	n.connections[c] = true
	return true
}

func (n *Network) forget(c *connection) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.connections, c)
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
	c := &connection{from: *from, to: to, near: near, far: far}
	if !n.admit(c) {
		return
	}
	defer n.forget(c)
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
	go n.read(from, inTransit)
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

// read also queues the read that fails, so that the end of a connection is delayed like its bytes.
func (n *Network) read(from io.Reader, inTransit chan<- segment) {
	defer close(inTransit)
	buffer := make([]byte, 32<<10)
	for {
		count, err := from.Read(buffer)
		delay := oneWay + time.Duration(rand.Int64N(n.jitter.Load()+1))
		inTransit <- segment{slices.Clone(buffer[:count]), time.Now().Add(delay)}
		if err != nil {
			return
		}
	}
}
