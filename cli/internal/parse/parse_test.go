package parse

import (
	"fmt"
	"math/big"
	"strings"
	"testing"

	"carbonledger/tx"
)

// check runs a parser on cases. A result that starts with "!" is part of the expected error.
func check[T any](t *testing.T, parser func(string) (T, error), cases map[string]string) {
	t.Helper()
	for in, want := range cases {
		got, err := parser(in)
		if cause, refused := strings.CutPrefix(want, "!"); refused {
			if err == nil || !strings.Contains(err.Error(), cause) {
				t.Errorf("%q: got %v, %v; want an error with %q", in, got, err, cause)
			}
		} else if err != nil || fmt.Sprint(got) != want {
			t.Errorf("%q: got %v, %v; want %s", in, got, err, want)
		}
	}
}

func TestNumbers(t *testing.T) {
	check(t, func(s string) (int64, error) { n, err := Tonnes(s); return int64(n), err }, map[string]string{
		"35,000": "35000", "90000.00": "90000", "90000.000": "90000", "９００００": "90000", "9万吨": "90000", "0.15万": "1500",
		"1.200万吨": "12000", "10000 t": "10000", "1 200": "1200", "1，200吨": "1200", "2亿吨": "200000000", "5 tCO2e": "5",
		"\u200b7\u3000": "7", "12.000": "!thousands or decimals", "1.200": "!thousands or decimals", "1,2000": "!groups of three",
		"0,500": "!groups of three", "1.5": "!fraction", "0.00001万吨": "!fraction", "9.142E+17": "!scientific", "#N/A": "!error",
		"Excluded": "!use digits", "5元": "!not a unit", "3万5": "!not a unit", "-1": "!negative", "--1": "!use digits",
		"9223372036854775807万": "!too large", "": "!use digits", "(5)": "!use digits",
	})
	check(t, Yuan, map[string]string{
		"¥1,250,000.50": "1250000.50", "￥5": "5.00", "12.5万元": "125000.00", "RMB 3": "3.00", "66.5元/吨": "66.50",
		"4.3033E+10": "!scientific", "1.234": "!2 decimals", "1.200": "!thousands", "66,50": "!groups", "$5": "!use digits",
	})
	check(t, func(s string) (*big.Rat, error) { return Quantity(s, "t", 2) }, map[string]string{
		"-1.5": "-3/2", "20 kg": "1/50", "1万t": "10000/1", "21kg": "!2 decimals",
	})
}

// A case is the text, the wanted unit and the stated ones.
func TestQuantities(t *testing.T) {
	check(t, func(s string) (string, error) {
		parts := strings.Split(s, "|")
		n, err := Quantity(parts[0], parts[1], -1, parts[2:]...)
		if err != nil {
			return "", err
		}
		return n.RatString(), nil
	}, map[string]string{
		"249480 MWh|MWh": "249480", "5|MWh|万千瓦时": "50", "5|MWh|亿kW·h": "500000", "5万|MWh|kWh": "50", "5万|MWh|万度": "50",
		"5 GWh|MWh|kWh": "5000", "5|MWh|kWh|千瓦時|-": "1/200", "5|MWh|kWh|MWh": "!both", "5|MWh|GJ": "!not a unit",
		"5|MWh|MW": "!not a unit", "5万|t|千吨": "!different multipliers", "5 Mt|t": "!not a unit", "5|t|吨标准煤": "!not a unit",
		"5|tCO2|tC": "!not a unit", "5|tCO2e|萬噸CO₂-eq": "50000", "5|t|10⁴ t": "50000", "5|t|104t": "!not a unit", "5㎏|t": "1/200",
		"21000|GJ/t|kJ/kg": "21", "38|GJ/10^4 Nm3|MJ/Nm³": "380", "26|tC/GJ|吨碳/太焦": "13/500", "5|GJ/t|kcal/kg": "!not a unit",
		"5万|10^4 Nm3": "5", "5|10^4 Nm3|万m3": "!not a unit", "5|t|t or 10^4 Nm3": "5", "50000 Nm3|t or 10^4 Nm3": "5",
		"5万|t or 10^4 Nm3": "!ambiguous", "40%|%": "40", "40%|1": "2/5", "40||%": "2/5", "40%|1|%": "2/5", "5|1|1": "5",
		"40%|t": "!not a unit", "5|kJ/(kg·°C)|kJ/(kg·℃)": "5", "150000,5|MWh": "!groups of three", "0.0|t|kg": "0",
	})
}

func TestMonths(t *testing.T) {
	check(t, func(s string) (string, error) { y, m, err := Month(s); return fmt.Sprint(int(y), m), err }, map[string]string{
		"3": "0 3", "03月份": "0 3", "十一月": "0 11", "MAR": "0 3", "2025年3月": "2025 3", "2025/3/1": "2025 3", "202510": "2025 10",
		"2025-01": "2025 1", "2025.10": "2025 10", "2025.1": "!not a month", "13": "!not a month", "2025-03-15": "!not a month",
	})
}

func TestDates(t *testing.T) {
	cases := map[string]string{
		"11/05/2024": "!ambiguous", "25/1/6": "!ambiguous", "45663": "!day number", "2025-02-30": "!no such date",
		"2025-01-06 09:30": "!time of day", "202516": "!year first",
	}
	for _, s := range []string{"2025-01-06", "2025/1/6", "2025.1.6", "20250106", "2025年1月6日", "２０２５－１－６", "2025/1/6 0:00"} {
		cases[s] = "2025-01-06"
	}
	check(t, Day, cases)
	check(t, Year, map[string]string{"2024年": "2024", "２０２４年度": "2024", "2024.0": "2024", "24": "!four digits"})
	check(t, Days, map[string]string{
		"2025/5/1、2025/5/2 2025-01-01": "[2025-01-01 2025-05-01 2025-05-02]",
		"2025年5月2日 至 2025年5月5日":        "[2025-05-02 2025-05-05]",
		"2025.5.2..2025.5.1":           "!range", "": "!no days",
	})
}

func TestWords(t *testing.T) {
	check(t, Bool, map[string]string{"是": "true", "否": "false", "TRUE": "true", "maybe": "!yes or no"})
	check(t, Sector, map[string]string{"发电": "SECTOR_POWER", "水泥行业": "SECTOR_CEMENT", "Steel": "SECTOR_STEEL", "化工": "SECTOR_CHEMICALS",
		"Flat glass": "SECTOR_FLAT_GLASS", "纺织": "!not a sector"})
	check(t, Text, map[string]string{
		" 青岚\u200b（示例）": "青岚（示例）", "a\nb": "!line break", "a\u202eb": "!U+202E", strings.Repeat("长", 86): "!too long",
	})
	check(t, Name, map[string]string{"青岚热电\n有限公司": "青岚热电有限公司", "Qinglan\nPower": "Qinglan Power"})
	if Key("青岚（示例） Ａ") != Key("青岚(示例)a") {
		t.Error("keys depend on width, case or spaces")
	}
}

func TestParties(t *testing.T) {
	code := tx.PracticeUSCC(1)
	check(t, CreditCode, map[string]string{
		strings.ToLower(code[:8] + " " + code[8:]): code, "9.142E+17": "!spreadsheet", "914200001234567000": "!may have rounded",
		code[:17]: "!17 characters", "91420000MA4KXRK35O": "!never contain",
	})
	d := NewDirectory([]tx.Party{
		{Id: "plant", USCC: code}, {Id: "nm", Role: tx.RegionDepartment, Name: "内蒙古自治区生态环境厅"},
		{Id: "hubei", Role: tx.RegionDepartment, Name: "Department"},
	})
	check(t, func(s string) (string, error) {
		p, err := d.Find(s)
		if err != nil {
			return "", err
		}
		return p.Id, nil
	}, map[string]string{
		"ｐｌａｎｔ": "plant", code: "plant", "内蒙古": "nm", "Inner Mongolia": "nm", "湖北省": "hubei", "湖南": "!no account",
		"湖北能源有限公司": "!not the name", tx.PracticeUSCC(2): "!no account", "9.142E+17": "!spreadsheet",
	})
}

// FuzzValues checks that no parser panics, and that an accepted value reads back from its canonical form.
func FuzzValues(f *testing.F) {
	for _, s := range []string{"1,234.5万吨", "¥79.42", "2025年1月6日", "2025-01-28..2025-02-04", tx.PracticeUSCC(1), "青岚\n热电"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		roundTrip(t, s, SignedTonnes)
		roundTrip(t, s, Yuan)
		roundTrip(t, s, Day)
		roundTrip(t, s, Bool)
		roundTrip(t, s, CreditCode)
		roundTrip(t, s, Party)
		roundTrip(t, s, Name)
		days, _ := Days(s)
		for _, d := range days {
			if !d.Valid() {
				t.Errorf("%q has the day %d", s, d)
			}
		}
		_, _ = Quantity(s, "t", 1, s)
		_, _, _ = Month(s)
		_, _ = Year(s)
		_, _ = NewDirectory(nil).Find(s)
	})
}

func roundTrip[T comparable](t *testing.T, s string, parser func(string) (T, error)) {
	t.Helper()
	if v, err := parser(s); err == nil {
		if again, err := parser(fmt.Sprint(v)); err != nil || again != v {
			t.Errorf("%q is %v, which reads back as %v, %v", s, v, again, err)
		}
	}
}
