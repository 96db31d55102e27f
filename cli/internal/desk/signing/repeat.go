package signing

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// formContent identifies what was entered in a form, whatever operations the desk has derived from it.
type formContent struct {
	// Sum is a hash of the day, the form and its content. It is empty for a draft that came from no form.
	Sum string
	// Variant replaces the variant from Action.Combine, if the screen knows more than its operations state.
	Variant string
}

func contentOf(v *core.Visit, path string) (e formContent) {
	entered := url.Values{}
	for name, values := range v.In.Values {
		for _, value := range values {
			value = strings.TrimSpace(value)
			if value == "" {
				continue
			}
			if number, err := parse.Yuan(value); err == nil && value[0] != '0' { // 1,000 and 1000.0, but not 007 and 7
				value = number.String()
			}
			entered.Add(name, value)
		}
		slices.Sort(entered[name])
	}
	for name, files := range v.In.Files {
		for _, f := range files {
			entered.Add(name, string(f.Sha256))
		}
		slices.Sort(entered[name])
	}
	e.Sum = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendln(nil, v.Head.Day, path, entered.Encode())))
	return e
}

// intent is what operations ask for, without what a desk adds by itself: moves between holdings, the choice of orders
// from the book, and names. It lets a desk compare actions whose forms it has not seen. Each item has its variants: the
// limit prices or names that tell two such items apart, or "" if that is not known.
type intent map[string][]string

func intentOf(v *core.Visit, operations []tx.Operation, entered formContent) intent {
	if !tx.KnownOperations(operations...) { // what cannot be read equals nothing
		return intent{}
	}
	operations = v.Catalog.Principal(v.Catalog.Revealed(v, operations...))
	if key, variant := combined(v, operations); key != "" {
		return intent{key: {cmp.Or(entered.Variant, variant)}}
	}
	all := intent{}
	for _, op := range operations {
		variant := ""
		if name := uniqueName(v, &op); name != nil {
			if name == draft.OwnName(&op) && !draft.MadeUp(*name) {
				variant = *name
			}
			message := reflect.New(form.Message(&op).Type())
			message.Elem().Set(form.Message(&op))
			op = form.Wrap(message.Interface())
			*uniqueName(v, &op) = ""
		}
		raw, _ := op.Marshal() // it was encoded before
		all[string(raw)] = append(all[string(raw)], variant)
	}
	return all
}

// uniqueName returns the field that names an operation's new record, or nil. The ledger refuses to reuse such a name,
// so a repeated action differs in this field.
func uniqueName(v *core.Visit, op *tx.Operation) *string {
	for name, field := range v.Catalog.Of(op).Fields {
		if field.Is&form.Unique != 0 {
			return form.Message(op).FieldByName(name).Addr().Interface().(*string)
		}
	}
	return draft.OwnName(op)
}

// shared counts the items that another intent has too.
func (a intent) shared(b intent) (n int) {
	for item, variants := range a {
		if slices.ContainsFunc(b[item], func(v string) bool {
			return v == "" || slices.Contains(variants, "") || slices.Contains(variants, v)
		}) {
			n++
		}
	}
	return n
}

func (a intent) equal(b intent) bool { return len(a) == len(b) && a.shared(b) == len(a) }

// combined identifies operations that are the parts of one action. The key is empty for any others.
func combined(v *core.Visit, operations []tx.Operation) (key, variant string) {
	if len(operations) == 0 || v.Catalog.Of(&operations[0]).Combine == nil {
		return "", ""
	}
	return v.Catalog.Of(&operations[0]).Combine(operations)
}

// twin is an earlier action that a draft repeats.
type twin struct {
	// id is empty if there is none.
	id, href, title, detail string
	// unchecked is set if the bookings could not be read.
	unchecked bool
}

// belongsTo reports whether a draft creates, signs or approves a request.
func belongsTo(d *draft.Draft, request tx.ID) bool {
	return d.RequestID() == request || OriginOf(d).prepared[request] != nil
}

// OtherRequests returns the open requests of a draft's party, apart from the draft's own.
func OtherRequests(v *core.Visit, d *draft.Draft) []*Request {
	var others []*Request
	for _, r := range Requests(v, Briefly).All {
		if r.State == inbox.Open && !belongsTo(d, r.ID) && r.Content.Sender() == d.Sender() {
			others = append(others, Whole(v, r))
		}
	}
	return others
}

// twinOf finds the same action among those that this desk has signed, the party's open requests, or its bookings.
func twinOf(v *core.Visit, d *draft.Draft) twin {
	defer v.Tolerate()() // a key that cannot read can still sign
	entered, known := OriginOf(d).Entered, NewLookup(v, d)
	asked := intentOf(v, Effective(d), entered)
	for _, old := range v.Drafts.Signed() {
		before := OriginOf(&old).Entered
		same := entered.Sum != "" && entered.Sum == before.Sum || asked.equal(intentOf(v, Effective(&old), before))
		if !same || belongsTo(d, old.RequestID()) || old.Signed.IsZero() {
			continue
		}
		if r := requestOf(v, &old); (r == nil || !r.Failed()) && len(inEffect(known, Effective(&old))) > 0 {
			return twin{id: old.ID, href: v.Link("check/" + old.ID),
				title: v.T("您已在%v签署过完全相同的业务。", "You signed exactly the same at %v.", tx.Instant(old.Signed.UnixMilli())),
				detail: v.T("可能是在另一个标签页中。再次签名会再登记一笔。",
					"That may have been in another tab. Signing again books it a second time.")}
		}
	}
	for _, r := range OtherRequests(v, d) {
		if n := asked.shared(intentOf(v, r.Unbooked(), formContent{})); n > 0 {
			title := v.T("相同的业务已在等待签署。", "The same action already waits for signatures.")
			if n < len(asked) {
				title = v.T("其中%v项已在另一笔业务中等待签署。", "Another request already has %v of these items.", n)
			}
			return twin{id: r.ID.String(), href: RequestLink(v, r), title: title,
				detail: v.T("已签名：%v。两笔都签齐后会登记两次。",
					"Signed by: %v. If both are completed, it is booked twice.", SignersText(v, r))}
		}
	}
	return bookedTwin(v, d, asked, known)
}

// inEffect leaves out the operations that may be entered again, because they are repeatable or have ended.
func inEffect(l *core.Lookup, operations []tx.Operation) []tx.Operation {
	operations = l.Visit.Catalog.Principal(operations)
	rest := slices.DeleteFunc(slices.Clone(operations), func(op tx.Operation) bool {
		a := l.Visit.Catalog.Of(&op)
		return a.Repeatable || a.Ended != nil && a.Ended(l, &op)
	})
	if key, _ := combined(l.Visit, rest); key != "" {
		return operations // its parts count as one
	}
	return rest
}

// How far back an action is compared with the account's statement. Four days span a weekend.
const (
	recentEntries = 200
	recentDays    = 4
)

// bookedTwin finds the latest booking with an item of a draft: a colleague's, a command's, or one from before a restart.
// It leaves out moves between holdings and actions without tonnes or money, which are often repeated on purpose.
func bookedTwin(v *core.Visit, d *draft.Draft, asked intent, known *core.Lookup) (t twin) {
	operations := slices.DeleteFunc(Effective(d), func(op tx.Operation) bool { return v.Catalog.Of(&op).Preparatory })
	if !slices.ContainsFunc(addUp(v, v.Catalog.Revealed(v, operations...)), (*Total).moves) {
		return t
	}
	skipped := []draft.Draft{*d}
	if key, _ := combined(v, v.Catalog.Principal(Effective(d))); key != "" {
		skipped = append(skipped, v.Drafts.Signed()...) // they were compared with their limits, which a booking may lack
	}
	err := eachRecentEvent(v, func(e *api.Event) {
		if !e.Accepted || e.GetReceipt().GetParty() != d.Sender() {
			return
		}
		done := slices.DeleteFunc(e.Operations, IsApproval)
		n := asked.shared(intentOf(v, done, formContent{}))
		if n > 0 {
			n = asked.shared(intentOf(v, inEffect(known, done), formContent{}))
		}
		if n == 0 || slices.ContainsFunc(skipped, func(own draft.Draft) bool {
			return slices.ContainsFunc(own.Parts, func(p draft.Part) bool { return bytes.Equal(p.ID[:], e.Id) })
		}) {
			return
		}
		t = twin{id: hex.EncodeToString(e.Id),
			title: v.T("相同的业务已于%v登记。", "The same action was already booked at %v.", e.Time),
			detail: v.T("可能是同事办理的。再次签名可能重复登记。",
				"A colleague may have done it. Signing can book it a second time.")}
		if v.Openable("account/statement") != nil {
			t.href = v.Link("account/statement", "from", e.Time.Day())
		}
		if n < len(asked) {
			t.title = v.T("其中至少%v项已于%v登记。", "At least %v of these items were already booked at %v.", n, e.Time)
		}
	})
	t.unchecked = err != nil
	return t
}

// eachRecentEvent reads the end of the own statement, oldest first, in a share of the page's time.
func eachRecentEvent(v *core.Visit, f func(*api.Event)) error {
	ctx, cancel := context.WithTimeout(v.Ctx, Briefly.limit(v))
	defer cancel()
	out, err := v.Client.ListStatement(ctx, &api.ListStatementRequest{Party: v.Self.Id, After: math.MaxUint64})
	if err != nil {
		return err
	}
	in := &api.EventsRequest{Party: v.Self.Id, After: out.Size_ - min(out.Size_, recentEntries), Once: true}
	return v.Client.EachEvent(ctx, in, func(e *api.Event) error {
		if v.Head.Time-e.Time < recentDays*core.DayLength {
			f(e)
		}
		return nil
	})
}

// Repeats reports whether a draft has a twin that the signer has not confirmed.
func Repeats(v *core.Visit, d *draft.Draft) bool {
	t := twinOf(v, d)
	if t.id != v.In.Values.Get("twin") {
		v.In.Values.Del("again")
	}
	return t.id != "" && !v.In.Values.Has("again")
}

// AddRepetition warns of a draft's conflicts and its twin, and adds the box that confirms a twin to the signing form.
func AddRepetition(v *core.Visit, p *page.Page, sign *page.Form, d *draft.Draft) {
	t := twinOf(v, d)
	p.Prepend(conflicts(v, d)...)
	if t.id != "" {
		m := &page.Message{Tone: page.Bad, Title: t.title, Lines: []string{t.detail}}
		if t.href != "" {
			m.Links = []page.Link{{Text: v.T("查看上一笔", "See the earlier one"), Href: t.href}}
		}
		p.Prepend(m)
		sign.Fields = append(sign.Fields,
			page.Field{Name: "twin", Control: page.Hidden, Value: t.id},
			page.Field{Name: "again", Control: page.Checkbox, Label: v.T("我确实要再办理一笔", "I do want to book it a second time")})
	} else if t.unchecked || Requests(v, Briefly).Failure != nil {
		p.Prepend(&page.Message{Tone: page.Waiting,
			Title: v.T("无法核对同事是否已发起相同的业务。", "The desk cannot check whether a colleague has already started this."),
			Lines: []string{v.T("无法读取待签业务或账户流水。请先向同事确认，以免重复登记。",
				"The inbox or the statement cannot be read. Ask your colleagues first, so that it is not booked twice.")}})
	}
}
