package desk

import (
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/tx"
)

// The queries about emissions and allocation that several screens share.

func (v *visit) enforcementsOf(party string) []tx.Enforcement {
	return list(v, func(cursor string) ([]tx.Enforcement, api.Page, error) {
		out, err := v.emissions().ListEnforcements(v.ctx, &emissions.ListEnforcementsRequest{Party: party, Cursor: cursor})
		return out.GetDecisions(), out.GetPage(), err
	})
}

func (v *visit) balancePointsOf(year tx.Year) []tx.BalancePoint {
	return list(v, func(cursor string) ([]tx.BalancePoint, api.Page, error) {
		out, err := v.emissions().ListBalancePoints(v.ctx, &emissions.ListBalancePointsRequest{Year: year, Cursor: cursor})
		return out.GetPoints(), out.GetPage(), err
	})
}

func (v *visit) editionsOf(year tx.Year) []tx.Edition {
	return list(v, func(cursor string) ([]tx.Edition, api.Page, error) {
		out, err := v.emissions().ListEditions(v.ctx, &emissions.ListEditionsRequest{Year: year, Cursor: cursor})
		return out.GetEditions(), out.GetPage(), err
	})
}

func (v *visit) bodyBans() []tx.BodyBan {
	return list(v, func(cursor string) ([]tx.BodyBan, api.Page, error) {
		out, err := v.emissions().ListBodyBans(v.ctx, &emissions.ListBodyBansRequest{Cursor: cursor})
		return out.GetBans(), out.GetPage(), err
	})
}

func (v *visit) lotsOf(instrument string) []tx.Lot {
	return list(v, func(cursor string) ([]tx.Lot, api.Page, error) {
		out, err := v.client.ListLots(v.ctx, &api.ListLotsRequest{Instrument: instrument, Cursor: cursor})
		return out.GetLots(), out.GetPage(), err
	})
}

func (v *visit) verificationsOf(year tx.Year) []tx.Verification {
	return list(v, func(cursor string) ([]tx.Verification, api.Page, error) {
		out, err := v.client.ListVerifications(v.ctx, &api.ListVerificationsRequest{Year: year, Cursor: cursor})
		return out.GetVerifications(), out.GetPage(), err
	})
}

func (v *visit) supervisedObligations(year tx.Year) []tx.Obligation {
	return list(v, func(cursor string) ([]tx.Obligation, api.Page, error) {
		out, err := v.client.ListObligations(v.ctx, &api.ListObligationsRequest{Year: year, Region: v.ownRegion(), Cursor: cursor})
		return out.GetObligations(), out.GetPage(), err
	})
}
