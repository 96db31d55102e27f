package protection

import (
	"testing"

	"carbonledger/tx"
)

func TestOf(t *testing.T) {
	suspend := func(on bool) tx.Operation {
		return tx.Operation{Operation: &tx.Operation_SuspendTrading{SuspendTrading: &tx.SuspendTrading{Suspended: on}}}
	}
	prepare := func(all ...tx.Operation) tx.Operation {
		return tx.Operation{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: all}}}
	}
	revoke := tx.Operation{Operation: &tx.Operation_RevokeKey{RevokeKey: &tx.RevokeKey{}}}
	add := tx.Operation{Operation: &tx.Operation_AddKey{AddKey: &tx.AddKey{}}}
	for want, cases := range map[Kind][][]tx.Operation{
		None:    {nil, {add, add}, {suspend(false)}, {revoke, suspend(false)}, {prepare()}, {prepare(revoke), revoke}},
		Trading: {{suspend(true)}, {suspend(true), revoke}, {revoke, suspend(true)}},
		Keys:    {{revoke, revoke}, {add}, {add, revoke}, {prepare(revoke)}},
	} {
		for _, operations := range cases {
			if got := Of(operations); got != want {
				t.Errorf("%v: got %d, want %d", operations, got, want)
			}
		}
	}
}
