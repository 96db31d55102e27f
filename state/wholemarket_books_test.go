package state_test

import (
	"cmp"
	"strconv"
	"strings"

	"carbonledger/tx"
)

// simBooks is the simulation's own account of the accepted operations. It calls no rule.
type simBooks struct {
	years        map[simFirmYear]*simYear
	banned       map[string]bool
	closedYears  map[tx.Year]bool
	editions     map[tx.Year]string      // the newest changes to the bundled edition
	gains        map[simReport]tx.Tonnes // as the owner reported them; a loss is negative
	rates        []tx.SetParameter       // of fees
	settings     []tx.SetParameter       // of allocation
	paidOut      map[string]tx.Fen
	orders       map[tx.OrderName]*simOrder
	matchedUnder []uint32   // the protocol version of each trade
	resumed      tx.Instant // the end of the last outage
}

type simReport struct {
	project tx.ProjectNumber
	from    tx.Day
}

// simYear is a company's own data year, whatever it merged with.
type simYear struct {
	enrolled, listed   bool      // now, and ever
	reported, traded   bool      // it has an annual report; it has bought or sold a facility
	creditedDeduction  tx.Tonnes // it still stands, but the obligation no longer shows it
	hasResult          bool
	pre, final         bool // stages that are issued
	plants             map[string]*simFacility
	city, body, writer string
	facilities         map[string]tx.Sector
	started            map[string]uint32    // the first month of each facility
	months             map[simMonth]float64 // emissions
	verifier           string               // of the newest verification
	outdated           string               // why the newest verification no longer holds
	confirmed          bool                 // the newest verification is confirmed
	earlierConfirmed   bool                 // an earlier verification is confirmed, and only a new edition has outdated it
	newBenchmark       bool                 // since the newest table
	objection          bool
	cut                tx.CutAllocation
	due, allocated     tx.Tonnes
	adjusted           tx.Tonnes // by typed amounts, which stand until a table adjusts
}

type simMonth struct {
	facility string
	month    uint32
}

func newSimBooks() simBooks {
	return simBooks{
		years: map[simFirmYear]*simYear{}, banned: map[string]bool{}, closedYears: map[tx.Year]bool{},
		editions: map[tx.Year]string{}, gains: map[simReport]tx.Tonnes{}, paidOut: map[string]tx.Fen{},
		orders: map[tx.OrderName]*simOrder{},
	}
}

func (b *simBooks) year(firm string, year tx.Year) *simYear {
	k := simFirmYear{firm, year}
	if b.years[k] == nil {
		b.years[k] = &simYear{
			facilities: map[string]tx.Sector{}, started: map[string]uint32{}, months: map[simMonth]float64{},
			plants: map[string]*simFacility{},
		}
	}
	return b.years[k]
}

// simFactors are the tonnes of CO2 for a unit of each reading of the invented plants.
var simFactors = map[string]float64{
	"fuels.bituminous.amount": 0.56 * 0.99 * 44 / 12,
	"anodes":                  (1 - 0.1518) * (1 - 0.02 - 0.004) * 44 / 12,
	"metal":                   (0.02*6630 + 0.0011*11100) / 1000,
}

// enter books an operation.
func (r *simRun) enter(e simEvent) {
	r.enterCorrection(e)
	r.enterDecision(e)
	r.enterOrder(e)
	r.enterTransfer(e)
	b := &r.books
	switch e.Name() {
	case "SetEnrolment":
		o := e.GetSetEnrolment()
		y := b.year(o.Entity, o.Year)
		y.enrolled, y.listed, y.city = !o.Ended, true, o.City
	case "SetFacility":
		o := e.GetSetFacility()
		b.year(cmp.Or(o.Origin, e.sender), o.Year).declare(cmp.Or(o.Origin, e.sender), o)
	case "RemoveFacility":
		o := e.GetRemoveFacility()
		b.year(cmp.Or(o.Origin, e.sender), o.Year).remove(o.Facility)
	case "FileEvidence":
		o, tonnes := e.GetFileEvidence(), 0.0
		for _, reading := range o.Readings {
			if factor, ok := simFactors[reading.Field]; ok {
				tonnes += factor * simMust(strconv.ParseFloat(reading.Value, 64))
			}
		}
		y := b.year(cmp.Or(o.Origin, e.sender), o.Year)
		y.months[simMonth{o.Facility, o.Month}], y.outdated = tonnes, "a corrected month"
		y.plants[o.Facility].excess[o.Month] = simLine(strings.ReplaceAll(r.steps[len(r.steps)-1].input, " ", "\n"), "excess=")
	case "FileReport":
		o := e.GetFileReport()
		y := b.year(cmp.Or(o.Origin, e.sender), o.Year)
		y.writer, y.reported = cmp.Or(y.writer, o.Writer), true
	case "CorrectWriter":
		o := e.GetCorrectWriter()
		b.year(o.Entity, o.Year).writer = o.Writer
	case "CommissionBody":
		o := e.GetCommissionBody()
		y := b.year(o.Entity, o.Year)
		y.body, y.outdated = o.Body, "a new commission"
	case "SubmitVerification":
		o := e.GetSubmitVerification()
		y := b.year(o.Entity, o.Year)
		y.earlierConfirmed = (y.confirmed || y.earlierConfirmed) && (y.outdated == "" || y.outdated == "a new edition")
		y.verifier, y.outdated, y.confirmed = e.sender, "", false
	case "ConfirmVerification":
		o := e.GetConfirmVerification()
		y := b.year(o.Entity, o.Year)
		y.confirmed, y.hasResult, y.due = true, true, o.Tonnes
	case "FileObjection":
		b.year(e.sender, e.GetFileObjection().Year).objection = true
	case "DecideObjection":
		o := e.GetDecideObjection()
		y := b.year(o.Entity, o.Year)
		if y.objection = false; o.Upheld {
			y.outdated = "an upheld objection"
		}
	case "SetEdition":
		for k, y := range b.years {
			// The histories' editions change the accounting or the benchmark of power. Neither reaches a company that
			// closed without a successor.
			if k.year != e.GetSetEdition().Year || y.sector() != tx.Power || r.party(r.successor(k.firm)).ClosedHeight != 0 {
				continue
			}
			if revision := r.steps[len(r.steps)-1].input; simLine(revision, "step") != simLine(b.editions[k.year], "step") {
				y.outdated = "a new edition"
			} else {
				y.newBenchmark = true
			}
		}
		b.editions[e.GetSetEdition().Year] = r.steps[len(r.steps)-1].input
	case "SetObligation":
		o := e.GetSetObligation()
		b.year(o.Entity, o.Year).due = o.Tonnes
	case "IssueTable":
		table := r.table(e.GetIssueTable())
		for _, row := range table.Rows {
			y := b.year(row.Entry.Entity, table.Year)
			y.allocated, y.newBenchmark = row.Approved, false
			if table.Stage == tx.Adjustment {
				y.adjusted = 0
			}
			if row.Tonnes != 0 || table.Stage == tx.FinalAllocation {
				r.enterStage(simFirmYear{row.Entry.Entity, table.Year}, table.Stage)
			}
		}
	case "IssueAllowances":
		o := e.GetIssueAllowances()
		k := simFirmYear{cmp.Or(o.Beneficiary, o.To), simYearOf(o.Instrument)}
		switch y := b.year(k.firm, k.year); {
		case o.Tonnes == 0:
			y.settle()
			r.reached["settled pre-allocation"]++
			return
		case o.Stage == tx.Adjustment:
			y.adjusted += o.Tonnes
		default:
			y.allocated = o.Tonnes
		}
		r.enterStage(k, o.Stage)
	case "SetParameter":
		if o := e.GetSetParameter(); strings.HasPrefix(o.Name, "fee.") {
			b.rates = append(b.rates, *o)
		} else if strings.HasPrefix(o.Name, "allocation.") {
			b.settings = append(b.settings, *o)
		}
	case "Withdraw":
		b.paidOut[e.GetWithdraw().Party] += e.GetWithdraw().Amount
	case "CloseYear":
		b.closedYears[e.GetCloseYear().Year] = true
	case "BanBody":
		b.banned[e.GetBanBody().Body] = e.GetBanBody().Term != tx.BanLifted
	case "PublishReport":
		o := e.GetPublishReport()
		b.gains[simReport{o.Project, o.From}] = simGain(o.Years[0])
	case "CorrectProject":
		if o := e.GetCorrectProject(); o.Report != 0 {
			b.gains[simReport{o.Project, r.file(o.Project, o.Report).From}] = simGain(o.Years[0])
		}
	}
}

// simLine returns the line of a text that begins with a word, or "".
func simLine(text, word string) string {
	return *simFind(strings.Split(text, "\n"), func(line *string) bool { return strings.HasPrefix(*line, word) })
}

func simYearOf(code string) tx.Year { return tx.Year(2000 + whole(strings.TrimPrefix(code, "CEA"))) }

// whyStale says why a company's result is not final, or returns "".
func (r *simRun) whyStale(k simFirmYear) string {
	switch y := r.books.year(k.firm, k.year); {
	case y.outdated != "" && (y.outdated != "a new edition" || !r.books.closedYears[k.year]): // the close fixes the accounting
		return y.outdated
	case !y.confirmed && (!y.earlierConfirmed || !r.books.closedYears[k.year]):
		return "a missing confirmation"
	case y.verifier == y.writer:
		return "a verifier that wrote the report"
	case y.objection:
		return "an open objection"
	case len(r.openFindings(k)) > 0:
		return "an open finding"
	}
	return ""
}
