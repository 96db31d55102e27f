package pitfall

import (
	"slices"

	"carbonledger/tx"
)

var (
	bodyConflicted = &fault{
		Text{EN: "The body commissioned for %s also wrote an emission report in that province and year, but its verification is accepted.",
			ZH: "受托核查%s的机构在该省该年度编制过排放报告，但其核查结果仍会被受理。"},
		Text{EN: "The province should commission another body, and confirm only that body's result.", ZH: "请由省级主管部门另行委托机构，并只确认该机构的核查结果。"},
	}
	banMissesCCER = &fault{
		Text{EN: "The ban does not keep %s from validating and verifying CCER projects.", ZH: "此禁令不能阻止%s继续审定和核查CCER项目。"},
		Text{EN: "Have the market regulator withdraw the body's approval too.",
			ZH: "请同时由市场监管部门撤销对该机构的批准。"},
	}
	bodyBanned = &fault{
		Text{EN: "A banned body's opinion is accepted, and can lead to credits (%s).", ZH: "已被禁止从业的机构出具的意见仍会被受理，并可能据此签发减排量（%s）。"},
		Text{EN: "The owner should publish the submission with another body, after withdrawing it if necessary.", ZH: "请业主改选其他机构公示该文件；已公示的请先撤回。"},
	}
)

// isBody reports whether a name, which is an account's id or a credit code, is that of a body's account.
func (c *checker) isBody(name, account string) bool {
	return name != "" && account != "" && (name == account ||
		name == find(c.parties(tx.VerificationBody), func(p tx.Party) bool { return p.Id == account }).USCC)
}

func (c *checker) independence(entity string, year tx.Year) {
	c.warn(bodyConflicted, entity, func() bool {
		y := c.firmYear(entity, year)
		writer := y.Report.GetFiling().Writer
		if correction := y.Report.GetWriterCorrection(); correction != nil {
			writer = correction.Writer
		}
		return c.isBody(writer, y.Progress.Enrolment.Body)
	})
}

// correctWriter relies on the read rights: a province reads the progress of its own firms.
func (c *checker) correctWriter(o *tx.CorrectWriter) {
	var firms []tx.EmissionProgress
	c.warnIfUnread(bodyConflicted, o.Entity, func() { firms = c.progress(o.Year) })
	for _, p := range firms {
		c.warn(bodyConflicted, p.Enrolment.Entity, func() bool { return !p.Enrolment.Ended && c.isBody(o.Writer, p.Enrolment.Body) })
	}
}

func (c *checker) ban(o *tx.BanBody) {
	c.warn(banMissesCCER, o.Body, func() bool {
		return o.Term != tx.BanLifted &&
			slices.ContainsFunc(c.approvals(), func(a tx.BodyApproval) bool { return a.Withdrawn == 0 && c.isBody(o.Body, a.Body) })
	})
}

func (c *checker) ccerBody(body string) {
	c.warn(bodyBanned, body, func() bool {
		return slices.ContainsFunc(c.bans(), func(b tx.BodyBan) bool {
			return (b.Until == 0 || c.head.Time.Day() < b.Until) && c.isBody(b.Ban.Body, body)
		})
	})
}

func (c *checker) ccerFile(project tx.ProjectNumber, report uint32) {
	var body string
	c.warnIfUnread(bodyBanned, project.String(), func() { body = c.file(project, report).Body })
	if body != "" {
		c.ccerBody(body)
		c.ccerCredit(project, report)
	}
}
