package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
)

// PracticeTask describes what a visitor can try at a desk of the demo. root is the address of the desk's home page.
type PracticeTask func(language page.Language, root string) page.Block

// practiceTask returns the demo's task for the top of the home page, and what the visitor has signed last.
func (v *visit) practiceTask() []page.Block {
	practice := v.desk.config.Practice
	if practice == nil || practice.Task == nil {
		return nil
	}
	blocks := []page.Block{practice.Task(v.Language, v.link(""))}
	if done := append(v.desk.drafts.InState(draft.Answered), v.desk.drafts.InState(draft.Circulating)...); len(done) > 0 {
		last := slices.MaxFunc(done, func(a, b draft.Draft) int { return a.Signed.Compare(b.Signed) })
		blocks = append(blocks, &page.Message{Title: v.T("您已签署：%v", "You have signed: %v", v.title(effective(&last))),
			Links: []page.Link{{Text: v.T("查看结果", "See the outcome"), Href: v.link("check/" + last.ID)}}})
	}
	return blocks
}
