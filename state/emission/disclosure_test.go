package emission_test

import (
	"crypto/rand"
	"fmt"
	"testing"

	"carbonledger/internal/emissionsample"
	"carbonledger/internal/longtest"
	"carbonledger/state"
	"carbonledger/tx"
)

// confirmCementFirm opens a firm with kilns, and confirms its year 2025.
func (l *ledger) confirmCementFirm(number, kilns int) {
	id := fmt.Sprint("cement-", number)
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
	must(l.t, err)
	proven, err := tx.ProveKey(l.Founding.Hash, id, key)
	must(l.t, err)
	l.Keyring[id] = []tx.PrivateKey{key}
	l.accept("registry+province", &tx.OpenAccount{
		Id: id, Name: id, Role: tx.KeyEmittingEntity, Region: "province", Sector: tx.Cement,
		USCC: tx.PracticeUSCC(10 + number), Keys: []tx.ProvenKey{proven},
	})
	l.accept("province", &tx.SetEnrolment{Entity: id, Year: 2025, Document: "L"},
		&tx.CommissionBody{Entity: id, Year: 2025, Body: "body", Document: "C"})
	kiln := emissionsample.Plant{Sector: tx.Cement, Size: 600}
	var months []any
	for i := range kilns {
		kiln.ID = fmt.Sprint("k", i)
		l.accept(id, kiln.Facility(2025))
		for month := range uint32(12) {
			months = append(months, kiln.Month(2025, month+1))
		}
	}
	l.accept(id, emissionsample.Plan(2025, bundled(l.t, 2025).Parameters([]tx.Sector{tx.Cement})))
	for _, month := range months {
		l.accept(id, month)
	}
	for i := range read(l, func(v *state.View) (*tx.EmissionYear, error) { return v.EmissionYear(2025, id) }).Progress.FindingsOpen {
		l.accept("province", &tx.CloseFinding{Entity: id, Year: 2025, Finding: i + 1, Text: "it was late"})
	}
	l.accept(id, kiln.Report(2025))
	l.accept("body", &tx.SubmitVerification{Entity: id, Year: 2025, File: emissionsample.File("v")})
	year := read(l, func(v *state.View) (*tx.EmissionYear, error) { return v.EmissionYear(2025, id) })
	l.accept("province", &tx.ConfirmVerification{Entity: id, Year: 2025, Tonnes: year.Progress.Verified, Document: "V"})
}

func TestBalanceOfFewFirmsIsConfidential(t *testing.T) {
	longtest.Sequential(t)
	for name, c := range map[string]struct {
		kilns       []int
		given, want bool
	}{
		"two firms":   {kilns: []int{1, 2}, want: true},
		"three firms": {kilns: []int{1, 2, 1}},
		"given":       {kilns: []int{1}, given: true},
	} {
		l := newLedger(t, 2026_01_05)
		l.publish(bundled(t, 2025).Content)
		for i, kilns := range c.kilns {
			l.confirmCementFirm(i, kilns)
		}
		point := read(l, func(v *state.View) (string, error) {
			p, _, err := v.ComputeBalance(2025, tx.Cement)
			return p.GetPoint(), err
		})
		l.accept("ministry", &tx.FixBalance{Year: 2025, Sector: tx.Cement, Point: point, Given: c.given, Document: "B"})
		l.confirmCementFirm(len(c.kilns), 1) // the point does not rest on a later firm
		if got := read(l, func(v *state.View) (bool, error) {
			_, confidential, err := v.ConfidentialBalance(2025, tx.Cement)
			return confidential, err
		}); got != c.want {
			t.Errorf("%s: confidential is %t", name, got)
		}
	}
}
