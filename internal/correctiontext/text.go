// Package correctiontext words corrections and their consequences in English and Chinese, for commands, pages and
// exports. All results are plain text, which the caller escapes.
package correctiontext

import (
	"fmt"
	"strconv"
	"strings"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// Language is English or Chinese.
type Language string

// The languages, as the site and the desk name them.
const (
	English Language = "en"
	Chinese Language = "zh"
)

func (l Language) pick(zh, en string) string {
	if l == Chinese {
		return zh
	}
	return en
}

func (l Language) format(zh, en string, values ...any) string {
	return fmt.Sprintf(l.pick(zh, en), values...)
}

// label falls back on the name, which a newer validator may have added.
func (l Language) label(labels map[string]bilingual.Text, name string) string {
	if found, ok := labels[name]; ok {
		return l.pick(found.ZH, found.EN)
	}
	return name
}

// Kind words what was corrected.
func (l Language) Kind(kind string) string { return l.label(kinds, kind) }

// Name words the name of a changed value. What follows a space, as in "report 2", stays as it is.
func (l Language) Name(name string) string {
	first, _, _ := strings.Cut(name, " ")
	return l.label(names, first) + name[len(first):]
}

// Reason translates a reason that the ledger gave. A person's reason stays as it is.
func (l Language) Reason(reason string) string { return l.word(reasons, reason) }

func (l Language) word(chinese map[string]string, english string) string {
	if zh, ok := chinese[english]; ok {
		return l.pick(zh, english)
	}
	return english
}

// Title names the entry that a record corrects.
func (l Language) Title(r *tx.CorrectionRecord) string {
	title, subject := l.Kind(r.Kind), r.Subject
	switch r.Kind {
	case "balance-point":
		subject = l.word(words, subject)
	case "deposit", "withdrawal":
		subject = l.format("%[2]s的%[1]s", "%s of %s", subject, r.Party)
	}
	if subject != "" {
		title += l.pick("：", ": ") + subject
	}
	if r.Year != 0 {
		title += l.format("，%d年度", ", %d", r.Year)
	}
	if r.BookedYear != 0 && r.BookedYear == r.Year {
		title += l.pick("（年度关闭后）", " (after its close)")
	} else if r.BookedYear != 0 {
		title += l.format("（计入%d年度）", " (booked in %d)", r.BookedYear)
	}
	return title
}

func (l Language) tonnes(n tx.Tonnes) string { return tx.Grouped(int64(n)) + l.pick("吨", " t") }

// Value words one side of a change, with its unit.
func (l Language) Value(c tx.ValueChange, value string) string {
	n, err := strconv.ParseInt(value, 10, 64)
	switch {
	case value == "":
		return l.pick("无", "none")
	case err == nil && c.Unit == "t":
		return l.tonnes(tx.Tonnes(n))
	case err == nil && c.Unit == "fen":
		yuan, fen, _ := strings.Cut(tx.Fen(n).String(), ".")
		if n/100 != 0 {
			yuan = tx.Grouped(n / 100)
		}
		return yuan + "." + fen + l.pick("元", " yuan")
	case c.Name == "percent":
		return value + "%"
	case enumerated[c.Name]:
		return l.word(words, value)
	}
	return strings.TrimSpace(value + " " + c.Unit)
}

// Changes returns a line for each value of a record, before and after.
func (l Language) Changes(r *tx.CorrectionRecord) (lines []string) {
	for _, c := range r.Changes {
		lines = append(lines, l.format("%s：%s → %s", "%s: %s -> %s", l.Name(c.Name), l.Value(c, c.Before), l.Value(c, c.After)))
	}
	if lines == nil {
		return []string{l.pick("数值不公开", "the values are confidential")}
	}
	return lines
}

// Original says where the corrected entry is; empty if the ledger does not know.
func (l Language) Original(r *tx.CorrectionRecord) string {
	var parts []string
	if r.OriginalDocument != "" {
		parts = append(parts, l.format("文号%s", "document %s", r.OriginalDocument))
	}
	if r.OriginalHeight != 0 {
		parts = append(parts, l.format("区块%d", "height %d", r.OriginalHeight))
	}
	return strings.Join(parts, l.pick("，", ", "))
}

// Source says by which document and why a record was made, and which entry it corrects.
func (l Language) Source(r *tx.CorrectionRecord) (lines []string) {
	add := func(zh, en, value string) {
		if value != "" {
			lines = append(lines, l.pick(zh+"：", en+": ")+value)
		}
	}
	add("理由", "reason", l.Reason(r.Reason))
	add("文号", "document", r.Document)
	add("原记录", "original", l.Original(r))
	return lines
}

// Lines words whole records: a title for each, and indented lines below it.
func (l Language) Lines(records ...tx.CorrectionRecord) (lines []string) {
	for _, r := range records {
		title := l.Title(&r)
		if r.Height != 0 { // a preview has none
			title += l.format("；%[2]s于%[1]s登记", "; recorded on %s by %s", r.Day, r.Sender)
		}
		lines = append(lines, title)
		for _, line := range append(l.Changes(&r), l.Source(&r)...) {
			lines = append(lines, "  "+line)
		}
	}
	return lines
}

// Supplement says what must be surrendered for a supplement, for which year and by when.
func (l Language) Supplement(booked tx.Year, s tx.Supplement) string {
	text := l.format("%[1]d年度应清缴量中有%[2]s来自对%[3]d年度的更正，",
		"%[2]s of the obligation for %[1]d come from a correction of %[3]d: ", booked, l.tonnes(s.Tonnes), s.Year)
	if s.Open == 0 {
		return text + l.format("已补缴（期限%s）。", "they are covered (deadline %s).", s.Deadline)
	}
	return text + l.format("尚须在%[3]s前按%[2]d年度清缴%[1]s。", "surrender %s for %d by %s.", l.tonnes(s.Open), booked, s.Deadline)
}

// Detail returns a line for each way in which corrections have changed an obligation.
func (l Language) Detail(d tx.ObligationDetail) (lines []string) {
	for _, s := range d.Supplements {
		lines = append(lines, l.Supplement(d.Year, s))
	}
	if d.Credited > 0 {
		lines = append(lines, l.format("%[2]d年度已清缴量中有%[1]s由更正产生的抵扣额抵缴。",
			"A credit from a correction covers %s of the obligation for %d.", l.tonnes(d.Credited), d.Year))
	}
	if d.Returned > 0 {
		lines = append(lines, l.format("%[2]d年度已清缴量中有%[1]s在年度关闭后退回。",
			"%s that were surrendered for %d were returned after its close.", l.tonnes(d.Returned), d.Year))
	}
	return lines
}

// Credit words an unused credit.
func (l Language) Credit(n tx.Tonnes) string {
	return l.format("更正产生的抵扣额%s将自动抵缴下一笔清缴义务。",
		"A credit of %s from a correction counts against the next obligation.", l.tonnes(n))
}

// Cut words a cut, with the tonnes withheld if the reader has them.
func (l Language) Cut(c tx.AllocationCut) string {
	text := l.format("%s的%d年度配额核减%d%%（处理决定%s，文号%s）。",
		"The allocation of %s for %d is cut by %d%% (decision %s, document %s).", c.Entity, c.Year, c.Percent, c.Decision, c.Document)
	if c.Withheld > 0 {
		text += l.format("已核减%s。", " %s have been withheld.", l.tonnes(c.Withheld))
	}
	return text
}
