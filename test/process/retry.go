package process

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

const (
	retriesVariable = "CARBONLEDGER_TEST_RETRIES"
	// secondRunVariable is set in the process that runs a test once more.
	secondRunVariable = "CARBONLEDGER_TEST_SECOND_RUN"
)

// loss is a precondition that a test lost.
type loss struct {
	t   *testing.T
	why string
}

var preconditions = struct {
	sync.Mutex
	// checks end a running test if it has lost a precondition.
	checks map[*testing.T][]func()
	lost   []loss
}{checks: map[*testing.T][]func(){}}

// LostPrecondition ends a test whose setup did not hold for a reason that says nothing about the program, such as a
// leader that moved. Unless the test has failed, or fails during its cleanup, [Main] runs it once more. A loss in that
// second run is a failure. Never call it for a wrong result.
func LostPrecondition(t *testing.T, format string, args ...any) {
	t.Helper()
	noteLoss(t, fmt.Sprintf(format, args...))
	t.SkipNow()
}

func noteLoss(t *testing.T, why string) {
	t.Helper()
	if os.Getenv(secondRunVariable) != "" {
		t.Errorf("lost a precondition in the second run too: %s", why)
		return
	}
	t.Logf("lost a precondition: %s", why)
	preconditions.Lock()
	defer preconditions.Unlock()
	if !slices.ContainsFunc(preconditions.lost, func(l loss) bool { return l.t == t }) {
		preconditions.lost = append(preconditions.lost, loss{t, why})
	}
}

// watchPrecondition registers a check for the rest of a test.
func watchPrecondition(t *testing.T, check func()) {
	preconditions.Lock()
	defer preconditions.Unlock()
	preconditions.checks[t] = append(preconditions.checks[t], check)
	t.Cleanup(func() {
		preconditions.Lock()
		defer preconditions.Unlock()
		delete(preconditions.checks, t)
	})
}

// fail reports a failed command or wait, unless a lost precondition explains it. In that case it ends the test.
func fail(t *testing.T, format string, args ...any) {
	t.Helper()
	preconditions.Lock()
	checks := preconditions.checks[t]
	preconditions.Unlock()
	t.Logf(format, args...)
	for _, check := range checks {
		check()
	}
	t.Fail()
}

// retryLost runs each test that lost a precondition, and did not fail, once more. It uses a new process, because a
// testing.M cannot run twice.
func retryLost() (err error) {
	for _, l := range preconditions.lost {
		if l.t.Failed() {
			continue
		}
		line := fmt.Sprintf("RETRY %s: %s\n", l.t.Name(), l.why)
		fmt.Print(line)
		err = errors.Join(err, recordRetry(line), runAgain(l.t.Name()))
	}
	return err
}

func runAgain(test string) error {
	levels := strings.Split(test, "/")
	for i, name := range levels {
		levels[i] = "^" + regexp.QuoteMeta(name) + "$"
	}
	// The last value of a flag counts. The test log belongs to the first process.
	args := slices.Concat(os.Args[1:], []string{"-test.run=" + strings.Join(levels, "/"), "-test.count=1", "-test.testlogfile="})
	if !testing.Verbose() {
		args = append(args, "-test.v")
	}
	var output strings.Builder
	again := exec.Command(os.Args[0], args...)
	again.Env = append(os.Environ(), secondRunVariable+"=1", programVariable+"="+Program())
	again.Stdout, again.Stderr = io.MultiWriter(os.Stdout, &output), os.Stderr
	if err := again.Run(); err != nil {
		return fmt.Errorf("the second run of %s failed: %w", test, err)
	}
	if !strings.Contains(output.String(), "--- PASS: "+test+" ") {
		return fmt.Errorf("the second run skipped %s, or had no test of that name: give it a fixed name", test)
	}
	return nil
}

func recordRetry(line string) error {
	name := os.Getenv(retriesVariable)
	if name == "" {
		return nil
	}
	file, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = file.WriteString(line)
	return errors.Join(err, file.Close())
}
