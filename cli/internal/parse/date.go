package parse

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

var (
	// A spreadsheet or database often adds midnight to a date. A Chinese input method types 、 for a slash.
	yearFirst = regexp.MustCompile(`^(\d{4}) *[-/、.年] *(\d{1,2}) *[-/、.月] *(\d{1,2}) *[日号]?(?:[ T]+0?0:00(?::00(?:\.0+)?)?)?$`)
	compact   = regexp.MustCompile(`^(\d{4})(\d\d)(\d\d)$`)
	yearLast  = regexp.MustCompile(`^\d{1,2}[-/.]\d{1,2}[-/.]\d{1,4}\b`)
	rangeMark = regexp.MustCompile(`\s*(\.\.|~|〜|至|到|—+|–)\s*`)
)

// Day reads a date with the year first, such as 2025-01-06, 2025/1/6, 2025.1.6, 20250106 or 2025年1月6日.
func Day(s string) (tx.Day, error) {
	text := Fold(s)
	if day, err := tx.ParseDay(text); err == nil {
		return day, nil
	}
	parts := yearFirst.FindStringSubmatch(text)
	if parts == nil {
		parts = compact.FindStringSubmatch(text)
	}
	cause := bilingual.New("请先写年份，如2024-01-02", "write the year first, as in 2024-01-02")
	switch {
	case parts != nil:
		day, err := tx.ParseDay(fmt.Sprintf("%s-%02s-%02s", parts[1], parts[2], parts[3]))
		if err == nil {
			return day, nil
		}
		cause = bilingual.New("日历中没有这一天，请按2024-01-02的格式填写",
			"the calendar has no such date; use the form 2024-01-02")
	case yearLast.MatchString(text):
		cause = bilingual.New("年月日的顺序不明确，%s", "the order of day, month and year is ambiguous; %s", cause)
	case len(text) == 5 && allDigits(text):
		cause = bilingual.New("这像是表格软件的日期序号，请将单元格设为日期格式",
			"it looks like a spreadsheet's day number; format the cell as a date such as 2024-01-02")
	case strings.Contains(text, ":"):
		cause = bilingual.New("请去掉时刻，如2024-01-02", "leave out the time of day, as in 2024-01-02")
	}
	return 0, bilingual.Errorf("%s不是有效日期：%s", "%s is not a day: %s", Quote(s), cause)
}

// Year reads four digits, which 年 or 年度 may follow.
func Year(s string) (tx.Year, error) {
	text := strings.TrimSpace(strings.TrimSuffix(strings.TrimSuffix(Fold(s), "年度"), "年"))
	text = strings.TrimSuffix(strings.TrimSuffix(text, ".00"), ".0")
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil || len(text) != 4 || n == 0 {
		return 0, bilingual.Errorf("%s不是有效年份，请填写四位数字",
			"%s is not a valid year: use four digits", Quote(s))
	}
	return tx.Year(n), nil
}

var (
	monthOfYear   = regexp.MustCompile(`^(\d{4})(?:[-/年](\d{1,2})|\.?(\d\d)|\.([2-9])|年(\p{Han}+))$`)
	chineseMonths = strings.Fields("一 二 三 四 五 六 七 八 九 十 十一 十二")
)

// Month reads a month such as 3, 3月, 三月, Mar, 2025-03 or 2025年3月. The year is 0 if there is none. The first day of
// a month stands for the month, because a spreadsheet turns 2025-03 into it. 2025.1 is refused: it may have been 2025.10.
func Month(s string) (year tx.Year, month int, err error) {
	text := strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(Key(s), "month"), "月份"), "月")
	if day, err := Day(s); err == nil {
		text = strings.TrimSuffix(day.String(), "-01")
	}
	if parts := monthOfYear.FindStringSubmatch(text); parts != nil {
		year, err = Year(parts[1])
		text = strings.Join(parts[2:], "")
	}
	text = strings.TrimSuffix(text, ".0") // as programs export whole numbers
	for m := 1; m <= 12 && err == nil; m++ {
		name := strings.ToLower(time.Month(m).String())
		if strings.TrimPrefix(text, "0") == strconv.Itoa(m) || text == chineseMonths[m-1] || text == name || text == name[:3] {
			return year, m, nil
		}
	}
	return 0, 0, bilingual.Errorf("%s不是有效月份，请填写1至12，或如2025-03",
		"%s is not a month: use 1 to 12, or a form such as 2025-03", Quote(s))
}

// Days reads a List of days, sorted and without repeats. A range such as FIRST..LAST or FIRST至LAST stands for its
// Mondays to Fridays.
func Days(s string) ([]tx.Day, error) {
	var days []tx.Day
	parts := List(rangeMark.ReplaceAllString(Fold(s), ".."))
	if len(parts) == 0 {
		return nil, bilingual.Errorf("%s中没有日期，请按2025-01-01,2025-01-28..2025-02-04的格式填写",
			"%s has no days: use a form such as 2025-01-01,2025-01-28..2025-02-04", Quote(s))
	}
	for _, part := range parts {
		first, last, err := DayRange(part)
		if err != nil {
			return nil, err
		}
		for d := first; ; d = d.Next() {
			if !strings.Contains(part, "..") || !Weekend(d) {
				days = append(days, d)
			}
			if d == last {
				break
			}
		}
	}
	slices.Sort(days)
	return slices.Compact(days), nil
}

// DayRange reads one day, or a range that ends in the same year or the next.
func DayRange(s string) (first, last tx.Day, err error) {
	ends := rangeMark.Split(Fold(s), 2)
	if first, err = Day(ends[0]); err != nil {
		return 0, 0, err
	}
	if last, err = Day(ends[len(ends)-1]); err != nil {
		return 0, 0, err
	}
	if last < first || last.Year() > first.Year()+1 {
		return 0, 0, bilingual.Errorf("%s不是有效的日期范围，请按2025-01-28..2025-02-04的格式填写",
			"%s is not a valid range of days: use a form such as 2025-01-28..2025-02-04", Quote(s))
	}
	return first, last, nil
}

// Weekend reports whether a day is a Saturday or a Sunday.
func Weekend(d tx.Day) bool { return d.Weekday() == time.Saturday || d.Weekday() == time.Sunday }
