package ccer

import (
	"cmp"
	"strings"

	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var projectRules = []*rule.Rule{
	{
		Operation: "PublishProject", Chinese: "项目公示", English: "publication of a project",
		Roles: holders, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut: wayout.Withdraw("WithdrawFile").Note("until the third review", "限于第三次审核前").
			Or(wayout.Correct("CorrectProject").
				Note("except for the methodology and the body", "方法学和审定机构除外")),
		Effects:  effect.Unique,
		Audience: rule.Everybody,
		Says: `publish {party}'s project {"Name"} under the methodology {Methodology} {Version}, to be validated by {Body}` +
			"\nfacility {Facility} in {Region}[ on the grid {Grid}], built from {Built}" +
			"\ncrediting period {CreditingFrom} to {CreditingUntil}; design document {DesignSha256}" +
			"\nthe reduction is {UnderAllowances?demanded by law or|neither demanded by law nor} covered by allowances{Facts}",
		SaysChinese: `公示{party}的项目{"Name"}，适用方法学{Methodology} {Version}，由{Body}审定` +
			"\n设施{Facility}，位于{Region}[，接入{Grid}电网]，{Built}开工" +
			"\n计入期{CreditingFrom}至{CreditingUntil}；项目设计文件{DesignSha256}" +
			"\n该减排{UnderAllowances?属于|不属于}法定义务或配额管理范围{Facts}",
		Source:  measures + ", Art. 10 to 12",
		Promise: "Gives a project the next number and opens its design for comments. A facility has one project, also after a registered one has ended.",
		Reasons: []tx.Reason{
			tx.OwnerBanned, tx.CompensationOwed, tx.MethodologyNotInForce, tx.FileMissing, tx.UnknownRegion, tx.BadValue, tx.ConditionNotMet,
			tx.ImpossibleValue, tx.WrongGrid, tx.BuiltTooEarly, tx.UnderAllowances, tx.ProjectExists, tx.OpenBusiness,
			tx.BodyNotApproved, tx.BodyBanned, tx.TooMany,
		},
		Run: rule.By((*tx.Operation).GetPublishProject, publishProject),
	},
	{
		Operation: "EndProject", Chinese: "项目注销", English: "end of a project",
		Roles: ownerOrRegistry, Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: 2, Since: 2,
		WayOut: wayout.Correct("ReopenProject").
			Note("if it is registered; otherwise publish it again", "限于已登记的项目，未登记的可以重新公示"),
		Effects:     effect.EndProject,
		Audience:    rule.Everybody,
		Preparable:  true,
		Says:        "end the project {Project} permanently[, by document {Document}]",
		SaysChinese: "[依据文件{Document}]永久注销项目{Project}",
		Command: rule.Command{
			Use:   "ccer end {Project} [--document {Document|number of the decision; the CCER registry needs one}]",
			Short: "End a project (project owner, CCER registry)",
			Long: `End a project. Its open submissions can go no further, and its credits stay valid.
If it was registered, its facility can have no other project. "ccer reopen" continues it.
To sell a project, use "ccer transfer-project" instead.`,
			Example: "000002",
			By:      "owner", Heading: "Project owners",
		},
		Source:  measures + ", Art. 16",
		Promise: "Ends a project. A project that was never registered frees its facility, so the registry can remove a false claim.",
		Reasons: []tx.Reason{tx.UnknownProject, tx.NotOwnFile, tx.BadDocument, tx.ProjectEnded},
		Run:     rule.By((*tx.Operation).GetEndProject, endProject),
	},
}

// checkOwner refuses an owner that may not apply.
func checkOwner(x *rule.Tx, owner string) *tx.Rejection {
	if n := checkNotBanned(x, owner); n != nil {
		return n
	}
	return book.CheckNoCompensation(x, owner)
}

func checkNotBanned(x *rule.Tx, owner string) *tx.Rejection {
	switch _, s := book.StandingOf(x, owner); {
	case s.BannedPermanently:
		return rule.About(tx.OwnerBanned, owner)
	case x.Today() < s.BannedUntil:
		return rule.Counted(tx.OwnerBanned, owner, s.BannedUntil, x.Today())
	}
	return nil
}

// shortName reports whether a name has 1 to 64 characters, and no space at either end.
func shortName(s string) bool {
	return rule.PrintableText(s, rule.MaxDocument) && !strings.HasPrefix(s, " ") && !strings.HasSuffix(s, " ")
}

// checkDesign checks a project at its publication and after a correction.
func checkDesign(x *rule.Tx, o *tx.PublishProject) *tx.Rejection {
	terms, m := methodologyOf(x, o)
	if r, ok := x.Account(o.Region); !ok || r.Role != tx.RegionDepartment {
		return rule.About(tx.UnknownRegion, o.Region)
	}
	longest := int64(cmp.Or(terms.MostYears, maxCreditingYears))
	switch {
	case !shortName(o.Name):
		return rule.About(tx.BadValue, "name")
	case !shortName(o.Facility), x.Version >= change.Since && FacilityKey(o.Facility) == "":
		return rule.About(tx.BadValue, "facility")
	case m.UsesGrid() && gridFactor(x, o.Grid, x.Today().Year()) == nil, !m.UsesGrid() && o.Grid != "":
		return rule.About(tx.BadValue, "grid")
	case !o.Built.Valid() || o.Built > x.Today():
		return rule.About(tx.BadValue, "built")
	case !o.CreditingFrom.Valid() || !o.CreditingUntil.Valid() || o.CreditingFrom < o.Built || o.CreditingUntil < o.CreditingFrom,
		o.CreditingUntil >= addYears(o.CreditingFrom, longest), o.CreditingUntil.Next() < addYears(o.CreditingFrom, int64(terms.LeastYears)):
		return rule.About(tx.BadValue, "crediting period")
	}
	if n := cmp.Or(m.CheckProject(o.Facts), checkGrid(x, o)); n != nil {
		return n
	}
	if n := checkBuilt(x, o.Built); n != nil {
		return n
	}
	if o.UnderAllowances {
		return rule.No(tx.UnderAllowances)
	}
	return nil
}

func publishProject(x *rule.Tx, o *tx.PublishProject) *tx.Rejection {
	if n := checkOwner(x, x.Asker.Id); n != nil {
		return n
	}
	_, m := methodologyAt(x, o.Methodology, o.Version)
	if !inForce(m, x.Today()) {
		return rule.About(tx.MethodologyNotInForce, o.Methodology+" "+o.Version)
	}
	if n := needHash(o.DesignSha256, "design document"); n != nil {
		return n
	}
	if n := checkDesign(x, o); n != nil {
		return n
	}
	if n := checkFacilityFree(x, o.Facility); n != nil {
		return n
	}
	if n := checkBody(x, o.Body, o, false); n != nil {
		return n
	}
	count := book.ProjectCount(x)
	number := tx.ProjectNumber(count.Number() + 1)
	if number > tx.MaxProjectNumber {
		return rule.Counted(tx.TooMany, "projects", tx.MaxProjectNumber, number)
	}
	if n := places.Projects.Take(x, places.Forever); n != nil {
		return n
	}
	// This place is never freed: a withdrawn project keeps its number, and stays on the public site.
	if n := places.ProjectsYearly.Take(x, endOfYear(x)); n != nil {
		return n
	}
	// Past this point the project is published.
	x.SetNumber(count, int64(number))
	claimFacility(x, o.Facility, number)
	countProjects(x, x.Asker.Id, 1)
	putProject(x, &tx.Project{Number: number, Owner: x.Asker.Id, Design: *o, Published: x.Today()})
	putFile(x, newFile(x, number, 0, o.Body, o.DesignSha256))
	return nil
}

func countProjects(x *rule.Tx, owner string, more int64) {
	c, s := book.StandingOf(x, owner)
	s.LiveProjects += more
	x.SetMessage(c, s)
}

func endProject(x *rule.Tx, o *tx.EndProject) *tx.Rejection {
	c, p := projectAt(x, o.Project)
	byRegistry := x.Asker.Role == tx.CCERRegistry
	switch {
	case !c.Exists():
		return rule.About(tx.UnknownProject, o.Project.String())
	case !byRegistry && p.Owner != x.Asker.Id:
		return rule.About(tx.NotOwnFile, o.Project.String())
	case (byRegistry || o.Document != "") && rule.ValidDocument(o.Document) != nil:
		return rule.ValidDocument(o.Document)
	case p.Ended != 0:
		return rule.About(tx.ProjectEnded, o.Project.String())
	}
	// Past this point the project ends.
	closeProject(x, p, o.Document)
	return nil
}

// closeProject ends a project that has not ended. One that was never registered frees its facility.
func closeProject(x *rule.Tx, p *tx.Project, document string) {
	if p.Registered == 0 {
		x.SetNumber(facilityAt(x, p.Design.Facility), 0)
		places.Projects.Free(x, p.Owner, places.Forever)
	}
	freeOpenReports(x, p)
	p.Ended, p.EndDocument = x.Today(), document
	countProjects(x, p.Owner, -1)
	putProject(x, p)
}

// freeOpenReports frees the places of the reports that can go no further when their project ends.
func freeOpenReports(x *rule.Tx, p *tx.Project) {
	for _, period := range p.Periods {
		if _, f := fileAt(x, p.Number, period.Report); f.State != tx.FileRegistered {
			places.Reports.Free(x, p.Owner, places.Forever)
		}
	}
}
