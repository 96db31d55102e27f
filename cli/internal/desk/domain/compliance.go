package domain

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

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

// AllocatedAsVerified reports whether a company with these sectors receives exactly its verified emissions.
func AllocatedAsVerified(parameters map[string]string, year tx.Year, own []any) bool {
	sectors, _ := rule.ParseSectors(parameters["allocation.verified."+rule.YearName(year)])
	return len(own) > 0 && !slices.ContainsFunc(own, func(s any) bool { return !slices.Contains(sectors, s.(tx.Sector)) })
}

func (c *custody) Required(company string, vintage tx.Year) bool {
	return c.ForAll(vintage) || c.UntilCovered(company, vintage)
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

func ApplicationKey(applicant, number string) string { return applicant + "/" + number }

// Decides reports whether an application is the own party's to decide. The registry decides cancellations and
// carry-overs, and the province of the firm whose obligation it is decides the rest.
func Decides(v *core.Visit, a *tx.Application) bool {
	if a.Kind == tx.CancellationApplication || a.Kind == tx.CarryOverApplication {
		return v.Is(tx.Registry)
	}
	return v.Account(a.Beneficiary).Region == v.Self.Id
}

func Covered(o *tx.Obligation) tx.Tonnes { return o.Surrendered + o.Offset }

func Available(h *tx.Holding) tx.Tonnes { return h.RegistryAvailable + h.TradingAvailable }

func Deadline(parameters map[string]string, year tx.Year) tx.Day {
	day, _ := tx.ParseDay(parameters["obligation.deadline."+rule.YearName(year)]) // a year may have none
	return day
}

// ParameterShare reads a value such as 5/100. A parameter that the protocol version lacks is 0.
func ParameterShare(value string) (s rule.Share) {
	if _, err := fmt.Sscanf(value, "%d/%d", &s.Numerator, &s.Denominator); err != nil {
		return rule.Share{Denominator: 1}
	}
	return s
}

// ParameterNumber reads a whole number. A parameter that the protocol version lacks is 0.
func ParameterNumber[T ~int | ~int32 | ~int64](value string) T {
	n, _ := rule.ParseWhole(value)
	return T(n)
}
