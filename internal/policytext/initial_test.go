package policytext

import (
	"testing"

	"carbonledger/tx"
)

func TestInitialNeedsALog(t *testing.T) {
	key := make([]byte, 32)
	f := tx.Founding{Validators: []tx.Validator{{Name: "a", Voter: true, CosignKey: append([]byte{1}, key[1:]...)}}}
	if _, err := Initial(&f, nil); err == nil {
		t.Error("a network without a log has a policy")
	}
	f.LogOrigin, f.LogKey = "example.org/log", key
	recovery := &tx.Refound{LogOrigin: "example.org/log/2", LogKey: key, Validators: f.Validators}
	for r, want := range map[*tx.Refound]string{nil: f.LogOrigin, recovery: recovery.LogOrigin} {
		if p, err := Initial(&f, r); err != nil || p.Origin() != want {
			t.Errorf("the first policy of %s: %v", want, err)
		}
	}
}
