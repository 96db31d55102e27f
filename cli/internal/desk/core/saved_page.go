package core

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
)

func inputForms(p *page.Page) (forms []*page.Form) {
	p.Walk(func(b page.Block) {
		if f, ok := b.(*page.Form); ok && f.TakesInput() {
			forms = append(forms, f)
		}
	})
	return forms
}

// keepInput saves what was posted to a page, and lets its forms save themselves. If the page was opened afresh and one
// of its forms has been saved before, it redirects there.
func keepInput(v *Visit, p *page.Page) {
	forms, posted := inputForms(p), v.Request.Method == http.MethodPost
	failed := posted && len(forms) > 0 && saveInput(v) != nil
	afresh := !posted && !v.Request.URL.Query().Has(resumeKey) && ByPerson(v.Request)
	for _, f := range forms {
		saved := &v.work.saved
		if len(forms) > 1 && saved.Address != formAddress(v, f.Action) {
			saved = &form.Saved{}
		}
		f.Autosave = &page.Autosave{Token: saved.Token(""), Title: JoinNames(p.Title, p.Caption),
			Defaults: v.work.defaults, Holder: v.desk.holder(), Failed: failed}
		if !posted && saved.ID == "" {
			f.Autosave.Defaults = defaultsOf(f, v.Request.URL.Query()).Encode()
		}
		if saved.Listed() {
			f.Autosave.Discard = discardLink(v, saved).Href
			if !posted {
				f.Autosave.Restored = savedAt(v, saved)
			}
		}
		if afresh && !v.Answered {
			reopen(v, p, f)
		}
	}
}

// reopen redirects to the latest saved input of a form, unless a link has filled that form in differently.
func reopen(v *Visit, p *page.Page, f *page.Form) {
	all, _ := listedForms(v) // the home page reports a failure
	address := formAddress(v, f.Action)
	saved := Find(all, func(s form.Saved) bool { return s.Address == address })
	if saved.ID == "" {
		return
	}
	query := v.Request.URL.Query()
	differs := func(field *page.Field) bool {
		return query.Has(field.Name) && query.Get(field.Name) != saved.Values.Get(field.Name)
	}
	if address != formAddress(v, "") && slices.ContainsFunc(f.AllFields(), differs) {
		p.Prepend(&page.Message{Links: []page.Link{{Href: v.Link("") + resumePath(&saved),
			Text: v.T("打开%v保存的草稿", "Open your draft of %v", savedAt(v, &saved))}}})
		return
	}
	query.Set(resumeKey, saved.ID)
	v.Redirect(v.Link(v.Path()) + "?" + query.Encode())
}

// defaultsOf returns the values that a screen, and not a link, has put into a form. A grid tracks its own.
func defaultsOf(f *page.Form, link url.Values) url.Values {
	defaults := url.Values{}
	if slices.ContainsFunc(f.Above, func(b page.Block) bool { return b.Kind() == "grid" }) {
		return defaults
	}
	for _, field := range f.AllFields() {
		switch {
		case field.Control == page.Hidden || link.Has(field.Name):
		case field.Control == page.Checkbox && field.Value != "":
			defaults.Set(field.Name, "yes")
		default:
			defaults.Set(field.Name, field.Value)
		}
	}
	return defaults
}

// refreshUntouched gives the fields of a restored form that the person has not changed their present defaults.
// Otherwise an old draft would undo what others have booked since, such as the removal of a right.
func refreshUntouched(v *Visit, s *Screen) {
	before, _ := url.ParseQuery(v.work.saved.Defaults) // a malformed one counts as changed
	if len(before) == 0 || v.Request.Method != http.MethodGet || !ByPerson(v.Request) {
		return
	}
	fresh := *v
	fresh.In, _ = form.Read(v.Request, v.Language, nil) // there is no body
	p := s.Show(&fresh)
	v.Answered = fresh.Answered
	v.Fail(fresh.Err)
	if p == nil {
		return
	}
	for _, f := range inputForms(p) {
		for name, now := range defaultsOf(f, v.Request.URL.Query()) {
			entered := strings.ReplaceAll(v.In.Values.Get(name), "\r\n", "\n")
			if before.Has(name) && entered == before.Get(name) && entered != now[0] {
				v.In.Values[name], before[name] = now, now
			}
		}
	}
	v.work.defaults = before.Encode()
}
