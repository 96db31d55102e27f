package operator

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/service"
	"carbonledger/node"
	"carbonledger/node/datadir"
	"carbonledger/state/disk"
)

// exitRestart is EX_TEMPFAIL of sysexits.h. The unit restarts a node that exits with it.
const exitRestart = 75

// startNode waits for the signer and the addresses. It does not wait for the disk, because a store that has failed
// cannot be opened again in the same process. It returns no node and no error if ctx ends first.
func startNode(ctx context.Context, c node.Config) (n *node.Node, err error) {
	defer service.Starting()()
	err = service.Await(ctx, c.Logger, func() (err error) {
		n, err = node.StartContext(ctx, c)
		return err
	}, service.Signer, service.Address)
	if service.Stopped(ctx, err) {
		c.Logger.Info("stopped before the node had started", "cause", err)
		return nil, nil
	}
	return n, markRestart(err)
}

// checkVolumes keeps a node from taking the mount point of a late volume for an empty store.
func checkVolumes(data string) error {
	for _, store := range []string{"state", "raft", "snapshots", "reads"} {
		if err := service.CheckMounted(filepath.Join(data, store)); err != nil {
			return err
		}
	}
	if _, err := datadir.ReadLine(data); err != nil && service.Vacant(data) {
		return fmt.Errorf("%w, or %w", err, service.ErrNotMounted)
	}
	return nil
}

// markRestart gives exitRestart to a failure that may pass. A missing address or volume may as well be a typing error,
// so it gets that code only under systemd.
func markRestart(err error) error {
	if file, ok := errors.AsType[*fs.PathError](err); ok && errors.Is(file, fs.ErrNotExist) {
		err = errors.Join(err, service.CheckMounted(file.Path))
	}
	passing := errors.Is(err, disk.ErrSlow) || service.DiskFull(err) || service.Supervised() && service.Missing(err) != ""
	if passing && !errors.Is(err, disk.ErrDamaged) {
		return exit.With(exitRestart, err)
	}
	return err
}
