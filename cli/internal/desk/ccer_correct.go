package desk

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/methodology"
	"carbonledger/tx"
)

// ccerDesignValues returns a design by the names of the fields that correct it.
func ccerDesignValues(d *tx.PublishProject) map[string]string {
	return map[string]string{
		"Name": d.Name, "Facility": d.Facility, "Region": d.Region, "Grid": d.Grid, "Built": d.Built.String(),
		"CreditingFrom": d.CreditingFrom.String(), "CreditingUntil": d.CreditingUntil.String(),
	}
}

func (f *ccerForm) showCorrection() {
	f.page.Lead = f.T("已填入现有内容，只需修改有误之处。原来签署过的单位须会签。多签发的减排量须在30日内补偿，少签发的予以补发。",
		"The present values are filled in: change only what is wrong. Those who signed them sign again. "+
			"Excess tonnes must be compensated within 30 days, and a shortfall is issued.")
	present := ccerDesignValues(&f.project.Design)
	if f.project.Issued == 0 && f.project.Reports == 0 {
		f.drop("Refresh")
	}
	if f.file.Report != 0 {
		f.page.Caption = f.ccerFileName(&f.file)
		f.drop(append(slices.Collect(maps.Keys(present)), "DesignSha256")...)
		f.addYears(f.T("核算期：%v至%v。", "Period: %v to %v.", f.file.From, f.file.Until))
	} else {
		f.drop("Series")
		f.describeDesign()
		for name, value := range present {
			f.field(name).Value, f.field(name).Optional = value, false
		}
		f.addFacts("")
	}
	f.form.Fields = append(f.form.Fields, page.Field{Name: "seen", Control: page.Hidden, Value: f.version()})
	if f.in.Values.Has("Document") { // the findings follow from what was entered
		errors := maps.Clone(f.in.Errors)
		o := new(f.enteredCorrection()).GetCorrectProject()
		f.in.Errors = errors
		f.addAcceptance(f.toAccept(o))
	}
}

// version changes with the values that a correction starts from.
func (f *ccerForm) version() string {
	d := &f.project.Design
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, ccerDesignValues(d), d.Facts, f.filedValues())))
}

// ccerUnlessSame empties a value that a correction does not change.
func ccerUnlessSame[T comparable](value *T, present T) {
	if *value == present {
		*value = *new(T)
	}
}

// enteredCorrection returns what differs from the ledger.
func (f *ccerForm) enteredCorrection() tx.Operation {
	f.omit("Years")
	op, d := f.readGenerated(), &f.project.Design
	o := op.GetCorrectProject()
	ccerUnlessSame(&o.Name, d.Name)
	ccerUnlessSame(&o.Facility, d.Facility)
	ccerUnlessSame(&o.Region, d.Region)
	ccerUnlessSame(&o.Grid, d.Grid)
	ccerUnlessSame(&o.Built, d.Built)
	ccerUnlessSame(&o.CreditingFrom, d.CreditingFrom)
	ccerUnlessSame(&o.CreditingUntil, d.CreditingUntil)
	if f.file.Report != 0 {
		o.Years = f.readYears()
	} else if len(o.Facts) == 0 {
		_, o.Facts = f.readFacts()
	}
	if len(o.Years) == 0 && o.Series == nil {
		o.Report = 0
	}
	return op
}

func (f *ccerForm) readCorrection() tx.Operation {
	if seen := f.in.Values.Get("seen"); seen != "" && seen != f.version() {
		f.in.Fail("", "您打开页面后，项目已被更正。表中未改动的旧值会撤销那次更正，请对照项目页面逐项核对。",
			"The project was corrected after you opened this page. The old values in this form would undo that: compare them with its page.")
	}
	op := f.enteredCorrection()
	o := op.GetCorrectProject()
	if d := ccerCorrected(f.project.Design, o); !d.Equal(&f.project.Design) {
		f.checkDesign(d)
	}
	if !f.in.Failed() && f.project.Correcting == nil &&
		o.Equal(&tx.CorrectProject{Project: o.Project, Document: o.Document, Reason: o.Reason}) {
		f.in.Fail("", "所填内容与账本相同，请修改有误之处。", "Everything is as on the ledger. Change what is wrong.")
	}
	if f.checkYears(&op, o.Years); !f.in.Failed() && !f.calculates() && o.Accept == "" {
		o.Accept = f.readAcceptance(f.toAccept(o))
	}
	return op
}

func ccerCorrected(d tx.PublishProject, o *tx.CorrectProject) *tx.PublishProject {
	d.Region, d.Grid, d.Built = cmp.Or(o.Region, d.Region), cmp.Or(o.Grid, d.Grid), cmp.Or(o.Built, d.Built)
	d.CreditingFrom, d.CreditingUntil = cmp.Or(o.CreditingFrom, d.CreditingFrom), cmp.Or(o.CreditingUntil, d.CreditingUntil)
	d.Facts = append(slices.DeleteFunc(slices.Clone(d.Facts), func(old tx.MonitoredValue) bool {
		return slices.ContainsFunc(o.Facts, func(v tx.MonitoredValue) bool { return v.Name == old.Name })
	}), o.Facts...)
	return &d
}

// ccerRecomputed is a registered report, and its years after a correction.
type ccerRecomputed struct {
	file  tx.ProjectFile
	years []tx.ComputedYear
}

// recompute estimates the registered reports after a correction, or says why it cannot. A project has at most 200.
func (c *ccerCase) recompute(o *tx.CorrectProject) (all []ccerRecomputed, obstacle string) {
	if len(o.Years)+len(o.Facts) == 0 && !o.Refresh && o.Grid == "" && o.CreditingFrom == 0 && o.CreditingUntil == 0 &&
		c.project.Correcting == nil {
		return nil, ""
	}
	files := slices.DeleteFunc(c.allFiles(), func(f tx.ProjectFile) bool { return f.Report == 0 || f.State != tx.FileRegistered })
	slices.SortFunc(files, func(a, b tx.ProjectFile) int { return cmp.Compare(a.From, b.From) })
	e := ccervalues.Estimate{Terms: c.terms, Design: ccerCorrected(c.project.Design, o), Limited: true}
	today := c.ccerGridFactors()
	for _, f := range files {
		recorded := c.ccerComputation(&f)
		filed, exact := ccervalues.Filed(c.terms, slices.Concat(c.project.Design.Facts, o.Facts), recorded)
		if f.Report == o.Report && len(o.Years) > 0 {
			filed = o.Years
		} else if !exact {
			return all, c.T("无法还原第%v期的原始数值，结果以账本为准。",
				"The values of report %v cannot be recovered. The ledger computes the result.", f.Report)
		}
		e.From, e.Until, e.Years = f.From, f.Until, filed
		if e.Factors, e.SoldMWh = ccervalues.Recorded(e.Design.Grid, recorded); o.Refresh || e.Design.Grid != c.project.Design.Grid {
			e.Factors = today
		}
		if o.Refresh {
			e.SoldMWh, _ = c.certificates(f.From, f.Until)
		}
		years, no := e.Compute()
		if no != nil {
			return all, c.refusal(no)
		}
		all, e.Loss = append(all, ccerRecomputed{f, years}), years[len(years)-1].LossLeft
	}
	return all, ""
}

// toAccept returns the years whose findings a correction must accept.
func (c *ccerCase) toAccept(o *tx.CorrectProject) (years []tx.ComputedYear) {
	all, _ := c.recompute(o)
	for _, r := range all {
		if ccerTotal(r.years) <= r.file.Tonnes && (r.file.Report != o.Report || !methodology.IsSink(c.terms)) {
			continue
		}
		years = append(years, r.years...)
		// The ledger may raise this finding wherever the province leaves a choice of grids.
		if d := ccerCorrected(c.project.Design, o); d.Grid != "" && len(c.ccerGridsOf(d)) != 1 {
			years = append(years, tx.ComputedYear{Findings: []tx.MethodologyCheck{{Name: "GRID_CHOSEN",
				ChineseText: "无法由省份确定区域电网，请核对并网协议", Text: "the province does not determine the grid"}}})
		}
	}
	return years
}

// correctionEffect estimates the tonnes after a correction whose form may be incomplete.
func (c *ccerCase) correctionEffect(o *tx.CorrectProject) (blocks []page.Block) {
	all, obstacle := c.recompute(o)
	if obstacle != "" {
		return c.ccerUncomputed(obstacle)
	} else if len(all) == 0 {
		return append(blocks, page.Paragraph(c.T("已签发的减排量不变。", "No issued tonnes change.")))
	}
	t := c.table(text("更正后的减排量（预计）", "Tonnes after the correction (estimate)"),
		text("报告|更正前（吨）|更正后（吨）|差额（吨）", "Report|Before (t)|After (t)|Difference (t)"))
	var change tx.Tonnes
	for _, r := range all {
		after := ccerTotal(r.years)
		t.Row(c.ccerStage(&r.file), r.file.Tonnes, after, after-r.file.Tonnes)
		change += after - r.file.Tonnes
	}
	if blocks = append(blocks, t); change < 0 {
		blocks = append(blocks, &page.Message{Tone: page.Waiting,
			Title: c.T("业主须在30日内等量注销%v。", "The owner must retire %v as compensation within 30 days.", -change)})
	} else if change > 0 {
		blocks = append(blocks, &page.Message{Title: c.T("增加的%v先抵减未补偿的多签发量，其余补发给业主。",
			"The further %v first cancel an unpaid excess, and the rest is issued to the owner.", change)})
	}
	return blocks
}
