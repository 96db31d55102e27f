package state_test

import (
	"carbonledger/node/api/movements/movementstest"
	"carbonledger/state"
)

// checkMovements: the movements explain every balance on every day. See movementstest.Check.
func (r *simRun) checkMovements(v *state.View) {
	r.checking = "movements"
	kinds, err := movementstest.Check(v)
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
	if _, err := movementstest.Check(v); err != nil {
		s.t.Errorf("movements under version %d: %v", s.f.ProtocolVersion, err)
	}
}
