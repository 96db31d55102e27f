package ccer_test

import (
	"testing"

	"carbonledger/state"
	"carbonledger/tx"
)

func TestStaleFileWaitsForItsOwner(t *testing.T) {
	l := newLedger(t, 3)
	l.allowProjects()
	l.accept("a", design(1))
	l.wait(200)
	expect := func(turn tx.FileTurn, stale string) {
		t.Helper()
		for _, filter := range []tx.FileTurn{tx.NobodysTurn, tx.OwnersTurn, tx.BodysTurn} {
			files := read(l, func(v *state.View) ([]tx.ProjectFile, error) {
				files, _, _, err := v.CCER().Files(1, "", filter, false, "", 10)
				return files, err
			})
			if listed := filter == tx.NobodysTurn || filter == turn; listed != (len(files) == 1) {
				t.Fatalf("filter %v lists %v", filter, files)
			}
			for _, f := range files {
				if f.Turn != turn || f.Stale != stale || f.Late != (stale == "") {
					t.Errorf("turn %v, stale %q, late %v; want %v, %q", f.Turn, f.Stale, f.Late, turn, stale)
				}
			}
		}
	}
	ban := &tx.BanBody{Body: "validator", Kind: tx.VerifyingBody, Term: tx.BanFiveYears, Document: "B"}
	l.accept("ministry", ban)
	expect(tx.OwnersTurn, "BODY_BANNED")
	ban.Term = tx.BanLifted
	l.accept("ministry", ban)
	expect(tx.BodysTurn, "")
	l.accept("ministry", &tx.SetParameter{Name: "ccer.built.after", Value: "2021-01-01", From: l.Head().Time.Day().Next()})
	l.wait(1)
	expect(tx.OwnersTurn, "BUILT_TOO_EARLY")
	l.accept("regulator+ministry", &tx.WithdrawBody{Body: "validator", Document: "W"})
	expect(tx.OwnersTurn, "BODY_NOT_APPROVED")
}
