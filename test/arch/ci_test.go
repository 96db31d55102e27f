//go:build linux

package arch

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// TestBudget checks that the gate's durations in .ci/plan fit into 22 minutes on two lanes, and their CPU times on two cores.
func TestBudget(t *testing.T) {
	const limit = 22 * 60
	plan, err := os.ReadFile("../../.ci/plan")
	if err != nil {
		t.Fatal(err)
	}
	longest, sum, cpu := map[string]int{}, map[string]int{}, 0
	for line := range strings.Lines(string(plan)) {
		row := strings.Fields(line)
		if len(row) == 0 || strings.HasPrefix(row[0], "#") {
			continue
		}
		if len(row) != 6 {
			t.Fatalf("want a stage, a lane, a step, two numbers and a check: %s", line)
		}
		if row[5] != "gate" {
			continue
		}
		stage, duration := row[0], seconds(t, row[3])
		longest[stage] = max(longest[stage], duration)
		sum[stage] += duration
		cpu += seconds(t, row[4])
	}
	total := 0
	for stage := range sum {
		total += max(longest[stage], sum[stage]/2)
	}
	if total > limit || cpu > 2*limit {
		t.Errorf("the budget has %d s of %d, and %d s of CPU time of %d: find the time in another step",
			total, limit, cpu, 2*limit)
	}
}

func seconds(t *testing.T, field string) int {
	t.Helper()
	n, err := strconv.Atoi(field)
	if err != nil {
		t.Fatalf(".ci/plan: %v", err)
	}
	return n
}

// sandbox is a git repository with the real scripts of .ci, and steps that a test supplies.
type sandbox struct {
	t   *testing.T
	dir string
}

// newSandbox commits a plan and its steps. Each row is a line of the plan, a colon, and the step's commands.
func newSandbox(t *testing.T, rows ...string) sandbox {
	t.Helper()
	s := sandbox{t, t.TempDir()}
	for _, name := range []string{".ci/run", ".ci/report", ".ci/changes", ".ci/lib.sh", "tools/release/toolchain.sh"} {
		text, err := os.ReadFile(filepath.Join("..", "..", name))
		if err != nil {
			t.Fatal(err)
		}
		s.write(name, string(text))
	}
	plan := ""
	for _, row := range append([]string{"1 wait install - - gate: true"}, rows...) {
		line, commands, _ := strings.Cut(row, ": ")
		plan += line + "\n"
		s.write(".ci/steps/"+strings.Fields(line)[2], "#!/usr/bin/env bash\nsource .ci/lib.sh\n"+commands+"\n")
	}
	s.write(".ci/plan", plan)
	s.want("git init -q && git add . && git -c user.name=t -c user.email=t@example.com commit -qm first", 0)
	return s
}

// write creates an executable file. A child process writes it, because a file that this process had open for writing
// may still be busy when it is run.
func (s sandbox) write(name, text string) {
	s.t.Helper()
	file := filepath.Join(s.dir, name)
	write := exec.Command("sh", "-c", `mkdir -p "${0%/*}" && cat >"$0" && chmod +x "$0"`, file)
	write.Stdin = strings.NewReader(text)
	if out, err := write.CombinedOutput(); err != nil {
		s.t.Fatalf("%v: %s", err, out)
	}
}

// want runs a shell line, checks its exit code and that it prints the texts, and returns its output with single spaces.
func (s sandbox) want(line string, code int, texts ...string) string {
	s.t.Helper()
	shell := exec.Command("sh", "-c", line)
	shell.Dir, shell.Env = s.dir, []string{"PATH=" + os.Getenv("PATH"), "TMPDIR=" + s.t.TempDir()}
	out, _ := shell.CombinedOutput()
	printed := strings.Join(strings.Fields(string(out)), " ")
	missing := slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(printed, text) })
	if shell.ProcessState.ExitCode() != code || missing {
		s.t.Errorf("%s: %v, want exit code %d and %q:\n%s", line, shell.ProcessState, code, texts, out)
	}
	return printed
}

func TestCIFailsUnlessEveryStepPassed(t *testing.T) {
	t.Parallel()
	s := newSandbox(t,
		"2 wait good - - gate: true",
		"2 compute bad - - gate: echo the cause; exit 3",
		"2 compute later - - gate: true",
		"2 compute piped - - gate: echo | check false; true",
		"3 wait killer - - gate: kill -9 $PPID")
	s.want(".ci/run good later", 0, "Only some steps ran", "steps: 3 passed, 0 failed")
	s.want(".ci/run good bad later", 1, "FAILED bad", "the cause exit code 3", "ok later", "3 passed, 1 failed")
	s.want(".ci/run piped", 1, "FAILED piped")
	s.want(".ci/run killer", 1, "FAILED killer", "did not run to its end")
	s.want(".ci/run nothing", 2, "there is no step nothing")
	s.write(".ci/steps/forgotten", "")
	s.want(".ci/run good", 2, "forgotten would never run")
}

func TestCIAddsTheReleaseCheckOnRequest(t *testing.T) {
	t.Parallel()
	s := newSandbox(t,
		`1 compute compile - - gate: echo "full [${CARBONLEDGER_FULL_TESTS:-}]"`,
		"2 wait lint - - gate: true", "2 wait generated - - gate: true", "2 wait touched - - quick: true",
		"2 wait nginx - - release: # covers: site :!site/*_test.go\nfalse")
	s.want(".ci/run", 0, "full []", "--release runs all of these: nginx", "steps: 4 passed, 0 failed")
	s.want(".ci/run --release", 1, "full [1]", "FAILED nginx", "steps: 4 passed, 1 failed")
	s.want(".ci/run --release lint", 2, "the gate and the release check")
	s.write("site/page_test.go", "")
	s.want(".ci/run quick", 0, "steps: 5 passed, 0 failed")
	s.write("site/page.go", "")
	s.want(".ci/run quick", 1, "FAILED nginx", "steps: 5 passed, 1 failed")
	s.write(".ci/plan", "1 wait install - - gaet\n")
	s.want(".ci/run", 2, "and a check")
}

func TestCIStopsAtAnInterrupt(t *testing.T) {
	t.Parallel()
	// The program that gets the signal ends without an error.
	s := newSandbox(t, `2 wait a - - gate: sh -c 'trap "" INT; kill -INT 0'`, "3 wait b - - gate: true")
	if out := s.want("env --default-signal=INT setsid --wait .ci/run", 130); strings.Contains(out, "b starts") {
		t.Errorf("the run went on: %s", out)
	}
}

func TestCIRunsTwoLanes(t *testing.T) {
	t.Parallel()
	// Each step ends only when the other has started, although both are in one lane.
	const meet = `touch "$CI_RUN/$self.here"; timeout 60 sh -c "until [ -e $CI_RUN/$other.here ]; do sleep 0.01; done"`
	s := newSandbox(t, "2 wait a - - gate: self=a other=b; "+meet, "2 wait b - - gate: self=b other=a; "+meet)
	s.want(".ci/run", 0, "steps: 3 passed, 0 failed")
}

func TestCIWarnsOfTheBudget(t *testing.T) {
	t.Parallel()
	const event = `{"Action":"pass","Package":"carbonledger/p","Test":"Test'$n'","Elapsed":'$n'.5}`
	s := newSandbox(t,
		"2 wait slow 0 999 gate: sleep 1", "2 compute late 0 999 release: sleep 1",
		"2 compute fast 999 999 gate: for n in $(seq 11); do echo '"+event+"'; done >$CI_STEP/tests.1")
	out := s.want(".ci/run", 0, "warning: slow took", "Slowest tests: 11.5 s p Test11 10.5 s p Test10", "2.5 s p Test2")
	if strings.Contains(out, "warning: fast") || strings.Contains(out, " Test1 ") {
		t.Errorf("want one warning and ten tests: %s", out)
	}
	if out := s.want(".ci/run --release", 0, "warning: late took"); strings.Contains(out, "warning: slow") {
		t.Errorf("the gate's budget was applied to all cases of its tests: %s", out)
	}
}

func TestCITestsTheReleaseOnlyIfItIsTheCheckout(t *testing.T) {
	t.Parallel()
	s := newSandbox(t,
		`2 compute build - - gate: cp /bin/true "$CI_STEP/carbonledger"`,
		"2 wait edit - - gate: echo >>new.go",
		`3 wait test - - gate: program=${CARBONLEDGER_TEST_PROGRAM:-}; echo "program [${program##*/run/}] $GOFLAGS"`)
	s.want("GOFLAGS=-short .ci/run build test", 0, "program [build/carbonledger] -trimpath")
	s.want(".ci/run", 0, "program []", "changed during the run")
	s.want("git config status.showUntrackedFiles no; .ci/run build test", 0, "program []", "uncommitted changes")
}

func TestCISelectsWhatAChangeTouches(t *testing.T) {
	t.Parallel()
	s := newSandbox(t, "2 wait nginx - - gate: # covers: test/nginx other")
	for _, name := range []string{"state/a_test.go", "state/market/a_test.go", "tx/a_test.go"} {
		s.write(name, "")
	}
	s.want("git add . && git -c user.name=t -c user.email=t@example.com commit -qm second", 0)
	const all = "for kind in packages guides steps; do echo $kind:; .ci/changes $kind HEAD; done; echo end"
	s.want(all, 0, "packages: guides: steps: end")
	for _, name := range []string{
		"state/market/testdata/case.txt", "docs/operators/deploy.md", "README.md", "test/guides/testdata/quickstart.sh",
		"test/nginx/doc.go",
	} {
		s.write(name, "")
	}
	s.want(all, 0, "packages: state state/market guides: operators/deploy quickstart readme steps: nginx end")
	s.want(".ci/run quick nowhere", 2, `"nowhere" is not a commit`)
	s.want(".ci/run quick ''", 2, `"" is not a commit`)
	s.want(".ci/changes steps nowhere", 2, `"nowhere" is not a commit`)
	s.want(".ci/changes test HEAD", 2, "Says what a change touches")
	s.write(".ci/steps/nginx", "# covers: test/nginx\n# covers: ../outside\n")
	s.want(".ci/changes steps HEAD", 128, "../outside")
}

func TestCISaysThatNothingChanged(t *testing.T) {
	t.Parallel()
	s := newSandbox(t,
		"1 compute compile - - gate: true", "2 wait lint - - gate: true", "2 wait generated - - gate: true", "2 wait touched - - quick: true")
	const note = "No file has changed"
	s.want(".ci/run quick", 0, note)
	s.write("README.md", "")
	if out := s.want(".ci/run quick", 0); strings.Contains(out, note) {
		t.Errorf("a new file is a change: %s", out)
	}
}
