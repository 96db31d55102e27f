package ccer

import (
	"fmt"
	"iter"
	"math/big"
	"slices"
	"strings"

	"carbonledger/state/book"
	"carbonledger/state/formula"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var certificateRules = []*rule.Rule{
	{
		Operation: "ReportCertificates", Chinese: "绿证数据报送", English: "report of green certificates",
		Roles: []tx.Role{tx.CertificateCentre}, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut: wayout.Amend("ReportCertificates").
			Note("but the MWh sold cannot rise once the month is credited", "但该月减排量登记后不得调增已售电量").
			Or(wayout.Correct("CorrectProject OrderCompensation").
				Note("for tonnes already issued", "适用于已签发的减排量")),
		Effects:  effect.Unique,
		Audience: rule.Everybody,
		Says: "report the green certificates of project {Project} for {Month}: {SoldMwh} MWh sold, {FrozenMwh} MWh frozen, " +
			"of which {CancelledMwh} MWh cancelled (message {Message})",
		SaysChinese: "报送项目{Project} {Month}的绿证：已售{SoldMwh} MWh，冻结{FrozenMwh} MWh，其中已注销{CancelledMwh} MWh（报文{Message}）",
		Command: rule.Command{
			Use: "ccer report-certificates {Project} --month {Month|such as 2024-03} --message {Message|the centre's number for this message} " +
				"[--sold {SoldMwh|MWh sold as certificates}] [--frozen {FrozenMwh|MWh frozen}] " +
				"[--cancelled {CancelledMwh|MWh of the frozen ones that are cancelled}]",
			Short:   "Report a project's green certificates for a month (green certificate centre)",
			Example: "000002 --month 2024-03 --message G-1 --sold 1200 --frozen 70000 --cosign centre-2.key",
			By:      "centre", Heading: "Authorities",
		},
		Source: "国能综通新能〔2024〕124号",
		Promise: "States a month's totals, replacing earlier ones. MWh sold as certificates earn no CCER, and once CCER are issued " +
			"for a month no more can be sold. Repeating a message changes nothing. From version 4 on, a report with " +
			"more output than was sold and frozen has the finding ABOVE_CERTIFICATES, also if it is registered.",
		Reasons: []tx.Reason{tx.UnknownProject, tx.BadValue, tx.MessageDiffers, tx.AlreadyCredited},
		Run:     rule.By((*tx.Operation).GetReportCertificates, reportCertificates),
	},
}

func certificatesAt(x *rule.Tx, project tx.ProjectNumber, month string) (*rule.Cell, *tx.CertificateMonth) {
	return rule.Read[tx.CertificateMonth](x, append(projectKey(rangeCertificates, project), month...))
}

func reportCertificates(x *rule.Tx, o *tx.ReportCertificates) *tx.Rejection {
	if c, _ := projectAt(x, o.Project); !c.Exists() {
		return rule.About(tx.UnknownProject, o.Project.String())
	}
	switch first, err := tx.ParseDay(o.Month + "-01"); {
	case !rule.PrintableText(o.Message, rule.MaxDocument):
		return rule.About(tx.BadValue, "message")
	case err != nil || first/100 >= x.Today()/100:
		return rule.About(tx.BadValue, "month")
	case o.SoldMwh < 0 || o.CancelledMwh < 0 || o.FrozenMwh < o.CancelledMwh:
		return rule.About(tx.BadValue, "MWh")
	}
	message, earlier := rule.Read[tx.ReportCertificates](x, rule.KeyOf2(x.Key(), rangeMessage, x.Asker.Id, o.Message))
	if message.Exists() {
		if !earlier.Equal(o) {
			return rule.About(tx.MessageDiffers, o.Message)
		}
		return nil
	}
	c, month := certificatesAt(x, o.Project, o.Month)
	if month.Credited != 0 && o.SoldMwh > month.Stated.SoldMwh {
		return rule.Counted(tx.AlreadyCredited, o.Month, month.Stated.SoldMwh, o.SoldMwh)
	}
	// Past this point the month is stated.
	month.Stated, month.Day = *o, x.Today()
	x.SetMessage(c, month)
	x.SetMessage(message, o)
	return nil
}

// certificateMonths yields the months of a report to which green certificates apply. A month that the report covers
// in part counts whole.
func certificateMonths(x *rule.Tx, terms *tx.PublishMethodology, f *tx.ProjectFile) iter.Seq2[tx.Year, string] {
	return func(yield func(tx.Year, string) bool) {
		last := min(f.Until, dayParameter(x, parameterCertificates))
		for first := f.From/100*100 + 1; terms.CertificateInput != "" && first <= last; first = addDays(first, 31)/100*100 + 1 {
			if !yield(first.Year(), first.String()[:len("2024-03")]) {
				return
			}
		}
	}
}

// soldCertificates returns the MWh sold in each year of a report, and the first month that is not reported. Where
// version 2 gave a facility several projects, the highest of their figures counts.
func soldCertificates(x *rule.Tx, p *tx.Project, f *tx.ProjectFile) (sold []int64, missing string) {
	sold = make([]int64, f.Until.Year()-f.From.Year()+1)
	twins := slices.Collect(otherClaims(x, p.Design.Facility, p.Number))
	for year, name := range certificateMonths(x, termsOf(x, &p.Design), f) {
		c, month := certificatesAt(x, f.Project, name)
		if !c.Exists() && missing == "" {
			missing = name
		}
		mwh := month.Stated.SoldMwh
		for _, twin := range twins {
			_, other := certificatesAt(x, twin.Number, name)
			mwh = max(mwh, other.Stated.SoldMwh)
		}
		i := year - f.From.Year()
		sold[i] = int64(book.Capped(tx.Tonnes(sold[i]), tx.Tonnes(mwh)))
	}
	return sold, missing
}

func markCredited(x *rule.Tx, terms *tx.PublishMethodology, f *tx.ProjectFile) {
	for _, name := range certificateMonths(x, terms, f) {
		if c, month := certificatesAt(x, f.Project, name); month.Credited == 0 {
			month.Credited = x.Today()
			x.SetMessage(c, month)
		}
	}
}

const (
	// outputComparedSince is the first protocol version that compares a report's output with its green certificates.
	outputComparedSince = 4
	// outputTolerance is the percentage by which two meters may differ. It is our assumption.
	outputTolerance = 2
)

// certifiedOutput returns the MWh sold and frozen in a year of a report, with one more for each month's rounding. A
// month that the report covers in part counts by its days. It returns nil while a month is not reported, and for a
// plant without certificates.
func certifiedOutput(x *rule.Tx, f *tx.ProjectFile, year tx.Year) *big.Rat {
	total, certified := new(big.Rat), false
	for month := max(f.From/100, tx.Day(year)*100+1); month <= min(f.Until/100, tx.Day(year)*100+12); month++ {
		c, m := certificatesAt(x, f.Project, fmt.Sprintf("%04d-%02d", int(year), int(month%100)))
		if !c.Exists() {
			return nil
		}
		first, last := month*100+1, month*100+28
		for last.Next()/100 == month {
			last++
		}
		share := big.NewRat(int64(min(last, f.Until)-max(first, f.From)+1), int64(last-first+1))
		for _, mwh := range []int64{m.Stated.SoldMwh, m.Stated.FrozenMwh, 1} {
			total.Add(total, new(big.Rat).Mul(share, big.NewRat(mwh, 1)))
		}
		certified = certified || m.Stated.SoldMwh > 0 || m.Stated.FrozenMwh > 0
	}
	if !certified {
		return nil
	}
	return total
}

// findUncertifiedOutput compares a year's output with today's green certificates. The output is the methodology's
// certificate input, such as exported_mwh, and its counterpart exported_uncalibrated_mwh.
func findUncertifiedOutput(x *rule.Tx, input string, f *tx.ProjectFile, filed []tx.MonitoredValue, y *tx.ComputedYear) {
	if x.Version < outputComparedSince || input == "" {
		return
	}
	limit, output := certifiedOutput(x, f, y.Year), new(big.Rat)
	if limit == nil {
		return
	}
	for _, v := range filed {
		if v.Name != input && strings.Replace(v.Name, "_uncalibrated", "", 1) != input {
			continue
		}
		if mwh, ok := formula.ParseNumber(v.Value); ok {
			output.Add(output, mwh)
		}
	}
	limit.Mul(limit, big.NewRat(100+outputTolerance, 100))
	if output.Cmp(limit) > 0 {
		reported, most := output.FloatString(0), limit.FloatString(0)
		addFinding(y, "ABOVE_CERTIFICATES", "报告电量为"+reported+"兆瓦时，而已售和冻结的绿证至多对应"+most+"兆瓦时",
			reported+" MWh are reported, but the green certificates sold and frozen account for at most "+most+" MWh")
	}
}
