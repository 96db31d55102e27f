package auditor

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/output"
	"carbonledger/internal/fileref"
	"carbonledger/node/audit"
	"carbonledger/node/export"
	"carbonledger/tx"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// evidenceFiles compares the files of a directory, a backup or a document service with the hashes in the audited log.
type evidenceFiles struct {
	source string
	only   fileSelection
	// service and backup are nil if source is a directory.
	service *documents.Client
	backup  *backupArea
	// restoring is set in a drill, which judges the backup and not the parties: it needs only the files that were uploaded.
	restoring bool
	index     fileIndex
	// dirs are the directory's folders, with their paths.
	dirs map[fileref.Folder][]string
	// found is nil until the log's files are listed.
	found *fileFindings
	// failure is why this round's comparison failed or did not run to its end.
	failure error
}

// fileSelection restricts a comparison. Its zero value selects every folder.
type fileSelection struct {
	entity  string
	year    tx.Year
	project tx.ProjectNumber
}

func (s fileSelection) has(folder fileref.Folder) bool {
	if s.project != 0 {
		return folder == fileref.Project(s.project)
	}
	firm, year := folder.Firm()
	return (s.entity == "" || s.entity == firm) && (s.year == 0 || s.year == year)
}

// single returns the only folder that can be selected, or "".
func (s fileSelection) single() fileref.Folder {
	switch {
	case s.project != 0:
		return fileref.Project(s.project)
	case s.entity != "" && s.year != 0:
		return fileref.FirmYear(s.entity, s.year)
	}
	return ""
}

func (e *evidenceFiles) flags(f *pflag.FlagSet) {
	f.StringVar(&e.source, "files", "",
		"compare the files in `DIR`, in a registry backup or at the URL of a document service with their hashes on the ledger")
	f.StringVar(&e.only.entity, "files-entity", "", "restrict --files to the opening and the data years of the company with this `ID`")
	f.Var(amount.YearFlag(&e.only.year), "files-year", "restrict --files to this data year")
	f.Var(amount.ProjectFlag(&e.only.project), "files-project", "restrict --files to this CCER project")
}

// directory reports whether the source knows nothing about uploads.
func (e *evidenceFiles) directory() bool { return e.service == nil && e.backup == nil }

func (e *evidenceFiles) remote() bool { return strings.Contains(e.source, "://") }

func (e *evidenceFiles) check(follows bool) error {
	switch {
	case e.source == "" && e.only != fileSelection{}:
		return exit.Usage(errors.New("--files-entity, --files-year and --files-project need --files"))
	case e.only.project != 0 && (e.only.entity != "" || e.only.year != 0):
		return exit.Usage(errors.New("a project has no company or data year: give --files-project without --files-entity and --files-year"))
	case e.remote() && follows:
		return exit.Usage(errors.New("--files URL would download every file in each round of --follow: run it as a separate audit"))
	case e.source == "" || e.remote():
		return nil
	}
	if info, err := os.Stat(e.source); err != nil || !info.IsDir() {
		return exit.Usage(fmt.Errorf("--files %s: name a directory that holds COMPANY/YEAR/FILE, a registry backup, "+
			"or the URL of a document service", e.source))
	}
	return nil
}

// connect prepares the client before the audit begins, so that a passphrase or a usage error does not come at its end.
func (e *evidenceFiles) connect(cmd *cobra.Command, g *access.Flags, from *Source, network tx.Domain) error {
	if e.source == "" {
		return nil
	}
	err := e.useBackup(cmd, g, network)
	if err != nil || e.backup != nil || !e.remote() {
		return err
	}
	public := e.only.project != 0
	if e.service, err = documents.Dial(g, "--files", strings.Split(e.source, ","), !public); err != nil || public {
		return err
	}
	token, err := from.token(cmd, g, documents.TokenMethod)
	if err == nil && token == nil {
		return exit.Usage(errors.New("companies' files are confidential: give --party and --key, or --token-file"))
	}
	e.service.Token = func(context.Context) (string, error) { return token() }
	return err
}

// before returns a function that compares the files and then exports the tables, whatever the comparison found.
func (e *evidenceFiles) before(cmd *cobra.Command, tables *exporting) func(*audit.View) error {
	next := tables.finished(cmd)
	if e.source == "" {
		return next
	}
	return func(v *audit.View) error {
		e.failure = e.compare(cmd, v)
		if next == nil || cmd.Context().Err() != nil {
			return e.failure
		}
		if e.found != nil {
			tables.compared = func(take func(export.ComparedFile) error) error { return e.rows(v, take) }
		}
		return errors.Join(e.failure, next(v))
	}
}

// add puts the findings of this round into a result or report.
func (e *evidenceFiles) add(r *output.Record) {
	f := e.found
	if f != nil || e.failure != nil {
		r.Add("files_verdict", e.verdict())
	}
	if e.failure != nil {
		r.Add("files_failure", e.failure.Error())
		if i := slices.Index(r.Names, "verdict"); i >= 0 && r.Values[i] == "passed" { // the first word must agree with the exit code
			r.Values[i] = e.verdict()
			r.Add("log_verdict", "passed")
		}
	}
	if f == nil || !f.ended {
		return
	}
	r.Add("files_equal", f.equal)
	r.Add("files_damaged", f.damaged())
	r.Add("files_not_supplied", slices.Concat(f.lines[fileNotSupplied], f.lines[fileNotUploaded]))
	r.Add("files_superseded_not_supplied", f.lines[fileSuperseded])
	if e.directory() {
		r.Add("files_not_on_ledger", f.unknown)
		return
	}
	r.Add("files_withheld", f.lines[fileWithheld])
	r.Add("files_not_checked", f.lines[fileNotChecked])
	r.Add("files_written_off", f.lines[fileWrittenOff])
	r.AddJSON("files_not_listed", 0) // a released key; no list is cut
}
