// Package desk is the web application in which an institution's staff do their daily work. It runs on their own
// computer with one person's key, and talks to the validators as any other client does.
//
// This package only joins the areas (area/...) to the core. ADR 038 explains the security model, and ADR 087 the
// packages.
package desk

import (
	"sync"

	"carbonledger/cli/internal/desk/area/accounts"
	"carbonledger/cli/internal/desk/area/ccer"
	"carbonledger/cli/internal/desk/area/compliance"
	"carbonledger/cli/internal/desk/area/corrections"
	"carbonledger/cli/internal/desk/area/emissions"
	"carbonledger/cli/internal/desk/area/inbox"
	"carbonledger/cli/internal/desk/area/network"
	"carbonledger/cli/internal/desk/area/people"
	"carbonledger/cli/internal/desk/area/trading"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/signing"
)

// The types with which commands start a desk.
type (
	Config       = core.Config
	Server       = core.Server
	Backup       = core.Backup
	Practice     = core.Practice
	PracticeTask = core.PracticeTask
)

// FullCatalog returns the catalog with every area. Where several add to one page, their parts appear in this order.
var FullCatalog = sync.OnceValue(func() *core.Catalog {
	return core.NewCatalog(signing.Register, domain.Register,
		accounts.Register, people.Register, trading.Register, emissions.Register, compliance.Register, ccer.Register,
		corrections.Register, inbox.Register, network.Register)
})

// Start starts a desk with all areas. The caller closes it.
func Start(c core.Config) (*core.Server, error) { return core.Serve(c, FullCatalog()) }
