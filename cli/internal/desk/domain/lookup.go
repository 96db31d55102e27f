package domain

import (
	"slices"

	"carbonledger/cli/ccerview"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/signed"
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
