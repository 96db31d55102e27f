// Package emissions is the desk's area for monthly evidence, annual reports, findings and verification.
package emissions

import (
	"context"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// Register adds the area's screens, operations, home-page tasks and hooks to a catalog.
func Register(c *core.Catalog) {
	c.AddScreens([]*core.Screen{
		{Path: "emissions", Menu: text("排放数据", "Emissions"), Order: 100, Roles: domain.EmissionReaders, Show: showOverview},
		{Path: "emissions/grid", Roles: domain.EmissionReaders, Show: showFilingGrid,
			Submit: func(*core.Visit) {}}, // Show reads the grid, because showing it needs the same checks
		{Path: "emissions/firm/{firm}", Roles: domain.EmissionReaders, Show: showYear},
		{Path: "emissions/file/{step}", Roles: domain.Companies, Show: showFiling, Submit: submitFiling},
		{Path: "emissions/template", Roles: domain.Companies, Show: serveTemplate},
		domain.SheetScreen("emissions/verifications", "RecordVerification"),
		{Path: "emissions/select/{step}", Roles: []tx.Role{tx.RegionDepartment}, Show: showSelection, Submit: submitSelection},
		{Path: "findings", Menu: text("问题处理", "Findings"), Order: 110,
			Roles: domain.Reviewers, Show: showFindings, Submit: submitFindings},
	})
	c.AddActions(yearActions)
	c.AddActions(otherActions)
	c.AddTasks(110, addSteps, domain.EmissionRoles...)
	c.AddSummary(110, addYearFigures, tx.RegionDepartment, tx.CityDepartment, tx.VerificationBody)
	c.OnCopy.Add("emissions")
	c.Configure.Add(func(drafts *draft.Config, client *api.Client) {
		drafts.Outdated = func(ctx context.Context, d *draft.Draft, height uint64) ([]preview.Figure, error) {
			return filedSince(ctx, client, d, height)
		}
	})
	c.Prepare.Add(divideLargeOperations)
	c.Remedies.Add(linkToFindings)
	c.Checks.Add(setbacks)
	c.Details.Add(namedFindings, domain.ComputedEffects(monthEffects), domain.ComputedEffects(reportEffects),
		domain.ComputedEffects(resultEffects))
	c.FollowUps.Add(reportProgress)
}

func text(zh, en string) page.Text { return page.Text{ZH: zh, EN: en} }
