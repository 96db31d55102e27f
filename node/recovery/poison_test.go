package recovery

import (
	"errors"
	"testing"

	"carbonledger/internal/bug"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

func init() {
	deposit := rule.Named["Deposit"]
	run := deposit.Run
	deposit.Run = func(x *rule.Tx, o *tx.Operation) *tx.Rejection {
		if o.GetDeposit().Party == "poison" {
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
