package emission

import (
	"carbonledger/state/internal/attachment"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var enforcementRules = []*rule.Rule{
	{
		Operation: "RecordEnforcement", Chinese: "登记处理决定", English: "enforcement decision",
		Roles: rule.Region, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Correct("CloseEnforcement"),
		Effects:     effect.Unique,
		Audience:    rule.Audience{Public: true, Parties: "Entity"},
		Says:        "publish the decision {Document} against {Entity} for {Offence} in {Year}, due by {Due}[\nfine: {Fine}][\norder to correct: {\"Order\"}]{File}",
		SaysChinese: "公布因{Year}年度{Offence}对{Entity}作出的决定{Document}，履行期限{Due}[\n罚款：{Fine}][\n责令改正：{\"Order\"}]",
		Fields:      map[string]rule.Field{"File": {Chinese: "决定书（公开）", English: "Text of the decision (public)", Optional: true}},
		Source:      "Interim Regulations, Art. 21, 22 and 24",
		Promise: "Publishes a fine, an order to correct, or both, for false data or late surrender. It moves no money and no units. " +
			"The company need not be enrolled. From version 3 on, it may name a public file with the text of the decision.",
		Reasons: []tx.Reason{tx.BadDocument, tx.BadYear, tx.UnknownCounterparty, tx.NotOwnEntity, tx.BadValue, tx.DocumentUsed,
			tx.FileMissing, tx.TooMany},
		Run: rule.By((*tx.Operation).GetRecordEnforcement, recordEnforcement),
	},
	{
		Operation: "CloseEnforcement", Chinese: "登记处理决定的履行或撤销", English: "fulfilment or revocation of an enforcement decision",
		Roles: rule.Region, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut: wayout.Correct("CloseEnforcement RecordEnforcement").
			Note("as a revocation and a new decision", "即撤销后重新作出决定"),
		Effects:     effect.Unique,
		Audience:    rule.Audience{Public: true, Parties: "Entity"},
		Says:        "publish by document {Document} that the decision {Decision} against {Entity} was {Revoked?revoked|fulfilled} on {Day}",
		SaysChinese: "依据文件{Document}公布：对{Entity}的决定{Decision}已于{Day}{Revoked?撤销|履行}",
		Source:      "Interim Regulations, Art. 21, 22 and 24",
		Promise: "Records that a decision of the province was fulfilled or revoked. A fulfilled decision can still be revoked. " +
			"That lifts its cut.",
		Reasons: []tx.Reason{tx.BadDocument, tx.UnknownDecision, tx.NotOwnEntity, tx.BadValue},
		Run:     rule.By((*tx.Operation).GetCloseEnforcement, closeEnforcement),
	},
}

func enforcementKey(entity, document string) []byte {
	return rule.KeyOf2(nil, rangeEnforcement, entity, document)
}

func recordEnforcement(x *rule.Tx, o *tx.RecordEnforcement) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if n := x.CheckYear(o.Year); n != nil {
		return n
	}
	if _, n := ownEntity(x, o.Entity); n != nil {
		return n
	}
	at := enforcementKey(o.Entity, o.Document)
	switch {
	case o.Offence == tx.OffenceUnspecified:
		return rule.About(tx.BadValue, "offence: use false-data or late-surrender")
	case o.Fine < 0 || o.Fine == 0 && o.Order == "":
		return rule.About(tx.BadValue, "a decision has a fine above 0, an order to correct, or both")
	case !o.Due.Valid() || o.Due.Year() < o.Year:
		return rule.About(tx.BadValue, "due: use a day from the data year on")
	case x.At(at).Exists():
		return rule.About(tx.DocumentUsed, o.Document)
	}
	if n := attachment.CheckOptional("decision", o.File); n != nil {
		return n
	}
	put(x, at, &tx.Enforcement{Decision: *o, Region: x.Asker.Id, Recorded: x.Today()})
	return openEnforcements.Take(x, countsUntil(x.Today()))
}

func closeEnforcement(x *rule.Tx, o *tx.CloseEnforcement) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	at := enforcementKey(o.Entity, o.Decision)
	e := get[tx.Enforcement](x, at)
	switch {
	case e == nil || e.Revoked || e.Closed != 0 && !o.Revoked:
		return rule.About(tx.UnknownDecision, o.Decision)
	case e.Region != x.Asker.Id:
		return rule.About(tx.NotOwnEntity, "a decision of "+e.Region)
	case !o.Day.Valid() || o.Day > x.Today() || o.Day.Year() < e.Decision.Year:
		return rule.About(tx.BadValue, "day: use one from the data year until today")
	}
	if e.Closed == 0 {
		openEnforcements.Free(x, e.Region, countsUntil(e.Recorded))
	}
	e.Closed, e.Revoked, e.ClosingDocument = o.Day, o.Revoked, o.Document
	put(x, at, e)
	if e.Revoked && e.Cut != nil {
		return liftCut(x, e)
	}
	return nil
}

// ownEntity returns an open firm of the asking province.
func ownEntity(x *rule.Tx, id string) (rule.Account, *tx.Rejection) {
	e, n := x.Entity(id)
	if n == nil && e.Region != x.Asker.Id {
		n = rule.About(tx.NotOwnEntity, e.Id+" of "+e.Region)
	}
	return e, n
}
