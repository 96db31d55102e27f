//go:build unix

package guides

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"carbonledger/test/process"
)

// guideShell is the terminal in which a guide is tried.
type guideShell struct {
	t       *testing.T
	dir     string // the reader's
	records string // ours: what the wrapper of the program notes
	ports   map[string]string
	in      io.WriteCloser
	out     *bufio.Reader
	shell   *exec.Cmd

	ran     int
	read    map[string]int // bytes of each record that were looked at
	started map[int]string // the program's arguments, by process
	healthy map[int]bool   // document services that have been ready
}

// guideWrapper stands for the program. It notes processes and exit codes, and ties services and the demo to the test
// by a pipe. The ports that "init --all" picks are free only at that moment, so it replaces them with reserved ones.
const guideWrapper = `#!/bin/sh
echo "$$ $*" >>"$GUIDE_RECORDS/started"
if [ "$1" = node ] || [ "$1" = demo ] || [ "$1 ${2:-}" = "documents serve" ]; then
	exec "$GUIDE_PROGRAM" "$@" --stop-with-stdin <&3 3<&-
fi
case " $* " in
*" --follow "* | *" --serve "*) exec timeout --foreground 1800 "$GUIDE_PROGRAM" "$@" 3<&- ;; # it ends with nothing but a signal
esac
if [ "$1" = practice ]; then
	"$GUIDE_PROGRAM" "$@" --stop-with-stdin <&3 3<&-
else
	"$GUIDE_PROGRAM" "$@" 3<&-
fi
code=$?
case "$code $*" in
"0 practice start"*)
	for node in net/nodes/*; do
		echo "$(cat "net/${node##*/}.pid") node --config net/${node##*/}.toml" >>"$GUIDE_RECORDS/started"
	done
	echo "$(cat net/documents.pid) documents serve --config net/documents.toml" >>"$GUIDE_RECORDS/started"
	;;
"0 init --all "*" --dir net"*)
	port=$GUIDE_LISTEN_PORT
	for old in $(grep -ho '127\.0\.0\.1:[0-9]*' net/*.toml | sort -u); do
		set_ports="${set_ports:-} s/$old/127.0.0.1:$port/g;"
		port=$((port + 1))
	done
	sed -i "$set_ports" net/*.toml
	;;
esac
[ -n "${GUIDE_MAY_FAIL:-}" ] || echo "$code $*" >>"$GUIDE_RECORDS/codes"
exit $code
`

// guideBuild stands for go where the program is built, which it was.
const guideBuild = `#!/bin/sh
[ "$*" = "build ." ] && exec ln -s "$GUIDE_RECORDS/carbonledger" carbonledger
[ "$*" = "install ." ] && exit
PATH=${PATH#*:} exec go "$@"
`

var (
	guidePort    = regexp.MustCompile(`(127\.0\.0\.1:|/ip4/127\.0\.0\.1/tcp/)(\d+)`)
	guideSlow    = regexp.MustCompile(`(?m)^(carbonledger demo|go) `) // it plays a year, or compiles
	oneValidator = regexp.MustCompile(`init --all 1 |practice start`)
)

// mostValidators is the size of the largest network that a page makes with "init --all".
const mostValidators = 5

// newGuideShell starts a shell with free ports for those that the text names.
func newGuideShell(t *testing.T, text string) *guideShell {
	t.Helper()
	s := &guideShell{
		t: t, dir: t.TempDir(), records: t.TempDir(),
		ports: map[string]string{}, read: map[string]int{}, started: map[int]string{}, healthy: map[int]bool{},
	}
	for _, m := range guidePort.FindAllStringSubmatch(text, -1) {
		s.ports[m[2]] = ""
	}
	// A validator has a peer port and three others. The document service has two.
	free := process.Ports(t, len(s.ports)+4*mostValidators+2)
	for port := range s.ports {
		s.ports[port] = strconv.Itoa(free)
		free++
	}
	for name, script := range map[string]string{"carbonledger": guideWrapper, "go": guideBuild} {
		// A child that another test forks now would hold the script open: "Text file busy" (golang/go#22315).
		syscall.ForkLock.RLock()
		err := os.WriteFile(filepath.Join(s.records, name), []byte(script), 0o700)
		syscall.ForkLock.RUnlock()
		if err != nil {
			t.Fatal(err)
		}
	}
	repository, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	alive, held, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	s.shell = exec.Command("sh")
	s.shell.Dir, s.shell.ExtraFiles = s.dir, []*os.File{alive}
	s.shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	s.shell.Env = []string{
		"PATH=" + s.records + string(os.PathListSeparator) + os.Getenv("PATH"), "HOME=" + os.Getenv("HOME"), "TMPDIR=" + t.TempDir(),
		"GUIDE_PROGRAM=" + process.Program(), "GUIDE_RECORDS=" + s.records, "GUIDE_REPOSITORY=" + repository,
		// A test need not make guesses of its passphrase slow, nor fill the disk.
		"CARBONLEDGER_WORK_FACTOR=10", "CARBONLEDGER_MIN_FREE_DISK=64",
		fmt.Sprint("CARBONLEDGER_BASE_PORT=", free), fmt.Sprint("GUIDE_LISTEN_PORT=", free+mostValidators),
		fmt.Sprint("CARBONLEDGER_TIMEOUT=", process.Patience),
	}
	if !oneValidator.MatchString(text) || strings.Contains(text, "--validators") {
		s.shell.Env = append(s.shell.Env, fmt.Sprint("CARBONLEDGER_LEASE=", process.LongLease))
	}
	for _, setting := range os.Environ() {
		if strings.HasPrefix(setting, "GOGC=") {
			continue // the program under test keeps its own setting
		}
		if strings.HasPrefix(setting, "GO") || strings.HasPrefix(setting, "CGO_") { // for pages that build a program
			s.shell.Env = append(s.shell.Env, setting)
		}
	}
	out, printed, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	s.shell.Stdout, s.shell.Stderr = printed, printed
	if s.in, err = s.shell.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if err := s.shell.Start(); err != nil {
		t.Fatal(err)
	}
	s.out = bufio.NewReader(out)
	t.Cleanup(func() {
		s.end(held)
		_ = out.Close()
	})
	_, err = fmt.Fprintln(s.in, `. "$GUIDE_REPOSITORY/test/guides/testdata/lib.sh"`)
	if err := errors.Join(err, alive.Close(), printed.Close()); err != nil {
		t.Fatal(err)
	}
	return s
}

// end stops the validators and the demo in order, and then whatever is left of the
// group. The demo's own validators are no part of that.
func (s *guideShell) end(held *os.File) {
	defer func() {
		_ = syscall.Kill(-s.shell.Process.Pid, syscall.SIGKILL)
		_ = s.shell.Wait()
		process.AwaitNone(s.t, s.dir)
		s.checkLogs()
	}()
	_ = held.Close()
	s.noteStarted()
	for _, name := range []string{"node", "demo", "documents serve"} {
		for pid, args := range s.commands(name) {
			process.Until(s.t, "carbonledger "+args+" stops when its parent is gone", func() error {
				if runsNow(pid) {
					return errors.New("it runs")
				}
				return nil
			})
		}
	}
}

// fit puts the test's ports in the place of the guide's.
func (s *guideShell) fit(text string) string {
	return guidePort.ReplaceAllStringFunc(text, func(at string) string {
		m := guidePort.FindStringSubmatch(at)
		return m[1] + s.ports[m[2]]
	})
}

const guideMark = "=== the block has ended ==="

// expectedCode is the comment after a command that is meant to fail. It is replaced by checkCode.
var expectedCode = regexp.MustCompile(`(?m)[ \t]+# exit code (\d+)\b.*$`)

const checkCode = ` && t_code=0 || t_code=$$?; echo "$$t_code" >>"$$GUIDE_RECORDS/shown"; ` +
	`[ "$$t_code" = $1 ] || { echo "exit code $$t_code, the page says $1"; exit 1; }`

// run gives a block to the shell and compares what it prints.
func (s *guideShell) run(commands, pattern string) error {
	s.ran++
	file := filepath.Join(s.records, fmt.Sprintf("block-%d", s.ran))
	if err := os.WriteFile(file, []byte("set -eu\n"+expectedCode.ReplaceAllString(s.fit(commands), checkCode)), 0o600); err != nil {
		return err
	}
	if _, err := fmt.Fprintf(s.in, ". %s\njobs -p >\"$GUIDE_RECORDS/jobs\"\nprintf '\\n%s\\n'\n", file, guideMark); err != nil {
		return err
	}
	limit := 3 * process.Patience
	if guideSlow.MatchString(commands) {
		limit *= 4
	}
	stuck := time.AfterFunc(limit, func() { _ = syscall.Kill(-s.shell.Process.Pid, syscall.SIGKILL) })
	printed, ended := s.printed()
	stuck.Stop()
	if !ended {
		return fmt.Errorf("a command failed, or has not ended after %s:\n%s", limit, printed)
	}
	if err := s.checkCodes(); err != nil {
		return fmt.Errorf("%w:\n%s", err, printed)
	}
	if pattern != "" && !guideMatches(s.fit(pattern), printed) {
		return fmt.Errorf("the page shows\n%s\nthe program prints\n%s", pattern, printed)
	}
	s.awaitValidators()
	s.awaitDocuments()
	return nil
}

// printed reads up to the mark; false says that the shell has ended.
func (s *guideShell) printed() (string, bool) {
	var all strings.Builder
	for {
		line, err := s.out.ReadString('\n')
		if strings.TrimSpace(line) == guideMark {
			return strings.TrimSuffix(all.String(), "\n"), true
		}
		all.WriteString(line)
		if err != nil {
			return all.String(), false
		}
	}
}

// record is what the wrapper noted since it was looked at last.
func (s *guideShell) record(name string) []string {
	b, err := os.ReadFile(filepath.Join(s.records, name))
	if err != nil {
		return nil
	}
	fresh := string(b[s.read[name]:])
	fresh = fresh[:strings.LastIndexByte(fresh, '\n')+1]
	s.read[name] += len(fresh)
	return strings.Split(strings.TrimSuffix(fresh, "\n"), "\n")
}

// checkCodes demands that the block shows each exit code that is not 0, also inside a pipe.
func (s *guideShell) checkCodes() error {
	shown := s.record("shown")
	for _, line := range s.record("codes") {
		code, command, _ := strings.Cut(line, " ")
		if code == "" {
			continue
		}
		i := slices.Index(shown, code)
		if code != "0" && i < 0 {
			return fmt.Errorf("carbonledger %s: exit code %s, which the page does not show", command, code)
		}
		if i >= 0 {
			shown = slices.Delete(shown, i, i+1)
		}
	}
	return nil
}

// guideMatches compares as a reader does: the width of columns does not count,
// and "..." is anything.
func guideMatches(pattern, printed string) bool {
	var re strings.Builder
	re.WriteString("^")
	for line := range strings.Lines(process.PlainSpaces(pattern)) {
		if strings.TrimSpace(line) == "..." {
			re.WriteString(`(?:.*\n)*?`)
			continue
		}
		re.WriteString(strings.ReplaceAll(regexp.QuoteMeta(line), `\.\.\.`, ".*"))
	}
	return regexp.MustCompile(re.String() + "$").MatchString(process.PlainSpaces(printed))
}
