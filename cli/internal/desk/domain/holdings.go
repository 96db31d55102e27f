package domain

import (
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Instruments lists the vintages of allowances.
func Instruments(v *core.Visit) []tx.Listing {
	return core.List(v, v.Client.ListInstruments, &api.ListInstrumentsRequest{},
		(*api.ListInstrumentsResponse).GetInstruments)
}

func Lots(v *core.Visit, instrument string) []tx.Lot {
	return core.List(v, v.Client.ListLots, &api.ListLotsRequest{Instrument: instrument}, (*api.ListLotsResponse).GetLots)
}

func Holdings(v *core.Visit, party string) []tx.Holding {
	return core.List(v, v.Client.ListHoldings, &api.ListHoldingsRequest{Party: party},
		(*api.ListHoldingsResponse).GetHoldings)
}

// HoldingOf finds an instrument among holdings. If it is missing, the result has no tonnes.
func HoldingOf(all []tx.Holding, instrument string) tx.Holding {
	h := core.Find(all, func(h tx.Holding) bool { return h.Instrument == instrument })
	h.Instrument = instrument
	return h
}

// Available returns the free tonnes of the registry holding and the trading holding together.
func Available(h *tx.Holding) tx.Tonnes { return h.RegistryAvailable + h.TradingAvailable }

// SpentFromRegistry returns what an operation takes out of its sender's registry holding.
func SpentFromRegistry(v *core.Visit, op *tx.Operation) (instrument string, tonnes tx.Tonnes) {
	if !v.Catalog.Of(op).Spends {
		return "", 0
	}
	return signed.Get[string](form.Message(op), "Instrument"), signed.Get[tx.Tonnes](form.Message(op), "Tonnes")
}

// Money lists the balance of a party, or all balances if party is empty.
func Money(v *core.Visit, party string) []tx.Money {
	return core.List(v, v.Client.ListMoney, &api.ListMoneyRequest{Party: party}, (*api.ListMoneyResponse).GetMoney)
}

func OwnMoney(v *core.Visit) tx.Money { return append(Money(v, v.Self.Id), tx.Money{})[0] }

// Spendable returns the money that can be used for a purchase now.
func Spendable(m tx.Money) tx.Fen { return m.Amount - m.Locked + m.Proceeds }

// Freeze is a freeze's record, with the tonnes that it could not take because they were sold.
type Freeze struct {
	tx.FreezeRecord
	Sold tx.Tonnes
}

// Freezes lists the freezes that the desk may read: a holder's own, or those that a court has ordered.
func Freezes(v *core.Visit) []Freeze {
	return core.List(v, v.Client.ListFreezes, &api.ListFreezesRequest{},
		func(out *api.ListFreezesResponse) (all []Freeze) {
			for _, f := range out.GetFreezes() {
				short := core.Find(out.Shortfalls, func(s tx.FreezeShortfall) bool { return s.Document == f.Document })
				all = append(all, Freeze{f, short.Tonnes})
			}
			return all
		})
}

// Pledges lists the pledges that the desk may read, as pledgor or pledgee.
func Pledges(v *core.Visit) []tx.PledgeRecord {
	return core.List(v, v.Client.ListPledges, &api.ListPledgesRequest{}, (*api.ListPledgesResponse).GetPledges)
}
