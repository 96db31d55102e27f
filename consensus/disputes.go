package consensus

import "carbonledger/consensus/internal/dispute"

// disputes holds the record of who signed which history, and with it the decision to withhold receipts. Package dispute
// has the rules and the safety argument.
type disputes struct {
	cfg        *Config
	stores     *stores
	validators *validatorSet

	book *dispute.Book
	// nudged wakes the arbiter before its next tick.
	nudged chan struct{}
}

func newDisputes(cfg *Config, stores *stores, validators *validatorSet, saved dispute.Saved) *disputes {
	d := &disputes{cfg: cfg, stores: stores, validators: validators, nudged: make(chan struct{}, 1)}
	d.book = dispute.Open(dispute.Replica{
		Domain: cfg.Founding.Hash, HashAt: stores.hashAt, Validator: validators.validator, Voters: validators.voters,
		Recoveries: d.recoveries, Changed: func() { nudge(d.nudged) },
	}, saved)
	return d
}
