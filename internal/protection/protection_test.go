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

func TestEndsOrdersOf(t *testing.T) {
	for want, o := range map[string]tx.Operation{
		"sender": {Operation: &tx.Operation_WithdrawAllOrders{WithdrawAllOrders: &tx.WithdrawAllOrders{}}},
		"plant":  {Operation: &tx.Operation_RemoveAllOrders{RemoveAllOrders: &tx.RemoveAllOrders{Party: "plant"}}},
		"":       {Operation: &tx.Operation_RemoveAllOrders{RemoveAllOrders: &tx.RemoveAllOrders{AllTraders: true}}},
	} {
		if got, ok := EndsOrdersOf(&o, "sender"); !ok || got != want || Of([]tx.Operation{o}) != Trading {
			t.Errorf("%v: got %q, %t; want %q and the kind Trading", o, got, ok, want)
		}
	}
	single, _ := tx.NewOperation("RemoveOrder")
	if _, ok := EndsOrdersOf(&single, "sender"); ok {
		t.Error("the removal of one order counts as one in bulk")
	}
}
