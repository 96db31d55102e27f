package desk

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/correcting"
	"carbonledger/internal/correctiontext"
	"carbonledger/node/api/corrections"
	"carbonledger/tx"
)

func (v *visit) correctionWords() correctiontext.Language { return correctiontext.Language(v.Language) }

func (v *visit) hasCorrections() bool {
	return v.err == nil && v.head.ProtocolVersion >= corrected.Since
}

// correctionsTable has a row for each changed value. The first one of a record names its entry, document and reason.
func (v *visit) correctionsTable(title page.Text, records []tx.CorrectionRecord) *page.Table {
	t, words := v.table(title, text("记录|项目|更正前|更正后", "Entry|Value|Before|After")), v.correctionWords()
	for _, r := range records {
		named := r
		if named.Party = v.name(r.Party); r.Subject == r.Party {
			named.Subject = named.Party
		}
		entry := page.Cell{Text: words.Title(&named), Note: strings.Join(words.Source(&r), "\n")}
		if r.Height != 0 {
			entry.Note = v.Show(r.Day) + " · " + v.name(r.Sender) + "\n" + entry.Note
		}
		if len(r.Changes) == 0 {
			t.Row(entry, words.Changes(&r)[0], nil, nil)
		}
		for _, c := range r.Changes {
			t.Row(entry, term.Capitalize(words.Name(c.Name)), words.Value(c, c.Before), words.Value(c, c.After))
			if !v.in.Values.Has(downloadKey) {
				entry = page.Cell{Text: page.Ditto}
			}
		}
	}
	return t
}

// consequences shows the corrections that a draft would record, or has recorded.
func (v *visit) consequences(d *draft.Draft) []page.Block {
	operations := d.Operations()
	for _, prepared := range originOf(d).prepared {
		operations = append(operations, prepared.GetOperations()...)
	}
	if !v.hasCorrections() || !slices.ContainsFunc(operations, correcting.Possible) {
		return nil
	}
	var all []tx.CorrectionRecord
	for i := range d.Parts {
		records, err := v.consequencesOf(&d.Parts[i], d.State == draft.Answered)
		if err != nil && all == nil && !slices.ContainsFunc(operations, correcting.Stated) {
			return nil // routine business, which seldom corrects anything
		} else if err != nil {
			_, m := v.explainError(err)
			return []page.Block{&page.Message{Tone: page.Waiting, Lines: append([]string{m.Title}, m.Lines...),
				Title: v.T("无法显示此业务的后果。", "The consequences cannot be shown.")}}
		}
		all = append(all, records...)
	}
	if len(all) == 0 {
		return nil
	}
	if d.State == draft.Answered {
		return []page.Block{v.correctionsTable(text("已登记的后果", "Recorded consequences"), all)}
	}
	return []page.Block{v.correctionsTable(text("按账本现状计算的后果", "Consequences, as the ledger stands now"), all)}
}

func (v *visit) consequencesOf(p *draft.Part, answered bool) ([]tx.CorrectionRecord, error) {
	if p.Receipt != nil {
		return corrected.OfReceipt(v.ctx, v.desk.client, p.Receipt)
	} else if answered {
		return nil, nil
	}
	raw, err := v.desk.drafts.OwnDryRun(p)
	if err != nil {
		return nil, err
	}
	return corrected.Preview(v.ctx, v.desk.client, raw)
}

// addOwnCorrections adds to a statement the corrections of its period, newest first.
func (v *visit) addOwnCorrections(p *page.Page, within func(tx.Day) bool) {
	if !v.hasCorrections() {
		return
	}
	all, err := corrected.OfParty(v.ctx, v.desk.client, corrections.ListPartyCorrectionsRequest{Party: v.self.Id})
	v.fail(err)
	all = slices.DeleteFunc(all, func(r tx.CorrectionRecord) bool { return !within(r.Day) })
	slices.Reverse(all)
	if len(all) > 0 {
		p.Add(v.downloadable("corrections", v.correctionsTable(text("更正记录", "Corrections"), all)))
	}
}

// obligationDetails returns a firm's details of a year, or of all years for 0.
func (v *visit) obligationDetails(firm string, year tx.Year) []tx.ObligationDetail {
	if !v.hasCorrections() {
		return nil
	}
	details, err := corrected.Details(v.ctx, v.desk.client, firm, year)
	v.fail(err)
	return details
}

// nextDeadline returns the first deadline of any of the tonnes that a firm is missing for a year.
func (v *visit) nextDeadline(firm string, year tx.Year, missing tx.Tonnes, ofYear tx.Day) tx.Day {
	var days []tx.Day
	for _, d := range v.obligationDetails(firm, year) {
		for _, s := range d.Supplements {
			if missing -= s.Open; s.Open > 0 {
				days = append(days, s.Deadline)
			}
		}
	}
	if len(days) == 0 || missing > 0 && ofYear != 0 {
		days = append(days, ofYear)
	}
	return slices.Min(days)
}

// correctionNotes explains a firm's supplements, credit and cuts: for one year, or for 0 those that still matter.
func (v *visit) correctionNotes(firm string, year tx.Year) []page.Block {
	if !v.hasCorrections() {
		return nil
	}
	m, words := &page.Message{Title: v.T("更正与核减", "Corrections and cuts")}, v.correctionWords()
	for _, d := range v.obligationDetails(firm, year) {
		open := slices.ContainsFunc(d.Supplements, func(s tx.Supplement) bool { return s.Open > 0 })
		if open {
			m.Tone = page.Waiting
		}
		if open || year != 0 {
			m.Lines = append(m.Lines, words.Detail(d)...)
		}
	}
	credit, err := corrected.Credit(v.ctx, v.desk.client, firm)
	if v.fail(err); credit > 0 {
		m.Lines = append(m.Lines, words.Credit(credit))
	}
	cuts, err := corrected.Cuts(v.ctx, v.desk.client, firm, year)
	v.fail(err)
	for _, c := range cuts {
		if year != 0 || c.Year >= v.head.Day.Year()-1 {
			m.Lines = append(m.Lines, words.Cut(c))
		}
	}
	if m.Lines == nil {
		return nil
	}
	if firm == v.self.Id {
		m.Links = []page.Link{{Text: v.T("查看文件和理由", "See the documents and reasons"), Href: v.link("account/statement")}}
	}
	return []page.Block{m}
}
