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
	"carbonledger/tx"
)

// ccerDesignValues returns a design by the names of the fields that correct it.
func ccerDesignValues(d *tx.PublishProject) map[string]string {
	return map[string]string{
		"Name": d.Name, "Facility": d.Facility, "Region": d.Region, "Grid": d.Grid, "Built": d.Built.String(),
		"CreditingFrom": d.CreditingFrom.String(), "CreditingUntil": d.CreditingUntil.String(),
	}
}

func showCorrection(f *projectForm) {
	f.Page.Lead = f.T("已填入现有内容，只需修改有误之处。原来签署过的单位须会签。多签发的减排量须在30日内补偿，少签发的予以补发。",
		"The present values are filled in: change only what is wrong. Those who signed them sign again. "+
			"Excess tonnes must be compensated within 30 days, and a shortfall is issued.")
	present := ccerDesignValues(&f.project.Design)
	if f.project.Issued == 0 && f.project.Reports == 0 {
		f.Omit("Refresh")
	}
	if f.file.Report != 0 {
		f.Page.Caption = ccerFileName(f.Visit, &f.file)
		f.Omit(append(slices.Collect(maps.Keys(present)), "DesignSha256")...)
		f.addYears(f.T("核算期：%v至%v。", "Period: %v to %v.", f.file.From, f.file.Until))
	} else {
		f.Omit("Series")
		f.describeDesign()
		for name, value := range present {
			f.Field(name).Value, f.Field(name).Optional = value, false
		}
		f.addFacts("")
	}
	f.Inputs.Fields = append(f.Inputs.Fields, page.Field{Name: "seen", Control: page.Hidden, Value: f.version()})
	for _, name := range append(f.accepted(), f.unaccepted()...) {
		f.addAcceptance(f.findingNamed(name))
	}
}

// unaccepted returns the findings for which the ledger has refused the form.
func (f *projectForm) unaccepted() (names []string) {
	for _, field := range slices.Sorted(maps.Keys(f.In.Errors)) {
		if name, ok := strings.CutPrefix(field, ccerAcceptPrefix); ok {
			names = append(names, name)
		}
	}
	return names
}

// ledgerFindings are those that no methodology defines. A refusal has only their names.
var ledgerFindings = []tx.MethodologyCheck{
	{Name: "GRID_CHOSEN", ChineseText: "无法由省份确定区域电网，请核对并网协议",
		Text: "the province does not determine the grid"},
	{Name: "NOT_STATED", ChineseText: "未填报扣减项（如无请填0）", Text: "deductions are left out (state 0 for none)"},
	{Name: "NO_LIMITS", ChineseText: "该方法学尚未设定限值", Text: "the methodology has no limits yet"},
}

func (c *ccerCase) findingNamed(name string) tx.MethodologyCheck {
	known := slices.Concat(c.terms.Limits.GetChecks(), ledgerFindings, []tx.MethodologyCheck{{Name: name}})
	return core.Find(known, func(check tx.MethodologyCheck) bool { return check.Name == name })
}

// version changes with the values that a correction starts from.
func (f *projectForm) version() string {
	d := &f.project.Design
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, ccerDesignValues(d), d.Facts, f.filedValues())))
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
