//go:build unix

package binary

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// piped is the program with both outputs on one file.
type piped struct {
	cmd  *exec.Cmd
	done chan struct{}
}

func startPiped(t *testing.T, out *os.File, args ...string) *piped {
	t.Helper()
	p := &piped{cmd: exec.Command(process.Program(), args...), done: make(chan struct{})}
	p.cmd.Stdout, p.cmd.Stderr = out, out
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() { _ = p.cmd.Wait(); close(p.done) }()
	t.Cleanup(func() { _ = p.cmd.Process.Kill(); <-p.done })
	return p
}

func (p *piped) awaitExit(t *testing.T, code int) {
	t.Helper()
	process.Until(t, "the process exits", func() error {
		select {
		case <-p.done:
			return nil
		default:
			return errors.New("it is still running")
		}
	})
	if p.cmd.ProcessState.ExitCode() != code {
		t.Fatalf("the process ended with %s, want exit code %d", p.cmd.ProcessState, code)
	}
}

// logPipe is the write end of a pipe whose reader is "reading", "gone", or "stalled" with the pipe full.
func logPipe(t *testing.T, reader string) *os.File {
	t.Helper()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = r.Close(), w.Close() })
	switch reader {
	case "reading":
		go func() { _, _ = io.Copy(io.Discard, r) }()
	case "gone":
		_ = r.Close()
	case "stalled":
		raw, err := w.SyscallConn()
		if err == nil {
			err = raw.Control(func(fd uintptr) { // the descriptor does not block yet
				for n := 1; n > 0; n, _ = syscall.Write(int(fd), []byte{'\n'}) {
				}
			})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return w
}

// TestServersSurviveTheirLogReader: a validator, the site and the backup work whatever becomes of their log's reader,
// ignore SIGHUP, and stop in order on SIGTERM.
func TestServersSurviveTheirLogReader(t *testing.T) {
	t.Parallel()
	for _, reader := range []string{"reading", "gone", "stalled"} {
		t.Run(reader, func(t *testing.T) {
			t.Parallel()
			n := process.Found(t, one())
			v, site, backup := n.Validators[0], process.FreeAddress(t), t.TempDir()
			node := slices.DeleteFunc(v.Args(), func(a string) bool { return a == "--stop-with-stdin" })
			var all []*piped
			for _, server := range []struct {
				args  []string
				works func() error
			}{
				{node, func() error { return process.Get("http://" + v.HTTP + "/checkpoint") }},
				{[]string{"web", "--api", v.API, "--listen", site}, func() error { return process.Get("http://" + site + "/") }},
				{
					[]string{"archive", "http://" + v.HTTP, "--follow", "500ms", "--to", backup,
						"--policy", n.Path("policy.txt"), "--token-file", n.Path("keys", "auditor.token")},
					func() error { _, err := os.Stat(filepath.Join(backup, "checkpoint")); return err },
				},
			} {
				p := startPiped(t, logPipe(t, reader), server.args...)
				process.Await(t, server.args[0], func() (any, error) {
					select {
					case <-p.done:
						t.Fatalf("%s ended with %s", server.args[0], p.cmd.ProcessState)
					default:
					}
					return nil, server.works()
				})
				_ = p.cmd.Process.Signal(syscall.SIGHUP)
				all = append(all, p)
			}
			n.AsAt(n.Validators, "bank", "deposit", "--to", "entity-1", "--yuan", "1", "--yes").Must()
			// A second node on the same directory fails, and exits although nobody takes its last words.
			all = append(all, startPiped(t, logPipe(t, reader), node...))
			all[3].awaitExit(t, 1)
			for _, p := range all[:3] {
				_ = p.cmd.Process.Signal(syscall.SIGTERM)
			}
			for _, p := range all[:3] {
				p.awaitExit(t, 0)
			}
		})
	}
}

// TestLowFileLimit: clients cannot take the descriptors that storage needs.
func TestLowFileLimit(t *testing.T) {
	t.Parallel()
	const limit = 512
	n := process.Found(t, one())
	v := n.Validators[0]
	process.Runner{T: t, Dir: n.Dir}.Shell("ulimit -n 64; exec carbonledger "+strings.Join(v.Args(), " ")).Want(1, "the limit of open files is 64", "ulimit -n")
	v.Wrapper = []string{"sh", "-c", fmt.Sprintf(`ulimit -n %d; exec "$0" "$@"`, limit)}
	n.Start(v)
	ctx, cancel := context.WithTimeout(t.Context(), 2*process.Patience)
	defer cancel()
	client := n.Client("", v)
	if _, err := client.Head(ctx); err != nil { // connects before the others
		t.Fatal(err)
	}
	// More than the Raft log's memory table holds, so that the store must open files.
	deposits, raws := slices.Repeat([]tx.Operation{process.Deposit("entity-1", 1)}, 2000), make([][]byte, 150)
	for i := range raws {
		raws[i] = n.Sign("bank", deposits...)
	}
	var held []net.Conn
	release := func() {
		for _, c := range held {
			_ = c.Close()
		}
	}
	defer release()
	for _, address := range []string{v.HTTP, v.Metrics, v.API} {
		for range limit {
			c, err := net.DialTimeout("tcp", address, process.Patience)
			if err != nil {
				t.Fatal(err)
			}
			held = append(held, c)
			if address != v.API {
				_, _ = io.WriteString(c, "GET /none HTTP/1.1\r\nHost: test\r\n\r\n") // it may be closed already
			}
		}
	}
	for some := range slices.Chunk(raws, 50) {
		receipts, err := client.Submit(ctx, some)
		if err != nil || receipts[0].Reason != tx.Accepted {
			t.Fatalf("submit while clients hold connections: %v\n%s", err, v.Process().Tail())
		}
	}
	release()
	n.AwaitServing(v)
	n.Stop(v)
}

// startSite runs "web" until the test ends, and waits until it listens.
func startSite(t *testing.T, environment []string, args ...string) (p *process.Process, address string) {
	t.Helper()
	address = process.FreeAddress(t)
	p = process.Runner{T: t, Env: environment}.Spawn("web", append([]string{"web", "--listen", address}, args...)...)
	p.AwaitLog(address)
	return p, address
}

// TestCertificateRenewal: every port of a validator, and the site, show a renewed certificate without a restart, and
// the previous one while the files do not match.
func TestCertificateRenewal(t *testing.T) {
	t.Parallel()
	cert, key := certificate(t)
	newCert, newKey := certificate(t)
	n := process.Start(t, one("--tls-cert", cert, "--tls-key", key))
	v := n.Validators[0]
	site, address := startSite(t, nil, "--api", v.API, "--tls-cert", cert, "--tls-key", key)
	shows := func(file string) func() error {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		want, _ := pem.Decode(text)
		return func() error {
			for _, at := range []string{v.API, v.HTTP, v.Metrics, address} {
				c, err := tls.Dial("tcp", at, &tls.Config{InsecureSkipVerify: true, NextProtos: []string{"h2", "http/1.1"}})
				if err != nil {
					return err
				}
				got := c.ConnectionState().PeerCertificates[0].Raw
				_ = c.Close()
				if !bytes.Equal(got, want.Bytes) {
					return fmt.Errorf("%s shows another certificate", at)
				}
			}
			return nil
		}
	}
	showsOld, showsNew := shows(cert), shows(newCert)
	if err := os.Rename(newCert, cert); err != nil {
		t.Fatal(err)
	}
	process.Until(t, "a warning about the half-renewed files", func() error {
		if err := showsOld(); err != nil {
			t.Fatal(err)
		}
		for _, p := range []*process.Process{v.Process(), site} {
			if !strings.Contains(p.Log(), "cannot reload the TLS certificate") {
				return errors.New(p.Tail())
			}
		}
		return nil
	})
	if err := os.Rename(newKey, key); err != nil {
		t.Fatal(err)
	}
	process.Until(t, "the renewed certificate", showsNew)
}

// loopbackProxy is an HTTP proxy that tunnels every CONNECT to the same port on loopback.
func loopbackProxy(t *testing.T) *httptest.Server {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		to, err := net.Dial("tcp", "127.0.0.1:"+r.URL.Port())
		if err != nil {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		defer to.Close()
		from, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		defer from.Close()
		_, _ = io.WriteString(from, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(to, from); _ = to.Close() }()
		_, _ = io.Copy(from, to)
	}))
	t.Cleanup(s.Close)
	return s
}

// TestOneWayToTrust: audit, status and the site recognise a validator by the genesis document, directly and through a
// proxy. If the proxy is down, they name it.
func TestOneWayToTrust(t *testing.T) {
	t.Parallel()
	n := process.Start(t, one())
	v, proxy := n.Validators[0], loopbackProxy(t)
	n.AwaitCheckpoint(v)
	// Only the proxy knows this host.
	far := func(address string) string { return strings.Replace(address, "127.0.0.1", "validator.invalid", 1) }
	through := func(line string) process.Result {
		return process.Runner{T: t, Dir: n.Dir}.Shell("HTTPS_PROXY=http://user:secret@" + proxy.Listener.Addr().String() + " carbonledger " + line + " --genesis genesis.toml")
	}
	audit := func(name string) string {
		return "audit " + name + "=https://" + far(v.HTTP) + " --policy policy.txt --token-file keys/auditor.token"
	}
	status := "status --api wuhan-1=" + far(v.API)
	through(audit("wuhan-1")).Want(0, "passed")
	through(audit("other-1")).Want(1, "shows the TLS key of wuhan-1")
	through(status).Want(0, "wuhan-1")

	_, direct := startSite(t, nil, "--api", v.API, "--genesis", n.Genesis, "--log", "https://"+v.HTTP)
	site, proxied := startSite(t, []string{"HTTPS_PROXY=" + proxy.URL}, "--api", v.API, "--genesis", n.Genesis, "--log", "wuhan-1=https://"+far(v.HTTP))
	for _, address := range []string{direct, proxied} {
		if err := process.Get("http://" + address + "/log/checkpoint"); err != nil {
			t.Errorf("the site's checkpoint: %v\n%s", err, site.Tail())
		}
	}

	proxy.Close()
	named := "through the proxy " + proxy.URL
	site, proxied = startSite(t, []string{"HTTPS_PROXY=" + proxy.URL}, "--api", v.API, "--genesis", n.Genesis, "--log", "wuhan-1=https://"+far(v.HTTP))
	go func() { _ = process.Get("http://" + proxied + "/log/checkpoint") }()
	for _, line := range []string{audit("wuhan-1"), status + " --timeout 3s"} {
		if r := through(line).Want(1, named); strings.Contains(r.Stdout+r.Stderr, "secret") {
			t.Errorf("the proxy's password is shown: %s%s", r.Stdout, r.Stderr)
		}
	}
	site.AwaitLog(named)
}
