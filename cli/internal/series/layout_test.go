package series

import (
	"strings"
	"testing"
	"time"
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
			headed("上网电量（单位：万千瓦时）"), headed("*ExportedMWh（万度）（必填）"),
			headed("电量\n,上 网 电 量（万度）"),
			halfDays("exported_mwh\n,MW", "1", "2", "3", "4"), "单位：万度\n" + inTenThousands + "合计,120 MWh",
			headed("上网电量\n,万度") + "time,上网电量\n,万度\n",
		},
		"UNREADABLE|mentions a unit": {
			plain + "注：单位为万千瓦时", plain + "合计（万千瓦时）,-", "电量表（kWh）\n" + plain, "单位：MW\n" + plain,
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

func TestStatementsAroundTheReadings(t *testing.T) {
	stated := edited("_mwh", "_mwh (MWh)")
	beside := func(header, text string) string { return halfDays(header, "12,"+text, "24,", "36,", "48,") }
	doubled := halfDays("exported_mwh (x2)", "6", "12", "18", "24")
	for want, files := range map[string][]string{
		"UNREADABLE|other than the header's": {
			stated + "注：以上电量均为万千瓦时", stated + "注：电量单位：度", stated + "Note: all values are in kWh.",
			"单位：MWh\n" + beside("exported_mwh (MWh),单位", "万千瓦时"), beside("exported_mwh (kWh),unit", "MWh"),
			beside("exported_mwh (MWh),unit", "kW"),
		},
		"as in exported_mwh(kW)":  {"平均功率（kW）\n" + plain},
		"as in exported_mwh(x80)": {"倍率：80\n" + plain},
		"UNREADABLE|state the unit in the header": {
			"Mean power (MW)\n" + plain, "平均功率（kW）\n" + plain, "All values in kW\n" + plain, "倍率：2000\n" + plain,
			"in kilowatt-hours\n" + plain, "400MW风电场日平均功率（万千瓦）\n" + plain, "Multiplier,80\n" + plain,
			"上网电量、发电量单位：万千瓦时\n" + beside("exported_mwh,发电量", "5"),
		},
		"its sums match": {
			stated + "合计（万千瓦时）,12", plain + "合计（万千瓦时）,12", edited(",12", ",12.25") + "合计（万度）,12.0",
			"400MW风电场\n" + plain, "装机容量（MW）,400\n" + plain, "Capacity (MW)\n" + plain, "倍率：1\n" + plain,
			"电价：0.85元/千瓦时\n" + plain, "金额单位：万元\n" + plain, "Unit: 1\n" + plain, "Unit: A\n" + plain,
			"发电量单位：万千瓦时\n" + beside("exported_mwh,发电量", "5"), "电量（MW·h）\n" + plain,
			edited("_mwh", "_mwh\nyyyy-mm-dd hh:mm,MWh"), beside("exported_mwh,风速\n,,m/s", "5"),
			"倍率：2\n" + doubled + "合计,60", doubled + "合计,120", stated + "注：电表原始读数单位为kWh，已换算",
		},
		"its sums match|is not checked": {plain + "本年合计,9999", "合计,500\n" + plain, plain + "合计（500MWh）"},
		"WRONG_TOTAL|add up to 120 MWh": {stated + "合计（万千瓦时）,120", plain + "合计（万千瓦时）,120",
			plain + "本年合计,99"},
		"WRONG_TOTAL": {"单位：万度\n" + inTenThousands + "合计,120", doubled + "合计,90"},
	} {
		for _, file := range files {
			expect(t, newYear(t, wind, plainSums), file, want)
		}
	}
}

func TestTotalOfAWholeYear(t *testing.T) {
	rows := []string{"date,exported_mwh"}
	for i := range 365 {
		rows = append(rows, time.Date(2023, 1, 1+i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)+",10")
	}
	for total, want := range map[string]string{"合计,3665": "rounding", "合计,3600": "WRONG_TOTAL", "本年合计,9999": "WRONG_TOTAL"} {
		r := newYear(t, wind, "exported_mwh=3650")
		r.From, r.Until = 2023_01_01, 2023_12_31
		expect(t, r, strings.Join(rows, "\n")+"\n"+total, want)
	}
}

func TestUnitsInOtherColumnsAndTitles(t *testing.T) {
	stated := edited("exported_mwh", "上网电量（MWh）")
	beside := func(header, text string) string {
		return halfDays("exported_mwh"+header, "12,"+text, "24,", "36,", "48,")
	}
	for want, files := range map[string][]string{
		"UNREADABLE|other than the header's": {
			beside("(MWh),电量单位", "kWh"), beside("(MWh),上网电量单位", "kWh"), beside("(MWh),UOM", "kWh"),
			beside("(MWh),exported_mwh_unit", "kWh"), beside("(MWh),单位", "") + "合计,120,kWh",
			"发电量及上网电量（万千瓦时）\n" + stated, "exported_mwh (kWh)\n" + stated,
			"上网电量统计表（万度）\n" + edited("_mwh", "_mwh (MWh)"),
		},
		"as in exported_mwh(x2000)":          {beside(",倍率", "2000"), beside(",综合倍率", "2000")},
		"as in exported_mwh(thousands)":      {"in thousands\n" + plain},
		"as in exported_mwh(kilowatt-hours)": {"in kilowatt-hours\n" + plain},
		"WRONG_TOTAL|more decimals":          {plain + "合计,125"},
		"its sums match": {
			beside(",填报单位", "万方风电公司"), beside(",发电量,发电量单位", "5,kWh"), beside(",电量,电量单位", "5,kWh"),
			beside(",倍率", "1"), beside("(MWh),倍率", "2000"), beside(",单位", "") + "合计,120,MWh",
			"上网电量（兆瓦时）\n" + stated, "累计上网电量（万千瓦时）,9000\n" + stated, "电量表（kWh）\n" + stated,
			"上网电量及电费（万元）\n" + stated, stated + "上网电量合计（万千瓦时）,12",
			"in kilowatt-hours\n" + halfDays("exported_mwh(kilowatt-hours)", "12000", "24000", "36000", "48000"),
			"in thousands\n" + halfDays("exported_mwh(thousands)", "0.012", "0.024", "0.036", "0.048"),
		},
	} {
		for _, file := range files {
			expect(t, newYear(t, wind, plainSums), file, want)
		}
	}
}
