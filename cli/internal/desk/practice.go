package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
)

// PracticeTask describes what a visitor can try at a desk of the demo. root is the address of the desk's home page.
type PracticeTask func(language page.Language, root string) page.Block

// addPracticeTask puts the demo's task at the top of the home page, and what the visitor has signed last.
func (v *visit) addPracticeTask(p *page.Page) {
	practice := v.config.Practice
	if practice == nil || practice.Task == nil {
		return
	}
	blocks := []page.Block{practice.Task(v.Language, v.link(""))}
	if done := append(v.drafts.InState(draft.Answered), v.drafts.InState(draft.Circulating)...); len(done) > 0 {
		last := slices.MaxFunc(done, func(a, b draft.Draft) int { return a.Signed.Compare(b.Signed) })
		blocks = append(blocks, &page.Message{Title: v.T("您已签署：%v", "You have signed: %v", v.title(effective(&last))),
			Links: []page.Link{{Text: v.T("查看结果", "See the outcome"), Href: v.link("check/" + last.ID)}}})
	}
	p.Blocks = append(blocks, p.Blocks...)
}
