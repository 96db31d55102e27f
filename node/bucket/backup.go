package bucket

import (
	"context"
	"errors"
	"io/fs"

	"carbonledger/internal/backuplayout"
)

// findInLog reads a file of the log, which a registry backup keeps in a part of its own.
func (b *Bucket) findInLog(ctx context.Context, name string) (object, error) {
	if !b.backup.Load() {
		o, err := b.find(ctx, name)
		if writer := b.conditions.Load() != nil; writer || !errors.Is(err, fs.ErrNotExist) || !b.isBackup(ctx) {
			return o, err
		}
		b.backup.Store(true)
	}
	return b.find(ctx, backuplayout.Log+"/"+name)
}

func (b *Bucket) isBackup(ctx context.Context) bool {
	_, err := b.read(ctx, backuplayout.Marker)
	return exists(err)
}
