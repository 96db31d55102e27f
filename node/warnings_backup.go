package node

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"carbonledger/internal/backupcheck"
	"carbonledger/internal/warning"
)

const (
	checkBackupEvery = time.Minute
	// recheckBackupEvery is the interval between checks of a backup that has a problem. It is short, so that the
	// warning clears soon after the repair.
	recheckBackupEvery = 5 * time.Second
)

// backupWatch holds the state of the periodic check that the configured backup is current, so that a problem is found
// before a disaster.
type backupWatch struct {
	network backupcheck.Network
	// problem describes why the last check of the backup failed. It is nil if no problem is known.
	problem atomic.Pointer[string]
	// found is signalled when a check of the backup fails. It wakes the goroutine that logs warnings, so that a wrong
	// setting is among the first lines after a start.
	found chan struct{}
}

func (n *Node) watchBackup() {
	network := n.backup.network
	if n.config.Backup == "" || network.Origin == "" {
		return
	}
	ctx, cancel := n.untilStopping()
	defer cancel()
	root := n.config.fileSource(n.config.Backup)
	for {
		network.Now = time.Now()
		check, done := context.WithTimeout(ctx, bucketTime)
		err := network.Backup(check, root.getExactly)
		done()
		pause := checkBackupEvery
		if err == nil {
			n.backup.problem.Store(nil)
		} else if ctx.Err() == nil {
			n.backup.problem.Store(new(fmt.Sprintf("the backup %s is not current: %v", n.config.Backup, err)))
			pause = recheckBackupEvery
			select {
			case n.backup.found <- struct{}{}:
			default:
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

func (w *backupWatch) warnings(validator string) []warning.Warning {
	if w.network.Origin == "" {
		return []warning.Warning{warning.NoLog()}
	}
	if problem := w.problem.Load(); problem != nil {
		return warning.About(warning.KindBackup, validator, *problem)
	}
	return nil
}
