package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/previewed"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/correcting"
	"carbonledger/internal/correctiontext"
	"carbonledger/node/api/corrections"
	"carbonledger/node/api/preview"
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
		entry := page.Cell{Text: v.correctionTitle(r), Note: strings.Join(words.Source(&r), "\n")}
		if r.Height != 0 {
			entry.Note = v.Show(r.Day) + " · " + v.name(r.Sender) + "\n" + entry.Note
		}
		if len(r.Changes) == 0 {
			t.Row(entry, words.Changes(&r)[0], nil, nil)
		}
		for _, c := range r.Changes {
			name, before, after := term.Capitalize(words.Name(c.Name)), words.Value(c, c.Before), words.Value(c, c.After)
			if r.Kind == "project" {
				name = v.T(signed.InChinese(name), name)
			}
			if c.Name == "grid" {
				before, after = signed.GridLabel(v.Language, before), signed.GridLabel(v.Language, after)
			}
			if v.in.Values.Has(downloadKey) {
				t.Row(entry, name, before, after)
				continue
			}
			change := v.difference(preview.Figure{Unit: c.Unit, Before: c.Before, After: c.After})
			t.Row(entry, name, before, after+v.aside(change))
			entry = page.Cell{Text: page.Ditto}
		}
	}
	return t
}

// consequences shows the corrections that a draft would record, or has recorded.
func (v *visit) consequences(d *draft.Draft) []page.Block {
	operations := effective(d)
	if !v.hasCorrections() || !slices.ContainsFunc(operations, correcting.Possible) {
		return nil
	}
	all, err := v.correctionsOf(d)
	if err != nil && slices.ContainsFunc(operations, correcting.Stated) { // routine business seldom corrects anything
		_, m := v.explainError(err)
		return []page.Block{&page.Message{Tone: page.Waiting, Lines: append([]string{m.Title}, m.Lines...),
			Title: v.T("无法显示此业务的后果。", "The consequences cannot be shown.")}}
	} else if len(all) == 0 {
		return nil
	}
	if d.State == draft.Answered || d.Preview.GetBooked() {
		return []page.Block{v.correctionsTable(text("已登记的后果", "Recorded consequences"), all)}
	}
	return []page.Block{v.correctionsTable(text("按账本现状计算的后果", "Consequences, as the ledger stands now"), all)}
}

// correctionsOf takes the records from a draft's preview. Booked ones, and those without a preview, need a query.
func (v *visit) correctionsOf(d *draft.Draft) (all []tx.CorrectionRecord, err error) {
	if d.State != draft.Answered && d.Preview.GetVerdict() != preview.NotChecked {
		return (&previewed.Answer{PreviewResponse: *d.Preview}).Corrections(), nil
	}
	for i := 0; i < len(d.Parts) && err == nil; i++ {
		var records []tx.CorrectionRecord
		var raw []byte
		if p := &d.Parts[i]; p.Receipt != nil {
			records, err = corrected.OfReceipt(v.ctx, v.client, p.Receipt)
		} else if raw, err = p.DryRun(); err == nil && d.State != draft.Answered {
			records, err = corrected.Preview(v.ctx, v.client, raw)
		}
		all = append(all, records...)
	}
	return all, err
}

// correctionRecords returns what the desk may read of a party and of kinds, oldest first. Empty values do not filter.
func (v *visit) correctionRecords(party, kinds string) []tx.CorrectionRecord {
	if !v.hasCorrections() {
		return nil
	}
	if v.is(tx.VerificationBody) { // it signs corrections that others send, and reads only their public part
		all, err := corrected.Public(v.ctx, v.client, corrections.ListCorrectionsRequest{Party: party, Kind: cmp.Or(kinds, "emissions")})
		v.fail(err)
		return all
	}
	all, err := corrected.OfParty(v.ctx, v.client, corrections.ListPartyCorrectionsRequest{Party: party, Kind: kinds})
	v.fail(err)
	return all
}

// correctionTitle names a record's entry, with names in place of IDs and generated references.
func (v *visit) correctionTitle(r tx.CorrectionRecord) string {
	switch r.Kind {
	case "deposit", "withdrawal":
		return v.T("%v：%v", "%v: %v", v.correctionWords().Kind(r.Kind), joinSet(" ", v.name(r.Party), typedReference(r.Subject)))
	case "surrender":
		applicant, number, _ := strings.Cut(r.Subject, "/")
		r.Subject = joinSet(" ", v.name(applicant), typedReference(number))
	case "emissions", "allocation", "allocation-cut", "enrolment", "facility", "month":
		r.Subject = v.name(r.Subject)
	}
	return v.correctionWords().Title(&r)
}

// typedReference is empty for a reference that a desk or a command has made up, which means nothing to people.
func typedReference(reference string) string {
	if strings.HasPrefix(reference, "desk-") || strings.HasPrefix(reference, "cli-") {
		return ""
	}
	return reference
}

// obligationDetails returns a firm's details of a year, or of all years for 0.
func (v *visit) obligationDetails(firm string, year tx.Year) []tx.ObligationDetail {
	if !v.hasCorrections() {
		return nil
	}
	details, err := corrected.Details(v.ctx, v.client, firm, year)
	v.fail(err)
	return details
}

func (v *visit) openSupplements(firm string, year tx.Year) (sum tx.Tonnes) {
	for _, d := range v.obligationDetails(firm, year) {
		for _, s := range d.Supplements {
			sum += s.Open
		}
	}
	return sum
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
	credit, err := corrected.Credit(v.ctx, v.client, firm)
	if v.fail(err); credit > 0 {
		m.Lines = append(m.Lines, words.Credit(credit))
	}
	cuts, err := corrected.Cuts(v.ctx, v.client, firm, year)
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
		m.Links = []page.Link{{Text: v.T("查看文号和理由", "See the documents and reasons"), Href: v.link("account/corrections")}}
	}
	return []page.Block{m}
}
