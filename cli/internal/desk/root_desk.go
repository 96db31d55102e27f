package desk

import "sync"

// FullCatalog returns the catalog with every area. Where several add to one page, their parts appear in this order.
var FullCatalog = sync.OnceValue(func() *Catalog {
	return NewCatalog(registerSigning, registerShared,
		registerAccounts, registerPeople, registerTrading, registerEmissions, registerCompliance, registerCcer,
		registerCorrections, registerRequests, registerNetwork)
})

// Start starts a desk with all areas. The caller closes it.
func Start(c Config) (*Server, error) { return Serve(c, FullCatalog()) }
