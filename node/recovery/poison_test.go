package recovery

import (
	"errors"
	"sync/atomic"
	"testing"

	"carbonledger/internal/bug"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var poisonedLater atomic.Bool

func init() {
	deposit := rule.Named["Deposit"]
	run := deposit.Run
	deposit.Run = func(x *rule.Tx, o *tx.Operation) *tx.Rejection {
		if to := o.GetDeposit().Party; to == "poison" || to == "poison-later" && poisonedLater.Load() {
			panic("planted")
		}
		return run(x, o)
	}
}

func TestGoBackBeforeAPoisonedBlock(t *testing.T) {
	t.Parallel()
	s := newStopped(t, state.ProtocolVersion)
	s.add(0,
		tx.Block{Stamp: s.f.Start, Transactions: s.deposit("kept", "firm")},
		tx.Block{Stamp: s.f.Start, Transactions: append(s.deposit("beside", "firm"), s.deposit("bad", "poison")...)},
		tx.Block{Stamp: s.f.Start, Transactions: s.deposit("later", "firm")})
	for _, before := range []uint64{0, 3} {
		_, err := s.plan(Planning{BeforeHeight: before})
		wantError(t, err, "recover plan --before 2")
		if r, ok := errors.AsType[*bug.Report](err); !ok || r.Transaction.Reference != "bad" {
			t.Errorf("the transaction is not named: %v", err)
		}
	}
	p, err := s.plan(Planning{BeforeHeight: 2})
	must(t, err)
	if p.Refound.Kept.Height != 1 || len(p.Dropped.Transactions) != 3 {
		t.Errorf("keeps %+v, drops %+v", p.Refound.Kept, p.Dropped)
	}
	must(t, s.apply(p, ""))
}

// TestPoisonedBlockOfACopy: validators with a corrected program have published a block that crashes this one.
func TestPoisonedBlockOfACopy(t *testing.T) {
	t.Parallel()
	lost := newStopped(t, state.ProtocolVersion).pay("kept")
	lost.add(1, tx.Block{Stamp: lost.f.Start, Transactions: lost.deposit("bad", "poison-later")})
	backup := []Shown{lost.pay("later").publish()}
	poisonedLater.Store(true)
	defer poisonedLater.Store(false)
	s := lost.fresh()
	_, err := s.planWith(1, Planning{Shown: backup})
	wantError(t, err, "--before 2")
	p, err := s.planWith(1, Planning{Shown: backup, BeforeHeight: 2})
	must(t, err)
	wantVoid(t, p, "later")
	s.applies(s.signed(p, backup...), "kept")
}
