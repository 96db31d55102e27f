package table

import (
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
)

// These match the text that parse.Simplify returns.
var (
	// unitOfSubject matches 发电量单位：万千瓦时 and 装机容量（MW）.
	unitOfSubject = regexp.MustCompile(`([\p{Han}\w、/]+?) *(?:(?:单位|\bunits?)[:为] *|\()[^\s,;。)]*`)
	// subjectAndBracket matches 上网电量（万千瓦时）, and the start of a value of its own.
	subjectAndBracket = regexp.MustCompile(`([^\t,;。()]+)\(([^()]+)\)([\s:]*[\d.,]+(?:$|\s))?`)
	gridEnergy        = regexp.MustCompile(`[上下]网电量`)
	// rating matches a power that describes the plant: by its name, or because its value follows.
	rating = regexp.MustCompile(`(?:容量|规模|额定功率|capacity|rated power)(?:单位:| in |[ (/\t]+)万?(?:[kmg]w|[千兆]瓦)` +
		`|[w瓦]\)[\s:]*[\d.]+(?:$|\s)|\d\t[kmg]w\b`)
	// rate matches a power or a flow without a number.
	rate = regexp.MustCompile(`(?:^|[(/\t]|: *|\bin |(?:功率|power) *)` +
		`(万?(?:[kmg]w|[千兆]瓦|(?:kilo|mega)watts?|(?:n?m3|t|gj)/h))` +
		`(?:[)\t,;。]|\.?$| [^h])`)
	meterMultiplier = regexp.MustCompile(`(?:倍率|multiplier)[\s:=为x×]*(\d+(?:\.\d*[1-9])?)`)
	// notOfReadings matches money, shares, temperatures, and a machine's name that is also a unit, as in "Unit: 1".
	notOfReadings = regexp.MustCompile(`元|yuan|cny|rmb|°|^[%1adgjm]$`)
)

// loggerMentions is mentionsIn for a series, whose logger also describes its machine and its other channels.
// A power, a flow or a meter's multiplier counts as an unknown unit, because only a header can apply it.
func (t *Table) loggerMentions(source string) []mention {
	text := unitOfSubject.ReplaceAllStringFunc(parse.Simplify(source), func(statement string) string {
		for _, i := range t.ignored {
			name, _, _ := strings.Cut(HeaderKey(t.header.cell(i).text), "(")
			if name == HeaderKey(unitOfSubject.FindStringSubmatch(statement)[1]) && !slices.Contains(t.remarks, i) {
				return ""
			}
		}
		return statement
	})
	all := slices.DeleteFunc(mentionsIn(text), besideReadings)
	for _, parts := range subjectAndBracket.FindAllStringSubmatch(text, -1) {
		unit, known := parse.UnitOf(parts[2])
		named := func(c *boundColumn) bool {
			wanted, _ := parse.UnitOf(c.wanted())
			subject := HeaderKey(parts[1])
			return unit.Like(wanted) && (strings.Contains(subject, HeaderKey(c.Name)) || gridEnergy.MatchString(subject))
		}
		if known && parts[3] == "" && !totalLabel.MatchString(text) && slices.ContainsFunc(t.bound, named) {
			all = append(all, mention{written: parts[2], unit: unit, known: true, binding: true})
		}
	}
	times := meterMultiplier.FindStringSubmatch(text)
	unknown, _ := parse.UnitOf("?")
	if times != nil && times[1] != "1" && !strings.Contains(t.header.joined(), times[1]) {
		all = append(all, mention{unit: unknown, written: "x" + times[1]})
	}
	if parts := rate.FindStringSubmatch(rating.ReplaceAllString(text, "")); parts != nil {
		all = append(all, mention{unit: unknown, written: parts[1]})
	}
	return all
}

// besideReadings reports whether a mention is about something else, as in 风速单位：m/s and "Unit: WT01".
func besideReadings(m mention) bool {
	if m.known {
		return notOfReadings.MatchString(m.written)
	}
	return !mayStateUnit(m.written) && (!m.labelled || digit.MatchString(m.written))
}
