package documents

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"carbonledger/internal/longtest"
	"carbonledger/test/process"

	"golang.org/x/sys/unix"
)

var (
	rounds    = flag.Int("rounds", 4, "requests of the other party for each route and kind of load")
	memoryCap = flag.Bool("memory-cap", false, "let the kernel enforce the memory limit; not with cgo or the race detector")
)

const (
	memoryLimit           = 300e6
	connectionsPerAddress = 150
)

// call is one request, with the status that it gets if it is admitted.
type call struct {
	status             int
	token, line        string
	body, extraHeaders string
}

func (c call) send(conn net.Conn, bodyBytes int) error {
	_, err := fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: x\r\nAuthorization: %s\r\nContent-Length: %d\r\n%s\r\n",
		c.line, c.token, len(c.body), c.extraHeaders)
	if err == nil && bodyBytes > 0 {
		_, err = io.CopyN(conn, strings.NewReader(c.body), int64(bodyBytes))
	}
	return err
}

// exchange returns the status and the start of the answer.
func (c call) exchange(conn net.Conn) (int, string, error) {
	if err := c.send(conn, len(c.body)); err != nil {
		return 0, "", err
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	start, _ := io.ReadAll(io.LimitReader(response.Body, 300))
	_, err = io.Copy(io.Discard, response.Body)
	return response.StatusCode, string(start), err
}

func (s *site) call(c call) string {
	s.T.Helper()
	conn, err := net.Dial("tcp", s.listen)
	s.must(err)
	defer conn.Close()
	s.must(conn.SetDeadline(time.Now().Add(2 * time.Minute)))
	status, answer, err := c.exchange(conn)
	if err != nil || status != c.status {
		s.T.Fatalf("%.100s: status %d, want %d: %v %s", c.line, status, c.status, err, answer)
	}
	return answer
}

// load sends calls from four addresses until stop is called. With stall, it finishes no request and reads no answer.
func (s *site) load(calls []call, stall bool) (stop func()) {
	ctx, cancel := context.WithTimeout(s.T.Context(), 5*time.Minute)
	var all sync.WaitGroup
	for i := range 4 * connectionsPerAddress {
		c, dialer := calls[i/4%len(calls)], net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, byte(2+i%4))}}
		all.Go(func() {
			for ctx.Err() == nil {
				conn, err := dialer.DialContext(ctx, "tcp", s.listen)
				if err != nil {
					return
				}
				_ = conn.(*net.TCPConn).SetWriteBuffer(64 << 10) // or the sender's copying would be most of the load
				keep := context.AfterFunc(ctx, func() { _ = conn.Close() })
				if stall {
					_ = c.send(conn, len(c.body)-1)
					return
				}
				for err == nil {
					_, _, err = c.exchange(conn)
				}
				keep()
				_ = conn.Close()
			}
		})
	}
	return func() {
		cancel()
		all.Wait()
	}
}

// routes reads them from the metrics, which have a series for each from the start.
func (s *site) routes() (all []string) {
	text, err := s.scrape()
	s.must(err)
	for _, match := range regexp.MustCompile(`code="429",route="(.*)"`).FindAllStringSubmatch(text, -1) {
		all = append(all, match[1])
	}
	slices.Sort(all)
	return all
}

// TestOnePartyAtItsWorst requires that another party is served on every route, or on every third in the sample. It logs
// the latencies.
func TestOnePartyAtItsWorst(t *testing.T) {
	longtest.Slow(t)
	s := newSite(t, Store{Address: t.TempDir()}, Store{Address: t.TempDir()}, []string{"GOGC="})
	flags := []string{"--export-token-file", s.write("token", exportToken)}
	s.restart(t, flags...)
	cases, routes := s.worstCases(), s.routes()
	if covered := slices.Sorted(maps.Keys(cases)); !slices.Equal(covered, routes) {
		t.Errorf("the routes %q need a case each, and have %q", routes, covered)
	}
	for i, route := range slices.Sorted(maps.Keys(cases)) {
		if i%longtest.Size(3, 1) != 0 {
			continue
		}
		s.Subtest(strings.ReplaceAll(route, "/", " "), func(t *testing.T) {
			s.restart(t, flags...)
			defer s.service.Kill()
			if *memoryCap {
				s.must(unix.Prlimit(s.service.PID(), unix.RLIMIT_DATA, &unix.Rlimit{Cur: memoryLimit, Max: memoryLimit}, nil))
			}
			c := cases[route]
			for _, worst := range c.worst {
				s.call(worst) // each must get as far as it is meant to
			}
			flooded, stalled := s.p99(c, false), s.p99(c, true)
			t.Logf("%-45s p99 %3d ms in a flood, %3d ms beside stalled requests; peak %3d MB",
				route, flooded.Milliseconds(), stalled.Milliseconds(), s.peakMemory()/1e6)
			if s.peakMemory() >= memoryLimit {
				t.Error("the service used too much memory")
			}
		})
	}
}

func (s *site) p99(c worstCase, stall bool) time.Duration {
	stop := s.load(c.worst, stall)
	defer stop()
	var latencies []time.Duration
	for range *rounds {
		process.HoldFault(40 * time.Millisecond)
		usual := c.usual()
		began := time.Now()
		s.call(usual)
		latencies = append(latencies, time.Since(began))
		s.call(call{status: 200, line: "GET /healthz"})
	}
	slices.Sort(latencies)
	return latencies[(len(latencies)*99-1)/100]
}

func TestNeighboursAndColleaguesAreServed(t *testing.T) {
	longtest.Slow(t)
	s := newSite(t, Store{Address: t.TempDir()}, Store{Address: t.TempDir()}, nil)
	s.restart(t)
	dial := func() net.Conn {
		conn, err := net.Dial("tcp", s.listen)
		s.must(err)
		t.Cleanup(func() { _ = conn.Close() })
		s.must(conn.SetDeadline(time.Now().Add(time.Minute)))
		return conn
	}
	large := s.posting(firm, nil, noticeWith(nil))
	large.body += strings.Repeat(" ", 4_000_000)
	waiting, slow := large, dial()
	waiting.extraHeaders = "Expect: 100-continue\r\n"
	answers := bufio.NewReader(slow)
	wantStatus := func(want int) {
		response, err := http.ReadResponse(answers, nil)
		s.must(err)
		defer response.Body.Close()
		if response.StatusCode != want {
			t.Errorf("the slow request: %s", response.Status)
		}
	}
	s.must(waiting.send(slow, 0))
	wantStatus(http.StatusContinue)

	for range 400 {
		dial()
	}
	s.call(call{status: 200, line: "GET /healthz"})
	id := s.create(large)
	for range 3 { // the party's other places for postings
		conn := dial()
		s.must(waiting.send(conn, 0))
		_, err := conn.Read(make([]byte, 1))
		s.must(err)
	}
	s.call(call{status: 200, token: large.token, line: "GET " + requests + "/" + id})
	_, err := io.WriteString(slow, large.body)
	s.must(err)
	wantStatus(http.StatusOK)
}
