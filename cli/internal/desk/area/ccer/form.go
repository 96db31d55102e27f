package ccer

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/tx"
)

// ccerForm is an operation's generated form, adapted to the project, file or holding that it is about.
type ccerForm struct {
	*ccerCase
	generated *form.Operation
	page      *page.Page
	form      *page.Form
}

// ccerAdapter says how an operation's form differs from the generated one.
type ccerAdapter struct {
	// ofProject starts with the choice of a project or file, unless the address names one.
	ofProject bool
	// show changes the form. It may replace it, or set it to nil.
	show func(*ccerForm)
	// read returns the operation that was entered. It is nil if the generated fields are all.
	read func(*ccerForm) tx.Operation
}

func ccerFormScreens() (all []*core.Screen) {
	for name, a := range map[string]ccerAdapter{
		"PublishProject":      {false, (*ccerForm).showDesign, (*ccerForm).readDesign},
		"PublishReport":       {true, (*ccerForm).showReport, (*ccerForm).readReport},
		"CommentFile":         {true, (*ccerForm).showFile, nil},
		"AnswerComment":       {true, (*ccerForm).showAnswer, nil},
		"AttestFile":          {true, (*ccerForm).showOpinion, (*ccerForm).readOpinion},
		"ApplyFile":           {true, (*ccerForm).showFile, nil},
		"WithdrawFile":        {true, (*ccerForm).showFile, nil},
		"ReviewFile":          {true, (*ccerForm).showReview, (*ccerForm).readReview},
		"ReportCertificates":  {true, (*ccerForm).showMonth, nil},
		"CorrectProject":      {true, (*ccerForm).showCorrection, (*ccerForm).readCorrection},
		"TransferProject":     {true, (*ccerForm).showTransfer, nil},
		"ReopenProject":       {true, (*ccerForm).showReopening, nil},
		"EndProject":          {true, (*ccerForm).showEnd, nil},
		"RevokeProject":       {true, (*ccerForm).showRevocation, nil},
		"OrderCompensation":   {true, (*ccerForm).showOrder, nil},
		"CorrectCompensation": {true, (*ccerForm).showOrderCorrection, nil},
		"ForceCompensation":   {false, (*ccerForm).showForce, (*ccerForm).readForce},
		"RetireCCER":          {false, (*ccerForm).showRetirement, (*ccerForm).readRetirement},
		"CancelCCER":          {false, (*ccerForm).showRetirement, (*ccerForm).readRetirement},
	} {
		all = append(all, &core.Screen{Path: "actions/" + name,
			Show: func(v *core.Visit) *page.Page { return a.page(v, name) }, Submit: a.submit})
	}
	return all
}

// newCCERForm returns nil if the visit has failed.
func newCCERForm(v *core.Visit) *ccerForm {
	f := &ccerForm{generated: signing.OperationForm(v)}
	f.ccerCase = ccerCaseOf(v, core.TypedSoFar[tx.ProjectNumber](v, "Project")).open(core.TypedSoFar[uint32](v, "Report"))
	if f.generated == nil || v.Err != nil {
		return nil
	}
	f.generated.Methodology = f.terms
	if f.namesBatch() {
		f.omit("Project")
	} else if f.takesBatch() {
		f.omit("Batch", "Owner")
	}
	return f
}

// takesBatch reports whether the operation accepts a manually entered batch in place of a project.
func (f *ccerForm) takesBatch() bool {
	return f.generated.Rule.Operation == "OrderCompensation" || f.generated.Rule.Operation == "CorrectCompensation"
}

func (f *ccerForm) namesBatch() bool { return f.takesBatch() && f.In.Values.Has("Batch") }

func (a ccerAdapter) page(v *core.Visit, operation string) *page.Page {
	f := newCCERForm(v)
	if f == nil {
		return nil
	}
	f.page = &page.Page{Title: v.RuleName(&f.generated.Rule), Styles: []string{"project.css"}}
	if f.namesBatch() {
		a = ccerAdapter{show: func(*ccerForm) {}}
	}
	if a.ofProject && f.file.Project == 0 {
		f.page.Add(ccerChooser(v, operation))
		if f.takesBatch() && v.Head.ProtocolVersion >= 4 {
			f.page.Add(page.Buttons{{Text: v.T("改选手工录入的批次", "Name a manually entered batch instead"),
				Href: v.Action(operation) + "?Batch="}})
		}
		return f.page
	}
	f.omit("Facts", "Years", "Accept", "Batches")
	f.form = &page.Form{Fields: f.generated.Fields(v.Language), Buttons: v.ContinueButton()}
	if a.ofProject {
		f.page.Caption = core.JoinNames(f.project.Design.Name, f.project.Number.String())
		f.form.Back = page.Link{Text: v.T("返回项目", "Back to the project"), Href: ccerFileLink(v, &f.file)}
		f.fix("Project", f.project.Number)
		f.fix("Report", f.file.Report)
	}
	a.show(f)
	if f.form != nil {
		f.page.Add(f.form)
	}
	return f.page
}

func (a ccerAdapter) submit(v *core.Visit) {
	f := newCCERForm(v)
	if f == nil {
		return
	}
	if a.read == nil || a.ofProject && f.file.Project == 0 { // the dry run reports an unknown project
		a.read = (*ccerForm).readGenerated
	}
	op := a.read(f)
	if f.calculates() {
		f.calculate(op)
		return
	}
	from := signing.NewOrigin(v)
	from.Details, from.Refused = signing.InputDetails(v), f.markRefusal
	signing.ProposeFor(v, v.Self.Id, []tx.Operation{op}, from)
}

// calculates reports whether the form was sent only to see its tonnes.
func (f *ccerForm) calculates() bool { return f.In.Values.Get("do") == "calculate" }

// readGenerated reads the generated fields. A calculation does not need them to be complete.
func (f *ccerForm) readGenerated() tx.Operation {
	if before := maps.Clone(f.In.Errors); f.calculates() {
		defer func() { f.In.Errors = before }()
	}
	return f.generated.Read(f.In)
}

func (f *ccerForm) omit(names ...string) { f.generated.Omit = slices.Concat(f.generated.Omit, names) }

// field returns a generated field. Changes to one that the form lacks have no effect.
func (f *ccerForm) field(name string) *page.Field {
	if i := slices.IndexFunc(f.form.Fields, func(field page.Field) bool { return field.Name == name }); i >= 0 {
		return &f.form.Fields[i]
	}
	return &page.Field{}
}

// fix replaces a field with a value that follows from the ledger.
func (f *ccerForm) fix(name string, value any) {
	*f.field(name) = page.Field{Name: name, Control: page.Hidden, Value: fmt.Sprint(value)}
}

func (f *ccerForm) drop(names ...string) {
	f.form.Fields = slices.DeleteFunc(f.form.Fields, func(field page.Field) bool { return slices.Contains(names, field.Name) })
}

// describe sets a field's label, and its hint if there is one.
func (f *ccerForm) describe(name string, label page.Text, hint string) {
	field := f.field(name)
	field.Label, field.Hint = label.In(f.Language), cmp.Or(hint, field.Hint)
}

// offer turns a field into a list. An only choice is preselected.
func (f *ccerForm) offer(name string, options []page.Option) {
	field := f.field(name)
	field.Control, field.Hint, field.Options = page.Select, "", append([]page.Option{{Label: f.T("请选择", "Choose")}}, options...)
	if len(options) == 1 {
		field.Value = options[0].Value
	}
}

// offerBodies makes the field Body a list.
func (f *ccerForm) offerBodies(label page.Text, hint string) {
	bodies := f.bodyOptions()
	f.offer("Body", bodies)
	f.describe("Body", label, hint)
	if len(bodies) == 0 {
		f.page.Add(&page.Message{Tone: page.Waiting, Title: f.T("此领域暂无可选的审定与核查机构，须先经市场监管部门批准。",
			"No body can be chosen in this field yet. The market regulator must approve one first.")})
	}
}
