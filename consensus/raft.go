package consensus

import (
	"sync"

	"github.com/hashicorp/raft"
)

// raftHandle gives the other parts access to hashicorp/raft, which starts later than they do. The handle's own methods
// may be called at any time, and the embedded ones only after started is closed.
type raftHandle struct {
	cfg   *Config
	stall *stall

	*raft.Raft
	started chan struct{}
	// halted is closed when Raft's main loop has ended because the disk failed.
	halted        chan struct{}
	haltOnce      sync.Once
	leaderChanges leaderChanges
}

// halt releases everyone who waits for an answer from Raft's main loop, which has ended.
func (rh *raftHandle) halt() { rh.haltOnce.Do(func() { close(rh.halted) }) }
