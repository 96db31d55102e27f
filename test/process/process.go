//go:build unix

package process

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"carbonledger/cli/local"
)

// Process runs in the background, with both outputs in a log file. Its standard input stays open while it runs.
type Process struct {
	Name string
	// logFile may begin with the output of earlier processes of the same validator.
	logFile string

	t       *testing.T
	command *exec.Cmd
	// logStart is the size of the log before this process.
	logStart int64
	// logTimeout bounds AwaitLog.
	logTimeout time.Duration
	done       chan struct{}
	// exitExpected is set once the test has ended the process or waited for its end.
	exitExpected, paused atomic.Bool
}

// Spawn starts the program in the background. When the test ends, it is killed and its log is checked for a panic or
// a data race.
func (r Runner) Spawn(name string, args ...string) *Process {
	r.T.Helper()
	p := r.spawn(name, filepath.Join(r.T.TempDir(), name+".log"), args)
	r.T.Cleanup(func() {
		p.Kill()
		p.checkLog(r.T)
	})
	return p
}

func (r Runner) spawn(name, logFile string, args []string) *Process {
	r.T.Helper()
	log, err := os.OpenFile(logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		r.T.Fatal(err)
	}
	defer log.Close()
	c := r.command(context.Background(), cmp.Or(r.Program, Program()), args...)
	c.Stdout, c.Stderr = log, log
	start, seekErr := log.Seek(0, io.SeekEnd)
	_, pipeErr := c.StdinPipe() // for --stop-with-stdin
	if err := errors.Join(seekErr, pipeErr, c.Start()); err != nil {
		r.T.Fatalf("start %s: %v", name, err)
	}
	p := &Process{
		Name: name, logFile: logFile, t: r.T, command: c, logStart: start, logTimeout: cmp.Or(r.Timeout, Patience),
		done: make(chan struct{}),
	}
	go func() {
		defer close(p.done)
		_ = c.Wait() // AwaitExit reports the exit code
	}()
	return p
}

// PID returns the process ID.
func (p *Process) PID() int { return p.command.Process.Pid }

// Running reports whether the process has not ended. A paused process is running.
func (p *Process) Running() bool {
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

// Signal sends a signal and does not wait for its effect. It does nothing if the process has ended.
func (p *Process) Signal(s syscall.Signal) { _ = p.command.Process.Signal(s) }

// Kill sends SIGKILL and waits until the process is gone.
func (p *Process) Kill() {
	p.exitExpected.Store(true)
	p.Signal(syscall.SIGKILL)
	<-p.done
}

// Stop sends SIGTERM and waits until the process has exited with code 0.
func (p *Process) Stop() {
	p.t.Helper()
	p.Signal(syscall.SIGTERM)
	p.AwaitExit().Must()
}

// AwaitExit waits until the process ends. The result has its log as standard output.
func (p *Process) AwaitExit() Result {
	p.t.Helper()
	p.exitExpected.Store(true)
	Until(p.t, p.Name+" exits", func() error {
		if p.Running() {
			return errors.New(p.Tail())
		}
		return nil
	})
	return Result{T: p.t, Line: p.Name, Code: p.command.ProcessState.ExitCode(), Stdout: p.Log()}
}

// Log returns what this process has printed so far.
func (p *Process) Log() string {
	log, err := os.ReadFile(p.logFile)
	if err != nil {
		p.t.Error(err)
	}
	return string(log[min(p.logStart, int64(len(log))):])
}

// Tail returns the end of the log, or the beginning of a crash, for messages.
func (p *Process) Tail() string {
	log := p.Log()
	return cmp.Or(local.Crash([]byte(log)), log[max(0, len(log)-3000):])
}

// AwaitLog waits until the process has printed each text. It fails at once if the process ends without that.
func (p *Process) AwaitLog(texts ...string) {
	p.t.Helper()
	for _, text := range texts {
		AwaitWithin(p.t, p.logTimeout, fmt.Sprintf("%s prints %q", p.Name, text), func() (any, error) {
			running := p.Running()
			if strings.Contains(p.Log(), text) {
				return nil, nil
			}
			if !running {
				p.t.Fatalf("%s ended without printing %q:\n%s", p.Name, text, p.Tail())
			}
			return nil, errors.New(p.Tail())
		})
	}
}

// checkLog fails the test if the process panicked or raced. It shows the log of a test that has failed.
func (p *Process) checkLog(t *testing.T) {
	if crash := local.Crash([]byte(p.Log())); crash != "" {
		t.Errorf("%s panicked or raced:\n%s", p.Name, crash)
	} else if t.Failed() {
		t.Logf("the end of the log of %s:\n%s", p.Name, p.Tail())
	}
}
