package form

import (
	"encoding/hex"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/amount"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/cli/sentence"
	"carbonledger/tx"
)

// scalar describes a type whose values are entered as one line of text.
type scalar struct {
	parse   func(string) (any, error)
	control page.Control
	unit    page.Text
	// expected completes "Enter …".
	expected page.Text
	// hinted says that expected is shown before a mistake is made.
	hinted bool
}

func parser[T any](f func(string) (T, error)) func(string) (any, error) {
	return func(s string) (any, error) { return f(s) }
}

// keyParser is parser for digits whose case, width and spacing mean nothing.
func keyParser[T any](f func(string) (T, error)) func(string) (any, error) {
	return func(s string) (any, error) { return f(parse.Key(s)) }
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }

var wholeNumber = text("整数，如3", "a whole number, such as 3")

var publicKey = text("公钥，如ed25519:5f0c…", "a public key, such as ed25519:5f0c…")

var scalars = map[reflect.Type]scalar{
	reflect.TypeFor[string](): {
		parse: parser(parse.Text), expected: text("一行文字，不超过256字节（约85个汉字）", "one line of at most 256 bytes"),
	},
	reflect.TypeFor[tx.Tonnes](): {
		parser(parse.SignedTonnes), page.Short, text("吨", "t"), text("整吨数，如5,000", "whole tonnes, such as 5,000"), false,
	},
	reflect.TypeFor[tx.Fen](): {
		parser(parse.Yuan), page.Short, text("元", "yuan"),
		text("金额，最多两位小数，如79.50", "an amount with at most two decimals, such as 79.50"), false,
	},
	reflect.TypeFor[tx.Day](): {
		parse: parser(parse.Day), control: page.Short,
		expected: text("日期，如2025-03-31", "a date, such as 2025-03-31"), hinted: true,
	},
	reflect.TypeFor[[]tx.Day](): {
		parse: parser(parse.Days), hinted: true,
		expected: text("日期或区间，如2025-01-01,2025-01-28..2025-02-04",
			"dates or ranges, such as 2025-01-01,2025-01-28..2025-02-04"),
	},
	reflect.TypeFor[tx.Year](): {parse: parser(parse.Year), control: page.Short,
		expected: text("年份，如2025", "a year, such as 2025")},
	reflect.TypeFor[tx.Instant](): {
		parse: parser(parse.Instant), hinted: true,
		expected: text("日期或北京时间，如2025-03-31 09:30", "a date or a time in Beijing, such as 2025-03-31 09:30"),
	},
	reflect.TypeFor[tx.Minute](): {
		parse: parser(parse.Minute), control: page.Short,
		expected: text("北京时间，如10:00", "Beijing time, such as 10:00"), hinted: true,
	},
	reflect.TypeFor[tx.ProjectNumber](): {
		parse: parser(amount.ParseProject), control: page.Short,
		expected: text("项目编号，如000012", "a project number, such as 000012"),
	},
	reflect.TypeFor[int64]():  {parse: parser(parse.Integer), control: page.Short, expected: wholeNumber},
	reflect.TypeFor[uint32](): {parse: parser(parseUnsigned[uint32]), control: page.Short, expected: wholeNumber},
	reflect.TypeFor[uint64](): {parse: parser(parseUnsigned[uint64]), control: page.Short, expected: wholeNumber},
	reflect.TypeFor[bool]():   {parse: parser(parse.Bool), control: page.Checkbox, expected: text("“是”或“否”", "yes or no")},
	reflect.TypeFor[[]byte](): {
		parse:    keyParser(hex.DecodeString),
		expected: text("十六进制数字（0–9、a–f）", "hexadecimal digits (0–9, a–f)"), hinted: true,
	},
	reflect.TypeFor[tx.PublicKey]():  {parse: keyParser(tx.ParsePublicKey), expected: publicKey, hinted: true},
	reflect.TypeFor[*tx.PublicKey](): {parse: keyParser(parseOptionalKey), expected: publicKey, hinted: true},
	reflect.TypeFor[tx.ProvenKey](): {
		parse: parser(parseProvenKey), hinted: true,
		expected: text("公钥及其持有证明", "a public key with its proof"),
	},
}

func parseUnsigned[T uint32 | uint64](s string) (T, error) {
	n, err := parse.Integer(s)
	if err != nil || n < 0 || int64(T(n)) != n {
		return 0, errors.New("not a number in range")
	}
	return T(n), nil
}

func parseOptionalKey(s string) (*tx.PublicKey, error) {
	key, err := tx.ParsePublicKey(s)
	return &key, err
}

func parseProvenKey(s string) (tx.ProvenKey, error) {
	parts := append(strings.SplitN(s, "/", 3), "", "")
	key, err := access.ParseProvenKey(parse.Fold(parts[0]))
	rights, ok := tx.ParseRights(parse.Fold(parts[1]))
	if err != nil || !ok {
		return key, errors.New("not a key with its proof and rights")
	}
	if rights != tx.AllRights {
		key.Rights = uint32(rights)
	}
	if parts[2] != "" {
		key.Person, err = parse.Text(parts[2])
	}
	return key, err
}

// scalarOf describes a type, including the ledger's enumerations.
func scalarOf(t reflect.Type) (scalar, bool) {
	if s, ok := scalars[t]; ok || !isEnum(t) {
		return s, ok
	}
	return scalar{control: page.Select, expected: text("列出的选项之一", "one of the listed choices"),
		parse: func(s string) (any, error) {
			for _, v := range enumValues(t) {
				shown := term.Of(v) // certificates word some values differently
				for _, name := range []string{fmt.Sprintf("%d", v), shown.ZH, shown.EN, sentence.Chinese.Name(v), sentence.Words.Name(v)} {
					if parse.Key(name) == parse.Key(s) {
						return v, nil
					}
				}
			}
			return nil, errors.New("not a choice")
		}}, true
}

func isEnum(t reflect.Type) bool {
	_, generated := t.MethodByName("EnumDescriptor")
	return generated
}

// enumValues lists the values that people can choose. Those that the ledger does not define print as numbers.
func enumValues(t reflect.Type) (all []any) {
	const highest = 32
	for n := range int64(highest) {
		v := reflect.ValueOf(n).Convert(t).Interface()
		if name := fmt.Sprint(v); name != strconv.FormatInt(n, 10) && !strings.HasSuffix(name, "_UNSPECIFIED") {
			all = append(all, v)
		}
	}
	return all
}

// Field returns the input for a value of type T.
func Field[T any](l page.Language, name, label string) page.Field {
	return scalarField(l, reflect.TypeFor[T](), name, label)
}

func scalarField(l page.Language, t reflect.Type, name, label string) page.Field {
	s, _ := scalarOf(t)
	f := page.Field{Name: name, Label: label, Control: s.control, Unit: s.unit.In(l)}
	if s.hinted {
		f.Hint = l.T("请填写%v。", "Enter %v.", s.expected)
	}
	if s.control == page.Select {
		f.Options = l.Choose()
		for _, v := range enumValues(t) {
			f.Options = append(f.Options, page.Option{Value: fmt.Sprintf("%d", v), Label: l.Term(v)})
		}
	}
	return f
}

// Get reads a field that must be filled in.
func Get[T any](in *Input, name string) (value T) {
	in.readScalar(reflect.ValueOf(&value).Elem(), name, in.Values.Get(name), false)
	return value
}

// Optional reads a field that may be empty.
func Optional[T any](in *Input, name string) (value T) {
	in.readScalar(reflect.ValueOf(&value).Elem(), name, in.Values.Get(name), true)
	return value
}

// printedNumbers match whole numbers with the words that the desk prints around them, by the name of their field.
var printedNumbers = map[string]*regexp.Regexp{
	"month":   regexp.MustCompile(`^(?:month)?(\d+)(?:月份?)?$`),
	"percent": regexp.MustCompile(`^(\d+)%$`),
	"finding": regexp.MustCompile(`^(?:问题|finding|第|#)?(\d+)号?$`),
	"report":  regexp.MustCompile(`^(?:report|第)?(\d+)期?$`),
}

// readScalar parses a text into a value, and records a mistake under the field's name.
func (in *Input) readScalar(to reflect.Value, name, entered string, optional bool) {
	s, _ := scalarOf(to.Type())
	if entered = parse.Trim(entered); entered == "" {
		if !optional && s.control != page.Checkbox {
			in.Fail(name, "此项必填。", "This field is required.")
		}
		return
	}
	value, err := s.parse(entered)
	if printed := printedNumbers[strings.ToLower(name)]; err != nil && printed != nil {
		value, err = s.parse(printed.ReplaceAllString(parse.Key(entered), "$1"))
	}
	if err != nil {
		in.Fail(name, "无法识别%v：请填写%v。", "%v is not valid: enter %v.", parse.Quote(entered), s.expected)
		return
	}
	to.Set(reflect.ValueOf(value))
}
