package form

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/longtext"
	"carbonledger/cli/internal/parse"
	"carbonledger/state"
	"carbonledger/tx"
)

// Operation is the form of one kind of operation.
type Operation struct {
	// Methodology gives the units of a table of monitored values. It may be nil.
	Methodology *tx.PublishMethodology

	Rule    state.Rule
	Choices Choices
	Specs   Specs
	// Version is the network's protocol version. With 0, the form has the fields of all versions.
	Version uint32
	// Omit names fields that are left out of the form, and stay empty.
	Omit []string
	// Values are what was entered or filled in by a link. They may be nil.
	Values url.Values
}

// Fields returns the inputs of the form.
func (o *Operation) Fields(l page.Language) (fields []page.Field) {
	_, slots := o.slots()
	for i := range slots {
		s := &slots[i]
		if s.field == "Origin" && len(o.Choices.Merged) == 0 && o.Values.Get(s.name) == "" {
			continue
		}
		f := o.field(l, s)
		f.Optional, f.Folded, f.Narrows = s.optional && f.Control != page.Checkbox, s.generated || s.Has(Rare), s.Has(Narrowing)
		o.keepValue(l, &f, o.Values.Get(f.Name))
		if s.field == "Origin" { // the other lists depend on it
			fields = slices.Insert(fields, 0, f)
			continue
		}
		fields = append(fields, f)
		if s.Other.EN != "" && f.Control == page.Select && !s.Has(Account) {
			fields = append(fields, page.Field{Name: s.name + otherSuffix, Label: s.Other.In(l), Optional: true})
		}
		if _, isTable := slots[i].value.Interface().([]tx.MonitoredYear); isTable {
			fields = append(fields, TableOptions(l)...)
		}
	}
	o.explainLists(l, fields)
	return fields
}

func (o *Operation) field(l page.Language, s *slot) page.Field {
	t := s.value.Type()
	f := page.Field{Name: s.name, Label: s.Label.In(l)}
	switch {
	case isFile(s), s.holdsKeys() && o.Values.Get(s.name) == "":
		return fileField(l, s, f)
	case s.holdsKeys():
		f.Control = page.Lines
	case s.repeated():
		f = o.rowsField(l, s, f)
	case s.decides() && t.Kind() == reflect.Bool:
		f.Control, f.Options = page.Radios, []page.Option{
			{Value: "yes", Label: s.Answer(true).In(l)}, {Value: "no", Label: s.Answer(false).In(l)},
		}
	case s.Has(Long) || s.prose:
		f.Control = page.Lines
	default:
		f = scalarField(l, t, f.Name, f.Label)
		if f.Control == page.Select {
			f.Options[0] = noChoice(l, s.optional)
		}
		f.Hint = cmp.Or(s.Hint.In(l), f.Hint)
		f.Unit = cmp.Or(s.Unit.In(l), f.Unit)
		o.offer(l, s, &f)
		return f
	}
	f.Hint = cmp.Or(s.Hint.In(l), f.Hint)
	return f
}

// HashHint explains what happens to a file of which the ledger gets a digest.
var HashHint = text("账本记录文件的指纹（SHA-256），请保持文件原样。",
	"The ledger records the file's fingerprint (SHA-256), so keep the file unchanged.")

func fileField(l page.Language, s *slot, f page.Field) page.Field {
	f.Control, f.Hint = page.File, HashHint.In(l)
	switch s.value.Interface().(type) {
	case []tx.FileDigest:
		f.Control = page.Files
	case tx.ProvenKey, []tx.ProvenKey:
		f.Name, f.Control = f.Name+ContentSuffix, page.Files
		f.Hint = l.T("持有人为此账户出具的公钥证明文件，每人一个。签名前请与持有人核对校验码。",
			"The proof of the public key that each holder made for this account. Compare the check codes with them before you sign.")
	case tx.SignedOrder:
		f.Name += ContentSuffix
		f.Hint = l.T("交易主体在其工作台“交易”页签署的申报文件。",
			"The order file that the trader signed under Trade on its desk.")
	case []tx.MonitoredYear:
		f.Name += ContentSuffix
		f.Hint = l.T("Excel或CSV表格，包含“年度”“参数”“数值”三列。",
			"An Excel or CSV file with the columns year, name and value.")
	}
	return f
}

// Read returns the operation that was entered. Mistakes are recorded in the input.
func (o *Operation) Read(in *Input) tx.Operation {
	op, slots := o.slots()
	directory := newDirectory(o.Choices.Parties)
	for i := range slots {
		s := &slots[i]
		switch _, isScalar := scalarOf(s.value.Type()); {
		case isFile(s):
			in.readFile(s, o.Methodology)
		case s.decides() && parse.Trim(in.Values.Get(s.name)) == "":
			in.Undecided(s.name)
		case s.holdsKeys() && in.Values.Get(s.name) == "":
			in.readKeyFiles(s)
		case s.repeated() && in.Values.Has(s.name+countSuffix):
			o.readRows(in, s, directory)
		case s.field == "Origin":
			in.readValue(s, in.entered(s), newDirectory(slices.Concat(o.Choices.Parties, o.Choices.Merged)))
		case isScalar:
			in.readValue(s, in.entered(s), directory)
		default:
			o.readLines(in, s, directory)
		}
	}
	longtext.Divide(Message(&op))
	return op
}

func (in *Input) readValue(s *slot, entered string, directory *directory) {
	entered = parse.Trim(entered)
	if s.prose { // the ledger stores no line breaks
		entered = strings.Join(strings.Fields(entered), " ")
	}
	switch {
	case entered != "" && (s.Has(Long) || s.prose):
		text, err := parse.Paragraph(entered)
		s.value.SetString(text)
		if err != nil {
			in.Fail(s.name, "%v含有换行或不可见字符，请重新输入。",
				"%v has a line break or an invisible character. Type it again.", parse.Quote(entered))
		}
	case entered != "" && namesAccount(s):
		if p := directory.find(entered); p != nil {
			s.value.SetString(p.Id)
		} else if code, err := parse.CreditCode(entered); s.Other.EN != "" && err == nil {
			s.value.SetString(code)
		} else {
			in.Fail(s.name, "找不到唯一与%v对应的账户，请填写账户标识。如该单位已合并，请填写存续单位。",
				"No single account matches %v. Enter its ID, or its successor's if it has been merged.", parse.Quote(entered))
		}
	case entered != "" && s.field == "USCC":
		code, err := parse.CreditCode(entered)
		s.value.SetString(code)
		if err != nil {
			in.Fail(s.name, "统一社会信用代码应为18位，且校验位正确，请核对。",
				"A credit code has 18 characters, and its last one checks the others.")
		}
	default:
		in.readScalar(s.value, s.name, entered, s.optional)
	}
}

// Prose reads a required text for a message that may hold a long one.
func (in *Input) Prose(name string) (text string) {
	in.readValue(&slot{name: name, prose: true, value: reflect.ValueOf(&text).Elem()}, in.Values.Get(name), nil)
	return text
}

func (in *Input) readFile(s *slot, terms *tx.PublishMethodology) {
	name := s.name
	if _, isList := s.value.Interface().([]tx.MonitoredYear); isList || s.value.Type() == reflect.TypeFor[tx.SignedOrder]() {
		name += ContentSuffix
	}
	if s.optional && len(in.Files[name]) == 0 {
		return
	}
	file := in.File(name)
	if file.Length == 0 {
		return
	}
	switch to := s.value.Addr().Interface().(type) {
	case *[]byte:
		*to = file.Sha256
	case *tx.FileDigest:
		*to = file.FileDigest
	case **tx.FileDigest:
		*to = &file.FileDigest
	case *[]tx.FileDigest:
		*to = in.Digests(name)
	case *tx.SignedOrder:
		if to.Unmarshal(file.Content) != nil || len(to.Body) == 0 {
			in.Fail(name, "%v不是已签署的申报文件。", "%v is not a signed order.", file.Name)
		}
	case *[]tx.MonitoredYear:
		*to = in.monitoredYears(name, file, terms)
	}
}

// readLines reads a list with one item on each line.
func (o *Operation) readLines(in *Input, s *slot, directory *directory) {
	itemType := s.value.Type().Elem()
	for line := range strings.Lines(in.Values.Get(s.name)) {
		line = strings.TrimRight(line, "\r\n")
		if parse.Trim(line) == "" {
			continue
		}
		item := reflect.New(itemType).Elem()
		if _, isScalar := scalarOf(itemType); isScalar {
			in.readValue(&slot{name: s.name, message: s.message, field: s.field, Spec: s.Spec, value: item}, line, directory)
		} else if cells := splitColumns(line); len(cells) == 0 || len(cells) > item.NumField() {
			in.Fail(s.name, "%v一行应至多有%v列。数字中请勿使用千位分隔符。",
				"The line %v must have at most %v columns. Write numbers without thousands separators.",
				parse.Quote(line), item.NumField())
		} else {
			for i, cell := range cells {
				column := o.Specs.slot(&o.Rule, item, i)
				column.name, column.optional = s.name, true
				in.readValue(&column, cell, directory)
			}
		}
		s.value.Set(reflect.Append(s.value, item))
	}
	if s.value.Len() == 0 && !s.optional {
		in.Fail(s.name, "请至少填写一行。", "Enter at least one line.")
	}
}

// splitColumns splits a line that was pasted from a spreadsheet, or typed with commas.
func splitColumns(line string) []string {
	if strings.Contains(line, "\t") {
		return strings.Split(line, "\t")
	}
	r := csv.NewReader(bytes.NewBufferString(strings.ReplaceAll(line, "，", ",")))
	r.TrimLeadingSpace = true
	cells, _ := r.Read() // no cells is the caller's error
	return cells
}

// directory finds an account by its ID, its credit code, its province or its name.
type directory struct {
	*parse.Directory
	byName map[string][]*tx.Party
}

func newDirectory(parties []tx.Party) *directory {
	d := &directory{parse.NewDirectory(parties), map[string][]*tx.Party{}}
	for i := range parties {
		key := parse.Key(parties[i].Name)
		for _, key := range []string{key, key + parse.Key("("+parties[i].Id+")")} { // as pages print it
			d.byName[key] = append(d.byName[key], &parties[i])
		}
	}
	return d
}

// find returns nil unless exactly one account matches.
func (d *directory) find(entered string) *tx.Party {
	if p, err := d.Find(entered); err == nil {
		return p
	}
	if named := d.byName[parse.Key(entered)]; len(named) == 1 {
		return named[0]
	}
	return nil
}
