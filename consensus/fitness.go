package consensus

import "sync/atomic"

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
