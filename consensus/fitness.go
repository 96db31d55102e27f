package consensus

import (
	"fmt"
	"sync/atomic"
)

// fitness decides whether this node is fit to lead.
type fitness struct {
	cfg       *Config
	life      *lifecycle
	stall     *stall
	agreement *agreement

	// disk is the result of the last check of free space: nil, or an ErrDiskFull.
	disk atomic.Pointer[error]
	// unfit is the reason that was given to Node.SetUnfit.
	unfit atomic.Pointer[string]
}

// watchDisk checks the free disk space and stores the result for diskFull. The node refuses submissions while the disk
// is nearly full, and accepts them again once space is freed.
func (ft *fitness) watchDisk() {
	if ft.cfg.FreeDisk == nil {
		return
	}
	free, err := ft.cfg.FreeDisk()
	if err == nil && free < ft.cfg.MinFreeDisk {
		err = fmt.Errorf("consensus: %w: the data directory of %s has %d MiB free, the minimum is %d MiB: "+
			"free some space, or submit to another node",
			ErrDiskFull, ft.cfg.Name, free>>20, ft.cfg.MinFreeDisk>>20)
	} else if err != nil {
		err = fmt.Errorf("consensus: %w: the free space of the data directory is not known: %v", ErrDiskFull, err)
	}
	ft.disk.Store(&err)
}

func (ft *fitness) diskFull() error {
	if p := ft.disk.Load(); p != nil {
		return *p
	}
	return nil
}

// setUnfit records an external reason why this node should not lead. An empty reason clears it.
func (ft *fitness) setUnfit(why string) { ft.unfit.Store(&why) }

// unfitReason returns the reason that was last given to setUnfit, or "" if there is none.
func (ft *fitness) unfitReason() string {
	if why := ft.unfit.Load(); why != nil {
		return *why
	}
	return ""
}

// unfitToLead reports whether this node should not become leader. Its reports carry the result, so that no leader hands
// over to it. A node that reaches no majority is unfit too, because it would lose the election.
func (ft *fitness) unfitToLead() bool {
	return ft.diskFull() != nil || ft.unfitReason() != "" || ft.stall.recent() || ft.life.proposingStopped.Load() ||
		!ft.agreement.majorityAgrees(func(*peer) bool { return true })
}
