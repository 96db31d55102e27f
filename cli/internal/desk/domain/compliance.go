package domain

import (
	"cmp"
	"strconv"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// FirstYear is the first obligation year of the national market.
const FirstYear = 2019

// SupervisedObligations lists a year's obligations. A province gets only those of its own companies.
func SupervisedObligations(v *core.Visit, year tx.Year) []tx.Obligation {
	return core.List(v, v.Client.ListObligations, &api.ListObligationsRequest{Year: year, Region: OwnProvince(v)},
		(*api.ListObligationsResponse).GetObligations)
}

// Covered returns the tonnes of an obligation that are surrendered or offset.
func Covered(o *tx.Obligation) tx.Tonnes { return o.Surrendered + o.Offset }

func Applications(v *core.Visit, in api.ListApplicationsRequest) []tx.Application {
	return core.List(v, v.Client.ListApplications, &in, (*api.ListApplicationsResponse).GetApplications)
}

// ApplicationKey identifies an application in forms and in correction records.
func ApplicationKey(applicant, number string) string { return applicant + "/" + number }

// ApplicationSubject says in a few words what an application is for.
func ApplicationSubject(v *core.Visit, a *tx.Application) string {
	kind := v.Label(a.Kind)
	switch {
	case a.Purpose != "":
		return kind + v.T("：", ": ") + a.Purpose
	case a.Kind == tx.OnBehalfApplication:
		return v.T("代%v清缴，%v年度", "Surrender for %v, %v", v.Name(a.Beneficiary), a.Year)
	}
	return v.T("%v，%v年度", "%v for %v", kind, a.Year)
}

// ApplicationState returns an application's status tag, with its remark.
func ApplicationState(v *core.Visit, a *tx.Application) page.Cell {
	tones := map[tx.ApplicationState]page.Tone{
		tx.ApplicationSubmitted: page.Waiting, tx.ApplicationApproved: page.Good, tx.ApplicationRefused: page.Bad,
	}
	cell := v.StateTag(a.State, tones[a.State])
	cell.Note = a.Remark
	return cell
}

// ShownReference hides a generated reference, except in a download.
func ShownReference(v *core.Visit, reference string) string {
	if v.In.Values.Has(core.DownloadKey) {
		return reference
	}
	return core.TypedReference(reference)
}

// ListedYear is the year under which a decided application is listed.
func ListedYear(a *tx.Application) tx.Year { return cmp.Or(a.Year, a.Decided.Year()) }

// RegistryID returns the account that issues allowances.
func RegistryID(v *core.Visit) string {
	if v.Is(tx.Registry) {
		return v.Self.Id
	}
	registry := core.Find(v.Parties(), func(p tx.Party) bool { return p.Role == tx.Registry && p.ClosedHeight == 0 })
	if registry.Id == "" {
		v.NotFound()
	}
	return registry.Id
}

// DrawnTables lists the allocation tables that the ledger computed for a year. A number other than 0 selects one.
func DrawnTables(v *core.Visit, year tx.Year, number uint32) []tx.AllocationTable {
	return core.List(v, Emissions(v).ListAllocationTables, &emissions.ListAllocationTablesRequest{Year: year, Table: number},
		(*emissions.ListAllocationTablesResponse).GetTables)
}

func TableTonnes(t *tx.AllocationTable) (sum tx.Tonnes) {
	for i := range t.Rows {
		sum += t.Rows[i].Tonnes
	}
	return sum
}

// Custody determines which allowances pass through a province's account. It follows the rules of state/compliance.
type Custody struct {
	v          *core.Visit
	Parameters map[string]string
	Vintages   map[string]tx.Year
}

func ReadCustody(v *core.Visit) *Custody {
	c := &Custody{v, Parameters(v), map[string]tx.Year{}}
	for _, l := range Instruments(v) {
		c.Vintages[l.Instrument] = l.Vintage
	}
	return c
}

// ForAll reports whether the provinces receive a whole vintage.
func (c *Custody) ForAll(vintage tx.Year) bool {
	since, err := strconv.Atoi(c.Parameters["allocation.province.since"])
	return err == nil && int(vintage) >= since
}

// UntilCovered reports whether a company's allowances stay at the province until their year's obligation is covered.
func (c *Custody) UntilCovered(company string, vintage tx.Year) bool {
	return c.v.Head.ProtocolVersion > 1 && AllocatedAsVerified(c.Parameters, vintage, c.v.Account(company).Sectors)
}

// Required reports whether a company's allowances of a vintage must be issued to its province.
func (c *Custody) Required(company string, vintage tx.Year) bool {
	return c.ForAll(vintage) || c.UntilCovered(company, vintage)
}

// AllocatedAsVerified reports whether a company with these sectors receives exactly its verified emissions.
func AllocatedAsVerified(parameters map[string]string, year tx.Year, own []any) bool {
	sectors, _ := rule.ParseSectors(parameters["allocation.verified."+rule.YearName(year)])
	var ids []tx.Sector
	for _, s := range own {
		ids = append(ids, s.(tx.Sector))
	}
	return rule.Coverage(func(name string) string { return parameters[name] }).AllIn(sectors, ids, year)
}

// RouteIssues redirects, in place, the issues that must go to a province's account. It returns their number.
func RouteIssues(v *core.Visit, operations ...tx.Operation) (changed int) {
	if len(operations) == 0 || operations[0].GetIssueAllowances() == nil {
		return 0
	}
	c := ReadCustody(v)
	for _, op := range operations {
		o := op.GetIssueAllowances()
		vintage, province := c.Vintages[o.GetInstrument()], v.Account(o.GetTo()).Region
		if province != "" && o.Beneficiary == "" && (c.ForAll(vintage) || o.Tonnes > 0 && c.UntilCovered(o.To, vintage)) {
			o.To, o.Beneficiary = province, o.To
			changed++
		}
	}
	return changed
}

// RoutedNote tells signers how many rows RouteIssues has changed, if any.
func RoutedNote(v *core.Visit, changed int) []page.Block {
	if changed == 0 {
		return nil
	}
	return []page.Block{&page.Message{Title: v.T("有%v行按规定须先发放至省级账户，已照此填写。",
		"Rows that must go to the province's account: %v. They are filled in accordingly.", changed)}}
}

// CustodyLink leads to the allowances that a province holds for its companies.
func CustodyLink(v *core.Visit, province string) page.Link {
	return page.Link{Text: v.T("%v代持的配额", "Allowances held by %v", v.Name(province)),
		Href: v.Link("allocation", "province", province)}
}
