package ccer

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

// firstCreditedYear is the earliest year in which a CCER project can have begun.
const firstCreditedYear = 2012

var factsLabel, megawattHours = text("项目参数", "Project facts"), text("兆瓦时", "MWh")

// withDesign adds the fields that a new design and its correction share.
func withDesign(fields core.Fields) core.Fields {
	maps.Copy(fields, core.Fields{
		"Facility": {Label: text("建设批复文号", "Number of the construction approval"), Is: form.NewName,
			Hint: text("如“苏发改〔2019〕114号”。同一设施只能有一个项目。", "A facility can have only one project.")},
		"Region":         {Label: text("项目所在省份的主管部门", "Province of the facility")},
		"CreditingFrom":  {Label: text("计入期首日", "Credited from")},
		"CreditingUntil": {Label: text("计入期末日", "Credited until")},
		"Facts":          {Label: factsLabel},
	})
	return fields
}

func actions() []*core.Action {
	projectName := core.Field{Label: text("项目名称", "Name of the project")}
	grid := core.Field{Label: text("区域电网", "Regional grid"),
		Hint: text("仅列出已发布排放因子的电网。", "Only grids with published factors are listed.")}
	document := core.Field{Label: text("文号", "Document")}
	accepted := core.Field{Label: text("认可的疑点", "Findings accepted")}
	anyBatch := core.Field{Choices: domain.CCERBatchOptions}
	retiredBatch := core.Field{Label: text("注销的减排量", "Credits to retire")}
	purpose := core.Field{Label: text("用途", "For")}
	return []*core.Action{
		{Op: new(tx.RegisterReduction), Heading: domain.UnderCCER, Verb: text("登记减排量", "register CCER"),
			Fields: core.Fields{"Batch": {Is: form.NewName}, "Project": {Is: form.NewName}}},
		{Op: new(tx.TradeCCER), Heading: domain.UnderCCER, Verb: text("登记CCER成交", "record the CCER trade"),
			Says:   text("登记{Seller}以每吨{Price}向{Buyer}转让{Batch} {Tonnes}", ""),
			Fields: core.Fields{"Batch": anyBatch}},
		{Op: new(tx.CancelCCER), Heading: domain.UnderCCER, OfferedOn: "ccer",
			Distinction: text("以本单位名义注销减排量", "Retires credits in your own name"),
			Verb:        text("注销CCER", "retire CCER"),
			Show:        showWith(showRetirement), Read: readWith(readRetirement), Result: retirementResult,
			Fields: core.Fields{"Batch": retiredBatch, "Kind": purpose, "Cancellation": {Is: form.Unique}}},
		{Op: new(tx.SetGridFactor), Heading: domain.UnderCCER, Verb: text("发布电网排放因子", "publish the grid factors"),
			Fields: core.Fields{"Grid": {Choices: allGrids}, "Year": {Choices: domain.YearChoices(firstCreditedYear)}}},
		{Op: new(tx.ApproveBody), Heading: domain.UnderCCER, Verb: text("批准审定与核查机构", "approve the body"),
			Shortcut: tx.MarketRegulator, FromAccount: core.AccountLink{Order: 170, Field: "Body", Accounts: domain.AnyBody},
			Fields: core.Fields{"Body": {Choices: openBodies}, "Field": {Choices: fieldOptions}}},
		{Op: new(tx.WithdrawBody), Heading: domain.UnderCCER, Verb: text("撤销机构批准", "withdraw the body's approval"),
			Shortcut: tx.MarketRegulator, FromAccount: core.AccountLink{Order: 180, Field: "Body", Accounts: domain.AnyBody},
			Fields: core.Fields{
				"Body":  {Choices: approvedBodies},
				"Field": {Choices: fieldOptions, Empty: text("全部领域", "All fields")},
			}},
		{Op: new(tx.PublishReport), Heading: domain.UnderCCER, OfferedOn: "ccer",
			Verb: text("公示减排量", "publish the monitoring report"),
			Says: text("公示{Project}自{From}至{Until}的减排量", "{verb} of {Project} for {From} to {Until}"),
			Show: showChosen(amongProjects, showReport), Read: readChosen(readReport), Result: reportResult,
			Fields: core.Fields{
				"From":  {Label: text("核算期首日", "First day")},
				"Until": {Label: text("核算期末日", "Last day")},
				"Body": {Label: text("核查机构", "Verifying body"),
					Hint: text("审定本项目的机构不能核查其减排量。", "The body that validated the project cannot verify it.")},
				"Tonnes":       {Is: form.UnsetAtZero},
				"ReportSha256": {Label: text("减排量核算报告", "Monitoring report")},
			}},
		{Op: new(tx.CommentFile), Heading: domain.UnderCCER, OfferedOn: "ccer",
			Verb: text("提交公示意见", "comment on the submission"),
			Show: showChosen(among(filesOpenToComment), showFile), Read: readWith(readGenerated), Result: fileResult,
			Fields: core.Fields{"CommentSha256": {Label: text("意见文件", "Comment")}}},
		{Op: new(tx.AnswerComment), Heading: domain.UnderCCER, OfferedOn: "ccer", Verb: text("答复公示意见", "answer the comment"),
			Show: showChosen(among(ownFiles), showAnswer), Read: readWith(readGenerated), Result: fileResult,
			Fields: core.Fields{
				"Comment":      {Label: text("所答复的意见", "Comment to answer"), Is: form.Subject},
				"AnswerSha256": {Label: text("答复文件", "Answer")},
			}},
		{Op: new(tx.AttestFile), Heading: domain.UnderCCER, OfferedOn: "ccer", Decision: "Negative",
			RestsOnFiles: true,
			Says:         text("对{Project}{verb}", "{verb} on {Project}"),
			Show:         showChosen(among(ownFiles), showOpinion), Read: readChosen(readOpinion), Result: fileResult,
			Fields: core.Fields{
				"Facts":  {Label: factsLabel},
				"Report": {Is: form.MayBeEmpty},
				"Negative": {Label: domain.DecisionLabel, Yes: text("出具否定意见", "Give a negative opinion"),
					No: text("出具肯定意见", "Give a positive opinion")},
				"Tonnes":        {Is: form.UnsetAtZero},
				"OpinionSha256": {Label: text("审定或核查报告", "Validation or verification report")},
				"OwnerDays":     {Unit: text("天", "days"), Is: form.MayBeEmpty | form.UnsetAtZero | form.Rare},
			}},
		{Op: new(tx.ApplyFile), Heading: domain.UnderCCER, OfferedOn: "ccer", Verb: text("申请登记", "apply for registration"),
			RestsOnFiles: true,
			Says:         text("申请登记{Project}[的第{Report}期减排量]", "apply to register [report {Report} of ]{Project}"),
			Show:         showChosen(among(ownFiles), showFile), Read: readWith(readGenerated), Result: fileResult},
		{Op: new(tx.ReviewFile), Heading: domain.UnderCCER, OfferedOn: "ccer", Decision: "Returned",
			RestsOnFiles: true,
			Show:         showChosen(among(ownFiles), showReview), Read: readChosen(readReview), Result: fileResult,
			Fields: core.Fields{
				"Review": {Is: form.Subject},
				"Returned": {Label: domain.DecisionLabel, Yes: text("退回项目文件", "Return the file"),
					No: text("通过登记审核", "Pass the review")},
				"Tonnes": {Is: form.UnsetAtZero},
				"Document": {Label: text("审核记录编号", "Number of the review record"),
					Hint: text("三级审核须由不同人员办理。", "Each review is by another person.")},
				"Accept": accepted,
			}},
		{Op: new(tx.WithdrawFile), Heading: domain.UnderCCER, OfferedOn: "ccer",
			Verb: text("撤回项目文件", "withdraw the submission"),
			Show: showChosen(among(ownFiles), showFile), Read: readWith(readGenerated), Result: fileResult},
		{Op: new(tx.EndProject), Heading: domain.UnderCCER, OfferedOn: "ccer",
			Distinction: text("终止项目本身，而非注销减排量", "Ends the project, and retires no credits"),
			Verb:        text("注销项目", "end the project"),
			Show:        showChosen(amongProjects, showEnd), Read: readWith(readGenerated), Result: projectResult},
		{Op: new(tx.ReportCertificates), Heading: domain.UnderCCER, OfferedOn: "ccer",
			Verb: text("报送绿证数据", "report green certificates"),
			Sheet: &core.Sheet{Kind: bulk.Certificates, Hint: text(
				"每个项目每月一行：“项目编号”“月份”“报文编号”“已售”“冻结”“已注销”（MWh）。",
				"One row for each project and month: project, month, message, and the MWh sold, frozen and cancelled.")},
			Shortcut: tx.CertificateCentre,
			Show:     showChosen(amongProjects, showMonth), Read: readWith(readGenerated), Result: projectResult,
			Fields: core.Fields{
				"Message":      {Label: text("报文编号", "Message number")},
				"SoldMwh":      {Label: text("已售绿证电量", "Sold"), Unit: megawattHours},
				"FrozenMwh":    {Label: text("已冻结绿证电量", "Frozen"), Unit: megawattHours},
				"CancelledMwh": {Label: text("冻结后已注销电量", "Cancelled of those frozen"), Unit: megawattHours},
			}},
		{Op: new(tx.RecordCCERTrade), Heading: domain.UnderCCER, Verb: text("登记CCER成交", "record the CCER trade"),
			Says:     text("登记{Seller}以每吨{Price}向{Buyer}转让{Batch} {Tonnes}", ""),
			Shortcut: tx.CCERExchange, Fields: core.Fields{"Batch": anyBatch, "Method": {Choices: methodOptions}}},
		{Op: new(tx.SetCCERPrice), Heading: domain.UnderCCER, Verb: text("确定首日基准价", "set the first base price"),
			Shortcut: tx.CCERExchange, Result: priceResult, Fields: core.Fields{"Batch": anyBatch}},
		{Op: new(tx.RetireCCER), Heading: domain.UnderCCER, OfferedOn: "ccer",
			Distinction: text("可为他人注销，也用于补偿", "Also for a beneficiary, or as compensation"),
			Verb:        text("注销CCER", "retire CCER"),
			Says:        text("注销{Batch} {Tonnes}，用于{Kind}", "retire {Tonnes} of {Batch} for {Kind}"),
			Show:        showWith(showRetirement), Read: readWith(readRetirement), Result: retirementResult,
			Fields: core.Fields{
				"Batch": retiredBatch, "Kind": purpose, "Cancellation": {Is: form.Unique},
				"Beneficiary": {Label: text("受益人", "Beneficiary"), Is: form.NotAccount, Empty: text("本单位", "The holder"),
					Hint: text("载于注销证明。留空则为本单位。", "Printed on the certificate. Leave it empty for yourself.")},
				"Purpose": {Label: text("用途说明（公开）", "Description (published)"),
					Hint: text("如活动名称，或所抵销排放的年度。", "Such as the event, or the year whose emissions are offset.")},
				"Country": {Hint: text("仅转往境外时填写：两位国家代码，如SG。",
					"Only for use abroad: a two-letter code, such as SG.")},
			}},
		{Op: new(tx.RevokeProject), Heading: domain.UnderCCER, OfferedOn: "ccer", Verb: text("撤销项目登记", "revoke the project"),
			Show: showChosen(amongProjects, showRevocation), Read: readWith(readGenerated), Result: projectResult},
		{Op: new(tx.OrderCompensation), Heading: domain.UnderCCER, Verb: text("责令等量注销", "order compensation"),
			Show: showCompensation(showOrder), Read: readWith(readCompensation), Result: projectResult,
			Fields: core.Fields{"Batch": anyBatch}},
		{Op: new(tx.ForceCompensation), Heading: domain.UnderCCER, Verb: text("强制注销", "force the compensation"),
			Show: showWith(showForce), Read: readWith(readForce), Outcome: forcedOutcome},
		{Op: new(tx.PublishProject), Heading: domain.UnderCCER, OfferedOn: "ccer", Verb: text("公示项目", "publish the project"),
			Concerns: domain.ConcernsSender,
			Show:     showWith(showDesign), Read: readWith(readDesign), Result: designResult,
			Fields: withDesign(core.Fields{
				"PublishProject.Name": projectName,
				"Methodology":         {Is: form.Narrowing},
				"Grid":                {Label: grid.Label, Hint: grid.Hint, Is: form.MayBeEmpty},
				"Body": {Label: text("审定机构", "Validating body"),
					Hint: text("仅列出获准在此领域从业的机构。", "Only bodies approved for this field are listed.")},
				"UnderAllowances": {Label: text("该减排是否属于法定义务，或已纳入配额管理？",
					"Does a law demand the reduction, or do allowances cover it?")},
				"DesignSha256": {Label: text("项目设计文件", "Design document")},
			})},
		{Op: new(tx.TransferProject), Heading: domain.UnderCCER, OfferedOn: "ccer",
			Verb: text("变更项目业主", "transfer the project"),
			Show: showChosen(amongProjects, showTransfer), Read: readWith(readGenerated), Result: projectResult,
			Fields: core.Fields{"Document": document}},
		{Op: new(tx.CorrectProject), Heading: domain.UnderCCER, OfferedOn: "ccer",
			Verb:         text("更正项目数据", "correct the project"),
			RestsOnFiles: true,
			Show:         showChosen(amongProjects, showCorrection), Read: readChosen(readCorrection), Result: projectResult,
			Fields: withDesign(core.Fields{
				"CorrectProject.Name": projectName, "Grid": grid, "Document": document, "Accept": accepted,
				"Report": {Label: text("报告期次", "Report"), Is: form.UnsetAtZero},
				"Tonnes": {Is: form.UnsetAtZero}, "Refresh": {Is: form.Checkbox},
			})},
		{Op: new(tx.ReopenProject), Heading: domain.UnderCCER, OfferedOn: "ccer", Verb: text("恢复项目", "reopen the project"),
			Show: showChosen(amongProjects, showReopening), Read: readWith(readGenerated), Result: projectResult,
			Fields: core.Fields{"Document": document}},
		{Op: new(tx.CorrectCompensation), Heading: domain.UnderCCER,
			Verb: text("更正等量注销决定", "correct the compensation"),
			Show: showCompensation(showOrderCorrection), Read: readWith(readCompensation), Result: projectResult,
			Fields: core.Fields{"Document": document, "Batch": anyBatch}},
		{Op: new(tx.ReverseCancellation), Heading: domain.UnderOther, Verb: text("撤销CCER注销", "reverse the cancellation"),
			Fields: core.Fields{"Cancellation": {Choices: reversibleOptions}, "Document": document}},
	}
}

func methodOptions(v *core.Visit) []page.Option { return enumOptions(v, tx.Listed, tx.BlockTrade) }

func allGrids(v *core.Visit) []page.Option {
	return gridOptions(v, strings.Fields("north northeast east central northwest south southwest")...)
}

func openBodies(v *core.Visit) []page.Option { return domain.AccountOptions(v, tx.VerificationBody) }

func approvedBodies(v *core.Visit) (all []page.Option) {
	for _, a := range listApprovals(v) {
		if a.Withdrawn == 0 {
			all = core.AppendNew(all, page.Option{Value: a.Body, Label: v.Name(a.Body)})
		}
	}
	return all
}

func enumOptions[T ~int32](v *core.Visit, values ...T) (all []page.Option) {
	for _, value := range values {
		all = append(all, page.Option{Value: fmt.Sprint(int32(value)), Label: v.Label(value)})
	}
	return all
}

// gridOptions lists the given grids, and those that have factors.
func gridOptions(v *core.Visit, grids ...string) (all []page.Option) {
	for _, f := range listGridFactors(v) {
		grids = core.AppendNew(grids, f.Grid)
	}
	for _, grid := range grids {
		all = append(all, page.Option{Value: grid, Label: signed.GridLabel(v.Language, grid)})
	}
	return all
}

func fieldName(v *core.Visit, field string) string {
	return strings.TrimSpace(field + " " + signed.Fields[field].In(v.Language))
}

func fieldOptions(v *core.Visit) (all []page.Option) {
	fields := slices.Sorted(maps.Keys(signed.Fields))
	for _, m := range domain.CCERMethodologies(v, 0) {
		fields = core.AppendNew(fields, m.Terms.Field)
	}
	for _, a := range listApprovals(v) {
		fields = core.AppendNew(fields, a.Field)
	}
	for _, field := range fields {
		all = append(all, page.Option{Value: field, Label: fieldName(v, field)})
	}
	return all
}
