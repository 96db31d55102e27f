package ccer

import (
	"carbonledger/state/internal/correction"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// This file has what the operations that change a project's past have in common. See ADR 056.

const (
	assumed           = "our assumption: no official procedure was found"
	saysReason        = "\nreason: {\"Reason\"}"
	saysReasonChinese = "\n理由：{\"Reason\"}"
	useReason         = " --document {Document|number of the public document} --reason {Reason|the reason, which is published}"
)

var ownerOrRegistry = append([]tx.Role{tx.CCERRegistry}, holders...)

func correctionFields(own map[string]rule.Field) map[string]rule.Field {
	own["Project"] = rule.Field{Chinese: "项目编号", English: "Project"}
	own["Document"] = rule.Field{Chinese: "文件号", English: "Document"}
	own["Reason"] = rule.Field{Chinese: "理由", English: "Reason"}
	return own
}

// correctable returns a project unless it ended without registration. Such a project is simply published again.
func correctable(x *rule.Tx, number tx.ProjectNumber, document, reason string) (*tx.Project, *tx.Rejection) {
	if n := correction.Check(document, reason); n != nil {
		return nil, n
	}
	c, p := projectAt(x, number)
	switch {
	case !c.Exists():
		return nil, rule.About(tx.UnknownProject, number.String())
	case !claimsFacility(p):
		return nil, rule.About(tx.ProjectEnded, number.String())
	}
	return p, nil
}

func checkOwnerOpen(x *rule.Tx, p *tx.Project) *tx.Rejection {
	if a, _ := x.Account(p.Owner); a.Closed {
		return rule.About(tx.UnknownCounterparty, p.Owner+" is closed: transfer the project first")
	}
	return nil
}

// reasoned is an operation with a document and a reason.
type reasoned interface {
	GetDocument() string
	GetReason() string
}

// record publishes the changes of a project, and reports whether there are any.
func record(x *rule.Tx, kind string, p *tx.Project, original string, o reasoned, changes ...tx.ValueChange) bool {
	return correction.Record(x, tx.CorrectionRecord{
		Public: true, Kind: kind, Party: p.Owner, Subject: p.Number.String(), OriginalDocument: original,
		Changes: changes, Document: o.GetDocument(), Reason: o.GetReason(),
	})
}

func dayChange(name string, before, after tx.Day) tx.ValueChange {
	text := func(day tx.Day) string {
		if day == 0 {
			return ""
		}
		return day.String()
	}
	return correction.Text(name, text(before), text(after))
}
