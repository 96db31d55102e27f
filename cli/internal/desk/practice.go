package desk

import "carbonledger/cli/internal/desk/page"

// PracticeTask describes what a visitor can try at a desk of the demo. root is the address of the desk's home page.
type PracticeTask func(language page.Language, root string) page.Block

// practiceTask returns the demo's task for the top of the home page, or nothing.
func (v *visit) practiceTask() []page.Block {
	if practice := v.desk.config.Practice; practice != nil && practice.Task != nil {
		return []page.Block{practice.Task(v.Language, v.link(""))}
	}
	return nil
}
