package state_test

import (
	"fmt"
	"slices"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/internal/movement"
	"carbonledger/node/api/movements"
	"carbonledger/node/api/movements/movementstest"
	"carbonledger/state"
	"carbonledger/tx"
)

// TestMovementsOfASettlementInParts: all trades are alike, and in each part they cancel out for both firms. So no sum
// can tell which entry settled which trade.
func TestMovementsOfASettlementInParts(t *testing.T) {
	longtest.Slow(t)
	const trades = 2200
	for version := uint32(2); version <= state.ProtocolVersion; version++ {
		// Version 2 has its own code for movements.
		if version > 2 && version < longtest.Size[uint32](state.ProtocolVersion, 3) {
			continue
		}
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			s := newLargeScript(t, version, 2)
			s.accept("ministry p: parameter name=engine.day value=ledger from=20240102 ; " +
				"parameter name=engine.listed value=ledger from=20240102")
			s.accept("registry i with=hubei: issue to=f0 of=CEA22 t=5000 doc=a ; issue to=f1 of=CEA22 t=5000 doc=a")
			s.accept("bank d: deposit to=f0 fen=90000000 ; deposit to=f1 fen=90000000")
			s.accept("f0 m: move of=CEA22 t=5000 to=trading")
			s.accept("f1 m: move of=CEA22 t=5000 to=trading")
			s.accept("timekeeper open: clock minute=600")
			for i := range trades {
				s.accept("f%d s%d: place-order reference=s%[2]d day=20240102 of=CEA22 side=sell price=8000 t=1", i%2, i)
				s.accept("f%d b%d: take-orders reference=b%[2]d day=20240102 of=CEA22 side=buy picks=%d:8000:1", 1-i%2, i, 2*i+1)
			}
			s.accept("timekeeper close: clock day=20240103")
			for range 20 {
				s.send()
			}
			s.view(func(v *state.View) {
				kinds, err := movementstest.Check(v)
				if err != nil || kinds[movement.Sale] != trades {
					t.Errorf("movements %v: %v", kinds, err)
				}
			})
		})
	}
}

// TestMovementsKeepTheirDocuments covers operations that share a line, and a prepared payment.
func TestMovementsKeepTheirDocuments(t *testing.T) {
	s := newLargeScript(t, state.ProtocolVersion, 1)
	s.accept("registry i with=hubei: issue to=f0 of=CEA22 t=1000 doc=T1 stage=pre ; issue to=f0 of=CEA22 t=900 doc=T2 stage=final")
	s.accept("bank voucher-1 by=bank: prepare [deposit to=f0 fen=5]")
	s.accept("bank second by=bank/2: approve prepared=id:bank/voucher-1")
	var got []string
	s.view(func(v *state.View) {
		s.must(movements.Each(v, []string{"f0"}, false, func(m tx.Movement) error {
			got = append(got, fmt.Sprint(m.Kind, " ", m.Tonnes, " ", m.Document))
			return nil
		}))
	})
	if want := []string{"allocation 900 T1; T2", "deposit 0 voucher-1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
