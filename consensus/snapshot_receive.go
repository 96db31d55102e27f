package consensus

import "carbonledger/tx/limited"

// snapshotReceiver stores and verifies a leader's snapshot before Raft sees it.
type snapshotReceiver struct {
	cfg        *Config
	life       *lifecycle
	raft       *raftHandle
	stores     *stores
	memory     *memory
	history    *localHistory
	validators *validatorSet
	disputes   *disputes
	discovery  *discovery

	// arriving allows one transfer at a time from each peer.
	arriving limited.Turns
}
