package p2p

import (
	"context"
	"net"
	"syscall"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/sec"
)

// silenceLimit is how long a TCP connection may go without an acknowledgement before it is closed. The limit keeps
// TCP's back-off short: TCP doubles its pause after each lost packet, so it would leave a restored link unused for as
// long as the link was down.
//
// The kernel measures the silence, and any acknowledgement ends it. So a slow link and an idle peer of any release keep
// their connection, and so does a paused process until its receive buffer is full. Each end decides for itself.
type silenceLimit time.Duration

// attemptsPerLimit is how many TCP connection attempts DialContext starts within one silenceLimit.
const attemptsPerLimit = 8

// watch makes the kernel close a connection once it has been silent for the limit. If the system refuses an option,
// yamux's keep-alive still closes the connection later.
func (l silenceLimit) watch(conn net.Conn) {
	socket, ok := conn.(interface {
		syscall.Conn
		SetKeepAliveConfig(net.KeepAliveConfig) error
	})
	if !ok {
		return
	}
	// Keep-alive probes give the peer of an idle connection something to acknowledge. Their period is rounded up to
	// whole seconds.
	period := time.Duration(l) / 4
	_ = socket.SetKeepAliveConfig(net.KeepAliveConfig{Enable: true, Idle: period, Interval: period, Count: 3})
	if raw, err := socket.SyscallConn(); err == nil {
		l.boundRetransmission(raw)
	}
}

// DialContext opens a TCP connection. It starts further attempts at short intervals, because TCP retransmits a lost SYN
// only after a second or more. Earlier attempts continue, so a long round trip does no harm. It returns the result of
// the first attempt to finish.
func (l silenceLimit) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	type result struct {
		conn net.Conn
		err  error
	}
	first := make(chan result)
	decided := make(chan struct{})
	defer close(decided)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	dialer := net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
		l.boundRetransmission(raw)
		return nil
	}}
	attempt := func() {
		conn, err := dialer.DialContext(ctx, network, address)
		select {
		case first <- result{conn, err}:
		case <-decided:
			if err == nil {
				conn.Close()
			}
		}
	}
	for {
		go attempt()
		select {
		case r := <-first:
			return r.conn, r.err
		case <-time.After(time.Duration(l) / attemptsPerLimit):
		}
	}
}

// watchedSecurity is a TLS transport that applies a silenceLimit to each socket just before the handshake. By then
// libp2p has set its own keep-alive period, so it cannot overwrite the limit's.
type watchedSecurity struct {
	sec.SecureTransport
	limit silenceLimit
}

func (s watchedSecurity) SecureInbound(ctx context.Context, conn net.Conn, id peer.ID) (sec.SecureConn, error) {
	s.limit.watch(conn)
	return s.SecureTransport.SecureInbound(ctx, conn, id)
}

func (s watchedSecurity) SecureOutbound(ctx context.Context, conn net.Conn, id peer.ID) (sec.SecureConn, error) {
	s.limit.watch(conn)
	return s.SecureTransport.SecureOutbound(ctx, conn, id)
}
