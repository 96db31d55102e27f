package warning

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"carbonledger/tx"
)

const (
	// reconcileWithin is how long after the close a day may stay unreconciled without a warning.
	reconcileWithin = 6 * time.Hour
	// openingImminent is how long before the next opening the warning becomes critical.
	openingImminent = 2 * time.Hour
)

// LastDay is the latest trading day that was opened.
type LastDay struct {
	// Day is 0 before the first.
	Day  tx.Day
	Open bool
	// Settlement is nil until the day is settled.
	Settlement *tx.DaySettlement
	// Closes is the end of its trading hours. NextOpens is the start of those of the next business day.
	Closes, NextOpens tx.Instant
	// Venues say which day each market lacks. From protocol version 4 on, that can be an earlier one.
	Venues []tx.VenueStatus
}

// Day warns of each day that keeps a market from opening.
func Day(now tx.Instant, d LastDay) []Warning {
	var all []Warning
	if d.Day != 0 && !d.Settlement.GetReconciled() {
		all = d.beforeOpening(now, d.lastDayWarning(now))
	}
	for _, v := range d.Venues {
		day, market := v.UnreconciledDay, map[string]string{"allowance": "allowance market", "ccer": "CCER market"}[v.Market]
		w := Warning{
			Kind: KindDay, Subject: fmt.Sprintf("%s (%s)", day, market),
			Remedy: fmt.Sprintf(`have missing or wrong totals sent with "day state %s", and then its registry run "day reconcile %[1]s"`, day),
		}
		cause := fmt.Sprintf(", because %s waits for %s", day, v.WaitsFor)
		switch {
		case day == 0:
		case day != d.Day: // the other market has opened a later day
			w.Critical, w.Text = true, "the "+market+" is shut"+cause
			all = append(all, w)
		case v.Market == "ccer" && d.Settlement.GetCcer().GetMustReconcile():
			w.Text = d.effect(now, market) + cause
			all = append(all, d.beforeOpening(now, w)...)
		}
	}
	return all
}

// beforeOpening returns a warning about the last day once it is due, with its severity.
func (d *LastDay) beforeOpening(now tx.Instant, w Warning) []Warning {
	w.Critical = between(now, d.NextOpens) <= openingImminent
	if now < d.Closes || !w.Critical && between(d.Closes, now) < reconcileWithin {
		return nil
	}
	return []Warning{w}
}

// effect says what an unfinished last day does to a market.
func (d *LastDay) effect(now tx.Instant, market string) string {
	opening := fmt.Sprintf("%s at %s", d.NextOpens.Day(), d.NextOpens.String()[len("2006-01-02T"):][:len("15:04")])
	switch {
	case now < d.NextOpens:
		return "the " + market + " will not open on " + opening
	case d.Open:
		return "the " + market + " did not open on " + opening
	}
	return "the " + market + " has been closed since it was due to open on " + opening
}

// lastDayWarning is about the close of the last day, and its reconciliation by the registry.
func (d *LastDay) lastDayWarning(now tx.Instant) Warning {
	what, remedy := WaitsFor(d.Day, d.Settlement)
	if d.Open {
		what = fmt.Sprintf("%s waits for the exchange to close it", d.Day)
		remedy = fmt.Sprintf(`have the exchange run "day close %s"`, d.Day)
	}
	return Warning{Kind: KindDay, Subject: d.Day.String(), Text: d.effect(now, "market") + ", because " + what, Remedy: remedy}
}

// WaitsFor says whom a closed day that is not reconciled waits for, and what they must do. It uses only the day's
// settlement, which is public, and nil while the ledger is still settling.
func WaitsFor(day tx.Day, s *tx.DaySettlement) (what, remedy string) {
	if s == nil {
		return fmt.Sprintf("%s waits for the ledger to settle it", day),
			fmt.Sprintf(`wait until "query settlement %s" answers`, day)
	}
	var missing, wrong, late []string
	for _, p := range []struct {
		name   string
		totals *tx.StateTotals
		agrees func(*tx.DaySettlement) bool
	}{{"the exchange", s.Exchange, exchangeAgrees}, {"the settlement bank", s.Bank, bankAgrees}} {
		switch {
		case p.totals == nil:
			missing, late = append(missing, p.name), append(late, p.name)
		case !p.agrees(s):
			wrong, late = append(wrong, p.name), append(late, p.name)
		}
	}
	if len(late) == 0 {
		return fmt.Sprintf("%s waits for reconciliation by the registry", day),
			fmt.Sprintf(`have the registry run "day reconcile %s"`, day)
	}
	var needs []string
	if len(missing) > 0 {
		needs = append(needs, "the totals of "+and(missing))
	}
	if len(wrong) > 0 {
		needs = append(needs, "corrected totals of "+and(wrong)+", which differ from the ledger's")
	}
	return fmt.Sprintf("%s waits for %s", day, and(needs)),
		fmt.Sprintf(`have %s run "day state %s", and then the registry "day reconcile %[2]s"`, and(late), day)
}

func exchangeAgrees(s *tx.DaySettlement) bool {
	e := s.Exchange
	return e.Trades == s.Trades && e.Tonnes == s.Tonnes && e.Amount == s.Amount &&
		slices.EqualFunc(e.Tradable, s.Tradable, func(a, b tx.InstrumentTotal) bool { return a.Tonnes == b.Tonnes })
}

func bankAgrees(s *tx.DaySettlement) bool { return s.Bank.Money == s.Money }

func and(names []string) string { return strings.Join(names, " and ") }

// between saturates if the instants are centuries apart.
func between(from, to tx.Instant) time.Duration {
	return time.UnixMilli(int64(to)).Sub(time.UnixMilli(int64(from)))
}
