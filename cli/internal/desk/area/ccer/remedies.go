package ccer

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

// designValues returns a design by the names of the fields that correct it.
func designValues(d *tx.PublishProject) map[string]string {
	return map[string]string{
		"Name": d.Name, "Facility": d.Facility, "Region": d.Region, "Grid": d.Grid, "Built": d.Built.String(),
		"CreditingFrom": d.CreditingFrom.String(), "CreditingUntil": d.CreditingUntil.String(),
	}
}

func showCorrection(f *projectForm) {
	f.Page.Lead = f.T("已填入现有内容，只需修改有误之处。原来签署过的单位须会签。"+
		"多签发的减排量须在30日内补偿，少签发的予以补发。",
		"The present values are filled in: change only what is wrong. Those who signed them sign again. "+
			"Excess tonnes must be compensated within 30 days, and a shortfall is issued.")
	present := designValues(&f.project.Design)
	if f.project.Issued == 0 && f.project.Reports == 0 {
		f.Omit("Refresh")
	}
	if f.file.Report != 0 {
		f.Page.Caption = fileName(f.Visit, &f.file)
		f.Omit(append(slices.Collect(maps.Keys(present)), "DesignSha256")...)
		f.addYears(f.T("核算期：%v至%v。", "Period: %v to %v.", f.file.From, f.file.Until))
	} else {
		f.Omit("Series")
		f.adaptDesign()
		for name, value := range present {
			f.Field(name).Value, f.Field(name).Optional = value, false
		}
		f.addFacts("")
	}
	f.Inputs.Fields = append(f.Inputs.Fields, page.Field{Name: "seen", Control: page.Hidden, Value: f.version()})
	for _, name := range append(f.accepted(), findingsIn(f.In.Errors)...) {
		known := append(slices.Clone(f.terms.Limits.GetChecks()), signed.LedgerFinding(name))
		f.addAcceptance(core.Find(known, func(check tx.MethodologyCheck) bool { return check.Name == name }))
	}
}

// version hashes the values that a correction starts from, to detect a concurrent correction.
func (f *projectForm) version() string {
	d := &f.project.Design
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, designValues(d), d.Facts, f.filedValues())))
}

// readCorrection returns what differs from the ledger.
func readCorrection(f *projectForm) any {
	if seen := f.In.Values.Get("seen"); seen != "" && seen != f.version() {
		f.In.Fail("", "您打开页面后，项目已被更正。"+
			"表中未改动的旧值会撤销那次更正，请对照项目页面逐项核对。",
			"The project was corrected after you opened this page. The old values in this form would undo that: "+
				"compare them with its page.")
	}
	f.Omit("Years")
	o, d := readGenerated(f).(*tx.CorrectProject), &f.project.Design
	domain.ClearIfSame(&o.Name, d.Name)
	domain.ClearIfSame(&o.Facility, d.Facility)
	domain.ClearIfSame(&o.Region, d.Region)
	domain.ClearIfSame(&o.Grid, d.Grid)
	domain.ClearIfSame(&o.Built, d.Built)
	domain.ClearIfSame(&o.CreditingFrom, d.CreditingFrom)
	domain.ClearIfSame(&o.CreditingUntil, d.CreditingUntil)
	if f.file.Report != 0 {
		o.Years = f.readYears()
	} else if len(o.Facts) == 0 {
		_, o.Facts = f.readFacts()
	}
	if len(o.Years) == 0 && o.Series == nil {
		o.Report = 0
	}
	o.Accept = cmp.Or(o.Accept, strings.Join(f.accepted(), ","))
	return o
}

// showStanding shows the project's figures, and what an action does to it.
func (f *projectForm) showStanding(zh, en string) {
	f.Page.Lead = f.T(zh, en)
	f.Page.Add(f.figures())
}

func showTransfer(f *projectForm) {
	f.showStanding("办理中的文件和待补偿数量随项目转移，已签发的减排量不转移。"+
		"新旧业主和注册登记机构均须签名。",
		"Open submissions and unpaid compensation move with the project; issued credits do not. "+
			"Both owners and the CCER registry sign.")
	f.Fix("From", f.project.Owner)
	f.Fix("Owed", int64(f.project.Owed))
}

func showReopening(f *projectForm) {
	f.showStanding("已签发的时段不再重复签发。业主和注册登记机构均须签名；"+
		"被撤销的项目还须主管部门同意。",
		"Credited periods stay credited. "+
			"The owner and the CCER registry sign, and after a revocation also the province or the ministry.")
	if !f.project.Revoked {
		f.Fix("LiftBan", "no")
	}
}

func showEnd(f *projectForm) {
	f.showStanding("办理中的文件将停止办理，已签发的减排量仍然有效。",
		"Open submissions go no further. Issued credits stay valid.")
	f.Field("Document").Optional = !f.Is(tx.CCERRegistry)
}

func showRevocation(f *projectForm) {
	f.showStanding("项目终止，业主在规定年限内不得申请。买方持有的减排量仍然有效。"+
		"须由省级主管部门或生态环境部会签。",
		"The project ends and its owner is banned from applying. Buyers keep their credits. "+
			"The province or the ministry also signs.")
}

// selectSubject omits either the project or the inputs for a manually entered batch, and reports which form remains.
func selectSubject(f *core.Form) (ofBatch bool) {
	if f.In.Values.Has("Batch") {
		f.Omit("Project")
		return true
	}
	f.Omit("Batch", "Owner")
	return false
}

// showCompensation is like showChosen, but also accepts a manually entered batch, for which it does not call adapt.
func showCompensation(adapt func(*projectForm)) func(*core.Form) {
	return func(f *core.Form) {
		if selectSubject(f) {
			newProjectForm(f).generate()
			return
		}
		showChosen(amongProjects, adapt)(f)
		if f.Inputs == nil && f.Head.ProtocolVersion >= 4 {
			f.Page.Add(page.Buttons{{Text: f.T("改选手工录入的批次", "Name a manually entered batch instead"),
				Href: f.Action(f.Generated.Rule.Operation) + "?Batch="}})
		}
	}
}

func readCompensation(f *projectForm) any {
	selectSubject(f.Form)
	return readGenerated(f)
}

func showOrder(f *projectForm) {
	f.showStanding("补偿完毕前，业主只能买入或等量注销CCER。须由省级主管部门或生态环境部会签。",
		"Until it has paid, the owner can only buy CCER or retire them as compensation. The province or the ministry also signs.")
	f.Field("Tonnes").Hint = f.T("最多%v。", "At most %v.", f.project.Issued-f.project.Ordered)
}

func showOrderCorrection(f *projectForm) {
	f.showStanding("调减部分如已注销，将补发给业主。须由省级主管部门或生态环境部会签。",
		"Tonnes that were paid in excess are issued again. The province or the ministry also signs.")
	f.Field("Tonnes").Hint = f.T("现已责令%v。", "%v are ordered at present.", f.project.Ordered-f.project.Excess)
	if f.project.Owed == 0 {
		f.Omit("Deadline")
	}
	f.Field("Deadline").Hint = f.T("现为%v，不变请留空。", "It is %v. Leave this empty to keep it.",
		standingOf(f.Visit, f.project.Owner).Deadline)
}

// forceLink leads to the forced compensation of an overdue debt. It has no address otherwise.
func forceLink(v *core.Visit, s *tx.OwnerStanding) page.Link {
	if !v.Is(tx.CCERRegistry) || s.Owed == 0 || s.Deadline >= v.Head.Day {
		return page.Link{Text: page.None}
	}
	return page.Link{Text: v.T("强制注销", "Force the compensation"), Href: v.Action("ForceCompensation", "Owner", s.Owner)}
}

func showForce(f *projectForm) {
	s := standingOf(f.Visit, f.In.Values.Get("Owner"))
	if s.Owed == 0 {
		f.Inputs, f.Page.Lead = nil, f.T("请选择逾期未补偿的业主。", "Choose an owner whose compensation is overdue.")
		f.Page.Add(sanctionTable(f.Visit))
		return
	}
	f.Page.Caption = f.Name(s.Owner)
	f.Page.Lead = f.T("该业主应于%v前补偿%v。将按下列顺序注销所选批次，至补足为止，并永久禁止其申请。",
		"By %v the owner had to retire %v. "+
			"The chosen batches are cancelled in this order up to that debt, and it is banned permanently.",
		s.Deadline, s.Owed)
	f.Fix("Owner", s.Owner)
	f.Inputs.Table = f.Table(text("业主持有的CCER", "The owner's CCER"), text("批次|可用（吨）", "Batch|Free (t)"))
	for _, h := range domain.FreeCCER(f.Visit, s.Owner) {
		f.Inputs.Table.Row(page.Cell{Text: h.Batch, Pick: h.Batch}, h.Tonnes)
	}
}

func readForce(f *projectForm) any {
	o := readGenerated(f).(*tx.ForceCompensation)
	o.Batches = append(o.Batches, slices.Sorted(slices.Values(f.In.Values["pick"]))...)
	return o
}
