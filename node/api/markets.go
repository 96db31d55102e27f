package api

import "carbonledger/tx"

// marketView is a View that tells the allowance market from the CCER market.
type marketView interface {
	// AlsoInstruments adds to the filter of Only every party's records of the accepted instruments.
	AlsoInstruments(accept func(instrument string) bool)
}

// overseeMarket resolves the reaches ownMarket and custody for a reader's role.
func (a *access) overseeMarket() error {
	granted := a.reach & (ownMarket | custody)
	if a.reach &^= granted; granted == 0 {
		return nil
	}
	p, _, err := a.view.Party(a.party)
	if err != nil {
		return broken(err)
	}
	if !overseer(granted, p.Role) {
		return nil
	}
	view, ok := a.view.(marketView)
	if !ok {
		if p.Role == tx.Exchange && a.view.Head().ProtocolVersion < 3 { // all orders are of allowances
			a.reach = all
		}
		return nil
	}
	a.reach, a.oversees = own, func(instrument string) bool { return inMarketOf(a.view, p.Role, instrument) }
	view.AlsoInstruments(a.oversees)
	return nil
}

// successionView is a View that knows whose legal successor a party is.
type successionView interface {
	Predecessors(party string) ([]string, error)
}

// findPredecessors lets a trader read the orders and trades of those whose legal successor it is.
func (a *access) findPredecessors() (err error) {
	view, ok := a.view.(successionView)
	if !ok || a.column != byEntity || rights[a.method] != trading {
		return nil
	}
	if a.predecessors, err = view.Predecessors(a.party); err != nil {
		return broken(err)
	}
	return nil
}

// overseer reports whether a reach gives a role every party's records of its own market.
func overseer(r reach, role tx.Role) bool {
	return r&ownMarket != 0 && (role == tx.Exchange || role == tx.CCERExchange) || r&custody != 0 && role == tx.CCERRegistry
}

// inMarketOf reports whether an instrument belongs to an overseer's market. The empty one stands for all allowances.
func inMarketOf(v View, role tx.Role, instrument string) bool {
	return (instrument == "" || v.HasInstrument(instrument)) == (role == tx.Exchange)
}

// seesOrder reports whether an order of a party that may has admitted is in the reader's market.
func (a *access) seesOrder(r *tx.OrderRecord) bool {
	return a.oversees == nil || a.oversees(r.Instrument)
}

// ccerView is a View that has past holdings of CCER, and splits them.
type ccerView interface {
	HasBatch(batch string) (bool, error)
	ReductionHoldingsAt(height uint64, party, after string, limit int) ([]tx.ReductionHolding, int, string, error)
	EncumberedAt(height uint64, holdings []tx.ReductionHolding) ([]tx.Holding, error)
}

// addEncumbered splits the holdings of a page. The CCER exchange learns what is free and what is locked, but not
// whether a pledge or a freeze binds the rest.
func (a *access) addEncumbered(out *ListReductionHoldingsResponse) error {
	view, ok := a.view.(ccerView)
	if !ok {
		return nil
	}
	reader, _, err := a.view.Party(a.party)
	if err != nil {
		return err
	}
	out.Encumbered, err = view.EncumberedAt(out.Page.Height, out.Holdings)
	for i := range out.Encumbered {
		if h := &out.Encumbered[i]; reader.Role == tx.CCERExchange {
			h.Pledged, h.Frozen, out.Page.Hidden = 0, 0, []string{"pledged", "frozen"}
		}
	}
	return err
}

// instrumentOrBatch is instrument for a request that also takes a batch of CCER.
func instrumentOrBatch(v View, code string) error {
	unknown := instrument(v, code)
	if view, ok := v.(ccerView); ok && unknown != nil {
		if found, err := view.HasBatch(code); found || err != nil {
			return err
		}
	}
	return unknown
}
