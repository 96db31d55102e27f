//go:build upgrade && unix

package upgrade

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"carbonledger/test/process"
)

// Two of three validators go back to the earlier release after the next protocol version was planned.
func TestWarningOfOldPrograms(t *testing.T) {
	n := &network{Network: process.Start(t, process.Options{
		Sites: process.ThreeSites(), Program: oldProgram,
		InitFlags: []string{"--clock", "script", "--start", "2024-01-02T09:00:00+08:00"},
	})}
	current := process.Program()
	n.CLI.Dir, n.CLI.Program = n.Dir, current
	for _, v := range n.Validators {
		n.replace(v, current)
	}
	n.does(current, "ministry", fmt.Sprintf("protocol set %d --from 2024-02-01", oldVersion+1))
	upgraded, others := n.Validators[0], n.Validators[1:]
	for _, v := range others {
		n.replace(v, oldProgram)
	}
	for _, asked := range [][]*process.Validator{{upgraded}, others} {
		process.Until(t, "status --check fails", func() error {
			r := n.AsAt(asked, "auditor", "status", "--check")
			if r.Code != 1 || !strings.Contains(r.Stderr, "the ledger will stop on 2024-02-01") {
				return fmt.Errorf("exit code %d: %s", r.Code, r.Output())
			}
			return nil
		})
	}
	const metric = `carbonledger_warnings{kind="old_programs",severity="critical"} 1`
	process.Until(t, metric, func() error {
		response, err := http.Get("http://" + upgraded.Metrics + "/metrics")
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if page, err := io.ReadAll(response.Body); err != nil || strings.Contains(string(page), metric) {
			return err
		}
		return fmt.Errorf("%s does not export it", upgraded.Name)
	})
	upgraded.Process().AwaitLog("kind=old_programs")
}
