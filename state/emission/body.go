package emission

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var bodyRules = []*rule.Rule{
	{
		Operation: "EvaluateBody", Chinese: "技术服务机构评估", English: "evaluation of a service body",
		Roles: []tx.Role{tx.RegionDepartment, tx.Ministry}, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Correct("EvaluateBody").Note("for the same body and year", "限于同一机构和年度"),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "publish by document {Document} that the work of the {Kind} {Body}[ ({\"Name\"})] for {Year} was {Grade}[: {\"Remark\"}]",
		SaysChinese: "依据文件{Document}公布{Kind}{Body}[（{\"Name\"}）] {Year}年度的评估结果：{Grade}[，{\"Remark\"}]",
		Source:      "Trial Measures, Art. 26; the three grades are assumed",
		Promise:     "Publishes an evaluation of a verification body, a consultant or a laboratory. It replaces the same authority's evaluation of that year.",
		Reasons:     []tx.Reason{tx.BadDocument, tx.BadYear, tx.UnknownCounterparty, tx.BadValue},
		Run:         rule.By((*tx.Operation).GetEvaluateBody, evaluateBody),
	},
	{
		Operation: "BanBody", Chinese: "禁止技术服务机构从业", English: "ban of a service body",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Correct("BanBody").Note("which also lifts a ban", "也可以解除禁止"),
		Effects:     effect.BanBody,
		Audience:    rule.Everybody,
		Says:        "publish by document {Document} for the {Kind} {Body}[ ({\"Name\"})]: {Term}",
		SaysChinese: "依据文件{Document}公布对{Kind}{Body}[（{\"Name\"}）]的决定：{Term}",
		Source:      "Interim Regulations, Art. 23",
		Promise: "Bans a body for five years or permanently, or lifts a ban. A banned body cannot verify, be commissioned or be named as a report's writer, " +
			"and its unconfirmed verifications cannot be confirmed. A value from a banned laboratory opens a finding. Confirmed results stand.",
		Reasons: []tx.Reason{tx.BadDocument, tx.UnknownCounterparty, tx.BadValue, tx.NothingChanged},
		Run:     rule.By((*tx.Operation).GetBanBody, banBody),
	},
}

// bodyName checks how an operation names a body, and returns the name to publish.
func bodyName(x *rule.Tx, body, name string, kind tx.BodyKind) (string, *tx.Rejection) {
	a, hasAccount := x.Account(body)
	switch {
	case hasAccount && a.Role != tx.VerificationBody, !hasAccount && !tx.ValidUSCC(body):
		return "", rule.About(tx.UnknownCounterparty, body)
	case kind == tx.BodyKindUnspecified:
		return "", rule.About(tx.BadValue, "kind: use verifier, consultant or laboratory")
	case hasAccount:
		return x.Party(body).Name, nil
	case name == "":
		return "", rule.About(tx.BadValue, "name: a body without an account needs one")
	}
	return name, nil
}

func evaluateBody(x *rule.Tx, o *tx.EvaluateBody) (n *tx.Rejection) {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if n := x.CheckYear(o.Year); n != nil {
		return n
	}
	record := &tx.BodyEvaluation{Evaluation: *o, By: x.Asker.Id, Day: x.Today()}
	if record.Evaluation.Name, n = bodyName(x, o.Body, o.Name, o.Kind); n != nil {
		return n
	}
	if o.Grade == tx.BodyGradeUnspecified {
		return rule.About(tx.BadValue, "grade: use good, adequate or inadequate")
	}
	put(x, key(rangeEvaluation, o.Year, book.BodyKey(x, o.Body), x.Asker.Id, o.Kind.String()), record)
	return nil
}

func banBody(x *rule.Tx, o *tx.BanBody) (n *tx.Rejection) {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	ban := &tx.BodyBan{Ban: *o, From: x.Today()}
	if ban.Ban.Name, n = bodyName(x, o.Body, o.Name, o.Kind); n != nil {
		return n
	}
	switch o.Term {
	case tx.BanTermUnspecified:
		return rule.About(tx.BadValue, "term: use five-years, permanent or lifted")
	case tx.BanFiveYears:
		if ban.Until = x.Today() + 5_00_00; !ban.Until.Valid() { // 29 February
			ban.Until = ban.Until/10000*10000 + 3_01
		}
	case tx.BanLifted:
		if !book.Banned(x, o.Body) {
			return rule.About(tx.NothingChanged, o.Body)
		}
		ban.Until = x.Today()
	}
	put(x, rule.KeyOf1(nil, rangeBan, book.BodyKey(x, o.Body)), ban)
	return nil
}
