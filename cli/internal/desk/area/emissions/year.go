package emissions

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
	"carbonledger/cli/internal/emissionyear"
	"carbonledger/internal/fileref"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

var everyMonth = []uint32{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12}

// companyYear is the ledger's record of a company's data year. The company, its verifier and its province all see it.
type companyYear struct {
	*tx.EmissionYear
	company  string
	year     tx.Year
	evidence []tx.Evidence
	// loaded are the facilities whose months are in evidence.
	loaded []string
	// edition is the newest one, and number its number.
	edition *edition.Edition
	number  uint32
}

// yearWithMonths reads a year with all its months. It returns nil after a failed query.
func yearWithMonths(v *core.Visit, company string, year tx.Year) *companyYear {
	y := yearWithoutMonths(v, company, year)
	if y == nil {
		return nil
	}
	for _, f := range y.Facilities {
		y.loaded = append(y.loaded, f.Id)
	}
	y.evidence = filedMonths(v, y.company, year, "")
	if v.Err != nil {
		return nil
	}
	return y
}

// queryYear returns the ledger's record of a company's year, which is empty after an error.
func queryYear(v *core.Visit, company string, year tx.Year) (*tx.EmissionYear, error) {
	out, err := domain.Emissions(v).GetEmissionYear(v.Ctx, &emissions.GetEmissionYearRequest{Year: year, Party: company})
	return new(out.GetFirm()), err
}

func yearWithoutMonths(v *core.Visit, company string, year tx.Year) *companyYear {
	record, err := queryYear(v, company, year)
	v.Fail(err)
	if err != nil {
		return nil
	}
	return withEdition(v, record)
}

// enrolledYear reads a year without its months. If the enrolment or edition is missing, it returns nil without failing.
func enrolledYear(v *core.Visit, company string, year tx.Year) *companyYear {
	if v.Err != nil || company == "" || v.Head.ProtocolVersion < 2 {
		return nil
	}
	y := yearWithoutMonths(v, company, year)
	if api.IsNotFound(v.Err) {
		v.Err = nil
	}
	return y
}

func withEdition(v *core.Visit, record *tx.EmissionYear) *companyYear {
	y := &companyYear{EmissionYear: record, company: record.Progress.Enrolment.Entity, year: record.Progress.Enrolment.Year}
	v.Fail(emissionyear.CheckSectors(record))
	y.edition, y.number = domain.NumberedEdition(v, y.year, 0)
	for i := 0; i < len(record.Facilities) && v.Err == nil; i++ {
		v.Fail(emissionyear.CheckForms(y.edition, record.Facilities[i].Sector))
	}
	if v.Err != nil {
		return nil
	}
	return y
}

// filedMonths lists a facility's filed months. If facility is empty, it lists those of the whole company.
func filedMonths(v *core.Visit, company string, year tx.Year, facility string) []tx.Evidence {
	return core.List(v, domain.Emissions(v).ListEvidence,
		&emissions.ListEvidenceRequest{Year: year, Party: company, Facility: facility},
		(*emissions.ListEvidenceResponse).GetEvidence)
}

func loadFacility(v *core.Visit, y *companyYear, id string) {
	if y.facility(id) != nil && !slices.Contains(y.loaded, id) {
		y.loaded, y.evidence = append(y.loaded, id), append(y.evidence, filedMonths(v, y.company, y.year, id)...)
	}
}

func loadGrid(v *core.Visit, y *companyYear, f *tx.Facility) *facilityGrid {
	loadFacility(v, y, f.Id)
	return y.grid(f)
}

func (y *companyYear) annuals() []*edition.Annual {
	return emissionyear.Annuals(y.Facilities, y.evidence, y.Report.GetFiling().Facilities)
}

// mostRechecked is the number of monthly values above which pages compute only what the ledger does not have: the tonnes
// of a new result. For the largest company, more would take over half of the time that a page has.
const mostRechecked = 20_000

func (y *companyYear) large() bool {
	values := 0
	for i := range y.evidence {
		values += len(y.evidence[i].Readings)
	}
	return values > mostRechecked
}

// facility returns the facility with an ID, or nil if it is not declared.
func (y *companyYear) facility(id string) *tx.Facility {
	if i := slices.IndexFunc(y.Facilities, func(f tx.Facility) bool { return f.Id == id }); i >= 0 {
		return &y.Facilities[i]
	}
	return nil
}

// newest returns the newest verification, or nil.
func (y *companyYear) newest() *tx.VerificationReport {
	if len(y.Verifications) == 0 {
		return nil
	}
	return &y.Verifications[len(y.Verifications)-1]
}

// editionOf returns the edition that a verification used. It returns nil if r is nil or the query fails.
func editionOf(v *core.Visit, y *companyYear, r *tx.VerificationReport) *edition.Edition {
	if r == nil {
		return nil
	} else if r.Edition == y.number {
		return y.edition
	}
	e, _ := domain.NumberedEdition(v, y.year, r.Edition)
	return e
}

// confirmedOf returns the binding verification, or nil.
func confirmedOf(y *tx.EmissionYear) *tx.VerificationReport {
	for i := range slices.Backward(y.Verifications) {
		if y.Verifications[i].Confirmed != 0 {
			return &y.Verifications[i]
		}
	}
	return nil
}

// facilityPrefix starts the field of a correction of a facility's own data.
const facilityPrefix = "facility."

// input finds the edition's field for a value, which is addressed as in a tx.ValueCorrection.
func (y *companyYear) input(facility string, month uint32, field string) emissionname.Input {
	f := y.facility(facility)
	if f == nil {
		return emissionname.Input{Path: field}
	}
	own, monthly, yearly := y.edition.Forms(f.Sector)
	if month != 0 {
		return emissionname.At(y.edition, monthly, field)
	} else if path, ok := strings.CutPrefix(field, facilityPrefix); ok {
		return emissionname.At(y.edition, own, path)
	}
	return emissionname.At(y.edition, yearly, field)
}

// filedValue shows a value with its unit.
func filedValue(v *core.Visit, in emissionname.Input, value string) string {
	if value == "" {
		return page.None
	}
	return in.Show(value).In(v.Language)
}

func yearFiles(v *core.Visit, y *companyYear, files ...tx.FileDigest) page.Cell {
	return page.Cell{Links: domain.FileLinks(v, fileref.FirmYear(y.company, y.year), files...)}
}

func monthName(v *core.Visit, facility string, month uint32) string {
	if month == 0 {
		return v.T("%v，全年", "%v, year", facility)
	} else if facility == "" {
		return v.T("%v月", "month %v", month)
	}
	return v.T("%v，%v月", "%v, month %v", facility, month)
}

// chosenDataYear returns the year that the address names, or else the newest that has begun.
func chosenDataYear(v *core.Visit) (chosen tx.Year, all []tx.Year) {
	all, chosen = domain.DataYears(v), v.Head.Day.Year()
	if i := slices.IndexFunc(all, func(year tx.Year) bool { return year <= chosen }); i >= 0 {
		chosen = all[i]
	}
	return v.ChosenYear(chosen), all
}

// chosenOwnYear is like chosenDataYear, but a company also gets this year and the next if it is enrolled for them, even
// before they have an edition. If it is not enrolled for the default year, it starts at the first of those.
func chosenOwnYear(v *core.Visit) (chosen tx.Year, all []tx.Year) {
	chosen, all = chosenDataYear(v)
	enrolled := func(year tx.Year) bool { return v.Is(domain.Companies...) && len(domain.EmissionProgress(v, year)) > 0 }
	for year := v.Head.Day.Year(); year <= v.Head.Day.Year()+1; year++ {
		if enrolled(year) {
			all = core.AppendNew(all, year)
			if year != chosen && !enrolled(chosen) {
				chosen = year
			}
		}
	}
	slices.SortFunc(all, func(a, b tx.Year) int { return int(b - a) })
	return v.ChosenYear(chosen), all
}

// mergedOrigin returns the company's ID unless it is the desk's own.
func mergedOrigin(v *core.Visit, company string) string {
	if company == v.Self.Id {
		return ""
	}
	return company
}

func yearName(v *core.Visit, company string, year tx.Year) string {
	return v.T("%v，%v年度", "%v, %v", v.Name(company), year)
}

func yearLink(v *core.Visit, company string, year tx.Year, pairs ...any) string {
	return v.Link("emissions/firm/"+url.PathEscape(company), append([]any{"year", year}, pairs...)...)
}

// yearHomeLink is like yearLink, but leads a company to its own year through its menu entry.
func yearHomeLink(v *core.Visit, company string, year tx.Year) string {
	if company == v.Self.Id {
		return v.Link("emissions", "year", year)
	}
	return yearLink(v, company, year)
}

func monthLink(v *core.Visit, y *companyYear, at gridPlace) string {
	return yearLink(v, y.company, y.year, "month", fmt.Sprintf("%s/%d", at.facility, at.month))
}
