package emission

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/internal/writers"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A firm names the writer of its report without the writer's signature, and the writer cannot be commissioned in that
// province and year. Without a correction, one firm could therefore exclude any body from a whole province.
var writerRules = []*rule.Rule{
	{
		Operation: "CorrectWriter", Chinese: "更正排放报告的编制机构", English: "correction of a report's writer",
		Roles: rule.Region, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      wayout.Correct("CorrectWriter"),
		Effects:     effect.Unique,
		Audience:    rule.Audience{Parties: "Entity"},
		Says:        "record by document {Document} that the emission report of {Entity} for {Year} was written by {Writer?|the firm itself}",
		SaysChinese: "依据文件{Document}认定：{Entity} {Year}年度的排放报告由{Writer?|该单位自行}编制",
		Source:      "design: independence of verification bodies (Interim Regulations, Art. 13)",
		Promise: "Overrides the company's statement of who wrote its report, also in later versions of the report. It decides which " +
			"bodies can be commissioned from now on. From version 3 on, the writer can no longer verify in the province, and its " +
			"verification of this report must be repeated by another body, even if it was confirmed.",
		Reasons: []tx.Reason{tx.BadDocument, tx.NotEnrolled, tx.NotOwnEntity, tx.NoReport, tx.BadValue, tx.NothingChanged},
		Run:     rule.By((*tx.Operation).GetCorrectWriter, correctWriter),
	},
}

func correctWriter(x *rule.Tx, o *tx.CorrectWriter) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	f, n := supervisedFirm(x, o.Year, o.Entity)
	if n != nil {
		return n
	}
	report := f.report()
	if report == nil {
		return rule.About(tx.NoReport, o.Entity)
	}
	if n := validWriter(x, o.Writer); n != nil {
		return n
	}
	key := book.BodyKey(x, o.Writer)
	if report.WriterCorrection != nil && report.WriterKey == key {
		return rule.About(tx.NothingChanged, o.Entity)
	}
	countWriter(x, report, -1)
	report.WriterKey, report.WriterCorrection = key, o
	countWriter(x, report, 1)
	put(x, f.key(rangeReport), report)
	if v := f.verification(f.Confirmed); x.Version >= change.Since && v.GetRevision() == f.Revision && f.wroteReport(v.Body) {
		f.Revision++
		f.save()
	}
	return nil
}

// validWriter accepts an account id, a unified social credit code, or no writer.
func validWriter(x *rule.Tx, writer string) *tx.Rejection {
	if writer == "" || tx.ValidUSCC(writer) {
		return nil
	}
	if _, ok := x.Account(writer); !ok {
		return rule.About(tx.BadValue, "writer: use an account id or a unified social credit code")
	}
	return nil
}

func countWriter(x *rule.Tx, report *tx.EmissionReport, change int64) {
	if report.WriterKey != "" {
		c := writers.Cell(x, report.Year, report.Region, report.WriterKey)
		x.SetNumber(c, c.Number()+change)
	}
}

// wroteReport reports whether a body wrote this firm's report.
func (f *firm) wroteReport(body string) bool {
	writer := f.report().GetWriterKey()
	return writer != "" && book.BodyKey(f.x, writer) == book.BodyKey(f.x, body)
}

// conflicted reports whether a body lacks the independence to verify this firm.
func (f *firm) conflicted(body string) bool {
	return writers.Wrote(f.x, f.Year, f.account.Region, body) || f.wroteReport(body)
}

// mayVerify reports whether a body has an open account, no ban and no conflict.
func (f *firm) mayVerify(body string) bool {
	a, ok := f.x.Account(body)
	return ok && !a.Closed && !book.Banned(f.x, body) && !f.conflicted(body)
}
