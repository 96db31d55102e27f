package terminal

import (
	"fmt"
	"os"
	"time"

	"github.com/schollz/progressbar/v3"
	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// Progress is a bar on standard error where a person looks, and nothing else
// where a program does. Where tell is set, it is a sentence in place of the bar.
// It is for one goroutine at a time.
type Progress struct {
	bar  *progressbar.ProgressBar
	Tell func(percent uint64)

	what string
	// The time left is estimated from the work since began, when from was done. A resumed task does not begin at 0.
	began           time.Time
	from, done, all uint64
}

// NewProgress is a bar that begins empty.
func NewProgress(cmd *cobra.Command, what string) *Progress {
	to, ok := cmd.ErrOrStderr().(*os.File)
	if !ok || !term.IsTerminal(int(to.Fd())) {
		return &Progress{}
	}
	return &Progress{what: what, bar: progressbar.NewOptions64(1,
		progressbar.OptionSetWriter(to), progressbar.OptionSetDescription(what), progressbar.OptionSetWidth(20),
		progressbar.OptionClearOnFinish(), progressbar.OptionThrottle(100*time.Millisecond),
		progressbar.OptionSetPredictTime(false), progressbar.OptionSetElapsedTime(false))}
}

// Seen says whether anybody sees the bar.
func (p *Progress) Seen() bool { return p.bar != nil }

// Set moves the bar to done of all. After the end of a task, or with less done than before, it begins the next one.
func (p *Progress) Set(done, all uint64) {
	if p.began.IsZero() || done < p.done || p.done >= p.all {
		p.began, p.from = time.Now(), done
		if p.bar != nil {
			p.End()
			p.bar.Reset() // a bar that was full is not drawn again
		}
	}
	p.done, p.all = done, all
	if p.Tell != nil && all > 0 {
		p.Tell(100 * done / all)
	}
	if p.bar == nil {
		return
	}
	p.bar.ChangeMax64(int64(all))
	_ = p.bar.Set64(int64(done))
	p.bar.Describe(p.what + p.Left())
}

// Step returns a Set that first names its task, for a bar that shows several in turn.
func (p *Progress) Step(what string) func(done, all uint64) {
	return func(done, all uint64) {
		if p.what != what {
			p.what, p.began = what, time.Time{}
		}
		p.Set(done, all)
	}
}

// Left returns a text such as ", about 40 s left". It is empty in a task's first second, and at its end.
func (p *Progress) Left() string {
	spent := time.Since(p.began)
	if spent < time.Second || p.done <= p.from || p.done >= p.all {
		return ""
	}
	left := int(spent.Seconds()*float64(p.all-p.done)/float64(p.done-p.from)) + 1
	if left < 100 {
		return fmt.Sprintf(", about %d s left", left)
	}
	return fmt.Sprintf(", about %d min left", (left+30)/60)
}

// Describe says what the bar stands at.
func (p *Progress) Describe(what string) {
	if p.what = what; p.bar == nil {
		return
	}
	if p.done > 0 && p.done >= p.all {
		p.Set(0, 1)
	}
	p.bar.Describe(what + p.Left())
}

// End takes the bar away.
func (p *Progress) End() {
	if p.bar != nil {
		_ = p.bar.Clear()
	}
}
