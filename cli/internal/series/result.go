package series

import (
	"slices"
	"strings"
	"time"

	"carbonledger/internal/bilingual"
	"carbonledger/tx"
)

// The kinds of problems. Programs rely on these names.
const (
	unreadable    = "UNREADABLE"
	inflated      = "INFLATED"
	understated   = "UNDERSTATED"
	noColumn      = "NO_COLUMN"
	unreadColumn  = "UNREAD_COLUMN"
	aboveCapacity = "ABOVE_CAPACITY"
	gap           = "GAP"
	repeated      = "REPEATED"
	negative      = "NEGATIVE"
	badValue      = "BAD_VALUE"
	badRow        = "BAD_ROW"
	wrongTotal    = "WRONG_TOTAL"
	offInterval   = "OFF_INTERVAL"
	outsidePeriod = "OUTSIDE_PERIOD"
	outOfOrder    = "OUT_OF_ORDER"
)

// kinds is the order in which problems are shown.
var kinds = []string{
	unreadable, inflated, understated, noColumn, unreadColumn, aboveCapacity, gap, repeated, negative, badValue, badRow,
	wrongTotal, offInterval, outsidePeriod, outOfOrder,
}

// maxListed bounds the problems of one kind that a result describes.
const maxListed = 10

// Result is what a check found.
type Result struct {
	// Rows counts the rows with a valid time.
	Rows     int
	Interval time.Duration
	Sums     []Sum
	// Unchecked names the report's inputs that the series neither confirms nor contradicts.
	Unchecked []string
	// Problems has the first of each kind, and Counts the number of all. The series passes if they are empty.
	Problems []Problem
	Counts   map[string]int
	// Notes say what was not read or not checked.
	Notes []bilingual.Text
}

// Sum compares one input of one year. The numbers are decimals, and empty if they are unknown.
type Sum struct {
	Year                      tx.Year
	Input, Unit               string
	Filed, Series, Difference string
	Verdict                   bilingual.Text

	// differs covers both directions, because an understated input such as imported power also raises the tonnes.
	differs bool
}

func (s *Sum) mismatch() bilingual.Text {
	return bilingual.New("%s（%d年）填报为%s %s，而序列合计为%s",
		"%s of %d is filed as %s %s, but the series adds up to %s", s.Input, s.Year, s.Filed, s.Unit, s.Series)
}

// Problem is a fault of the series, or a value that it does not support.
type Problem struct {
	Kind string
	// Line is 0 if the problem has no place in the file. A gap has the line of a row next to it.
	Line int
	Text bilingual.Text
}

// add counts a problem. It calls describe only for one that is listed, because a file can have millions.
func (r *Result) add(kind string, line int, describe func() bilingual.Text) {
	if r.Counts == nil {
		r.Counts = map[string]int{}
	}
	if r.Counts[kind]++; r.Counts[kind] <= maxListed {
		r.Problems = append(r.Problems, Problem{kind, line, describe()})
	}
}

func (r *Result) note(text bilingual.Text) {
	if !slices.Contains(r.Notes, text) {
		r.Notes = append(r.Notes, text)
	}
}

// Passed reports whether there is no problem.
func (r *Result) Passed() bool { return len(r.Problems) == 0 }

// Confirms reports whether the series passed, and every sum of the report was compared with it.
func (r *Result) Confirms() bool {
	return r.Passed() && len(r.Sums) > 0 && !slices.ContainsFunc(r.Sums, func(s Sum) bool { return s.Difference == "" })
}

// Summary is the result in a few words.
func (r *Result) Summary() bilingual.Text {
	count := 0
	for _, n := range r.Counts {
		count += n
	}
	switch {
	case count == 1:
		return bilingual.New("监测数据序列有1个问题", "the sensor series has 1 problem")
	case count > 1:
		return bilingual.New("监测数据序列有%d个问题", "the sensor series has %d problems", count)
	case !slices.ContainsFunc(r.Sums, func(s Sum) bool { return s.Difference != "" }):
		return bilingual.New("监测数据序列完整，但未核对任何合计", "the sensor series is complete, but no sum was compared")
	case !r.Confirms():
		return bilingual.New("监测数据序列仅印证了报告的部分合计，其余未核对",
			"the sensor series confirms only some of the report's sums, and the others were not checked")
	}
	return bilingual.New("监测数据序列完整，其合计与报告一致", "the sensor series is complete, and its sums match the report")
}

// Details describes the listed problems, counts the others, and says what was not checked.
func (r *Result) Details() []bilingual.Text { return r.describe(maxListed) }

// Brief is Details with fewer examples, for a signer.
func (r *Result) Brief() []bilingual.Text { return r.describe(2) }

func (r *Result) describe(most int) (lines []bilingual.Text) {
	for _, kind := range kinds {
		listed := slices.DeleteFunc(slices.Clone(r.Problems), func(p Problem) bool { return p.Kind != kind })
		for _, p := range listed[:min(most, len(listed))] {
			if p.Line != 0 {
				p.Text = bilingual.New("第%d行：%s", "line %d: %s", p.Line, p.Text)
			}
			lines = append(lines, bilingual.New("%s：%s", "%s: %s", kind, p.Text))
		}
		if more := r.Counts[kind] - most; more > 0 {
			lines = append(lines, bilingual.New("%s：另有%d处", "%s: %d more", kind, more))
		}
	}
	if len(r.Unchecked) > 0 {
		lines = append(lines, bilingual.New("未核对：%s", "Not checked: %s", enumerate(r.Unchecked)))
	}
	return append(lines, r.Notes...)
}

// enumerate joins the first of some names.
func enumerate(names []string) bilingual.Text {
	const most = 20
	if len(names) > most {
		names = append(names[:most:most], "…")
	}
	return bilingual.Pair(strings.Join(names, "、"), strings.Join(names, ", "))
}

// IntervalText is the interval with its unit.
func (r *Result) IntervalText() bilingual.Text {
	switch {
	case r.Interval >= time.Hour:
		return bilingual.New("%d小时", "%d h", r.Interval/time.Hour)
	case r.Interval >= time.Minute:
		return bilingual.New("%d分钟", "%d min", r.Interval/time.Minute)
	}
	return bilingual.New("%d秒", "%d s", r.Interval/time.Second)
}
