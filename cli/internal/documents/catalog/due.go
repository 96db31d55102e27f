package catalog

import (
	"context"
	"errors"
	"slices"

	"carbonledger/cli/internal/documents"

	"github.com/cockroachdb/pebble/v2"
)

// await indexes a mention by its sender, unless the file is there already.
func (c *Catalog) await(w pebble.Writer, f documents.File) error {
	if _, uploaded, err := c.Upload(ID(&f.Ref)); uploaded || err != nil {
		return err
	}
	return put(w, awaited+f.Sender+"/"+string(f.Folder)+"/"+f.SHA256, true)
}

// indexAwaited completes the index if a release without it has last written the catalog.
func (c *Catalog) indexAwaited() error {
	p, err := c.Position()
	if err != nil || p.Awaited {
		return err
	}
	return scan(c.db, mentions, "", func(_ string, f documents.File) error { return c.await(c.db, f) })
}

// Due returns up to limit files that a party's current records name, and that uploaded does not find.
func (c *Catalog) Due(ctx context.Context, party string, limit int, uploaded func([]documents.File) bool) ([]documents.File, error) {
	due := []documents.File{}
	err := scan(c.db, awaited+party+"/", "", func(file string, _ bool) error {
		if len(due) == limit {
			return errPageFull
		}
		return c.Each(ctx, file+"/", "", func(group []documents.File) error {
			i := slices.IndexFunc(group, func(f documents.File) bool { return f.Sender == party && !f.Superseded })
			if i >= 0 && !uploaded(group) {
				due = append(due, group[i])
			}
			return nil
		})
	})
	if errors.Is(err, errPageFull) {
		err = nil
	}
	return due, err
}
