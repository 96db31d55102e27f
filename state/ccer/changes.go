package ccer

import (
	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var business = []rule.Business{{
	Name: "CCER project", Chinese: "CCER项目",
	Reactions: []rule.Reaction{{
		To: change.Merger | change.Closing, Outcome: change.Waits, Released: true, Text: "The project ends first.",
		Wait: func(x *rule.Tx, e change.Event) *tx.Rejection { return CheckNoProjects(x, e.Party) },
	}},
}}
