package emission

import (
	"carbonledger/state/edition"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var objectionRules = []*rule.Rule{
	{
		Operation: "FileObjection", Chinese: "申请复核", English: "objection to a verified result",
		Roles: rule.EntityOnly, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Final.Note("the province can dismiss the objection", "省级主管部门可以驳回异议"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "object to the confirmed emissions of {party}[ (merged firm {Origin})] for {Year}: " + saysText + "{Files}",
		SaysChinese: "对{party}[（被合并单位{Origin}）] {Year}年度的核查结果申请复核：" + saysText,
		Fields:      firmTextFields,
		Source:      "Trial Measures, Art. 27",
		Promise:     "Objects to a confirmed result, once, within the edition's objection.days working days. The obligation stands meanwhile.",
		Reasons:     []tx.Reason{tx.NotEnrolled, tx.NotOwnEntity, tx.ResultMissing, tx.NothingChanged, tx.TooLate, tx.ReasonMissing, tx.BadValue, tx.FileMissing},
		Run:         rule.By((*tx.Operation).GetFileObjection, fileObjection),
	},
	{
		Operation: "DecideObjection", Chinese: "作出复核决定", English: "decision on an objection",
		Roles: rule.Region, Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: 3, Since: 2, Preparable: true,
		WayOut:      wayout.Final.Note("the province can commission a new verification", "省级主管部门可以重新委托核查"),
		Effects:     effect.SetObligation,
		Audience:    rule.Audience{Parties: "Entity"},
		Says:        "{Upheld?uphold|dismiss} by document {Document} the objection of {Entity} for {Year}: " + saysText,
		SaysChinese: "依据文件{Document}{Upheld?支持|驳回}{Entity} {Year}年度的复核申请：" + saysText,
		Fields:      textFields,
		Source:      "Trial Measures, Art. 27; the second person is assumed",
		Promise:     "Decides an objection. A person who did not confirm the result must sign; from version 3 on, only if the province has one. An upheld objection calls for a new verification.",
		Reasons:     []tx.Reason{tx.BadDocument, tx.NotEnrolled, tx.NotOwnEntity, tx.NoObjection, tx.SamePerson, tx.ReasonMissing, tx.BadValue},
		Run:         rule.By((*tx.Operation).GetDecideObjection, decideObjection),
	},
}

func objectionOpen(v *tx.VerificationReport) bool {
	return v.GetObjection() != nil && v.Objection.Decided == 0
}

func fileObjection(x *rule.Tx, o *tx.FileObjection) *tx.Rejection {
	f, n := representedFirm(x, o.Year, o.Origin)
	if n != nil {
		return n
	}
	v := f.verification(f.Confirmed)
	if v == nil || v.Revision != f.Revision {
		return rule.About(tx.ResultMissing, "confirmed emissions of "+f.Entity)
	}
	if n := f.withEdition(); n != nil {
		return n
	}
	switch last := f.extended(x.Chain.WorkingDaysAfter(v.Confirmed, f.edition.Days("objection.days"))); {
	case v.Objection != nil:
		return rule.About(tx.NothingChanged, "this result has had its objection")
	case x.Today() > last:
		return rule.Counted(tx.TooLate, f.Entity, last, x.Today())
	case o.Text == "":
		return rule.About(tx.ReasonMissing, "objection")
	case len(o.Text)+len(o.MoreText) > maxTextBytes:
		return textTooLong()
	}
	if no := edition.CheckFiles("objection", o.Files...); no != nil {
		return rejection(no)
	}
	due := x.Chain.WorkingDaysAfter(x.Today(), f.edition.Days("decision.days"))
	v.Objection = &tx.Objection{Text: o.Text + o.MoreText, Files: o.Files, Filed: x.Today(), Due: due}
	f.putConfirmed(v)
	return nil
}

func decideObjection(x *rule.Tx, o *tx.DecideObjection) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	f, n := supervisedFirm(x, o.Year, o.Entity)
	if n != nil {
		return n
	}
	v := f.verification(f.Confirmed)
	switch {
	case !objectionOpen(v):
		return rule.About(tx.NoObjection, f.Entity)
	case !x.SignedByOtherThan(v.ConfirmedBy):
		return rule.About(tx.SamePerson, "a person who did not confirm the result must decide")
	case o.Text == "":
		return rule.About(tx.ReasonMissing, "decision")
	case len(o.Text)+len(o.MoreText) > maxTextBytes:
		return textTooLong()
	}
	v.Objection.Decided, v.Objection.Upheld, v.Objection.Document = x.Today(), o.Upheld, o.Document
	v.Objection.Decision = o.Text + o.MoreText
	f.putConfirmed(v)
	if o.Upheld {
		f.Revision++
		f.save()
	}
	return nil
}
