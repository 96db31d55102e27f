package secure

import (
	"crypto/tls"
	"io"
	"net"
	"sync"
	"sync/atomic"
)

// IsLoopback tells whether a host is this machine by its very name.
func IsLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// Listener takes TLS connections from everywhere, and from this machine plaintext too,
// whatever address the node listens on. protocol is what is spoken inside ("h2",
// "http/1.1").
func Listener(inner net.Listener, certificate *tls.Certificate, protocol string) net.Listener {
	return Listen(inner, Fixed(certificate), protocol)
}

// Listen is Listener for a certificate that may be renewed, and for several protocols in order of preference.
func Listen(inner net.Listener, certificate CertificateFunc, protocols ...string) net.Listener {
	return &listener{inner, &tls.Config{GetCertificate: certificate, NextProtos: protocols, MinVersion: tls.VersionTLS13}}
}

type listener struct {
	net.Listener
	config *tls.Config
}

func (l *listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	if isLocal(c) {
		return &local{Conn: c, config: l.config}, nil
	}
	return tls.Server(c, l.config), nil
}

// local is a connection from this machine. Its first byte tells what it speaks.
type local struct {
	net.Conn
	config *tls.Config
	begin  sync.Once
	spoken atomic.Pointer[net.Conn]
	err    error
}

// handshake is the first byte of every TLS connection (RFC 8446, 5.1), and of no
// request of HTTP.
const handshake = 22

func (c *local) conn() (net.Conn, error) {
	c.begin.Do(func() {
		first := make([]byte, 1)
		if _, c.err = io.ReadFull(c.Conn, first); c.err != nil {
			return
		}
		var spoken net.Conn = &begun{c.Conn, first}
		if first[0] == handshake {
			spoken = tls.Server(spoken, c.config)
		}
		c.spoken.Store(&spoken)
	})
	if c.err != nil {
		return nil, c.err
	}
	return *c.spoken.Load(), nil
}

func (c *local) Read(b []byte) (int, error) {
	in, err := c.conn()
	if err != nil {
		return 0, err
	}
	return in.Read(b)
}

// Write waits until the other side has begun: in HTTP/2 both begin at once.
func (c *local) Write(b []byte) (int, error) {
	out, err := c.conn()
	if err != nil {
		return 0, err
	}
	return out.Write(b)
}

func (c *local) Close() error {
	if spoken := c.spoken.Load(); spoken != nil {
		return (*spoken).Close()
	}
	return c.Conn.Close()
}

// begun is a connection of which some bytes were read.
type begun struct {
	net.Conn
	read []byte
}

func (c *begun) Read(b []byte) (int, error) {
	if len(c.read) > 0 {
		n := copy(b, c.read)
		c.read = c.read[n:]
		return n, nil
	}
	return c.Conn.Read(b)
}
