package domain

import (
	"cmp"
	"strconv"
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

// OwnYearSince is the protocol version from which corrections stay in their own year, and any approval is reversible.
const OwnYearSince = 4

// HasCorrections reports whether the protocol version has corrections. It is false after a failed query.
func HasCorrections(v *core.Visit) bool {
	return v.Err == nil && v.Head.ProtocolVersion >= corrected.Since
}

// Reversible reports whether an application has an approval that can be reversed.
func Reversible(v *core.Visit, a *tx.Application) bool {
	return a.State == tx.ApplicationApproved &&
		(a.Kind == tx.SurrenderApplication || a.Kind == tx.OnBehalfApplication || v.Head.ProtocolVersion >= OwnYearSince)
}

// PaymentKind returns the kind of a payment's correction record.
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

// CorrectLink leads to the page that corrects one entry. scope has the pairs "party" and "year", if they apply.
func CorrectLink(v *core.Visit, kind, key string, scope ...any) page.Link {
	return page.Link{Text: v.T("更正", "Correct"), Href: v.Link("corrections/"+kind+"/entry", append(scope, "key", key)...)}
}

// CorrectionTexts returns the texts for corrections in the reader's language.
func CorrectionTexts(v *core.Visit) correctiontext.Language {
	return correctiontext.Language(v.Language)
}

// CorrectionRecords lists the readable corrections by party and kinds, oldest first. Empty arguments do not filter.
func CorrectionRecords(v *core.Visit, party, kinds string) []tx.CorrectionRecord {
	if !HasCorrections(v) {
		return nil
	}
	if v.Is(tx.VerificationBody) { // it signs corrections that others send, and reads only their public part
		in := corrections.ListCorrectionsRequest{Party: party, Kind: cmp.Or(kinds, "emissions")}
		all, err := corrected.Public(v.Ctx, v.Client, in)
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
		payment := core.JoinSet(" ", v.Name(r.Party), core.TypedReference(r.Subject))
		return v.T("%v：%v", "%v: %v", CorrectionTexts(v).Kind(r.Kind), payment)
	case "surrender":
		applicant, number, _ := strings.Cut(r.Subject, "/")
		r.Subject = core.JoinSet(" ", v.Name(applicant), core.TypedReference(number))
	case "emissions", "allocation", "allocation-cut", "enrolment", "facility", "month":
		r.Subject = v.Name(r.Subject)
	}
	return CorrectionTexts(v).Title(&r)
}

// CorrectionsTable lists each changed value in a row. A record's first row names its entry, document and reason.
func CorrectionsTable(v *core.Visit, title page.Text, records []tx.CorrectionRecord) *page.Table {
	t, texts := v.Table(title, text("记录|项目|更正前|更正后", "Entry|Value|Before|After")), CorrectionTexts(v)
	for _, r := range records {
		entry := page.Cell{Text: CorrectionTitle(v, r), Note: strings.Join(texts.Source(&r), "\n")}
		if r.Height != 0 {
			entry.Note = v.Show(r.Day) + " · " + v.Name(r.Sender) + "\n" + entry.Note
		}
		if len(r.Changes) == 0 {
			t.Row(entry, texts.Changes(&r)[0], nil, nil)
		}
		for _, c := range r.Changes {
			name, before, after := term.Capitalize(texts.Name(c.Name)), texts.Value(c, c.Before), texts.Value(c, c.After)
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

// CorrectedValue returns a whole number before and after a booking, from its correction record. Both are 0
// unless exactly one record of the kind matches.
func CorrectedValue(b *core.Booking, kind, name string, matches func(*tx.CorrectionRecord) bool) (before, after int64) {
	records := core.Remembered(b.Lookup, kind, func() ([]tx.CorrectionRecord, error) {
		return CorrectionRecords(b.Visit, "", kind), nil
	})
	record := core.Only(records, func(r *tx.CorrectionRecord) bool { return b.MayBeAt(r.Height) && matches(r) })
	change := core.Find(record.GetChanges(), func(c tx.ValueChange) bool { return c.Name == name })
	before, _ = strconv.ParseInt(change.Before, 10, 64) // 0 if the record lacks the value
	after, _ = strconv.ParseInt(change.After, 10, 64)
	return before, after
}
