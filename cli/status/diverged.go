package status

import (
	"fmt"
	"os"
	"path/filepath"

	"carbonledger/cli/terminal"
	"carbonledger/internal/bug"
	"carbonledger/node/datadir"

	"github.com/spf13/cobra"
)

// withDivergence reports that the validator of a data directory has stopped as diverged: as part of a bad verdict, or
// as a warning beside a good one. A bad verdict also names the report of a panic.
func withDivergence(cmd *cobra.Command, data string, verdict error) error {
	if data == "" {
		return verdict
	}
	report := filepath.Join(data, bug.File)
	if _, err := os.Stat(report); err == nil && verdict != nil {
		verdict = fmt.Errorf("%w; %s reports a panic: follow %s", verdict, report, bug.Runbook)
	}
	reason := datadir.Diverged(data)
	switch {
	case reason == "":
	case verdict != nil:
		return fmt.Errorf("%w; the validator of %s has stopped: %s", verdict, data, reason)
	default:
		fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: warning: the validator of %s has stopped: %s\n", data, terminal.Visible(reason))
	}
	return verdict
}
