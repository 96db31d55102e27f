package ccer

import (
	"cmp"
	"slices"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var reviewRules = []*rule.Rule{
	{
		Operation: "ReviewFile", Chinese: "登记审核", English: "review of a CCER file",
		Roles: rule.CCERRegistry, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut: wayout.Amend("ReviewFile ApplyFile").Note("until the submission is registered", "限于登记前").
			Or(wayout.Correct("CorrectProject OrderCompensation").
				Note("but issued units stay valid", "但已签发的减排量仍然有效")),
		Effects:  effect.IssueUnits,
		Audience: rule.Everybody,
		Says: "{Returned?return|pass} " + saysFile + " in review {Review} of 3, by document {Document}" +
			"[, and issue {Tonnes} to its owner]" + saysAccept,
		SaysChinese: "依据文件{Document}，在三级审核的第{Review}级{Returned?退回|通过}" + saysFileChinese +
			"[，并向业主签发{Tonnes}]" + saysAcceptChinese,
		Fields: map[string]rule.Field{"Accept": acceptField},
		Command: rule.Command{
			Use: "ccer review " + useFile + " --review {Review|1, 2 or 3} --document {Document|number of the review record} " +
				"[--tonnes {Tonnes|in the third review of a report: the tonnes to issue}] [--return {Returned|return it to its owner}]" +
				" [--accept {Accept|in the third review of a report: the findings that the document resolves, with commas between}]",
			Short: "Review a design or report; the third review registers it (CCER registry)",
			Long: `Review a design or report. Each of the three reviews is by another person. The third registers
a project, or issues a report's tonnes to the owner. "ccer show" has the tonnes to name, and the
findings. Return the report, or name each finding with --accept.`,
			Example: "000002 --report 1 --review 3 --tonnes 857,000 --document R-3",
			By:      "ccer-registry", Heading: "Verification bodies and the CCER registry",
		},
		Source: measures + ", Art. 15 and 22",
		Promise: "Records one of three reviews, each by a different person. The third repeats the checks of publication, subtracts " +
			"green certificates, and registers the project or issues the tonnes that it names. From version 3 on, it must accept " +
			"each finding of a report by name.",
		Reasons: []tx.Reason{
			tx.BadValue, tx.UnknownFile, tx.FileWrongState, tx.ProjectEnded, tx.BadDocument, tx.SamePerson, tx.OwnerBanned,
			tx.CompensationOwed, tx.BodyNotApproved, tx.BodyBanned, tx.ProjectExists, tx.PeriodOverlaps, tx.BuiltTooEarly, tx.NotCredited,
			tx.ProducedTooEarly, tx.OpenBusiness, tx.WrongGrid, tx.PeriodGap, tx.CertificatesMissing, tx.FormulaFailed,
			tx.ImpossibleValue, tx.ValueMissing, tx.FindingNotAccepted, tx.TonnesDiffer, tx.AmountOverflow,
		},
		Run: rule.By((*tx.Operation).GetReviewFile, reviewFile),
	},
}

// reviewStates are the states of a file before its first review and after each.
var reviewStates = [...]tx.FileState{tx.FileApplied, tx.FileReviewedOnce, tx.FileReviewedTwice, tx.FileRegistered}

const lastReview = 3

func reviewFile(x *rule.Tx, o *tx.ReviewFile) *tx.Rejection {
	issues := o.Review == lastReview && o.Report != 0 && !o.Returned
	if o.Review < 1 || o.Review > lastReview {
		return rule.About(tx.BadValue, "review")
	}
	if o.Tonnes != 0 && !issues {
		return rule.About(tx.BadValue, "tonnes")
	}
	if o.Accept != "" && !issues {
		return rule.About(tx.BadValue, "accept")
	}
	p, f, n := openFile(x, o.Project, o.Report, nil, reviewStates[o.Review-1])
	if n != nil {
		return n
	}
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	c, values := valuesAt(x, f)
	if n := addReviewer(x, values, int(o.Review)); n != nil {
		return n
	}
	f.State = reviewStates[o.Review]
	f.Reviews = append(f.Reviews, tx.FileReview{Day: x.Today(), Document: o.Document, Returned: o.Returned, Accepted: o.Accept})
	if o.Returned {
		f.State = tx.FileReturned
	}
	if f.State == tx.FileRegistered {
		if n := register(x, p, f, values, o); n != nil {
			return n
		}
	} else if x.Version >= change.Since && !o.Returned {
		if n := checkBody(x, f.Body, &p.Design, f.Report != 0); n != nil {
			return n
		}
	}
	// Past this point the review is recorded.
	x.SetMessage(c, values)
	putFile(x, f)
	return nil
}

// addReviewer credits a review to the first signer who made none of the earlier ones.
func addReviewer(x *rule.Tx, values *tx.FileValues, review int) *tx.Rejection {
	earlier := values.Reviewers[:review-1]
	for _, person := range x.SigningPersons() {
		if name := x.Asker.Id + "/" + person; x.OnePerson() || !slices.Contains(earlier, name) {
			values.Reviewers = append(earlier, name)
			return nil
		}
	}
	return rule.Counted(tx.SamePerson, "reviewers", review-1, review)
}

// checkEligible refuses a file that is a duplicate, outside a corrected crediting period, or too early for today's parameters.
func checkEligible(x *rule.Tx, p *tx.Project, f *tx.ProjectFile) *tx.Rejection {
	if n := checkNotDuplicate(x, p, f); n != nil {
		return n
	}
	if f.Report == 0 {
		return checkBuilt(x, p.Design.Built)
	}
	return cmp.Or(checkCredited(p, f.From, f.Until), checkAge(x, p, f, f.Applied))
}

// register checks a file once more, and registers the project or issues the report's tonnes.
func register(x *rule.Tx, p *tx.Project, f *tx.ProjectFile, values *tx.FileValues, o *tx.ReviewFile) *tx.Rejection {
	if n := checkOwner(x, p.Owner); n != nil {
		return n
	}
	if n := checkBody(x, f.Body, &p.Design, f.Report != 0); n != nil {
		return n
	}
	if n := checkEligible(x, p, f); n != nil {
		return n
	}
	if n := cmp.Or(checkIndexed(x), checkNotCorrecting(p)); n != nil {
		return n
	}
	if n := checkGrid(x, &p.Design); n != nil {
		return n
	}
	if f.Report == 0 {
		f.Closed, p.Registered = x.Today(), x.Today()
		places.Projects.Free(x, p.Owner, places.Forever)
		putProject(x, p)
		return nil
	}
	if n := checkNoGap(x, p, f.From, true); n != nil {
		return n
	}
	if missing := prepareIssue(x, p, f, values); missing != "" {
		return rule.About(tx.CertificatesMissing, missing)
	}
	years, n := compute(x, p, f, values, checked)
	if n != nil {
		return n
	}
	if n := checkAccepted(years, o.Accept); n != nil {
		return n
	}
	if f.Tonnes = sum(years); f.Tonnes != o.Tonnes {
		return rule.Counted(tx.TonnesDiffer, f.Name(), f.Tonnes, o.Tonnes)
	}
	supplyCell, supply := book.ReductionSupplyOf(x)
	for i := range years {
		if !book.Fits(supply.Registered, int64(years[i].Tonnes)) {
			return rule.About(tx.AmountOverflow, "CCER of all parties")
		}
		supply.Registered += int64(years[i].Tonnes)
	}
	// Past this point the tonnes are issued.
	f.Closed = x.Today()
	book.SetReductionSupply(x, supplyCell, supply)
	for i := range years {
		issue(x, p, f, &years[i], o.Document)
	}
	markCredited(x, termsOf(x, &p.Design), f)
	places.Reports.Free(x, p.Owner, places.Forever)
	p.Issued += f.Tonnes
	if values.CarriesLoss {
		registerLoss(p, f, years)
	}
	putProject(x, p)
	return nil
}

// issue adds a year's tonnes to its product and to the owner's holding.
func issue(x *rule.Tx, p *tx.Project, f *tx.ProjectFile, year *tx.ComputedYear, document string) {
	if year.Tonnes == 0 {
		return
	}
	name := tx.ProductName(p.Number, year.Year)
	batchCell, batch := book.ReductionNamed(x, name)
	if !batchCell.Exists() {
		batch = tx.Reduction{Batch: name, Project: p.Design.Name, ProjectNumber: p.Number, Document: document}
	}
	numbered := batch.Tonnes + batch.Reversed
	i := tx.ProductIssue{
		Batch: name, First: int64(numbered) + 1, Last: int64(numbered + year.Tonnes),
		Project: p.Number, Report: f.Report, ReportSha256: f.DocumentSha256, Day: x.Today(), Attested: year.Attested,
	}
	batch.Tonnes += year.Tonnes
	x.SetMessage(batchCell, &batch)
	c, product := book.ProductNamed(x, name)
	product.Batch, product.Project, product.Year, product.Issues = name, p.Number, year.Year, append(product.Issues, i)
	x.SetMessage(c, product)
	x.SetMessage(x.At(rule.AppendNumbers(append(rule.DayKey(nil, rangeIssue, i.Day), name+"\x00"...), i.Last)), &i)
	book.ChangeReduction(x, p.Owner, name, year.Tonnes)
}
