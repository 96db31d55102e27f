package state_test

import (
	"carbonledger/internal/movement/movementtest"
	"carbonledger/state"
)

// checkMovements: the movements explain every balance on every day. See movementtest.Check.
func (r *simRun) checkMovements(v *state.View) {
	r.checking = "movements"
	kinds, err := movementtest.Check(v)
	if err != nil {
		r.failf("%s", err)
	}
	for kind, n := range kinds {
		r.reached["movement "+kind] += n
	}
}

// checkMovements is the same for the ledger of a rule script, under each protocol version.
func (s *script) checkMovements() {
	if s.ledger == nil {
		return
	}
	v := simMust(s.ledger.View())
	defer func() { s.must(v.Close()) }()
	if _, err := movementtest.Check(v); err != nil {
		s.t.Errorf("movements under version %d: %v", s.f.ProtocolVersion, err)
	}
}
