package consensus

import "sync/atomic"

// localHistory answers questions about this replica's entries and blocks, from its Raft log, snapshots and ledger.
type localHistory struct {
	cfg    *Config
	raft   *raftHandle
	stores *stores
	memory *memory

	terms terms
	// staleEntry is the index of an entry that Raft expects in the log although a snapshot has removed it; 0 for none.
	// See coverStaleTail.
	staleEntry atomic.Uint64
}
