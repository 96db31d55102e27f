package status

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/terminal"
	"carbonledger/node/api"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

const (
	// watchEvery is short enough to see an election. Each round costs the network a checkpoint.
	watchEvery = 2 * time.Second
	// watchPatience bounds a round: a node that hangs must not hide how the others stand.
	watchPatience = 3 * time.Second
)

// showAgain shows how the network stands whenever that changes, until Ctrl-C.
func showAgain(g *access.Flags, cmd *cobra.Command, who api.ClientConfig, details bool) error {
	out, place := cmd.OutOrStdout(), (*inPlace)(nil)
	if !g.JSON {
		place = newInPlace(out)
	}
	before, warnings := "", cmd.ErrOrStderr()
	for {
		ctx, cancel := context.WithTimeout(cmd.Context(), min(g.Timeout, watchPatience))
		answers := askAll(g, ctx, who)
		warnUnsigned(warnings, answers)
		cancel()
		if cmd.Context().Err() != nil {
			return nil
		}
		warnings = io.Discard // said once
		var b strings.Builder
		if err := printStatus(&b, answers, g.JSON, details, place != nil); err != nil {
			return err
		}
		if now := b.String(); now != before {
			var err error
			switch {
			case place != nil:
				err = place.draw(now)
			case before != "" && !g.JSON:
				_, err = io.WriteString(out, "\n"+now)
			default:
				_, err = io.WriteString(out, now)
			}
			if err != nil {
				return err
			}
			before = now
		}
		select {
		case <-cmd.Context().Done():
			return nil
		case <-time.After(watchEvery):
		}
	}
}

// inPlace is a text at a terminal that the next one replaces.
type inPlace struct {
	to    *os.File
	lines int
}

// newInPlace is nil where lines can only follow each other: in a pipe, and on Windows, whose
// consoles do not all know the signs that move the cursor.
func newInPlace(out io.Writer) *inPlace {
	f := terminal.Of(out)
	if f == nil || os.Getenv("TERM") == "dumb" || runtime.GOOS == "windows" {
		return nil
	}
	return &inPlace{to: f}
}

// draw cuts what the window has no room for: a line that scrolled away or went on in the next
// one could not be replaced.
func (p *inPlace) draw(text string) error {
	width, height, err := term.GetSize(int(p.to.Fd()))
	if err != nil || width < 1 || height < 2 {
		width, height = terminal.Width, 24
	}
	lines := strings.Split(strings.TrimSuffix(terminal.Visible(text), "\n"), "\n")
	if room := height - 1; len(lines) > room {
		lines = append(lines[:room-1:room-1], fmt.Sprintf("… %d more lines: enlarge the window", len(lines)-room+1))
	}
	var b strings.Builder
	if p.lines > 0 {
		fmt.Fprintf(&b, "\x1b[%dA", p.lines)
	}
	for _, line := range lines {
		all := []rune(line)
		b.WriteString("\r" + string(all[:min(len(all), width)]) + "\x1b[K\n")
	}
	b.WriteString("\x1b[J")
	p.lines = len(lines)
	_, err = p.to.WriteString(b.String())
	return err
}
