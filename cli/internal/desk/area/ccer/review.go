package ccer

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/tx"
)

// showFile shows the design or report that a form is about.
func showFile(f *projectForm) {
	f.Page.Caption = core.JoinNames(fileName(f.Visit, &f.file), f.Name(f.project.Owner))
	if f.calculates() && f.Request.Method == http.MethodPost {
		return
	}
	f.Page.Add(f.milestones())
	if f.file.Report == 0 {
		f.Page.Add(&page.Fold{Label: f.T("项目信息", "The project"), Blocks: []page.Block{f.designFacts()}})
	} else {
		f.Page.Add(f.computation()...)
	}
	f.Page.Add(f.documents())
	f.Inputs.Title = f.T("办理", "Your action")
}

func showAnswer(f *projectForm) {
	f.Page.Caption = fileName(f.Visit, &f.file)
	var open []page.Option
	for _, c := range listComments(f.Visit, &f.file) {
		if c.Answered == 0 {
			open = append(open, page.Option{Value: fmt.Sprint(c.Number),
				Label: f.T("第%v条：%v，%v", "%v: %v, %v", c.Number, f.author(&c), c.Day)})
		}
	}
	f.Page.Add(f.comments(false))
	f.offer("Comment", open)
}

func showOpinion(f *projectForm) {
	showFile(f)
	if f.file.Comments > 0 {
		f.Page.Add(f.comments(false))
	}
	hint := f.T("以下为业主公示的数值。如核实结果不同，请直接修改。",
		"These are the owner's published values. Change those that you found to differ.")
	if f.file.Report == 0 {
		f.addFacts(hint)
	} else {
		f.addYears(hint)
	}
}

func readOpinion(f *projectForm) any {
	f.Omit("Years")
	o := readGenerated(f).(*tx.AttestFile)
	if f.file.Report != 0 {
		o.Years = f.readYears()
	} else if all, changed := f.readFacts(); len(changed) > 0 {
		o.Facts = all
	}
	return o
}

func showReview(f *projectForm) {
	showFile(f)
	done := int(f.file.State - tx.FileApplied)
	// An old link or page must not turn into the next review unnoticed.
	asked := int(core.TypedSoFar[uint32](f.Visit, "Review"))
	if done < 0 || done >= len(signed.Reviews) || asked != 0 && asked != done+1 {
		f.Page.Blocks = []page.Block{&page.Message{Tone: page.Waiting, Links: []page.Link{f.Inputs.Back},
			Title: f.T("此文件目前不在这一审核环节。", "This submission is not waiting for this review.")}, f.milestones()}
		f.Inputs = nil
		return
	}
	if hasReviewed(f.Visit, &f.file) {
		f.Page.Prepend(&page.Message{Tone: page.Waiting, Title: colleaguesTurn(f.Visit, &f.file),
			Lines: []string{f.T("您已审核过此文件。", "You have reviewed this submission already.")}})
	}
	f.Inputs.Title = signed.Reviews[done].In(f.Language)
	f.Fix("Review", done+1)
	f.Fix("Tonnes", 0)
	if f.file.State == tx.FileReviewedTwice {
		f.Fix("Tonnes", int64(totalTonnes(f.years)))
		for _, y := range f.years {
			f.addAcceptance(y.Findings...)
		}
	}
}

func readReview(f *projectForm) any {
	o := readGenerated(f).(*tx.ReviewFile)
	if o.Returned {
		o.Tonnes = 0
	} else if o.Accept == "" {
		o.Accept = strings.Join(f.accepted(), ",")
	}
	return o
}

const acceptPrefix = "accept-"

// addAcceptance adds a checkbox for each finding.
func (f *projectForm) addAcceptance(findings ...tx.MethodologyCheck) {
	for _, finding := range findings {
		if name := acceptPrefix + finding.Name; f.Field(name).Name == "" {
			f.Inputs.Fields = append(f.Inputs.Fields, page.Field{Name: name, Control: page.Checkbox,
				Label: f.T("已核实并接受疑点：%v", "Accept the finding: %v", checkText(f.Visit, &finding))})
		}
	}
}

// findingsIn returns the findings whose checkboxes are among a form's values or errors.
func findingsIn[V any](fields map[string]V) (names []string) {
	for _, field := range slices.Sorted(maps.Keys(fields)) {
		if name, ok := strings.CutPrefix(field, acceptPrefix); ok {
			names = append(names, name)
		}
	}
	return names
}

// accepted returns the names of the findings that are ticked.
func (f *projectForm) accepted() []string {
	return slices.DeleteFunc(findingsIn(f.In.Values),
		func(name string) bool { return !core.TypedSoFar[bool](f.Visit, acceptPrefix+name) })
}
