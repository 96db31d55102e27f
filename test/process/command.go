//go:build unix

package process

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"carbonledger/cli/local"
)

// Runner runs a program for a test. Only T is required.
type Runner struct {
	T *testing.T
	// Program is a path or a name in PATH. The default is the program under test.
	Program string
	// Dir is the working directory and HOME. The default is a new empty directory for each command.
	Dir string
	// Env is added to PATH, HOME and TMPDIR. Nothing else is inherited from the test.
	Env []string
	// Timeout bounds Run, Shell, and AwaitLog of a process from Spawn. The default is Patience.
	Timeout time.Duration
}

// Run runs the program under test once, in an empty directory.
func Run(t *testing.T, args ...string) Result {
	t.Helper()
	return Runner{T: t}.Run(args...)
}

// Run runs the program to its end. A panic, a data race or a timeout fails the test; an exit code does not.
func (r Runner) Run(args ...string) Result {
	r.T.Helper()
	return r.finish(cmp.Or(r.Program, Program()), args...)
}

// Shell runs a line with sh. The program's directory is first in PATH.
func (r Runner) Shell(line string) Result {
	r.T.Helper()
	Program() // the first call builds it, which must not count against the timeout
	return r.finish("sh", "-c", line)
}

// command prepares a process whose whole group is killed when ctx ends.
func (r Runner) command(ctx context.Context, name string, args ...string) *exec.Cmd {
	c := exec.CommandContext(ctx, name, args...)
	if c.Dir = r.Dir; c.Dir == "" {
		c.Dir = r.T.TempDir()
	}
	bin := filepath.Dir(Program())
	if filepath.IsAbs(r.Program) {
		bin = filepath.Dir(r.Program) + ":" + bin
	}
	c.Env = append([]string{"PATH=" + bin + ":" + os.Getenv("PATH"), "HOME=" + c.Dir, "TMPDIR=" + r.T.TempDir()}, r.Env...)
	c.SysProcAttr = attributes()
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
	return c
}

func (r Runner) finish(name string, args ...string) Result {
	r.T.Helper()
	limit := cmp.Or(r.Timeout, Patience)
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	var stdout, stderr strings.Builder
	c := r.command(ctx, name, args...)
	c.Stdout, c.Stderr = &stdout, &stderr
	err := c.Run()
	result := Result{T: r.T, Line: strings.Join(args, " "), Code: c.ProcessState.ExitCode(), Stdout: stdout.String(), Stderr: stderr.String()}
	if local.Crash([]byte(result.Stderr)) != "" {
		r.T.Errorf("%s: panicked or raced\n%s", result.Line, result.Stderr)
	}
	if ctx.Err() != nil {
		fail(r.T, "%s: has not ended after %s\n%s", result.Line, limit, result.Output())
		r.T.FailNow()
	}
	if exit := new(exec.ExitError); err != nil && !errors.As(err, &exit) {
		r.T.Fatalf("%s: %v", result.Line, err)
	}
	return result
}

// Result is what a command printed, and its exit code.
type Result struct {
	// final is set if no lost precondition can excuse a failure of the command.
	final bool

	// T is the test to which the methods report.
	T *testing.T
	// Line holds the arguments, for messages.
	Line string
	// Code is -1 if a signal ended the process.
	Code           int
	Stdout, Stderr string
}

// Output returns standard output followed by standard error.
func (r Result) Output() string { return r.Stdout + r.Stderr }

// Text returns standard output without the white space around it.
func (r Result) Text() string { return strings.TrimSpace(r.Stdout) }

// Err is nil for exit code 0. Otherwise it holds everything that was printed.
func (r Result) Err() error {
	if r.Code == 0 {
		return nil
	}
	return fmt.Errorf("%s: exit code %d\n%s", r.Line, r.Code, r.Output())
}

// Must ends the test unless the command succeeded.
func (r Result) Must() Result {
	r.T.Helper()
	if err := r.Err(); err != nil {
		r.fail("%v", err)
		r.T.FailNow()
	}
	return r
}

func (r Result) fail(format string, args ...any) {
	r.T.Helper()
	if r.final {
		r.T.Fail()
	}
	fail(r.T, format, args...)
}

// Want checks the exit code, and that the output contains each text. A wrong output is never retried.
func (r Result) Want(code int, texts ...string) Result {
	r.T.Helper()
	if r.Code != code {
		r.fail("%s: exit code %d, want %d\n%s", r.Line, r.Code, code, r.Output())
		return r
	}
	for _, text := range texts {
		if !strings.Contains(r.Output(), text) {
			r.T.Errorf("%s: does not print %q:\n%s", r.Line, text, r.Output())
		}
	}
	return r
}

// Field returns the value after a label at the start of a line of standard output.
func (r Result) Field(label string) string {
	r.T.Helper()
	for line := range strings.Lines(r.Stdout) {
		if value, ok := strings.CutPrefix(strings.TrimSpace(line), label+" "); ok {
			return strings.TrimSpace(value)
		}
	}
	r.T.Fatalf("%s: prints no %q:\n%s", r.Line, label, r.Output())
	return ""
}

// JSON decodes standard output as an object.
func (r Result) JSON() (object map[string]any) {
	r.T.Helper()
	if err := json.Unmarshal([]byte(r.Stdout), &object); err != nil {
		r.T.Fatalf("%s: prints no JSON object: %v\n%s", r.Line, err, r.Output())
	}
	return object
}
