package desk

import (
	"fmt"
	"slices"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// lookup reads the records that one page refers to. It makes each query once, and a failed one does not fail the page.
type lookup struct {
	v     *visit
	party string
	// operations are those that are being signed, if any.
	operations []tx.Operation
	known      map[string]any
	// manyOrders reads the own orders as one list, instead of one by one.
	manyOrders bool
}

func (v *visit) newLookup(d *draft.Draft) *lookup {
	return &lookup{v: v, operations: effective(d), party: d.Parts[0].Body.Party}
}

func (l *lookup) reader() *signed.Reader {
	c := l.v.catalog
	return &signed.Reader{Language: l.v.Language, Ledger: c.Names(l), Specs: c.Specs(), Verb: c.Verb, Party: l.party}
}

// remembered returns the result of a query, which its type and a key identify. That of a failed one is the zero value.
func remembered[T any](l *lookup, key any, read func() (T, error)) (found T) {
	name := fmt.Sprintf("%T %v", found, key)
	if earlier, ok := l.known[name]; ok {
		return earlier.(T)
	}
	l.v.attempt(func() {
		if result, err := read(); err == nil {
			found = result
		}
	})
	if l.known == nil {
		l.known = map[string]any{}
	}
	l.known[name] = found
	return found
}

func (l *lookup) Account(id string) string { return l.v.name(id) }

// record has as much of an account as the desk may read.
func (l *lookup) record(id string) tx.Party {
	if id == l.v.self.Id {
		return l.v.self
	}
	return remembered(l, id, func() (*api.GetPartyResponse, error) {
		return l.v.client.GetParty(l.v.ctx, &api.GetPartyRequest{Id: id})
	}).GetParty()
}

func (l *lookup) emissionYear(company string, year tx.Year) tx.EmissionYear {
	return remembered(l, []any{company, year}, func() (*emissions.GetEmissionYearResponse, error) {
		return l.v.emissions().GetEmissionYear(l.v.ctx, &emissions.GetEmissionYearRequest{Year: year, Party: company})
	}).GetFirm()
}

func (l *lookup) parameters() map[string]string {
	return remembered(l, "parameters", func() (map[string]string, error) { return l.v.parameters(), nil })
}

func (l *lookup) instruments() []tx.Listing {
	return remembered(l, "", func() ([]tx.Listing, error) { return l.v.instruments(), nil })
}

func (l *lookup) isCCER(instrument string) bool {
	return !slices.ContainsFunc(l.instruments(), func(i tx.Listing) bool { return i.Instrument == instrument })
}

// order has no reference if it cannot be read.
func (l *lookup) order(party, reference string) tx.OrderRecord {
	if l.manyOrders && party == l.v.self.Id {
		return remembered(l, party, func() (map[string]tx.OrderRecord, error) {
			all := map[string]tx.OrderRecord{}
			for _, o := range l.v.ownOrders() {
				all[o.Reference] = o
			}
			return all, nil
		})[reference]
	}
	return remembered(l, []any{party, reference}, func() (*api.GetOrderResponse, error) {
		return l.v.client.GetOrder(l.v.ctx, &api.GetOrderRequest{Party: party, Reference: reference})
	}).GetOrder()
}

func (l *lookup) application(applicant, number string) *tx.Application {
	for _, a := range remembered(l, applicant, func() ([]tx.Application, error) {
		return l.v.applications(api.ListApplicationsRequest{Applicant: applicant}), nil
	}) {
		if a.Application == number {
			return &a
		}
	}
	return nil
}

func (l *lookup) freeze(document string) freeze {
	all := remembered(l, "", func() ([]freeze, error) { return l.v.freezes(), nil })
	return find(all, func(f freeze) bool { return f.Document == document })
}

func (l *lookup) pledge(registration string) tx.PledgeRecord {
	all := remembered(l, "", func() ([]tx.PledgeRecord, error) { return l.v.pledges(), nil })
	return find(all, func(p tx.PledgeRecord) bool { return p.Registration == registration })
}

func (l *lookup) session(name string) tx.BiddingSession {
	return remembered(l, name, func() (*api.GetSessionResponse, error) {
		return l.v.client.GetSession(l.v.ctx, &api.GetSessionRequest{Session: name})
	}).GetSession()
}

func (l *lookup) obligationOf(company string, year tx.Year) tx.Obligation {
	return append(remembered(l, []any{company, year}, func() (*api.ListObligationsResponse, error) {
		return l.v.client.ListObligations(l.v.ctx, &api.ListObligationsRequest{Year: year, Entity: company})
	}).GetObligations(), tx.Obligation{})[0]
}

// settlement has no day until that is settled.
func (l *lookup) settlement(day tx.Day) tx.DaySettlement {
	return remembered(l, day, func() (*api.GetSettlementResponse, error) {
		return l.v.client.GetSettlement(l.v.ctx, &api.GetSettlementRequest{Day: day})
	}).GetSettlement()
}

func (l *lookup) trades(day tx.Day) []tx.TradeRecord {
	return remembered(l, day, func() ([]tx.TradeRecord, error) { return l.v.ownTrades(day), nil })
}

// recordNames is the signed.Ledger of one page.
type recordNames struct{ *lookup }

// namesOf looks up the persons, editions, projects and methodologies that operations identify.
func namesOf(l *lookup) signed.Ledger { return recordNames{l} }

func (l recordNames) Person(key tx.PublicKey) string {
	for _, k := range slices.Concat(l.v.self.Keys, l.record(l.party).Keys) {
		if k.Key.Equal(&key) && k.Person != key.String() {
			return k.Person
		}
	}
	for _, op := range l.operations {
		if added := op.GetAddKey(); added != nil && added.Key.Key.Equal(&key) {
			return added.Key.Person
		}
	}
	if own := l.v.ownKey(); key.Equal(&own) {
		return l.v.T("本人", "You")
	}
	return ""
}

func (l recordNames) Edition(year tx.Year) *edition.Edition {
	return remembered(l.lookup, year, func() (*edition.Edition, error) { return l.v.edition(year), nil })
}

func (l recordNames) Sector(company string, year tx.Year, facility string) tx.Sector {
	for _, f := range l.emissionYear(company, year).Facilities {
		if f.Id == facility {
			return f.Sector
		}
	}
	return l.record(company).Sector
}

func (l recordNames) Project(number tx.ProjectNumber) tx.Project {
	return remembered(l.lookup, number, func() (*ccerdata.GetProjectResponse, error) {
		return l.v.ccerData().GetProject(l.v.ctx, &ccerdata.GetProjectRequest{Project: number})
	}).GetProject()
}

func (l recordNames) Methodology(code, version string) *tx.PublishMethodology {
	return remembered(l.lookup, []any{code, version}, func() (*tx.PublishMethodology, error) {
		return ccerview.Methodology(l.v.ctx, l.v.ccerData(), code, version)
	})
}
