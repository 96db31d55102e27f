//go:build unix

package binary

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"
)

// awaitCheck waits until "status --check --strict" has an exit code and prints some texts.
func awaitCheck(n *process.Network, code int, texts ...string) process.Result {
	n.T.Helper()
	return process.Await(n.T, fmt.Sprintf("status --check --strict exits with %d and prints %q", code, texts), func() (process.Result, error) {
		r := n.As("auditor", "status", "--check", "--strict")
		ok := r.Code == code
		for _, text := range texts {
			ok = ok && strings.Contains(r.Output(), text)
		}
		if !ok {
			return r, fmt.Errorf("exit code %d, next: %s\n%s", r.Code, r.Field("next"), r.Output())
		}
		return r, nil
	})
}

// awaitWarningMetric waits until every validator counts warnings of a kind and severity, or none.
func awaitWarningMetric(n *process.Network, kind, severity string, want bool) {
	n.T.Helper()
	name := fmt.Sprintf("carbonledger_warnings{kind=%q,severity=%q}", kind, severity)
	for _, v := range n.Validators {
		process.Until(n.T, fmt.Sprint(name, " of ", v.Name, " is positive: ", want), func() error {
			if got, ok := scrape(n.T, v)[name]; !ok || got > 0 != want {
				return fmt.Errorf("it is %v (exported: %v)", got, ok)
			}
			return nil
		})
	}
}

func TestWarningOfUnreconciledDay(t *testing.T) {
	t.Parallel()
	n := process.Start(t, founded(three(), "--clock", "script", "--start", "2025-03-03T10:00:00+08:00",
		"--instrument", "CEA23:2023:70.00", "--parameter", "engine.day=ledger", "--parameter", "engine.listed=ledger"))
	does := func(party, command string) { n.Does(party, strings.Fields(command)...) }
	does("bank", "deposit --to entity-2 --yuan 1,000")
	does("timekeeper", "clock set 2025-03-03T10:01:00+08:00")
	does("timekeeper", "clock set 2025-03-03T17:00:00+08:00")
	n.AwaitSame(n.Validators...)
	awaitCheck(n, 0)

	does("timekeeper", "clock set 2025-03-03T22:00:00+08:00")
	r := awaitCheck(n, 1, "will not open on 2025-03-04 at 09:30",
		"2025-03-03 waits for the totals of the exchange and the settlement bank")
	if next := r.Field("next"); !strings.Contains(next, "day state 2025-03-03") {
		t.Errorf("next: %s", next)
	}
	awaitWarningMetric(n, "unreconciled_day", "warning", true)
	node := n.Validators[0].Process()
	node.AwaitLog("kind=unreconciled_day")
	n.As("auditor", "status").Want(0)
	n.As("auditor", "status", "--json").Want(0, `"kind":"unreconciled_day"`, `"subject":"2025-03-03"`)
	n.As("auditor", "status", "--wait", "--check").Want(0, "2025-03-03 waits for")
	n.As("auditor", "status", "--wait", "--strict", "--ignore", "unreconciled_day").Want(0, "2025-03-03 waits for")
	if public := n.As("entity-1", "status").Must(); strings.Contains(public.Output(), "waits for") {
		t.Errorf("a firm sees warnings:\n%s", public.Output())
	}
	if count := strings.Count(node.Log(), "kind=unreconciled_day"); count != 1 {
		t.Errorf("the warning was logged %d times", count)
	}

	does("bank", "day state 2025-03-03 --money 1,000")
	does("timekeeper", "clock set 2025-03-04T10:00:00+08:00")
	awaitCheck(n, 1, "critical: the market has been closed", "2025-03-03 waits for the totals of the exchange:")
	awaitWarningMetric(n, "unreconciled_day", "critical", true)

	does("exchange", "day state 2025-03-03 --trades 0 --tonnes 0 --yuan 0 --tradable CEA23=0")
	awaitCheck(n, 1, "2025-03-03 waits for reconciliation by the registry")
	does("registry", "day reconcile 2025-03-03")
	awaitCheck(n, 0)
	awaitWarningMetric(n, "unreconciled_day", "critical", false)
	node.AwaitLog("warning cleared")
}

// The network has a wall clock, so the test sets every calendar that can be due on any date.
func TestWarningOfMissingCalendar(t *testing.T) {
	t.Parallel()
	n := process.Start(t, founded(three(), "--parameter", "engine.day=ledger"))
	awaitCheck(n, 1, "has no calendar", "calendar set")
	awaitWarningMetric(n, "missing_calendar", "critical", true)
	year := n.AwaitSame(n.Validators...).Day.Year()
	n.Does("ministry", "calendar", "set", fmt.Sprint(year))
	n.Does("ministry", "calendar", "set", fmt.Sprint(year+1))
	awaitCheck(n, 0)
}

func TestWarningOfLedgerTimeAhead(t *testing.T) {
	t.Parallel()
	n := process.Start(t, founded(three(), "--start", time.Now().AddDate(1, 0, 0).Format(time.RFC3339)))
	awaitCheck(n, 1, "critical: ledger time is", "ahead of network time")
	awaitWarningMetric(n, "ledger_time_ahead", "critical", true)
	n.Validators[0].Process().AwaitLog("kind=ledger_time_ahead")
	n.As("auditor", "status").Want(0)
}
