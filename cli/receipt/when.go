package receipt

import (
	"context"
	"fmt"
	"math"
	"strconv"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// When is a height, or the end of a day in UTC+8; zero for now.
type When struct {
	Height uint64
	day    tx.Day
	Time   tx.Instant // the day's last
	flag   string
}

// ParseWhen reads a height such as 4711, or a day such as 2025-06-30.
func ParseWhen(flag, s string) (w When, err error) {
	if s == "" {
		return w, nil
	}
	if n, err := strconv.ParseUint(s, 10, 64); err == nil && n > 0 {
		return When{Height: n, flag: flag}, nil
	}
	day, err := parse.Day(s)
	if err != nil {
		return w, exit.Usage(fmt.Errorf("--%s %q: use a height such as 4711, or a day such as 2025-06-30, which means its end", flag, s))
	}
	return When{day: day, Time: day.Next().Start() - 1, flag: flag}, nil
}

func (w When) String() string {
	switch {
	case w.day != 0:
		return w.day.String()
	case w.Height != 0:
		return strconv.FormatUint(w.Height, 10)
	}
	return "now"
}

// after says that w is surely later than another: a day and a height are not compared.
func (w When) after(other When) bool {
	return w.day > other.day && other.day != 0 || w.Height > other.Height && other.Height != 0
}

// newest says that a root is of an earlier day than the one that was asked for, which
// was not closed.
func (w When) newest(root tx.StateRoot) string {
	if w.day == 0 || w.day == root.Day {
		return ""
	}
	return fmt.Sprintf(", the newest up to %s", w.day)
}

// Sure refuses what the ledger cannot know, in the words that were typed: a day before
// its founding or one that it has not reached, and a height that it has not reached
// and whose digits are a day, which it almost surely is. Only a node knows how far the
// ledger is.
func (w When) Sure(ctx context.Context, g *access.Flags, c *api.Client) error {
	digits := tx.Day(min(w.Height, math.MaxInt32))
	if w.day == 0 && (digits < 1000_01_01 || !digits.Valid()) { // fewer digits than a day is written with
		return nil
	}
	if w.day != 0 {
		if err := w.checkFounded(g); err != nil {
			return err
		}
	}
	head, err := c.Head(ctx)
	if err != nil {
		return err
	}
	switch {
	case w.day > head.Time.Day():
		return exit.Usage(fmt.Errorf("--%s %s: the ledger has not reached that day, it is at %s (height %d): give an earlier one", w.flag, w.day, head.Time.Day(), head.Height))
	case w.Height > head.Height:
		return exit.Usage(fmt.Errorf("--%[1]s %[2]d is a height, which the ledger has not reached (it is at height %[3]d), or the day %[4]s without its hyphens: for the day write --%[1]s %[4]s",
			w.flag, w.Height, head.Height, digits))
	}
	return nil
}

// checkFounded refuses a day before the ledger's founding.
func (w When) checkFounded(g *access.Flags) error {
	f, err := g.Founding()
	if err != nil {
		return err
	}
	if founded := f.Start.Day(); w.day < founded {
		return exit.Usage(fmt.Errorf("--%s %s: the ledger was founded on %s: give a later day", w.flag, w.day, founded))
	}
	return nil
}
