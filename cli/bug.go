package cli

import (
	"errors"
	"fmt"
	"io"
	"os"

	"carbonledger/cli/output"
	"carbonledger/internal/bug"
)

// reportPanic writes the report of a block that panicked in a command, such as an audit or a recovery plan. It goes to
// the temporary directory, because the command's input may be evidence that must not change.
func reportPanic(failure error, to io.Writer) {
	r, ok := errors.AsType[*bug.Report](failure)
	if !ok {
		return
	}
	report := r.Encode(output.ProgramVersion())
	f, err := os.CreateTemp("", fmt.Sprintf("carbonledger-panic-%d-*.json", r.Height))
	if err == nil {
		_, err = f.Write(report)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		fmt.Fprintf(to, "This is a bug in this program: see %s. The report cannot be saved (%v):\n%s", bug.Runbook, err, report)
		return
	}
	fmt.Fprintf(to, "This is a bug in this program: keep %s, and see %s.\n", f.Name(), bug.Runbook)
}
