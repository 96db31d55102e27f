package desk_test

import (
	"context"
	"html"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// addFields records the types of a message's fields, and of the messages within it, as FIELD and MESSAGE.FIELD.
func addFields(all map[string]reflect.Type, m reflect.Type) {
	for m.Kind() == reflect.Pointer || m.Kind() == reflect.Slice {
		m = m.Elem()
	}
	if m.Kind() != reflect.Struct {
		return
	}
	encoded := map[string]any{"SignedOrder": tx.OrderBody{}, "BringForwardPage": tx.OpeningPage{}}
	if content, ok := encoded[m.Name()]; ok {
		addFields(all, reflect.TypeOf(content))
	}
	for f := range m.Fields() {
		if key := m.Name() + "." + f.Name; all[key] == nil {
			all[key], all[f.Name] = f.Type, f.Type
			addFields(all, f.Type)
		}
	}
}

func TestEveryOperationHasAnEntry(t *testing.T) {
	c, anywhere := desk.FullCatalog(), map[string]reflect.Type{}
	for _, r := range state.Rules() {
		a, fields := c.Action(r.Operation), map[string]reflect.Type{}
		if a.Op == nil {
			t.Errorf("%s has no entry: add one to actions.go of its area, in cli/internal/desk/area", r.Operation)
			continue
		}
		require := func(ok bool, problem string) {
			if !ok {
				t.Errorf("the entry of %s %s", r.Operation, problem)
			}
		}
		addFields(fields, reflect.TypeOf(a.Op))
		addFields(anywhere, reflect.TypeOf(a.Op))
		own := func(name string) reflect.Type { return fields[r.Operation+"."+name] }
		op := form.Wrap(a.Op)
		require(c.Verb(page.Chinese, &op) != "" && c.Verb(page.English, &op) != "", "has no verb")
		require(slices.Contains(c.Headings, a.Heading), "has no heading")
		require(a.Decision == "" || own(a.Decision) == reflect.TypeFor[bool]() && a.Fields[a.Decision].Yes.EN != "",
			"has a Decision that is not a boolean field with answers")
		require(!a.Spends || own("Instrument") != nil && own("Tonnes") != nil, "spends without an instrument and tonnes")
		mayDoLess := own("Partial") != nil || own("OrRest") != nil || op.OrderReference() != nil && op.GetAcceptBlock() == nil
		require(!mayDoLess || a.Outcome != nil, "has no Outcome, although the operation can do less than it asks")
		require(a.Shortcut == 0 || r.Roles == nil || slices.Contains(r.Roles, a.Shortcut), "has a shortcut for another role")
		for _, name := range []string{a.FormWith, a.FromAccount.Field} {
			require(name == "" || own(name) != nil, "names the unknown field "+name)
		}
		for name, f := range a.Fields {
			require(fields[name] != nil, "describes the unknown field "+name)
			require(f.Is&form.Unique == 0 || own(name) == reflect.TypeFor[string](), "has a unique field that is no string")
		}
		for _, path := range a.NextScreens {
			require(slices.ContainsFunc(tx.Roles(), func(role tx.Role) bool {
				s := (&core.Visit{Catalog: c, Self: tx.Party{Role: role}}).Openable(path)
				return s != nil && s.Menu.EN != ""
			}), "leads on to "+path+", which is not in the menu")
		}
	}
	for name := range c.Fields {
		if anywhere[name] == nil {
			t.Errorf("no operation has the common field %s", name)
		}
	}
}

var (
	formPath   = regexp.MustCompile(`^(zh|en)/actions/(\w+)`)
	inputLabel = regexp.MustCompile(`<label for="(\w+)">([^<]+)`)
)

// checkLabels compares every form of an operation that a test opens with the labels of the signing page.
func (p *person) checkLabels(s shown) {
	p.t.Helper()
	path := formPath.FindStringSubmatch(s.path)
	if path == nil || rule.Named[path[2]] == nil {
		return
	}
	_, message := tx.NewOperation(path[2])
	for _, input := range inputLabel.FindAllStringSubmatch(s.html, -1) {
		got, field := strings.TrimSpace(html.UnescapeString(input[2])), input[1]
		want := desk.FullCatalog().Specs().Of(rule.Named[path[2]], path[2], field).Label.In(page.Language(path[1]))
		if message.FieldByName(field).IsValid() && got != want {
			p.t.Errorf("%s labels %s as %q, but the signing page as %q", s.path, field, got, want)
		}
	}
}

// A list of vintages that lacked the CCER batches would look complete.
func TestFormFailsWithoutItsVintages(t *testing.T) {
	t.Parallel()
	html := newNetwork(t, "").person("entity-1").probe(page.English, func(v *core.Visit) *page.Page {
		f := core.NewForm(v, rule.Named["Pledge"])
		ctx, cancel := context.WithCancel(v.Ctx)
		cancel()
		v.Ctx = ctx
		f.Generate()
		return f.Page
	})
	contains(t, html, "This page cannot be shown")
}
