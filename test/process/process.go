// Package process lets tests run the real program: built once for a package of tests,
// waited for with patience, and gone at the end.
package process

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"carbonledger/cli/local"
)

// raceProgram costs four times the time, so that it is not tied to go test's own -race.
var raceProgram = flag.Bool("race-program", false, "build the program with the race detector, and fail where it finds a race")

// Main builds the program, says where it is, and runs the tests. It returns their exit code.
func Main(m *testing.M, program *string) int {
	flag.Parse()
	code, err := run(m, program)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return code
}

var long = flag.Bool("long", false, "run the whole suite, and not only its smoke tests")

// MainWithSmoke is Main for a long suite. Without -long or -run it runs only the tests that match the pattern smoke.
func MainWithSmoke(m *testing.M, program *string, smoke string) int {
	flag.Parse()
	if selected := flag.Lookup("test.run").Value; !*long && selected.String() == "" {
		if err := selected.Set(smoke); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
	}
	return Main(m, program)
}

func run(m *testing.M, program *string) (code int, err error) {
	dir, err := os.MkdirTemp("", "carbonledger-test-")
	if err != nil {
		return 1, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	*program = filepath.Join(dir, "carbonledger")
	// "go run" keeps what it links in the build cache, "go build" does not. In place of running it, it is copied.
	args := []string{"run", "-exec=cp", fmt.Sprint("-race=", *raceProgram), "carbonledger", *program}
	if out, err := exec.Command("go", args...).CombinedOutput(); err != nil {
		return 1, fmt.Errorf("build the program: %w\n%s", err, out)
	}
	// These tests wait much, so more run at once than CI has processors. With still more, each
	// network lives longer, and its heartbeats take what is won.
	if err := flag.Set("test.parallel", "3"); err != nil {
		return 1, err
	}
	return m.Run(), nil
}

// Patience bounds every wait: what takes longer has failed.
const Patience = 2 * time.Minute

// Await asks until there is an answer, and fails the test after Patience.
func Await[A any](t *testing.T, what string, ask func() (A, error)) A {
	t.Helper()
	deadline := time.Now().Add(Patience)
	for {
		a, err := ask()
		if err == nil {
			return a
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s: not after %s: %v", what, Patience, err)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// In are the processes that name a directory on their command line.
func In(t *testing.T, dir string) (pids []int) {
	t.Helper()
	all, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range all {
		line, err := os.ReadFile(file)
		if err != nil || !bytes.Contains(line, []byte(dir)) {
			continue // a process that has ended meanwhile, or another's
		}
		pid, err := strconv.Atoi(strings.Split(file, "/")[2])
		if err != nil {
			t.Fatal(err)
		}
		pids = append(pids, pid)
	}
	return pids
}

// AwaitNone waits until no process names the directory any more.
func AwaitNone(t *testing.T, dir string) {
	t.Helper()
	Await(t, "no process is left", func() (bool, error) {
		if pids := In(t, dir); len(pids) > 0 {
			return false, fmt.Errorf("processes are left: %v", pids)
		}
		return true, nil
	})
}

// AwaitStopped waits until SIGSTOP has stopped every thread of a process. Sending the signal returns before that, and on
// a busy machine the process may still answer a request.
func AwaitStopped(t *testing.T, pid int) {
	t.Helper()
	Await(t, fmt.Sprint("process ", pid, " stops"), func() (bool, error) {
		threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
		for _, file := range threads {
			stat, _ := os.ReadFile(file) // empty for a thread that has ended
			if _, state, ok := strings.Cut(string(stat), ") "); ok && !strings.HasPrefix(state, "T") {
				return false, fmt.Errorf("%s has the state %.1s", file, state)
			}
		}
		return true, err
	})
}

// PlainSpaces is what was printed with one space where there are several, and no empty lines.
func PlainSpaces(s string) string {
	var all strings.Builder
	for line := range strings.Lines(s) {
		if line = strings.Join(strings.Fields(line), " "); line != "" {
			all.WriteString(line + "\n")
		}
	}
	return all.String()
}

// NoCrash fails the test where this process, or an earlier one with its log, panicked or raced.
func NoCrash(t *testing.T, p *local.Process) {
	t.Helper()
	log, err := os.ReadFile(p.Log)
	if crash := local.Crash(log); err != nil || crash != "" {
		t.Errorf("%s panicked or raced (%v):\n%s", p.Name, err, crash)
	}
}
