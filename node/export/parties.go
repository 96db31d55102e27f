package export

import (
	"fmt"

	"carbonledger/genesis"
	"carbonledger/tx"
)

// party is an account.
type party struct {
	Party string `parquet:"party"`
	Name  string `parquet:"name"`
	// USCC is the unified social credit code.
	USCC string `parquet:"uscc"`
	Role string `parquet:"role,dict"`
	// Province is the name of the region's department, Region its account.
	Province    string `parquet:"province,dict"`
	Region      string `parquet:"region,dict"`
	Sector      string `parquet:"sector,dict"`
	Restriction string `parquet:"restriction,dict"`
	Closed      bool   `parquet:"closed"`
	// Successor went on in its place, where it was merged.
	Successor string `parquet:"successor"`
	// Group is set by readHistory.
	Group string `parquet:"group,dict"`
	// Restriction is the strictest of these.
	ByRegistry     string `parquet:"registry_restriction,dict"`
	ByExchange     string `parquet:"exchange_restriction,dict"`
	ByCCERExchange string `parquet:"ccer_restriction,dict"`
}

var restrictions = map[tx.Restriction]string{tx.NoTrading: "no trading", tx.NoUse: "only for its obligation"}

func partyOf(p *tx.Party) party {
	return party{
		Party: p.Id, Name: p.Name, USCC: p.USCC, Role: genesis.RoleName(p.Role), Region: p.Region, Sector: genesis.SectorNames(p),
		Restriction: restrictions[p.Restriction], Closed: p.ClosedHeight != 0, Successor: p.Successor,
		ByRegistry: restrictions[p.RestrictionBy(tx.Registry)], ByExchange: restrictions[p.RestrictionBy(tx.Exchange)],
		ByCCERExchange: restrictions[p.RestrictionBy(tx.CCERExchange)],
	}
}

func (e *export) eachParty(take func(*tx.Party) error) error {
	return list[tx.Party](func(after string, limit int) ([]tx.Party, int, string, error) {
		return e.v.Parties(tx.RoleUnspecified, "", after, limit)
	}).each(take)
}

// readParties reads the accounts, which all tables name.
func (e *export) readParties() error {
	e.named = map[string]party{}
	err := e.eachParty(func(p *tx.Party) error {
		e.named[p.Id] = partyOf(p)
		return nil
	})
	if err != nil {
		return fmt.Errorf("parties: %w", err)
	}
	for id, p := range e.named {
		p.Province = e.named[p.Region].Name
		e.named[id] = p
	}
	return nil
}

func (e *export) parties() error {
	return writeTable(e, "parties", uint64(len(e.named)), func(take func(party) error) error {
		return e.eachParty(func(p *tx.Party) error { return take(e.named[p.Id]) })
	})
}
