// Package jsonfile decodes JSON that people write. Its errors name the line, and the field as the file spells it.
package jsonfile

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"unicode/utf8"

	"carbonledger/internal/bilingual"
	"carbonledger/internal/textfile"
)

// Decode reads one value from UTF-8 text, and stores a json.Number in an interface. It refuses a repeated field, and
// one that the destination lacks.
func Decode(text []byte, into any) error {
	_, err := DecodeAnnotated(text, into, nil)
	return err
}

// DecodeAnnotated is Decode for a format with annotations. Other unknown fields are warnings, unless they look misspelt.
func DecodeAnnotated(text []byte, into any, annotations []string) (warnings []error, _ error) {
	end := len(text)
	// With the space, an early end is reported after the text and not at its last character.
	syntax, broken := errors.AsType[*json.SyntaxError](json.Unmarshal(append(text[:end:end], ' '), new(json.RawMessage)))
	if broken {
		end = min(end, max(0, int(syntax.Offset)-1))
		for end > 0 && end < len(text) && !utf8.RuneStart(text[end]) { // the offset may be after a whole character
			end--
		}
	}
	w := walker{text: text[:end], annotations: annotations}
	err := w.walk(into)
	atEnd := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &syntax)
	if broken && (err == nil || atEnd) {
		w.offset, err = end, syntaxError(text[end:])
	}
	if err != nil {
		return nil, w.locate(w.field(), err)
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	return w.warnings, decoder.Decode(into)
}

// Locate adds a field, such as rules[2].id, and its line to an error about a decoded value. Items count from 1.
// A missing field has the line of its parent.
func Locate(text []byte, decoded any, field string, cause error) error {
	w := walker{text: text, sought: field}
	_ = w.walk(decoded) // Decode has accepted the text
	return w.locate(field, cause)
}

func syntaxError(rest []byte) error {
	if len(rest) == 0 {
		return bilingual.Errorf("文件不完整，请补全括号和引号", "the file ends too early: close every bracket and quotation mark")
	}
	character, _ := utf8.DecodeRune(rest)
	return bilingual.Errorf("此处不应出现%q，请检查之前的逗号、括号和引号；JSON须用半角标点，且不能有注释",
		"unexpected %q: check the commas, brackets and quotation marks up to here; "+
			"JSON has only ASCII punctuation, and no comments", character)
}

// walker compares JSON with a type, because package json locates few of its errors.
type walker struct {
	text        []byte
	decoder     *json.Decoder
	annotations []string
	warnings    []error
	path        []string
	// offset is that of the last value, or of the last one on the way to the field that is sought.
	offset int
	sought string
}

func (w *walker) walk(into any) error {
	w.decoder = json.NewDecoder(bytes.NewReader(w.text))
	return w.value(reflect.TypeOf(into))
}

func (w *walker) field() string { return strings.TrimPrefix(strings.Join(w.path, ""), ".") }

func (w *walker) locate(field string, cause error) error {
	line := 1 + bytes.Count(w.text[:w.offset], []byte("\n"))
	if field == "" {
		return bilingual.Errorf("第%d行：%w", "line %d: %w", line, cause)
	}
	return bilingual.Errorf("第%d行，%.200s：%w", "line %d, %.200s: %w", line, field, cause)
}

var unread = reflect.TypeFor[json.RawMessage]()

func (w *walker) value(t reflect.Type) error {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	rest := bytes.TrimLeft(w.text[w.decoder.InputOffset():], ",: \t\r\n")
	if w.sought == "" || strings.HasPrefix(w.sought, strings.ToLower(w.field())) {
		w.offset = len(w.text) - len(rest)
	}
	if bytes.HasPrefix(rest, []byte("{")) && (t.Kind() == reflect.Struct || t.Kind() == reflect.Map) ||
		bytes.HasPrefix(rest, []byte("[")) && t.Kind() == reflect.Slice && t != unread {
		return w.members(t)
	}
	var raw json.RawMessage
	if err := w.decoder.Decode(&raw); err != nil {
		return err
	}
	if json.Unmarshal(raw, reflect.New(t).Interface()) != nil {
		start, _, _ := bytes.Cut(raw, []byte("\n"))
		return bilingual.Errorf("此处不能填写%.40s，请填写%s", "%.40s is not valid here: write %s", start, expected(t))
	}
	return nil
}

// members reads an object or a list, with its brackets.
func (w *walker) members(t reflect.Type) error {
	_, _ = w.decoder.Token() // value has seen the bracket
	seen := map[string]bool{}
	for i := 1; w.decoder.More(); i++ {
		var err error
		if t.Kind() == reflect.Slice {
			w.path = append(w.path, fmt.Sprintf("[%d]", i))
			err = w.value(t.Elem())
		} else {
			err = w.member(t, seen)
		}
		if err != nil {
			return err
		}
		w.path = w.path[:len(w.path)-1]
	}
	_, err := w.decoder.Token()
	return err
}

func (w *walker) member(object reflect.Type, seen map[string]bool) error {
	token, err := w.decoder.Token()
	if err != nil {
		return err
	}
	key, _ := token.(string)
	w.path = append(w.path, "."+strings.Trim(fmt.Sprintf("%q", key), `"`))
	switch name, t := lookUp(object, key); {
	case t == nil && w.sought == "" && !slices.Contains(w.annotations, key):
		if w.annotations != nil && !looksMisspelt(object, key) {
			w.offset = int(w.decoder.InputOffset())
			w.warnings = append(w.warnings, w.locate(w.field(), errIgnored))
			return w.value(unread)
		}
		err = bilingual.Errorf("无法识别字段%.40q，请更正或删除", "unknown field %.40q: correct its name, or remove it", key)
	case t == nil || t == unread:
		return w.value(unread)
	case seen[name]:
		err = bilingual.Errorf("字段重复，请只保留一个", "the field is repeated: keep one")
	default:
		seen[name] = true
		return w.value(t)
	}
	w.offset = int(w.decoder.InputOffset())
	return err
}

var errIgnored = bilingual.Errorf("无法识别该字段，已忽略；请更正名称，备注请用note",
	`this unknown field is ignored: correct its name, or use "note" for a remark`)

func looksMisspelt(object reflect.Type, key string) bool {
	misspelt := func(f reflect.StructField) bool {
		name, typed := strings.ToLower(nameOf(f)), strings.ToLower(key)
		distance := textfile.EditDistance(name, typed)
		return distance == 1 || distance == 2 && strings.HasPrefix(typed, name[:1])
	}
	return len(key) >= 4 && slices.ContainsFunc(reflect.VisibleFields(object), misspelt)
}

func nameOf(f reflect.StructField) string {
	tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return cmp.Or(tag, f.Name)
}

// lookUp returns the name and type of what package json stores a key's value in, or a nil type.
func lookUp(object reflect.Type, key string) (string, reflect.Type) {
	if object.Kind() == reflect.Map {
		return key, object.Elem()
	}
	for _, f := range reflect.VisibleFields(object) {
		if f.IsExported() && strings.EqualFold(nameOf(f), key) {
			return f.Name, f.Type
		}
	}
	return "", nil
}

func expected(t reflect.Type) bilingual.Text {
	switch kind := t.Kind(); {
	case t == reflect.TypeFor[json.Number](), kind == reflect.Interface:
		return bilingual.Pair("数字，如1250.5", "a number such as 1250.5")
	case kind == reflect.String:
		return bilingual.Pair("带双引号的文本", "text in double quotes")
	case kind == reflect.Bool:
		return bilingual.Pair("true或false", "true or false")
	case kind == reflect.Slice:
		return bilingual.Pair("用[ ]括起的列表", "a list in [ ]")
	case kind == reflect.Struct, kind == reflect.Map:
		return bilingual.Pair("用{ }括起的对象", "an object in { }")
	}
	return bilingual.Pair("有效范围内的整数，不带小数点和引号",
		"a whole number in the field's range, without a point or quotes")
}
