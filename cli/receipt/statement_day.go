package receipt

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/statement"
	"carbonledger/internal/movement"
	"carbonledger/node/api"
	"carbonledger/node/api/movements"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// dayToVerify reads the --to of "statement verify". It returns 0 if there is none.
func dayToVerify(g *access.Flags, given bool, text string) (tx.Day, error) {
	if !given {
		return 0, nil
	}
	day, err := parse.Day(text)
	if err != nil {
		return 0, exit.Usage(fmt.Errorf("--to %q: use a day such as 2025-12-31", text))
	}
	if g.Genesis == "" {
		return day, nil
	}
	return day, When{day: day, flag: "to"}.checkFounded(g)
}

// entriesUpTo returns the entries of a verified statement up to the end of a day. It fails unless the file proves that
// the day ended between its two roots. Ledger time never goes back, so each entry's time bounds those of the roots.
func entriesUpTo(day tx.Day, entries []movement.Entry, p *proof.StatementProven, from *moment, to moment,
) ([]movement.Entry, error) {
	midnight := day.Next().Start()
	n := slices.IndexFunc(entries, func(e movement.Entry) bool { return e.Time() >= midnight })
	if n < 0 {
		n = len(entries)
	}
	endsLater := n < len(entries) || to.Day > day || to.at >= midnight
	// The day of the first root is not enough: its close may have been booked days later.
	startsEarlier := p.Before == 0 || n > 0 || from.at != 0 && from.at < midnight
	switch {
	case !endsLater:
		return nil, fmt.Errorf("the statement ends at %s, and cannot prove that nothing else was booked up to the end "+
			"of that day: %s", &to, fetchLater(day))
	case !startsEarlier:
		return nil, fmt.Errorf("the statement starts at %s, and none of its entries proves that this was before the "+
			"end of that day: fetch it again without --from", from)
	case p.Before > 0 && p.Annex == nil:
		return nil, errors.New("the statement has no annex, so it does not prove all balances: " +
			"fetch it again without --from, or with --annex")
	case n > 0 && entries[n-1].Time() == 0:
		return nil, fmt.Errorf("this program cannot read the time of entry %d of the statement; %w",
			p.Before+uint64(n), tx.ErrLaterRelease)
	}
	return entries[:n], nil
}

// fetchLater says how to prove the end of a day.
func fetchLater(day tx.Day) string {
	return fmt.Sprintf(`after the close of a later trading day, fetch the statement with that day as --to, and run `+
		`"carbonledger statement verify FILE --to %s"`, day)
}

// warnOfLaterMovements warns if an account's balances moved between a statement's last root and the end of a day.
func warnOfLaterMovements(ctx context.Context, c *api.Client, notes io.Writer, party string, root moment, day tx.Day) {
	in := movements.ListMovementsRequest{Party: party, From: root.Day, To: day, MinHeight: root.Height}
	s, _, err := statement.Read(ctx, c, in)
	if err != nil {
		fmt.Fprintf(notes, "warning: not checked whether movements follow the statement's end on %s: %s\n",
			day, exit.Message(err))
		return
	}
	later := slices.DeleteFunc(s.Movements, func(m tx.Movement) bool { return m.RegistrationNumber < root.entry })
	if len(later) > 0 {
		fmt.Fprintf(notes, "warning: the statement ends at the close of %s, and lacks the movements after it up to the "+
			"end of %s (%d, the first at %s). To prove the end of that day: %s\n",
			root.Day, day, len(later), later[0].Time, fetchLater(day))
	}
}
