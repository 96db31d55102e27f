//go:build unix

package compat

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// Placeholders in a recorded answer. Besides these, "<string>", "<number>", "<bool>", "<list>" and "<object>"
// match any value of that type.
const (
	anyValue = "<any>"
	someItem = "<some item>" // the first item of a list whose second must match at least one item
)

// typeOnly are the keys of timings, build information and sentences for people.
var typeOnly = []string{
	"program", "go", "platform", "milliseconds", "said", "text", "text_zh", "explanation", "explanation_zh",
	"en", "zh", "next", "proves",
}

// sentenceKeys hold a sentence for people in some answers, and a name or number in others.
var sentenceKeys = []string{
	"operations", "order", "cut", "change", "result", "refusal", "outcome", "note", "warning", "label", "checked", "annex",
	"signatures", "id_and_signatures", "closed_day", "to_close_of", "booked_signers_not_read", "finding", "data_of",
	"not_included", "proven_by",
}

func placeholder(v any) string {
	switch v.(type) {
	case string:
		return "<string>"
	case json.Number:
		return "<number>"
	case bool:
		return "<bool>"
	case []any:
		return "<list>"
	case map[string]any:
		return "<object>"
	}
	return anyValue
}

// parse returns one JSON value, a list for several, and nil for anything else.
func parse(text []byte) any {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var all []any
	for {
		var v any
		switch err := decoder.Decode(&v); {
		case err == nil:
			all = append(all, v)
		case err != io.EOF || len(all) == 0:
			return nil
		case len(all) == 1:
			return all[0]
		default:
			return all
		}
	}
}

func encode(v any) string {
	var b strings.Builder
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(v); err != nil {
		panic(err)
	}
	return strings.TrimSpace(b.String())
}

// differences lists what got lacks of want. Objects may have more keys, and lists more items if grows is set.
func differences(want, got any, grows bool, path string) (all []string) {
	if want == anyValue || want == placeholder(got) {
		return nil
	}
	switch want := want.(type) {
	case map[string]any:
		if got, ok := got.(map[string]any); ok {
			for _, key := range slices.Sorted(maps.Keys(want)) {
				if value, ok := got[key]; ok {
					all = append(all, differences(want[key], value, grows, path+"."+key)...)
				} else {
					all = append(all, path+"."+key+" is missing")
				}
			}
			return all
		}
	case []any:
		if got, ok := got.([]any); ok {
			return listDifferences(want, got, grows, path)
		}
	default:
		if want == got {
			return nil
		}
	}
	return []string{fmt.Sprintf("%s is %.300s, not %.300s", path, encode(got), encode(want))}
}

func listDifferences(want, got []any, grows bool, path string) (all []string) {
	switch {
	case len(want) == 2 && want[0] == someItem:
		for i, item := range got {
			if found := differences(want[1], item, grows, path+"[]"); i == 0 || len(found) < len(all) {
				all = found
			}
		}
	case grows:
		for _, w := range want {
			if !slices.ContainsFunc(got, func(g any) bool { return len(differences(w, g, grows, "")) == 0 }) {
				all = append(all, fmt.Sprintf("%s lacks %.300s", path, encode(w)))
			}
		}
	case len(want) != len(got):
		all = []string{fmt.Sprintf("%s has %d items, not %d", path, len(got), len(want))}
	default:
		for i := range want {
			all = append(all, differences(want[i], got[i], grows, fmt.Sprintf("%s[%d]", path, i))...)
		}
	}
	return all
}

// loosen replaces values by placeholders: those of the keys in loose, or, if only is set, all but those of its keys.
func loosen(v any, loose, only []string, key string) any {
	switch v := v.(type) {
	case map[string]any:
		out := map[string]any{}
		for k, value := range v {
			if slices.Contains(only, k) {
				out[k] = loosen(value, loose, nil, k)
			} else {
				out[k] = loosen(value, loose, only, k)
			}
		}
		return out
	case []any:
		if only != nil && len(v) > 0 && !slices.Contains(loose, key) {
			return []any{someItem, loosen(v[0], loose, only, "")}
		}
		if only == nil && !slices.Contains(loose, key) {
			out := []any{}
			for _, item := range v {
				out = append(out, loosen(item, loose, nil, key))
			}
			return out
		}
	}
	sentence := slices.Contains(sentenceKeys, key) && strings.Contains(fmt.Sprint(v), " ")
	if only != nil || sentence || slices.Contains(loose, key) {
		return placeholder(v)
	}
	return v
}

// removeKeys deletes keys from an answer, at any depth.
func removeKeys(v any, keys []string) {
	switch v := v.(type) {
	case map[string]any:
		maps.DeleteFunc(v, func(key string, _ any) bool { return slices.Contains(keys, key) })
		for _, value := range v {
			removeKeys(value, keys)
		}
	case []any:
		for _, item := range v {
			removeKeys(item, keys)
		}
	}
}

// selectKeys returns only these keys of an answer, or else of its JSON. "A/B" is the key B inside A.
func selectKeys(answer map[string]any, keys []string) (map[string]any, error) {
	selected := map[string]any{}
	for _, key := range keys {
		path := strings.Split(key, "/")
		if _, ok := answer[key]; !ok {
			path = slices.Insert(path, 0, "json")
		}
		from, to := answer, selected
		for _, name := range path[:len(path)-1] {
			if to[name] == nil {
				to[name] = map[string]any{}
			}
			from, _ = from[name].(map[string]any)
			to = to[name].(map[string]any)
		}
		name := path[len(path)-1]
		value, ok := from[name]
		if !ok {
			return nil, fmt.Errorf("the answer has no key %s: %.300s", key, encode(answer))
		}
		to[name] = value
	}
	return selected, nil
}

// common is what two runs of one program agree on.
func common(a, b any) any {
	if reflect.DeepEqual(a, b) || a == placeholder(b) {
		return a
	}
	objectA, isObjectA := a.(map[string]any)
	objectB, isObjectB := b.(map[string]any)
	listA, isListA := a.([]any)
	listB, isListB := b.([]any)
	switch {
	case isObjectA && isObjectB:
		out := map[string]any{}
		for key, value := range objectA {
			if other, ok := objectB[key]; ok {
				out[key] = common(value, other)
			}
		}
		return out
	case isListA && isListB && len(listA) == len(listB):
		var out []any
		for i := range listA {
			out = append(out, common(listA[i], listB[i]))
		}
		return out
	case placeholder(a) == placeholder(b) && !strings.HasPrefix(fmt.Sprint(a), "<"):
		return placeholder(a)
	}
	return anyValue
}

func TestDifferences(t *testing.T) {
	for _, c := range []struct {
		want, got string
		grows     bool
		found     string
	}{
		{`{"a":1}`, `{"a":1,"b":2}`, false, `[]`},
		{`{"a":1}`, `{"b":1}`, false, `[.a is missing]`},
		{`{"a":1}`, `{"a":"1"}`, false, `[.a is "1", not 1]`},
		{`{"a":null}`, `{"a":[]}`, false, `[.a is [], not null]`},
		{`{"a":9007199254740993}`, `{"a":9007199254740992}`, false, `[.a is 9007199254740992, not 9007199254740993]`},
		{`{"a":"<number>"}`, `{"a":7}`, false, `[]`},
		{`{"a":"<number>"}`, `{"a":"7"}`, false, `[.a is "7", not "<number>"]`},
		{`[1,2]`, `[1,2,3]`, false, `[ has 3 items, not 2]`},
		{`[1,2]`, `[2,3,1]`, true, `[]`},
		{`[1,2]`, `[1,3]`, true, `[ lacks 2]`},
		{`["<some item>",{"a":"<bool>"}]`, `[{},{"a":true}]`, false, `[]`},
		{`["<some item>",{"a":"<bool>"}]`, `[{}]`, false, `[[].a is missing]`},
	} {
		if found := fmt.Sprint(differences(parse([]byte(c.want)), parse([]byte(c.got)), c.grows, "")); found != c.found {
			t.Errorf("%s against %s: %s, want %s", c.got, c.want, found, c.found)
		}
	}
}

func TestRecordingKeepsOnlyWhatIsStable(t *testing.T) {
	first := parse([]byte(`{"height":3,"said":"x","time":1,"rows":[{"a":1}]}`))
	second := parse([]byte(`{"height":3,"said":"y","time":2,"rows":[{"a":1}]}`))
	got := encode(common(loosen(first, typeOnly, nil, ""), loosen(second, typeOnly, nil, "")))
	if want := `{"height":3,"rows":[{"a":1}],"said":"<string>","time":"<number>"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	got = encode(loosen(first, typeOnly, []string{"height"}, ""))
	if want := `{"height":3,"rows":["<some item>",{"a":"<number>"}],"said":"<string>","time":"<number>"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestRecordingKeepsTheMarkedKeys(t *testing.T) {
	answer := parse([]byte(`{"exit":0,"json":{"network":{"hash":"h","term":2},"rows":[{"a":1,"term":3}]}}`)).(map[string]any)
	selected, err := selectKeys(answer, []string{"exit", "network/hash"})
	if want := `{"exit":0,"json":{"network":{"hash":"h"}}}`; err != nil || encode(selected) != want {
		t.Errorf("got %s and %v, want %s", encode(selected), err, want)
	}
	if _, err := selectKeys(answer, []string{"network/height"}); err == nil {
		t.Error("a key that the answer lacks was selected")
	}
	removeKeys(answer, []string{"term"})
	if want := `{"exit":0,"json":{"network":{"hash":"h"},"rows":[{"a":1}]}}`; encode(answer) != want {
		t.Errorf("got %s, want %s", encode(answer), want)
	}
}
