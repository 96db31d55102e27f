package yearplay

import (
	"fmt"

	"carbonledger/cli/amount"
	"carbonledger/tx"
)

// detailedFirms have a different file for each record. The others repeat one text, which keeps the run short.
const detailedFirms = 32

// file makes a document of a firm's data year.
func (p *player) file(f *firm, name, title string, lines ...string) tx.FileDigest {
	if f.index >= detailedFirms {
		return p.files.Text(name, fmt.Sprintf("仅前%d家单位的文件有具体内容。Only the first %[1]d companies have detailed files.", detailedFirms))
	}
	return p.files.Text(name, append([]string{title, fmt.Sprintf("%s, %d", f.id, p.year), ""}, lines...)...)
}

// evidence returns a firm's month, with a file that lists its measured values.
func (p *player) evidence(f *firm, month uint32) *tx.FileEvidence {
	o := f.plant.Month(p.year, month)
	var measured []*tx.Reading
	var lines []string
	for i := range o.Readings {
		if r := &o.Readings[i]; len(r.Files) > 0 {
			measured, lines = append(measured, r), append(lines, r.Field+": "+r.Value)
		}
	}
	file := p.file(f, measured[0].Files[0].Name, fmt.Sprintf("%d月计量记录 Measurements of month %[1]d", month), lines...)
	for _, r := range measured {
		r.Files = []tx.FileDigest{file}
	}
	return o
}

// penalize records a province's decision with its text.
func (p *player) penalize(f *firm, o *tx.RecordEnforcement) {
	o.File = new(p.file(f, o.Document+".txt", "行政处罚决定书 Penalty decision "+o.Document,
		"罚款 Fine: "+amount.Grouped(int64(o.Fine/100))+" yuan", o.Order, "期限 Due: "+o.Due.String()))
	p.send(f.province, o)
}
