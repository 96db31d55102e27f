package table

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
)

// mention is a unit in a title, a remark or another text outside the data.
type mention struct {
	// source is the whole text, and written the unit in it.
	source, written string
	row             int
	unit            parse.Unit
	known           bool
	// labelled is set for a statement such as 单位：万吨. Only one that is shown above the header applies.
	labelled, applies bool
	// inPassing is set for a unit in running text.
	inPassing bool
	// binding is set for a statement about the amounts themselves, which not even a header overrides.
	binding bool
}

// These match the text that parse.Simplify returns, in which a tab separates cells.
var (
	unitLabel  = regexp.MustCompile(`(\p{Han}{0,2})(?:单 *位|\bunits?(?: of measure(?:ment)?)?) *(?::|均?为|是|=)\s*`)
	otherLabel = regexp.MustCompile(`[以按]([十百千万亿]+[吨元克度]?|公斤|kg|万?kwh` +
		`|万?千瓦时)(?:为单位|为?计|填[报写列])|单位 +([十百千万亿]+[吨元])`)
	labelWithBracket = regexp.MustCompile(`单位(?:[^\t(]*表)?\s*\(|单位\t[十百千万亿]`)
	// generalLabel matches the end of what may precede 单位 in a statement about the table. 产量单位 is about something else.
	generalLabel = regexp.MustCompile(`^$|[表均日]$|[计数额放有仓缴]量|[金配]额|数[据值]|表[中内]|货币`)
	// bindingStatement matches 以上电量均为万千瓦时 and "all values are in kWh".
	bindingStatement = regexp.MustCompile(`(?:(?:^|[:\s]|以上|上述|所有|本表|表[中内]|[上下]网)` +
		`(?:(?:电量|数[量据值]|排放量|配额量?|金额)?均[为是]|电量单位(?:均?为|:))` +
		`|(?:^|: *|\ball )(?:values|figures|amounts|readings) (?:are )?in ) *([^\d\s][^\t,;.。()]*)`)
	// A statement ends with its cell or sentence, or before the next label.
	statementEnd = regexp.MustCompile(`[\t\n。]|[ ,;]+[^ ,;:]+:`)
	unitList     = regexp.MustCompile(`[、;]|,\B|\B,| and |[和及]`)
	// 单位 also means an organisation, and "unit" a generating unit.
	organisationLabel = regexp.MustCompile(`填报|填表|填制|编制|制表|报送|申报|上报|报告|核查` +
		`|审核|主管|责任|建设|委托|业主|检测|监测|发文|所属|排放`)
	organisation = regexp.MustCompile(`公司|集团|中心|机组|[厂厅局院所部委处科站场章#]` +
		`|\b(?:co|ltd|plant|department|no)\b|^[_ ]*$`)
	longName    = regexp.MustCompile(`\p{Han}{4}|:`)
	measureWord = regexp.MustCompile(`[吨斤磅瓦]|千克|[百千万亿]元`)
	enclosed    = regexp.MustCompile(`[^()\t\n:]+`)
	// unitWord matches a multiple or a fraction of a usual unit in running text.
	unitWord = regexp.MustCompile(`(?:[十百千万亿兆]+|10\^-?\d|\b104|'000|\b(?:thousand|million` +
		`|billion)s?(?: of)?) *(?:co2e?q?|二氧化碳(?:当量)?)?` +
		`(?:公?吨|元|度|千克|公斤|[千兆]?瓦小?时|[千吉]?焦|标?准?立方米|标方|(?:t(?:co2e?q?` +
		`|on(?:ne)?s?)?|yuan|[km]wh|gj|n?m3)\b)` +
		`|千克|公斤|吉瓦时|太焦|\b(?:kg|[kmg]t)(?:co2e?q?)?\b|\b(?:[kg]wh|[kmt]j|(?:kilo|mega)(?:ton(?:ne)?|gram)s?)\b` +
		`|\b(?:kilo|giga)watt[- ]?hours?` +
		`|\bin (?:thousands|millions)$|\bin 10?,?000 ?t|[×*] ?(?:10?,?000\b|10\^\d)|[百千万亿]\p{Han}{1,2}吨`)
)

// maxStatementBytes bounds what is read after a label.
const maxStatementBytes = 256

// mentionsIn returns the units that a text mentions. A statement that cannot be understood is an unknown unit.
func mentionsIn(source string) (all []mention) {
	add := func(written string, labelled, inPassing bool) {
		m := mention{source: source, written: written, labelled: labelled, inPassing: inPassing}
		m.unit, m.known = parse.UnitOf(written)
		all = append(all, m)
	}
	var rest strings.Builder
	text := otherLabel.ReplaceAllString(parse.Simplify(source), "单位:$1$2\t")
	hasLabel := labelWithBracket.MatchString(text)
	for at := unitLabel.FindStringSubmatchIndex(text); at != nil; at = unitLabel.FindStringSubmatchIndex(text) {
		label, statement := text[at[2]:at[3]], text[at[1]:min(len(text), at[1]+maxStatementBytes)]
		if end := statementEnd.FindStringIndex(statement); end != nil {
			statement = statement[:end[0]]
		}
		units := statedUnits(label, statement)
		for _, written := range units {
			add(written, generalLabel.MatchString(label), false)
		}
		rest.WriteString(text[:at[3]] + "\t")
		if text = text[at[1]:]; len(units) > 0 {
			text = text[len(statement):]
		}
	}
	rest.WriteString(text)
	for _, part := range enclosed.FindAllString(rest.String(), -1) {
		part = strings.TrimSpace(part)
		if unit, known := parse.UnitOf(part); known && (len(part) > 1 || part == "%") && (!unit.Bare() || !startsWithDigit(part)) {
			add(part, hasLabel && unit.Multiplier() > 0, false) // as in 单位（万吨）
			continue
		}
		for _, at := range unitWord.FindAllStringIndex(part, -1) {
			if !amountBefore.MatchString(part[max(0, at[0]-16):at[0]]) {
				add(strings.TrimPrefix(part[at[0]:at[1]], "in "), false, true)
			}
		}
	}
	for _, parts := range bindingStatement.FindAllStringSubmatch(parse.Simplify(source), -1) {
		if unit, known := parse.UnitOf(parts[1]); known {
			all = append(all, mention{source: source, written: parts[1], unit: unit, known: true, binding: true})
		}
	}
	return all
}

// amountBefore matches the end of a number, other than a year or a table's, and the numerator of a price or a rate.
// A unit after it is no statement about the table.
var amountBefore = regexp.MustCompile(`(?:\d|(?:^|[^\d表件])\d{1,3} |\d{5} |00 |(?:[元克]|yuan|cny|rmb|[\d ]k?g)(?:/|每| per ))$`)

// statedUnits splits what follows a label such as 单位： into units. It returns none for the name of an organisation.
func statedUnits(label, statement string) (units []string) {
	parts := unitList.Split(statement, -1)
	if _, known := parse.UnitOf(parts[0]); !known { // perhaps a unit with a clause, as in 吨（保留整数）
		words := strings.FieldsFunc(parts[0], func(r rune) bool { return strings.ContainsRune("()/ ", r) })
		if _, known := parse.UnitOf(cmp.Or(words...)); known {
			parts = append(words, parts[1:]...)
		}
	}
	for i, part := range parts {
		part = strings.Trim(part, " ().")
		_, known := parse.UnitOf(part)
		_, province := parse.Province(part)
		switch measure := measureWord.MatchString(part); {
		case known, unitWord.MatchString(part) && !organisation.MatchString(part):
		case i > 0 && !measure, part == "" && len(parts) > 1:
			continue // a clause such as 保留两位小数
		case province, organisation.MatchString(statement), organisationLabel.MatchString(label), !measure && longName.MatchString(part):
			return units
		}
		units = append(units, part)
	}
	return units
}

// maxMentions bounds the different units that are compared with each amount.
const maxMentions = 64

func (t *Table) addMentions(source string, row int, mayApply bool) {
	find := mentionsIn
	if t.streamed {
		find = t.loggerMentions
	}
	for _, m := range find(source) {
		m.source, m.row, m.applies = source, row, mayApply && m.labelled && m.known && !m.unit.Bare()
		if !t.addMention(m) {
			return
		}
	}
}

func (t *Table) addMention(m mention) (ok bool) {
	same := func(o mention) bool {
		return o.unit == m.unit && o.applies == m.applies && o.labelled == m.labelled && o.binding == m.binding
	}
	switch {
	case slices.ContainsFunc(t.mentions, same):
	case len(t.mentions) < maxMentions:
		t.mentions = append(t.mentions, m)
	default:
		t.problem(m.row, "", "标题和备注中提到的单位过多，请删除这些文字",
			"the titles and remarks mention too many units: delete them")
		return false
	}
	return true
}
