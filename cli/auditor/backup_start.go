package auditor

import (
	"context"
	"errors"
	"log/slog"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/service"
	"carbonledger/internal/signer"
	"carbonledger/node/audit"
	"carbonledger/node/bucket"
)

// backupNotStarted is the result of a backup that ended while it waited for its signer or its address.
func backupNotStarted(ctx context.Context, err error) error {
	switch {
	case service.Stopped(ctx, err):
		return nil
	case errors.Is(err, signer.ErrFatal):
		return exit.Usage(err) // the unit restarts after every other code, which would send a refused PIN again
	}
	return err
}

// openDestination returns no store and no error for a directory whose disk is full or not mounted.
func openDestination(g *access.Flags, to string) (audit.Store, error) {
	if strings.HasPrefix(to, bucket.Scheme) {
		return openBucket(g, to)
	}
	store, err := openDirectory(to)
	if service.Missing(err) == service.Disk {
		return nil, nil
	}
	return store, err
}

func openDirectory(dir string) (audit.Store, error) {
	if err := service.CheckMounted(dir); err != nil {
		return nil, err
	}
	return audit.NewDirectory(dir)
}

// awaitDestination opens a bucket, or waits for a directory's disk. A store that comes with an error can be tried.
func awaitDestination(ctx context.Context, g *access.Flags, log *slog.Logger, to string) (store audit.Store, err error) {
	if strings.HasPrefix(to, bucket.Scheme) {
		if store, err = openBucket(g, to); err != nil {
			return nil, err
		}
		return store, nil
	}
	err = service.Await(ctx, log, func() (err error) {
		store, err = openDirectory(to)
		return err
	}, service.Disk)
	return store, err
}
