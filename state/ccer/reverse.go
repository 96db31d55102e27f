package ccer

import (
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/reversal"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var reverseRules = []*rule.Rule{
	{
		Operation: "ReverseCancellation", Chinese: "撤销CCER注销", English: "reversal of a CCER cancellation",
		Roles: rule.CCERRegistry, Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: reversal.Since,
		Since: reversal.Since, Preparable: true,
		WayOut:   wayout.Final.Note("the holder can retire the units again", "持有人可以重新注销"),
		Effects:  effect.IssueUnits | effect.CancelUnits,
		Audience: rule.Everybody,
		Says: "reverse {Tonnes} of the cancellation {Cancellation} by document {Document}: the units return to {Holder}, " +
			"and their serial numbers become void" + saysReason,
		SaysChinese: "依据文件{Document}撤销注销{Cancellation}中的{Tonnes}：减排量退回{Holder}，其序列号作废" + saysReasonChinese,
		Fields: map[string]rule.Field{
			"Cancellation": {Chinese: "注销编号", English: "Cancellation number"},
			"Holder":       {Chinese: "持有人", English: "Holder", Account: true},
			"Tonnes":       {Chinese: "退回数量", English: "Tonnes to return"},
			"Document":     {Chinese: "文件号", English: "Document"},
			"Reason":       {Chinese: "理由", English: "Reason"},
		},
		Command: rule.Command{
			Use: "ccer reverse {Cancellation|NUMBER} --holder {Holder|id of the party that cancelled, or of its successor} " +
				"--tonnes {Tonnes|tonnes to return: all, or a part}" + useReason,
			Short: "Reverse a voluntary cancellation or retirement (CCER registry, with the holder)",
			Long: `Return tonnes that were cancelled or retired in the last 10 days with --for event, corporate or
voluntary. The holder signs too (--cosign), and the reversal is published. Other uses are final.
For an offset, see "application reverse".`,
			Example: "R-2025-1 --holder plant --tonnes 9,000 --document V-1 --reason '1,000 t were meant' " +
				"--cosign ccer-registry-2.key --cosign plant.key",
			By: "ccer-registry", Heading: "Changes and corrections",
		},
		Source: assumed,
		Promise: "Returns all or part of a voluntary cancellation of the last 10 days to its holder, who signs too. Its serial " +
			"numbers become void, and the reversal is published. Use abroad, a local offset, compensation and a cancellation from " +
			"before version 4 are final.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.ReasonMissing, tx.BadValue, tx.AmountNotPositive, tx.InsufficientHolding, tx.ReversalTooLate,
			tx.UnknownCounterparty, tx.MissingCosignature,
		},
		Run: rule.By((*tx.Operation).GetReverseCancellation, reverseCancellation),
	},
}

var cancellationWayOut = wayout.Correct("ReverseCancellation").
	Note("publicly, within 10 days; a local offset, compensation and use abroad are final",
		"限于10日内，并予公开；地方碳市场抵销、等量补偿和跨境使用不可撤销")

// reversibleUntil returns the last day on which today's cancellation can be reversed, or 0 if it is final.
func reversibleUntil(x *rule.Tx, kind tx.CancellationKind) tx.Day {
	if x.Version < reversal.Since || !kind.Voluntary() {
		return 0
	}
	return reversal.LastDay(x.Today())
}

func reverseCancellation(x *rule.Tx, o *tx.ReverseCancellation) *tx.Rejection {
	if n := correction.Check(o.Document, o.Reason); n != nil {
		return n
	}
	c, k := reversal.Cancellation(x, o.Cancellation)
	_, serials := reversal.Serials(x, k)
	switch {
	case !c.Exists() || x.Successor(k.Owner) != o.Holder:
		return rule.About(tx.BadValue, "the holder has no cancellation "+o.Cancellation)
	case !k.Kind.Voluntary():
		return rule.About(tx.BadValue, o.Cancellation+": only a voluntary cancellation can be reversed")
	case serials.ReversibleUntil == 0:
		return rule.About(tx.BadValue, o.Cancellation+": a cancellation from before protocol version 4 is final")
	case o.Tonnes <= 0:
		return rule.Counted(tx.AmountNotPositive, "tonnes", 0, o.Tonnes)
	case o.Tonnes > k.Tonnes:
		return rule.Counted(tx.InsufficientHolding, "cancellation "+o.Cancellation, k.Tonnes, o.Tonnes)
	}
	if n := reversal.Reversible(x, k.Day); n != nil {
		return n
	}
	if _, n := x.CCERHolder(o.Holder); n != nil {
		return n
	}
	if n := x.Agrees(o.Holder, "ReverseCancellation", rule.Consenting); n != nil {
		return n
	}
	// Past this point the units return.
	reversal.Reinstate(x, o.Cancellation, o.Tonnes, o.Holder, o.Document)
	correction.Record(x, tx.CorrectionRecord{
		Public: true, Kind: "retirement", Party: o.Holder, Subject: o.Cancellation, Document: o.Document, Reason: o.Reason,
		Changes: []tx.ValueChange{correction.Tonnes("retired", k.Tonnes, k.Tonnes-o.Tonnes)},
	})
	return nil
}
