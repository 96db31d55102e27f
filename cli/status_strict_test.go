package cli_test

import (
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/node/api"
)

func TestCheckAndWarningsAboutBusiness(t *testing.T) {
	s := clitest.NewSolo(t)
	var kinds atomic.Value
	kinds.Store("")
	address := serveUnsteady(t, s, func(_ int64, status *api.StatusResponse) {
		makeRedundant(status)
		for kind := range strings.FieldsSeq(kinds.Load().(string)) {
			status.Warnings = append(status.Warnings, api.Warning{Kind: kind, Critical: true, Text: "about " + kind, Remedy: "act"})
		}
	})
	strict := " --config " + clitest.TextFile(t, "strict = true\n")
	for _, test := range []struct {
		kinds, flags string
		code         int
		text         string
	}{
		{"", "--check --strict", exit.Done, "Any one site may fail"},
		{"unreconciled_day", "--check", exit.Done, "about unreconciled_day: act (business: fails only --strict)"},
		{"unreconciled_day missing_calendar", "--check --wait --timeout 10s --json", exit.Done, `"concerns":"business"`},
		{"unreconciled_day stalled", "--check --json", exit.Failed, `"concerns":"network"`},
		{"unreconciled_day stalled", "--check --ignore stalled", exit.Done, "about stalled: act\n"},
		{"unreconciled_day", "--check --strict", exit.Failed, "add --ignore unreconciled_day"},
		{"missing_calendar", "--check --strict --ignore missing_calendar", exit.Done, "about missing_calendar"},
		{"missing_calendar", "--strict", exit.Failed, "add --ignore missing_calendar"},
		{"missing_calendar", "--strict --ignore missing_calendar", exit.Done, "about missing_calendar"},
		{"missing_calendar", "--strict --watch", exit.BadUsage, "watch"},
		{"missing_calendar", "--check" + strict, exit.Failed, "add --ignore missing_calendar"},
		{"missing_calendar", strict, exit.Done, "about missing_calendar"},
		{"later", "--check", exit.Failed, `does not know the kind "later"`},
		{"later", "--check --json", exit.Failed, `"concerns":"unknown"`},
	} {
		kinds.Store(test.kinds)
		args := []string{"status", "--api", address, "--data", filepath.Join(s.Dir, "nodes", "wuhan-1"), "--genesis", s.Genesis}
		r := clitest.Run(append(args, strings.Fields(test.flags)...)...)
		if r.Code != test.code || !strings.Contains(r.Out+r.Err, test.text) {
			t.Errorf("%s with %q: want exit code %d and %q, got %+v", test.flags, test.kinds, test.code, test.text, r)
		}
	}
}
