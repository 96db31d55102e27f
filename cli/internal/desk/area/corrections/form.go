package corrections

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// entryForm corrects one entry.
type entryForm struct {
	// message has what the entry tells. The fields in ask are typed, and read as in the operation's generated form.
	message any
	ask     string
	// wording replaces the label, hint, unit or first value of asked fields, by their names. Any other field is added.
	wording []page.Field
	// facts complete the original, and effect says what the correction does.
	facts  page.Facts
	effect string
	// sender is empty for the desk's own account.
	sender string
	// freeze is the document of a freeze that finish may lift.
	freeze string
	// finish checks the completed message, and returns the messages to sign. If it is nil, that is the message alone.
	finish func() []any
}

// generated returns the operation's form, reduced to the asked fields.
func (f *entryForm) generated(v *core.Visit) *form.Operation {
	op := form.Wrap(f.message)
	g, fields := core.NewForm(v, rule.For(&op)).Generated, form.Message(&op).Type()
	for i := range fields.NumField() {
		if name := fields.Field(i).Name; !slices.Contains(strings.Fields(f.ask), name) {
			g.Omit = append(g.Omit, name)
		}
	}
	return g
}

func (f *entryForm) fields(v *core.Visit) []page.Field {
	fields := f.generated(v).Fields(v.Language)
	for _, w := range f.wording {
		i := slices.IndexFunc(fields, func(field page.Field) bool { return field.Name == w.Name })
		if i < 0 {
			fields = append(fields, w)
			continue
		}
		to := &fields[i]
		to.Label, to.Hint, to.Unit, to.Value = cmp.Or(w.Label, to.Label), cmp.Or(w.Hint, to.Hint), cmp.Or(w.Unit, to.Unit), w.Value
	}
	return fields
}

// read completes the message with what was typed.
func (f *entryForm) read(v *core.Visit) {
	typed := f.generated(v).Read(v.In)
	for name := range strings.FieldsSeq(f.ask) {
		reflect.ValueOf(f.message).Elem().FieldByName(name).Set(form.Message(&typed).FieldByName(name))
	}
}

// correctsSame reports whether an operation differs from the form's message only in what is typed.
func (f *entryForm) correctsSame(op tx.Operation) bool {
	if o := op.GetUnfreeze(); o != nil {
		return o.Freeze == f.freeze
	}
	if own, ok := f.message.(*tx.IssueAllowances); ok { // it may go to the province's account
		o := op.GetIssueAllowances()
		return o.GetStage() == tx.Adjustment && o.Instrument == own.Instrument && cmp.Or(o.Beneficiary, o.To) == own.To
	}
	own, other := reflect.ValueOf(f.message).Elem(), form.Message(&op)
	if own.Type() != other.Type() {
		return false
	}
	for i := range own.NumField() {
		if !slices.Contains(strings.Fields(f.ask), own.Type().Field(i).Name) && fmt.Sprint(own.Field(i)) != fmt.Sprint(other.Field(i)) {
			return false
		}
	}
	return true
}

// checkRightValue refuses a right value that is negative, or is what is booked.
func checkRightValue[T ~int64 | ~uint32](v *core.Visit, field string, right, booked T) {
	if right < 0 {
		v.In.Fail(field, "请填写正确的总数，而不是差额；不能为负数。", "Enter the right total, not the difference. It cannot be negative.")
	} else if right == booked {
		failUnchanged(v, field)
	}
}

func failUnchanged(v *core.Visit, field string) {
	v.In.Fail(field, "与现登记的内容相同，请填写正确的内容。", "This is what is booked already. Enter the right value.")
}

// openedEntry is the entry that the address names.
type openedEntry struct {
	bookedEntry
	kind  *entryKind
	scope entryScope
}

func openEntry(v *core.Visit) *openedEntry {
	k := ownEntryKind(v, v.Request.PathValue("kind"))
	if k == nil {
		return nil
	}
	return findEntry(v, k, chosenEntryScope(v, k), v.In.Values.Get("key"))
}

func findEntry(v *core.Visit, k *entryKind, s entryScope, key string) *openedEntry {
	e := core.Find(bookedEntries(v, k, s), func(e bookedEntry) bool { return e.key == key })
	if e.key == "" || v.Err != nil {
		v.NotFound()
		return nil
	}
	return &openedEntry{e, k, s}
}

// version changes with the entry, and is the same in both languages.
func (e *bookedEntry) version() string {
	version := fmt.Sprint(len(e.records) + len(e.history))
	switch e.value.(type) {
	case tx.Tonnes, tx.Fen:
		version += fmt.Sprintf("/%d", e.value)
	}
	return version
}

func entryFacts(v *core.Visit, e *openedEntry) (facts page.Facts) {
	if e.party != "" {
		facts = page.Facts{{Label: v.T("单位", "Company"), Value: v.Name(e.party), Note: v.Account(e.party).CreditCode}}
	}
	label := v.Show(e.kind.value)
	if _, bare := e.value.(string); !bare { // the value has its unit
		label = strings.TrimSpace(label[:strings.IndexAny(label+"(", "(（")])
	}
	facts = append(facts, page.Fact{Label: v.T("记录", "Entry"), Value: e.what, Note: e.note}, page.Fact{Label: label, Value: v.Show(e.value)})
	facts = append(facts, e.facts...)
	if e.history != nil {
		facts = append(facts, page.Fact{Label: v.T("此后的变更", "Later changes"), Value: strings.Join(e.history, "\n")})
	}
	return facts
}

func showBookedEntry(v *core.Visit) *page.Page {
	e := openEntry(v)
	if e == nil {
		return nil
	}
	p := &page.Page{Caption: v.T("更正", "Correction"), Title: v.Show(e.kind.title)}
	back := page.Link{Text: v.T("返回列表", "Back to the list"),
		Href: v.Link("corrections/"+e.kind.name, entryScope{year: e.scope.year}.pairs()...)}
	var f entryForm
	if e.obstacle == "" {
		f = e.form()
	}
	p.Add(page.Heading(v.T("现登记的内容", "What is booked")), append(entryFacts(v, e), f.facts...))
	if len(e.records) > 0 {
		p.Add(domain.CorrectionsTable(v, text("已作出的更正", "Corrections made"), e.records))
	}
	if e.obstacle != "" {
		m := &page.Message{Tone: page.Waiting, Title: e.obstacle}
		if e.elsewhere.Href != "" {
			m.Links = []page.Link{e.elsewhere}
		}
		p.Add(m, page.Buttons{back})
		return p
	}
	if slices.ContainsFunc(signing.InFlight(v), f.correctsSame) {
		p.Add(&page.Message{Tone: page.Waiting, Links: []page.Link{{Text: v.T("查看该业务", "See it in the inbox"), Href: v.Link("review")}},
			Title: v.T("此记录已有一项更正在等待签署，以上内容未将其计入。请先办结或撤回。",
				"A correction of this entry waits for signatures, and is not included above. Finish or withdraw it first.")})
	}
	p.Add(page.Heading(v.T("更正内容", "The correction")), page.Paragraph(f.effect), &page.Form{Back: back, Buttons: v.ContinueButton(),
		Fields: append(f.fields(v), page.Field{Name: "seen", Control: page.Hidden, Value: e.version()})})
	return p
}

func submitBookedEntry(v *core.Visit) {
	e := openEntry(v)
	if e == nil {
		return
	}
	if e.obstacle != "" || v.In.Values.Get("seen") != e.version() {
		v.In.Fail("", "此记录在您打开页面后已有变化，请重新核对。", "This entry has changed since you opened the page. Check it again.")
		return
	}
	f := e.form()
	f.read(v)
	if v.In.Failed() {
		return
	}
	messages := []any{f.message}
	if f.finish != nil {
		messages = f.finish()
	}
	var operations []tx.Operation
	for _, m := range messages {
		operations = append(operations, form.Wrap(m))
	}
	from, details, routed := signing.NewOrigin(v), signing.InputDetails(v), domain.RouteIssues(v, operations...)
	from.Refused = func(no *tx.Rejection) {
		if no.Reason == tx.NothingChanged {
			failUnchanged(v, "")
		}
	}
	original, other := map[page.Language]page.Facts{v.Language: entryFacts(v, e)}, *v
	other.Language = v.Other()
	if same := findEntry(&other, e.kind, e.scope, e.key); same != nil {
		original[other.Language] = entryFacts(&other, same)
	}
	v.Fail(other.Err)
	from.Details = func(v *core.Visit) []page.Block {
		return slices.Concat([]page.Block{page.Heading(v.T("更正前的记录", "The entry before this correction")), original[v.Language]},
			domain.RoutedNote(v, routed), details(v))
	}
	signing.ProposeFor(v, cmp.Or(f.sender, v.Self.Id), operations, from)
}

// entryInput writes a value as it is typed, without its unit.
func entryInput(value any) string { return strings.Fields(page.English.Show(value))[0] }
