package command

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/output"

	"github.com/spf13/cobra"
)

func newCheck(g *access.Flags) *cobra.Command {
	var selected selection
	var uploadedOnly bool
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Find and repair missing or damaged files that you may read (any party)",
		Long: `Make the service verify every copy of the files that records name, and replace missing or
damaged copies from the other store. The command lists the files that were not intact. Its
exit code is 1 if any remain, or if a store is unavailable. An absent file that was named
before the service's record of uploads began is unchecked, and fails also with --uploaded-only.
A copy in an archive class is not read: the file is archived, and passes, if its other copy is good.

The registry, the ministry and auditors may check everything, which also refills a store
that was destroyed. Others name a company or a project whose files they may read.`,
		Example: `  carbonledger documents check --party auditor --key auditor.key
  carbonledger documents check --entity plant --year 2026 --party plant --key plant.key`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			c, err := documents.Connect(cmd, g)
			if err != nil {
				return err
			}
			query := url.Values{"entity": {selected.entity}}
			if selected.year != 0 {
				query.Set("year", fmt.Sprint(selected.year))
			}
			if selected.project != "" || selected.name != "" {
				folder, err := selected.folder(g)
				if err != nil {
					return err
				}
				query.Set("folder", string(folder))
			}
			request := documents.Request{Method: http.MethodPost, Path: "/v1/check?" + query.Encode(), AwaitLedger: true}
			response, err := c.Do(cmd.Context(), request)
			if err != nil {
				return err
			}
			defer response.Body.Close()
			t, last, err := readCheck(response.Body, uploadedOnly)
			if err != nil {
				return fmt.Errorf("the check was interrupted: %w: its repairs are kept, so run it again", err)
			}
			if last.Checked == 0 && selected != (selection{}) && len(last.Summary.Errors) == 0 {
				return errors.New("no record there names a file: check the company and its data year, or the project")
			}
			summary := output.Record{Names: []string{"checked"}, Values: []any{last.Checked}}
			var failures []error
			for _, r := range results {
				n := last.Summary.Results[r.name]
				summary.Add(strings.ReplaceAll(r.name, " ", "_"), n)
				accepted := r.name == documents.NotUploaded || r.name == documents.WrittenOff
				if n > 0 && r.remedy != "" && !(uploadedOnly && accepted) {
					failures = append(failures, fmt.Errorf("%d %s: %s", n, r.name, r.remedy))
				}
			}
			summary.Add("recorded_since", last.Summary.RecordedSince)
			summary.AddJSON("errors", last.Summary.Errors)
			for _, text := range last.Summary.Errors {
				failures = append(failures, errors.New(text))
			}
			return errors.Join(printTable(cmd, g, t, summary), errors.Join(failures...))
		},
	}
	selected.addFlags(cmd)
	cmd.Flags().BoolVar(&uploadedOnly, "uploaded-only", false, "only count files that were never uploaded: do not list them or fail for them")
	return cmd
}

const restoreRemedy = `restore the store from a backup, or ask the sender to run "carbonledger documents upload"`

// results has a remedy for each one that fails a check.
var results = []struct{ name, remedy string }{
	{documents.Intact, ""},
	{documents.Repaired, ""},
	{documents.Archived, ""},
	{documents.Superseded, ""},
	{documents.NotUploaded, `the sender can supply a file with "carbonledger documents upload"`},
	{documents.Missing, restoreRemedy},
	{documents.Damaged, restoreRemedy},
	{documents.Unrepaired, "only one store has a good copy: bring the other back or remove what blocks it, and check again"},
	{documents.Unchecked, "if a store is unavailable, bring it back; if a bucket has archived the files, restore them there. " +
		"Otherwise these files are absent, and older than the record of uploads: " + restoreRemedy +
		`, or give the time in "recorded since" to "documents serve --write-off"`},
	{documents.WrittenOff, restoreRemedy},
}

// maxServable bounds the rows for files that still have a good copy: after the loss of a store, that is every file.
const maxServable = 100

func readCheck(body io.Reader, uploadedOnly bool) (*output.Table, documents.CheckEvent, error) {
	var events []documents.CheckEvent
	var e documents.CheckEvent
	for decoder, servable := json.NewDecoder(body), 0; e.Summary == nil; {
		e = documents.CheckEvent{}
		if err := decoder.Decode(&e); err != nil {
			return nil, e, err
		}
		if e.Result == documents.Repaired || e.Result == documents.Unrepaired || e.Result == documents.Archived {
			if servable++; servable > maxServable {
				continue
			}
		}
		if e.File != nil && !(uploadedOnly && !e.File.Uploaded) {
			events = append(events, e)
		}
	}
	slices.SortFunc(events, func(x, y documents.CheckEvent) int {
		a, b := x.File, y.File
		return cmp.Or(cmp.Compare(a.Folder, b.Folder), cmp.Compare(a.Record, b.Record), cmp.Compare(a.Name, b.Name), cmp.Compare(a.SHA256, b.SHA256))
	})
	t := &output.Table{Name: "files", Columns: []string{"result", "folder", "record", "name", "sender", "sha256"}}
	for _, e := range events {
		t.Row(e.Result, string(e.File.Folder), e.File.Record, e.File.Name, e.File.Sender, e.File.SHA256)
	}
	return t, e, nil
}
