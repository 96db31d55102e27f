package state_test

import (
	"fmt"
	"testing"

	"carbonledger/state"
	"carbonledger/tx"

	"github.com/cockroachdb/datadriven"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestForesee checks that the pre-check gives the same answer as a block for every transaction that leaves no record,
// and lets all others through.
func TestForesee(t *testing.T) {
	s := newScript(t)
	l := openAt(t, vfs.NewMem(), s.f, "foresee")
	defer closeLedger(t, l)
	d := &datadriven.TestData{Pos: "foresee"}
	apply := func(raws ...[]byte) []tx.Receipt {
		t.Helper()
		b := tx.Block{Proposer: "n1", AppliedHash: make([]byte, 32), Transactions: raws}
		raw, err := b.Marshal()
		s.must(err)
		a, err := l.Apply([]state.Entry{{Index: l.AppliedIndex() + 1, Block: raw}})
		s.must(err)
		return a[0].Receipts
	}
	foresee := func(raws ...[]byte) []state.Foreseen {
		t.Helper()
		all, errs := tx.NewVerifier(s.f.Hash).VerifyAll(raws)
		for _, err := range errs {
			s.must(err)
		}
		f, err := l.Foresee(all)
		s.must(err)
		return f
	}
	booked := s.transaction(d, "bank b1: deposit to=e0 fen=7")
	refused := s.transaction(d, "bank b2: deposit to=nobody fen=7")
	first := apply(booked, refused, s.transaction(d, "e0 k1: add-key key=spare"), s.transaction(d, "e0 k2: revoke-key key=spare"))
	raws := [][]byte{
		booked, refused,
		s.transaction(d, "nobody n1: surrender of=CEA22 t=1 year=2023"),
		s.transaction(d, "e0 n2 by=stranger: surrender of=CEA22 t=1 year=2023"),
		s.transaction(d, "e0 n3 by=spare: surrender of=CEA22 t=1 year=2023"),
		s.transaction(d, "e0 n4 by=e1: surrender of=CEA22 t=1 year=2023"),
		s.transaction(d, "e0 n5 chain=other: surrender of=CEA22 t=1 year=2023"),
		s.transaction(d, "e0 n6: surrender of=CEA22 t=1 year=2023"),
		s.transaction(d, "bank b3 expiry=1: deposit to=e0 fen=8"),
	}
	foreseen := foresee(raws...)
	receipts := apply(raws...)
	for i, f := range foreseen {
		r := &receipts[i]
		switch {
		case i < 2:
			if f.First == nil || f.First.String() != first[i].String() || r.String() != first[i].String() {
				t.Errorf("%d: foreseen %v, then %v, at first %v", i, f.First, r, &first[i])
			}
		case i < 7:
			if f.First != nil || f.Refused == nil || f.Refused.Reason != r.Reason || f.Refused.Subject != r.Subject {
				t.Errorf("%d: foreseen %+v, then %s", i, f, r)
			}
			if again := foresee(raws[i])[0]; again.First != nil {
				t.Errorf("%d left a record", i)
			}
		default:
			if f != (state.Foreseen{}) {
				t.Errorf("%d: foreseen %+v, then %s", i, f, r)
			}
			if again := foresee(raws[i])[0]; again.First == nil {
				t.Errorf("%d left no record", i)
			}
		}
	}
	all, _ := tx.NewVerifier(s.f.Hash).VerifyAll([][]byte{s.transaction(d, "e0 k3: surrender of=CEA22 t=1 year=2023 ; add-key key=x"), raws[7]})
	if parties, keys := state.Openings(all[0]); fmt.Sprint(parties) != "[e0]" || len(keys) != 1 {
		t.Errorf("an added key opens the way for %v with %v", parties, keys)
	}
	if parties, keys := state.Openings(all[1]); len(parties)+len(keys) > 0 {
		t.Errorf("a surrender opens the way for %v with %v", parties, keys)
	}
	recovery := &tx.Body{ChainId: s.f.ChainID, Party: "registry", Reference: "recovery", Operations: []tx.Operation{op(&tx.Operation_RecoverKeys{RecoverKeys: &tx.RecoverKeys{Party: "e0", Document: "D"}})}}
	raw, err := tx.NewTransaction(s.f.Hash, recovery, s.key("registry"))
	s.must(err)
	v, err := tx.NewVerifier(s.f.Hash).Verify(raw)
	s.must(err)
	if parties, _ := state.Openings(v); fmt.Sprint(parties) != "[e0]" {
		t.Errorf("a recovery of keys opens the way for %v", parties)
	}
}

// TestForeseeReusedReference checks that the pre-check rejects a reused reference as a block would, without needing
// one.
func TestForeseeReusedReference(t *testing.T) {
	s := newScript(t)
	s.open()
	defer s.close()
	s.apply(benchBlockOf(s, []string{"bank b1: deposit to=e0 fen=7"}))
	raw := s.transaction(&datadriven.TestData{}, "bank b1: deposit to=e0 fen=8")
	all, _ := tx.NewVerifier(s.f.Hash).VerifyAll([][]byte{raw})
	foreseen, err := s.ledger.Foresee(all)
	s.must(err)
	v, err := s.ledger.View()
	s.must(err)
	defer v.Close()
	want, err := v.CheckBooked(raw)
	s.must(err)
	if want.Height--; want.Reason != tx.ReferenceReused || !want.Equal(foreseen[0].First) {
		t.Errorf("foreseen %v, want %v", foreseen[0].First, &want)
	}
}

// TestReceiptSaidAt checks that the ledger returns its own receipt, whatever log index a leader gives as a hint.
func TestReceiptSaidAt(t *testing.T) {
	s := newScript(t)
	s.open()
	defer s.close()
	const deposit = "bank b1: deposit to=e0 fen=7"
	s.apply(benchBlockOf(s, []string{deposit, "bank b2: deposit to=e0 fen=8"}))
	id, err := tx.TransactionID(s.f.Hash, s.transaction(&datadriven.TestData{}, deposit))
	s.must(err)
	v, err := s.ledger.LogView()
	s.must(err)
	defer v.Close()
	for _, index := range []uint64{0, 1, 2, 3, 1<<64 - 1} {
		if r, ok, err := v.ReceiptSaidAt(id, index); err != nil || !ok || r.Reference != "b1" || r.Index != 1 {
			t.Errorf("said at %d: %v, %v, %v", index, &r, ok, err)
		}
		if r, ok, err := v.ReceiptSaidAt(tx.ID{1}, index); err != nil || ok {
			t.Errorf("what is not there, said at %d: %v, %v", index, &r, err)
		}
	}
}
