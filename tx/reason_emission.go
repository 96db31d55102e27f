package tx

import "maps"

// Reasons of emission reporting, verification and allocation.
const (
	TonnesDiffer     Reason = 350
	TooLate          Reason = 351
	BodyBanned       Reason = 352
	FileMissing      Reason = 353
	ReasonMissing    Reason = 354
	NoEdition        Reason = 355
	NotEnrolled      Reason = 356
	EntityEnrolled   Reason = 357
	AlreadyVerified  Reason = 358
	RuleBroken       Reason = 359
	UnknownFacility  Reason = 360
	NoPlan           Reason = 361
	MonthNotOver     Reason = 362
	ReportFiled      Reason = 363
	UnknownFinding   Reason = 364
	FindingClosed    Reason = 365
	FindingOpen      Reason = 366
	MonthMissing     Reason = 367
	BodyWroteReports Reason = 368
	NotCommissioned  Reason = 369
	NoReport         Reason = 370
	ResultMissing    Reason = 371
	NoObjection      Reason = 372
	ObjectionOpen    Reason = 373
	BalanceDiffers   Reason = 374
	BalanceFixed     Reason = 375
	ShareTooHigh     Reason = 376
	TableDiffers     Reason = 377
	UnknownDecision  Reason = 378
)

func init() {
	maps.Copy(reasons, map[Reason][5]string{
		TonnesDiffer:     {"TONNES_DIFFER", "the ledger has computed another amount", "账本计算的数量与此不符", InTonnes, "the ledger has {have}, the transaction {want}"},
		FileMissing:      {"FILE_MISSING", "a file's SHA-256 is missing or incomplete", "缺少文件的SHA-256，或其不完整"},
		NoEdition:        {"NO_EDITION", "the ministry has published no edition for the data year", "生态环境部尚未发布该年度的核算规则版本"},
		NotEnrolled:      {"NOT_ENROLLED", "the firm is not enrolled for the data year", "该单位未列入该年度名录"},
		EntityEnrolled:   {"ENTITY_ENROLLED", "the firm is enrolled, so the ledger computes this amount", "该单位已列入名录，此数量由账本计算"},
		AlreadyVerified:  {"ALREADY_VERIFIED", "the year already has a verified emission or a final allocation", "该年度已有经核查的排放量或核定配额"},
		RuleBroken:       {"RULE_BROKEN", "a validation rule is broken", "未通过校验规则"},
		UnknownFacility:  {"UNKNOWN_FACILITY", "the firm has not declared this facility for the year", "该单位未申报该年度的此设施"},
		NoPlan:           {"NO_PLAN", "the firm has filed no quality-control plan for the year", "该单位尚未提交该年度的数据质量控制方案"},
		MonthNotOver:     {"MONTH_NOT_OVER", "the month has not ended", "该月尚未结束", InDays, "it ends on {want}, and today is {have}"},
		ReportFiled:      {"REPORT_FILED", "the annual report is filed: only the answer to a finding can change a month", "年度报告已提交，仅可通过答复问题更正月度数据"},
		UnknownFinding:   {"UNKNOWN_FINDING", "there is no such finding, or it is about another facility or month", "没有此问题，或其涉及其他设施或月份"},
		FindingClosed:    {"FINDING_CLOSED", "the finding is closed", "该问题已关闭"},
		FindingOpen:      {"FINDING_OPEN", "findings are not closed yet", "尚有未关闭的问题", "", "{have} are open"},
		MonthMissing:     {"MONTH_MISSING", "a month's evidence is not filed", "缺少月度存证"},
		BodyBanned:       {"BODY_BANNED", "the body is banned", "该机构已被禁止从业"},
		BodyWroteReports: {"BODY_WROTE_REPORTS", "the body wrote emission reports in this province and year", "该机构在本省该年度编制过排放报告"},
		NotCommissioned:  {"NOT_COMMISSIONED", "the province has not commissioned this body for the firm and year", "省级主管部门未委托该机构核查该单位该年度"},
		NoReport:         {"NO_REPORT", "the firm has filed no annual report", "该单位尚未提交年度排放报告"},
		ReasonMissing:    {"REASON_MISSING", "a reason or an explanation is missing", "缺少理由或说明"},
		ResultMissing:    {"RESULT_MISSING", "a result that this step needs is missing or out of date", "此步骤所需的结果缺失或已失效"},
		TooLate:          {"TOO_LATE", "the last day for an objection has passed", "申请复核的期限已过", InDays, "the last day was {have}, and today is {want}"},
		NoObjection:      {"NO_OBJECTION", "no objection waits for a decision", "没有待决定的复核申请"},
		ObjectionOpen:    {"OBJECTION_OPEN", "an objection waits for its decision", "复核申请尚待决定"},
		BalanceDiffers:   {"BALANCE_DIFFERS", "the ledger computes another balance point", "账本计算的平衡值与此不符"},
		BalanceFixed:     {"BALANCE_FIXED", "the sector's balance point of the year is fixed", "该行业该年度的平衡值已确定"},
		ShareTooHigh:     {"SHARE_TOO_HIGH", "a province can only lower the share of a pre-allocation", "省级主管部门仅可调低预分配比例"},
		TableDiffers:     {"TABLE_DIFFERS", "no table has this number and hash, or its inputs have changed", "没有此编号及哈希的分配表，或其依据已变更"},
		UnknownDecision:  {"UNKNOWN_DECISION", "there is no such open enforcement decision", "没有此项未结的处理决定"},
	})
}
