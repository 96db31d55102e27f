package corrections

import (
	"encoding/hex"
	"slices"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

func actions() []*core.Action {
	document := core.Field{Label: text("文号", "Document")}
	holderOrProvince := domain.AccountsOf(core.With(domain.Holders, tx.RegionDepartment)...)
	return []*core.Action{
		{Op: new(tx.CorrectWriter), Heading: domain.UnderEmissions,
			Verb: text("更正报告编制机构", "correct the report's writer"), Show: startFromEntry("writers"),
			Fields: core.Fields{
				"Writer": {Label: text("实际编制机构", "Right writer"), Choices: domain.BodyChoices,
					Hint: text("单位自行编制的不选。", "Choose none if the company wrote the report itself.")},
			}},
		{Op: new(tx.CorrectEmissions), Heading: domain.UnderEmissions, Verb: text("更正排放量", "correct verified emissions"),
			RestsOnFiles: true,
			Show:         startFromEntry("emissions"), Fields: core.Fields{"Document": document}},
		{Op: new(tx.CorrectBalance), Heading: domain.UnderCompliance,
			Verb: text("更正行业平衡值", "correct the balance point"), Show: startFromEntry("balances"),
			Fields: core.Fields{"Document": document}},
		{Op: new(tx.ReverseSurrender), Heading: domain.UnderCompliance,
			Says: text("撤销{Applicant}已获批准的一项申请", "reverse an approved application of {Applicant}"),
			Verb: text("撤销已批准的申请", "reverse the application"), Show: startFromEntry("surrenders"),
			Fields: core.Fields{"Application": {Choices: reversibleChoices}, "Document": document}},
		{Op: new(tx.AmendInstrument), Heading: domain.UnderTrading, Verb: text("变更品种", "amend the vintage"),
			Show:   startFromEntry("instruments"),
			Fields: core.Fields{"Price": {Is: form.UnsetAtZero}, "Document": document}},
		{Op: new(tx.CorrectPayment), Heading: domain.UnderMoney, Verb: text("更正出入金", "correct the payment"),
			Show: startFromEntry("payments"), NextScreens: []string{"money"}, Outcome: paymentOutcome,
			Fields: core.Fields{
				"Original": {Label: text("原业务流水号", "Reference of the original"), Choices: paymentChoices,
					Hint: text("见最后一位签署人回执的“技术信息”，不是登记号。",
						`It is under "Technical details" on the last signer's receipt. It is not the registration number.`)},
				"Withdrawal": {Label: text("原记录类别", "Kind of the original"), Yes: text("出金", "Withdrawal"),
					No: text("入金", "Deposit")},
				"Document": document,
			}},
		{Op: new(tx.TransferByLaw), Heading: domain.UnderTransfers, Verb: text("办理非交易过户", "transfer by law"),
			VerbOf: domain.VerbIf(text("释放配额", "release allowances"), isRelease), Concerns: transferParties,
			Sheet: &core.Sheet{Kind: bulk.Releases, Role: tx.Registry,
				Title: text("按表格释放配额", "Release allowances from a spreadsheet"),
				Hint: text("每个单位一行：“账户”或“统一社会信用代码”，以及“释放量”。"+
					"可直接使用下载的代持明细。已释放的行会自动略过。",
					`One row for each company, with the columns entity or uscc, and tonnes. The download of "Held for companies" `+
						"is such a table. Rows that are already released are left out.")},
			Shortcut: tx.Registry, FromAccount: core.AccountLink{Order: 150, Field: "From", Accounts: domain.AnyHolder},
			Fields: core.Fields{
				"From":       {Is: form.Narrowing, Accounts: holderOrProvince},
				"To":         {Accounts: holderOrProvince},
				"Instrument": {Choices: domain.ProductChoices},
				"Corrects":   {Is: form.MayBeEmpty, Choices: transferChoices},
				"Freeze":     {Is: form.MayBeEmpty, Choices: domain.FreezeChoices(true)},
			}},
	}
}

func isRelease(op *tx.Operation) bool { return op.GetTransferByLaw().Kind == tx.Release }

// transferParties leaves out the province of a release, which would be counted as a company.
func transferParties(l *core.Lookup, op *tx.Operation) []string {
	o := op.GetTransferByLaw()
	if isRelease(op) {
		return []string{l.Account(o.To)}
	}
	return []string{l.Account(o.From), l.Account(o.To)}
}

// startFromEntry returns an Action.Show that recommends the list of entries of a kind, above the generated form.
func startFromEntry(kind string) func(*core.Form) {
	return func(f *core.Form) {
		f.Generate()
		f.Page.Add(&page.Message{
			Title: f.T("从有误的记录开始，只需填写正确的内容和依据。",
				"If you start from the entry, you type only what is right and why."),
			Links: []page.Link{{Text: f.T("查找有误的记录", "Find the entry that was wrong"), Href: f.Link("corrections/" + kind)}},
		})
	}
}

// mostEntryOptions bounds a list of past entries. The Corrections screen has the others.
const mostEntryOptions = 500

// fitsChosenAccount reports whether a field of the form names this account, or no known account yet.
func fitsChosenAccount(v *core.Visit, field, id string) bool {
	chosen := v.In.Values.Get(field)
	return chosen == id || v.Account(chosen).Name == ""
}

func reversibleChoices(v *core.Visit) (options []page.Option) {
	for _, a := range domain.Applications(v, api.ListApplicationsRequest{State: tx.ApplicationApproved}) {
		if domain.Reversible(v, &a) && domain.Decides(v, &a) && fitsChosenAccount(v, "Applicant", a.Applicant) {
			options = append(options, domain.Choice(v, a.Application, v.Name(a.Applicant), domain.ApplicationSubject(v, &a),
				a.Instrument, a.Tonnes, core.TypedReference(a.Application)))
		}
	}
	return options
}

func paymentChoices(v *core.Visit) (options []page.Option) {
	all := slices.DeleteFunc(bookedPayments(v, entryScope{period: domain.RecentPeriod(v)}),
		func(p *bookedPayment) bool { return !fitsChosenAccount(v, "Party", p.party) })
	for _, p := range all[:min(len(all), mostEntryOptions)] {
		options = append(options, domain.Choice(v, p.reference, p.time, v.Name(p.party),
			domain.CorrectionTexts(v).Kind(domain.PaymentKind(p.withdrawal)), p.first))
	}
	return options
}

func transferChoices(v *core.Visit) (options []page.Option) {
	all := bookedTransfers(v, entryScope{period: domain.RecentPeriod(v)})
	for _, t := range all[:min(len(all), mostEntryOptions)] {
		if t.Tonnes > 0 {
			options = append(options, domain.Choice(v, hex.EncodeToString(t.id), t.Document, v.Name(t.From)+" → "+v.Name(t.To),
				t.Instrument, t.Tonnes))
		}
	}
	return options
}
