package desk

import (
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/node/api"
)

// registerSigning adds the generated forms and the signing page to a catalog.
func registerSigning(c *Catalog) {
	c.AddScreens([]*screen{
		{path: "actions/{operation}", show: showAction, submit: submitAction},
		{path: "check/{draft}", show: showDraft, submit: submitDraft, offline: true},
	})
	c.HomePage.Add((*visit).addPracticeTask)
	c.Configure.Add(func(drafts *draft.Config, _ *api.Client) {
		drafts.Final = func(d *draft.Draft, version uint32) bool { return len(finalOperations(c, d, version)) > 0 }
	})
}
