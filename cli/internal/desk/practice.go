package desk

import "carbonledger/cli/internal/desk/page"

// PracticeTask describes what a visitor can try at a desk of the demo. root is the address of the desk's home page.
type PracticeTask func(language page.Language, root string) page.Block
