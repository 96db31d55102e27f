package domain

import (
	"slices"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// FindEmissionYear returns a company's data year. Like all Find functions, it returns the zero value on failure.
func FindEmissionYear(l *core.Lookup, company string, year tx.Year) tx.EmissionYear {
	return core.Fetch(l, Emissions(l.Visit).GetEmissionYear,
		&emissions.GetEmissionYearRequest{Year: year, Party: company}).GetFirm()
}

// FindParameters returns today's parameters, which it reads once for a page.
func FindParameters(l *core.Lookup) map[string]string {
	return core.Remembered(l, "parameters", func() (map[string]string, error) { return Parameters(l.Visit), nil })
}

// IsCCER reports whether an instrument is not among the vintages of allowances.
func IsCCER(l *core.Lookup, instrument string) bool {
	vintages := core.Remembered(l, "", func() ([]tx.Listing, error) { return Instruments(l.Visit), nil })
	return !slices.ContainsFunc(vintages, func(i tx.Listing) bool { return i.Instrument == instrument })
}

// FindOrder returns a party's order. Its Reference is empty if it cannot be read.
func FindOrder(l *core.Lookup, party, reference string) tx.OrderRecord {
	if l.ManyOrders && party == l.Visit.Self.Id {
		return core.Remembered(l, party, func() (map[string]tx.OrderRecord, error) {
			all := map[string]tx.OrderRecord{}
			for _, o := range OwnOrders(l.Visit) {
				all[o.Reference] = o
			}
			return all, nil
		})[reference]
	}
	return core.Fetch(l, l.Visit.Client.GetOrder, &api.GetOrderRequest{Party: party, Reference: reference}).GetOrder()
}

func FindApplication(l *core.Lookup, applicant, number string) *tx.Application {
	all := core.Remembered(l, applicant, func() ([]tx.Application, error) {
		return Applications(l.Visit, api.ListApplicationsRequest{Applicant: applicant}), nil
	})
	for _, a := range all {
		if a.Application == number {
			return &a
		}
	}
	return nil
}

func FindFreeze(l *core.Lookup, document string) Freeze {
	all := core.Remembered(l, "", func() ([]Freeze, error) { return Freezes(l.Visit), nil })
	return core.Find(all, func(f Freeze) bool { return f.Document == document })
}

func FindPledge(l *core.Lookup, registration string) tx.PledgeRecord {
	all := core.Remembered(l, "", func() ([]tx.PledgeRecord, error) { return Pledges(l.Visit), nil })
	return core.Find(all, func(p tx.PledgeRecord) bool { return p.Registration == registration })
}

func FindSession(l *core.Lookup, name string) tx.BiddingSession {
	return core.Fetch(l, l.Visit.Client.GetSession, &api.GetSessionRequest{Session: name}).GetSession()
}

func FindObligation(l *core.Lookup, company string, year tx.Year) tx.Obligation {
	out := core.Fetch(l, l.Visit.Client.ListObligations, &api.ListObligationsRequest{Year: year, Entity: company})
	return append(out.GetObligations(), tx.Obligation{})[0]
}

// FindTrades lists a day's trades of the desk's party.
func FindTrades(l *core.Lookup, day tx.Day) []tx.TradeRecord {
	return core.Remembered(l, day, func() ([]tx.TradeRecord, error) { return OwnTrades(l.Visit, day), nil })
}

// recordNames is the signed.Ledger of one page.
type recordNames struct{ *core.Lookup }

// NamesOf looks up the persons, editions, projects and methodologies that operations identify.
func NamesOf(l *core.Lookup) signed.Ledger { return recordNames{l} }

func (l recordNames) Person(key tx.PublicKey) string {
	for _, k := range slices.Concat(l.Visit.Self.Keys, l.Record(l.Party).Keys) {
		if k.Key.Equal(&key) && k.Person != key.String() {
			return k.Person
		}
	}
	for _, op := range l.Operations {
		if added := op.GetAddKey(); added != nil && added.Key.Key.Equal(&key) {
			return added.Key.Person
		}
	}
	if own := l.Visit.OwnKey(); key.Equal(&own) {
		return l.Visit.T("本人", "You")
	}
	return ""
}

func (l recordNames) Edition(year tx.Year) *edition.Edition {
	return core.Remembered(l.Lookup, year, func() (*edition.Edition, error) { return Edition(l.Visit, year), nil })
}

func (l recordNames) Sector(company string, year tx.Year, facility string) tx.Sector {
	for _, f := range FindEmissionYear(l.Lookup, company, year).Facilities {
		if f.Id == facility {
			return f.Sector
		}
	}
	return l.Record(company).Sector
}

func (l recordNames) Project(number tx.ProjectNumber) tx.Project {
	return core.Fetch(l.Lookup, CCERData(l.Visit).GetProject, &ccerdata.GetProjectRequest{Project: number}).GetProject()
}

func (l recordNames) Methodology(code, version string) *tx.PublishMethodology {
	return core.Remembered(l.Lookup, []any{code, version}, func() (*tx.PublishMethodology, error) {
		return ccerview.Methodology(l.Visit.Ctx, CCERData(l.Visit), code, version)
	})
}
