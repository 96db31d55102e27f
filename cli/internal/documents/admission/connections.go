package admission

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"

	"carbonledger/internal/fdlimit"
	"carbonledger/internal/forwarded"
)

// addressConnections bounds the memory of an address's connections that hold no place.
const addressConnections = 256

// connections closes an address's oldest connection without a place when it has too many. Refusing the newest would
// let one client shut out the others at its address.
type connections struct {
	proxies forwarded.Proxies

	mu sync.Mutex
	// placeless has the connections that are idle, send headers or wait, oldest first.
	placeless map[netip.Prefix][]*connection
}

type connection struct {
	net.Conn
	all    *connections
	cancel context.CancelFunc
}

type connectionKey struct{}

// LimitConnections sets the connection hooks of an HTTP/1 server.
func LimitConnections(web *http.Server, proxies forwarded.Proxies) {
	all := &connections{proxies: proxies, placeless: map[netip.Prefix][]*connection{}}
	web.ConnContext = func(ctx context.Context, socket net.Conn) context.Context {
		c := &connection{Conn: socket, all: all}
		ctx, c.cancel = context.WithCancel(ctx)
		all.add(c)
		return context.WithValue(ctx, connectionKey{}, c)
	}
	web.ConnState = func(socket net.Conn, state http.ConnState) {
		if state == http.StateClosed {
			all.remove(socket)
		}
	}
}

func (all *connections) add(c *connection) {
	address, most := all.proxies.Network(c.RemoteAddr().String(), nil), addressConnections
	if peer, _ := netip.ParseAddrPort(c.RemoteAddr().String()); all.proxies.Contains(peer.Addr()) {
		most = fdlimit.Connections() / 4
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	list := append(all.placeless[address], c)
	if len(list) > most {
		list[0].abort()
		list = slices.Delete(list, 0, 1)
	}
	all.placeless[address] = list
}

func (all *connections) remove(socket net.Conn) {
	address := all.proxies.Network(socket.RemoteAddr().String(), nil)
	all.mu.Lock()
	defer all.mu.Unlock()
	all.placeless[address] = slices.DeleteFunc(all.placeless[address], func(c *connection) bool { return c.Conn == socket })
	if len(all.placeless[address]) == 0 {
		delete(all.placeless, address)
	}
}

func (c *connection) abort() {
	socket := c.Conn
	if encrypted, ok := socket.(*tls.Conn); ok {
		socket = encrypted.NetConn() // closing TLS may wait for the peer
	}
	_ = socket.Close()
	c.cancel()
}
