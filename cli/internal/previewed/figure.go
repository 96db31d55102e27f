package previewed

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/amount"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

const (
	// The amounts of more than mostParties are added up.
	mostParties = 10
	mostLines   = 60
)

func figureLines(figures []preview.Figure) (lines []string) {
	for _, f := range summed(figures) {
		before, after := f.Values()
		name := strings.TrimPrefix(f.Party+": "+f.Label+" "+f.LabelChinese, ": ")
		lines = append(lines, fmt.Sprintf("  %s: %s -> %s", name, value(before), value(after)))
	}
	if more := len(lines) - mostLines; more > 1 {
		lines = append(lines[:mostLines],
			fmt.Sprintf(`  … and %d more: see --json with --dry-run or "inbox show" 另有%[1]d项`, more))
	}
	return lines
}

func value(v any) string {
	switch v := v.(type) {
	case nil:
		return "none"
	case string:
		return strconv.Quote(v)
	case tx.Tonnes:
		return amount.Tonnes(v)
	case tx.Fen:
		return amount.Yuan(v)
	}
	if name, ok := term.Lookup(v); ok {
		return name.EN + " " + name.ZH
	}
	return fmt.Sprint(v)
}

// summed puts a total in place of tonnes or money that many parties have under one label, as a table gives them.
func summed(figures []preview.Figure) []preview.Figure {
	byLabel := map[string][]preview.Figure{}
	for _, f := range figures {
		if f.Unit == "t" || f.Unit == "fen" {
			byLabel[f.Label] = append(byLabel[f.Label], f)
		}
	}
	var totals, rest []preview.Figure
	for _, f := range figures {
		switch group := byLabel[f.Label]; {
		case len(group) <= mostParties:
			rest = append(rest, f)
		case f == group[0]:
			totals = append(totals, total(group))
		}
	}
	return slices.Concat(totals, rest)
}

func total(group []preview.Figure) preview.Figure {
	var before, after int64
	for _, f := range group {
		b, _ := strconv.ParseInt(f.Before, 10, 64) // no value counts as 0
		a, _ := strconv.ParseInt(f.After, 10, 64)
		before, after = before+b, after+a
	}
	sum := group[0]
	sum.Party = fmt.Sprintf("%d accounts in all 合计", len(group))
	sum.Before, sum.After = fmt.Sprint(before), fmt.Sprint(after)
	return sum
}
