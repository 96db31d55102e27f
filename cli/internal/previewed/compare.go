package previewed

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"carbonledger/node/api/preview"
)

// SameEffect reports whether two previews of a transaction have one verdict, add the same to balances, and have the
// same values of other figures. If orders are involved, only the totals of balances count: trading moves their parts at
// any moment, and must not hold up an order or its withdrawal.
func SameEffect(a, b *preview.PreviewResponse) bool {
	parts := !slices.ContainsFunc(slices.Concat(a.Changes, b.Changes), isOrder)
	return a.Verdict == b.Verdict && maps.Equal(effect(a, parts), effect(b, parts))
}

func isOrder(f preview.Figure) bool { return f.Kind == "order" }

func isTotal(f preview.Figure) bool { return f.Name == "held" || f.Name == "balance" }

// MovesAssets reports whether units or money enter or leave an account.
func MovesAssets(p *preview.PreviewResponse) bool {
	return slices.ContainsFunc(p.GetChanges(), isTotal)
}

func effect(p *preview.PreviewResponse, parts bool) map[preview.Figure]bool {
	all := map[preview.Figure]bool{}
	for _, f := range p.Changes {
		switch {
		case isOrder(f), f.Unit == "instant":
		case preview.IsBasis(f):
			all[f] = true
		case parts, isTotal(f):
			before, _ := strconv.ParseInt(f.Before, 10, 64) // no value counts as 0
			after, _ := strconv.ParseInt(f.After, 10, 64)
			f.Before, f.After = "", strconv.FormatInt(after-before, 10)
			all[f] = true
		}
	}
	return all
}

// isBasis reports whether the transactions replace a figure or compute from it.
func (a *Answer) isBasis(f preview.Figure) bool { return a.FromBalances || preview.IsBasis(f) }

// IsOutdated reports whether Since has a warning.
func (a *Answer) IsOutdated() bool { return slices.ContainsFunc(a.Outdated, a.isBasis) }

// Holds reports whether a person who has agreed to this preview would see nothing new in a later one.
func (a *Answer) Holds(later *Answer) bool {
	isNew := func(f preview.Figure) bool { return preview.IsBasis(f) && !slices.Contains(a.Outdated, f) }
	return later.Booked || SameEffect(&a.PreviewResponse, &later.PreviewResponse) &&
		!slices.ContainsFunc(later.Outdated, isNew)
}

// Conflicts warns of figures that separate requests set to different values. Each was previewed without the others.
func Conflicts(answers []*Answer) (lines []string) {
	var conflicting []preview.Figure
	last := map[preview.Figure]preview.Figure{}
	for i, a := range answers {
		// A request that changes nothing today may restore a value that an earlier one changes.
		noResult := a.Verdict != preview.Accepted || len(a.Changes) == 0 && len(last) > 0
		if len(answers) > 1 && !a.Booked && noResult {
			lines = append(lines, fmt.Sprintf("carbonledger: note: request %d has no result on its own, so it was not "+
				"checked whether it undoes another. 第%[1]d项无法单独预览，未核对其是否覆盖其他请求。", i+1))
		}
		for _, f := range a.Changes {
			if a.Booked || isOrder(f) || !preview.IsBasis(f) {
				continue
			}
			name := f
			name.Before, name.After = "", ""
			if earlier, found := last[name]; found && earlier.After != f.After {
				conflicting = append(conflicting, earlier, f)
			}
			last[name] = f
		}
	}
	if conflicting == nil {
		return lines
	}
	const warning = "carbonledger: warning: several of these requests change the same figure, so a later one may undo " +
		"an earlier one. 多个请求变更同一数值，靠后的可能覆盖靠前的。"
	return slices.Concat(lines, []string{warning}, figureLines(slices.Compact(conflicting)))
}
