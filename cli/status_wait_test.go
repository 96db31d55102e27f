package cli_test

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/internal/socket"
	"carbonledger/internal/testdata/virtualtime"
	"carbonledger/node/api"
)

// unsteady is a node whose status depends on how often it was asked.
type unsteady struct {
	*clitest.Solo
	answers atomic.Int64
	change  func(answer int64, s *api.StatusResponse)
}

func (u *unsteady) Status() api.StatusResponse {
	s := u.Solo.Status()
	u.change(u.answers.Add(1), &s)
	return s
}

// makeRedundant gives a status three sound voters.
func makeRedundant(s *api.StatusResponse) {
	s.CriticalSites = nil
	s.Peers = []api.PeerStatus{
		{Name: "beijing-1", Site: "Beijing", Voter: true, Reachable: true, Agrees: true},
		{Name: "shanghai-1", Site: "Shanghai", Voter: true, Reachable: true, Agrees: true},
	}
}

// serveBackend returns the address of a server that runs until the test ends.
func serveBackend(t *testing.T, node api.Backend) string { return startBackend(t, node).Address() }

func startBackend(t *testing.T, node api.Backend) *api.Server {
	server, err := api.NewServer(api.Config{Listen: "127.0.0.1:0", Name: "wuhan-1"}, node)
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- server.Serve() }()
	t.Cleanup(func() {
		if err := errors.Join(server.Shutdown(context.Background()), <-served); err != nil {
			t.Error(err)
		}
	})
	return server
}

func serveUnsteady(t *testing.T, s *clitest.Solo, change func(int64, *api.StatusResponse)) string {
	node := &unsteady{Solo: s, change: change}
	address := serveBackend(t, node)
	// The server reads the status once more for its first signed request.
	clitest.Run("status", "--api", address, "--data", filepath.Join(s.Dir, "nodes", "wuhan-1"), "--genesis", s.Genesis)
	node.answers.Store(0)
	return address
}

// A request to a frozen node takes seconds to fail, and the other nodes notice the loss only meanwhile.
func TestCheckAsksAgainAfterANodeFailed(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t)
	address := serveUnsteady(t, s, func(answer int64, status *api.StatusResponse) {
		if answer == 1 {
			makeRedundant(status)
		}
	})
	clitest.MustFail(t, exit.Failed, "Wuhan must not fail now", "status", "--check", "--api", address+",127.0.0.1:1",
		"--data", filepath.Join(s.Dir, "nodes", "wuhan-1"), "--genesis", s.Genesis)
}

func TestWaitReportsTheAnswerItWaitedFor(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t)
	address := serveUnsteady(t, s, func(answer int64, status *api.StatusResponse) {
		makeRedundant(status)
		status.Serving = answer%2 == 0
	})
	data := filepath.Join(s.Dir, "nodes", "wuhan-1")
	for _, test := range []struct {
		flags    []string
		warnings int
	}{
		{nil, 0},
		{[]string{"--check", "--data", data, "--genesis", s.Genesis}, 0},
		{[]string{"--data", data, "--genesis", clitest.NewOffline(t).Genesis}, 1},
	} {
		r := clitest.Run(append([]string{"status", "--wait", "--api", address}, test.flags...)...)
		if r.Code != exit.Done || strings.Count(r.Err, "showing public information only") != test.warnings {
			t.Errorf("with %v: %+v", test.flags, r)
		}
	}
}

func TestWaitReportsTheCauseAfterItsTimeout(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		s := clitest.NewSolo(t)
		clitest.MustFail(t, exit.Failed, "Wuhan must not fail now", "status", "--wait", "--check", "--timeout", "5s",
			"--api", s.Address, "--data", filepath.Join(s.Dir, "nodes", "wuhan-1"), "--genesis", s.Genesis)
	})
}

// A node that never answers uses up --timeout with the first request, so there must be no second one.
func TestWaitKeepsItsTimeout(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	virtualtime.Test(t, func(t *testing.T) {
		silent, err := socket.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		counted := make(chan int)
		go func() {
			connections := 0
			for conn, err := silent.Accept(); err == nil; conn, err = silent.Accept() {
				defer conn.Close()
				connections++
			}
			counted <- connections
		}()
		clitest.MustFail(t, exit.Failed, "no node of --api is ready", "status", "--wait", "--timeout", "500ms", "--api", silent.Addr().String())
		silent.Close()
		if connections := <-counted; connections > 1 {
			t.Errorf("the command asked %d times", connections)
		}
	})
}
