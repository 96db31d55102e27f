package series

import (
	"cmp"
	"slices"

	"carbonledger/internal/bilingual"
)

const (
	// maxYears is the longest crediting period.
	maxYears = 100
	// maxSlots bounds the timeline to 25 MB.
	maxSlots = 200_000_000
	// maxEdges bounds the line numbers that are kept for describing gaps.
	maxEdges = 10_000
)

var intervals = []int64{
	1, 2, 3, 4, 5, 6, 10, 12, 15, 20, 30,
	minute, 2 * minute, 3 * minute, 4 * minute, 5 * minute, 6 * minute, 10 * minute, 12 * minute, 15 * minute, 20 * minute, 30 * minute,
	hour, 2 * hour, 3 * hour, 4 * hour, 6 * hour, 8 * hour, 12 * hour, day,
}

// timeline divides a period into slots, one for each row that it needs, and records which have one.
type timeline struct {
	result             *Result
	start, step, slots int64
	// shift is how long after the start of its slot a row is stamped.
	shift int64
	// direction is 1 if the oldest row comes first, and -1 if the newest does.
	direction int64
	// seen has a bit for each slot.
	seen []uint64
	// lastLine is 0 until a row has been placed.
	lastSlot int64
	lastLine int
	// edges has the lines of slots that may be next to a gap.
	edges map[int64]int
	// stampedAtEnd is set by a row that would start when the period ends.
	stampedAtEnd bool
}

func newTimeline(r *Report, l *layout, sample []row, result *Result) (*timeline, error) {
	step, err := intervalOf(sample)
	if err != nil {
		return nil, err
	}
	t := &timeline{
		result: result, start: int64(r.From.Start()) / 1000, step: step, direction: directionOf(sample), edges: map[int64]int{},
	}
	if t.slots = (int64(r.Until.Start())/1000 + day - t.start) / step; t.slots > maxSlots {
		return nil, bilingual.Errorf("期间内的时段超过%d个，请按更长的间隔汇总",
			"the period has more than %d intervals: export longer ones", maxSlots)
	}
	if l.cumulative {
		t.slots++ // a register is read at both ends of the period
	} else if l.endStamps {
		t.shift = step
	}
	t.seen = make([]uint64, t.slots/64+1)
	return t, nil
}

// jitter is how far a logger's clock may be from the exact time.
func jitter(step int64) int64 { return min(step/10, minute) }

func abs(n int64) int64 { return max(n, -n) }

// intervalOf returns the most common distance between neighbouring times.
func intervalOf(sample []row) (int64, error) {
	var times []int64
	for _, r := range sample {
		times = append(times, r.at)
	}
	slices.Sort(times)
	if times = slices.Compact(times); len(times) == 1 {
		return day, nil
	}
	votes := map[int64]int{}
	for i, at := range times[1:] {
		distance := at - times[i]
		nearest := slices.MinFunc(intervals, func(a, b int64) int { return cmp.Compare(abs(a-distance), abs(b-distance)) })
		if abs(nearest-distance) <= 2*jitter(nearest) {
			votes[nearest]++
		}
	}
	if len(votes) == 0 {
		return 0, bilingual.Errorf("%s与%s的间隔不适用，请使用1秒至1天的固定间隔，如15分钟",
			"%s and %s are not a valid interval apart: use a constant one from 1 second to 1 day, such as 15 minutes",
			showTime(times[0]), showTime(times[1]))
	}
	return slices.MaxFunc(intervals, func(a, b int64) int { return votes[a] - votes[b] }), nil
}

func directionOf(sample []row) int64 {
	rising := 0
	for i, r := range sample[1:] {
		rising += cmp.Compare(r.at, sample[i].at)
	}
	if rising < 0 {
		return -1
	}
	return 1
}

func (t *timeline) has(slot int64) bool { return t.seen[slot/64]>>(slot%64)&1 != 0 }

// place returns the start of a row's slot, and whether the row counts.
func (t *timeline) place(r row) (start int64, ok bool) {
	offset := r.at - t.shift - t.start + jitter(t.step)
	slot := offset / t.step
	switch {
	case offset < 0 || slot >= t.slots:
		t.stampedAtEnd = t.stampedAtEnd || slot == t.slots && t.shift == 0
		t.result.add(outsidePeriod, r.line, func() bilingual.Text {
			return bilingual.New("%s的读数不在报告期内，未计入", "the reading of %s is outside the period, and is not counted", showTime(r.at))
		})
	case offset%t.step > 2*jitter(t.step):
		t.result.add(offInterval, r.line, func() bilingual.Text {
			return bilingual.New("%s不在自零点起每%s的时刻上，未计入",
				"%s is not a multiple of %s after midnight, and is not counted", showTime(r.at), t.result.IntervalText())
		})
	case t.has(slot):
		t.result.add(repeated, r.line, func() bilingual.Text {
			return bilingual.New("%s重复，只计入第一行", "%s is repeated; only its first row is counted", showTime(r.at))
		})
	default:
		t.mark(slot, r)
		return t.start + slot*t.step, true
	}
	return 0, false
}

func (t *timeline) mark(slot int64, r row) {
	t.seen[slot/64] |= 1 << (slot % 64)
	advance := (slot - t.lastSlot) * t.direction
	if t.lastLine != 0 && advance < 0 {
		t.result.add(outOfOrder, r.line, func() bilingual.Text {
			return bilingual.New("%s排在%s之后", "%s follows %s", showTime(r.at), t.stamp(t.lastSlot))
		})
	}
	if (t.lastLine == 0 || advance != 1) && len(t.edges) < maxEdges {
		t.edges[t.lastSlot], t.edges[slot] = t.lastLine, r.line
	}
	t.lastSlot, t.lastLine = slot, r.line
}

// stamp returns the time that the row of a slot has.
func (t *timeline) stamp(slot int64) string { return showTime(t.start + slot*t.step + t.shift) }

// findGaps runs after the last row, which may have filled one.
func (t *timeline) findGaps() {
	t.edges[t.lastSlot] = t.lastLine
	for first := int64(0); first < t.slots; first++ {
		if t.has(first) {
			continue
		}
		last := first
		for last+1 < t.slots && !t.has(last+1) {
			last++
		}
		t.result.add(gap, cmp.Or(t.edges[last+1], t.edges[first-1]), func() bilingual.Text {
			if first == last {
				return bilingual.New("缺少%s的读数", "the reading of %s is missing", t.stamp(first))
			}
			return bilingual.New("缺少%d个读数：%s至%s", "%d readings are missing, %s to %s", last-first+1, t.stamp(first), t.stamp(last))
		})
		first = last
	}
	if t.stampedAtEnd && !t.has(0) {
		t.result.note(bilingual.New("如所列时间是各时段的结束时刻，请将该列命名为“结束时间”。",
			"If each time is the end of its interval, name the column end_time."))
	}
	if t.result.Counts[repeated] > t.result.Rows/3 {
		t.result.note(bilingual.New("如各行属于不同的表计，请为每块表计单设一列。",
			"If the rows belong to several meters, give each meter its own column."))
	}
}
