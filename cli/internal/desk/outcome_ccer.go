package desk

import (
	"bytes"
	"slices"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/node/api/ccerdata"
	"carbonledger/tx"
)

// project reports on the CCER file or the retirement that an operation is about.
func (o *achievement) project(op *tx.Operation) {
	message := form.Message(op)
	ofProject := ccerdata.ListProjectFilesRequest{Project: signed.Get[tx.ProjectNumber](message, "Project")}
	switch m := message.Addr().Interface().(type) {
	case *tx.CancelCCER, *tx.RetireCCER:
		o.retired(signed.Get[string](message, "Cancellation"))
	case *tx.SetCCERPrice:
		o.result("%v的基准价为每吨%v，自登记后的下一交易日起生效，届时显示在项目页和行情中。",
			"The base price of %v is %v a tonne. It applies, and is shown, from the trading day after this booking.", m.Batch, m.Price)
		o.linkScreen("ccer")
	case *tx.PublishProject:
		o.call("项目已公示", "Project published")
		o.projectFile(ccerdata.ListProjectFilesRequest{Party: o.party}, func(f *tx.ProjectFile) bool {
			return f.Report == 0 && bytes.Equal(f.DocumentSha256, m.DesignSha256) && namesOf(o.lookup).Project(f.Project).Design.Facility == m.Facility
		})
	case *tx.PublishReport:
		o.call("减排量已公示", "Report published")
		o.projectFile(ofProject, func(f *tx.ProjectFile) bool { return f.From == m.From && bytes.Equal(f.DocumentSha256, m.ReportSha256) })
	case *tx.CommentFile, *tx.AnswerComment, *tx.AttestFile, *tx.ApplyFile, *tx.ReviewFile, *tx.WithdrawFile:
		o.projectFile(ofProject, func(f *tx.ProjectFile) bool { return f.Report == signed.Get[uint32](message, "Report") })
	default:
		if p := ofProject.Project; p != 0 {
			o.link(o.v.T("查看项目", "See the project"), o.v.ccerProjectLink(p))
		}
	}
}

// projectFile reports on the newest file that matches.
func (o *achievement) projectFile(among ccerdata.ListProjectFilesRequest, matches func(*tx.ProjectFile) bool) {
	v := o.v
	defer o.linkScreen("ccer")
	var all []tx.ProjectFile
	v.attempt(func() { all = v.projectFiles(among) })
	for _, f := range slices.Backward(all) {
		if !matches(&f) {
			continue
		}
		o.result("项目编号%v。%v（%v）。", "Project number %v. %v (%v).",
			f.Project, v.ccerFileName(&f), v.words(ccerview.States[f.State]))
		if f.Report != 0 {
			o.result("减排量%v。", "Reduction: %v.", f.Tonnes)
			v.attempt(func() {
				if years := v.ccerYears(&f); len(years) > 0 && ccerTotal(years) != f.Tonnes {
					o.result("按现有绿证和扣减数据，可签发%v。",
						"With today's certificates and deductions, %v can be issued.", ccerTotal(years))
				}
			})
		}
		if f.Turn == tx.PublicsTurn {
			o.step("公示至%v，之后由审定与核查机构出具意见。",
				"Comments are open until %v. Then the body gives its opinion.", f.CommentsUntil)
		} else if f.Turn != tx.NobodysTurn {
			o.step("下一办理方：%v。", "It now waits for: %v.", v.words(ccerview.Turns[f.Turn]))
		}
		action := v.ccerAction(&f, 0)
		if action.Href == "" && action.Text != page.None {
			o.step("%v。", "%v.", action.Text)
		}
		o.link(action.Text, action.Href)
		o.link(v.T("查看项目", "See the project"), v.ccerFileLink(&f))
		return
	}
	o.unread()
}

func (o *achievement) retired(number string) {
	o.call("CCER已注销", "CCER retired")
	r, err := o.v.retirement(number)
	if err == nil {
		o.result("已注销%v，序列号%v。", "%v retired, with the serial numbers %v.", r.Tonnes(), r.Serials())
		certificate := o.v.retirementLink(number)
		o.link(certificate.Text, certificate.Href)
	} else if o.v.head.ProtocolVersion > 1 { // version 1 has no serial numbers
		o.unread()
	}
	o.linkScreen("ccer")
}
