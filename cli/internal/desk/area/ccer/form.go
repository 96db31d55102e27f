package ccer

import (
	"cmp"
	"crypto/sha256"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/ccervalues"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/internal/refusal"
	"carbonledger/tx"
)

// projectForm is an operation's form together with the project and the file that the address names.
type projectForm struct {
	*core.Visit // is also in the other two, where its methods would be ambiguous
	*core.Form
	*projectView
}

func newProjectForm(f *core.Form) *projectForm {
	v := f.Visit
	c := loadProject(v, core.TypedSoFar[tx.ProjectNumber](v, "Project")).open(core.TypedSoFar[uint32](v, "Report"))
	f.Generated.Methodology, f.Page.Styles = c.terms, []string{"project.css"}
	return &projectForm{v, f, c}
}

// generate derives the inputs, except those that this area builds from a methodology or from holdings.
func (f *projectForm) generate() {
	f.Omit("Facts", "Years", "Accept", "Batches")
	f.Generate()
}

// showWith returns an Action.Show in which adapt changes the generated form.
func showWith(adapt func(*projectForm)) func(*core.Form) {
	return func(base *core.Form) {
		if f := newProjectForm(base); f.Err == nil {
			f.generate()
			adapt(f)
		}
	}
}

// showChosen is like showWith, but starts with the choice of a project or file unless the address names one.
func showChosen(list chooser, adapt func(*projectForm)) func(*core.Form) {
	return func(base *core.Form) {
		switch f := newProjectForm(base); {
		case f.Err != nil:
		case f.file.Project == 0:
			t := f.Table(text("请选择项目", "Choose the project"), text("项目|业主|状态", "Project|Owner|Status"))
			t.Empty = f.T("目前没有可办理此业务的项目。", "No project allows this action at present.")
			list(offersOf(f.Visit, f.Generated.Rule.Operation), t)
			f.Page.Add(t)
			f.Inputs = nil
		default:
			f.generate()
			f.Page.Caption = core.JoinNames(f.project.Design.Name, f.project.Number.String())
			f.Inputs.Back = page.Link{Text: f.T("返回项目", "Back to the project"), Href: fileLink(f.Visit, &f.file)}
			f.Fix("Project", f.project.Number)
			f.Fix("Report", f.file.Report)
			adapt(f)
		}
	}
}

// readWith returns an Action.Read that proposes the message from read, or only calculates its tonnes.
func readWith(read func(*projectForm) any) func(*core.Form) []any {
	return func(base *core.Form) []any {
		f := newProjectForm(base)
		if f.Err != nil {
			return nil
		}
		message := read(f)
		if f.calculates() {
			f.calculate(message)
			return nil
		}
		f.Refused = f.markRefusal
		return []any{message}
	}
}

// readChosen is like readWith, but calls read only if the project and the file exist.
func readChosen(read func(*projectForm) any) func(*core.Form) []any {
	return readWith(func(f *projectForm) any {
		if f.file.Project == 0 {
			return readGenerated(f) // the dry run reports what is unknown
		}
		return read(f)
	})
}

// readGenerated reads the generated inputs. A calculation does not need them to be complete.
func readGenerated(f *projectForm) any {
	if before := maps.Clone(f.In.Errors); f.calculates() {
		defer func() { f.In.Errors = before }()
	}
	return f.Message()
}

// offer turns an input into a list with the hint of its entry. If there is only one option, it is preselected.
func (f *projectForm) offer(name string, options []page.Option) {
	field, entry := f.Field(name), f.Catalog.Action(f.Generated.Rule.Operation)
	field.Control, field.Hint = page.Select, f.Show(entry.Fields[name].Hint)
	field.Options = f.Choose(options...)
	if len(options) == 1 {
		field.Value = options[0].Value
	}
}

// calculates reports whether the form was sent only to see its tonnes.
func (f *projectForm) calculates() bool { return f.In.Values.Get("do") == "calculate" }

// calculate previews the values of a form. Documents that are not chosen yet get placeholders.
func (f *projectForm) calculate(message any) {
	if f.In.Failed() {
		return
	}
	hash := make([]byte, sha256.Size)
	switch o := message.(type) {
	case *tx.PublishReport:
		o.ReportSha256, o.Body = hash, cmp.Or(o.Body, append(f.bodyOptions(), page.Option{})[0].Value)
	case *tx.AttestFile:
		o.OpinionSha256, o.CommitmentSha256, o.Negative = hash, hash, false
	case *tx.CorrectProject:
		o.Document, o.Reason = cmp.Or(o.Document, "-"), cmp.Or(o.Reason, "-")
	}
	// No page leads to this draft, so it expires unsigned.
	d, err := f.Drafts.New(f.Ctx, draft.Proposal{Party: f.Self.Id, Operations: []tx.Operation{form.Wrap(message)},
		Inbox: func() (tx.Instant, bool) { return 0, false }})
	f.Fail(err)
	if no := cmp.Or(d.Refusal, d.Foreseen()); no != nil {
		no, _ = refusal.Inner(no)
		f.markRefusal(no)
		if !f.In.Failed() {
			signing.FailRefused(f.Visit, "", no)
		}
	} else if err == nil {
		note := &page.Message{Lines: form.Notes(f.Language, f.In.Notes),
			Title: f.T("这只是试算，尚未签署任何内容。", "This is only a calculation. Nothing is signed.")}
		f.Report = slices.Concat([]page.Block{note}, draftEffects(f.Visit, &d), domain.Consequences(f.Visit, &d))
	}
}

// markRefusal shows a refusal on the form if it concerns a field, or needs the methodology to be explained.
func (f *projectForm) markRefusal(no *tx.Rejection) {
	name, rest, named := strings.Cut(no.Subject, ":")
	switch {
	case f.terms == nil:
	case no.Reason == tx.ConditionNotMet || no.Reason == tx.ValueMissing && named:
		f.In.Fail("", "方法学要求：%v。请核对所填参数。", "The methodology requires: %v. Check the values.", f.condition(name))
	case no.Reason == tx.ImpossibleValue && len(name) == len("2023"):
		f.In.Fail("", "%v年：%v。请核对数值和单位。", "%v: %v. Check the values and their units.",
			name, impossibleText(f.Visit, f.terms, strings.TrimSpace(rest)))
	case no.Reason == tx.ImpossibleValue:
		f.In.Fail("", "%v。请核对数值和单位。", "%v. Check the values and their units.", impossibleText(f.Visit, f.terms, no.Subject))
	case no.Reason == tx.ValueMissing && strings.HasPrefix(name, "grid factors"):
		f.In.Fail("", "该核算期的电网排放因子尚未发布，请联系生态环境部。",
			"The period has no grid factors yet. Ask the ministry to publish them.")
	case no.Reason == tx.ValueMissing && ccervalues.InputLabel(f.Language, name) != name:
		f.In.Fail("", "%v：%v。请核对所填数值。", "%v: %v. Check the values.",
			f.Label(no.Reason), ccervalues.InputLabel(f.Language, name))
	case no.Reason == tx.FindingNotAccepted:
		for finding := range strings.SplitSeq(no.Subject, ",") {
			f.In.Fail(acceptPrefix+finding, "签发前须逐项接受疑点，并在所依据的文件中说明理由。",
				"Tonnes are issued only if you accept this, and your document gives the reasons.")
		}
	case no.Reason == tx.WrongGrid:
		_, grids, _ := strings.Cut(no.Subject, " is on ")
		grids, _, _ = strings.Cut(grids, ", not ")
		f.In.Fail("Grid", "该省份的项目应选择：%v。", "A project in this province is on the grid: %v.",
			text(signed.InChinese(strings.ReplaceAll(grids, " or ", "或")), grids))
	case no.Reason != tx.BadValue:
	case name == "grid":
		f.In.Undecided("Grid")
	case name == "built":
		f.In.Fail("Built", "开工日期不能晚于今天。", "Construction must have begun by today.")
	case name == "crediting period":
		f.In.Fail("CreditingUntil", "请核对计入期的首日和末日（%v，首末两日均计入），首日不能早于开工日期。",
			"Check the crediting period (%v, counting both days). It cannot begin before construction.",
			creditingText(f.Visit, f.terms))
	case (name == "facts" || name == "years") && core.TypedSoFar[bool](f.Visit, "Negative"):
		f.In.Fail("Negative", "否定意见不能同时修改数值。请恢复原数值，或出具肯定意见。",
			"A negative opinion cannot change values. Restore them, or give a positive opinion.")
	}
}
