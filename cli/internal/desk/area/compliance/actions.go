package compliance

import (
	"cmp"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api"
	"carbonledger/tx"
)

var shortfallHint = text(
	"每个单位一行：“账户”或“统一社会信用代码”。可另填“欠缴量”，以便与账本核对。",
	"One row for each company, with the columns entity or uscc. An optional column short is compared with what it owes.")

func actions() []*core.Action {
	return []*core.Action{
		{Op: new(tx.IssueAllowances), Heading: domain.UnderCompliance, Verb: text("发放配额", "issue allowances"),
			Outcome: issueOutcome,
			Sheet: &core.Sheet{Kind: bulk.Issues, Path: "allocation", Hint: text(
				"每个单位一行：“账户”或“统一社会信用代码”，以及“配额量”。已发放的行会自动略过。",
				"One row for each company, with the columns entity or uscc, and tonnes. Rows that are already issued are left out.")},
			Says: text("向{To}分配{Instrument} {Tonnes}[，供{Beneficiary}履约]",
				"allocate {Tonnes} of {Instrument} to {To}[ for {Beneficiary}]"),
			SaysOtherwise: text("从{To}收回[为{Beneficiary}代持的]{Instrument} {-Tonnes}",
				"take back {-Tonnes} of {Instrument} from {To}[, held for {Beneficiary}]"),
			VerbOf: domain.VerbIf(text("收回配额", "take allowances back"),
				func(op *tx.Operation) bool { return op.GetIssueAllowances().Tonnes < 0 }),
			Meaning: text("“核定”阶段的数量为全年核定量：已发放的计入其中，多发的予以收回。",
				"In a final allocation, the quantity is that of the whole year. "+
					"What was issued before counts towards it, and any excess is taken back."),
			MeaningIf: func(op *tx.Operation) bool { return op.GetIssueAllowances().Stage == tx.FinalAllocation },
			Read:      readIssue, Concerns: issueRecipient, NextScreens: []string{"allocation"},
			Fields: core.Fields{
				"To":          {Accounts: domain.AccountsOf(tx.KeyEmittingEntity, tx.RegionDepartment)},
				"TableSha256": {Label: text("配额分配数据表", "Allocation table")},
				"Beneficiary": {Is: form.MayBeEmpty},
			}},
		{Op: new(tx.Surrender), Heading: domain.UnderCompliance, OfferedOn: "surrender",
			Verb: text("申请清缴", "surrender allowances"), Spends: true,
			Ended: applicationEnded, Result: reportApplication},
		{Op: new(tx.Offset), Heading: domain.UnderCompliance, Verb: text("申请CCER抵销", "offset with CCER"),
			Says: text("申请以{Batch}抵销{Year}年度应清缴量{OrRest?至多|}{Tonnes}",
				"apply to offset {OrRest?up to |}{Tonnes} of its {Year} obligation with {Batch}"),
			Ended: applicationEnded, Result: reportApplication, Outcome: offsetOutcome,
			Fields: core.Fields{"Batch": {Choices: offsetChoices}, "OrRest": {Is: form.Checkbox}}},
		{Op: new(tx.SetObligation), Heading: domain.UnderCompliance, Verb: text("核定应清缴量", "set the obligation"),
			RestsOnRecord: "verification",
			Sheet: &core.Sheet{Kind: bulk.Obligations, Path: "allocation/obligations", Hint: text(
				"每个单位一行：“账户”或“统一社会信用代码”，以及“应清缴量”。",
				"One row for each company, with the columns entity or uscc, and tonnes.")},
			FromAccount: core.AccountLink{Order: 70, Field: "Entity", Accounts: domain.AnyCompany},
			NextScreens: []string{"firms"},
			Next:        text("该单位须在截止日前清缴。", "The company must surrender by the deadline.")},
		{Op: new(tx.CloseYear), Heading: domain.UnderCompliance, Verb: text("关闭履约年度", "close the obligation year"),
			Referent: referToYear},
		{Op: new(tx.RepayReceivable), Heading: domain.UnderCompliance, Verb: text("退回多发配额", "return excess allowances"),
			Spends: true, NextScreens: []string{"account"}},
		{Op: new(tx.RecordDeduction), Heading: domain.UnderCompliance, Verb: text("登记等量核减", "record the deduction"),
			Sheet:       &core.Sheet{Kind: bulk.Deductions, Hint: shortfallHint},
			Meaning:     text("欠缴量将从以后的配额中核减。", "What was not surrendered is taken from a later allocation."),
			FromAccount: core.AccountLink{Order: 90, Field: "Entity", Accounts: domain.AnyCompany}},
		{Op: new(tx.SurrenderOnBehalf), Heading: domain.UnderCompliance,
			Verb: text("申请代为清缴", "surrender for another company"), Spends: true, Ended: applicationEnded, Result: reportApplication,
			Fields: core.Fields{"Beneficiary": {Accounts: domain.Counterparties(domain.Companies...)}}},
		{Op: new(tx.DecideApplication), Heading: domain.UnderCompliance, VerbOf: decisionVerb, SumLabel: decisionSum,
			Sheet: &core.Sheet{Kind: bulk.Decisions, Hint: text(
				"每项申请一行：“账户”“申请编号”和“审核结果”（同意或驳回）。",
				"One row for each application: applicant, application (its number), and decision (approve or refuse).")},
			Says:   text("{Approved?批准|退回}{Applicant}的{Kind}申请（{Tonnes}）", "{verb} of {Tonnes} by {Applicant}"),
			WayOut: decisionWayOut, Screen: "applications", NextScreens: []string{"applications"},
			Next:   text("申请单位可在其工作台看到决定。", "The applicant sees the decision at its desk."),
			Fields: core.Fields{"Approved": {Yes: text("批准", "Approve"), No: text("退回", "Refuse")}}},
		{Op: new(tx.WithdrawApplication), Heading: domain.UnderCompliance, OfferedOn: "account",
			Distinction: text("撤回待审核的清缴、抵销等申请", "One that awaits a decision, such as a surrender"),
			Verb:        text("撤回申请", "withdraw the application"),
			Referent:    referToApplication, NextScreens: []string{"account"},
			Fields: core.Fields{"Application": {Choices: submittedChoices}}},
		{Op: new(tx.ForceSurrender), Heading: domain.UnderCompliance, Verb: text("强制履约", "force the surrender"),
			Outcome: forcedOutcome,
			Sheet: &core.Sheet{Kind: bulk.ForcedSurrenders, Hint: shortfallHint,
				Title: text("按表格强制履约", "Force surrenders from a spreadsheet")},
			Meaning: text("以代持及自有配额清缴，至应清缴量为止。"+
				"可动用各可用年度的配额；足额后，其余代持配额全部释放。",
				"The company's allowances are surrendered, up to what is due. Any vintage that counts may be taken. "+
					"Once the obligation is covered, all that the province still holds for the company is released."),
			FromAccount: core.AccountLink{Order: 100, Field: "Entity", Accounts: domain.AnyCompany}, Referent: referToObligation},
		{Op: new(tx.CancelVoluntarily), Heading: domain.UnderCompliance,
			Distinction: text("注销配额，不计入履约", "Cancels allowances, and does not count for compliance"),
			Verb:        text("申请自愿注销", "cancel allowances voluntarily"),
			Spends:      true, Ended: applicationEnded, Result: reportApplication},
		{Op: new(tx.ApplyCarryOver), Heading: domain.UnderCompliance, Verb: text("申请结转", "apply for carry-over"),
			Spends: true, Ended: applicationEnded, Result: reportApplication,
			Fields: core.Fields{"Freeze": {Choices: domain.FreezeChoices(false)}}},
		{Op: new(tx.FixBalance), Heading: domain.UnderCompliance, Verb: text("确定行业平衡值", "fix the balance point"),
			Fields: core.Fields{"Point": {Is: form.MayBeEmpty}}},
		{Op: new(tx.DrawTable), Heading: domain.UnderCompliance, OfferedOn: "allocation",
			Verb: text("编制配额分配表", "draw up the allocation table"),
			Sheet: &core.Sheet{Kind: bulk.TableEntries, Hint: text(
				"每个单位一行：“账户”或“统一社会信用代码”，可另填“预分配比例”（%）。",
				"One row for each company, with the columns entity or uscc, and optionally share (per cent of the pre-allocation).")},
			NextScreens: []string{"allocation"},
			Next: text("配额尚未发放：请核对分配表，再会同注册登记机构发放。",
				"Nothing is issued yet. Check the table, and then issue it with the registry."),
			Fields: core.Fields{
				"Entries":    {Label: text("分配对象", "Companies"), Is: form.NonEmpty},
				"Share":      {Empty: text("全额", "In full"), Hint: text("按全额预分配的不填。", "Leave it empty for the full share.")},
				"ToProvince": {Is: form.Checkbox, Empty: text("按规定确定，见“发放至”", `As the rules require: see "Issued to"`)},
			}},
		{Op: new(tx.IssueTable), Heading: domain.UnderCompliance,
			Verb: text("按分配表发放配额", "issue the allocation table"), Screen: "allocation", Concerns: tableRecipients,
			NextScreens: []string{"allocation"}, Fields: core.Fields{"TableSha256": {Is: form.TypedHash}}},
		{Op: new(tx.RecordEnforcement), Heading: domain.UnderCompliance,
			Verb: text("登记处理决定", "record the enforcement decision"),
			Says: text("公布因{Year}年度{Offence}[（{OtherOffence}）]对[{Kind}]{Entity}[（{Name}）]作出的决定{Document}"+
				"[，罚款{Fine}]{Order?，责令改正|}，履行期限{Due}",
				"publish the decision {Document} against [the {Kind} ]{Entity}[ ({Name})] for {Offence}[ ({OtherOffence})] in {Year}"+
					"[, with a fine of {Fine}]{Order?, ordering a correction|}, due by {Due}"),
			FromAccount: core.AccountLink{Order: 80, Field: "Entity", Accounts: ownOffenders},
			Fields: core.Fields{
				"Entity":       {Accounts: offenders, Other: domain.UnlistedBody},
				"Fine":         {Is: form.MayBeEmpty},
				"Order":        {Is: form.MayBeEmpty | form.NewName},
				"OtherOffence": {Choices: offenceChoices},
				"Name":         {Hint: domain.OnlyWithoutAccount},
			}},
		{Op: new(tx.CloseEnforcement), Heading: domain.UnderCompliance, Decision: "Revoked",
			Fields: core.Fields{
				"Entity":   {Accounts: offenders, Other: domain.UnlistedBody},
				"Decision": {Choices: penaltyChoices},
				"Revoked": {Label: domain.DecisionLabel, Yes: text("登记处理决定已撤销", "Record the decision as revoked"),
					No: text("登记处理决定已履行", "Record the decision as fulfilled")},
			}},
		{Op: new(tx.CutAllocation), Heading: domain.UnderCompliance, Verb: text("核减配额", "cut the allocation"),
			VerbOf: domain.VerbIf(text("取消配额核减", "lift the cut"),
				func(op *tx.Operation) bool { return op.GetCutAllocation().Percent == 0 }),
			Fields: core.Fields{"Decision": {Choices: penaltyChoices}, "Document": {Label: text("文号", "Document")}}},
	}
}

func offenceChoices(v *core.Visit) (all []page.Option) {
	year, err := parse.Year(v.In.Values.Get("Year"))
	if err != nil {
		return nil
	}
	if e := domain.Edition(v, year); e != nil {
		for _, word := range e.Offences() {
			all = append(all, page.Option{Value: word, Label: v.Term(term.Offence(&tx.RecordEnforcement{OtherOffence: word}))})
		}
	}
	return all
}

func penaltyChoices(v *core.Visit) (all []page.Option) {
	company := cmp.Or(v.In.Values.Get("Entity"), v.In.Values.Get("Entity-other"))
	if company == "" {
		return nil
	}
	for _, e := range domain.Enforcements(v, company) {
		label := v.T("%v · %v年度 · %v", "%v · %v · %v", e.Decision.Document, e.Decision.Year, v.Term(term.Offence(&e.Decision)))
		if state := term.PenaltyState(&e, v.Head.Day); state != term.PenaltyOpen {
			label += v.T("（%v）", " (%v)", v.Term(state))
		}
		all = append(all, page.Option{Value: e.Decision.Document, Label: label})
	}
	return all
}

// offenders offers the companies, from protocol version 4 on the verification bodies, and from version 5 on all traders.
func offenders(v *core.Visit, p *tx.Party) bool {
	return p.Role == tx.KeyEmittingEntity || p.Role == tx.VerificationBody && v.Head.ProtocolVersion >= 4 ||
		p.Role.HoldsCCER() && v.Head.ProtocolVersion >= 5
}

// ownOffenders selects the traders against which the desk's authority can record a decision.
func ownOffenders(v *core.Visit, p *tx.Party) bool {
	return p.Role.HoldsCCER() && offenders(v, p) && (v.Is(tx.Ministry) || p.Region == v.Self.Id)
}

func offsetChoices(v *core.Visit) []page.Option {
	return domain.CCERHoldingOptions(v, offsettable(v, v.Self.Id, domain.Parameters(v)))
}

func submittedChoices(v *core.Visit) (options []page.Option) {
	in := api.ListApplicationsRequest{Applicant: v.Self.Id, State: tx.ApplicationSubmitted}
	for _, a := range domain.Applications(v, in) {
		options = append(options, domain.Choice(v, a.Application, domain.ApplicationSubject(v, &a), a.Instrument+a.Batch, a.Tonnes,
			a.Submitted, core.TypedReference(a.Application)))
	}
	return options
}

func referToYear(r *core.Referent, op *tx.Operation) {
	o := op.GetCloseYear()
	read := func() ([]tx.Risk, error) { return listRisks(r.Visit, api.ListRisksRequest{Year: o.Year}), nil }
	r.Title = r.Visit.T("所涉履约年度", "The obligation year")
	if s := summarize(core.Remembered(r.Lookup, o.Year, read)); s.companies > 0 {
		r.Fact("清缴期限", "Deadline", domain.Deadline(domain.FindParameters(r.Lookup), o.Year))
		r.Fact("尚未足额清缴的单位数", "Companies that have not surrendered in full", s.companies-s.fulfilled)
		r.Fact("尚未清缴", "Not yet surrendered", s.due-s.covered)
	}
}

func referToObligation(r *core.Referent, op *tx.Operation) {
	o := op.GetForceSurrender()
	r.Title = r.Visit.T("所涉清缴义务", "The obligation")
	if due := findObligation(r.Lookup, o.Entity, o.Year); due.Year != 0 {
		r.Fact("应清缴", "Due", due.Due)
		r.Fact("尚未清缴", "Not yet surrendered", stillDue(&due))
	}
}
