package domain

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/node/api"
	"carbonledger/node/api/emissions"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// FirstYear is the first obligation year of the national market.
const FirstYear = 2019

// ObligationYears are the years in which anybody has an obligation, newest first.
func ObligationYears(v *core.Visit) (years []tx.Year) {
	for year := v.Head.Day.Year(); year >= FirstYear && v.Err == nil; year-- {
		out, err := v.Client.GetYearObligation(v.Ctx, &api.GetYearObligationRequest{Year: year})
		v.FailUnlessMissing(err)
		if out.GetObligation().Entities > 0 {
			years = append(years, year)
		}
	}
	return years
}

// Obligations are those of a firm, newest first.
func Obligations(v *core.Visit, firm *tx.Party) (all []tx.Obligation) {
	for _, year := range ObligationYears(v) {
		all = append(all, core.List(v, v.Client.ListObligations, &api.ListObligationsRequest{Year: year, Entity: firm.Id},
			(*api.ListObligationsResponse).GetObligations)...)
	}
	return slices.DeleteFunc(all, func(o tx.Obligation) bool { return o.Due == 0 })
}

func SupervisedObligations(v *core.Visit, year tx.Year) []tx.Obligation {
	return core.List(v, v.Client.ListObligations, &api.ListObligationsRequest{Year: year, Region: OwnRegion(v)},
		(*api.ListObligationsResponse).GetObligations)
}

func Covered(o *tx.Obligation) tx.Tonnes { return o.Surrendered + o.Offset }

func Risks(v *core.Visit, in api.ListRisksRequest) []tx.Risk {
	return core.List(v, v.Client.ListRisks, &in,
		(*api.ListRisksResponse).GetRisks)
}

func Applications(v *core.Visit, in api.ListApplicationsRequest) []tx.Application {
	return core.List(v, v.Client.ListApplications, &in,
		(*api.ListApplicationsResponse).GetApplications)
}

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

func ApplicationState(v *core.Visit, a *tx.Application) page.Cell {
	tones := map[tx.ApplicationState]page.Tone{
		tx.ApplicationSubmitted: page.Waiting, tx.ApplicationApproved: page.Good, tx.ApplicationRefused: page.Bad,
	}
	cell := v.StateTag(a.State, tones[a.State])
	cell.Note = a.Remark
	return cell
}

// ShownReference keeps a generated reference off the screen. A download has it.
func ShownReference(v *core.Visit, reference string) string {
	if v.In.Values.Has(core.DownloadKey) {
		return reference
	}
	return core.TypedReference(reference)
}

// ListedYear is the year under which a decided application is listed.
func ListedYear(a *tx.Application) tx.Year { return cmp.Or(a.Year, a.Decided.Year()) }

// Registry returns the account that issues allowances.
func Registry(v *core.Visit) string {
	if v.Is(tx.Registry) {
		return v.Self.Id
	}
	parties := v.Parties()
	if i := slices.IndexFunc(parties, func(p tx.Party) bool { return p.Role == tx.Registry && p.ClosedHeight == 0 }); i >= 0 {
		return parties[i].Id
	}
	v.NotFound()
	return ""
}

// DrawnTables lists the tables that the ledger computed for a year: all, or that with a number.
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

// DrawTableLink leads to a table of the firms that wait for a stage.
func DrawTableLink(v *core.Visit, year tx.Year, stage tx.Stage, firms []string) string {
	const mostRows = 100 // of one table
	return v.Action("DrawTable", "Year", year, "Stage", int(stage), "Entries",
		strings.Join(firms[:min(len(firms), mostRows)], "\n"))
}

// custody knows which allowances pass through a province's account. It follows the rules of state/compliance.
type custody struct {
	v          *core.Visit
	Parameters map[string]string
	Vintages   map[string]tx.Year
}

func ReadCustody(v *core.Visit) *custody {
	c := &custody{v, Parameters(v), map[string]tx.Year{}}
	for _, l := range Instruments(v) {
		c.Vintages[l.Instrument] = l.Vintage
	}
	return c
}

// ForAll reports whether the provinces receive a whole vintage.
func (c *custody) ForAll(vintage tx.Year) bool {
	since, err := strconv.Atoi(c.Parameters["allocation.province.since"])
	return err == nil && int(vintage) >= since
}

// UntilCovered reports whether a company's allowances stay at the province until their year's obligation is covered.
func (c *custody) UntilCovered(company string, vintage tx.Year) bool {
	return c.v.Head.ProtocolVersion > 1 && AllocatedAsVerified(c.Parameters, vintage, c.v.Account(company).Sectors)
}

func (c *custody) Required(company string, vintage tx.Year) bool {
	return c.ForAll(vintage) || c.UntilCovered(company, vintage)
}

// AllocatedAsVerified reports whether a company with these sectors receives exactly its verified emissions.
func AllocatedAsVerified(parameters map[string]string, year tx.Year, own []any) bool {
	sectors, _ := rule.ParseSectors(parameters["allocation.verified."+rule.YearName(year)])
	return len(own) > 0 && !slices.ContainsFunc(own, func(s any) bool { return !slices.Contains(sectors, s.(tx.Sector)) })
}

// RouteIssues addresses to the province the issues that the ledger accepts in no other way, and counts them.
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

func RoutedNote(v *core.Visit, changed int) []page.Block {
	if changed == 0 {
		return nil
	}
	return []page.Block{&page.Message{Title: v.T("有%v行按规定须先发放至省级账户，已照此填写。",
		"Rows that must go to the province's account: %v. They are filled in accordingly.", changed)}}
}

func HeldLink(v *core.Visit, province string) page.Link {
	return page.Link{Text: v.T("%v代持的配额", "Allowances held by %v", v.Name(province)),
		Href: v.Link("allocation", "province", province)}
}
