package party

import (
	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
)

// A prepared transaction reserves nothing. Each approval reads its signers and policies again, and the last one runs
// all checks of its operations. So no reaction needs a function. The changes under Unaffected act on the business that
// those operations name, which declares its own outcome.
var preparedBusiness = rule.Business{
	Name: "prepared transaction", Chinese: "待复核交易",
	Unaffected: change.NewProvince | change.NewSector | change.NewGroup | change.OfBody | change.NewEdition |
		change.YearClosed | change.Outage,
	Reactions: []rule.Reaction{
		{
			To: change.OfUnits, Outcome: change.Stale,
			Text: "It reserves no units. While the party lacks them or may not use them, the last approval is refused and the transaction keeps waiting.",
		},
		{
			To: change.KeyRevoked, Outcome: change.Stale,
			Text: "The revoked key's signature no longer counts. Another person approves in its place. The same holds for a removed right.",
		},
		{
			To: change.PolicyChanged | change.NewParameter | change.Activation, Outcome: change.Stale,
			Text: "The next approval counts the persons by the new rules. If those who signed are now enough, one of them can approve again.",
		},
		{
			To: change.Merger | change.Closing, Outcome: change.Ends,
			Text: "The account's keys are revoked, so nobody can approve it. A successor prepares its own.",
		},
	},
}
