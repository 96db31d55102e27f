package ccer

import (
	"slices"

	"carbonledger/state/internal/change"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/places"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// How sentences and commands name a file.
const (
	saysFile        = "{Report?report |the design}[{Report}] of project {Project}"
	saysFileChinese = "项目{Project}的{Report?第|设计文件}[{Report}份报告]"
	useFile         = "{Project} [--report {Report|number of the report (default: the project's design)}]"
)

var fileRules = []*rule.Rule{
	{
		Operation: "AttestFile", Chinese: "审定与核查", English: "validation or verification of a CCER file",
		Roles: rule.Verifier, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut: wayout.Amend("WithdrawFile").Note("by the owner, until the third review", "由业主在第三次审核前办理").
			Or(wayout.Correct("CorrectProject").Note("unless the opinion is negative", "否定意见除外")),
		Effects:  effect.Attest,
		Audience: rule.Everybody,
		Says: "give a {Negative?negative|positive} opinion {OpinionSha256} on " + saysFile + ", with the commitment {CommitmentSha256}" +
			"[; the owner lost {OwnerDays} days][\nin place of the published facts:{Facts}][\nin place of the published values:{Years}]",
		SaysChinese: "对" + saysFileChinese + "出具{Negative?否定|肯定}意见{OpinionSha256}，附承诺书{CommitmentSha256}" +
			"[；因业主延误{OwnerDays}天][\n以下列事实替代公示内容：{Facts}][\n以下列数据替代公示内容：{Years}]",
		Source: measures + ", Art. 13 and 20; " + bodiesRules + ", 4.7 and 4.8",
		Promise: "Records the body's opinion once comments are closed and answered. Three persons sign: team leader, reviewer and " +
			"decider. A positive opinion fixes the values and grid factors; a negative one ends the submission.",
		Reasons: []tx.Reason{
			tx.UnknownFile, tx.NotOwnFile, tx.FileWrongState, tx.ProjectEnded, tx.FileMissing, tx.CommentsOpen, tx.CommentNotAnswered,
			tx.BodyNotApproved, tx.BodyBanned, tx.SamePerson, tx.BadValue, tx.ValueMissing, tx.ConditionNotMet, tx.FormulaFailed,
			tx.ImpossibleValue,
		},
		Run: rule.By((*tx.Operation).GetAttestFile, attestFile),
	},
	{
		Operation: "ApplyFile", Chinese: "申请登记", English: "application to register a CCER file",
		Roles: holders, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Withdraw("WithdrawFile").Note("until the third review", "限于第三次审核前"),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "apply to register " + saysFile + ", with the commitment {CommitmentSha256} that it is true and unique",
		SaysChinese: "申请登记" + saysFileChinese + "，附真实性和唯一性承诺书{CommitmentSha256}",
		Command: rule.Command{
			Use:     "ccer apply " + useFile + " --commitment {CommitmentSha256|the owner's commitment: its file, or its SHA-256}",
			Short:   "Apply to register an attested design or report (project owner)",
			Example: "000002 --report 1 --commitment commitment.pdf",
			By:      "owner", Heading: "Project owners",
		},
		Source:  measures + ", Art. 14 and 21",
		Promise: "Sends an attested or returned submission to the CCER registry. The three reviews start again.",
		Reasons: []tx.Reason{
			tx.UnknownFile, tx.NotOwnFile, tx.FileWrongState, tx.ProjectEnded, tx.OwnerBanned, tx.CompensationOwed, tx.FileMissing,
			tx.ProducedTooEarly, tx.BodyNotApproved, tx.BodyBanned,
		},
		Run: rule.By((*tx.Operation).GetApplyFile, applyFile),
	},
	{
		Operation: "WithdrawFile", Chinese: "撤回文件", English: "withdrawal of a CCER file",
		Roles: holders, Right: tx.RightPrepare, Persons: 1, Since: 2, Preparable: true,
		WayOut:      wayout.Final.Note("the owner can publish a new submission", "业主可以重新公示"),
		Effects:     effect.Withdraw,
		Audience:    rule.Everybody,
		Says:        "withdraw " + saysFile,
		SaysChinese: "撤回" + saysFileChinese,
		Command: rule.Command{
			Use:     "ccer withdraw " + useFile,
			Short:   "Withdraw a design or report that is not registered (project owner)",
			Example: "000002 --report 1",
			By:      "owner", Heading: "Project owners",
		},
		Source:  "design: a mistake must not block a facility or a period",
		Promise: "Withdraws a submission, and frees its facility or its period.",
		Reasons: []tx.Reason{tx.UnknownFile, tx.NotOwnFile, tx.FileWrongState, tx.ProjectEnded},
		Run:     rule.By((*tx.Operation).GetWithdrawFile, withdrawFile),
	},
}

// attesters are the persons of a body who sign an opinion.
const attesters = 3

func newFile(x *rule.Tx, project tx.ProjectNumber, report uint32, body string, document []byte) *tx.ProjectFile {
	return &tx.ProjectFile{
		Project: project, Report: report, State: tx.FilePublished, Owner: x.Asker.Id, Body: body, DocumentSha256: document,
		Published: x.Today(), CommentDays: uint32(x.WholeOn(parameterCommentDays, x.Today())),
	}
}

// openFile returns a file that is in one of the states, and its project. Unless sender is nil, it names the only
// party that may act.
func openFile(x *rule.Tx, project tx.ProjectNumber, report uint32, sender func(*tx.ProjectFile) string, states ...tx.FileState,
) (*tx.Project, *tx.ProjectFile, *tx.Rejection) {
	c, f := fileAt(x, project, report)
	_, p := projectAt(x, project)
	f.Project, f.Report, f.Owner = project, report, p.Owner
	switch {
	case !c.Exists():
		return nil, nil, rule.About(tx.UnknownFile, f.Name())
	case sender != nil && sender(f) != x.Asker.Id:
		return nil, nil, rule.About(tx.NotOwnFile, f.Name())
	case !slices.Contains(states, f.State):
		return nil, nil, rule.About(tx.FileWrongState, f.State.String())
	case p.Ended != 0:
		return nil, nil, rule.About(tx.ProjectEnded, project.String())
	}
	return p, f, nil
}

// abandon ends a file that is not registered, and frees its facility or its period.
func abandon(x *rule.Tx, p *tx.Project, f *tx.ProjectFile, state tx.FileState) {
	f.State, f.Closed = state, x.Today()
	putFile(x, f)
	if f.Report == 0 {
		closeProject(x, p, "")
		return
	}
	places.Reports.Free(x, p.Owner, places.Forever)
	p.Periods = slices.DeleteFunc(p.Periods, func(period tx.ProjectPeriod) bool { return period.Report == f.Report })
	putProject(x, p)
}

func attestFile(x *rule.Tx, o *tx.AttestFile) *tx.Rejection {
	p, f, n := openFile(x, o.Project, o.Report, (*tx.ProjectFile).GetBody, tx.FilePublished)
	if n != nil {
		return n
	}
	if n := needHash(o.OpinionSha256, "opinion"); n != nil {
		return n
	}
	if n := needHash(o.CommitmentSha256, "commitment"); n != nil {
		return n
	}
	if last := commentsUntil(x, f); x.Today() <= last {
		return rule.Counted(tx.CommentsOpen, f.Name(), last, x.Today())
	}
	// An owner must not be able to ward off a negative opinion by keeping silent.
	if f.Unanswered > 0 && !o.Negative {
		return rule.Counted(tx.CommentNotAnswered, f.Name(), f.Comments-f.Unanswered, f.Comments)
	}
	if n := checkBody(x, f.Body, &p.Design, f.Report != 0); n != nil {
		return n
	}
	if n := x.NeedPersons(attesters); n != nil {
		return n
	}
	switch {
	case len(o.Facts) > 0 && (o.Negative || f.Report != 0):
		return rule.About(tx.BadValue, "facts")
	case len(o.Years) > 0 && (o.Negative || f.Report == 0):
		return rule.About(tx.BadValue, "years")
	case int64(o.OwnerDays) > int64((x.Today().Start()-f.Published.Start())/rule.DayLength):
		return rule.About(tx.BadValue, "owner days")
	}
	f.State, f.Attested, f.OwnerDays = tx.FileAttested, x.Today(), o.OwnerDays
	f.OpinionSha256, f.BodyCommitmentSha256 = o.OpinionSha256, o.CommitmentSha256
	switch {
	case o.Negative:
		abandon(x, p, f, tx.FileRefused)
		return nil
	case f.Report == 0:
		return validate(x, p, f, o.Facts)
	}
	return verify(x, p, f, o.Years)
}

// validate records a positive opinion on a design.
func validate(x *rule.Tx, p *tx.Project, f *tx.ProjectFile, facts []tx.MonitoredValue) *tx.Rejection {
	if len(facts) > 0 {
		p.Design.Facts = facts
	}
	_, m := methodologyOf(x, &p.Design)
	if n := m.CheckProject(p.Design.Facts); n != nil {
		return n
	}
	// Past this point the design is validated.
	putProject(x, p)
	putFile(x, f)
	return nil
}

// verify records a positive opinion on a report.
func verify(x *rule.Tx, p *tx.Project, f *tx.ProjectFile, attested []tx.MonitoredYear) (n *tx.Rejection) {
	c, values := valuesAt(x, f)
	if values.GridFactors, n = currentGridFactors(x, p, f); n != nil {
		return n
	}
	var years []tx.ComputedYear
	if len(attested) > 0 {
		values.Years = attested
		years, n = computeFiled(x, p, f, values)
	} else {
		years, n = compute(x, p, f, values, checked)
	}
	if n != nil {
		return n
	}
	if n := checkBounded(years); n != nil {
		return n
	}
	// Past this point the report is verified.
	if notePendingLoss(x, p, f, years) {
		putProject(x, p)
	}
	f.Tonnes = sum(years)
	x.SetMessage(c, values)
	putFile(x, f)
	return nil
}

func applyFile(x *rule.Tx, o *tx.ApplyFile) *tx.Rejection {
	p, f, n := openFile(x, o.Project, o.Report, (*tx.ProjectFile).GetOwner, tx.FileAttested, tx.FileReturned)
	if n != nil {
		return n
	}
	if n := checkOwner(x, f.Owner); n != nil {
		return n
	}
	if n := needHash(o.CommitmentSha256, "commitment"); n != nil {
		return n
	}
	if n := checkAge(x, p, f, x.Today()); n != nil && f.Report != 0 {
		return n
	}
	if x.Version >= change.Since {
		if n := checkBody(x, f.Body, &p.Design, f.Report != 0); n != nil {
			return n
		}
	}
	// Past this point the registry has the file.
	f.State, f.Applied, f.Reviews, f.OwnerCommitmentSha256 = tx.FileApplied, x.Today(), nil, o.CommitmentSha256
	putFile(x, f)
	return nil
}

func withdrawFile(x *rule.Tx, o *tx.WithdrawFile) *tx.Rejection {
	p, f, n := openFile(x, o.Project, o.Report, (*tx.ProjectFile).GetOwner,
		tx.FilePublished, tx.FileAttested, tx.FileApplied, tx.FileReviewedOnce, tx.FileReviewedTwice, tx.FileReturned)
	if n != nil {
		return n
	}
	// Past this point the file is withdrawn.
	abandon(x, p, f, tx.FileWithdrawn)
	return nil
}
