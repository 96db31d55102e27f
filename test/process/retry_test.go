//go:build unix

package process

import (
	"debug/buildinfo"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
)

const scenarioVariable = "HARNESS_SCENARIO"

// scenario is a test that goes wrong on purpose, and what the harness must make of it.
type scenario struct {
	// play is called with again set in the second run.
	play       func(t *testing.T, again bool)
	runs, code int
	prints     string
}

var failures = map[string]scenario{
	"precondition": {func(t *testing.T, again bool) {
		if !again {
			LostPrecondition(t, "the leader moved")
		}
	}, 2, 0, "RETRY TestScenario/precondition: the leader moved"},
	"precondition twice": {func(t *testing.T, _ bool) { LostPrecondition(t, "the leader moved") }, 2, 1, "in the second run too"},
	"skipped second run": {func(t *testing.T, again bool) {
		if again {
			t.SkipNow()
		}
		LostPrecondition(t, "the leader moved")
	}, 2, 1, "the second run skipped"},
	"assertion": {func(t *testing.T, _ bool) {
		Run(t, "version").Want(0, "no such text")
		LostPrecondition(t, "the leader moved")
	}, 1, 1, `does not print "no such text"`},
	"panic":      {logged("panic: index out of range"), 1, 1, "panicked or raced"},
	"race":       {logged("WARNING: DATA RACE"), 1, 1, "panicked or raced"},
	"divergence": {logged(`level=ERROR msg="consensus: replicas differ"`), 1, 1, "reports a divergence"},
	"lost receipt": {func(t *testing.T, _ bool) {
		n := Found(t, Options{})
		v, empty := n.Validators[0], filepath.Join(t.TempDir(), "empty")
		Runner{T: t, Program: "cp"}.Run("-a", v.Dir, empty).Must()
		n.Start(v)
		load := n.StartLoad()
		load.AwaitReceipts(1)
		load.Stop()
		n.Kill(v)
		v.Dir = empty
		n.Start(v)
		LostPrecondition(t, "the leader moved")
	}, 1, 1, "lost receipt 1 of"},
	"unexpected exit": {func(t *testing.T, _ bool) {
		n := Found(t, Options{NodeFlags: []string{"--no-such-flag"}})
		n.Launch(n.Validators...)
		<-n.Validators[0].Process().done
		n.Kill(n.Validators...)
	}, 1, 1, "the test did not wait for that"},
}

var elections = map[string]scenario{
	"at the end": {func(t *testing.T, again bool) {
		if !again {
			deposed(t)
		}
	}, 2, 0, "an election that the test did not ask for"},
	"failed command": {func(t *testing.T, again bool) {
		if !again {
			n := deposed(t)
			n.Subtest("inner", func(*testing.T) { n.CLI.Run("version").Want(1) })
			t.Error("the test goes on")
		}
	}, 2, 0, "an election that the test did not ask for"},
	"wrong output": {func(t *testing.T, _ bool) {
		deposed(t).CLI.Run("version").Want(0, "no such text")
	}, 1, 1, `does not print "no such text"`},
	"failed audit": {func(t *testing.T, _ bool) {
		n := deposed(t)
		n.Audit(n.Validators, "--policy", n.Path("missing.txt")).Must()
	}, 1, 1, "missing.txt"},
	"asked for": {func(t *testing.T, _ bool) {
		n := Start(t, Options{Sites: ThreeSites()})
		n.Kill(n.Leader())
		n.AwaitServing()
	}, 1, 0, "PASS"},
}

// logged plays a test that loses a precondition after an earlier process of its validator has printed a line.
func logged(line string) func(*testing.T, bool) {
	return func(t *testing.T, _ bool) {
		n := New(t, t.TempDir(), Options{})
		v := n.Add(&Validator{Name: "wuhan-1"})
		for _, text := range []string{line, "all is well"} {
			v.Wrapper = []string{"sh", "-c", "echo '" + text + "'"}
			n.Launch(v)
			n.AwaitExit(v).Must()
		}
		LostPrecondition(t, "the leader moved")
	}
}

// deposed returns a network whose leader stalled, without the harness's knowledge, until another was elected.
func deposed(t *testing.T) *Network {
	n := Start(t, Options{Sites: ThreeSites()})
	old := n.Leader()
	old.Process().Signal(syscall.SIGSTOP)
	Await(t, "another leader", func() (*office, error) {
		if s, err := n.Others(old)[0].Status(); err != nil || s.Leader == old.Name {
			return nil, fmt.Errorf("status %v, %v", s, err)
		}
		return n.elected(n.Others(old), "")
	})
	old.Process().Signal(syscall.SIGCONT)
	Await(t, "the old leader follows", func() (*office, error) { return n.elected(n.Validators, "") })
	return n
}

// TestScenario plays one scenario for TestFailures or TestElections, in a process of its own.
func TestScenario(t *testing.T) {
	name := os.Getenv(scenarioVariable)
	for _, all := range []map[string]scenario{failures, elections} {
		if s, ok := all[name]; ok {
			t.Run(name, func(t *testing.T) {
				fmt.Println("the scenario starts")
				s.play(t, os.Getenv(secondRunVariable) != "")
			})
			return
		}
	}
	t.Skip("only TestFailures and TestElections run it")
}

// self runs this test program with the program that is already built.
func self(t *testing.T, env ...string) Runner {
	file, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return Runner{T: t, Program: file, Env: append([]string{programVariable + "=" + Program()}, env...)}
}

func playAll(t *testing.T, all map[string]scenario) {
	for name, s := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "retries")
			r := self(t, scenarioVariable+"="+name, retriesVariable+"="+file).Run("-test.run=^TestScenario$").Want(s.code, s.prints)
			retries, _ := os.ReadFile(file) // missing if nothing was run again
			if runs := strings.Count(r.Stdout, "the scenario starts"); runs != s.runs || strings.Count(string(retries), "RETRY ") != s.runs-1 {
				t.Errorf("%d runs, want %d; recorded %q\n%s", runs, s.runs, retries, r.Output())
			}
		})
	}
}

// TestFailures checks that only a lost precondition is run again, and only once.
func TestFailures(t *testing.T) {
	t.Parallel()
	playAll(t, failures)
}

// TestElections checks that an election is a lost precondition unless the test asked for it.
func TestElections(t *testing.T) {
	t.Parallel()
	playAll(t, elections)
}

// TestRetryWithCount checks that each repetition of a test has its own second run.
func TestRetryWithCount(t *testing.T) {
	t.Parallel()
	r := self(t, scenarioVariable+"=precondition").Run("-test.run=^TestScenario$", "-test.count=3").Must()
	if runs := strings.Count(r.Stdout, "the scenario starts"); runs != 6 {
		t.Errorf("%d runs, want 6:\n%s", runs, r.Output())
	}
}

func TestGivenProgram(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "given")
	run := func() Result {
		return self(t, scenarioVariable+"=assertion", programVariable+"="+file).Run("-test.run=^TestScenario$")
	}
	run().Want(1, "give the absolute path of an existing program")
	// A child process writes the script: a file that this process had open for writing may still be busy.
	Runner{T: t}.Shell("printf '#!/bin/sh\\necho the given program\\n' >" + file + " && chmod +x " + file).Must()
	run().Want(1, "the given program")
}

// TestBuiltLikeTheTests checks that the harness does not choose another cgo setting than the tests have, because most
// packages would then be compiled a second time.
func TestBuiltLikeTheTests(t *testing.T) {
	if *raceProgram {
		t.Skip("the race detector needs cgo")
	}
	t.Parallel()
	file := filepath.Join(t.TempDir(), "carbonledger")
	if out, err := buildCommand(file).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	built, err := buildinfo.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	own, _ := debug.ReadBuildInfo()
	cgo := debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"}
	if slices.Contains(built.Settings, cgo) != slices.Contains(own.Settings, cgo) {
		t.Errorf("the program was built with %v, and the tests with %v", built.Settings, own.Settings)
	}
}

// TestBuiltOnDemand runs tests where there is no go command. Only the one that needs the program fails.
func TestBuiltOnDemand(t *testing.T) {
	t.Parallel()
	withoutGo := self(t, "PATH="+t.TempDir(), programVariable+"=", scenarioVariable+"=assertion")
	withoutGo.Run("-test.run=^TestPorts$/^0$").Want(0, "PASS")
	// The panic is not written to standard error, where the harness would take it for a crash.
	withoutGo.Shell(fmt.Sprintf("%q -test.run='^TestScenario$' 2>&1", withoutGo.Program)).Want(2, "build the program")
}

// TestPorts reserves more ports than exist, as a stress run does, and checks that no two live reservations overlap.
func TestPorts(t *testing.T) {
	const count = 40
	held := Ports(t, count)
	for i := range 600 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			if first := Ports(t, count); first < held+count && held < first+count {
				t.Errorf("the ports from %d overlap those from %d", first, held)
			}
		})
	}
}
