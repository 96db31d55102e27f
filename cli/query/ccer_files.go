package query

import (
	"encoding/hex"
	"fmt"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/output"
	"carbonledger/internal/fileref"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

func checkCommand(project tx.ProjectNumber, report uint32) string {
	return fmt.Sprintf("carbonledger ccer check %d --report %d", project, report)
}

// addTraceFiles adds the documents behind an issued tonne, and how to get them. It does not contact the service.
func (q *querying) addTraceFiles(cmd *cobra.Command, r *output.Record, t *ccerview.Trace) {
	project, base := t.Project.Number, ""
	download := attachment.CommandLine(cmd, "get", "--project", fmt.Sprintf("%d", project), "--out", "project-"+project.String())
	if len(q.g.Documents) == 0 {
		download += " --documents URL"
	} else {
		base = q.g.Documents[0]
	}
	r.Add("get_files", download)
	if t.File.Series != nil {
		r.Add("check_series", checkCommand(project, t.File.Report))
	}
	var files []output.Record
	add := func(kind string, hash []byte) {
		if len(hash) == 0 {
			return
		}
		var file output.Record
		if file.Add("document", kind); base == "" {
			file.Add("sha256", hash)
		} else {
			file.Add("url", documents.FileURL(base, fileref.Project(project), hex.EncodeToString(hash)))
			file.AddJSON("sha256", hash)
		}
		files = append(files, file)
	}
	add("design", t.Project.Design.DesignSha256)
	add("report", t.File.DocumentSha256)
	add("series", t.File.Series.GetSha256())
	add("opinion", t.File.OpinionSha256)
	r.Add("files", files)
}
