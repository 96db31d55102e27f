package signing

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
)

// requestedForm returns the form that the address names, with the operation's entry. The form is nil if the role does
// not have the operation, or the request is redirected to its screen.
func requestedForm(v *core.Visit) (*core.Form, *core.Action) {
	name := v.Request.PathValue("operation")
	a := v.Catalog.Action(name)
	switch {
	case !v.MayAsk(name):
		v.NotFound()
	case a.Screen != "" && (a.FormWith == "" || !v.In.Values.Has(a.FormWith)):
		v.Redirect(v.Link(a.Screen))
	default:
		return core.NewForm(v, rule.Named[name]), a
	}
	return nil, a
}

func showAction(v *core.Visit) *page.Page {
	f, a := requestedForm(v)
	if f == nil || v.Err != nil {
		return nil
	}
	if core.SheetOf(v, a.Name()) != nil {
		f.Page.Add(page.Buttons{core.SheetLink(v, a.Name(), "year", v.In.Values.Get("Year"))})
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

func submitAction(v *core.Visit) {
	f, a := requestedForm(v)
	if f == nil || v.Err != nil {
		return
	}
	if a.Read == nil {
		ProposeForm(f, f.Message())
	} else if messages := a.Read(f); messages != nil {
		ProposeForm(f, messages...)
	}
}

// ProposeForm leads from an operation's form to the signing page. It does nothing if the form has a mistake.
func ProposeForm(f *core.Form, messages ...any) {
	from, own, input := NewOrigin(f.Visit), f.Details, inputDetails(f.Visit)
	from.Refused, from.Details = f.Refused, input
	if own != nil {
		from.Details = func(v *core.Visit) []page.Block { return append(own(v), input(v)...) }
	}
	ProposeFor(f.Visit, f.Sender, form.WrapAll(messages), from)
}

// inputDetails shows what an operation does not keep of its form: how a table was read, and the names of the files of
// which only a hash is signed. With a document service, the page lists the files anyway.
func inputDetails(v *core.Visit) func(*core.Visit) []page.Block {
	var names []string
	for field, files := range v.In.Files {
		if strings.HasSuffix(field, "Sha256") && len(files) > 0 && v.Config.Documents == nil {
			names = append(names, files[0].Name)
		}
	}
	slices.Sort(names)
	notes := v.In.Notes
	return func(v *core.Visit) (blocks []page.Block) {
		if len(names) > 0 {
			blocks = append(blocks, page.Facts{{Label: v.T("所选文件", "Files chosen"), Value: strings.Join(names, "\n")}})
		}
		if len(notes) > 0 {
			blocks = append(blocks, &page.Message{Title: v.T("表格读取说明", "How the table was read"),
				Lines: form.Notes(v.Language, notes)})
		}
		return blocks
	}
}
