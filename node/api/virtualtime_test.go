package api

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"
)

// The tests in this file are about waiting. They run on synctest's clock, which advances only while everything is
// blocked, so the speed of the machine does not matter.

// inMemory returns a server and a listener without sockets, on which synctest cannot wait.
func inMemory(t *testing.T, b Backend) (*Server, *bufconn.Listener) {
	t.Helper()
	server, err := NewServer(Config{Listen: "127.0.0.1:0"}, b)
	if err != nil {
		t.Fatal(err)
	}
	server.SetProblem("")
	t.Cleanup(func() { _ = server.Shutdown(context.Background()) })
	return server, bufconn.Listen(64 << 10)
}

// TestAnOfficeNoticesNothing: two hundred people behind one address, all at once, are neither refused nor left
// waiting for a timer.
func TestAnOfficeNoticesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSolo(t, 1)
		server, l := inMemory(t, s)
		go func() { _ = server.grpc.Serve(server.LimitListener(l)) }()
		dialer := grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return l.DialContext(ctx) })
		var people []LedgerClient
		for range 200 {
			people = append(people, NewLedgerClient(dial(t, "passthrough:///office", ourCodec(), dialer)))
		}
		began := time.Now()
		for burst := range 5 {
			var wg sync.WaitGroup
			for i, l := range people {
				for range 4 {
					wg.Go(func() {
						if _, err := l.GetParty(t.Context(), &GetPartyRequest{Id: "e00"}); err != nil {
							t.Error(err)
						}
					})
				}
				if i%20 == burst {
					raw := s.sign(t, "bank", fmt.Sprintf("%d/%d", burst, i), deposit("e00", 1))
					wg.Go(func() {
						if _, err := l.Submit(t.Context(), &SubmitRequest{Transactions: [][]byte{raw}}); err != nil {
							t.Error(err)
						}
					})
				}
			}
			wg.Wait()
		}
		if waited := time.Since(began); waited > 0 {
			t.Errorf("somebody waited %v", waited)
		}
	})
}

// TestEventsLast: a stream goes on long after the time that the HTTP server gives a request.
func TestEventsLast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSolo(t, 1)
		server, l := inMemory(t, s)
		h := server.HTTPServer(nil)
		go func() { _ = h.Serve(l) }()
		defer h.Close()
		transport := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return l.DialContext(ctx) }}
		defer transport.CloseIdleConnections()
		out, err := (&http.Client{Transport: transport}).Get("http://n1/v1/events")
		if err != nil {
			t.Fatal(err)
		}
		defer out.Body.Close()
		time.Sleep(3 * max(h.ReadTimeout, h.WriteTimeout, h.IdleTimeout))
		late := s.must(t, "bank", "late", deposit("e00", 1))
		for lines := bufio.NewScanner(out.Body); lines.Scan(); {
			if strings.Contains(strings.ReplaceAll(lines.Text(), " ", ""), fmt.Sprintf(`"height":"%d"`, late.Height)) {
				return
			}
		}
		t.Error("the stream ended")
	})
}

// TestNodesThatRefuseHadNoEffect: the client tries until its deadline, and then knows whether the outcome is open.
func TestNodesThatRefuseHadNoEffect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSolo(t, 1)
		raw := s.sign(t, "bank", "r", deposit("e00", 1))
		server, l := inMemory(t, s)
		go func() { _ = server.grpc.Serve(l) }()
		closed := bufconn.Listen(1)
		closeQuietly(closed)
		submit := func(listeners ...*bufconn.Listener) error {
			c := &Client{}
			for _, l := range listeners {
				dialer := grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return l.DialContext(ctx) })
				conn := dial(t, "passthrough:///n", ourCodec(), dialer)
				c.nodes = append(c.nodes, &node{conn: conn, ledger: NewLedgerClient(conn)})
			}
			_, err := c.Submit(t.Context(), [][]byte{raw})
			return err
		}
		if err := submit(closed, closed); !errors.Is(err, ErrWithoutEffect) || errors.Is(err, ErrUnknownOutcome) {
			t.Errorf("nobody listens: %v", err)
		}
		for _, refusal := range []error{fmt.Errorf("%w: no leader", ErrWithoutEffect), ErrOverloaded} {
			s.set(func() { s.refuse = refusal })
			if err := submit(l, closed); !errors.Is(err, ErrWithoutEffect) || errors.Is(err, ErrUnknownOutcome) {
				t.Errorf("%v: %v", refusal, err)
			}
		}
		s.set(func() { s.refuse = fmt.Errorf("%w: lost the lead", ErrUnknownOutcome) })
		if err := submit(l, closed); !errors.Is(err, ErrUnknownOutcome) || errors.Is(err, ErrWithoutEffect) {
			t.Errorf("lost the lead: %v", err)
		}
	})
}

// TestHeightThatNeverComes checks that the node reports its height before the caller's deadline.
func TestHeightThatNeverComes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSolo(t, 1)
		s.grow(t, 1, 1)
		server, l := inMemory(t, s)
		go func() { _ = server.grpc.Serve(l) }()
		dialer := grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return l.DialContext(ctx) })
		reader := NewLedgerClient(dial(t, "passthrough:///n", ourCodec(), dialer))
		raw := s.sign(t, "bank", "r", deposit("e00", 1))
		_, query := reader.GetParty(brief(t), &GetPartyRequest{Id: "e00", MinHeight: 99})
		_, check := reader.Check(brief(t), &CheckRequest{Transaction: raw, MinHeight: 99})
		for name, err := range map[string]error{"query": query, "check": check} {
			info := infoOf(err)
			if status.Code(err) != codes.Unavailable || info.GetReason() != reasonHeightNotReached ||
				info.Metadata["have"] != "1" || info.Metadata["want"] != "99" ||
				!strings.Contains(err.Error(), "at height 1, not yet at 99") {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

// attempts calls Client.each for nodes that fail as answer says, and returns when each of them was tried.
func attempts(ctx context.Context, nodes int, answer func(node int) error) (tried [][]time.Duration, err error) {
	c := &Client{}
	for range nodes {
		c.nodes = append(c.nodes, &node{})
	}
	tried, began := make([][]time.Duration, nodes), time.Now()
	err = c.each(ctx, queryRounds, func(_ context.Context, n *node, _ time.Duration) error {
		i := slices.Index(c.nodes, n)
		tried[i] = append(tried[i], time.Since(began))
		return answer(i)
	})
	return tried, err
}

// TestClientComesAgainWhenTold, and asks other nodes meanwhile.
func TestClientComesAgainWhenTold(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		answers := []error{crowded("requests"), nil}
		tried, err := attempts(t.Context(), 2, func(node int) error { return answers[node] })
		if err != nil || len(tried[0]) != 1 || !slices.Equal(tried[1], []time.Duration{0}) {
			t.Errorf("with another node: tried at %v: %v", tried, err)
		}
		tried, err = attempts(t.Context(), 1, func(int) error { return answers[0] })
		if info := infoOf(err); info == nil || info.Reason != reasonOverloaded || len(tried[0]) != queryRounds {
			t.Fatalf("with no other node: tried at %v: %v", tried, err)
		}
		for i := 1; i < queryRounds; i++ {
			if pause := tried[0][i] - tried[0][i-1]; pause < againTime || pause > 2*againTime {
				t.Errorf("a pause of %v, told %v", pause, againTime)
			}
		}
	})
}

// TestDeadlineKeepsTheCause checks that a retry just before the deadline does not hide why the node is unreachable.
func TestDeadlineKeepsTheCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const dialTime = 20 * time.Millisecond
		for timeout := dialTime + time.Millisecond; timeout < time.Second; timeout += time.Millisecond {
			ctx, cancel := context.WithTimeout(t.Context(), timeout)
			_, err := attempts(ctx, 1, func(int) error {
				select {
				case <-time.After(dialTime):
					return status.Error(codes.Unavailable, "connection refused")
				case <-ctx.Done():
					return status.FromContextError(ctx.Err()).Err()
				}
			})
			cancel()
			if status.Code(err) != codes.Unavailable || !strings.Contains(err.Error(), "connection refused") {
				t.Fatalf("with a timeout of %v: %v", timeout, err)
			}
		}
	})
}

// TestClientWaitsOutAnElection, but reports a lost quorum long before its own timeout.
func TestClientWaitsOutAnElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		elected := time.Now().Add(electionTime / 2)
		if _, err := attempts(t.Context(), 3, func(int) error {
			if time.Now().Before(elected) {
				return notCurrent("no leader")
			}
			return nil
		}); err != nil {
			t.Errorf("during an election: %v", err)
		}
		began := time.Now()
		if _, err := attempts(t.Context(), 3, func(int) error { return notCurrent("no quorum") }); !IsNotCurrent(err) || time.Since(began) > patience/2 {
			t.Errorf("without a quorum: %v after %v", err, time.Since(began))
		}
	})
}

// TestBriefProblemsGoUnnoticed: a read waits for a node that is about to be ready, and a stream outlasts an election.
func TestBriefProblemsGoUnnoticed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server, _ := inMemory(t, newSolo(t, 1))
		stream, stop, err := server.whileCurrent(t.Context(), fullName("Events"))
		if err != nil {
			t.Fatal(err)
		}
		defer stop()
		server.SetProblem("no leader is known")
		time.Sleep(electionTime / 2)
		time.AfterFunc(currentWait/2, func() { server.SetProblem("") })
		if w := serveRequest(server.Handler(), "GET", "/v1/parties/e00", ""); w.Code != 200 || w.Header().Get(headerProblem) != "" {
			t.Errorf("the read: %d %v", w.Code, w.Header())
		}
		if time.Sleep(time.Hour); stream.Err() != nil {
			t.Errorf("the stream: %v", context.Cause(stream))
		}
	})
}
