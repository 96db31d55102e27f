package governance

import (
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var clockRules = []*rule.Rule{
	{
		Operation: "SetClock", Chinese: "设置时钟", English: "setting of the clock",
		Roles: []tx.Role{tx.Timekeeper}, Right: tx.RightPrepare, Persons: 1, Since: 1, Opening: true,
		WayOut:      wayout.Final,
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "set the ledger's clock to {Time}",
		SaysChinese: "将账本时钟设为{Time}",
		Command: rule.Command{
			Use:     "clock set {Time}",
			Short:   "Set a script clock forwards (timekeeper)",
			Example: "2024-01-02T09:30:00+08:00",
			By:      "timekeeper",
		},
		Source:  "design: only with a script clock",
		Promise: "Moves ledger time forwards, and runs the time-driven work that is then due.",
		Reasons: []tx.Reason{
			tx.NotScriptClock, tx.ClockBackwards, tx.BadParameterValue,
		},
		Run: rule.By((*tx.Operation).GetSetClock, setClock),
	},
}

// setClock moves the time of a script network forwards. A wall-clock network
// takes its time from its blocks: see rule.Chain.Tick.
func setClock(x *rule.Tx, o *tx.SetClock) *tx.Rejection {
	switch {
	case !x.Chain.ScriptClock:
		return rule.No(tx.NotScriptClock)
	case o.Time <= x.Facts.Time:
		return rule.Counted(tx.ClockBackwards, "", x.Facts.Time, o.Time)
	case o.Time > rule.MaxInstant:
		return rule.Counted(tx.BadParameterValue, "time", rule.MaxInstant, o.Time)
	}
	x.Facts.Time = o.Time
	x.RunDueWork()
	return nil
}
