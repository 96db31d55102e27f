package desk

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state"
	"carbonledger/state/rule"
)

// ownRules returns the operations that the desk's role may ask for on this network.
func (v *visit) ownRules() []state.Rule {
	if v.onCopy() {
		return nil
	}
	return slices.DeleteFunc(state.Rules(), func(r state.Rule) bool {
		a := v.catalog.Action(r.Operation)
		return r.Roles != nil && !v.is(r.Roles...) || max(r.Since, r.RolesSince[v.self.Role]) > v.head.ProtocolVersion ||
			a.Op == nil || a.Implied || a.Offered != nil && !a.Offered(v)
	})
}

// mayAsk reports whether the desk's role has an operation on this network.
func (v *visit) mayAsk(operation string) bool {
	return slices.ContainsFunc(v.ownRules(), func(r state.Rule) bool { return r.Operation == operation })
}

// actionLink links to an operation's form under its name.
func (v *visit) actionLink(operation string, pairs ...any) page.Link {
	link := page.Link{Text: v.ruleName(rule.Named[operation]), Href: v.action(operation, pairs...)}
	if path := v.catalog.Action(operation).Screen; path != "" {
		link.Href = v.link(path)
	}
	return link
}

// requestedForm returns the form that the address names, with the operation's entry. The form is nil if the role does
// not have the operation, or the request is redirected to its screen.
func (v *visit) requestedForm() (*Form, *Action) {
	name := v.r.PathValue("operation")
	a := v.catalog.Action(name)
	switch {
	case !v.mayAsk(name):
		v.notFound()
	case a.Screen != "" && (a.FormWith == "" || !v.in.Values.Has(a.FormWith)):
		v.redirect(v.link(a.Screen))
	default:
		return NewForm(v, rule.Named[name]), a
	}
	return nil, a
}

// operationForm returns the generated form that the address names, or nil.
func (v *visit) operationForm() *form.Operation {
	if f, _ := v.requestedForm(); f != nil {
		return f.Generated
	}
	return nil
}

func showAction(v *visit) *page.Page {
	f, a := v.requestedForm()
	if f == nil || v.err != nil {
		return nil
	}
	if a.Show != nil {
		a.Show(f)
	} else {
		f.Generate()
	}
	if f.Inputs != nil {
		f.Page.Add(f.Inputs)
	}
	return f.Page
}

func (v *visit) continueButton() []page.Button {
	return []page.Button{{Label: v.T("下一步", "Continue")}}
}

func submitAction(v *visit) {
	f, a := v.requestedForm()
	if f == nil || v.err != nil {
		return
	}
	if a.Read == nil {
		ProposeForm(f, f.Message())
	} else if messages := a.Read(f); messages != nil {
		ProposeForm(f, messages...)
	}
}

// ProposeForm leads from an operation's form to the signing page. It does nothing if the form has a mistake.
func ProposeForm(f *Form, messages ...any) {
	from, own, input := f.newOrigin(), f.Details, f.inputDetails()
	from.refused, from.details = f.Refused, input
	if own != nil {
		from.details = func(v *visit) []page.Block { return append(own(v), input(v)...) }
	}
	f.proposeFor(f.Sender, wrapAll(messages), from)
}

// inputDetails shows what an operation does not keep of its form: how a table was read, and the names of the files of
// which only a hash is signed. With a document service, the page lists the files anyway.
func (v *visit) inputDetails() func(*visit) []page.Block {
	var names []string
	for field, files := range v.in.Files {
		if strings.HasSuffix(field, "Sha256") && len(files) > 0 && v.config.Documents == nil {
			names = append(names, files[0].Name)
		}
	}
	slices.Sort(names)
	notes := v.in.Notes
	return func(v *visit) (blocks []page.Block) {
		if len(names) > 0 {
			blocks = append(blocks, page.Facts{{Label: v.T("所选文件", "Files chosen"), Value: strings.Join(names, "\n")}})
		}
		if len(notes) > 0 {
			blocks = append(blocks, &page.Message{Title: v.T("表格读取说明", "How the table was read"), Lines: form.Notes(v.Language, notes)})
		}
		return blocks
	}
}
