//go:build retries && linux

package retries

import (
	"context"
	"errors"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// fault is what goes wrong during one attempt.
type fault string

const (
	noFault     fault = "no fault"
	lostAnswer  fault = "lost answer"
	lostRequest fault = "lost request"
	offline     fault = "no validator reachable"
	killEarly   fault = "caller killed before delivery"
	killHeld    fault = "caller killed before the answer"
	killLate    fault = "caller killed after the answer"
	fullDisk    fault = "output to a full disk"
	closedPipe  fault = "output to a closed pipe"
	killLeader  fault = "leader killed"
)

// attempt is one run of a command, or one call, as its proxy sees it.
type attempt struct {
	fault fault
	// kill ends the caller.
	kill context.CancelFunc
	// toInbox aims the fault at the request to the inbox, and not at the submission to the ledger.
	toInbox atomic.Bool
	// struck is set once the fault has happened, and unanswered once a server was unavailable.
	struck, unanswered atomic.Bool
	// losses counts the requests and answers that the proxy has lost.
	losses atomic.Int32
}

func (a *attempt) killed() bool {
	return a.struck.Load() && (a.fault == killEarly || a.fault == killHeld || a.fault == killLate)
}

// targets reports whether the fault applies to a request.
func (a *attempt) targets(r *http.Request) bool {
	if a.toInbox.Load() {
		return r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/requests")
	}
	return strings.HasSuffix(r.URL.Path, "/Submit")
}

// proxy stands between one caller and all servers, and causes the fault of the caller's current attempt.
type proxy struct {
	current atomic.Pointer[attempt]
	// leaderKills asks the test's goroutine to kill the leader.
	leaderKills chan<- struct{}
}

type protocol int

const (
	validatorGRPC protocol = iota
	validatorHTTP
	documentsHTTP
)

type connectionKey struct{}

var errLost = errors.New("the answer is lost")

// listen returns an address that leads to a server.
func (p *proxy) listen(t *testing.T, server string, speaks protocol) string {
	var protocols http.Protocols
	protocols.SetUnencryptedHTTP2(speaks == validatorGRPC)
	protocols.SetHTTP1(speaks != validatorGRPC)
	transport := &http.Transport{Protocols: &protocols}
	cutOff := func(a *attempt, connection net.Conn) bool {
		if a.fault != offline || speaks == documentsHTTP {
			return false
		}
		a.struck.Store(true)
		a.unanswered.Store(true)
		_ = connection.Close()
		return true
	}
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a := p.current.Load()
		if !cutOff(a, r.Context().Value(connectionKey{}).(net.Conn)) {
			p.forward(a, w, r, server, transport)
		}
	}))
	s.Config.Protocols = &protocols
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.Config.ConnContext = func(ctx context.Context, connection net.Conn) context.Context {
		cutOff(p.current.Load(), connection)
		return context.WithValue(ctx, connectionKey{}, connection)
	}
	s.Start()
	t.Cleanup(func() {
		_ = s.Config.Close()
		transport.CloseIdleConnections()
	})
	return s.Listener.Addr().String()
}

func (p *proxy) forward(a *attempt, w http.ResponseWriter, r *http.Request, server string, via http.RoundTripper) {
	connection := r.Context().Value(connectionKey{}).(net.Conn)
	// After a closed connection, a gRPC client tries the next validator. A reset stream then ends its call, so that no
	// attempt has to wait for a timeout.
	lose := func() {
		if a.losses.Add(1) == 1 {
			_ = connection.Close()
		}
		panic(http.ErrAbortHandler)
	}
	if a.targets(r) && !p.deliver(r.Context(), a) {
		lose()
	}
	relay := httputil.ReverseProxy{
		Transport: via,
		ErrorLog:  log.New(io.Discard, "", 0),
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(&url.URL{Scheme: "http", Host: server}) },
		ModifyResponse: func(answer *http.Response) error {
			status := answer.Header.Get("Grpc-Status") // a header only if the call has failed
			if status == "14" || status == "4" || answer.StatusCode >= http.StatusInternalServerError {
				a.unanswered.Store(true)
			}
			if a.targets(r) && status == "" && answer.StatusCode < http.StatusMultipleChoices && !a.passAnswer() {
				return errLost
			}
			return nil
		},
		ErrorHandler: func(_ http.ResponseWriter, _ *http.Request, err error) {
			if errors.Is(err, errLost) {
				lose()
			}
			a.unanswered.Store(true)
			_ = connection.Close()
		},
	}
	relay.ServeHTTP(w, r)
}

// deliver causes the faults that precede a submission, and reports whether the server gets it.
func (p *proxy) deliver(ctx context.Context, a *attempt) bool {
	switch {
	case a.fault == lostRequest:
		a.struck.Store(true)
		return false
	case a.fault == killEarly:
		a.struck.Store(true)
		a.kill()
		return false
	case a.fault == killLeader && !a.struck.Load():
		select {
		case p.leaderKills <- struct{}{}:
			a.struck.Store(true)
		case <-ctx.Done():
		}
	}
	return true
}

// passAnswer causes the faults that follow a submission, and reports whether the caller gets the answer.
func (a *attempt) passAnswer() bool {
	switch a.fault {
	case lostAnswer:
		a.struck.Store(true)
		return false
	case killHeld:
		a.struck.Store(true)
		a.kill()
		return false
	case killLate:
		a.struck.Store(true)
		time.AfterFunc(rand.N(5*time.Millisecond), a.kill)
	case fullDisk, closedPipe:
		a.struck.Store(true)
	}
	return true
}
