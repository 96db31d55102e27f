//go:build linux

package campaign

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// stalls hold up the leader's work while its process keeps running.
var stalls = []fault{
	{"the leader's disk hangs", true, stalled(delaySyncs, 100*time.Second)},
	{"the leader's signer hangs", true, stalled(delaySigner, 100*time.Second)},
	{"the leader's disk takes 1.5 s", false, stalled(delaySyncs, 1500*time.Millisecond)},
	{"the leader's signer takes 1.5 s", false, stalled(delaySigner, 1500*time.Millisecond)},
}

// TestStalls is TestFaults on a network whose node keys are in signers. -runs repeats all stalls.
func TestStalls(t *testing.T) {
	t.Parallel()
	var n *network
	n = found(t, process.Options{Sites: process.FiveSites(), AnyLeader: true, Status: func(v *validator) (*api.StatusResponse, error) {
		c := n.Client("auditor", v)
		defer c.Close()
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		return c.Status(ctx, &api.StatusRequest{})
	}})
	for _, v := range n.Validators {
		n.moveKeyToSigner(v)
	}
	n.Start(n.Validators...)
	scores := map[string]*score{}
	for _, f := range stalls {
		if t.Failed() || !strings.Contains(f.name, *only) || !f.short && *only == "" && *runs == 1 {
			continue
		}
		n.Subtest(f.name, func(*testing.T) {
			s := new(score)
			for range *runs {
				n.endure(f, s)
			}
			scores[f.name] = s
		})
	}
	t.Logf("\n%s", table(stalls, scores))
}

// stalled keeps a delay on the leader until it reports that it is not ready, and all others give receipts without it.
func stalled(delay func(*network, *validator, time.Duration) (end func()), length time.Duration) func(*network, *load) {
	return func(n *network, l *load) {
		leader := n.Leader()
		others, began := n.Others(leader), time.Now()
		defer delay(n, leader, length)()
		n.AwaitStatus(others[0], "another leader", func(s *api.StatusResponse) bool { return s.Leader != "" && s.Leader != leader.Name })
		n.T.Logf("another validator leads after %v", time.Since(began).Round(time.Millisecond))
		for _, v := range others {
			l.awaitReceipts(1, v)
		}
		process.Until(n.T, "carbonledger_serving is 0", func() error { return hasMetric(leader, "carbonledger_serving 0") })
		n.AwaitStatus(leader, "not ready", func(s *api.StatusResponse) bool { return !s.Serving })
		n.refuses(leader.Name, n.asking([]*validator{leader}, "status", "--check", "--party", "auditor", "--key", n.KeyFile("auditor"))...)
	}
}

func hasMetric(v *validator, line string) error {
	got, err := (&http.Client{Timeout: 10 * time.Second}).Get("http://" + v.Metrics + "/metrics")
	if err != nil {
		return err
	}
	defer got.Body.Close()
	page, err := io.ReadAll(got.Body)
	if err == nil && !strings.Contains(string(page), "\n"+line+"\n") {
		err = fmt.Errorf("%s does not report %s", v.Name, line)
	}
	return err
}

// delaySyncs delays every sync of a validator's process, on all its files.
func delaySyncs(n *network, v *validator, length time.Duration) (end func()) {
	const calls = "fsync,fdatasync"
	program, err := exec.LookPath("strace")
	if err != nil {
		n.T.Skip("this fault needs strace")
	}
	tracer := process.Runner{T: n.T, Program: program}.Spawn("strace", "-f", "-o", os.DevNull, "-p", strconv.Itoa(v.Process().PID()),
		"-e", "trace="+calls, "-e", fmt.Sprintf("inject=%s:delay_enter=%d", calls, length.Microseconds()))
	process.Until(n.T, "strace attaches", func() error {
		if tracer.Running() && !strings.Contains(tracer.Log(), "attached") {
			return errors.New("not yet")
		}
		return nil
	})
	if !tracer.Running() {
		n.T.Skipf("this fault needs the right to trace a process: %s", tracer.AwaitExit().Text())
	}
	return tracer.Kill
}
