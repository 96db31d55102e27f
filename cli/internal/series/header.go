package series

import (
	"cmp"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
)

// layout is what the header says about the rows.
type layout struct {
	stream *table.Stream
	// timeAt is the index of the time, and dateAt that of a separate date or -1.
	timeAt, dateAt int
	// zone is the offset in seconds of times that state none.
	zone int64
	// endStamps is set if a time is the end of its interval.
	endStamps bool
	// cumulative is set if the values are meter registers, whose differences count.
	cumulative bool
	columns    []*column
	ignored    []string
}

// column has the readings of one meter.
type column struct {
	input
	index        int
	title, meter string
	// cellUnit is the unit of the cells, and factor converts a scaled cell to the unit of the input.
	cellUnit string
	factor   *big.Rat
	// hourly is set for a power or a flow.
	hourly, cumulative bool
	// multiplier is the part of factor that the header states as such. It may be nil.
	multiplier *big.Rat
	// sum adds up all rows for the total rows, also those that are not counted. It is nil if they cannot be added.
	sum *big.Int
	// share multiplies the readings, as a concentration does a flow of gas. It may be nil.
	share *column
}

var (
	startNames = strings.Fields("starttime start 开始时间 起始时间 time timestamp datetime " +
		"时间 时刻 日期时间 数据时间 采集时间")
	endNames  = strings.Fields("endtime end 结束时间 截止时间")
	dateNames = strings.Fields("date day 日期 数据日期")
	timeNames = slices.Concat(startNames, endNames, dateNames)
	aliases   = map[string]string{
		"上网电量": "exported_mwh", "上网功率": "exported_mwh", "下网电量": "imported_mwh", "下网功率": "imported_mwh",
	}

	titleSyntax = regexp.MustCompile(`^((?:\w+\(\d+\)\.)?[^#(/]+)(?:#([^(]*))?(?:\((.*)\)|/(.*))?$`)
	nameForm    = strings.NewReplacer(" ", "_", "-", "_", "(", "[", ")", "]")
	multiplier  = regexp.MustCompile(`^(?:x|×|\*|倍率)[ :]*([1-9]\d{0,11}(?:\.\d{1,6})?)$`)
)

// splitTitle reads NAME #METER (QUALIFIER, ...), of which only the name is required.
func splitTitle(title string) (name, meter string, qualifiers []string) {
	parts := titleSyntax.FindStringSubmatch(strings.Join(strings.Fields(parse.Simplify(title)), " "))
	if parts == nil {
		return "", "", nil
	}
	for q := range strings.FieldsFuncSeq(parts[3]+parts[4], func(r rune) bool { return strings.ContainsRune(",;、()", r) }) {
		if q = strings.TrimSpace(q); q != "" {
			qualifiers = append(qualifiers, q)
		}
	}
	return nameForm.Replace(strings.TrimSpace(parts[1])), strings.TrimSpace(parts[2]), qualifiers
}

func indexOf(header, names []string) int {
	return slices.IndexFunc(header, func(title string) bool {
		name, _, _ := splitTitle(title)
		return slices.Contains(names, table.HeaderKey(name))
	})
}

// recognize is the table.Recognizer of a series.
func (r *Report) recognize(title string) (*table.Column, string) {
	switch c, _ := r.readColumn(0, title); { // readHeader reports the error
	case c != nil && len(parse.Alternatives(c.unit)) > 1:
		return &table.Column{Name: c.name, Kind: table.Measure, SumUnit: c.unit}, c.cellUnit
	case c != nil:
		return &table.Column{Name: c.name, Kind: table.Reading, SumUnit: c.unit}, c.cellUnit
	case indexOf([]string{title}, timeNames) == 0:
		return &table.Column{Name: title}, ""
	}
	return nil, ""
}

func (r *Report) readHeader(stream *table.Stream) (*layout, error) {
	l := &layout{stream: stream}
	if indexOf(l.stream.Header, timeNames) < 0 {
		return nil, bilingual.Errorf("开头各行中没有表头，请以如time,exported_mwh的一行开头",
			"the first lines have no header with a time column: start with a line such as time,exported_mwh")
	}
	if err := l.findTime(); err != nil {
		return nil, err
	}
	for i, title := range l.stream.Header {
		c, err := r.readColumn(i, title)
		if c != nil && err == nil {
			err = c.applyUnit(title, stream.Unit(i))
		}
		switch {
		case err != nil:
			return nil, bilingual.Errorf("%s列：%w", "column %s: %w", parse.Quote(title), err)
		case c != nil:
			l.columns = append(l.columns, c)
			if !c.hourly && !c.cumulative && !c.isShare() {
				c.sum = new(big.Int)
				stream.CheckTotalsOf(i, c, c.multiplier)
			}
		case i != l.timeAt && i != l.dateAt && title != "":
			l.ignored = append(l.ignored, parse.Quote(title))
		}
	}
	var sums []string
	for _, in := range r.inputs() {
		if in.additive() {
			sums = append(sums, in.name)
		}
	}
	if len(l.columns) == 0 && len(sums) > 0 {
		return nil, bilingual.Errorf("表头中没有方法学的参数，请使用以下列名：%s",
			"the header names no input of the methodology: use %s", enumerate(sums))
	}
	return l, l.relateColumns()
}

func (l *layout) findTime() error {
	l.timeAt, l.dateAt, l.zone = indexOf(l.stream.Header, startNames), indexOf(l.stream.Header, dateNames), beijing
	if end := indexOf(l.stream.Header, endNames); l.timeAt < 0 && end >= 0 {
		l.timeAt, l.endStamps = end, true
	} else if l.timeAt < 0 {
		l.timeAt, l.dateAt = l.dateAt, -1
	}
	_, _, qualifiers := splitTitle(l.stream.Header[l.timeAt])
	for _, q := range qualifiers {
		var ok bool
		if l.zone, ok = readZone(q); !ok {
			return bilingual.Errorf("表头中的%s不是时区，请写作UTC或UTC+8",
				"%s in the header is not a time zone: use a form such as UTC or UTC+8", parse.Quote(q))
		}
	}
	return nil
}

// readColumn returns nil for a column that belongs to no sum.
func (r *Report) readColumn(index int, title string) (*column, error) {
	name, meter, qualifiers := splitTitle(title)
	in, ok := r.input(name)
	if !ok || !in.additive() {
		return nil, nil
	}
	c := &column{input: in, index: index, title: parse.Quote(title), meter: meter, factor: new(big.Rat).Inv(scale)}
	for _, q := range qualifiers {
		switch times, unit := multiplier.FindStringSubmatch(q), table.UnitIn("("+q+")"); {
		case q == "cumulative" || q == "累计" || q == "示值":
			c.cumulative = true
		case times != nil:
			n, _ := new(big.Rat).SetString(times[1])
			c.factor.Mul(c.factor, n)
			c.multiplier = new(big.Rat).Mul(c.factor, scale)
		case unit == "":
		case c.cellUnit == "":
			c.cellUnit = unit
		default:
			return c, bilingual.Errorf("括号内只能有一个单位、“累计”和如x2000的倍率",
				`the brackets may hold one unit, "cumulative" and a multiplier such as x2000`)
		}
	}
	return c, nil
}

func (c *column) isShare() bool { return c.cellUnit == "%" }

func (c *column) applyUnit(title, stated string) error {
	from, to := cmp.Or(c.cellUnit, stated), c.unit
	c.cellUnit = cmp.Or(from, to)
	name, _, _ := splitTitle(title)
	if needsUnit := aliases[table.HeaderKey(name)] != ""; from == "" && needsUnit {
		return bilingual.Errorf("请在括号内注明单位，如（kWh）", "state its unit in brackets, such as (kWh)")
	} else if from == "" {
		return nil
	}
	if c.isShare() {
		to = "1"
	} else if megawatts, err := parse.Quantity("1", "MW", -1, from); err == nil && strings.ContainsAny(from, "W瓦") {
		c.factor.Mul(c.factor, megawatts)
		from, c.hourly = "MWh", true
	} else {
		from, c.hourly = strings.CutSuffix(strings.Replace(from, "/小时", "/h", 1), "/h")
	}
	factor, err := parse.Quantity("1", to, -1, from)
	if err != nil {
		return bilingual.Errorf("%s无法换算为%s，请更正单位", "%s does not convert to %s: correct the unit", parse.Quote(c.cellUnit), to)
	}
	c.factor.Mul(c.factor, factor)
	return nil
}

// relateColumns refuses columns that contradict each other, and attaches each share to its meter.
func (l *layout) relateColumns() error {
	l.cumulative = slices.ContainsFunc(l.columns, func(c *column) bool { return c.cumulative })
	for i, c := range l.columns {
		sibling := func(share bool) int {
			return slices.IndexFunc(l.columns, func(o *column) bool {
				return o.name == c.name && o.meter == c.meter && o.isShare() == share
			})
		}
		switch {
		case sibling(c.isShare()) != i:
			return bilingual.Errorf("%s列重复；多块表计请编号，如“%s #2”",
				`column %s is repeated: number several meters, as in "%s #2"`, c.title, c.name)
		case l.cumulative && (!c.cumulative || c.hourly || c.isShare()):
			return bilingual.Errorf("%s列不是累计量；各列须都是或都不是累计量",
				"column %s is not a cumulative amount: make all columns cumulative, or none", c.title)
		case c.isShare() && sibling(false) < 0:
			return bilingual.Errorf("%s列是浓度，请增加同名的流量列",
				"column %s is a concentration: add a column of the same name with the flow", c.title)
		case c.isShare():
			flow := l.columns[sibling(false)]
			flow.share = c
			flow.factor.Mul(flow.factor, c.factor)
		}
	}
	l.columns = slices.DeleteFunc(l.columns, (*column).isShare)
	return nil
}
