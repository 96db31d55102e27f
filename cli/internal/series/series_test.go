package series

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"carbonledger/cli/internal/ccervalues"
	"carbonledger/internal/longtest"
	"carbonledger/internal/methodfile"
	"carbonledger/state/methodology"
	"carbonledger/tx"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

const wind = "CCER-01-002"

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newYear is a report on the last day of 2023 and the first of 2024, with values as NAME=IN2023/IN2024.
func newYear(t testing.TB, code, values string) *Report {
	terms, err := methodfile.Bundled().Find(code)
	must(t, err)
	r := &Report{From: 2023_12_31, Until: 2024_01_01, terms: terms,
		facts: []tx.MonitoredValue{{Name: "capacity_mw", Value: "10"}, {Name: "capacity_m3_per_hour", Value: "1000"}}}
	reader := ccervalues.NewReader(terms)
	for field := range strings.FieldsSeq(values) {
		name, numbers, _ := strings.Cut(field, "=")
		for i, number := range strings.Split(numbers, "/") {
			must(t, reader.Add(tx.Year(2023+i), name, number))
		}
	}
	r.Propose(reader.Years())
	return r
}

// halfDays is a file for newYear.
func halfDays(columns string, cells ...string) string {
	text := "time," + columns + "\n"
	for i, row := range cells {
		text += time.Date(2023, 12, 31, 12*i, 0, 0, 0, time.UTC).Format("2006-01-02 15:04,") + row + "\n"
	}
	return text
}

var plain = halfDays("exported_mwh", "12", "24", "36", "48")

const plainSums = "exported_mwh=36/84"

func edited(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(plain) }

// expect requires texts that are separated by "|".
func expect(t testing.TB, r *Report, file, wanted string) *Result {
	t.Helper()
	result, err := r.Check(strings.NewReader(file))
	must(t, err)
	have := fmt.Sprint(result.Summary(), result.Sums, result.Details())
	for want := range strings.SplitSeq(wanted, "|") {
		if !strings.Contains(have, want) {
			t.Errorf("%q is not in %s\nfor %.400s", want, have, file)
		}
	}
	return result
}

func TestExportsOfTheSameReadings(t *testing.T) {
	for name, file := range map[string]string{
		"plain":        plain,
		"kWh":          halfDays("Exported MWh [kWh]", "12000", `"24,000"`, "36 MWh", "4.80000E+04"),
		"Chinese":      halfDays("上网电量（万千瓦时）", "1.2", "2.4", "３.６", "48e-01"),
		"power":        halfDays("exported_mwh/kW", "1000", "2000", "3000", "4000"),
		"two meters":   halfDays("exported_mwh #1,wind,exported_mwh #2 (kWh)", "2,a,10000", "24,,0", "0,,36000", "47.5,,500"),
		"registers":    halfDays("exported_mwh (kWh; cumulative; x2000)", "100", "106", "118", "136", "160"),
		"daily":        "date;exported_mwh\n2023/12/31;36\n2024年1月1日;84",
		"newest first": "time\texported_mwh (cumulative)\n2024-01-02\t125\n2024-01-01\t41\n2023-12-31\t5\n",
		"end stamps":   "日期,结束时间,exported_mwh\n2023/12/31,12:00,12\n2023/12/31,24:00,24\n2024/1/1,12:00,36\n2024/1/1,23:59:59,48\n",
		"UTC":          "time (UTC),exported_mwh\n2023-12-30 16:00,36\n2023-12-31 16:00,84\n",
		"offsets":      "timestamp,exported_mwh\n2023-12-30T16:00:00.000Z,36\n2023-12-31T12:30:00-03:30,84\n",
		"jitter":       edited("31 12:00", "31 12:00:04", "2024-01-01 00:00", "2023-12-31 23:59:58"),
		"annotated":    "\ufeffMeter 7\r\ndate,2024-01-05\r\n\r\n" + edited("\n", ",\r\n") + ",,\n合计,120\n注：无\n",
		"concatenated": edited(",24\n", ",24\n\ufefftime,exported_mwh\n"),
	} {
		t.Run(name, func(t *testing.T) {
			expect(t, newYear(t, wind, plainSums), file, "its sums match|2023 exported_mwh MWh 36 36 0|2024 exported_mwh MWh 84 84 0")
		})
	}
}

func TestProblemsAreNamed(t *testing.T) {
	registers := func(cells ...string) string { return halfDays("exported_mwh (cumulative)", cells...) }
	for _, c := range [][2]string{
		{edited(",48", ",40"), "1 problem|INFLATED: exported_mwh of 2024 is filed as 84 MWh, but the series adds up to 76"},
		{edited(",12", ",13"), "1 problem|UNDERSTATED: exported_mwh of 2023"},
		{edited("_mwh", "_mwh (kWh)"), "adds up to 0.036|the header must say so"},
		{edited("exported", "imported"), "NO_COLUMN: exported_mwh of 2023|UNDERSTATED: imported_mwh"},
		{edited("2023-12-31 00:00,12\n", ""), "GAP: line 2: the reading of 2023-12-31 00:00 is missing"},
		{edited("2023-12-31 12:00,24\n", ""), "GAP: line 3: the reading of 2023-12-31 12:00 is missing"},
		{halfDays("exported_mwh", "12", "24"), "GAP: line 3: 2 readings are missing, 2024-01-01 00:00 to 2024-01-01 12:00"},
		{plain + "2023-12-31 12:00,24\n", "1 problem|REPEATED: line 6: 2023-12-31 12:00"},
		{plain + plain, "4 problems|each meter its own column"},
		{edited("2023-12-31 12:00,24\n", "") + "2023-12-31 12:00,24\n", "1 problem|OUT_OF_ORDER: line 5"},
		{plain + "2024-01-02 00:00,1\n2023-12-30 12:00,1\n", "2 problems|OUTSIDE_PERIOD: line 6|OUTSIDE_PERIOD: line 7"},
		{edited("2023-12-31 00:00,12\n", "") + "2024-01-02 00:00,1\n", "name the column end_time"},
		{plain + "2024-01-01 12:07,1\n", "1 problem|OFF_INTERVAL: line 6|12 h"},
		{edited(",12", ",-12"), "NEGATIVE: line 2|adds up to 24"},
		{edited(",12", ",", ",24", ",#N/A", ",36", ",3.6E+11"), "BAD_VALUE: line 2|no reading|BAD_VALUE: line 3|BAD_VALUE: line 4"},
		{edited(",48", ",48,5"), "BAD_ROW: line 5|without commas"},
		{edited("01 12:00", "01 12:00 AM"), "BAD_ROW: line 5"},
		{plain + "2023-02-29 00:00,1\n2024-01-01 24:01,1\n#####,1\n\x1b[2J,1", `4 problems|no such date|\x1b[2J`},
		{halfDays("exported_mwh,exported_uncalibrated_mwh (kWh)", "12,0", "24,0", "36,0", "48,73000"),
			"ABOVE_CAPACITY: line 5: exported_mwh + exported_uncalibrated_mwh is 121 MWh in the interval from 2024-01-01 12:00|allows 120"},
		{edited(",48", ",120.1"), "1 problem|UNDERSTATED"},
		{registers("0", "12", "36", "72"), "GAP: line 5: the reading of 2024-01-02 00:00"},
		{registers("0", "12", "36", "0", "84"), "1 problem|NEGATIVE: line 5|runs backwards"},
		{registers("0", "12", "36", "", "276"), "2 problems|BAD_VALUE: line 5|adds up to 240"},
		{registers("0", "12", "36", "", "277"), "ABOVE_CAPACITY: line 6|allows 240"},
	} {
		if expect(t, newYear(t, wind, plainSums), c[0], c[1]).Passed() {
			t.Errorf("passed: %s", c[0])
		}
	}
}

func TestUnreadableFiles(t *testing.T) {
	for file, want := range map[string]string{
		"":                                          "no header",
		"<html><script>":                            "no header",
		"PK\x03\x04\x00\x00":                        "not a workbook",
		"time,exported_mwh\n":                       "nothing below the header",
		"time,exported_mwh\n01/02/2024 0:00,1":      "line 2|ambiguous",
		plain + strings.Repeat("9", 100_000):        "line 6 is longer",
		plain + `2024,"1`:                           "quotation mark",
		edited("time", "time (CST)"):                "not a time zone",
		halfDays("energy"):                          "use exported_mwh, imported_mwh",
		halfDays("上网电量"):                            "state its unit",
		halfDays("exported_mwh (GJ)"):               "does not convert to MWh",
		halfDays("exported_mwh (kWh; MWh)"):         "one unit",
		halfDays("exported_mwh,exported_mwh"):       "is repeated",
		halfDays("exported_mwh (%)"):                "is a concentration",
		halfDays("imported_mwh,上网电量(kWh;累计)"):       "all columns cumulative",
		"day,exported_mwh\n2023-12-1,1\n2024-1-1,1": "not a valid interval",
	} {
		expect(t, newYear(t, wind, plainSums), file, "1 problem|UNREADABLE|"+want)
	}
}

func TestUnreadColumns(t *testing.T) {
	for columns, want := range map[string]string{
		"improted_mwh (kWh),status":             `1 problem|UNREAD_COLUMN: column "improted_mwh (kWh)"|name it imported_mwh`,
		"imported_mwh #1,imported_mhw #2":       "1 problem|name it imported_mwh",
		"imported_mwh,exported_uncalibrted_mwh": "1 problem|name it exported_uncalibrated_mwh",
		"购电量,status":                            `1 problem|no column is named imported_mwh, and "购电量", "status" went unread`,
		"imported_mwh,status":                   "its sums match",
		"meter_error,end_time":                  "only some",
	} {
		const row = "1,0,7"
		expect(t, newYear(t, wind, "exported_mwh=2/2 imported_mwh=0/0"), halfDays("exported_mwh,"+columns, row, row, row, row), want)
	}
}

func TestRounding(t *testing.T) {
	for filed, verdict := range map[string]string{
		"36.456": "matches", "36.46": "matches", "36.45": "matches", "36.5": "matches", "36": "matches",
		"36.457": "inflated", "37": "inflated", "36.455": "understated", "35": "understated",
	} {
		if sum := expect(t, newYear(t, wind, "exported_mwh="+filed), edited(",12", ",12.456"), "36.456").Sums[0]; sum.Verdict.String() != verdict {
			t.Errorf("%v, want %s", sum, verdict)
		}
	}
}

func TestMethodologies(t *testing.T) {
	for _, c := range []struct{ code, values, columns, row, want string }{
		{wind, "", "exported_mwh", "1", "no sum was compared"},
		{wind, "exported_mwh=2/2 imported_mwh=0/0 meter_error=0/0", "exported_mwh", "1", "only some|Not checked: imported_mwh]"},
		{"CCER-01-001", "fuels[1].amount=1/1 fuels[2].amount=3/3 fuels[2].ncv=389/389", "fuels[1].amount,fuels[2].amount (Nm3)", "0.5,15000",
			"its sums match|Not checked: fuels[2].ncv"},
		{"CCER-10-001", "methane_m3=288/288 heat_gj=2/2", "methane_m3 (m³/h),methane_m3 (%),heat_gj (MJ)", "1000,1.2,1000", "its sums match"},
		{"CCER-10-001", "methane_m3=2160/2160", "methane_m3 (m3/h),methane_m3 (%)", "1000,9", "4 problems|is 1080 m3|allows 960"},
		{"CCER-01-004", "hydrogen_t=4/4 own_mwh=200/200 grid_mwh=60/60", "hydrogen_t (kg),own_mwh,grid_mwh", "2000,100,30",
			"4 problems|own_mwh + grid_mwh is 130"},
		{"CCER-06-001", "before=9/9 after=2/2", "after", "1", "only some|Not checked: before|not compared with a capacity"},
		{"CCER-14-001", "biomass=-2/-2", "biomass", "-1", "its sums match"},
		{"CCER-07-001", "tonnes=5/5", "lamps", "1", `no sum was compared|Not checked: tonnes|Columns not read: "lamps"`},
	} {
		expect(t, newYear(t, c.code, c.values), halfDays(c.columns, c.row, c.row, c.row, c.row), c.want)
	}
	sizeless := newYear(t, wind, plainSums)
	sizeless.facts = nil
	expect(t, sizeless, plain, "its sums match|not compared with a capacity")
}

func TestSoldCertificatesAreAddedBack(t *testing.T) {
	r := newYear(t, wind, "")
	m, _ := methodology.Compile(r.terms)
	filed := &tx.MonitoredYear{Year: 2023, Values: []tx.MonitoredValue{{Name: "exported_mwh", Value: "36"}, {Name: "imported_mwh", Value: "0"}}}
	for sold, want := range map[int64]string{30: "36 36 0 matches", 50: "36  unchecked"} {
		year, n := m.Compute(methodology.Year{
			Filed: filed, Grid: &tx.SetGridFactor{OperatingMargin: "1", BuildMargin: "1"}, SoldMWh: sold, Trial: true, Explain: true,
		})
		if n != nil {
			t.Fatal(n)
		}
		r.setComputed([]tx.ComputedYear{year})
		expect(t, r, plain, want)
	}
}

func TestOnlyTheWholeNamedFileHasAResult(t *testing.T) {
	r, broken := newYear(t, wind, plainSums), errors.New("connection reset")
	if _, err := r.Check(io.MultiReader(strings.NewReader(plain), iotest.ErrReader(broken))); !errors.Is(err, broken) {
		t.Errorf("a broken transfer: %v", err)
	}
	sum := sha256.Sum256([]byte(plain))
	r.Series = &tx.FileDigest{Sha256: sum[:]}
	expect(t, r, plain, "its sums match")
	for _, other := range []string{plain + "\n", "unreadable"} {
		if _, err := r.Check(strings.NewReader(other)); err == nil || !strings.Contains(err.Error(), "not the series") {
			t.Errorf("another file: %v", err)
		}
	}
}

// minutes returns a report on the first days of 2024, and a row for each minute of them.
func minutes(t testing.TB, days int, header, cells string) (*Report, string) {
	r := newYear(t, wind, fmt.Sprintf("exported_mwh=0/%d imported_mwh=0/%d", 144*days, 18*days))
	file, at := bytes.NewBufferString(header+"\n"), time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC)
	for range days * 24 * 60 {
		file.WriteString(at.Format("2006-01-02 15:04:05,") + cells + "\n")
		r.From, r.Until, at = 2024_01_01, tx.Day(2024_00_00+100*int(at.Month())+at.Day()), at.Add(time.Minute)
	}
	return r, file.String()
}

func TestLongFilesInOtherEncodings(t *testing.T) {
	for _, e := range []encoding.Encoding{unicode.UTF8BOM, simplifiedchinese.GB18030, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)} {
		for header, cells := range map[string]string{
			"时间,上网电量（度）,下网电量（度）,状态": "100,12.5,运行正常运行正常", "time,exported_mwh,imported_mwh": "0.1,0.0125",
		} {
			r, file := minutes(t, 2, header, cells)
			file, err := e.NewEncoder().String(file + "合计,288 MWh\n")
			must(t, err)
			expect(t, r, file, "its sums match")
		}
	}
}

func TestALeapYearOfMinutes(t *testing.T) {
	longtest.Slow(t)
	r, file := minutes(t, 366, "time,exported_mwh,imported_mwh", "0.1,0.0125")
	result := expect(t, r, strings.ReplaceAll(file, "2024-02-29", "2024-02-28"),
		"GAP: line 86402: 1440 readings are missing, 2024-02-29 00:00 to 2024-02-29 23:59|REPEATED: 1430 more|52704 52560 144 inflated")
	if result.Rows != 527_040 || len(result.Problems) != 3+maxListed {
		t.Errorf("%d rows, %d listed problems", result.Rows, len(result.Problems))
	}
}

func BenchmarkYearOfMinutes(b *testing.B) {
	r, file := minutes(b, 366, "time,exported_mwh (kWh),imported_mwh (kWh)", "100.000,12.500")
	b.SetBytes(int64(len(file)))
	for b.Loop() {
		expect(b, r, file, "its sums match")
	}
}

func TestOnlyComparedSumsAreConfirmed(t *testing.T) {
	for want, r := range map[string]Result{
		"true":          {Sums: []Sum{{Difference: "0"}}},
		"false no sums": {},
		"false one":     {Sums: []Sum{{Difference: "0"}, {}}},
		"false problem": {Sums: []Sum{{Difference: "0"}}, Problems: []Problem{{}}},
	} {
		if r.Confirms() != (want == "true") {
			t.Errorf("Confirms is not %s", want)
		}
	}
}
