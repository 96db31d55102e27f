//go:build linux

package link

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"
)

// dialEcho connects this process, as a member in Wuhan, to an echo server at a site.
func dialEcho(t testing.TB, site string) (*Network, net.Conn) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = server.Close() })
	go func() {
		if conn, err := server.Accept(); err == nil {
			defer conn.Close()
			_, _ = io.Copy(conn, conn)
		}
	}()
	n := &Network{OnError: func(err error) { t.Error(err) }, members: []Member{{Site: "Wuhan", PID: os.Getpid}}}
	proxy, err := n.Add(Member{Site: site, Advertised: "127.0.0.1:0", Actual: server.Addr().String(), PID: func() int { return 0 }})
	must(t, err)
	t.Cleanup(func() { _ = proxy.Close() })
	conn, err := net.Dial("tcp", proxy.(net.Listener).Addr().String())
	must(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return n, conn
}

func roundTrip(t testing.TB, conn net.Conn) time.Duration {
	began, answer := time.Now(), make([]byte, 4)
	_, err := io.WriteString(conn, "ping")
	must(t, err)
	if _, err := io.ReadFull(conn, answer); err != nil || string(answer) != "ping" {
		t.Fatalf("the answer is %q: %v", answer, err)
	}
	return time.Since(began)
}

func TestJitterKeepsOrder(t *testing.T) {
	n, conn := dialEcho(t, "Beijing")
	n.SetJitter(20 * time.Millisecond)
	sent := make([]byte, 1<<20) // at least 32 segments
	_, _ = rand.Read(sent)
	_, err := conn.Write(sent)
	must(t, err)
	got := make([]byte, len(sent))
	_, err = io.ReadFull(conn, got)
	must(t, err)
	if !bytes.Equal(got, sent) {
		t.Error("the echo differs")
	}
}

func TestReject(t *testing.T) {
	n, open := dialEcho(t, "Beijing")
	roundTrip(t, open)
	n.Reject("127.0.0.1:0")
	_, err := open.Read(make([]byte, 1))
	if !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("an open connection is not reset: %v", err)
	}
	later, err := net.Dial("tcp", open.RemoteAddr().String())
	if err == nil {
		defer later.Close()
		_, err = later.Read(make([]byte, 1))
	}
	if !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("a new connection is not reset: %v", err)
	}
}

// BenchmarkRoundTrip shows how exact the delay is on this machine, within a site and between two.
func BenchmarkRoundTrip(b *testing.B) {
	for _, site := range []string{"Wuhan", "Beijing"} {
		b.Run("Wuhan-"+site, func(b *testing.B) {
			_, conn := dialEcho(b, site)
			var took []time.Duration
			for b.Loop() {
				took = append(took, roundTrip(b, conn))
			}
			slices.Sort(took)
			b.ReportMetric(took[0].Seconds()*1000, "min-ms")
			b.ReportMetric(took[len(took)/2].Seconds()*1000, "median-ms")
		})
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
