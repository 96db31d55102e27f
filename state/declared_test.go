package state_test

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"carbonledger/state"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// undeclared returns what a row still has to say about who reads its operation and what its fields are called.
func undeclared(r *state.Rule) (problems []string) {
	if r.Audience.Parties == "" {
		problems = append(problems, "Audience is missing")
	}
	if r.Effects == 0 {
		problems = append(problems, "Effects is missing")
	}
	if len(r.WayOut) == 0 {
		problems = append(problems, "WayOut is missing")
	}
	for _, way := range r.WayOut {
		if way.Kind != "final" && len(way.By) == 0 {
			problems = append(problems, "WayOut names no operation")
		}
		if (way.English == "") != (way.Chinese == "") {
			problems = append(problems, "WayOut has a note in one language")
		}
		for _, operation := range way.By {
			if rule.Named[operation] == nil {
				problems = append(problems, "WayOut has the unknown operation "+operation)
			}
		}
	}
	unused := maps.Clone(r.Fields)
	var walk func(m reflect.Type, prefix string)
	walk = func(m reflect.Type, prefix string) {
		for field := range m.Fields() {
			key := prefix + field.Name
			f, declared := r.Fields[key]
			delete(unused, key)
			if (declared || r.Since >= 3) && (f.Chinese == "" || f.English == "") {
				problems = append(problems, "Fields lacks the labels of "+key)
			}
			inner := field.Type
			for inner.Kind() == reflect.Slice || inner.Kind() == reflect.Pointer {
				inner = inner.Elem()
			}
			if inner.Kind() == reflect.Struct && !slices.Contains(shownWhole, inner) {
				walk(inner, inner.Name()+".")
			}
		}
	}
	_, message := tx.NewOperation(r.Operation)
	walk(message.Type(), "")
	for _, key := range slices.Sorted(maps.Keys(unused)) {
		problems = append(problems, "Fields has the unknown field "+key)
	}
	return problems
}

// shownWhole are the nested messages that certificates and forms already know how to show.
var shownWhole = []reflect.Type{
	reflect.TypeFor[tx.Operation](), reflect.TypeFor[tx.PublicKey](), reflect.TypeFor[tx.SignedOrder](),
	reflect.TypeFor[tx.FileDigest](),
}

func TestRowsDeclareAudienceAndFields(t *testing.T) {
	for _, r := range state.Rules() {
		for _, problem := range undeclared(&r) {
			t.Errorf("the row of %s: %s: see docs/extending.md", r.Operation, problem)
		}
	}
}

func TestIncompleteRowsAreRefused(t *testing.T) {
	label := rule.Field{Chinese: "标签", English: "Label"}
	for want, change := range map[string]func(*state.Rule){
		"":                                   func(*state.Rule) {},
		"Audience is missing":                func(r *state.Rule) { r.Audience = rule.Audience{} },
		"WayOut is missing":                  func(r *state.Rule) { r.WayOut = nil },
		"WayOut names no operation":          func(r *state.Rule) { r.WayOut = wayout.Ways{{Kind: "amend"}} },
		"WayOut has a note in one language":  func(r *state.Rule) { r.WayOut = wayout.Final.Note("note", "") },
		"WayOut has the unknown operation X": func(r *state.Rule) { r.WayOut = wayout.Correct("SetGroup X") },
		"Effects is missing":                 func(r *state.Rule) { r.Effects = 0 },
		"Fields lacks the labels of Party":   func(r *state.Rule) { delete(r.Fields, "Party") },
		"Fields lacks the labels of Group":   func(r *state.Rule) { r.Fields["Group"] = rule.Field{English: "Group"} },
		"Fields has the unknown field Owner": func(r *state.Rule) { r.Fields["Owner"] = label },
	} {
		r := state.Rule{
			Operation: "SetGroup", Since: 3, Audience: rule.SenderOnly, Effects: effect.Unique, WayOut: wayout.Final,
			Fields: map[string]rule.Field{"Party": label, "Group": label, "Document": label},
		}
		change(&r)
		if have := strings.Join(undeclared(&r), "; "); have != want {
			t.Errorf("have %q, want %q", have, want)
		}
	}
	nested := undeclared(&state.Rule{Operation: "TakeOrders", Since: 3})
	if !slices.Contains(nested, "Fields lacks the labels of Pick.Price") {
		t.Errorf("a nested field needs no label: %q", nested)
	}
}
