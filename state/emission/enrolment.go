package emission

import (
	"bytes"
	"cmp"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/edition"
	"carbonledger/state/internal/correction"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/merger"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var enrolmentRules = []*rule.Rule{
	{
		Operation: "SetEnrolment", Chinese: "列入重点排放单位名录", English: "enrolment for a data year",
		Roles: rule.Region, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut: wayout.Amend("SetEnrolment").
			Note("but a verified year cannot be enrolled again", "但已核查的年度不能重新纳入").Before(correction.Since).
			Or(wayout.Correct("SetEnrolment").Since(correction.Since).
				Note("which ends or restores the enrolment", "即移出或重新列入名录")),
		Effects:  effect.Unique,
		Audience: rule.Audience{Public: true, Parties: "Entity"},
		Says: "{Ended?end the enrolment of|enrol} {Entity} for the data year {Year} by document {Document}[, with first review by {City}]" +
			"{Ended?.|: every validator will store its monthly values unencrypted and permanently.}" +
			"[\nreason for the correction: {\"Reason\"}]",
		SaysChinese: "依据文件{Document}将{Entity}{Ended?移出|列入}{Year}年度名录[，由{City}初审]" +
			"{Ended?。|：其月度数据将以明文永久存于各验证节点。}[\n更正理由：{\"Reason\"}]",
		Fields: map[string]rule.Field{
			"Reason": {Chinese: "更正理由（公开）", English: "Reason for a correction (public)", Optional: true},
		},
		Source: "Interim Regulations, Art. 8",
		Promise: "Puts a company on the public list of a data year, changes its city department, or ends the enrolment. While it is " +
			"enrolled, the ledger computes its verified emissions and its allocation, and refuses typed ones. From " +
			"version 3 on, an ended enrolment can be restored at any stage. A typed result from that time is " +
			"verified again. From version 4 on, a merged company is restored only for a year that it has reported.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.BadYear, tx.UnknownCounterparty, tx.NotOwnEntity, tx.NotEnrolled, tx.NoReport, tx.AlreadyVerified,
			tx.NoEdition,
		},
		Run: rule.By((*tx.Operation).GetSetEnrolment, setEnrolment),
	},
}

// instrumentOf returns the code of a vintage's allowances, or "".
func instrumentOf(x *rule.Tx, year tx.Year) string {
	if i := slices.IndexFunc(x.Chain.Instruments, func(i tx.Instrument) bool { return i.Vintage == year }); i >= 0 {
		return x.Chain.Instruments[i].Code
	}
	return ""
}

func allocationOf(x *rule.Tx, year tx.Year, entity string) tx.Allocation {
	return merger.Allocation(x, entity, instrumentOf(x, year))
}

// publicVerification returns the verified emissions that were typed or confirmed, or nil.
func publicVerification(x *rule.Tx, year tx.Year, entity string) *tx.Verification {
	return get[tx.Verification](x, key(rule.RangeOf[tx.Verification](), year, entity))
}

func setEnrolment(x *rule.Tx, o *tx.SetEnrolment) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if n := checkDataYear(x, o.Year); n != nil {
		return n
	}
	e, n := merger.FirmOf(x, o.Entity, o.Year)
	if n != nil {
		return n
	}
	c, enrolment := book.EnrolmentOf(x, o.Year, e.Id)
	switch {
	case e.Merged() && !c.Exists():
		return rule.About(tx.UnknownCounterparty, e.Id)
	case e.Region != x.Asker.Id:
		return rule.About(tx.NotOwnEntity, e.Id+" of "+e.Region)
	}
	if city, ok := x.Account(o.City); o.City != "" && (!ok || city.Closed || city.Role != tx.CityDepartment || city.Region != e.Region) {
		return rule.About(tx.UnknownCounterparty, o.City)
	}
	if !o.Ended {
		if n := checkEnrollable(x, o.Year, e.Sectors); n != nil {
			return n
		}
	}
	x.Meter.Add(2 * firmWork)
	switch enrolled := c.Exists() && !enrolment.Ended; {
	case o.Ended && !enrolled:
		return rule.About(tx.NotEnrolled, e.Id)
	case !enrolled && e.Merged() && x.Version >= transferSince && !firmOf(x, o.Year, e.Id).hasReport():
		return rule.About(tx.NoReport, e.Id+" has merged") // the successor could report the same facilities
	case c.Exists() && x.Version >= correction.Since:
		loadFirm(x, o.Year, e.Id).correctEnrolment(o)
	case !enrolled && (publicVerification(x, o.Year, e.Id) != nil || allocationOf(x, o.Year, e.Id).Final):
		return rule.About(tx.AlreadyVerified, e.Id)
	case !c.Exists():
		enrolment = tx.Enrolment{Entity: e.Id, Year: o.Year, Day: x.Today()}
	}
	listUnder(x, &enrolment, e.Sectors...)
	enrolment.Region, enrolment.City, enrolment.Ended, enrolment.Document = e.Region, o.City, o.Ended, o.Document
	x.SetMessage(c, &enrolment)
	return nil
}

// correctEnrolment draws the consequences of changing an enrolment that exists.
func (f *firm) correctEnrolment(o *tx.SetEnrolment) {
	states := map[bool]string{false: "enrolled", true: "ended"}
	r := tx.CorrectionRecord{
		Public: true, Kind: "enrolment", Party: f.account.Holder.Id, Subject: f.Entity, Year: f.Year,
		OriginalDocument: f.enrolment.Document, Document: o.Document, Reason: correction.Stated(o.Reason),
		Changes: []tx.ValueChange{
			correction.Text("enrolment", states[f.enrolment.Ended], states[o.Ended]), correction.Text("city", f.enrolment.City, o.City),
		},
	}
	switch {
	case o.Ended:
		f.EndedHeight = f.x.Height
		f.save()
	case f.enrolment.Ended:
		r.OriginalHeight, r.Reason = f.EndedHeight, cmp.Or(r.Reason, correction.Standard(f.x, "the enrolment was restored"))
		if f.Restored = true; f.typedSinceEnd() {
			f.Revision++
		}
		f.save()
	}
	if r.Reason != "" || f.enrolment.Ended {
		correction.Record(f.x, r)
	}
}

// typedSinceEnd reports whether the public result is not the one that was confirmed before the enrolment ended.
func (f *firm) typedSinceEnd() bool {
	public, v := publicVerification(f.x, f.Year, f.Entity), f.verification(f.Confirmed)
	if public == nil || v == nil {
		return public != nil
	}
	return public.Tonnes != v.Tonnes || public.Verifier != v.Body || !bytes.Equal(public.ReportSha256, v.File.Sha256) ||
		f.EndedHeight != 0 && public.Height > f.EndedHeight
}

// firm is a firm's data year while a rule or a query works on it.
type firm struct {
	x *rule.Tx
	tx.FirmYear
	enrolment tx.Enrolment
	account   merger.Firm
	// The newest edition and its number, after withEdition.
	edition *edition.Edition
	number  uint32
	// previous is set by yearBefore.
	previous []previousYear
}

// firmOf reads only a firm's account and enrolment.
func firmOf(x *rule.Tx, year tx.Year, entity string) *firm {
	f := &firm{x: x, FirmYear: tx.FirmYear{Entity: entity, Year: year}}
	_, f.enrolment = book.EnrolmentOf(x, year, entity)
	f.account, _ = merger.FirmOf(x, entity, year)
	return f
}

// enrolled reports whether operations can continue the data year.
func (f *firm) enrolled() bool {
	return f.enrolment.Entity != "" && !f.enrolment.Ended && !f.account.Holder.Closed
}

// loadFirm also loads a firm that is not enrolled; all its records are then absent.
func loadFirm(x *rule.Tx, year tx.Year, entity string) *firm {
	f := firmOf(x, year, entity)
	if stored := get[tx.FirmYear](x, f.key(rangeFirmYear)); stored != nil {
		f.FirmYear = *stored
	}
	return f
}

func enrolledFirm(x *rule.Tx, year tx.Year, entity string) (*firm, *tx.Rejection) {
	f := loadFirm(x, year, entity)
	if !f.enrolled() {
		return nil, rule.About(tx.NotEnrolled, entity)
	}
	return f, nil
}

// supervisedFirm returns an enrolled firm of the asking city or province. The ministry supervises all.
func supervisedFirm(x *rule.Tx, year tx.Year, entity string) (*firm, *tx.Rejection) {
	f, n := enrolledFirm(x, year, entity)
	if n != nil {
		return nil, n
	}
	e := &f.account
	if x.Asker.Role != tx.Ministry && x.Asker.Id != e.Region && (x.Asker.Id != f.enrolment.City || x.Asker.Region != e.Region) {
		return nil, rule.About(tx.NotOwnEntity, e.Id+" of "+e.Region)
	}
	return f, nil
}

var originField = map[string]rule.Field{"Origin": {Chinese: "被合并单位", English: "Merged firm", Account: true, Optional: true}}

// representedFirm returns the asking firm, or the origin for which it speaks.
func representedFirm(x *rule.Tx, year tx.Year, origin string) (*firm, *tx.Rejection) {
	f, n := enrolledFirm(x, year, cmp.Or(origin, x.Asker.Id))
	if n == nil && f.account.Holder.Id != x.Asker.Id {
		return nil, rule.About(tx.NotOwnEntity, origin+" was not merged into "+x.Asker.Id)
	}
	return f, n
}

// filingFirm is representedFirm with the year's edition.
func filingFirm(x *rule.Tx, year tx.Year, origin string) (*firm, *tx.Rejection) {
	f, n := representedFirm(x, year, origin)
	if n != nil {
		return nil, n
	}
	return f, f.withEdition()
}

func (f *firm) withEdition() (n *tx.Rejection) {
	if f.edition, f.number, n = newestEdition(f.x, f.Year); n == nil {
		f.edition = f.edition.Extended(f.extended)
		n = f.checkForms()
	}
	return n
}

func (f *firm) key(r byte, parts ...any) []byte {
	return key(r, f.Year, append([]any{f.Entity}, parts...)...)
}
func (f *firm) save()                      { put(f.x, f.key(rangeFirmYear), &f.FirmYear) }
func (f *firm) plan() *tx.QualityPlan      { return get[tx.QualityPlan](f.x, f.key(rangePlan)) }
func (f *firm) report() *tx.EmissionReport { return get[tx.EmissionReport](f.x, f.key(rangeReport)) }
func (f *firm) hasReport() bool            { return f.x.At(f.key(rangeReport)).Exists() }

// reportStands reports whether the firm has a report that covers its present facilities.
func (f *firm) reportStands() bool { return f.Reopened == 0 && f.hasReport() }

func (f *firm) facility(id string) *tx.Facility {
	return get[tx.Facility](f.x, f.key(rangeFacility, id))
}

func (f *firm) verification(number uint32) *tx.VerificationReport {
	return get[tx.VerificationReport](f.x, f.key(rangeVerification, number))
}

// months returns a facility's entry in the firm's list, or nil.
func (f *firm) months(facility string) *tx.FacilityMonths {
	if i := slices.IndexFunc(f.Facilities, func(m tx.FacilityMonths) bool { return m.Facility == facility }); i >= 0 {
		return &f.Facilities[i]
	}
	return nil
}
