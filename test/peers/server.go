package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"
)

// cluster is a peer's servers.
type cluster struct {
	dir     string
	running []*exec.Cmd
	logs    []string
	// stopSignal replaces SIGKILL for a server with child processes. The data is discarded, so no clean shutdown is needed.
	stopSignal syscall.Signal
}

// start begins a server; what it says goes to a file.
func (c *cluster) start(cmd *exec.Cmd) error {
	log, err := os.Create(fmt.Sprintf("%s/%d.log", c.dir, len(c.running)))
	if err != nil {
		return err
	}
	defer log.Close()
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return err
	}
	c.running, c.logs = append(c.running, cmd), append(c.logs, log.Name())
	return nil
}

// stop ends the servers and, where something failed, adds the end of what they said.
func (c *cluster) stop(err *error) {
	var all sync.WaitGroup
	for _, cmd := range c.running {
		_ = cmd.Process.Signal(cmp.Or(c.stopSignal, syscall.SIGKILL))
		all.Go(func() {
			late := time.AfterFunc(20*time.Second, func() { _ = cmd.Process.Kill() })
			defer late.Stop()
			_ = cmd.Wait() // the signal is its error
		})
	}
	all.Wait()
	if *err == nil {
		return
	}
	for _, name := range c.logs {
		if said, readErr := os.ReadFile(name); readErr == nil {
			*err = fmt.Errorf("%w\n%s: …%s", *err, name, said[max(0, len(said)-1000):])
		}
	}
}

// await asks for a minute at most until there is no error.
func await(ctx context.Context, what string, ask func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		one, done := context.WithTimeout(ctx, 2*time.Second)
		err := ask(one)
		done()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s: %w", what, errors.Join(ctx.Err(), err))
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// freePorts are ports of this machine that nobody listens on.
func freePorts(n int) ([]int, error) {
	ports := make([]int, n)
	for i := range ports {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer l.Close()
		ports[i] = l.Addr().(*net.TCPAddr).Port
	}
	return ports, nil
}
