package series

import (
	"strings"
	"testing"
)

var inTenThousands = halfDays("exported_mwh", "1.2", "2.4", "3.6", "4.8")

func TestTitleStatesTheUnit(t *testing.T) {
	const file = "单位：万千瓦时\ndate,exported_mwh,imported_mwh\n2023-11-01,485,0.65\n2023-11-02,450,0.5\n"
	for values, want := range map[string]string{
		"exported_mwh=9350 imported_mwh=11.5": "its sums match|is read in 万千瓦时",
		"exported_mwh=935 imported_mwh=1.15":  "2 problems|UNDERSTATED",
	} {
		r := newYear(t, wind, values)
		r.From, r.Until, r.facts = 2023_11_01, 2023_11_02, nil
		expect(t, r, file, want)
	}
}

func TestRulesOfTablesApply(t *testing.T) {
	headed := func(header string) string { return strings.Replace(inTenThousands, "exported_mwh", header, 1) }
	for want, files := range map[string][]string{
		"its sums match": {
			headed("exported_mwh\n,万千瓦时"), headed("上网电量\n单位,（万kWh）"), "以万千瓦时计\n" + headed("上网电量"),
			headed("上网电量（单位：万千瓦时）"), headed("*ExportedMWh（万度）（必填）"), headed("电量\n,上 网 电 量（万度）"),
			halfDays("exported_mwh\n,MW", "1", "2", "3", "4"), "单位：万度\n" + inTenThousands + "合计,120 MWh",
			headed("上网电量\n,万度") + "time,上网电量\n,万度\n",
		},
		"UNREADABLE|mentions a unit": {
			plain + "注：单位为万千瓦时", plain + "合计（万千瓦时）,120", "电量表（kWh）\n" + plain, "单位：MW\n" + plain,
			"单位：万千瓦时\n" + edited("_mwh", "_mwh (MWh)"), "单位：万度\n" + inTenThousands + "单位：度",
			halfDays("exported_mwh,单位", "12,kWh", "24,kWh", "36,kWh", "48,kWh"),
		},
		"its sums match|decimal point": {edited(",12", ";12.000", ",", ";")},
		"UNREADABLE|both":              {headed("exported_mwh (kWh)\n,MWh")},
		"1 problem|WRONG_TOTAL: line": {
			plain + "合计,125", plain + "Total,0", plain + "合计,#REF!", edited(",24\n", ",24\n小计,37\n"),
			edited("_mwh\n", "_mwh\n合计,12\n"), "单位：万度\n" + inTenThousands + "合计,12.3",
		},
		"its sums match|column B is not checked": {
			halfDays("exported_mwh (MW)", "1", "2", "3", "4") + "合计,120",
			halfDays("exported_mwh (累计)", "1", "13", "37", "73", "121") + "合计,120",
			plain + "2023年合计,36\n2024年合计,84\n合计,120",
		},
		"its sums match|rounding": {edited(",12", ",12.25") + "合计,120"},
	} {
		for _, file := range files {
			expect(t, newYear(t, wind, plainSums), file, want)
		}
	}
	fuel := halfDays("fuels[1].amount", "1", "1", "1", "1")
	for title, want := range map[string]string{"单位：Nm3\n": "mentions a unit", "单位：吨、万Nm3\n": "its sums match"} {
		expect(t, newYear(t, "CCER-01-001", "fuels[1].amount=2/2"), title+fuel, want)
	}
}

func TestHarmlessAnnotations(t *testing.T) {
	for _, file := range []string{
		"装机容量,400\n" + plain, "单位：MWh\n" + plain, "单位：青岚风电有限公司\n" + plain, "Unit: WT01\n" + plain,
		"风速单位：m/s\n" + plain, "40万千瓦海上风电\n" + plain, "start,2023-12-31 00:00,end,2024-01-02 00:00\n" + plain,
		plain + "# exported, unchanged\n制表人：张,2024-01-05", plain + "合计,-", plain + "Total,1.2e+02",
		edited(",24\n", ",24\n小计,36\n2023年合计,36\n") + "小计,84\n2024年合计,84\n总计,120",
		"单位：MW\n" + halfDays("exported_mwh (MW)", "1", "2", "3", "4"),
		halfDays("exported_mwh,time,unit", "12,,A", "24,,A", "36,,MWh", "48,,1,,"),
	} {
		expect(t, newYear(t, wind, plainSums), file, "its sums match")
	}
}
