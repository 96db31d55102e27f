package core

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

var damagedDraft = text("草稿已损坏，无法读取", "A damaged draft, which cannot be read")

// allForms returns the person's saved forms, and deletes those that have lapsed.
func allForms(v *Visit) (all []form.Saved, err error) {
	err = withSaved(v, func(s form.Store) error {
		all, err = s.All()
		all = slices.DeleteFunc(all, func(saved form.Saved) bool {
			if !lapsed(v, &saved) {
				return false
			}
			_ = s.Vault.Remove(saved.ID) // the next call tries again
			return true
		})
		return err
	})
	return all, err
}

// lapsed reports whether a saved form is an order of an earlier day.
func lapsed(v *Visit, s *form.Saved) bool {
	path, _, _ := strings.Cut(s.Address, "?")
	return slices.Contains(v.Catalog.OneDayForms, path) && cmp.Or(s.Day, tx.Instant(s.Time.UnixMilli()).Day()) < v.Head.Day
}

// listedForms returns the person's drafts, the newest first.
func listedForms(v *Visit) ([]form.Saved, error) {
	all, err := allForms(v)
	return slices.DeleteFunc(all, func(s form.Saved) bool { return !s.Listed() }), err
}

func savedAt(v *Visit, saved *form.Saved) string { return v.Show(tx.Instant(saved.Time.UnixMilli())) }

func discardLink(v *Visit, saved *form.Saved) page.Link {
	return page.Link{Text: v.T("删除草稿", "Discard the draft"), Href: v.Link("drafts/" + saved.ID)}
}

// savedForms lists the person's drafts on the home page.
func savedForms(v *Visit) []page.Block {
	all, err := listedForms(v)
	if err != nil {
		return []page.Block{&page.Message{Tone: page.Waiting, Title: v.T("无法读取草稿。", "Your drafts cannot be read."),
			Lines: []string{err.Error()}}}
	}
	if len(all) == 0 {
		return nil
	}
	t := v.Table(text("我的草稿（尚未签名）", "Your drafts, not signed yet"),
		text("表单|保存时间|操作", "Form|Saved|Action"))
	for _, saved := range all {
		if saved.Damaged {
			t.Row(v.Show(damagedDraft), page.None, discardLink(v, &saved))
			continue
		}
		t.Row(page.Link{Text: saved.Title, Href: v.Link("") + resumePath(&saved)}, savedAt(v, &saved), discardLink(v, &saved))
	}
	return []page.Block{t}
}

func requestedDraft(v *Visit) form.Saved {
	all, err := listedForms(v)
	v.Fail(err)
	return Find(all, func(s form.Saved) bool { return s.ID == v.Request.PathValue("id") })
}

func showDiscard(v *Visit) *page.Page {
	saved := requestedDraft(v)
	if saved.ID == "" {
		return GoHome(v)
	}
	return &page.Page{Caption: saved.Title, Title: v.T("删除这份草稿？", "Discard this draft?"),
		Lead: v.T("所填内容将无法恢复。账本不受影响。", "What you entered cannot be recovered. The ledger is not affected."),
		Blocks: []page.Block{&page.Form{Buttons: []page.Button{{Label: discardLink(v, &saved).Text}},
			Back: page.Link{Text: v.T("继续填写", "Keep it"), Href: v.Link("") + resumePath(&saved)}}}}
}

func submitDiscard(v *Visit) {
	saved := requestedDraft(v)
	v.Fail(withSaved(v, func(s form.Store) error { return s.Vault.Remove(saved.ID) }))
	if v.Err == nil {
		v.Redirect(v.Link("") + saved.Address)
	}
}

func goneMessage(v *Visit, saved *form.Saved) *page.Message {
	if saved.Damaged {
		return &page.Message{Tone: page.Waiting, Title: v.Show(damagedDraft)}
	}
	return &page.Message{Title: v.T("该草稿已签名、已删除或不属于您，以下是新表单。",
		"That draft was signed or discarded, or is not yours. This is a new form.")}
}

func lostFilesMessage(v *Visit, names []string) *page.Message {
	const mostNamed = 10
	return &page.Message{Tone: page.Waiting,
		Title: v.Count(len(names), "有%v个文件未能随草稿保存，请重新选择。",
			"1 file could not be kept with the draft. Choose it again.",
			"%v files could not be kept with the draft. Choose them again."),
		Lines: []string{strings.Join(names[:min(len(names), mostNamed)], v.T("、", ", "))}}
}
