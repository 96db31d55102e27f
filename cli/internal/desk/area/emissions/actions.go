package emissions

import (
	"cmp"
	"fmt"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

// yearActions advance one company's data year. Their receipts report on its progress.
var yearActions = []*core.Action{
	{Op: new(tx.SetEnrolment), Heading: domain.UnderEmissions, OfferedOn: "emissions", Decision: "Ended",
		Sheet: &core.Sheet{Kind: bulk.Enrolments, Hint: text(
			"每个单位一行：“账户”或“统一社会信用代码”，可另填“市级主管部门”的账户。",
			"One row for each company, with the columns entity or uscc, and optionally city (an account ID).")},
		Says: text("将{Entity}{Ended?移出|列入}{Year}年度名录", "{Ended?end the enrolment of|enrol} {Entity} for {Year}"),
		Fields: core.Fields{
			"Entity": {Hint: text(
				"列入名录后，该单位的月度数据将以明文永久保存在所有验证节点上，节点运营方可以读取。",
				"An enrolled company's monthly values are stored permanently and unencrypted on every validator, "+
					"whose operators can read them.")},
			"City": {Is: form.Account | form.MayBeEmpty, Accounts: ownCities,
				Empty: text("无，由省级主管部门初审", "None: the province reviews first")},
			"Ended": {Label: domain.DecisionLabel, Yes: text("移出名录", "End the enrolment"),
				No: text("列入名录", "Enrol the company")},
		}},
	{Op: new(tx.SetFacility), Heading: domain.UnderEmissions, Verb: text("申报生产设施", "declare the facility"),
		Screen: "emissions/file/facilities"},
	{Op: new(tx.RemoveFacility), Heading: domain.UnderEmissions, Verb: text("撤销生产设施", "remove the facility"),
		Fields: core.Fields{"Facility": {Choices: facilityChoices}}},
	{Op: new(tx.FilePlan), Heading: domain.UnderEmissions,
		Verb: text("提交数据质量控制方案", "file the quality-control plan"), Screen: "emissions/file/plan",
		Fields: core.Fields{
			"Items":  {Label: text("参数方案", "Parameters of the plan")},
			"File":   {Label: text("方案文件", "The plan's document")},
			"Reason": {Label: text("修订理由", "Reason")},
		}},
	{Op: new(tx.FileEvidence), Heading: domain.UnderEmissions, Verb: text("提交月度存证", "file monthly evidence"),
		Says:   text("提交设施{Facility} {Year}年{Month}月的存证", "file the {Year} evidence of {Facility} for {Month}"),
		Screen: "emissions/file/evidence", FoldLists: true,
		Fields: core.Fields{
			"Readings": {Label: text("存证数据", "Filed values")},
			"Field":    {Label: text("参数", "Parameter")},
			"Facts":    {Label: text("获取方式", "How it was found")},
			"Finding":  {Label: text("以此次修改答复的问题", "Finding that this change answers"), Is: form.UnsetAtZero},
		}},
	{Op: new(tx.RaiseFinding), Heading: domain.UnderEmissions, OfferedOn: "emissions", Verb: text("提出问题", "raise the finding"),
		Fields: core.Fields{
			"Facility": {Is: form.MayBeEmpty, Choices: facilityChoices},
			"Month":    {Is: form.MayBeEmpty | form.UnsetAtZero, Choices: monthChoices},
		}},
	{Op: new(tx.AnswerFinding), Heading: domain.UnderEmissions, OfferedOn: "emissions",
		Verb: text("答复问题", "answer the finding"), Show: showAnswer,
		Next:   text("由主管部门审阅答复并关闭问题。", "The reviewer reads the answer and closes the finding."),
		Fields: core.Fields{"Finding": {Choices: findingChoices}, "Text": {Is: form.MayBeEmpty}}},
	{Op: new(tx.CloseFinding), Heading: domain.UnderEmissions, OfferedOn: "emissions", Verb: text("关闭问题", "close the finding"),
		RestsOnFiles: true,
		NextScreens:  []string{"findings"},
		Fields:       core.Fields{"Finding": {Choices: findingChoices}, "Text": {Label: text("处理结论", "Conclusion")}}},
	{Op: new(tx.FileReport), Heading: domain.UnderEmissions, Verb: text("提交年度排放报告", "file the annual report"),
		RestsOnFiles: true,
		Screen:       "emissions/file/report",
		Fields: core.Fields{
			"File":        {Label: text("年度排放报告文件", "The report's document")},
			"Writer":      {Label: text("编制机构", "Written by"), Choices: domain.BodyChoices},
			"Explanation": {Is: form.MayBeEmpty},
			"Declared":    {Label: text("本单位声明：报告真实、完整。", "We declare that the report is true and complete.")},
		}},
	{Op: new(tx.CommissionBody), Heading: domain.UnderEmissions, OfferedOn: "emissions",
		Sheet: &core.Sheet{Kind: bulk.Commissions, Hint: text(
			"每个单位一行：“账户”或“统一社会信用代码”，以及“核查机构”的账户。",
			"One row for each company, with the columns entity or uscc, and body (an account ID).")},
		Verb: text("委托核查机构", "commission the verification body"), Fields: core.Fields{"Body": {Label: text("核查机构", "Body")}}},
	{Op: new(tx.SubmitVerification), Heading: domain.UnderEmissions, OfferedOn: "emissions",
		RestsOnFiles: true, Shortcut: tx.VerificationBody,
		Verb: text("提交核查结论", "submit the verification"), Show: showVerification, Read: readVerification, FoldLists: true,
		Fields: core.Fields{
			"Corrections": {Label: text("更正", "Corrections")},
			"Month":       {Empty: text("全年", "Whole year")},
			"Field":       {Label: text("参数", "Parameter")},
			"Value":       {Empty: text("删除此数值", "Remove the value")},
			"Reason":      {Label: text("更正理由", "Reason")},
			"File":        {Label: text("核查报告", "Verification report")},
		}},
	{Op: new(tx.ConfirmVerification), Heading: domain.UnderEmissions, OfferedOn: "emissions",
		RestsOnFiles: true,
		Sheet: &core.Sheet{Kind: bulk.Confirmations, Hint: text(
			"每个单位一行：“账户”或“统一社会信用代码”，以及“核查排放量”（吨）。",
			"One row for each company, with the columns entity or uscc, and verified (tonnes).")},
		Says: text("确认{Entity} {Year}年度的排放量{Tonnes}", "confirm that {Entity} emitted {Tonnes} in {Year}"),
		Verb: text("确认核查结果", "confirm verified emissions"),
		Meaning: text("核查结果将生效并公开，据以确定应清缴量。",
			"The result becomes binding and public, and sets the obligation.")},
	{Op: new(tx.FileObjection), Heading: domain.UnderEmissions, OfferedOn: "emissions",
		Verb: text("申请复核核查结果", "object to the verified result")},
	{Op: new(tx.DecideObjection), Heading: domain.UnderEmissions, OfferedOn: "emissions", Decision: "Upheld",
		RestsOnFiles: true,
		Fields: core.Fields{
			"Upheld": {Label: domain.DecisionLabel, Yes: text("支持复核申请", "Uphold the objection"),
				No: text("驳回复核申请", "Dismiss the objection")},
		}},
}

var onlyUnenrolled = text("仅用于未列入名录的单位；名录内的单位请用“提交核查结论”。",
	"Only for a company that is not enrolled. For an enrolled one, submit the verification.")

var otherActions = []*core.Action{
	{Op: new(tx.RecordVerification), Heading: domain.UnderEmissions,
		Sheet: &core.Sheet{Kind: bulk.Verifications, Path: "emissions/verifications", Hint: text(
			"每个单位一行：“账户”或“统一社会信用代码”、“核查排放量”和“核查报告”（文件名）。",
			"One row for each company, with the columns entity or uscc, tonnes, and report (a file name).")},
		Verb: text("登记核查结果", "record verified emissions"), Distinction: onlyUnenrolled,
		Fields:      core.Fields{"Entity": {Hint: onlyUnenrolled}},
		FromAccount: core.AccountLink{Order: 60, Field: "Entity", Accounts: domain.AnyCompany},
		NextScreens: []string{"emissions"}, Next: text("由省级主管部门核定应清缴量。", "The province sets the obligation.")},
	{Op: new(tx.EvaluateBody), Heading: domain.UnderEmissions,
		Verb:        text("评估技术服务机构", "evaluate the service body"),
		FromAccount: core.AccountLink{Order: 190, Field: "Body", Accounts: domain.AnyBody},
		Fields:      bodyFields},
	{Op: new(tx.BanBody), Heading: domain.UnderEmissions, Verb: text("禁止机构从业", "ban the service body"),
		VerbOf: domain.VerbIf(text("解除从业禁止", "lift the ban"),
			func(op *tx.Operation) bool { return op.GetBanBody().Term == tx.BanLifted }),
		FromAccount: core.AccountLink{Order: 200, Field: "Body", Accounts: domain.AnyBody},
		Fields:      bodyFields},
	{Op: new(tx.VerifyFacility), Heading: domain.UnderEmissions,
		Verb: text("预先计算核查结果", "compute the verification in advance"), Implied: true,
		Fields: core.Fields{
			"Month":  {Empty: text("全年", "Whole year")},
			"Field":  {Label: text("参数", "Parameter")},
			"Value":  {Empty: text("删除此数值", "Remove the value")},
			"Reason": {Label: text("更正理由", "Reason")},
		}},
	{Op: new(tx.TransferFacility), Heading: domain.UnderEmissions, Verb: text("划转生产设施", "transfer the facility"),
		Fields: core.Fields{
			"From":     {Is: form.Narrowing},
			"Facility": {Choices: facilityChoices},
			"Document": {Label: text("文号", "Document")},
		}},
	{Op: new(tx.SummarizeMonth), Heading: domain.UnderOther, Verb: text("汇总月度存证", "summarise the month"),
		Implied: true},
}

// bodyFields identify a service body, which need not have an account.
var bodyFields = core.Fields{
	"Body": {Is: form.NotAccount, Choices: domain.BodyChoices, Other: domain.UnlistedBody},
	"Name": {Is: form.MayBeEmpty, Hint: domain.OnlyWithoutAccount},
}

func ownCities(v *core.Visit, p *tx.Party) bool {
	return p.Role == tx.CityDepartment && p.Region == v.Self.Id
}

// enteredCompanyYear returns the company and year entered so far in a generated form. The company may be empty.
func enteredCompanyYear(v *core.Visit) (company string, year tx.Year) {
	year, _ = parse.Year(v.In.Values.Get("Year"))
	if year == 0 {
		year, _ = chosenDataYear(v)
	}
	entered := parse.Trim(cmp.Or(v.In.Values.Get("Entity"), v.In.Values.Get("Origin"), v.In.Values.Get("From")))
	if entered == "" && v.Is(domain.Companies...) {
		return v.Self.Id, year
	} else if entered == "" || v.Account(entered).Name != "" {
		return entered, year
	}
	named := func(p tx.Party) bool { return p.Id == entered || p.Name == entered || p.USCC == entered }
	return core.Find(v.Parties(), named).Id, year
}

func facilityChoices(v *core.Visit) []page.Option {
	company, year := enteredCompanyYear(v)
	return facilityOptions(v, company, year)
}

func facilityOptions(v *core.Visit, company string, year tx.Year) (all []page.Option) {
	v.Attempt(func() {
		if y := enrolledYear(v, company, year); y != nil {
			for _, f := range y.Facilities {
				all = append(all, page.Option{Value: f.Id, Label: f.Id + v.Aside(v.Term(f.Sector))})
			}
		}
	})
	return all
}

func monthChoices(v *core.Visit) (all []page.Option) {
	for _, month := range everyMonth {
		all = append(all, page.Option{Value: fmt.Sprint(month), Label: v.T("%v月", "Month %v", month)})
	}
	return all
}

func findingChoices(v *core.Visit) (all []page.Option) {
	v.Attempt(func() {
		if company, year := enteredCompanyYear(v); company != "" {
			all = findingOptions(v, listFindings(v, year, company, true))
		}
	})
	return all
}
