// Package virtualtime runs tests of time-outs on the clock of testing/synctest. That clock advances only while all of
// a test's goroutines wait, so a time-out costs no time, and a slow machine cannot miss a deadline.
//
// An API server that such a test starts listens in memory, where API clients and commands reach it. Other servers, such
// as the document service, use real sockets and would stop the clock.
package virtualtime

import (
	"context"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/internal/socket"

	"google.golang.org/grpc/test/bufconn"
)

func init() {
	socket.Listen, socket.Dial = listen, dial
	// Commands subscribe to signals. The first subscription starts goroutines that never end, so no test may make it.
	first := make(chan os.Signal, 1)
	signal.Notify(first, os.Interrupt)
	signal.Stop(first)
}

// Test runs a test on virtual time. The clock begins at the present, because commands compare it with the times of files.
func Test(t *testing.T, test func(*testing.T)) {
	t.Helper()
	now := time.Now()
	synctest.Test(t, func(t *testing.T) {
		if !isVirtual() {
			t.Fatal("this version of Go needs another way to recognise virtual time")
		}
		time.Sleep(time.Until(now))
		test(t)
	})
}

// isVirtual reports whether the calling goroutine is on virtual time, which has no monotonic reading.
func isVirtual() bool {
	now := time.Now()
	return now == now.Round(0) //lint:ignore QF1009 Equal would ignore that reading
}

var (
	// listeners holds the open listeners by their addresses.
	listeners sync.Map
	lastPort  atomic.Int32
)

// host is the loopback address of all listeners in memory. No connection to it reaches the real network.
const host = "127.0.0.77"

func newAddress() *net.TCPAddr {
	return &net.TCPAddr{IP: net.ParseIP(host), Port: int(lastPort.Add(1))}
}

func listen(network, address string) (net.Listener, error) {
	if !isVirtual() {
		return net.Listen(network, address)
	}
	l := &listener{bufconn.Listen(1 << 20), newAddress()}
	listeners.Store(l.address.String(), l)
	return l, nil
}

// dial leaves other addresses to the real network. A port without a listener refuses at once, so the clock goes on.
func dial(dialer *net.Dialer, ctx context.Context, network, address string) (net.Conn, error) {
	if !strings.HasPrefix(address, host+":") {
		return dialer.DialContext(ctx, network, address)
	}
	l, ok := listeners.Load(address)
	if !ok {
		return nil, syscall.ECONNREFUSED
	}
	return l.(*listener).DialContext(ctx)
}

type listener struct {
	*bufconn.Listener
	address *net.TCPAddr
}

func (l *listener) Addr() net.Addr { return l.address }

func (l *listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return accepted{c, newAddress()}, nil
}

func (l *listener) Close() error {
	listeners.Delete(l.address.String())
	return l.Listener.Close()
}

// accepted gives a connection the client's IP address, by which the server limits it.
type accepted struct {
	net.Conn
	client *net.TCPAddr
}

func (c accepted) RemoteAddr() net.Addr { return c.client }
