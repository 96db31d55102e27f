package domain

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/corrected"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/correctiontext"
	"carbonledger/node/api/corrections"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// OwnYearVersion is the protocol version from which corrections stay in their own year, and any approval is reversible.
const OwnYearVersion = 4

func HasCorrections(v *core.Visit) bool {
	return v.Err == nil && v.Head.ProtocolVersion >= corrected.Since
}

func Reversible(v *core.Visit, a *tx.Application) bool {
	return a.State == tx.ApplicationApproved &&
		(a.Kind == tx.SurrenderApplication || a.Kind == tx.OnBehalfApplication || v.Head.ProtocolVersion >= OwnYearVersion)
}

func PaymentKind(withdrawal bool) string {
	if withdrawal {
		return "withdrawal"
	}
	return "deposit"
}

// ClearIfSame empties a value that a correction does not change.
func ClearIfSame[T comparable](value *T, present T) {
	if *value == present {
		*value = *new(T)
	}
}

func CorrectionsPath(v *core.Visit) string {
	if v.Is(Holders...) {
		return "account/corrections"
	}
	return "corrections"
}

// CorrectLink leads to the page that corrects one entry. scope has the pairs "party" and "year", if they apply.
func CorrectLink(v *core.Visit, kind, key string, scope ...any) page.Link {
	return page.Link{Text: v.T("更正", "Correct"), Href: v.Link("corrections/"+kind+"/entry", append(scope, "key", key)...)}
}

func CorrectionWords(v *core.Visit) correctiontext.Language {
	return correctiontext.Language(v.Language)
}

// CorrectionRecords returns what the desk may read of a party and of kinds, oldest first. Empty values do not filter.
func CorrectionRecords(v *core.Visit, party, kinds string) []tx.CorrectionRecord {
	if !HasCorrections(v) {
		return nil
	}
	if v.Is(tx.VerificationBody) { // it signs corrections that others send, and reads only their public part
		all, err := corrected.Public(v.Ctx, v.Client, corrections.ListCorrectionsRequest{Party: party, Kind: cmp.Or(kinds, "emissions")})
		v.Fail(err)
		return all
	}
	all, err := corrected.OfParty(v.Ctx, v.Client, corrections.ListPartyCorrectionsRequest{Party: party, Kind: kinds})
	v.Fail(err)
	return all
}

// CorrectionTitle names a record's entry, with names in place of IDs and generated references.
func CorrectionTitle(v *core.Visit, r tx.CorrectionRecord) string {
	switch r.Kind {
	case "deposit", "withdrawal":
		return v.T("%v：%v", "%v: %v", CorrectionWords(v).Kind(r.Kind), core.JoinSet(" ", v.Name(r.Party), core.TypedReference(r.Subject)))
	case "surrender":
		applicant, number, _ := strings.Cut(r.Subject, "/")
		r.Subject = core.JoinSet(" ", v.Name(applicant), core.TypedReference(number))
	case "emissions", "allocation", "allocation-cut", "enrolment", "facility", "month":
		r.Subject = v.Name(r.Subject)
	}
	return CorrectionWords(v).Title(&r)
}

// CorrectionsTable has a row for each changed value. The first one of a record names its entry, document and reason.
func CorrectionsTable(v *core.Visit, title page.Text, records []tx.CorrectionRecord) *page.Table {
	t, words := v.Table(title, text("记录|项目|更正前|更正后", "Entry|Value|Before|After")), CorrectionWords(v)
	for _, r := range records {
		entry := page.Cell{Text: CorrectionTitle(v, r), Note: strings.Join(words.Source(&r), "\n")}
		if r.Height != 0 {
			entry.Note = v.Show(r.Day) + " · " + v.Name(r.Sender) + "\n" + entry.Note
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
			if v.In.Values.Has(core.DownloadKey) {
				t.Row(entry, name, before, after)
				continue
			}
			change := signing.Difference(v, preview.Figure{Unit: c.Unit, Before: c.Before, After: c.After})
			t.Row(entry, name, before, after+v.Aside(change))
			entry = page.Cell{Text: page.Ditto}
		}
	}
	return t
}

// ObligationDetails returns a firm's details of a year, or of all years for 0.
func ObligationDetails(v *core.Visit, firm string, year tx.Year) []tx.ObligationDetail {
	if !HasCorrections(v) {
		return nil
	}
	details, err := corrected.Details(v.Ctx, v.Client, firm, year)
	v.Fail(err)
	return details
}

func OpenSupplements(v *core.Visit, firm string, year tx.Year) (sum tx.Tonnes) {
	for _, d := range ObligationDetails(v, firm, year) {
		for _, s := range d.Supplements {
			sum += s.Open
		}
	}
	return sum
}

// NextDeadline returns the first deadline of any of the tonnes that a firm is missing for a year.
func NextDeadline(v *core.Visit, firm string, year tx.Year, missing tx.Tonnes, ofYear tx.Day) tx.Day {
	var days []tx.Day
	for _, d := range ObligationDetails(v, firm, year) {
		for _, s := range d.Supplements {
			missing -= s.Open
			if s.Open > 0 {
				days = append(days, s.Deadline)
			}
		}
	}
	if len(days) == 0 || missing > 0 && ofYear != 0 {
		days = append(days, ofYear)
	}
	return slices.Min(days)
}

// CorrectionNotes explains a firm's supplements, credit and cuts: for one year, or for 0 those that still matter.
func CorrectionNotes(v *core.Visit, firm string, year tx.Year) []page.Block {
	if !HasCorrections(v) {
		return nil
	}
	m, words := &page.Message{Title: v.T("更正与核减", "Corrections and cuts")}, CorrectionWords(v)
	for _, d := range ObligationDetails(v, firm, year) {
		open := slices.ContainsFunc(d.Supplements, func(s tx.Supplement) bool { return s.Open > 0 })
		if open {
			m.Tone = page.Waiting
		}
		if open || year != 0 {
			m.Lines = append(m.Lines, words.Detail(d)...)
		}
	}
	credit, err := corrected.Credit(v.Ctx, v.Client, firm)
	v.Fail(err)
	if credit > 0 {
		m.Lines = append(m.Lines, words.Credit(credit))
	}
	cuts, err := corrected.Cuts(v.Ctx, v.Client, firm, year)
	v.Fail(err)
	for _, c := range cuts {
		if year != 0 || c.Year >= v.Head.Day.Year()-1 {
			m.Lines = append(m.Lines, words.Cut(c))
		}
	}
	if m.Lines == nil {
		return nil
	}
	if firm == v.Self.Id {
		m.Links = []page.Link{{Text: v.T("查看文号和理由", "See the documents and reasons"), Href: v.Link("account/corrections")}}
	}
	return []page.Block{m}
}
