package api

import (
	"fmt"

	"carbonledger/tx"
)

// The functions in this file clear the fields of an answer that would show data of another row of the table of rights.

// hideLockedMoney clears what orders lock, which is price times tonnes of a sealed bid or an addressed offer.
func (a *access) hideLockedMoney(out *ListMoneyResponse) error {
	for i := range out.Money {
		whole, err := a.whole(out.Money[i].Party)
		if err != nil {
			return err
		}
		if !whole {
			out.Money[i].Locked, out.Page.Hidden = 0, []string{"locked"}
		}
	}
	return nil
}

// hideCarried clears, for the court, what the holder carried over after a freeze was lifted.
func (a *access) hideCarried(out *ListFreezesResponse) error {
	for i := range out.Freezes {
		sees, err := a.sees("GetCarryOver", out.Freezes[i].Party)
		if err != nil {
			return err
		}
		if !sees {
			out.Freezes[i].Carried, out.Page.Hidden = 0, []string{"carried"}
		}
	}
	return nil
}

// hideSeller reduces a session to what the reader may see. It returns false for another party's application.
func (a *access) hideSeller(s *tx.BiddingSession) (visible bool, err error) {
	if a.reach != all && !s.Concluded {
		s.Orders = 0
	}
	if s.Auction { // announced in public by its seller, the ministry
		return true, nil
	}
	whole, err := a.whole(s.Seller)
	if whole {
		a.subject = s.Seller
	} else {
		*s = tx.BiddingSession{
			Session: s.Session, Instrument: s.Instrument, Tonnes: s.Tonnes, Mode: s.Mode, Floor: s.Floor, Ceiling: s.Ceiling,
			Day: s.Day, Concluded: s.Concluded, Sold: s.Sold, Orders: s.Orders, Applied: s.Applied, LowFloor: s.LowFloor,
			State: s.State, From: s.From, Until: s.Until, Document: s.Document, NotHeld: s.NotHeld, Seal: s.Seal,
		}
	}
	return whole || s.Day != 0, err
}

// hideSubBalances leaves the totals that must add up. The change of a sub-balance's sum from one block to the next is
// the size of one party's offer, pledge or freeze, and a break can name a party and its holding.
func (a *access) hideSubBalances(out *CheckConservationResponse) {
	c := &out.Conservation
	if a.reach == all {
		if len(c.Breaks) > 0 {
			a.subject = a.about("")
		}
		return
	}
	out.Hidden = []string{"registry_available", "pending", "pledged", "frozen"}
	trading := a.column == byExchange
	if !trading {
		out.Hidden = append(out.Hidden, "trading_available", "locked")
	}
	for i := range c.Instruments {
		s := &c.Instruments[i]
		s.RegistryAvailable, s.Pending, s.Pledged, s.Frozen = 0, 0, 0, 0
		if !trading {
			s.TradingAvailable, s.Locked = 0, 0
		}
	}
	if len(c.Breaks) > 0 {
		c.Breaks = []string{fmt.Sprintf("%d of the checks failed: to see which, sign the request as the registry, "+
			"the ministry, an auditor or a validator", len(c.Breaks))}
	}
}

// balanceView is a View that knows which balance points are confidential.
type balanceView interface {
	ConfidentialBalance(year tx.Year, sector tx.Sector) (firms []string, confidential bool, err error)
}

// hidePoint clears a confidential balance point in a public operation.
func hidePoint(v View, operation *tx.Operation) error {
	if o := operation.GetFixBalance(); o != nil && !o.Given {
		return hideComputedPoint(v, o.Year, o.Sector, &o.Point)
	}
	if o := operation.GetCorrectBalance(); o != nil && !o.Given {
		return hideComputedPoint(v, o.Year, o.Sector, &o.Point)
	}
	return nil
}

func hideComputedPoint(v View, year tx.Year, sector tx.Sector, point *string) (err error) {
	confidential := true
	if view, ok := v.(balanceView); ok {
		_, confidential, err = view.ConfidentialBalance(year, sector)
	}
	if confidential {
		*point = ""
	}
	return err
}
