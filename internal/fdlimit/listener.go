package fdlimit

import (
	"net"
	"net/netip"
	"sync"

	"carbonledger/internal/allowance"
	"carbonledger/internal/forwarded"
)

// proxyShare lets a trusted proxy, which carries many clients, hold seven eighths of the connections instead of half.
const proxyShare = 7

// Listener holds at most n connections and closes further ones at once.
func Listener(inner net.Listener, n int) net.Listener {
	open := allowance.NewBudget[peer](n)
	open.Share = func(peer, int) int { return n }
	return &listener{inner, open, nil}
}

// FairListener is a Listener of which one address holds no more than is free.
func FairListener(inner net.Listener, n int, proxies forwarded.Proxies) net.Listener {
	open := allowance.NewBudget[peer](n)
	open.Share = func(p peer, free int) int {
		if p.proxy {
			return proxyShare * free
		}
		return free
	}
	return &listener{inner, open, proxies}
}

type peer struct {
	network netip.Prefix
	proxy   bool
}

type listener struct {
	net.Listener
	open    *allowance.Budget[peer]
	proxies forwarded.Proxies
}

func (l *listener) Accept() (net.Conn, error) {
	for {
		c, err := l.Listener.Accept()
		if err != nil {
			return nil, err
		}
		from, _ := netip.ParseAddrPort(c.RemoteAddr().String()) // peers without an IP address count as one
		who := peer{l.proxies.Network(from.String(), nil), l.proxies.Contains(from.Addr())}
		if l.open.Try(who, 1) {
			return &conn{Conn: c, release: sync.OnceFunc(func() { l.open.Give(who, 1) })}, nil
		}
		_ = c.Close() // if it waited, it would block those behind it
	}
}

type conn struct {
	net.Conn
	release func()
}

func (c *conn) Close() error {
	defer c.release()
	return c.Conn.Close()
}
