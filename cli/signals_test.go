//go:build unix

package cli_test

import (
	"encoding/json"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
)

// TestInterrupted: Ctrl-C while a log is asked says whether something is kept.
func TestInterrupted(t *testing.T) {
	o := clitest.NewOffline(t)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		// Run waits for this signal as long as it waits for the answer.
		if err := syscall.Kill(os.Getpid(), syscall.SIGINT); err != nil {
			t.Error(err)
		}
		<-r.Context().Done()
	}))
	defer server.Close()
	policy := filepath.Join(o.Dir, "policy.txt")
	goesOn := "stopped: run the same command again to resume"
	clitest.MustFail(t, exit.Failed, goesOn, "audit", server.URL, "--genesis", o.Genesis, "--policy", policy, "--dir", t.TempDir())
	clitest.MustFail(t, exit.Failed, "stopped: nothing is kept", "audit", server.URL, "--genesis", o.Genesis, "--policy", policy)
	clitest.MustFail(t, exit.Failed, goesOn, "archive", server.URL, "--until", "2024-01-02", "--policy", policy, t.TempDir())
}

// TestTwoInOneDirectory: a second audit in a directory says that it is taken.
func TestTwoInOneDirectory(t *testing.T) {
	longtest.Slow(t)
	s := clitest.Traded(t)
	dir := t.TempDir()
	audit := []string{"audit", s.Publish(), "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt"), "--dir", dir}
	clitest.MustRun(t, audit...)
	var locks []string
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Name() == "LOCK" {
			locks = append(locks, path)
		}
		return err
	})
	if err != nil || len(locks) == 0 {
		t.Fatalf("the store's lock: %v, %v", locks, err)
	}
	for _, path := range locks {
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		// A lock of the open file and not of the process (F_OFD_SETLK), so that it holds
		// against this process as another one's does.
		const ofdSetLock = 37
		if err := syscall.FcntlFlock(f.Fd(), ofdSetLock, &syscall.Flock_t{Type: syscall.F_WRLCK}); err != nil {
			t.Fatal(err)
		}
	}
	clitest.MustFail(t, exit.Failed, dir+" is in use by another process", audit...)
}

// onWrite is called with each text that a command writes.
type onWrite func(string)

func (f onWrite) Write(b []byte) (int, error) { f(string(b)); return len(b), nil }

// TestWatch: what changed is shown in a line of its own, and Ctrl-C is a good end.
func TestWatch(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t)
	var shown []string
	out := onWrite(func(text string) {
		if text == "" { // the end
			return
		}
		shown = append(shown, text)
		switch len(shown) {
		case 1:
			s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
		case 2:
			if err := syscall.Kill(os.Getpid(), syscall.SIGINT); err != nil {
				t.Error(err)
			}
		}
	})
	args := []string{"status", "--watch", "--json", "--api", s.Address, "--data", filepath.Join(s.Dir, "nodes", "wuhan-1"), "--genesis", s.Genesis}
	if code := cli.Run(args, strings.NewReader(""), out, io.Discard); code != exit.Done {
		t.Errorf("exit code %d", code)
	}
	if len(shown) != 2 || !strings.Contains(shown[0], `"height":0,`) || !strings.Contains(shown[1], `"height":1,`) {
		t.Fatalf("shown: %q", shown)
	}
	for _, line := range shown {
		if !json.Valid([]byte(line)) || strings.Count(line, "\n") != 1 {
			t.Errorf("no line of JSON: %q", line)
		}
	}
}
