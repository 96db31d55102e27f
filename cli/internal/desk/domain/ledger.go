package domain

import (
	"cmp"
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/node/api"
	"carbonledger/node/api/ccerdata"
	"carbonledger/node/api/emissions"
	"carbonledger/node/api/marketdata"
	"carbonledger/state/edition"
	"carbonledger/tx"
)

// CCERMethodologies lists those in force on a day, or all.
func CCERMethodologies(v *core.Visit, on tx.Day) []tx.Methodology {
	return core.List(v, CCERData(v).ListMethodologies, &ccerdata.ListMethodologiesRequest{InForce: on},
		(*ccerdata.ListMethodologiesResponse).GetMethodologies)
}

// CCERBatches lists a project's batches, or all.
func CCERBatches(v *core.Visit, project tx.ProjectNumber) []tx.ProductQuote {
	return core.List(v, CCERData(v).ListProducts, &ccerdata.ListProductsRequest{Project: project},
		(*ccerdata.ListProductsResponse).GetProducts)
}

// CCERFree lists a party's credits without those that are offered, pledged or frozen.
func CCERFree(v *core.Visit, party string) []tx.ReductionHolding {
	held := core.List(v, v.Client.ListReductionHoldings, &api.ListReductionHoldingsRequest{Party: party},
		func(out *api.ListReductionHoldingsResponse) []tx.ReductionHolding {
			for i, h := range out.GetHoldings() {
				if split := Holding(out.Encumbered, h.Batch); split.Party != "" {
					out.Holdings[i].Tonnes = split.RegistryAvailable
				}
			}
			return out.GetHoldings()
		})
	return slices.DeleteFunc(held, func(h tx.ReductionHolding) bool { return h.Tonnes == 0 })
}

func Instruments(v *core.Visit) []tx.Listing {
	return core.List(v, v.Client.ListInstruments, &api.ListInstrumentsRequest{},
		(*api.ListInstrumentsResponse).GetInstruments)
}

// Parameters are the values that are in force today, by name.
func Parameters(v *core.Visit) map[string]string { return ParametersOn(v, v.Head.Day) }

func ParametersOn(v *core.Visit, day tx.Day) map[string]string {
	values := map[string]string{}
	for _, p := range ParameterValues(v) {
		if p.From <= day { // the list is in order of the days
			values[p.Name] = p.Value
		}
	}
	return values
}

func Holdings(v *core.Visit, party string) []tx.Holding {
	return core.List(v, v.Client.ListHoldings, &api.ListHoldingsRequest{Party: party},
		(*api.ListHoldingsResponse).GetHoldings)
}

// Holding returns a party's holding of an instrument, which may be empty.
func Holding(all []tx.Holding, instrument string) tx.Holding {
	if i := slices.IndexFunc(all, func(h tx.Holding) bool { return h.Instrument == instrument }); i >= 0 {
		return all[i]
	}
	return tx.Holding{Instrument: instrument}
}

// Money lists the money of a party, or of all.
func Money(v *core.Visit, party string) []tx.Money {
	return core.List(v, v.Client.ListMoney, &api.ListMoneyRequest{Party: party},
		(*api.ListMoneyResponse).GetMoney)
}

func OwnMoney(v *core.Visit) tx.Money { return append(Money(v, v.Self.Id), tx.Money{})[0] }

// Spendable is what a party can use for a purchase now.
func Spendable(m tx.Money) tx.Fen { return m.Amount - m.Locked + m.Proceeds }

func Applications(v *core.Visit, in api.ListApplicationsRequest) []tx.Application {
	return core.List(v, v.Client.ListApplications, &in,
		(*api.ListApplicationsResponse).GetApplications)
}

func Credits(v *core.Visit) []tx.ReductionHolding { return CreditsOf(v, v.Self.Id) }

func CreditsOf(v *core.Visit, party string) []tx.ReductionHolding {
	all := core.List(v, v.Client.ListReductionHoldings, &api.ListReductionHoldingsRequest{Party: party},
		(*api.ListReductionHoldingsResponse).GetHoldings)
	return slices.DeleteFunc(all, func(h tx.ReductionHolding) bool { return h.Tonnes == 0 })
}

func Risks(v *core.Visit, in api.ListRisksRequest) []tx.Risk {
	return core.List(v, v.Client.ListRisks, &in,
		(*api.ListRisksResponse).GetRisks)
}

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

func MarketData(v *core.Visit) marketdata.MarketDataClient {
	return marketdata.NewMarketDataClient(v.Client.Conn())
}

func Emissions(v *core.Visit) emissions.EmissionsClient {
	return emissions.NewEmissionsClient(v.Client.Conn())
}

// OwnRegion is the province to which a desk's lists are confined, or empty.
func OwnRegion(v *core.Visit) string {
	if v.Is(tx.RegionDepartment) {
		return v.Self.Id
	}
	return ""
}

// DrawnTables lists the tables that the ledger computed for a year: all, or that with a number.
func DrawnTables(v *core.Visit, year tx.Year, number uint32) []tx.AllocationTable {
	return core.List(v, Emissions(v).ListAllocationTables, &emissions.ListAllocationTablesRequest{Year: year, Table: number},
		(*emissions.ListAllocationTablesResponse).GetTables)
}

func CCERData(v *core.Visit) ccerdata.CCERDataClient {
	return ccerdata.NewCCERDataClient(v.Client.Conn())
}

// DataYears are the recent years that have an edition, newest first.
func DataYears(v *core.Visit) (years []tx.Year) {
	const yearsBack = 2
	for year := v.Head.Day.Year() + 1; year >= v.Head.Day.Year()-yearsBack && v.Head.ProtocolVersion > 1; year-- {
		if editions := EditionsOf(v, year); len(editions) > 0 {
			years = append(years, year)
		}
	}
	return years
}

// EmissionProgress lists the enrolled firms that the desk may read.
func EmissionProgress(v *core.Visit, year tx.Year) []tx.EmissionProgress {
	return core.List(v, Emissions(v).ListEmissionProgress, &emissions.ListEmissionProgressRequest{Year: year},
		(*emissions.ListEmissionProgressResponse).GetFirms)
}

// Edition returns the newest edition of a year.
func Edition(v *core.Visit, year tx.Year) *edition.Edition {
	e, _ := NumberedEdition(v, year, 0)
	return e
}

// NumberedEdition returns an edition, or for 0 the newest, with its number.
func NumberedEdition(v *core.Visit, year tx.Year, number uint32) (*edition.Edition, uint32) {
	out, err := Emissions(v).GetEdition(v.Ctx, &emissions.GetEditionRequest{Year: year, Edition: number})
	v.Fail(err)
	if v.Err != nil {
		return nil, 0
	}
	e, err := edition.Decode(out.Content)
	v.Fail(err)
	return e, out.Edition.Number
}

// freeze is a freeze's record, with the tonnes that it could not take because they were sold.
type freeze struct {
	tx.FreezeRecord
	Sold tx.Tonnes
}

// Freezes are all that the desk may read: a holder's own, or those that a court has ordered.
func Freezes(v *core.Visit) []freeze {
	return core.List(v, v.Client.ListFreezes, &api.ListFreezesRequest{},
		func(out *api.ListFreezesResponse) (all []freeze) {
			for _, f := range out.GetFreezes() {
				all = append(all, freeze{f, core.Find(out.Shortfalls, func(s tx.FreezeShortfall) bool { return s.Document == f.Document }).Tonnes})
			}
			return all
		})
}

// Pledges are all that the desk may read, as pledgor or pledgee.
func Pledges(v *core.Visit) []tx.PledgeRecord {
	return core.List(v, v.Client.ListPledges, &api.ListPledgesRequest{},
		(*api.ListPledgesResponse).GetPledges)
}

// The queries about emissions and allocation that several screens share.

func EnforcementsOf(v *core.Visit, party string) []tx.Enforcement {
	return core.List(v, Emissions(v).ListEnforcements, &emissions.ListEnforcementsRequest{Party: party},
		(*emissions.ListEnforcementsResponse).GetDecisions)
}

func BalancePointsOf(v *core.Visit, year tx.Year) []tx.BalancePoint {
	return core.List(v, Emissions(v).ListBalancePoints, &emissions.ListBalancePointsRequest{Year: year},
		(*emissions.ListBalancePointsResponse).GetPoints)
}

func EditionsOf(v *core.Visit, year tx.Year) []tx.Edition {
	return core.List(v, Emissions(v).ListEditions, &emissions.ListEditionsRequest{Year: year},
		(*emissions.ListEditionsResponse).GetEditions)
}

func BodyBans(v *core.Visit) []tx.BodyBan {
	return core.List(v, Emissions(v).ListBodyBans, &emissions.ListBodyBansRequest{},
		(*emissions.ListBodyBansResponse).GetBans)
}

func LotsOf(v *core.Visit, instrument string) []tx.Lot {
	return core.List(v, v.Client.ListLots, &api.ListLotsRequest{Instrument: instrument},
		(*api.ListLotsResponse).GetLots)
}

func VerificationsOf(v *core.Visit, year tx.Year) []tx.Verification {
	return core.List(v, v.Client.ListVerifications, &api.ListVerificationsRequest{Year: year},
		(*api.ListVerificationsResponse).GetVerifications)
}

func SupervisedObligations(v *core.Visit, year tx.Year) []tx.Obligation {
	return core.List(v, v.Client.ListObligations, &api.ListObligationsRequest{Year: year, Region: OwnRegion(v)},
		(*api.ListObligationsResponse).GetObligations)
}

// ParameterValues are the past, present and planned values, by name and day.
func ParameterValues(v *core.Visit) []tx.ParameterValue {
	return core.List(v, v.Client.ListParameters, &api.ListParametersRequest{},
		(*api.ListParametersResponse).GetParameters)
}

func TradingDay(v *core.Visit) tx.Day { return cmp.Or(v.Head.OpenDay, v.Head.Day) }
