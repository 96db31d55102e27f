// Package sentence says in English and Chinese what an operation asks for. People read
// this before they sign, and a certificate repeats it.
package sentence

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unicode"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/placeholder"
	"carbonledger/state"
	"carbonledger/tx"
)

// Wording is how a sentence is written.
type Wording int

const (
	// Figures is English for lists.
	Figures Wording = iota
	// Words is English for those who sign: amounts also in words.
	Words
	// Chinese is 中文 for those who sign: amounts also in 大写.
	Chinese
)

func (w Wording) tonnes(t tx.Tonnes) string {
	switch w {
	case Words:
		return amount.TonnesInWords(t)
	case Chinese:
		return fmt.Sprintf("%s吨（%s吨）", amount.Grouped(int64(t)), amount.InCapitals(int64(t)))
	}
	return amount.Tonnes(t)
}

func (w Wording) yuan(f tx.Fen) string {
	switch w {
	case Words:
		return amount.YuanInWords(f)
	case Chinese:
		return strings.TrimSuffix(amount.Yuan(f), " yuan") + "元（" + amount.YuanInCapitals(f) + "）"
	}
	return amount.Yuan(f)
}

// ruleNamed finds an operation's row, which has its sentence.
var ruleNamed = func() map[string]state.Rule {
	all := map[string]state.Rule{}
	for _, r := range state.Rules() {
		all[r.Operation] = r
	}
	return all
}()

// Describe says what an operation asks for: a sentence, and lines of detail.
func (w Wording) Describe(op *tx.Operation, party string) []string {
	if op.GetPrepare() == nil && !tx.KnownOperations(*op) {
		return []string{w.later(op)}
	}
	if lines := w.byHand(op, party); lines != nil {
		return lines
	}
	says := w.released(op)
	if reworded(op) {
		says = withReversals.Replace(says)
	}
	lines := w.fill(says, messageOf(op), party)
	if w == Chinese {
		return lines // the details have no words but those of the English lines
	}
	return append(lines, w.details(op)...)
}

func messageOf(op *tx.Operation) any {
	return reflect.ValueOf(op.Operation).Elem().Field(0).Interface()
}

// saysOf is the sentence in an operation's row.
func (w Wording) saysOf(operation string) string {
	return w.in(ruleNamed[operation].SaysChinese, ruleNamed[operation].Says)
}

// later describes an unknown operation, or lists the simple fields of one with an unknown value. The usual sentence
// could take that value for another.
func (w Wording) later(op *tx.Operation) string {
	rule, known := ruleNamed[op.Name()]
	if !known {
		return w.in("本程序无法显示的内容，由较新版本写入", "something that this program cannot show, written by a later release")
	}
	text := w.in(rule.Chinese+"，含较新版本写入的值", rule.English+", with a value written by a later release")
	for field, value := range reflect.ValueOf(op.Operation).Elem().Field(0).Elem().Fields() {
		if !value.IsZero() && (value.Kind() == reflect.String || value.CanInt() || value.CanUint()) {
			text += fmt.Sprintf("; %s %s", field.Name, w.value(field.Name, value))
		}
	}
	return text
}

// Briefly is Describe in one line. A trade says between whom, an order whose it is.
func (w Wording) Briefly(op *tx.Operation, party string) string {
	if o := op.GetFileEvidence(); o != nil && len(o.Readings) > 1 { // they stand on later lines, and take long to describe
		brief := *o
		brief.Readings = o.Readings[:1]
		op = &tx.Operation{Operation: &tx.Operation_FileEvidence{FileEvidence: &brief}}
	}
	lines := w.Describe(op, party)
	switch {
	case op.GetRecordTrade() != nil:
		return strings.Join(lines, "; ")
	case op.GetTakeOrders() != nil && len(lines) > 1:
		return lines[0] + " " + strings.Join(lines[1:], "; ")
	case op.GetRegisterOrder() != nil && len(lines) > 1:
		return "register an order of " + lines[1]
	}
	return lines[0]
}

// fill puts the fields of a message into a sentence: see state.Rule.Says.
func (w Wording) fill(says string, message any, party string) []string {
	s := sentence{w: w, message: reflect.ValueOf(message).Elem(), party: party}
	text, _ := placeholder.Fill(says, s.field)
	return strings.Split(text, "\n")
}

type sentence struct {
	w       Wording
	message reflect.Value
	party   string
}

// field is what stands in braces.
func (s *sentence) field(part string) (text string, set bool) {
	if part == "party" {
		return s.party, true
	}
	name, choice, choose := strings.Cut(part, "?")
	name, quoted := strings.CutPrefix(name, `"`)
	v := s.message
	for step := range strings.SplitSeq(strings.TrimSuffix(name, `"`), ".") {
		v = v.FieldByName(step)
	}
	text, set = s.w.value(name, v), !v.IsZero()
	switch yes, no, _ := strings.Cut(choice, "|"); {
	case choose && !set:
		text = no
	case choose && yes != "":
		text = yes
	case quoted && !strings.HasPrefix(text, `"`):
		text = strconv.Quote(text)
	}
	return text, set
}

// value of a field as people read it.
func (w Wording) value(name string, v reflect.Value) string {
	switch x := v.Interface().(type) {
	case tx.Tonnes:
		return w.tonnes(x)
	case tx.Fen:
		return w.yuan(x)
	case []tx.Pick:
		var lines strings.Builder
		for _, p := range x {
			fmt.Fprintf(&lines, w.in("\n第%[3]d号申报：%[1]s，每吨%[2]s", "\n%s at %s a tonne from order %d"), w.tonnes(p.Tonnes), w.yuan(p.Price), p.Order)
		}
		return lines.String()
	case []byte:
		return fmt.Sprintf("%x", x)
	case []tx.Day:
		var all []string
		for _, d := range x {
			all = append(all, d.String())
		}
		return strings.Join(all, w.in("、", ", "))
	case []tx.Sector:
		var all []string
		for _, sector := range x {
			all = append(all, w.value(name, reflect.ValueOf(sector)))
		}
		return strings.Join(all, w.in("、", ", "))
	case []string:
		var all []string
		for _, s := range x {
			all = append(all, plainly(s))
		}
		return strings.Join(all, w.in("、", ", "))
	case tx.PublicKey:
		return x.String()
	case *tx.PublicKey:
		if x == nil {
			return ""
		}
		return x.String()
	case uint32:
		switch {
		case strings.HasSuffix(name, "Rights"):
			return w.rights(x)
		case name == "Persons" && w == Chinese:
			return fmt.Sprintf("%d名人员", x)
		case name == "Persons":
			return Persons(x)
		}
	case string:
		if name == "Operation" && w == Chinese && ruleNamed[x].Chinese != "" {
			return ruleNamed[x].Chinese
		}
		return plainly(x)
	}
	if lines, ok := w.ccerLines(v.Interface()); ok {
		return lines
	}
	if lines, ok := emissionLines(v.Interface()); ok {
		return lines
	}
	if named, ok := valueNames[v.Interface()]; ok {
		if w == Chinese {
			return named.ZH
		}
		return named.EN
	}
	return fmt.Sprint(v.Interface())
}

// plainly is a name as it is, and whatever else somebody wrote in quotes: nobody writes the
// rest of a sentence that others sign.
func plainly(s string) string {
	for _, r := range s {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("-_.:/+@", r) || r > unicode.MaxASCII {
			return strconv.Quote(s)
		}
	}
	return s
}

func (w Wording) rights(r uint32) string {
	switch {
	case w == Chinese && r == 0:
		return "具有全部权限"
	case w == Chinese:
		return "权限为" + tx.Right(r).String()
	case r == 0:
		return "all rights"
	}
	return "the rights " + tx.Right(r).String()
}

// Persons counts them.
func Persons(n uint32) string {
	if n == 1 {
		return "1 person"
	}
	return strconv.FormatUint(uint64(n), 10) + " persons"
}
