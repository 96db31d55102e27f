package auditor

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/compare"
	"carbonledger/internal/fileref"

	"golang.org/x/sync/errgroup"
)

const (
	parallelDownloads = 8
	downloadAttempts  = 3
)

// download fetches and hashes a folder's files, and returns their states by hash.
func (e *evidenceFiles) download(ctx context.Context, _ fileref.Folder, filed []compare.File) (map[string]fileState, error) {
	states, results := map[string]fileState{}, make([]fileState, len(filed))
	first := map[string]int{}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelDownloads)
	for i, file := range filed {
		if _, started := first[file.SHA256]; started {
			continue
		}
		first[file.SHA256] = i
		group.Go(func() (err error) {
			results[i], err = fetch(ctx, e.service, file.Ref)
			return err
		})
	}
	err := group.Wait()
	for sum, i := range first {
		states[sum] = results[i]
		if results[i] == fileEqual {
			e.found.equal++
		}
	}
	return states, err
}

// refusals are the service's answers about a file that it does not deliver.
var refusals = map[string]fileState{
	"NOT_UPLOADED": fileNotUploaded, "LOST": fileLost, "WITHHELD": fileWithheld, "WRITTEN_OFF": fileWrittenOff,
	"UPLOAD_UNKNOWN": fileNotChecked, "NOT_NAMED": fileNotChecked, "OBJECT_REFUSED": fileNotChecked,
}

// fetch returns an error if it learns nothing about the file: an outage or a refusal is not a loss.
func fetch(ctx context.Context, service *documents.Client, ref fileref.Ref) (_ fileState, broken error) {
	for range downloadAttempts {
		answer, err := service.Open(ctx, ref.Folder, ref.SHA256)
		if refusal, ok := errors.AsType[*documents.Error](err); ok {
			if state, known := refusals[refusal.Reason]; known {
				return state, nil
			}
		}
		if ref.Folder.Opening() && documents.StatusOf(err) == http.StatusForbidden {
			return fileWithheld, nil // the registry reads every other file, but only the openings that are its own business
		}
		if err != nil {
			return fileNotChecked, err
		}
		_, broken = io.Copy(io.Discard, answer.Body)
		_ = answer.Body.Close()
		switch {
		case broken == nil:
			return fileEqual, nil
		case errors.Is(broken, documents.ErrMismatch):
			return fileChanged, nil
		}
	}
	return fileNotChecked, fmt.Errorf("the download of %s was interrupted %d times: %w", describeFile(ref), downloadAttempts, broken)
}
