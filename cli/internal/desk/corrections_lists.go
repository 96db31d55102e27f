package desk

import (
	"encoding/hex"
	"slices"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// startFromEntry returns an Action.Show that recommends the list of entries of a kind, above the generated form.
func startFromEntry(kind string) func(*Form) {
	return func(f *Form) {
		f.Generate()
		f.Page.Add(&page.Message{
			Title: f.T("从有误的记录开始，只需填写正确的内容和依据。", "If you start from the entry, you type only what is right and why."),
			Links: []page.Link{{Text: f.T("查找有误的记录", "Find the entry that was wrong"), Href: f.link("corrections/" + kind)}},
		})
	}
}

// mostEntryOptions bounds a list of past entries. The Corrections screen has the others.
const mostEntryOptions = 500

// choice returns an option whose label consists of several parts.
func (v *visit) choice(value string, parts ...any) page.Option {
	option := page.Option{Value: value}
	for _, part := range parts {
		option.Label = joinNames(option.Label, v.Show(part))
	}
	return option
}

// fitsChosenAccount is false if a field of the form has the ID of another account.
func (v *visit) fitsChosenAccount(field, id string) bool {
	chosen := v.in.Values.Get(field)
	return chosen == id || v.account(chosen).name == ""
}

func pledgeChoices(v *visit) (options []page.Option) {
	for _, p := range v.pledges() {
		if !p.Released && p.Pledgor != v.self.Id {
			options = append(options, v.choice(p.Registration, p.Registration, v.name(p.Pledgor), p.Instrument, p.Tonnes))
		}
	}
	return options
}

func submittedApplications(v *visit) (options []page.Option) {
	for _, a := range v.applications(api.ListApplicationsRequest{Applicant: v.self.Id, State: tx.ApplicationSubmitted}) {
		options = append(options, v.choice(a.Application, v.subject(&a), a.Instrument+a.Batch, a.Tonnes, a.Submitted, typedReference(a.Application)))
	}
	return options
}

func reversibleApplications(v *visit) (options []page.Option) {
	for _, a := range v.applications(api.ListApplicationsRequest{State: tx.ApplicationApproved}) {
		if v.reversible(&a) && v.decides(&a) && v.fitsChosenAccount("Applicant", a.Applicant) {
			options = append(options, v.choice(a.Application, v.name(a.Applicant), v.subject(&a), a.Instrument, a.Tonnes, typedReference(a.Application)))
		}
	}
	return options
}

func paymentChoices(v *visit) (options []page.Option) {
	all := slices.DeleteFunc(v.bookedPayments(entryScope{period: v.recentPeriod()}),
		func(p *bookedPayment) bool { return !v.fitsChosenAccount("Party", p.party) })
	for _, p := range all[:min(len(all), mostEntryOptions)] {
		options = append(options, v.choice(p.reference, p.time, v.name(p.party), v.correctionWords().Kind(paymentKind(p.withdrawal)), p.first))
	}
	return options
}

func transferChoices(v *visit) (options []page.Option) {
	all := v.bookedTransfers(entryScope{period: v.recentPeriod()})
	for _, t := range all[:min(len(all), mostEntryOptions)] {
		if t.Tonnes > 0 {
			options = append(options, v.choice(hex.EncodeToString(t.id), t.Document, v.name(t.From)+" → "+v.name(t.To), t.Instrument, t.Tonnes))
		}
	}
	return options
}

// freezeChoices offers the freezes that are in force, or else those that were lifted at least in part.
func freezeChoices(inForce bool) func(*visit) []page.Option {
	return func(v *visit) (options []page.Option) {
		for _, f := range v.freezes() {
			if inForce && f.Tonnes > 0 || !inForce && len(f.Lifts) > 0 {
				frozen := v.T("现冻结%v", "%v frozen now", f.Tonnes)
				options = append(options, v.choice(f.Document, f.Document, v.name(f.Party), f.Instrument, frozen))
			}
		}
		return options
	}
}
