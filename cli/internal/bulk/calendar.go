package bulk

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/table"
	"carbonledger/internal/bilingual"
	"carbonledger/internal/textfile"
	"carbonledger/tx"
)

// Calendar describes a holiday file: days or ranges, each off or worked. Holidays reads it, in place of Plan.
var Calendar = &Kind{
	Flags: []string{"year"},
	Columns: []table.Column{
		{Name: "date", Aliases: []string{"日期", "开始日期", "day", "from", "start"}, Required: true},
		{Name: "until", Aliases: []string{"结束日期", "to", "end"}},
		{Name: "type", Aliases: []string{"类型", "安排", "kind"}},
		{Name: "off", Aliases: []string{"是否放假", "是否休息", "is off day"}},
	},
	Ignore: []string{"name", "holiday", "weekday", "名称", "节日", "节假日", "节日名称", "星期"},
}

func dayOff(s string) (bool, error) {
	switch parse.Key(s) {
	case "off", "closed", "holiday", "休", "放假", "休息", "休市", "节假日", "放假调休":
		return true, nil
	case "work", "working", "workday", "班", "上班", "补班", "调休上班", "工作日":
		return false, nil
	}
	return false, bilingual.Errorf("%s未说明是否上班，请填写“休”或“班”",
		"%s does not say whether people work: use off, work, 休 or 班", parse.Quote(s))
}

// Holidays reads a year's closed weekdays and working weekends from a table, or from a plain list of days off.
func Holidays(path string, content []byte, schema table.Schema, year tx.Year) (c tx.SetCalendar, notes []bilingual.Text, err error) {
	schema.Columns, schema.Ignore = Calendar.Columns, slices.Concat(schema.Ignore, Calendar.Ignore)
	if len(content) <= table.MaxCellBytes {
		list := string(textfile.DecodeIfText(content))
		if c.Closed, err = parse.Days(list); err == nil {
			return c, nil, checkPairs(path, list)
		}
	}
	t, err := table.Parse(path, content, schema)
	if err != nil {
		return c, nil, err
	}
	off := map[tx.Day]bool{}
	for _, row := range t.Rows {
		before := t.Problems.Count
		span := table.Value(row, "date", func(s string) (span [2]tx.Day, err error) {
			if row.Has("until") {
				s += ".." + row.Cell("until")
			}
			span[0], span[1], err = parse.DayRange(s)
			return span, err
		})
		isOff := rowIsOff(t, row)
		checkRemarks(t, row, span)
		for d := span[0]; d != 0 && d <= span[1] && t.Problems.Count == before; d = d.Next() {
			switch other, listed := off[d]; {
			case listed && other != isOff:
				row.Reject("date", "%s同时被列为休息日和工作日", "%s is listed both as a day off and as a working day", d)
			case d.Year() != year && parse.Weekend(d) != isOff:
				row.Reject("date", "%s不在%d年，请列入%d年的日历",
					"%s is not in %d: put it into the calendar of %d", d, year, d.Year())
			}
			off[d] = isOff
		}
	}
	for _, d := range slices.Sorted(maps.Keys(off)) {
		if off[d] {
			c.Closed = append(c.Closed, d)
		} else if parse.Weekend(d) {
			c.Working = append(c.Working, d)
		}
	}
	if len(t.Rows) == 0 {
		return c, nil, bilingual.Errorf("%s没有数据行", "%s has no rows", path)
	}
	return c, t.Notes, t.Err()
}

// longestHoliday is the number of days within which two dates can be the ends of one holiday.
const longestHoliday = 16

// checkPairs refuses a line of a plain list that may give holidays by their first and last days, if the list lacks a
// weekday between them.
func checkPairs(path, list string) error {
	closed, _ := parse.Days(list)
	for i, line := range strings.Split(list, "\n") {
		days, gaps := parse.List(line), 0
		for pair := range slices.Chunk(days, 2) {
			first, last, err := parse.DayRange(strings.Join(pair, ".."))
			var between []tx.Day
			for d := first; err == nil && d < last; d = d.Next() {
				between = append(between, d)
			}
			open := func(d tx.Day) bool { return !parse.Weekend(d) && !slices.Contains(closed, d) }
			if len(between) < longestHoliday && slices.ContainsFunc(between, open) {
				gaps++
			}
			if gaps > 1 || gaps == 1 && len(days) == 2 { // in a long line, one gap may lie between two holidays
				return bilingual.Errorf("%s第%d行：%s和%s可能是假期的首尾两天，请写成%[3]s..%[4]s，或每行只写一天",
					"%s, line %d: %s and %s may be the first and last day of a holiday: write %[3]s..%[4]s, or one day on each line",
					path, i+1, first, last)
			}
		}
	}
	return nil
}

var (
	workWords   = regexp.MustCompile(`[补補上]班|^班$|\(班\)|工作日|\bwork(?:ing|day|days)?\b|make-?up`)
	noWorkWords = regexp.MustCompile(`(?:不|不用|不需要?|无|无需|非)(?:[补上]班|工作日)|\b(?:no|not|non)[- ]work\w*`)
)

// checkRemarks refuses a row that counts as a day off only by default, while its name or remark speaks of work.
func checkRemarks(t *table.Table, row table.Row, span [2]tx.Day) {
	if t.Has("type") || t.Has("off") {
		return
	}
	for _, text := range row.Unread() {
		swapped := span[0] != 0 && span[0] == span[1] && parse.Weekend(span[0]) &&
			strings.Contains(text, "调休") && !strings.Contains(text, "假")
		if swapped || workWords.MatchString(noWorkWords.ReplaceAllString(parse.Simplify(text), "")) {
			row.Reject("", "%s提到上班，但没有“类型”列时各行均按放假处理，请增加该列并填写“休”或“班”",
				"%s mentions a working day, but without the column type every day is off: add it, with off or work", parse.Quote(text))
		}
	}
}

func rowIsOff(t *table.Table, row table.Row) bool {
	switch {
	case row.Has("type"):
		return table.Value(row, "type", dayOff)
	case row.Has("off"):
		return row.Bool("off")
	case t.Has("type") || t.Has("off"):
		row.Reject("", "该行未说明是否上班", "the row does not say whether people work")
	}
	return true
}
