package emission

import (
	"encoding/hex"
	"fmt"

	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/internal/fileref"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// fetchCommand returns the command that fetches the files of a firm's year.
func fetchCommand(cmd *cobra.Command, firm string, year tx.Year) string {
	return attachment.CommandLine(cmd, "get", "--entity", firm, "--year", fmt.Sprint(int(year)))
}

// suggestFetch follows a list that names files, if there is a document service. Standard output keeps only the list.
func (c commands) suggestFetch(cmd *cobra.Command, firm string, year tx.Year) {
	if len(c.g.Documents) == 0 || c.g.JSON {
		return
	}
	cmd.PostRun = func(*cobra.Command, []string) {
		fmt.Fprintf(cmd.ErrOrStderr(), "Fetch the year's files, or add --sha256 HASH for one:\n  %s\n",
			terminal.Visible(fetchCommand(cmd, firm, year)))
	}
}

// addFetch leads to the files that a trace has shown. It does not contact the service.
func (c commands) addFetch(cmd *cobra.Command, w *why) {
	if len(c.g.Documents) == 0 || len(w.files) == 0 {
		return
	}
	firm := w.Progress.Enrolment.Entity
	command, seen := fetchCommand(cmd, firm, w.year), map[string]bool{}
	var lines output.Lines
	var records []output.Record
	for _, f := range w.files {
		if sum := hex.EncodeToString(f.Sha256); !seen[sum] {
			seen[sum] = true
			lines = append(lines, f.Name+":", fmt.Sprintf("  %s --sha256 %.16s", command, sum))
			records = append(records, output.Record{
				Names:  []string{"name", "sha256", "url"},
				Values: []any{f.Name, sum, documents.FileURL(c.g.Documents[0], fileref.FirmYear(firm, w.year), sum)},
			})
		}
	}
	if c.g.JSON {
		w.out.Add("fetch", records)
	} else {
		w.out.Add("fetch", lines)
	}
}
