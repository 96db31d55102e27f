// Package tomlfile adds two things to the TOML decoder: hints for typing mistakes, and a bound on the time that a
// file full of unknown keys can cost.
package tomlfile

import (
	"bytes"
	"cmp"
	"encoding"
	"reflect"
	"strings"

	"github.com/pelletier/go-toml/v2/unstable"
)

// BackslashHint is the remedy for a Windows path in double quotes.
const BackslashHint = `in double quotes a backslash starts an escape: write a path with / or in single quotes, as in 'keys\a.key'`

// Hint returns the likely cause of a syntax error in a line, counted from 1, as text to append to the error.
func Hint(content []byte, line int) string {
	for text := range bytes.Lines(content) {
		if line--; line != 0 {
			continue
		}
		switch {
		case bytes.ContainsAny(text, "“”‘’＂＇"):
			return `; the line has typographic quotation marks: use plain ones, " or '`
		case bytes.Contains(text, []byte(`\`)):
			return "; " + BackslashHint
		case bytes.ContainsAny(text, "＝，［］【】＃\u3000\u00a0"):
			return "; the line has a full-width or non-breaking character: retype its punctuation and spaces in English input mode"
		}
	}
	return ""
}

// ManyUnknown returns the first key that the struct into has no field for, and its line, if there are more than limit
// such keys. Otherwise the line is 0. The decoder needs quadratic time for them, so call this first.
func ManyUnknown(content []byte, into any, limit int) (line int, key []string) {
	w := walker{fields: map[reflect.Type]map[string]reflect.Type{}}
	var p unstable.Parser
	root := reflect.TypeOf(into)
	current, path := root, []string(nil)
	for p.Reset(content); w.unknown <= limit && p.NextExpression(); {
		if e := p.Expression(); e.Kind == unstable.KeyValue {
			w.keyValue(current, path, e)
		} else {
			current, path = w.descend(root, nil, e)
		}
	}
	if w.unknown <= limit {
		return 0, nil
	}
	return 1 + bytes.Count(content[:w.firstOffset], []byte("\n")), w.firstKey
}

type walker struct {
	fields      map[reflect.Type]map[string]reflect.Type
	unknown     int
	firstKey    []string
	firstOffset uint32
}

func (w *walker) keyValue(t reflect.Type, path []string, e *unstable.Node) {
	t, path = w.descend(t, path, e)
	w.value(t, path, e.Value())
}

func (w *walker) value(t reflect.Type, path []string, v *unstable.Node) {
	for children := v.Children(); children.Next(); {
		if child := children.Node(); child.Kind == unstable.KeyValue {
			w.keyValue(t, path, child)
		} else {
			w.value(t, path, child)
		}
	}
}

// descend follows the dotted key of an expression. Below an unknown key the type is nil, and every key is unknown.
func (w *walker) descend(t reflect.Type, path []string, e *unstable.Node) (reflect.Type, []string) {
	for parts := e.Key(); parts.Next(); {
		part := parts.Node()
		path = append(path[:len(path):len(path)], string(part.Data))
		if t = w.field(t, string(part.Data)); t == nil {
			if w.unknown++; w.unknown == 1 {
				w.firstKey, w.firstOffset = path, part.Raw.Offset
			}
			break
		}
	}
	return t, path
}

func (w *walker) field(t reflect.Type, name string) reflect.Type {
	for t != nil && (t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Array) {
		t = t.Elem()
	}
	switch {
	case t == nil:
		return nil
	case t.Kind() == reflect.Map:
		return t.Elem()
	case t.Kind() != reflect.Struct || reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
		return t // the decoder judges it
	}
	if w.fields[t] == nil {
		w.fields[t] = map[string]reflect.Type{}
		for _, f := range reflect.VisibleFields(t) {
			tag, _, _ := strings.Cut(f.Tag.Get("toml"), ",")
			w.fields[t][strings.ToLower(cmp.Or(tag, f.Name))] = f.Type
		}
	}
	return w.fields[t][strings.ToLower(name)]
}
