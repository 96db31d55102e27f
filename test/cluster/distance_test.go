package cluster

import (
	"bytes"
	"context"
	"errors"
	"net"
	"time"

	"carbonledger/consensus"
)

// hop is the simulated time that a message takes between two sites. Nothing else takes time in a bubble.
const hop = 15 * time.Millisecond

// distant delays a node's messages to other sites. Opening a stream takes a round trip, as it does with libp2p.
type distant struct {
	consensus.Network
	name  string
	sites map[string]string
}

func withDistance(c *consensus.Config) {
	d := distant{c.Network, c.Name, map[string]string{}}
	for _, v := range c.Founding.Validators {
		d.sites[v.Name] = v.Site
	}
	c.Network = d
}

func (d distant) delay(to string) time.Duration {
	if d.sites[to] == d.sites[d.name] {
		return 0
	}
	return hop
}

func (d distant) Dial(ctx context.Context, to, name string) (net.Conn, error) {
	select {
	case <-time.After(2 * d.delay(to)):
		return d.wrap(d.Network.Dial(ctx, to, name))
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (d distant) Listen(name string) (net.Listener, error) {
	l, err := d.Network.Listen(name)
	return distantListener{l, d}, err
}

type distantListener struct {
	net.Listener
	d distant
}

func (l distantListener) Accept() (net.Conn, error) { return l.d.wrap(l.Listener.Accept()) }

// distantConn delays what it receives, so that messages under way survive their sender.
type distantConn struct {
	net.Conn
	delayed net.Conn
	stop    context.CancelFunc
}

func (d distant) wrap(conn net.Conn, err error) (net.Conn, error) {
	if err != nil {
		return nil, err
	}
	type packet struct {
		due  time.Time
		data []byte
	}
	ctx, stop := context.WithCancel(context.Background())
	in, out := net.Pipe()
	line := make(chan packet, 64)
	go func() {
		defer close(line)
		for buffer := make([]byte, 16<<10); ; {
			n, err := conn.Read(buffer)
			if err != nil {
				return
			}
			line <- packet{time.Now().Add(d.delay(conn.RemoteAddr().String())), bytes.Clone(buffer[:n])}
		}
	}()
	go func() {
		defer in.Close()
		for p := range line {
			select {
			case <-time.After(time.Until(p.due)):
				_, _ = in.Write(p.data)
			case <-ctx.Done():
			}
		}
	}()
	return &distantConn{conn, out, stop}, nil
}

func (c *distantConn) Read(p []byte) (int, error)        { return c.delayed.Read(p) }
func (c *distantConn) SetReadDeadline(t time.Time) error { return c.delayed.SetReadDeadline(t) }

func (c *distantConn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}

func (c *distantConn) Close() error {
	c.stop()
	return errors.Join(c.Conn.Close(), c.delayed.Close())
}
