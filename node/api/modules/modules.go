// Package modules lists the read modules that a validator serves. Importing it registers all of them.
package modules

import (
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/corrections"
	"carbonledger/node/api/emissions"
	"carbonledger/node/api/filedata"
	"carbonledger/node/api/groups"
	"carbonledger/node/api/marketdata"
	"carbonledger/node/api/movements"
	"carbonledger/node/api/notices"
	"carbonledger/node/api/preview"
	_ "carbonledger/node/api/voided" // its view is api.View
	"carbonledger/state"
)

// One line for each module, which also checks that the ledger implements its view.
var (
	_ ccerdata.View    = (*state.View)(nil)
	_ corrections.View = (*state.View)(nil)
	_ emissions.View   = (*state.View)(nil)
	_ filedata.View    = (*state.View)(nil)
	_ groups.View      = (*state.View)(nil)
	_ marketdata.View  = (*state.View)(nil)
	_ movements.View   = (*state.View)(nil)
	_ notices.View     = (*state.View)(nil)
	_ preview.View     = (*state.View)(nil)
)
