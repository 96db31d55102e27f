package governance

import (
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var drillRules = []*rule.Rule{
	{
		Operation: "RecordDrill", Chinese: "登记灾难恢复演练", English: "record of a recovery drill",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 1, Preparable: true,
		WayOut:      wayout.Final,
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		SaysChinese: "登记灾难恢复演练（{Kind}）[，站点{Site}]：恢复用时{RTOMillis}毫秒，丢失记录{RPORecords}条（文件{Document}）",
		Source:      "design: proof of recent drills (GB/T 20988, PFMI 17)",
		Promise: "Records a recovery drill under its document number: the downtime, and how much data would have been lost. An " +
			"auditor who attended also signs. The drill must be over and have lasted at least as long as the downtime. The stopped " +
			"site must exist, and the log must have reached the checkpoint used for comparison.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.BadDrill, tx.DocumentUsed, tx.MissingCosignature,
		},
		Run: rule.By((*tx.Operation).GetRecordDrill, recordDrill),
	},
}

const ParameterDrillDays = "drill.days"

var drillParameters = []*rule.Parameter{
	{Name: ParameterDrillDays, Default: "180", Values: rule.ANumber,
		Means: "calendar days after which the next recovery drill of each kind is overdue; 0 means never", Source: rule.OperatorsChoice},
}

const rangeDrill byte = 0x36

var drillRecords = []rule.Record{
	{Range: rangeDrill, Name: "drill", Key: "document", Message: rule.A[tx.DrillRecord]},
}

// recordDrill records a recovery drill. The ledger cannot know that the drill took place: an
// auditor signs that. The rule refuses what the ledger itself shows to be wrong.
func recordDrill(x *rule.Tx, o *tx.RecordDrill) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if bad := implausible(x, o); bad != "" {
		return rule.About(tx.BadDrill, bad)
	}
	c := x.At(rule.KeyOf1(x.Key(), rangeDrill, o.Document))
	if c.Exists() {
		return rule.About(tx.DocumentUsed, o.Document)
	}
	auditor, n := x.Agreeing(tx.Auditor, "RecordDrill")
	if n != nil {
		return n
	}
	// Past this point the drill is recorded.
	x.SetMessage(c, &tx.DrillRecord{Drill: *o, Auditor: auditor, Height: x.Height})
	return nil
}

// implausible names what cannot have been so; empty for nothing.
func implausible(x *rule.Tx, o *tx.RecordDrill) string {
	there := func(v tx.Validator) bool { return v.Site == o.Site }
	switch {
	case o.Kind == tx.DrillKindUnspecified:
		return "kind"
	case o.Kind == tx.SiteDrill && !slices.ContainsFunc(Validators(x), there), o.Kind != tx.SiteDrill && o.Site != "":
		return "site " + o.Site
	case o.Began <= 0 || o.Began >= o.Ended || o.Ended > x.Facts.Time:
		return "time"
	case o.RTOMillis > uint64(o.Ended-o.Began):
		return "recovery time"
	case o.Checkpoint == 0 || o.Checkpoint > x.LogSize:
		return "checkpoint"
	case o.RPORecords > o.Checkpoint:
		return "lost records"
	}
	return ""
}
