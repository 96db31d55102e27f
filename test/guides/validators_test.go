//go:build unix

package guides

import (
	"context"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	"carbonledger/cli/local"
	"carbonledger/node/api"
	"carbonledger/test/process"
)

// awaitValidators waits until the block's background commands have started, and every running validator serves at the
// height that any of them had reached. Without a majority none can serve, and the page shows what they answer.
func (s *guideShell) awaitValidators() {
	s.t.Helper()
	jobs, err := os.ReadFile(filepath.Join(s.records, "jobs"))
	if err != nil {
		s.t.Fatal(err)
	}
	for job := range strings.FieldsSeq(string(jobs)) {
		pid, _ := strconv.Atoi(job)
		process.Until(s.t, "a background command starts the program", func() error {
			running := runsNow(pid)
			if s.noteStarted(); running && s.started[pid] == "" {
				return fmt.Errorf("process %d has not", pid)
			}
			return nil
		})
	}
	var newest uint64
	for range 2 { // the first round finds the height
		for pid, args := range s.commands("node") {
			process.Until(s.t, "carbonledger "+args+" serves", func() error {
				// A validator takes a moment to stop, so the majority is counted again on every try.
				if !runsNow(pid) || !s.majorityRuns() {
					return nil
				}
				status, err := statusAt(s.setting(args, "api-listen"))
				if err != nil {
					return err
				}
				if newest = max(newest, status.Head.Height); !status.Serving || status.Head.Height < newest {
					return fmt.Errorf("serving %v at height %d of %d", status.Serving, status.Head.Height, newest)
				}
				return nil
			})
		}
	}
}

// awaitDocuments waits until each newly started document service is healthy, unless the page has stopped the ledger.
func (s *guideShell) awaitDocuments() {
	s.t.Helper()
	client := &http.Client{Timeout: 10 * time.Second}
	for pid, args := range s.commands("documents serve") {
		s.reservePorts(s.setting(args, "listen"))
		process.Until(s.t, "carbonledger "+args+" is healthy", func() error {
			if s.healthy[pid] || !runsNow(pid) || !s.majorityRuns() {
				return nil
			}
			response, err := client.Get("http://" + s.setting(args, "listen") + "/healthz")
			if err != nil {
				return err
			}
			defer response.Body.Close()
			if s.healthy[pid] = response.StatusCode == http.StatusOK; !s.healthy[pid] {
				return fmt.Errorf("it answers %s", response.Status)
			}
			return nil
		})
	}
}

// reservePorts keeps the ports of a practice network from other tests while the page has stopped it. local.FreePorts
// skips a block of ports while someone listens on its first. If that fails, this process has the block already.
func (s *guideShell) reservePorts(address string) {
	const block = 200
	if at, err := netip.ParseAddrPort(address); err == nil {
		if lock, err := net.Listen("tcp", process.Loopback(int(at.Port())/block*block)); err == nil {
			s.t.Cleanup(func() { _ = lock.Close() })
		}
	}
}

// noteStarted reads which processes the wrapper has started meanwhile.
func (s *guideShell) noteStarted() {
	for _, line := range s.record("started") {
		id, args, _ := strings.Cut(line, " ")
		if pid, err := strconv.Atoi(id); err == nil {
			s.started[pid] = args
		}
	}
}

// commands returns the arguments of the processes that were started with a subcommand.
func (s *guideShell) commands(name string) map[int]string {
	all := map[int]string{}
	for pid, args := range s.started {
		if strings.HasPrefix(args+" ", name+" ") {
			all[pid] = args
		}
	}
	return all
}

// runsNow is false for a zombie too, which the shell has not waited for.
func runsNow(pid int) bool {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return false
	}
	_, behind, _ := strings.Cut(string(b), ") ")
	return !strings.HasPrefix(behind, "Z")
}

// majorityRuns reports whether most of the validators that the page has started are running.
func (s *guideShell) majorityRuns() bool {
	all, running := map[string]bool{}, map[string]bool{} // by their arguments
	for pid, args := range s.commands("node") {
		all[args] = true
		if runsNow(pid) {
			running[args] = true
		}
	}
	return 2*len(running) > len(all)
}

// statusAt asks a validator once, anonymously. The client would keep trying one that has stopped meanwhile.
func statusAt(address string) (*api.StatusResponse, error) {
	c, err := api.NewClient(api.ClientConfig{Addresses: []string{address}})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	return c.Status(ctx, &api.StatusRequest{})
}

// setting is a flag of a service, from its arguments or its file.
func (s *guideShell) setting(args, name string) string {
	if m := regexp.MustCompile(`--` + name + `[= ](\S+)`).FindStringSubmatch(args); m != nil {
		return m[1]
	}
	if m := regexp.MustCompile(`--config[= ](\S+)`).FindStringSubmatch(args); m != nil {
		b, _ := os.ReadFile(filepath.Join(s.dir, m[1]))
		if m := regexp.MustCompile(`(?m)^` + name + ` *= *"(.*)"$`).FindSubmatch(b); m != nil {
			return string(m[1])
		}
	}
	return ""
}

// checkLogs fails the test if a process that the page sent to a log panicked, raced or diverged. It shows the logs
// of a test that has failed.
func (s *guideShell) checkLogs() {
	dir := os.DirFS(s.dir)
	top, _ := fs.Glob(dir, "*.log")
	below, _ := fs.Glob(dir, "*/*.log")
	for _, name := range append(top, below...) {
		log, err := fs.ReadFile(dir, name)
		if crash := local.Crash(log); err != nil || crash != "" {
			s.t.Errorf("%s: panicked or raced (%v):\n%s", name, err, crash)
		} else if line := process.Divergence.Find(log); line != nil {
			s.t.Errorf("%s reports a divergence: %s", name, line)
		} else if s.t.Failed() {
			s.t.Logf("the end of %s:\n%s", name, log[max(0, len(log)-3000):])
		}
	}
}
