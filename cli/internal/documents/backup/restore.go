package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"sync"

	"carbonledger/cli/internal/documents/inbox/service"
	"carbonledger/cli/internal/documents/store"

	"golang.org/x/sync/errgroup"
)

// parallelObjects are copied at once.
const parallelObjects = 4

// Fetch verifies an object of a backup, and writes it to the stores.
func Fetch(ctx context.Context, root store.Backend, key string, to *store.Set) (size int64, err error) {
	o, err := root.Stat(ctx, prefix+key)
	var body io.ReadCloser
	if err == nil {
		body, err = root.Open(ctx, prefix+key, 0)
	}
	if err == nil {
		defer body.Close()
		err = to.Receive(ctx, key, body, o.Size)
	}
	if err != nil {
		return 0, fmt.Errorf("%s of %s: %w", prefix+key, root.Name(), err)
	}
	return o.Size, nil
}

// Lost reports whether an error means that one object is missing or damaged, not that a store has failed.
func Lost(err error) bool { return errors.Is(err, fs.ErrNotExist) || errors.Is(err, store.ErrDamaged) }

// Restore calls fetch for each entry, and returns the errors of those that are Lost. If a bucket refuses an object, it
// goes on with the other items and then fails. Any other error ends it at once.
func Restore(ctx context.Context, entries []Entry, fetch func(context.Context, Entry) error) (lost []error, err error) {
	// The objects of an inbox item arrive in an order in which it never appears open after it was closed.
	slices.SortFunc(entries, func(a, b Entry) int {
		return cmp.Or(service.RestoreRank(a.Key)-service.RestoreRank(b.Key), b.Time.Compare(a.Time))
	})
	items := map[string][]Entry{}
	for _, e := range entries {
		item := e.Key
		if service.RestoreRank(e.Key) > 0 {
			item = service.ItemOf(e.Key)
		}
		items[item] = append(items[item], e)
	}
	var mu sync.Mutex
	var refused error
	var firstRefusal sync.Once
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(parallelObjects)
	for _, objects := range items {
		workers.Go(func() error {
			for _, e := range objects {
				err := ctx.Err()
				if err == nil {
					err = fetch(ctx, e)
				}
				if store.Refused(err) != "" {
					firstRefusal.Do(func() { refused = err })
					break
				}
				if Lost(err) {
					mu.Lock()
					lost = append(lost, err)
					mu.Unlock()
				} else if err != nil {
					return err
				}
			}
			return nil
		})
	}
	err = workers.Wait()
	slices.SortFunc(lost, func(a, b error) int { return cmp.Compare(a.Error(), b.Error()) })
	return lost, cmp.Or(err, refused)
}
