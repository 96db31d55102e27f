package corrections

import (
	"encoding/hex"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// startFromEntry returns an Action.Show that recommends the list of entries of a kind, above the generated form.
func startFromEntry(kind string) func(*core.Form) {
	return func(f *core.Form) {
		f.Generate()
		f.Page.Add(&page.Message{
			Title: f.T("从有误的记录开始，只需填写正确的内容和依据。", "If you start from the entry, you type only what is right and why."),
			Links: []page.Link{{Text: f.T("查找有误的记录", "Find the entry that was wrong"), Href: f.Link("corrections/" + kind)}},
		})
	}
}

// mostEntryOptions bounds a list of past entries. The Corrections screen has the others.
const mostEntryOptions = 500

// fitsChosenAccount is false if a field of the form has the ID of another account.
func fitsChosenAccount(v *core.Visit, field, id string) bool {
	chosen := v.In.Values.Get(field)
	return chosen == id || v.Account(chosen).Name == ""
}

func reversibleApplications(v *core.Visit) (options []page.Option) {
	for _, a := range domain.Applications(v, api.ListApplicationsRequest{State: tx.ApplicationApproved}) {
		if domain.Reversible(v, &a) && domain.Decides(v, &a) && fitsChosenAccount(v, "Applicant", a.Applicant) {
			options = append(options, domain.Choice(v, a.Application, v.Name(a.Applicant), domain.ApplicationSubject(v, &a), a.Instrument, a.Tonnes, core.TypedReference(a.Application)))
		}
	}
	return options
}

func paymentChoices(v *core.Visit) (options []page.Option) {
	all := slices.DeleteFunc(bookedPayments(v, entryScope{period: domain.RecentPeriod(v)}),
		func(p *bookedPayment) bool { return !fitsChosenAccount(v, "Party", p.party) })
	for _, p := range all[:min(len(all), mostEntryOptions)] {
		options = append(options, domain.Choice(v, p.reference, p.time, v.Name(p.party), domain.CorrectionWords(v).Kind(domain.PaymentKind(p.withdrawal)), p.first))
	}
	return options
}

func transferChoices(v *core.Visit) (options []page.Option) {
	all := bookedTransfers(v, entryScope{period: domain.RecentPeriod(v)})
	for _, t := range all[:min(len(all), mostEntryOptions)] {
		if t.Tonnes > 0 {
			options = append(options, domain.Choice(v, hex.EncodeToString(t.id), t.Document, v.Name(t.From)+" → "+v.Name(t.To), t.Instrument, t.Tonnes))
		}
	}
	return options
}
