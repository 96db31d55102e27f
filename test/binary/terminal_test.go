//go:build unix

package binary

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"
	"golang.org/x/term"

	"carbonledger/test/process"
)

// terminal is one of 80×24 with the program in front of it.
type terminal struct {
	typed   *os.File // what is written here was typed
	tty     *os.File
	program *exec.Cmd
	// temporary is the program's directory for files that it must remove.
	dir, temporary string
	before         *term.State

	mu          sync.Mutex
	rows        [24][]rune
	row, column int
}

const terminalColumns = 80

func atTerminal(t *testing.T, args ...string) *terminal {
	t.Helper()
	s := &terminal{program: exec.Command(process.Program(), args...), dir: t.TempDir(), temporary: t.TempDir()}
	var err error
	if s.typed, s.tty, err = pty.Open(); err != nil {
		t.Fatal(err)
	}
	if s.before, err = term.GetState(int(s.tty.Fd())); err != nil {
		t.Fatal(err)
	}
	if err := pty.Setsize(s.typed, &pty.Winsize{Rows: uint16(len(s.rows)), Cols: terminalColumns}); err != nil {
		t.Fatal(err)
	}
	s.program.Dir = s.dir
	s.program.Env = []string{"TERM=xterm", "HOME=" + s.dir, "TMPDIR=" + s.temporary, longLease}
	s.program.Stdin, s.program.Stdout, s.program.Stderr = s.tty, s.tty, s.tty
	s.program.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := s.program.Start(); err != nil {
		t.Fatal(err)
	}
	read := make(chan error, 1)
	go func() { read <- s.show() }()
	t.Cleanup(func() {
		_ = s.program.Process.Kill()
		_ = s.program.Wait()
		_ = s.tty.Close()
		if err := <-read; !errors.Is(err, syscall.EIO) { // nobody has the terminal any more
			t.Error(err)
		}
		_ = s.typed.Close()
	})
	return s
}

// show does what a terminal does with what is printed.
func (s *terminal) show() error {
	for in := bufio.NewReader(s.typed); ; {
		r, _, err := in.ReadRune()
		if err != nil {
			return err
		}
		n, final := 1, rune(0)
		if r == '\x1b' {
			if r, _, err = in.ReadRune(); err != nil || r != '[' {
				return fmt.Errorf("a sequence begins with %q: %w", r, err)
			}
			for number := 0; final == 0; {
				switch r, _, err = in.ReadRune(); {
				case err != nil:
					return err
				case r >= '0' && r <= '9':
					number = 10*number + int(r-'0')
					n = number
				default:
					final = r
				}
			}
		}
		if err := s.do(r, final, n); err != nil {
			return err
		}
	}
}

// do shows a character, or carries out a sequence with the final one.
func (s *terminal) do(r, final rune, n int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case final == 'A':
		s.row = max(0, s.row-n)
	case final == 'K':
		s.erase()
	case final == 'J':
		s.erase()
		clear(s.rows[s.row+1:])
	case final != 0 || r < ' ' && r != '\r' && r != '\n':
		return fmt.Errorf("the terminal does not know %q, %q", r, final)
	case r == '\r':
		s.column = 0
	case r == '\n':
		s.down()
	default:
		if s.column == terminalColumns {
			s.column = 0
			s.down()
		}
		for len(s.rows[s.row]) <= s.column {
			s.rows[s.row] = append(s.rows[s.row], ' ')
		}
		s.rows[s.row][s.column] = r
		s.column++
	}
	return nil
}

func (s *terminal) erase() {
	s.rows[s.row] = s.rows[s.row][:min(s.column, len(s.rows[s.row]))]
}

func (s *terminal) down() {
	if s.row++; s.row == len(s.rows) {
		s.row--
		copy(s.rows[:], s.rows[1:])
		s.rows[s.row] = nil
	}
}

func (s *terminal) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all strings.Builder
	for _, row := range s.rows {
		all.WriteString(strings.TrimRight(string(row), " ") + "\n")
	}
	return all.String()
}

// await waits for a text and returns the screen with it.
func (s *terminal) await(t *testing.T, text string) (screen string) {
	t.Helper()
	return s.awaitWithin(t, process.Patience, text)
}

func (s *terminal) awaitWithin(t *testing.T, limit time.Duration, text string) (screen string) {
	t.Helper()
	return process.AwaitWithin(t, limit, "the screen shows "+text, func() (string, error) {
		if screen := s.String(); strings.Contains(screen, text) {
			return screen, nil
		}
		return "", errors.New("it shows\n" + s.String())
	})
}

func (s *terminal) press(t *testing.T, key string) {
	t.Helper()
	if _, err := s.typed.WriteString(key); err != nil {
		t.Fatal(err)
	}
}

const ctrlC = "\x03"

// end types Ctrl-C and wants the exit code, and nothing left but these files.
func (s *terminal) end(t *testing.T, code int, left ...string) {
	t.Helper()
	s.press(t, ctrlC)
	_ = s.program.Wait()
	if got := s.program.ProcessState.ExitCode(); got != code {
		t.Errorf("exit code %d, want %d:\n%s", got, code, s)
	}
	if after, err := term.GetState(int(s.tty.Fd())); err != nil || !reflect.DeepEqual(after, s.before) {
		t.Errorf("the terminal is left in another state: %v", err)
	}
	process.AwaitNone(t, s.temporary)
	files, err := filepath.Glob(filepath.Join(s.dir, "*"))
	temporary, err2 := filepath.Glob(filepath.Join(s.temporary, "*"))
	if err := errors.Join(err, err2); err != nil {
		t.Fatal(err)
	}
	for i := range files {
		files[i] = filepath.Base(files[i])
	}
	if files = append(files, temporary...); !reflect.DeepEqual(files, left) {
		t.Errorf("%q are left, want %q", files, left)
	}
}

// figures vary with the year and the machine, and so does who leads.
var figures = regexp.MustCompile(`on \d+ [A-Z][a-z]+|[0-9][0-9,.]*| leader`)

var lostCity = regexp.MustCompile(`\w+ lost power`)

func masked(screen string) string {
	return process.PlainSpaces(figures.ReplaceAllString(lostCity.ReplaceAllString(screen, "a city lost power"), ""))
}

// TestDemoAtTerminal: the last screen is that of the README, a key cuts the power of
// the city that leads and gives it back, and Ctrl-C leaves the page alone.
func TestDemoAtTerminal(t *testing.T) {
	t.Parallel()
	s := atTerminal(t, "demo", "--scenario", smallScenario(t))
	screen := s.awaitWithin(t, playTimeout, "s or b.        Quit: Ctrl-C")
	readme, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, shown, _ := strings.Cut(string(readme), "```text\n The market in")
	shown, _, _ = strings.Cut(shown, "```")
	// The README has two years.
	shown = regexp.MustCompile(`(?m)^   2025.*\n| and 2025|, demo-2025.html`).ReplaceAllString(shown, "")
	if _, got, found := strings.Cut(screen, " The market in"); !found || masked(got) != masked(shown) {
		t.Errorf("the last screen is\n%s\nthe README has\n The market in%s", screen, shown)
	}
	leads := regexp.MustCompile(`(\w+)  [●○✗ ]+ leader`).FindStringSubmatch(s.await(t, "leader"))
	if leads == nil {
		t.Fatalf("nobody leads:\n%s", s)
	}
	city := leads[1]
	key := strings.ToLower(city[:1])
	s.press(t, key)
	if screen := s.await(t, "writes resumed after"); !regexp.MustCompile(city + ` ( ✗)+(  |\n)`).MatchString(screen) {
		t.Errorf("%s has power:\n%s", city, screen)
	}
	s.press(t, key)
	s.awaitWithin(t, playTimeout, city+" is back: 0 of ") // its validators may replay the year
	s.end(t, 0, "demo-2031.html")
	page, err := os.ReadFile(filepath.Join(s.dir, "demo-2031.html"))
	if rows := strings.Count(string(page), `<th scope="row">`); err != nil || rows != 21 || !strings.Contains(string(page), "</html>") {
		t.Errorf("the page has %d of 21 figures: %v", rows, err)
	}
}

// TestDemoStoppedAtTerminal: nothing is left of a year that was not played to its end.
func TestDemoStoppedAtTerminal(t *testing.T) {
	t.Parallel()
	s := atTerminal(t, "demo", "--scenario", smallScenario(t))
	s.await(t, "Companies trade.")
	s.end(t, 1)
	if screen := s.String(); !strings.Contains(screen, "interrupted") {
		t.Errorf("it says\n%s", screen)
	}
}
