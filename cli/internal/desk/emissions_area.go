package desk

import (
	"context"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// registerEmissions adds the area's screens, operations, home-page tasks and hooks to a catalog.
func registerEmissions(c *Catalog) {
	c.AddScreens([]*screen{
		{path: "emissions", menu: text("排放数据", "Emissions"), order: 100, roles: emissionReaders, show: showEmissions},
		{path: "emissions/grid", roles: firms, show: showFilingGrid, submit: submitGrid},
		{path: "emissions/firm/{firm}", roles: emissionReaders, show: showEmissionYear},
		{path: "emissions/file/{step}", roles: firms, show: showFiling, submit: submitFiling},
		{path: "actions/SubmitVerification", roles: []tx.Role{tx.VerificationBody}, show: showVerify, submit: submitVerify},
		{path: "emissions/template", roles: firms, show: serveTemplate},
		{path: "emissions/verifications", roles: []tx.Role{tx.VerificationBody}, show: verificationSheet.show,
			submit: verificationSheet.submit},
		{path: "findings", menu: text("问题处理", "Findings"), order: 110, roles: reviewers, show: showFindings, submit: submitFindings},
	})
	c.AddActions(emissionsEntries())
	c.AddTasks(110, (*visit).addEmissionSteps, emissionRoles...)
	c.AddTasks(120, (*visit).addFindings, reviewers...)
	c.OnCopy.Add("emissions")
	c.Configure.Add(func(drafts *draft.Config, client *api.Client) {
		drafts.Outdated = func(ctx context.Context, d *draft.Draft, height uint64) ([]preview.Figure, error) {
			return filedSince(ctx, client, d, height)
		}
	})
	c.Prepare.Add((*visit).inParts)
	c.Details.Add((*visit).namedFindings, computedEffects((*visit).monthEffects), computedEffects((*visit).reportEffects),
		computedEffects((*visit).verificationEffects))
	c.FollowUps.Add((*achievement).emissionYears)
}
