package auditor

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/compare"
	"carbonledger/cli/output"
	"carbonledger/cli/terminal"
	"carbonledger/internal/fileref"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"
)

const (
	parallelDownloads = 8
	downloadAttempts  = 3
	// maxListed bounds each list of findings: a new service lacks every file of earlier years.
	maxListed = 10_000
)

// fileState is the outcome of a download.
type fileState int

const (
	fileEqual fileState = iota
	fileMissing
	fileDamaged
	fileWithheld
	// fileSuperseded is missing, but no current record names it.
	fileSuperseded
)

// compareService downloads and hashes every file that the log names. It does not trust the service's own lists.
func (e *evidenceFiles) compareService(cmd *cobra.Command) error {
	folders := slices.Sorted(maps.Keys(e.index.folders))
	if len(folders) == 0 && e.only != (fileSelection{}) {
		return errors.New("the log names no file of that company, year or project: check --files-entity, --files-year and --files-project")
	}
	bar := terminal.NewProgress(cmd, "files")
	defer bar.End()
	found, count := &fileFindings{}, map[fileState]int{}
	lists := map[fileState]*output.Lines{
		fileMissing: &found.absent, fileDamaged: &found.damaged, fileWithheld: &found.withheld, fileSuperseded: &found.superseded,
	}
	for i, folder := range folders {
		refs, err := e.index.read(folder)
		if err != nil {
			return err
		}
		states, err := downloadAll(cmd.Context(), e.service, refs)
		if err != nil {
			return fmt.Errorf("the files of %s could not be compared: %w", folder, err)
		}
		for _, state := range states {
			count[*state]++
		}
		for _, ref := range refs {
			switch list := lists[*states[ref.SHA256]]; {
			case list == nil:
			case len(*list) < maxListed:
				*list = append(*list, describeFile(ref.Ref))
			default:
				found.unlisted++
			}
		}
		bar.Set(uint64(i+1), uint64(len(folders)))
	}
	e.found, found.equal = found, count[fileEqual]
	if count[fileMissing]+count[fileDamaged]+count[fileWithheld] > 0 {
		return fmt.Errorf("the document service did not deliver every file (%d missing, %d damaged, %d withheld): "+
			`ask its operator to run "documents check", and the senders to run "documents upload"`,
			count[fileMissing], count[fileDamaged], count[fileWithheld])
	}
	return nil
}

func describeFile(ref fileref.Ref) string {
	place := string(ref.Folder) + " " + ref.Record
	if ref.Name != "" {
		place += ": " + ref.Name
	}
	return fmt.Sprintf("%s (from %s, SHA-256 %s)", place, ref.Sender, ref.SHA256)
}

// downloadAll returns the states of a folder's files by their hashes.
func downloadAll(ctx context.Context, service *documents.Client, refs []compare.File) (map[string]*fileState, error) {
	states, current := map[string]*fileState{}, map[string]bool{}
	for _, ref := range refs {
		current[ref.SHA256] = current[ref.SHA256] || !ref.Superseded
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelDownloads)
	for _, ref := range refs {
		if states[ref.SHA256] != nil {
			continue
		}
		state := new(fileState)
		states[ref.SHA256] = state
		group.Go(func() (err error) {
			if *state, err = download(ctx, service, ref.Ref); *state == fileMissing && !current[ref.SHA256] {
				*state = fileSuperseded
			}
			return err
		})
	}
	return states, group.Wait()
}

// download returns an error if it learns nothing about the file: an outage or a refusal is not a loss.
func download(ctx context.Context, service *documents.Client, ref fileref.Ref) (_ fileState, broken error) {
	for range downloadAttempts {
		answer, err := service.Open(ctx, ref.Folder, ref.SHA256)
		switch status := documents.StatusOf(err); {
		case status == http.StatusNotFound:
			return fileMissing, nil
		case status == http.StatusGone:
			return fileDamaged, nil
		case status == http.StatusUnavailableForLegalReasons:
			return fileWithheld, nil
		case err != nil:
			return 0, err
		}
		_, broken = io.Copy(io.Discard, answer.Body)
		_ = answer.Body.Close()
		switch {
		case broken == nil:
			return fileEqual, nil
		case errors.Is(broken, documents.ErrMismatch):
			return fileDamaged, nil
		}
	}
	return 0, fmt.Errorf("the download of %s was interrupted %d times: %w", describeFile(ref), downloadAttempts, broken)
}
