package ccer

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/tx"
)

func actions() []*core.Action {
	return []*core.Action{
		{Op: new(tx.RegisterReduction), Heading: domain.UnderCCER, Verb: text("登记减排量", "register CCER"),
			Fields: core.Fields{"Batch": {Is: form.NewName}, "Project": {Is: form.NewName}}},
		{Op: new(tx.TradeCCER), Heading: domain.UnderCCER, Verb: text("登记CCER成交", "record the CCER trade"),
			Fields: core.Fields{"Batch": {Choices: domain.CCERBatchOptions}}},
		{Op: new(tx.CancelCCER), Heading: domain.UnderCCER, Verb: text("注销CCER", "retire CCER"), Result: reportProject,
			Fields: core.Fields{"Cancellation": {Is: form.Unique}}},
		{Op: new(tx.SetGridFactor), Heading: domain.UnderCCER, Verb: text("发布电网排放因子", "publish the grid factors"),
			Fields: core.Fields{
				"Grid": {Choices: gridChoices},
				"Year": {Choices: domain.FormYears(firstCreditedYear)},
			}},
		{Op: new(tx.ApproveBody), Heading: domain.UnderCCER, Verb: text("批准审定与核查机构", "approve the body"),
			Shortcut: tx.MarketRegulator, FromAccount: core.AccountLink{Order: 170, Field: "Body", Accounts: domain.AnyBody},
			Fields: core.Fields{"Body": {Choices: openBodies}, "Field": {Choices: ccerFieldOptions}}},
		{Op: new(tx.WithdrawBody), Heading: domain.UnderCCER, Verb: text("撤销机构批准", "withdraw the body's approval"),
			Shortcut: tx.MarketRegulator, FromAccount: core.AccountLink{Order: 180, Field: "Body", Accounts: domain.AnyBody},
			Fields: core.Fields{
				"Body":  {Choices: approvedBodies},
				"Field": {Choices: ccerFieldOptions, Empty: text("全部领域", "All fields")},
			}},
		{Op: new(tx.PublishReport), Heading: domain.UnderCCER, Verb: text("公示减排量", "publish the monitoring report"),
			Result: reportProject, Fields: core.Fields{"Tonnes": {Is: form.UnsetAtZero}}},
		{Op: new(tx.CommentFile), Heading: domain.UnderCCER, Verb: text("提交公示意见", "comment on the submission"),
			Result: reportProject, Fields: core.Fields{"CommentSha256": {Label: text("意见文件", "Comment")}}},
		{Op: new(tx.AnswerComment), Heading: domain.UnderCCER, Verb: text("答复公示意见", "answer the comment"),
			Result: reportProject,
			Fields: core.Fields{"Comment": {Is: form.Subject}, "AnswerSha256": {Label: text("答复文件", "Answer")}}},
		{Op: new(tx.AttestFile), Heading: domain.UnderCCER, Decision: "Negative", Result: reportProject,
			Fields: core.Fields{
				"Report": {Is: form.MayBeEmpty},
				"Negative": {Label: domain.DecisionLabel, Yes: text("出具否定意见", "Give a negative opinion"),
					No: text("出具肯定意见", "Give a positive opinion")},
				"Tonnes":        {Is: form.UnsetAtZero},
				"OpinionSha256": {Label: text("审定或核查报告", "Validation or verification report")},
				"OwnerDays":     {Is: form.MayBeEmpty | form.UnsetAtZero},
			}},
		{Op: new(tx.ApplyFile), Heading: domain.UnderCCER, Verb: text("申请登记", "apply for registration"), Result: reportProject},
		{Op: new(tx.ReviewFile), Heading: domain.UnderCCER, Decision: "Returned", Result: reportProject,
			Fields: core.Fields{
				"Review": {Is: form.Subject},
				"Returned": {Label: domain.DecisionLabel, Yes: text("退回项目文件", "Return the file"),
					No: text("通过登记审核", "Pass the review")},
				"Tonnes":   {Is: form.UnsetAtZero},
				"Document": {Label: text("审核记录编号", "Number of the review record")},
				"Accept":   {Label: text("认可的疑点", "Findings accepted")},
			}},
		{Op: new(tx.WithdrawFile), Heading: domain.UnderCCER, Verb: text("撤回项目文件", "withdraw the submission"),
			Result: reportProject},
		{Op: new(tx.EndProject), Heading: domain.UnderCCER, Verb: text("注销项目", "end the project"), Result: reportProject},
		{Op: new(tx.ReportCertificates), Heading: domain.UnderCCER, Verb: text("报送绿证数据", "report green certificates"),
			Shortcut: tx.CertificateCentre, Result: reportProject,
			Fields: core.Fields{
				"SoldMwh":   {Label: text("已售绿证电量", "Sold"), Unit: text("兆瓦时", "MWh")},
				"FrozenMwh": {Label: text("已冻结绿证电量", "Frozen"), Unit: text("兆瓦时", "MWh")},
				"CancelledMwh": {Label: text("冻结后已注销电量", "Cancelled of those frozen"),
					Unit: text("兆瓦时", "MWh")},
			}},
		{Op: new(tx.RecordCCERTrade), Heading: domain.UnderCCER, Verb: text("登记CCER成交", "record the CCER trade"),
			Shortcut: tx.CCERExchange,
			Fields:   core.Fields{"Batch": {Choices: domain.CCERBatchOptions}, "Method": {Choices: methodChoices}}},
		{Op: new(tx.SetCCERPrice), Heading: domain.UnderCCER, Verb: text("确定首日基准价", "set the first base price"),
			Shortcut: tx.CCERExchange, Result: reportProject, Fields: core.Fields{"Batch": {Choices: domain.CCERBatchOptions}}},
		{Op: new(tx.RetireCCER), Heading: domain.UnderCCER, Verb: text("注销CCER", "retire CCER"), Result: reportProject,
			Fields: core.Fields{
				"Cancellation": {Is: form.Unique},
				"Beneficiary": {Label: text("受益人", "Beneficiary"), Is: form.NotAccount,
					Empty: text("本单位", "The holder")},
			}},
		{Op: new(tx.RevokeProject), Heading: domain.UnderCCER, Verb: text("撤销项目登记", "revoke the project"),
			Result: reportProject},
		{Op: new(tx.OrderCompensation), Heading: domain.UnderCCER, Verb: text("责令等量注销", "order compensation"),
			Result: reportProject, Fields: core.Fields{"Batch": {Choices: domain.CCERBatchOptions}}},
		{Op: new(tx.ForceCompensation), Heading: domain.UnderCCER, Verb: text("强制注销", "force the compensation")},
		{Op: new(tx.PublishProject), Heading: domain.UnderCCER, Verb: text("公示项目", "publish the project"),
			Concerns: domain.ConcernsSender, Result: reportProject,
			Fields: core.Fields{
				"Methodology":  {Is: form.Narrowing},
				"Facility":     {Is: form.NewName},
				"Grid":         {Is: form.MayBeEmpty},
				"DesignSha256": {Label: text("项目设计文件", "Design document")},
			}},
		{Op: new(tx.TransferProject), Heading: domain.UnderCCER, Verb: text("变更项目业主", "transfer the project"),
			Result: reportProject, Fields: core.Fields{"Document": {Label: text("文号", "Document")}}},
		{Op: new(tx.CorrectProject), Heading: domain.UnderCCER, Verb: text("更正项目数据", "correct the project"),
			Result: reportProject,
			Fields: core.Fields{
				"Facility": {Is: form.NewName},
				"Report":   {Label: text("报告期次", "Report"), Is: form.UnsetAtZero},
				"Tonnes":   {Is: form.UnsetAtZero},
				"Refresh":  {Is: form.Checkbox},
				"Document": {Label: text("文号", "Document")},
				"Accept":   {Label: text("认可的疑点", "Findings accepted")},
			}},
		{Op: new(tx.ReopenProject), Heading: domain.UnderCCER, Verb: text("恢复项目", "reopen the project"), Result: reportProject,
			Fields: core.Fields{"Document": {Label: text("文号", "Document")}}},
		{Op: new(tx.CorrectCompensation), Heading: domain.UnderCCER,
			Verb: text("更正等量注销决定", "correct the compensation"), Result: reportProject,
			Fields: core.Fields{"Document": {Label: text("文号", "Document")}, "Batch": {Choices: domain.CCERBatchOptions}}},
		{Op: new(tx.ReverseCancellation), Heading: domain.UnderOther, Verb: text("撤销CCER注销", "reverse the cancellation"),
			Fields: core.Fields{
				"Cancellation": {Choices: reversibleOptions},
				"Document":     {Label: text("文号", "Document")},
			}},
	}
}

// firstCreditedYear is the earliest year in which a CCER project can have begun.
const firstCreditedYear = 2012
