// Package signing is the path that every action takes: from a form to a draft, its dry run, the signing page, the
// other signers and the receipt. What is special to an operation comes from its entry in the catalog.
package signing

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
)

// Register adds the generated forms and the signing page to a catalog.
func Register(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "actions/{operation}", Show: showAction, Submit: submitAction},
		{Path: "check/{draft}", Show: ShowDraft, Submit: submitDraft, Offline: true},
	})
	c.Details.Add(evidenceWarnings)
	c.HomePage.Add(AddPracticeTask)
	c.Configure.Add(func(drafts *draft.Config, _ *api.Client) {
		drafts.Final = func(d *draft.Draft, version uint32) bool { return len(finalOperations(c, d, version)) > 0 }
	})
}

// AddPracticeTask puts the demo's task at the top of the home page, and what the visitor has signed last.
func AddPracticeTask(v *core.Visit, p *page.Page) {
	practice := v.Config.Practice
	if practice == nil || practice.Task == nil {
		return
	}
	blocks := []page.Block{practice.Task(v.Language, v.Link(""))}
	if done := append(v.Drafts.InState(draft.Answered), v.Drafts.InState(draft.Circulating)...); len(done) > 0 {
		last := slices.MaxFunc(done, func(a, b draft.Draft) int { return a.Signed.Compare(b.Signed) })
		blocks = append(blocks, &page.Message{Title: v.T("您已签署：%v", "You have signed: %v", v.Title(Effective(&last))),
			Links: []page.Link{{Text: v.T("查看结果", "See the outcome"), Href: v.Link("check/" + last.ID)}}})
	}
	p.Prepend(blocks...)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
