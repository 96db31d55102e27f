package demo

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/localnet"
	"carbonledger/cli/terminal"
	"carbonledger/cli/web"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// screen shows a demo at a terminal: a few lines that stay in place and say how the
// network stands now. What it shows is what the validators answer, not what the demo
// has done to them.
type screen struct {
	in, out *os.File
	before  *term.State
	// keys that were typed.
	keys chan byte
	// left are the files and directories that stay.
	left []string

	mu     sync.Mutex
	drawn  int // lines that the next ones replace
	net    *localnet.Network
	lights *lights
	// days are the bulletins so far, of so many in all years.
	days  []tx.Bulletin
	whole int
	told  string
	// prompt stands in the place of the days when the year is over.
	prompt string
}

// newScreen takes the terminal, or is nil where nobody sits at one.
func newScreen(cmd *cobra.Command) *screen {
	in, ok1 := cmd.InOrStdin().(*os.File)
	out, ok2 := cmd.ErrOrStderr().(*os.File)
	if !ok1 || !ok2 || os.Getenv("TERM") == "dumb" {
		return nil
	}
	for _, f := range []*os.File{in, out, os.Stdout} {
		if !term.IsTerminal(int(f.Fd())) {
			return nil
		}
	}
	// Typed keys must not show among the lines.
	before, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return nil
	}
	s := &screen{in: in, out: out, before: before, keys: make(chan byte, 1)}
	go s.read()
	return s
}

// read takes what is typed. Ctrl-C gives the terminal back and then does what it does
// everywhere, so that a second one ends what does not heed the first.
func (s *screen) read() {
	const interrupt = 3
	for typed := make([]byte, 1); ; {
		if _, err := s.in.Read(typed); err != nil {
			return
		}
		if typed[0] == interrupt {
			s.release()
			if p, err := os.FindProcess(os.Getpid()); err == nil {
				_ = p.Signal(os.Interrupt)
			}
			return
		}
		select {
		case s.keys <- typed[0]:
		default: // nobody waits for one
		}
	}
}

func (s *screen) release() { _ = term.Restore(int(s.in.Fd()), s.before) }

// watch follows the validators, and the market from the first year on, until ctx ends.
func (s *screen) watch(ctx context.Context, l *lights, first tx.Day, days int) (wait func()) {
	s.mu.Lock()
	s.net, s.lights, s.whole = l.net, l, days
	s.mu.Unlock()
	var all sync.WaitGroup
	all.Go(func() { every(ctx, 250*time.Millisecond, func() { s.askDays(ctx, first) }) })
	all.Go(func() {
		every(ctx, 100*time.Millisecond, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.draw(s.lines())
		})
	})
	return all.Wait
}

// press types a key for whoever clicked, if keys are asked for.
func (s *screen) press(key string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.prompt == "" {
		return false
	}
	select {
	case s.keys <- key[0]:
	default:
	}
	return true
}

// askDays fetches the bulletins that are new. Without an answer the old ones stay.
func (s *screen) askDays(ctx context.Context, first tx.Day) {
	s.mu.Lock()
	from, over := first+101, s.prompt != ""
	if len(s.days) > 0 {
		from = s.days[len(s.days)-1].Day
	}
	s.mu.Unlock()
	if over {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	c, err := api.NewClient(api.ClientConfig{Addresses: s.net.Addresses()})
	if err != nil {
		return
	}
	defer func() { _ = c.Close() }()
	out, err := c.ListBulletins(ctx, &api.ListBulletinsRequest{From: from, To: 99991231, Limit: 500})
	if err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, b := range out.Bulletins {
		if b.Closed && (len(s.days) == 0 || b.Day > s.days[len(s.days)-1].Day) {
			s.days = append(s.days, b)
		}
	}
}

// tell says what just happened.
func (s *screen) tell(format string, a ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.told = fmt.Sprintf(format, a...)
}

// lines are what stands there now.
func (s *screen) lines() []string {
	if s.prompt != "" {
		return []string{s.cities(), "   " + s.told, "", s.prompt}
	}
	return []string{s.cities(), s.market(), "   " + s.told}
}

// cities are all validators: ● takes part, ○ starts or catches up, ✗ has no power.
func (s *screen) cities() string {
	var all strings.Builder
	for _, c := range s.lights.cities() {
		city := "   " + c.Name + " "
		for _, light := range c.Nodes {
			city += map[web.Light]string{web.Serves: " ●", web.Starts: " ○", web.Off: " ✗"}[light]
		}
		if c.Leads {
			city += "  leader"
		}
		fmt.Fprintf(&all, "%-25s", city)
	}
	return all.String()
}

// market is the newest close, and the year's so far as a curve that grows to the right.
func (s *screen) market() string {
	if len(s.days) == 0 {
		return ""
	}
	const columns, steps = 40, "▁▂▃▄▅▆▇█"
	last := &s.days[len(s.days)-1]
	low, high := last.Composite.Close, last.Composite.Close
	for i := range s.days {
		low, high = min(low, s.days[i].Composite.Close), max(high, s.days[i].Composite.Close)
	}
	curve, heights := "", []rune(steps)
	for i := range columns {
		if day := i * s.whole / columns; day < len(s.days) {
			curve += string(heights[int(s.days[day].Composite.Close-low)*(len(heights)-1)/max(1, int(high-low))])
		}
	}
	return fmt.Sprintf(" %s   close ¥%s   %s", last.Day, last.Composite.Close, curve)
}

// draw puts lines in the place of those before. The caller holds mu.
func (s *screen) draw(all []string) {
	var b strings.Builder
	if s.drawn > 0 {
		fmt.Fprintf(&b, "\x1b[%dA", s.drawn)
	}
	for _, line := range all {
		shown := []rune(strings.TrimRight(line, " "))
		b.WriteString("\r" + string(shown[:min(len(shown), terminal.Width-1)]) + "\x1b[K\r\n")
	}
	b.WriteString("\x1b[J")
	s.drawn = len(all)
	_, _ = s.out.WriteString(b.String())
}

// print puts lines in the place of those before, and leaves them there.
func (s *screen) print(all ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.draw(all)
	s.drawn = 0
}

// ask shows a question in the place of the market.
func (s *screen) ask(prompt string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.prompt, s.told = prompt, ""
}

// leave gives the terminal back when everything has ended, and says what is left.
func (s *screen) leave(err error) {
	switch {
	case err != nil:
		s.print()
	case s.left == nil:
		s.print(" The demo has stopped and removed its files.")
	default:
		s.print(" The demo has stopped. Files kept: " + strings.Join(s.left, ", "))
	}
	s.release()
}
