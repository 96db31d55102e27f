package ccerdemo

import (
	"fmt"
	"math"
	"strconv"

	"carbonledger/tx"
)

// document makes a file about a project's design, or about one of its reports, and returns its hash.
func (p *Play) document(title string, number tx.ProjectNumber, report uint32, lines ...string) []byte {
	about := "项目 Project " + number.String()
	if report > 0 {
		about += fmt.Sprint(", 报告 report ", report)
	}
	return p.files.Hash(append([]string{title, about, ""}, lines...)...)
}

func (p *Play) commitment(party string, number tx.ProjectNumber, report uint32) []byte {
	return p.document("承诺书 Commitment", number, report, party, "所提交材料真实、完整。The submitted documents are true and complete.")
}

func (p *Play) design(number tx.ProjectNumber, o *tx.PublishProject) []byte {
	lines := []string{o.Name, "方法学 Methodology: " + o.Methodology, fmt.Sprintf("计入期 Crediting period: %s – %s", o.CreditingFrom, o.CreditingUntil)}
	for _, fact := range o.Facts {
		lines = append(lines, fact.Name+": "+fact.Value)
	}
	return p.document("项目设计文件 Project design", number, 0, lines...)
}

func (p *Play) reportText(o *tx.PublishReport) []byte {
	var lines []string
	for _, y := range o.Years {
		for _, v := range y.Values {
			lines = append(lines, fmt.Sprintf("%d %s: %s", y.Year, v.Name, v.Value))
		}
	}
	return p.document("减排量核算报告 Monitoring report", o.Project, 1, lines...)
}

// series makes daily meter readings that add up to a report's exported electricity, its first value.
func (p *Play) series(o *tx.PublishReport) *tx.FileDigest {
	weather := func(d tx.Day) int64 { return 70 + int64(d)*37%61 }
	content := []byte("time,exported_mwh,imported_mwh\n")
	for _, y := range o.Years {
		mwh, _ := strconv.ParseFloat(y.Values[0].Value, 64)
		first, tenths, weights := tx.Day(y.Year)*10000+101, int64(math.Round(10*mwh)), int64(0)
		for d := first; d.Year() == y.Year; d = d.Next() {
			weights += weather(d)
		}
		for d := first; d.Year() == y.Year; d = d.Next() {
			share := tenths * weather(d) / weights
			tenths, weights = tenths-share, weights-weather(d)
			content = fmt.Appendf(content, "%s,%d.%d,0\n", d, share/10, share%10)
		}
	}
	return new(p.files.Add("synthetic-meter-readings.csv", content))
}
