package status_test

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/node/api"
)

// unsteady is a node that is healthy in every second answer.
type unsteady struct {
	*clitest.Solo
	answers atomic.Int64
}

func (u *unsteady) Status() api.StatusResponse {
	s := u.Solo.Status()
	s.Serving, s.CriticalSites = u.answers.Add(1)%2 == 0, nil
	return s
}

func TestWaitReportsTheAnswerItWaitedFor(t *testing.T) {
	s := clitest.NewSolo(t)
	server, err := api.NewServer(api.Config{Listen: "127.0.0.1:0", Name: "wuhan-1"}, &unsteady{Solo: s})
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
	data := filepath.Join(s.Dir, "nodes", "wuhan-1")
	for _, test := range []struct {
		flags    []string
		warnings int
	}{
		{nil, 0},
		{[]string{"--check", "--data", data, "--genesis", s.Genesis}, 0},
		{[]string{"--data", data, "--genesis", clitest.NewOffline(t).Genesis}, 1},
	} {
		r := clitest.Run(append([]string{"status", "--wait", "--api", server.Address()}, test.flags...)...)
		if r.Code != exit.Done || strings.Count(r.Err, "showing public information only") != test.warnings {
			t.Errorf("with %v: %+v", test.flags, r)
		}
	}
}

func TestWaitReportsTheCauseAfterItsTimeout(t *testing.T) {
	s := clitest.NewSolo(t)
	clitest.MustFail(t, exit.Failed, "Wuhan must not fail now", "status", "--wait", "--check", "--timeout", "5s",
		"--api", s.Address, "--data", filepath.Join(s.Dir, "nodes", "wuhan-1"), "--genesis", s.Genesis)
}
