// Package remedy tells users of the commands and the desk what to do about a rejection.
package remedy

import (
	"strconv"
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/refusal"
	"carbonledger/tx"
)

// openLimits says, for each limit of open things, how a party gets below it.
var openLimits = map[string]bilingual.Text{
	"open.orders":       {ZH: "请撤销一笔未成交的申报", EN: "withdraw an open order"},
	"open.offers":       {ZH: "请撤销一笔未成交的大宗报价", EN: "withdraw an open offer"},
	"open.sessions":     {ZH: "请撤回一项申请或等待其排期", EN: "withdraw an application, wait until one is scheduled"},
	"open.prepared":     {ZH: "请复核或撤回一笔待复核的账本交易", EN: "approve or withdraw a prepared transaction"},
	"open.applications": {ZH: "请等待已提交的申请办结", EN: "wait until one of your applications is decided"},
	"open.pledges":      {ZH: "请先解除一笔质押", EN: "have a pledge released"},
	"open.freezes":      {ZH: "请全部解除一笔不再需要的冻结", EN: "fully lift a freeze that is no longer needed"},
	"open.enforcements": {ZH: "请先办结一项执法决定", EN: "close an enforcement decision"},
	"open.findings":     {ZH: "请先办结一个问题", EN: "have a finding closed"},
	"open.tables":       {ZH: "请等待已编制的分配表发放", EN: "wait until one of your allocation tables is issued"},
	"open.projects":     {ZH: "请撤回一个项目或等待其登记", EN: "withdraw a project, wait until one is registered"},
	"open.reports":      {ZH: "请撤回一份监测报告或等待其登记", EN: "withdraw a monitoring report, wait until one is registered"},
	"open.comments":     {ZH: "请等待公示期结束", EN: "wait until a comment period ends"},
	"open.projects.yearly": {ZH: "已撤回的项目也计入，请等到下一年",
		EN: "withdrawn projects count too: wait until next year"},
	"open.cancellations.yearly": {ZH: "请等到下一年", EN: "wait until next year"},
}

var applicationsWait = bilingual.Text{ZH: "尚有清缴或抵销申请待审核，请先由省级主管部门办结",
	EN: `applications wait for their province's decision: "query applications --state submitted" lists them`}

// bySubject has remedies for a reason whose subject contains a text. The first match counts.
var bySubject = []struct {
	reason                    tx.Reason
	subject, chinese, english string
}{
	{tx.MissingSecondPerson, "key limit: a signer of ", "须由该交易方另一名有复核权限的人员会签",
		`a second person of that trader must sign, with "order cosign" for an order file`},
	{tx.MissingSecondPerson, "key limit: ", "已超出您的限额，须由另一名有复核权限的同事签署",
		"this is beyond your limits, so a colleague with the right to approve must sign too"},
	{tx.InsufficientHolding, "CCER.", "已锁定、质押、冻结或尚未交收的数量不计入",
		"tonnes that are locked in orders, pledged, frozen or not yet delivered do not count"},
	{tx.NotThroughProvince, "", "请先发放至省级账户（--to PROVINCE，单笔发放另加--beneficiary COMPANY），" +
		"再释放给单位（transfer-by-law --kind release）",
		`issue them with --to PROVINCE (with --tonnes, add --beneficiary COMPANY), ` +
			`and later use "transfer-by-law --kind release"`},
	{tx.BadProof, "", "持有证明只对一个网络和一个参与方有效，请密钥持有人重新生成（keys prove）",
		`a proof holds for one network and one party: have the key's holder run "keys prove" with that --genesis and --party`},
	{tx.DutyFirst, " of ", "该单位足额清缴后方可办理；代持的配额请以强制履约从省级账户清缴",
		`the obligation must be covered first; "force-surrender" covers it with what the province holds`},
	{tx.OpenBusiness, "submitted ", applicationsWait.ZH, applicationsWait.EN},
	{tx.OpenBusiness, "enrolment ", "请先办结该年度的核查与分配；如终止名录登记，还须收回其预分配配额",
		`finish that data year ("emission status" shows the next step), or end the enrolment and take its pre-allocation back`},
	{tx.OpenBusiness, "running year ", "请先关闭该年度的问题，并将其设施划转给承继单位；未申报设施的，请移出名录",
		`close its findings and pass its facilities on with "emission transfer-facility"; end the enrolment only if it has none`},
	{tx.OpenBusiness, "filed months ", "请恢复名录登记后办结该年度或划转其设施，或以排放量更正登记核查结果及应清缴量",
		`nobody owes for them yet: restore the enrolment, and finish the year or use "emission transfer-facility"; ` +
			`or record a result and its obligation with "obligation correct"`},
	{tx.OpenBusiness, "allocation cut ", "请先解除核减，划转设施后再依据同一决定分别对转出、转入单位设置核减",
		"lift the cut, transfer the facility, and then cut the seller and the buyer under the same decision"},
	{tx.OpenBusiness, "deduction ", "请以0吨的核定分配将其转为应退回配额，再予退回",
		`turn it into a receivable with "issue --stage final --tonnes 0 --reason TEXT", and repay that`},
	{tx.NoReport, " has merged", "请将其设施划转给承继单位",
		`pass its facilities to the successor with "emission transfer-facility"`},
	{tx.BadValue, "new facility ID", "请填写转入单位尚未使用的设施编号", "give the facility another ID with --as"},
	{tx.AlreadyVerified, "still count the facility", "请先恢复其名录登记，或将其排放量更正为0吨",
		`restore its enrolment first, or correct its result to 0 t with "obligation correct"`},
	{tx.OpenBusiness, "pre-allocation ", "请先发放核定配额；没有核查结果的，以0吨的核定分配收回并说明理由",
		`issue each final allocation, or take a pre-allocation back with "issue --stage final --tonnes 0 --reason TEXT"`},
	{tx.OpenBusiness, "unfinished correction of ", "请再次提交项目更正，只填写文号和理由",
		`continue it with "ccer correct-project", giving only --document and --reason`},
	{tx.OpenBusiness, "CCER projects of ", "请先注销项目，或变更项目业主（协议版本3起）",
		`end them, or from protocol version 3 on use "ccer transfer-project"`},
	{tx.ProjectExists, "", "协议版本3起，该项目可以变更业主、恢复或更正设施编号",
		`from protocol version 3 on, see "ccer transfer-project", "ccer reopen" and "ccer correct-project" for that project`},
	{tx.ImpossibleValue, "", "请核对数值、单位和核算期；项目规模有误的请更正项目",
		`check the value, its unit and the period; if the design's size is wrong, use "ccer correct-project --fact"`},
	{tx.ValueMissing, "the design must state ", "请更正项目，补充该项事实",
		`add it with "ccer correct-project --fact NAME=VALUE"`},
	{tx.PeriodGap, "", "请先公示并登记该时段的报告，有损失的也须报告",
		"publish a report for these days, even if it shows a loss, and have it registered first"},
	{tx.WrongGrid, "", "请填写或更正为该省的电网；确属其他电网的，由生态环境部设置参数",
		`name that grid, with "ccer correct-project" once published; the ministry can allow another with the parameter ccer.grid.REGION`},
	{tx.FindingNotAccepted, "", "请逐项核实，退回报告或填写认可的疑点名称",
		`examine each ("ccer show --report" explains those of an open report), then return the report or name them with --accept`},
	{tx.BadMethodology, "a unit and a range", "请在方法学文件中为每个数值填写unit、min和max",
		`give each number "unit", "min" and "max" in the file: see docs/reference/methodologies.md`},
	{tx.ProjectEnded, "", "未登记的项目请重新公示；已登记的可以恢复（协议版本3起）",
		`publish it again if it was never registered; otherwise use "ccer reopen", from protocol version 3 on`},
	{tx.TonnesDiffer, "unpaid compensation", "请填写新业主承接的待补偿数量",
		"name the debt that the new owner takes over, with --owed"},
	{tx.OpenBusiness, "at region ", "请先将省级账户代持的配额划转给该单位",
		`first release what the province holds for the company, with "transfer-by-law --kind release"`},
	{tx.ObligationCovered, "", "请先办结待审核的清缴申请；已清缴的部分须通过更正排放量退回（协议版本3起）",
		`decide waiting applications first; from protocol version 3 on, "obligation correct" or "emission confirm" returns a surplus`},
	{tx.YearClosed, "", "已关闭年度的排放量仍可更正（协议版本3起）",
		`from protocol version 3 on, "obligation correct" or "emission confirm" corrects the emissions of a closed year`},
	{tx.ReportFiled, "", "请审核部门先提出问题，再更正设施（协议版本3起）或月度数据",
		`ask a reviewer for a finding ("emission finding raise"); then file the month with --finding, ` +
			"or from protocol version 3 on change the facilities"},
	{tx.SectorOnlyReports, "", "须先由生态环境部设置该行业的参数allocation.pre或allocation.final",
		`the ministry first sets allocation.pre.SECTOR or allocation.final.SECTOR, with "parameter set"`},
	{tx.NoEdition, "with the forms of", "须先由生态环境部发布含该行业表单的版本；在此之前可由核查机构直接登记排放量",
		`the ministry first publishes an edition with them; a company that is not enrolled gets its result with "verification record"`},
	{tx.NoEdition, "", "须先由生态环境部发布该年度的核算规则", `the ministry first runs "emission edition publish" for that year`},
	{tx.BalanceFixed, "", "协议版本3起，生态环境部可以更正行业平衡值",
		`from protocol version 3 on, the ministry replaces it with "emission correct-balance"`},
	{tx.ResultMissing, "fixed balance point", "请先确定行业平衡值", `fix it first, with "emission fix-balance"`},
	{tx.NoReport, "facilities changed",
		"单位须补齐月度存证并重新提交报告；拒不提交的，省级主管部门可移出名录后更正排放量",
		`the company files what "emission status" shows; if it refuses, the province ends the enrolment and uses "obligation correct"`},
	{tx.BadValue, "change the months that are due", "请审核部门提出问题，由单位更正设施日期",
		`ask a reviewer for a finding, so that the company corrects the dates with "emission file facilities"`},
	{tx.AlreadyVerified, "", "如需更正：名录内单位由省级主管部门重新委托核查，其他单位更正经核查的排放量",
		`to correct the result, the province uses "emission commission", or "obligation correct" if the company is not enrolled`},
	{tx.NotReschedulable, "", "尚未开始的场次请通过变更改期",
		`move one that has not begun with "bidding amend" or "auction amend"`},
	{tx.NotAmendable, " is announced", "可由交易机构取消该场次", `the exchange can cancel it, with "bidding cancel"`},
	{tx.NotAmendable, " was not held", "请先重新排期，或取消该场次", "reschedule it first, or cancel it"},
	{tx.NotAmendable, " has no slot", "请先排期", `give it one with "bidding schedule"`},
	{tx.NotAmendable, " has begun", "如须停止，请由交易机构暂停该品种交易至场次结束",
		"to stop it, have the exchange suspend the instrument until the session is over"},
	{tx.NotAmendable, " is over", "请以新的名称重新申请或公告", "apply for or announce another, under a new name"},
	{tx.NotAmendable, " is open for trading", "首笔成交前，交易机构可通过参数price.reference设置参考价",
		"until its first trade, the exchange can set the parameter price.reference.INSTRUMENT"},
	{tx.NoticeTooShort, "", "请同时推迟时段，或取消该场次", "give a later slot too, or cancel it"},
	{tx.ApplicationLapsed, "", "此后的场次须由出售方重新申请", "for a later session the seller applies again"},
	{tx.NotYetTraded, " is scheduled", "请先改期或取消该场次", "move or cancel that session first"},
	{tx.NotYetTraded, "", "请选择更晚的日期", "choose a later day"},
	{tx.UnknownPayment, "", "请核对账户、出入金方向和回执上的业务流水号（经复核的以最后一次复核为准）",
		"check the account, --withdrawal, and the reference on the receipt (of the last approval, if it was prepared)"},
	{tx.PaymentDiffers, "", "请核对是否已经更正", "check whether it was corrected already"},
	{tx.InsufficientMoney, "to take back", "请先由交易机构撤销其买入申报，或将不足部分记为待追回",
		"have the exchange remove its buy orders, or leave the rest outstanding with --partial"},
	{tx.AlreadyVerified, "corrected by document", "须由省级主管部门与核查机构共同再次更正",
		`the province and a verification body change it together, with "obligation correct"`},
	{tx.SurrenderOverDue, "", "补缴量须在其记入的年度清缴",
		`a supplement is surrendered for the year that "query supplements" shows`},
	{tx.OverVintageCap, "", "请核对数量；数量无误的，待生态环境部提高该年度配额总量、缩减或取消尚未开始的拍卖后重新签署",
		"if the tonnes are right, sign again once the ministry has raised that vintage's cap, or reduced or cancelled a coming auction"},
	{tx.TableDiffers, "", "请由单位所在省份重新编制分配表", "have the company's province draw up the table again"},
	{tx.UnknownFinding, "", "请核对编号；被合并单位的问题须注明该单位", "check the number, and name a merged company as the origin"},
	{tx.OperationNotInVersion, "", "整笔账本交易均未生效，请去掉该操作后重新提交",
		"nothing in this transaction took effect: send the rest again without that operation"},
}

// For returns the remedy for a rejection as a clause in both languages, or empty strings if it knows none.
func For(no *tx.Rejection) (chinese, english string) {
	no, _ = refusal.Inner(no)
	for _, r := range bySubject {
		if no.Reason == r.reason && strings.Contains(no.Subject, r.subject) {
			return r.chinese, r.english
		}
	}
	if _, err := strconv.Atoi(no.Subject); no.Reason == tx.OpenBusiness && err == nil { // the year that was to be closed
		return applicationsWait.ZH, applicationsWait.EN
	}
	if no.Reason == tx.UnknownParameter {
		return forParameter(no.Subject)
	}
	if no.Reason == tx.BadParameterValue {
		return forValue(no.Subject)
	}
	text, ok := openLimits[no.Subject]
	if !ok || no.Reason != tx.TooMany {
		return "", ""
	}
	return text.ZH + "，或向生态环境部申请提高上限", text.EN + ", or ask the ministry to raise the limit"
}
