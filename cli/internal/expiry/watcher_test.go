package expiry

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"carbonledger/tx"

	"github.com/prometheus/client_golang/prometheus"
)

// watch returns a function that lets time pass, and checks the severity in the metrics and the new lines of the log.
func watch(t *testing.T, source Source) func(wait time.Duration, severity, line string) {
	var log strings.Builder
	registry := prometheus.NewRegistry()
	go NewWatcher(slog.New(slog.NewTextHandler(&log, nil)), registry).Watch(t.Context(), source)
	return func(wait time.Duration, severity, line string) {
		t.Helper()
		time.Sleep(wait)
		synctest.Wait()
		families, err := registry.Gather()
		got := ""
		for _, f := range families {
			for _, m := range f.Metric {
				if f.GetName() == "carbonledger_warnings" {
					got += m.Label[1].GetValue()
				}
			}
		}
		if err != nil || got != severity || !strings.Contains(log.String(), line) || strings.Count(log.String(), "\n") != min(1, len(line)) {
			t.Errorf("want %q and %q, got %q and %q (%v)", severity, line, got, &log, err)
		}
		log.Reset()
	}
}

func TestKeyIsReportedOncePerChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const day = 24 * time.Hour
		end := time.Now().Add(61 * day)
		after := watch(t, Key("the backup", func(context.Context) (tx.Instant, error) {
			if time.Until(end) < 20*day { // the date stays known
				return 0, errors.New("no validator answers")
			}
			return tx.Instant(end.UnixMilli()), nil
		}))
		after(0, "", "")
		after(2*day, "warning", `level=WARN msg="the key of the backup expires at`)
		after(46*day, "critical", `level=ERROR msg="the key of the backup expires at`)
		after(14*day, "critical", "the key of the backup expired at")
	})
}

func TestRenewalClearsTheWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		after := watch(t, Key("the backup", func(context.Context) (tx.Instant, error) {
			if time.Since(began) > time.Minute {
				return 0, nil
			}
			return tx.Instant(began.Add(24 * time.Hour).UnixMilli()), nil
		}))
		after(0, "critical", "expires at")
		after(2*readKeyEvery, "", "warning cleared")
	})
}
