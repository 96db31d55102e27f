package operation

import (
	"errors"
	"fmt"

	"carbonledger/cli/exit"
	"carbonledger/cli/terminal"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// checkVoid returns an error while a journal has void bookings that this run neither sends again nor gives up.
func (s *submission) checkVoid(cmd *cobra.Command, j *journal, void []journalEntry, all []signed) error {
	given := map[string]bool{}
	for _, t := range all {
		given[t.id.String()] = true
	}
	var resent int
	var files []string
	var withdrawn []journalEntry
	for _, e := range void {
		if given[e.ID] {
			resent++
		} else if e.Reason == tx.Accepted {
			notify(cmd, "%s: void, and not among the arguments (transaction %s)", e.File, e.ID)
			files = append(files, e.File)
			withdrawn = append(withdrawn, journalEntry{State: entryWithdrawn, ID: e.ID, File: e.File})
		}
	}
	if resent > 0 {
		notify(cmd, "Among the given files, %d receipts of this journal are void after a forced recovery. "+
			"Those are sent again.", resent)
	}
	if len(files) == 0 {
		return nil
	}
	var failed error
	if s.giveUp {
		if failed = j.add(withdrawn...); failed == nil {
			notify(cmd, "Gave up %s with a void receipt.", countFiles(len(files)))
			return nil
		}
	}
	line := terminal.ShellLine(submitLine(s.g, files, "--journal", s.journal))
	return errors.Join(failed, exit.With(exit.Unknown, fmt.Errorf("a forced recovery undid %s of this journal, which this command "+
		"did not send. To give them up, add --give-up-void. To send them again, run:\n  %s",
		countFiles(len(files)), line)))
}
