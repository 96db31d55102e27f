package holding

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

const unrelated = change.OfUnits | change.OfSigners | change.NewProvince | change.NewSector | change.NewGroup |
	change.OfBody | change.OfRules

var business = []rule.Business{
	{Name: "pledged or frozen units", Chinese: "已质押或冻结的配额", Unaffected: unrelated, Reactions: []rule.Reaction{
		{To: change.Merger | change.Closing, Outcome: change.Waits, Text: "The pledgee or the court releases them first."},
	}},
	{Name: "claim of a pledgee", Chinese: "质权", Unaffected: unrelated, Reactions: []rule.Reaction{
		{To: change.Merger, Outcome: change.Moves, Released: true, Apply: mergeClaims,
			Text: "The successor releases the pledge."},
		{To: change.Closing, Outcome: change.Waits, Released: true, Wait: checkNoClaims, Round: change.Claims,
			Text: "The pledgee releases it first. Likewise, a court first lifts its freezes."},
	}},
}

func mergeClaims(x *rule.Tx, e change.Event) {
	from := ToLift(x, e.Party)
	if open := from.Number(); open > 0 {
		x.SetNumber(from, 0)
		book.Add(x, ToLift(x, e.To), open)
	}
}

func checkNoClaims(x *rule.Tx, e change.Event) *tx.Rejection {
	if open := ToLift(x, e.Party).Number(); open > 0 {
		return rule.Counted(tx.OpenBusiness, "pledges and freezes that wait for "+e.Party, open, 0)
	}
	return nil
}
