package ccer

import (
	"slices"
	"strings"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var regulator = []tx.Role{tx.MarketRegulator}

var bodyRules = []*rule.Rule{
	{
		Operation: "ApproveBody", Chinese: "批准审定与核查机构", English: "approval of a validation and verification body",
		Roles: regulator, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Amend("WithdrawBody").Note("but registered projects and reductions stay", "但已登记的项目和减排量不变"),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "approve {Body} to validate and verify CCER projects of field {Field}, by document {Document}",
		SaysChinese: "依据文件{Document}批准{Body}从事领域{Field}的CCER审定与核查",
		Command: rule.Command{
			Use:     "ccer approve-body {Body} --field {Field|field of methodologies, such as 01} --document {Document|number of the approval}",
			Short:   "Approve a verification body for a field (market regulator, with the ministry)",
			Example: "verifier --field 01 --document A-1 --cosign regulator-2.key --cosign ministry.key --cosign ministry-2.key",
			By:      "regulator", Heading: "Authorities",
		},
		Source:  measures + ", Art. 30",
		Promise: "Approves a verification body for one field, from today on. The ministry also signs.",
		Reasons: []tx.Reason{tx.BadDocument, tx.UnknownCounterparty, tx.BadValue, tx.MissingCosignature, tx.NothingChanged, tx.TooMany},
		Run:     rule.By((*tx.Operation).GetApproveBody, approveBody),
	},
	{
		Operation: "WithdrawBody", Chinese: "撤销机构批准", English: "withdrawal of a body's approval",
		Roles: regulator, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Amend("ApproveBody"),
		Effects:     effect.BanBody,
		Audience:    rule.Everybody,
		Says:        "withdraw the approval of {Body} for {Field?field |all fields}[{Field}], by document {Document}",
		SaysChinese: "依据文件{Document}撤销{Body}在{Field?领域|全部领域}[{Field}]的批准",
		Command: rule.Command{
			Use:     "ccer withdraw-body {Body} [--field {Field|only this field (default: all)}] --document {Document|number of the decision}",
			Short:   "Withdraw a body's approval (market regulator, with the ministry)",
			Example: "verifier --document A-9 --cosign regulator-2.key --cosign ministry.key --cosign ministry-2.key",
			By:      "regulator", Heading: "Authorities",
		},
		Source: measures + ", Art. 44",
		Promise: "Ends a body's approval for one field or all. Its submissions that are not yet registered can go no further. The " +
			"ministry also signs.",
		Reasons: []tx.Reason{tx.BadDocument, tx.MissingCosignature, tx.BodyNotApproved},
		Run:     rule.By((*tx.Operation).GetWithdrawBody, withdrawBody),
	},
}

const maxFields = 64

// approvedFields returns the fields for which a body is approved now.
func approvedFields(x *rule.Tx, body string) (*rule.Cell, []string) {
	c := x.At(rule.KeyOf1(x.Key(), rangeApprovals, body))
	return c, slices.DeleteFunc(strings.Split(string(c.Value), " "), func(field string) bool { return field == "" })
}

func setApprovedFields(x *rule.Tx, c *rule.Cell, fields []string) {
	x.Set(c, []byte(strings.Join(fields, " ")+" "))
}

func approvalAt(x *rule.Tx, body, field string) (*rule.Cell, *tx.BodyApproval) {
	return rule.Read[tx.BodyApproval](x, rule.KeyOf2(x.Key(), rangeApproval, body, field))
}

// checkBody refuses a body on which a design, or a report of that design's project, cannot rely today. The body must be
// open, approved for the field, not banned, and independent.
func checkBody(x *rule.Tx, body string, design *tx.PublishProject, report bool) *tx.Rejection {
	a, _ := x.Account(body)
	if _, fields := approvedFields(x, body); a.Closed || !slices.Contains(fields, termsOf(x, design).Field) {
		return rule.About(tx.BodyNotApproved, body)
	}
	if x.Version >= change.Since && book.Banned(x, body) {
		return rule.About(tx.BodyBanned, body)
	}
	if report && body == design.Body {
		return rule.About(tx.SameBody, body)
	}
	return nil
}

func approveBody(x *rule.Tx, o *tx.ApproveBody) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if a, ok := x.Account(o.Body); !ok || a.Closed || a.Role != tx.VerificationBody {
		return rule.About(tx.UnknownCounterparty, o.Body)
	}
	if !rule.ValidID(o.Field) {
		return rule.About(tx.BadValue, "field")
	}
	if n := x.AgreesByRole(tx.Ministry, "ApproveBody"); n != nil {
		return n
	}
	list, fields := approvedFields(x, o.Body)
	if slices.Contains(fields, o.Field) {
		return rule.About(tx.NothingChanged, o.Body)
	}
	if len(fields) == maxFields {
		return rule.Counted(tx.TooMany, "fields", maxFields, maxFields+1)
	}
	// Past this point the body is approved.
	c, _ := approvalAt(x, o.Body, o.Field)
	x.SetMessage(c, &tx.BodyApproval{Body: o.Body, Field: o.Field, Approved: x.Today(), Document: o.Document})
	setApprovedFields(x, list, append(fields, o.Field))
	return nil
}

func withdrawBody(x *rule.Tx, o *tx.WithdrawBody) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if n := x.AgreesByRole(tx.Ministry, "WithdrawBody"); n != nil {
		return n
	}
	withdrawn := func(field string) bool { return o.Field == "" || field == o.Field }
	list, fields := approvedFields(x, o.Body)
	if !slices.ContainsFunc(fields, withdrawn) {
		return rule.About(tx.BodyNotApproved, o.Body)
	}
	// Past this point the approval ends.
	for _, field := range fields {
		if withdrawn(field) {
			c, a := approvalAt(x, o.Body, field)
			a.Withdrawn, a.Withdrawal = x.Today(), o.Document
			x.SetMessage(c, a)
		}
	}
	setApprovedFields(x, list, slices.DeleteFunc(fields, withdrawn))
	return nil
}
