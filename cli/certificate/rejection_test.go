package certificate

import (
	"testing"

	"carbonledger/tx"
)

// Issued certificates are compared with their text, so it stays as released, even where other texts were corrected.
func TestFiguresOfARejectionStayAsReleased(t *testing.T) {
	for want, r := range map[string]tx.Receipt{
		"there are 4 t":       {Reason: tx.OpenBusiness, Subject: "CCER projects of e1", Have: 4},
		"there are 0.04 yuan": {Reason: tx.OpenBusiness, Subject: "money of e1", Have: 4},
		"the amount is -5 t":  {Reason: tx.AmountNotPositive, Subject: "prepared operation 0: fen", Want: -5},
		"the ledger has 2026-06-10, the transaction 2026-06-11": {
			Reason: tx.CarryOverTooLate, Have: 20260610, Want: 20260611},
		"1 of 2 persons signed: add --cosign FILE, or --prepare it for the others": {
			Reason: tx.MissingSecondPerson, Have: 1, Want: 2},
		"": {Reason: tx.WrongRole},
	} {
		if got := rejectionShown(&r).Numbers; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
