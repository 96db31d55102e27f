package desk

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"time"

	"carbonledger/cli/internal/accounts"
	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/paging"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/node/api/marketdata"
	"carbonledger/tx"
)

// The queries that several screens share. A failed one returns nothing, and sets visit.err.

// list reads all pages of a list. A list that the ledger does not have is empty.
func list[T any](v *visit, page func(cursor string) ([]T, api.Page, error)) []T {
	if v.err != nil {
		return nil
	}
	all, err := paging.All(page)
	v.failUnlessMissing(err)
	return all
}

func (v *visit) failUnlessMissing(err error) {
	if !api.IsNotFound(err) {
		v.fail(err)
	}
}

var errOtherNetwork = errors.New("the node serves another network than that of the genesis document")

// recall takes the head and the account from the last visit, if there was one.
func (v *visit) recall() bool {
	v.desk.mu.Lock()
	defer v.desk.mu.Unlock()
	v.head, v.self = v.desk.head, v.desk.self
	return v.self.Id != ""
}

// loadSelf reads the head and the desk's account.
func (v *visit) loadSelf() {
	d, party := v.desk, v.config.Client.Party
	out, err := &api.GetPartyResponse{Party: copyReader}, error(nil)
	if !v.onCopy() {
		out, err = d.client.GetParty(v.ctx, &api.GetPartyRequest{Id: party})
	}
	if api.IsNotFound(err) && v.isValidator() {
		out, err = &api.GetPartyResponse{Party: tx.Party{Id: party, Role: validator}}, nil
	}
	head, headErr := d.client.Head(v.ctx) // second, because only the query above waits for the desk's own transactions
	if headErr == nil && !bytes.Equal(head.Chain.GenesisHash, d.config.Founding.Hash[:]) {
		err = errOtherNetwork
	}
	if err = cmp.Or(err, headErr); err != nil {
		if api.IsNotFound(err) {
			v.redirect(v.link("progress"))
		}
		v.fail(err)
		return
	}
	v.head, v.self = *head, out.Party
	d.mu.Lock()
	defer d.mu.Unlock()
	d.head, d.self = v.head, v.self
}

func (v *visit) isValidator() bool {
	out, err := v.client.ListValidators(v.ctx, &api.ListValidatorsRequest{})
	return err == nil && slices.ContainsFunc(out.Validators,
		func(n tx.Validator) bool { return n.Name == v.config.Client.Party })
}

func (v *visit) ownKey() tx.PublicKey { return v.config.Client.Key.Public() }

// keyRecord finds a key among those of the own account. The ledger shows them only to a key with the right to view.
func (v *visit) keyRecord(key tx.PublicKey) *tx.KeyRecord {
	if i := slices.IndexFunc(v.self.Keys, func(k tx.KeyRecord) bool { return k.Key.Equal(&key) }); i >= 0 {
		return &v.self.Keys[i]
	}
	return nil
}

// person names the holder of a key, or abbreviates the key.
func (v *visit) person(key tx.PublicKey) string {
	if k := v.keyRecord(key); k != nil && k.Person != key.String() {
		return k.Person
	}
	if own := v.ownKey(); key.Equal(&own) {
		return v.T("本人", "You")
	}
	return v.unnamedKey(key)
}

func (v *visit) unnamedKey(key tx.PublicKey) string {
	return v.T("密钥%.9s", "Key %.9s", checkcode.OfKey(key))
}

func (v *visit) parties() []tx.Party {
	if v.err != nil {
		return nil
	}
	all, err := accounts.List(v.ctx, v.client)
	if v.fail(err); err != nil {
		return nil
	}
	names := make(map[string]accountName, len(all))
	for i := range all {
		names[all[i].Id] = accountName{all[i].Name, all[i].Region, all[i].USCC, sectorsOf(&all[i])}
	}
	v.desk.mu.Lock()
	defer v.desk.mu.Unlock()
	v.desk.names, v.desk.namesRead, v.names, v.namesFresh = names, time.Now(), names, true
	return all
}

// namesLifetime is how long the names of the accounts are reused. There are thousands, and they rarely change.
const namesLifetime = time.Minute

// accountName is what lists show of an account.
type accountName struct {
	name, region, creditCode string
	sectors                  []any
}

func (v *visit) account(id string) accountName {
	if v.names == nil {
		v.desk.mu.Lock()
		if time.Since(v.desk.namesRead) < namesLifetime {
			v.names = v.desk.names
		}
		v.desk.mu.Unlock()
	}
	found, ok := v.names[id]
	if !ok && !v.namesFresh && id != "" {
		v.parties()
		v.desk.mu.Lock()
		defer v.desk.mu.Unlock()
		found = v.desk.names[id] // an old name, if the query failed
	}
	return found
}

// name returns an account's name, or its ID if it has none.
func (v *visit) name(id string) string { return cmp.Or(v.account(id).name, id) }

func (v *visit) instruments() []tx.Listing {
	return list(v, func(string) ([]tx.Listing, api.Page, error) {
		out, err := v.client.ListInstruments(v.ctx, &api.ListInstrumentsRequest{})
		return out.GetInstruments(), api.Page{Complete: true}, err
	})
}

// parameters are the values that are in force today, by name.
func (v *visit) parameters() map[string]string { return v.parametersOn(v.head.Day) }

func (v *visit) parametersOn(day tx.Day) map[string]string {
	values := map[string]string{}
	for _, p := range v.parameterValues() {
		if p.From <= day { // the list is in order of the days
			values[p.Name] = p.Value
		}
	}
	return values
}

func (v *visit) holdings(party string) []tx.Holding {
	return list(v, func(cursor string) ([]tx.Holding, api.Page, error) {
		out, err := v.client.ListHoldings(v.ctx, &api.ListHoldingsRequest{Party: party, Cursor: cursor})
		return out.GetHoldings(), out.GetPage(), err
	})
}

// holding returns a party's holding of an instrument, which may be empty.
func holding(all []tx.Holding, instrument string) tx.Holding {
	if i := slices.IndexFunc(all, func(h tx.Holding) bool { return h.Instrument == instrument }); i >= 0 {
		return all[i]
	}
	return tx.Holding{Instrument: instrument}
}

// money lists the money of a party, or of all.
func (v *visit) money(party string) []tx.Money {
	return list(v, func(cursor string) ([]tx.Money, api.Page, error) {
		out, err := v.client.ListMoney(v.ctx, &api.ListMoneyRequest{Party: party, Cursor: cursor})
		return out.GetMoney(), out.GetPage(), err
	})
}

func (v *visit) ownMoney() tx.Money { return append(v.money(v.self.Id), tx.Money{})[0] }

// spendable is what a party can use for a purchase now.
func spendable(m tx.Money) tx.Fen { return m.Amount - m.Locked + m.Proceeds }

func (v *visit) applications(in api.ListApplicationsRequest) []tx.Application {
	return list(v, func(cursor string) ([]tx.Application, api.Page, error) {
		in.Cursor = cursor
		out, err := v.client.ListApplications(v.ctx, &in)
		return out.GetApplications(), out.GetPage(), err
	})
}

func (v *visit) credits() []tx.ReductionHolding { return v.creditsOf(v.self.Id) }

func (v *visit) creditsOf(party string) []tx.ReductionHolding {
	all := list(v, func(cursor string) ([]tx.ReductionHolding, api.Page, error) {
		out, err := v.client.ListReductionHoldings(v.ctx,
			&api.ListReductionHoldingsRequest{Party: party, Cursor: cursor})
		return out.GetHoldings(), out.GetPage(), err
	})
	return slices.DeleteFunc(all, func(h tx.ReductionHolding) bool { return h.Tonnes == 0 })
}

func (v *visit) risks(in api.ListRisksRequest) []tx.Risk {
	return list(v, func(cursor string) ([]tx.Risk, api.Page, error) {
		in.Cursor = cursor
		out, err := v.client.ListRisks(v.ctx, &in)
		return out.GetRisks(), out.GetPage(), err
	})
}

// firstYear is the first obligation year of the national market.
const firstYear = 2019

// obligationYears are the years in which anybody has an obligation, newest first.
func (v *visit) obligationYears() (years []tx.Year) {
	for year := v.head.Day.Year(); year >= firstYear && v.err == nil; year-- {
		out, err := v.client.GetYearObligation(v.ctx, &api.GetYearObligationRequest{Year: year})
		if v.failUnlessMissing(err); out.GetObligation().Entities > 0 {
			years = append(years, year)
		}
	}
	return years
}

// obligations are those of a firm, newest first.
func (v *visit) obligations(firm *tx.Party) (all []tx.Obligation) {
	for _, year := range v.obligationYears() {
		all = append(all, list(v, func(cursor string) ([]tx.Obligation, api.Page, error) {
			out, err := v.client.ListObligations(v.ctx,
				&api.ListObligationsRequest{Year: year, Entity: firm.Id, Cursor: cursor})
			return out.GetObligations(), out.GetPage(), err
		})...)
	}
	return slices.DeleteFunc(all, func(o tx.Obligation) bool { return o.Due == 0 })
}

func (v *visit) marketData() marketdata.MarketDataClient {
	return marketdata.NewMarketDataClient(v.client.Conn())
}

func (v *visit) emissions() emissions.EmissionsClient {
	return emissions.NewEmissionsClient(v.client.Conn())
}

// ownRegion is the province to which a desk's lists are confined, or empty.
func (v *visit) ownRegion() string {
	if v.is(tx.RegionDepartment) {
		return v.self.Id
	}
	return ""
}
