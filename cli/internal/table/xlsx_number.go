package table

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/xuri/excelize/v2"
)

// numberFormat is what a cell's format says about the meaning of its number.
type numberFormat struct {
	date bool
	// suffix is "%", or a multiplier such as 万 that the format shows after the unscaled number.
	suffix string
}

// builtInFormat knows the formats of ECMA-376 part 1, 18.8.30, including the Chinese date formats.
func builtInFormat(id string) numberFormat {
	switch n, _ := strconv.Atoi(id); {
	case n == 9 || n == 10:
		return numberFormat{suffix: "%"}
	case n >= 14 && n <= 22, n >= 27 && n <= 36, n >= 45 && n <= 47, n >= 50 && n <= 58:
		return numberFormat{date: true}
	}
	return numberFormat{}
}

var (
	formatLiterals   = regexp.MustCompile(`"[^"]*"|\[[^\]]*\]|[\\_*!].`)
	formatMultiplier = regexp.MustCompile(`百万|[千万亿]`)
	// formatScaled matches formats that divide the number for display, such as 0!.0,"万".
	formatScaled = regexp.MustCompile(`[!\\]\.|"\."|[0#],+(?:[^0#,]|$)`)
)

func customFormat(code string) numberFormat {
	switch bare := strings.ToLower(formatLiterals.ReplaceAllString(code, "")); {
	case strings.ContainsAny(bare, "ymd"):
		return numberFormat{date: true}
	case strings.Contains(bare, "%"):
		return numberFormat{suffix: "%"}
	case formatScaled.MatchString(code):
		return numberFormat{}
	}
	return numberFormat{suffix: formatMultiplier.FindString(code)}
}

// show returns a stored number with the 15 significant digits that a spreadsheet keeps. A larger number has lost
// digits, and stays in scientific notation so that the parsers refuse it.
func (f numberFormat) show(stored string, date1904 bool) string {
	n, err := strconv.ParseFloat(stored, 64)
	switch {
	case err != nil:
		return stored
	case !(math.Abs(n) < 1e15):
		return strconv.FormatFloat(n, 'E', -1, 64)
	case f.date && n >= 1 && n < 3e6:
		if t, err := excelize.ExcelDateToTime(n, date1904); err == nil {
			return strings.TrimSuffix(t.Format(time.DateTime), " 00:00:00")
		}
	case f.suffix == "%":
		n *= 100
	}
	n, _ = strconv.ParseFloat(strconv.FormatFloat(n, 'e', 14, 64), 64)
	return strconv.FormatFloat(n, 'f', -1, 64) + f.suffix
}
