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

// entryForm is the part of an operation's form that corrects one entry.
type entryForm struct {
	// message has the values that follow from the entry. ask names its fields that are typed, separated by spaces.
	message any
	ask     string
	// facts add to those of the entry, and effect says what the correction does.
	facts  page.Facts
	effect string
	// freeze is the document of a freeze that the correction may lift.
	freeze string
	// adapt changes the generated inputs. It may be nil.
	adapt func(*core.Form)
	// finish checks the completed message, and returns the messages to sign. If it is nil, that is the message alone.
	finish func(*core.Form) []any
}

// fixed returns the names of the message's fields that are not typed.
func (c *entryForm) fixed() (names []string) {
	for field := range reflect.TypeOf(c.message).Elem().Fields() {
		if !slices.Contains(strings.Fields(c.ask), field.Name) {
			names = append(names, field.Name)
		}
	}
	return names
}

// open returns the operation's form without the fixed fields.
func (c *entryForm) open(v *core.Visit) *core.Form {
	f := core.NewForm(v, rule.For(new(form.Wrap(c.message))))
	f.Omit(c.fixed()...)
	return f
}

// complete copies what was typed into the message.
func (c *entryForm) complete(f *core.Form) {
	typed := reflect.ValueOf(f.Message()).Elem()
	for name := range strings.FieldsSeq(c.ask) {
		reflect.ValueOf(c.message).Elem().FieldByName(name).Set(typed.FieldByName(name))
	}
}

// correctsSame reports whether an operation differs from the form's message only in what is typed.
func (c *entryForm) correctsSame(op tx.Operation) bool {
	if o := op.GetUnfreeze(); o != nil {
		return o.Freeze == c.freeze
	}
	if own, ok := c.message.(*tx.IssueAllowances); ok { // it may go to the province's account
		o := op.GetIssueAllowances()
		return o.GetStage() == tx.Adjustment && o.Instrument == own.Instrument && cmp.Or(o.Beneficiary, o.To) == own.To
	}
	own, other := reflect.ValueOf(c.message).Elem(), form.Message(&op)
	return own.Type() == other.Type() && !slices.ContainsFunc(c.fixed(), func(name string) bool {
		return fmt.Sprint(own.FieldByName(name)) != fmt.Sprint(other.FieldByName(name))
	})
}

func hintTotal(f *core.Form) {
	f.Field("Tonnes").Hint = f.T("应有的总数，不是差额。", "The total that it should be, not the difference.")
}

// askForTotal relabels the input of an operation whose Tonnes the desk computes as a difference.
func askForTotal(f *core.Form) {
	hintTotal(f)
	f.Field("Tonnes").Label = f.T("正确数量", "Right quantity")
}

// checkRightValue refuses a right value that is negative, or is what is booked.
func checkRightValue[T ~int64](v *core.Visit, field string, right, booked T) {
	if right < 0 {
		v.In.Fail(field, "请填写正确的总数，而不是差额；不能为负数。",
			"Enter the right total, not the difference. It cannot be negative.")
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
	k := chosenKind(v)
	if k == nil {
		return nil
	}
	return findEntry(v, k, chosenScope(v, k), v.In.Values.Get("key"))
}

func findEntry(v *core.Visit, k *entryKind, s entryScope, key string) *openedEntry {
	e := core.Find(bookedEntries(v, k, s), func(e bookedEntry) bool { return e.key == key })
	if e.key == "" || v.Err != nil {
		v.NotFound()
		return nil
	}
	return &openedEntry{e, k, s}
}

func entryFacts(v *core.Visit, e *openedEntry) (facts page.Facts) {
	if e.party != "" {
		facts = page.Facts{{Label: v.T("单位", "Company"), Value: v.Name(e.party), Note: v.Account(e.party).CreditCode}}
	}
	label := v.Show(e.kind.value)
	if _, bare := e.value.(string); !bare { // the value has its unit
		label = strings.TrimSpace(label[:strings.IndexAny(label+"(", "(（")])
	}
	facts = append(facts, page.Fact{Label: v.T("记录", "Entry"), Value: e.what, Note: e.note},
		page.Fact{Label: label, Value: v.Show(e.value)})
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
	var c entryForm
	if e.obstacle == "" {
		c = e.form()
	}
	p.Add(page.Heading(v.T("现登记的内容", "What is booked")), append(entryFacts(v, e), c.facts...))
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
	if slices.ContainsFunc(signing.InFlight(v), c.correctsSame) {
		p.Add(&page.Message{Tone: page.Waiting,
			Links: []page.Link{{Text: v.T("查看该业务", "See it in the inbox"), Href: v.Link("review")}},
			Title: v.T("此记录已有一项更正在等待签署，以上内容未将其计入。请先办结或撤回。",
				"A correction of this entry waits for signatures, and is not included above. Finish or withdraw it first.")})
	}
	f := c.open(v)
	f.Generate()
	if c.adapt != nil {
		c.adapt(f)
	}
	f.Inputs.Back = back
	f.Inputs.Fields = append(f.Inputs.Fields, page.Field{Name: "seen", Control: page.Hidden, Value: e.version()})
	p.Add(page.Heading(v.T("更正内容", "The correction")), page.Paragraph(c.effect), f.Inputs)
	return p
}

func submitBookedEntry(v *core.Visit) {
	e := openEntry(v)
	if e == nil {
		return
	}
	if e.obstacle != "" || v.In.Values.Get("seen") != e.version() {
		v.In.Fail("", "此记录在您打开页面后已有变化，请重新核对。",
			"This entry has changed since you opened the page. Check it again.")
		return
	}
	c := e.form()
	f := c.open(v)
	c.complete(f)
	if v.In.Failed() {
		return
	}
	f.Details = originalDetails(v, e)
	f.Refused = func(no *tx.Rejection) {
		if no.Reason == tx.NothingChanged {
			failUnchanged(v, "")
		}
	}
	messages := []any{c.message}
	if c.finish != nil {
		messages = c.finish(f)
	}
	signing.ProposeForm(f, messages...)
}

// originalDetails keeps an entry's present facts for the signing page, in both languages.
func originalDetails(v *core.Visit, e *openedEntry) func(*core.Visit) []page.Block {
	facts := map[page.Language]page.Facts{v.Language: entryFacts(v, e)}
	other := *v
	other.Language = v.Other()
	if same := findEntry(&other, e.kind, e.scope, e.key); same != nil {
		facts[other.Language] = entryFacts(&other, same)
	}
	v.Fail(other.Err)
	return func(v *core.Visit) []page.Block {
		return []page.Block{page.Heading(v.T("更正前的记录", "The entry before this correction")), facts[v.Language]}
	}
}
