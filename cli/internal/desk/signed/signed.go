// Package signed shows the content of operations to the person who signs them. It walks the messages themselves, so a
// field appears even if nothing here knows it. An operation's entry only improves how it reads.
package signed

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/longtext"
	"carbonledger/cli/internal/term"
	"carbonledger/state/edition"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Ledger gives names to what operations identify. Its methods return the zero value for what they cannot find.
type Ledger interface {
	// Account returns an account's name, or else its ID.
	Account(id string) string
	Person(key tx.PublicKey) string
	Edition(year tx.Year) *edition.Edition
	Sector(company string, year tx.Year, facility string) tx.Sector
	Project(number tx.ProjectNumber) tx.Project
	Methodology(code, version string) *tx.PublishMethodology
}

// Reader formats the operations of one party in one language.
type Reader struct {
	page.Language
	Ledger Ledger
	Party  string
	// Specs and Verb come from the operations' entries.
	Specs form.Specs
	Verb  func(page.Language, *tx.Operation) string
	// FileNames has the names of files of which only the SHA-256 is signed, by its hexadecimal digits.
	FileNames map[string]string
	// FoldLists closes the lists within operations, for a page that also shows them in another form.
	FoldLists bool
}

// field is a formatted field of a message. Records of one kind have the same fields, whether or not they are set.
type field struct {
	label, value, note string
	// number marks a value whose note only spells it out.
	number bool
	// technical is what people need not read, such as a hash. It may have its own label.
	technical, technicalLabel string
	// pairs are named values, and items the messages of a list.
	pairs []field
	items []record
}

type record []field

// scope is what the enclosing messages say about the identifiers within them.
type scope struct {
	rule              *rule.Rule
	company, facility string
	year              tx.Year
	sector            tx.Sector
	methodology       *tx.PublishMethodology
	list              string
}

// place is one field of a message.
type place struct {
	scope
	message reflect.Value
	name    string
	form.Spec
}

func (p *place) key() string { return p.message.Type().Name() + "." + p.name }

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }

// Get returns a message's field of a name and type, or the zero value.
func Get[T any](message reflect.Value, name string) (value T) {
	if f := message.FieldByName(name); f.IsValid() {
		value, _ = f.Interface().(T)
	}
	return value
}

func (r *Reader) enter(s scope, m reflect.Value) scope {
	s.company = cmp.Or(Get[string](m, "Entity"), Get[string](m, "Origin"), s.company)
	s.facility, s.list = cmp.Or(Get[string](m, "Facility"), s.facility), Get[string](m, "List")
	s.year, s.sector = cmp.Or(Get[tx.Year](m, "Year"), s.year), cmp.Or(Get[tx.Sector](m, "Sector"), s.sector)
	design, _ := m.Interface().(tx.PublishProject)
	if number := Get[tx.ProjectNumber](m, "Project"); number != 0 {
		design = r.Ledger.Project(number).Design
	}
	if design.Methodology != "" {
		s.methodology = r.Ledger.Methodology(design.Methodology, design.Version)
	}
	return s
}

func (r *Reader) record(s scope, m reflect.Value) (all record) {
	s = r.enter(s, m)
	for i := range m.NumField() {
		name := m.Type().Field(i).Name
		p, value := &place{s, m, name, r.Specs.Of(s.rule, m.Type().Name(), name)}, m.Field(i)
		if p.name == longtext.Field {
			continue
		} else if p.name == "Text" {
			value = reflect.ValueOf(value.String() + Get[string](m, longtext.Field))
		}
		at := len(all)
		if p.name == "Person" || p.key() == "OpenAccount.Name" { // the name tells what the other fields are about
			at = 0
		}
		all = slices.Insert(all, at, r.fields(p, p.Label.In(r.Language), value)...)
	}
	return all
}

// fields formats one field, or those of the message that it holds.
func (r *Reader) fields(p *place, label string, v reflect.Value) record {
	f := field{}
	switch x := v.Interface().(type) {
	case tx.PublicKey:
		if x.Size() == 0 { // an optional key that is not set
			break
		}
		code := r.T("校验码%v", "Check code %v", checkcode.OfKey(x))
		f.technical = x.String()
		if p.message.Type().Name() == p.rule.Operation {
			f.value = cmp.Or(r.Ledger.Person(x), r.T("持有人不详", "Person not known"))
			f.note, f.technicalLabel = code, r.T("公钥", "Public key")
		} else {
			f.value = code
		}
	case tx.FileDigest:
		if x.Size() > 0 {
			f.value = x.Name
			f.technical = r.T("%v，%v字节，SHA-256 %v", "%v, %v bytes, SHA-256 %v", x.Name, x.Length, hex.EncodeToString(x.Sha256))
		}
	case tx.FiledValue:
		f.pairs = []field{r.filed(p, x.Field, x.Value)}
	case tx.MonitoredValue:
		f.pairs = []field{r.monitored(p.scope, x)}
	case []byte:
		return r.encoded(p, label, x)
	default:
		switch v.Kind() {
		case reflect.Pointer:
			if v.IsNil() {
				v = reflect.New(v.Type().Elem())
			}
			return r.fields(p, label, v.Elem())
		case reflect.Struct:
			return r.nested(p, label, v)
		case reflect.Slice:
			f = r.list(p, v)
		default:
			f = r.scalar(p, v)
		}
	}
	f.label = label
	return record{f}
}

func (r *Reader) nested(p *place, label string, m reflect.Value) record {
	all := r.record(p.scope, m)
	if p.message.NumField() > 1 {
		for i := range all {
			all[i].label = r.within(label, all[i].label)
		}
	}
	return all
}

func (r *Reader) within(outer, inner string) string {
	if outer == "" || outer == inner {
		return inner
	}
	return outer + r.T("：", ": ") + inner
}

// encoded formats bytes. Those of an order or an opening position are decoded, and an edition's are shown by their hash.
func (r *Reader) encoded(p *place, label string, raw []byte) record {
	f := field{label: label, technical: hex.EncodeToString(raw)}
	var content interface{ Unmarshal([]byte) error }
	switch p.key() {
	case "SignedOrder.Body":
		f.label, content = r.T("申报", "Order"), &tx.OrderBody{}
	case "BringForwardPage.Page":
		content = &tx.OpeningPage{}
	case "AddEditionPage.Page":
		f.value = r.T("%v字节", "%v bytes", len(raw))
	default:
		f.value = r.FileNames[f.technical]
		return record{f}
	}
	f.technical = fmt.Sprintf("SHA-256 %x", sha256.Sum256(raw))
	if content == nil {
		return record{f}
	}
	if content.Unmarshal(raw) != nil {
		f.value = r.T("内容已损坏，请勿签名", "Damaged: do not sign")
	}
	return append(record{f}, r.record(p.scope, reflect.ValueOf(content).Elem())...)
}

func (r *Reader) list(p *place, v reflect.Value) (f field) {
	var values, technical []string
	for i := range v.Len() {
		item := r.fields(p, "", v.Index(i))
		if len(item) != 1 || item[0].items != nil {
			f.items = append(f.items, item)
			continue
		}
		f.pairs = append(f.pairs, item[0].pairs...)
		values, technical = append(values, item[0].value), append(technical, item[0].technical)
	}
	f.value = cmp.Or(join("\n", values...), p.Empty.In(r.Language))
	f.technical = join("\n", technical...)
	return f
}

// join leaves out empty parts.
func join(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), separator)
}

func (r *Reader) scalar(p *place, v reflect.Value) field {
	if v.IsZero() {
		if meaning, special := r.zero(p, v); special {
			return field{value: meaning}
		}
	}
	switch x := v.Interface().(type) {
	case string:
		return r.identified(p, x)
	case bool:
		return field{value: p.Answer(x).In(r.Language)}
	case tx.Tonnes:
		return field{value: r.Show(x), number: true, note: r.T(amount.InCapitals(int64(x))+"吨", spelled(amount.TonnesInWords(x)))}
	case tx.Fen:
		return field{value: r.Show(x), number: true, note: r.T(amount.YuanInCapitals(x), spelled(amount.YuanInWords(x)))}
	case tx.ProjectNumber:
		return named(r.Ledger.Project(x).Design.Name, x.String())
	case uint32:
		if p.name == "Rights" {
			return field{value: r.Rights(x)}
		} else if p.key() == "ReviewFile.Review" && x >= 1 && x <= uint32(len(Reviews)) {
			return field{value: Reviews[x-1].In(r.Language)}
		}
	case int64:
		if strings.HasSuffix(p.name, "Mwh") {
			return field{value: r.T("%v兆瓦时", "%v MWh", x)}
		}
	case interface{ EnumDescriptor() ([]byte, []int) }:
		return field{value: r.Label(x)}
	}
	return field{value: r.Show(v.Interface())}
}

// zero says what an unset field means, unless it reads like any other value.
func (r *Reader) zero(p *place, v reflect.Value) (meaning string, special bool) {
	switch meaning := p.Empty.In(r.Language); {
	case p.Has(form.UnsetAtZero):
		return "", true
	case meaning != "":
		return meaning, true
	case p.key() == "OfferBlock.To" && Get[int64](p.message, "Answers") == 0:
		return r.T("全市场", "The whole market"), true
	case p.key() == "WithdrawAllOrders.Bids" && !Selects(new(p.message.Interface().(tx.WithdrawAllOrders))):
		return r.T("是", "Yes"), true
	case p.key() == "OpenAccount.Sector" && Get[tx.Role](p.message, "Role") == tx.KeyEmittingEntity:
		return term.Capitalize(r.Term(tx.Power)), true
	}
	switch v.Interface().(type) {
	case string, tx.Day, tx.Year, tx.Instant:
		return "", true
	}
	return "", strings.HasSuffix(fmt.Sprint(v.Interface()), "_UNSPECIFIED")
}

// generated matches the references that a desk makes up.
var generated = regexp.MustCompile(`^desk-[a-z2-7]{10}`)

// identified formats a string field. If it is an ID, it adds the record's name.
func (r *Reader) identified(p *place, s string) field {
	switch {
	case p.Has(form.Account | form.NamesAccount):
		return named(r.Ledger.Account(s), s)
	case p.Has(form.Technical), p.Has(form.Reference) && generated.MatchString(s):
		return field{technical: s}
	case p.name == "Grid":
		s = r.T(cmp.Or(grids[s], s), s)
	case p.name == "Accept":
		s = r.accepted(p.scope, s)
	}
	switch p.key() {
	case "SetPolicy.Operation":
		s = r.operationName(s)
	case "SetParameter.Name":
		return named(r.Parameter(s), r.T("", s))
	case "SetParameter.Value":
		s = r.ParameterValue(Get[string](p.message, "Name"), s)
	case "PublishProject.Methodology":
		return named(r.T(p.methodology.GetChineseName(), p.methodology.GetName()), s)
	case "ApproveBody.Field", "WithdrawBody.Field", "PublishMethodology.Field":
		s = join(" ", s, Fields[s].In(r.Language))
	case "MonitoredItem.List":
		s = r.input(s)
	case "Reading.Field", "ValueCorrection.Field":
		s = r.filed(p, s, "").label
	case "Reading.Value", "ValueCorrection.Value":
		s = r.filed(p, Get[string](p.message, "Field"), s).value
	case "PlanItem.Parameter":
		s = r.planned(p.scope, s)
	case "PlanItem.Method":
		s = r.T(emissionname.Word(s), s)
	}
	return field{value: s}
}

// named keeps the signed identifier beside the name, which is only a node's word and need not be unique.
func named(name, id string) field {
	if name == "" || name == id {
		return field{value: id}
	}
	return field{value: name, note: id}
}

// Rights names the rights of a key, where 0 means all.
func (r *Reader) Rights(set uint32) string {
	return r.Label(cmp.Or(tx.Right(set), tx.AllRights))
}

func (r *Reader) operationName(name string) string {
	if row := rule.Named[name]; row != nil {
		return r.Label(term.FromLedger(row.Chinese, row.English))
	}
	return name
}

// spelled returns the words of "5 t (five tonnes)".
func spelled(both string) string {
	_, words, _ := strings.Cut(both, "(")
	return strings.TrimSuffix(words, ")")
}

// Selects reports whether a withdrawal is limited. One that is not ends all bids too.
func Selects(o *tx.WithdrawAllOrders) bool { return o.GetInstrument() != "" || o.GetKey() != nil }
