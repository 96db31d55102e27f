package attachment

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"carbonledger/cli/internal/documents"

	"golang.org/x/sync/errgroup"
)

const (
	// probeTime is how long an instance may take to answer at all, so that an outage hardly delays a transaction.
	probeTime = 5 * time.Second
	// parallel uploads hide the round trips of a year's many small files.
	parallel = 4
)

// Reach returns a client that starts with the first instance that answers. It needs no token, and so no signature.
func Reach(ctx context.Context, c *documents.Client) (_ *documents.Client, err error) {
	for i := range c.URLs {
		probe := documents.Client{URLs: c.URLs[i : i+1], HTTP: c.HTTP, Patience: min(cmp.Or(c.Patience, probeTime), probeTime)}
		var response *http.Response
		if response, err = probe.Do(ctx, documents.Request{Method: http.MethodHead, Path: "/healthz"}); err == nil {
			_ = response.Body.Close()
		}
		if documents.StatusOf(err) != http.StatusBadGateway {
			reached := *c
			reached.URLs = c.URLs[i:]
			return &reached, nil
		}
	}
	return nil, err
}

// Error is the failure of one file's upload.
type Error struct {
	File File
	Err  error
}

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// Upload stores local files under their senders, and calls progress with the number done. It stops at the first
// failure, and returns the files that were not acknowledged.
func Upload(ctx context.Context, c *documents.Client, files []File, progress func(done int)) (left []File, err error) {
	if len(files) == 0 {
		return nil, nil
	}
	if c, err = Reach(ctx, c); err != nil {
		return files, err
	}
	var mu sync.Mutex
	stored := map[string]bool{}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)
	for _, f := range files {
		group.Go(func() error {
			if err := f.upload(ctx, c); err != nil {
				return &Error{f, err}
			}
			mu.Lock()
			defer mu.Unlock()
			stored[f.SHA256] = true
			progress(len(stored))
			return nil
		})
	}
	err = group.Wait()
	return slices.DeleteFunc(slices.Clone(files), func(f File) bool { return stored[f.SHA256] }), err
}

func (f *File) upload(ctx context.Context, c *documents.Client) error {
	if f.Content != nil {
		return c.Upload(ctx, f.Sender, f.SHA256, f.Content, f.Content.Size())
	}
	return c.UploadFile(ctx, f.Sender, f.SHA256, f.Path)
}
