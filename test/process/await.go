package process

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// Patience bounds every wait: what takes longer has failed.
const Patience = 2 * time.Minute

// Await asks until there is an answer, and fails the test after Patience.
func Await[A any](t *testing.T, what string, ask func() (A, error)) A {
	t.Helper()
	return AwaitWithin(t, Patience, what, ask)
}

// AwaitWithin is Await with another limit, for something that may rightly take longer.
func AwaitWithin[A any](t *testing.T, limit time.Duration, what string, ask func() (A, error)) A {
	t.Helper()
	began := time.Now()
	for {
		a, err := ask()
		if err == nil {
			return a
		}
		if time.Since(began) > limit {
			fail(t, "%s: not after %s: %v", what, limit, err)
			t.FailNow()
		}
		// A question can cost a process, so a long wait asks less often.
		time.Sleep(min(20*time.Millisecond+time.Since(began)/10, 150*time.Millisecond))
	}
}

// Until is Await for a condition without a value.
func Until(t *testing.T, what string, holds func() error) {
	t.Helper()
	Await(t, what, func() (any, error) { return nil, holds() })
}

// HoldFault lets a fault last for a fixed time: call it between causing the fault and repairing it. No assertion may
// depend on what happened within that time. Use Await for that.
func HoldFault(length time.Duration) { time.Sleep(length) }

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
