package amount

import (
	"math"
	"strings"
	"testing"

	"carbonledger/tx"
)

func TestParseTonnes(t *testing.T) {
	for s, want := range map[string]tx.Tonnes{
		"0": 0, "7": 7, "1200": 1200, "1_200": 1200, "1,200": 1200, "12,345,678": 12345678, "007": 7,
		"9223372036854775807": math.MaxInt64, "9,223,372,036,854,775,807": math.MaxInt64,
	} {
		if got, err := ParseTonnes(s); err != nil || got != want {
			t.Errorf("%q is %d, %v; want %d", s, got, err, want)
		}
	}
	for _, s := range []string{
		"", " ", "-1", "+1", "1.000", "1.5", "1.", ".", "1,00", "1,2000", ",100", "1,", "1,,000", "1_0", "1,234_567", "1 20", "1e3", "0x10",
		"٣", "1kg", "9223372036854775808", "1234,567", "1\n2",
	} {
		if got, err := ParseTonnes(s); err == nil {
			t.Errorf("%q is taken for %d tonnes", s, got)
		}
	}
}

func TestParseYuan(t *testing.T) {
	for s, want := range map[string]tx.Fen{
		"0": 0, "79.42": 7942, "79.4": 7940, "79": 7900, "1,250,000.05": 125000005, "1_000.10": 100010, "0.01": 1,
		"92233720368547758.07": math.MaxInt64,
	} {
		if got, err := ParseYuan(s); err != nil || got != want {
			t.Errorf("%q is %d fen, %v; want %d", s, got, err, want)
		}
	}
	for _, s := range []string{
		"", ".", ".5", "5.", "1.234", "-1", "+1", "1,00.00", "1.0_0", "1.00,000", "1..0", "1.2.3", "1e2", "NaN", "$5", "92233720368547758.08", "1.-1", "1.+1",
	} {
		if got, err := ParseYuan(s); err == nil {
			t.Errorf("%q is taken for %d fen", s, got)
		}
	}
}

// FuzzAmounts: what is read shows the same again.
func FuzzAmounts(f *testing.F) {
	f.Add("1,234.5")
	f.Add("1_000")
	f.Fuzz(func(t *testing.T, s string) {
		if n, err := ParseTonnes(s); err == nil {
			if again, err := ParseTonnes(Grouped(int64(n))); err != nil || again != n {
				t.Errorf("%q is %d, which shows as %q: %v", s, n, Grouped(int64(n)), err)
			}
		}
		if n, err := ParseYuan(s); err == nil {
			if again, err := ParseYuan(strings.TrimSuffix(Yuan(n), " yuan")); err != nil || again != n {
				t.Errorf("%q is %d fen, which shows as %q: %v", s, n, Yuan(n), err)
			}
		}
	})
}

func TestInWords(t *testing.T) {
	for n, want := range map[int64]string{
		0: "zero", 1: "one", 13: "thirteen", 20: "twenty", 21: "twenty-one", 100: "one hundred", 101: "one hundred one",
		1200: "one thousand two hundred", 85_000: "eighty-five thousand", 1_000_001: "one million one",
		-5:            "minus five",
		math.MaxInt64: "nine quintillion two hundred twenty-three quadrillion three hundred seventy-two trillion thirty-six billion eight hundred fifty-four million seven hundred seventy-five thousand eight hundred seven",
		math.MinInt64: "minus nine quintillion two hundred twenty-three quadrillion three hundred seventy-two trillion thirty-six billion eight hundred fifty-four million seven hundred seventy-five thousand eight hundred eight",
	} {
		if got := inWords(n); got != want {
			t.Errorf("%d is %q, want %q", n, got, want)
		}
	}
	for fen, want := range map[tx.Fen]string{
		7942:      "79.42 yuan (seventy-nine yuan and forty-two fen)",
		125000000: "1,250,000.00 yuan (one million two hundred fifty thousand yuan)",
		5:         "0.05 yuan (zero yuan and five fen)",
		-5:        "-0.05 yuan (minus zero yuan and five fen)",
	} {
		if got := YuanInWords(fen); got != want {
			t.Errorf("%d fen are %q, want %q", fen, got, want)
		}
	}
	if got := TonnesInWords(1); got != "1 t (one tonne)" {
		t.Errorf("one tonne is %q", got)
	}
}

func TestGrouped(t *testing.T) {
	for n, want := range map[int64]string{0: "0", 999: "999", 1000: "1,000", -1000: "-1,000", -999: "-999", 1234567: "1,234,567", math.MinInt64: "-9,223,372,036,854,775,808"} {
		if got := Grouped(n); got != want {
			t.Errorf("%d shows as %s, want %s", n, got, want)
		}
	}
}

func TestCapitals(t *testing.T) {
	for n, want := range map[int64]string{
		0: "零", 10: "壹拾", 105: "壹佰零伍", 1_250_000: "壹佰贰拾伍万", 100_001: "壹拾万零壹", 10_050: "壹万零伍拾",
		100_000_000: "壹亿", 100_010_000: "壹亿零壹万", 1_000_000_000_000: "壹万亿", -20: "负贰拾",
	} {
		if got := InCapitals(n); got != want {
			t.Errorf("%d is %s, want %s", n, got, want)
		}
	}
	for f, want := range map[tx.Fen]string{125_000_000: "壹佰贰拾伍万元整", 150: "壹元伍角整", 105: "壹元零伍分", 123: "壹元贰角叁分", 0: "零元整"} {
		if got := YuanInCapitals(f); got != want {
			t.Errorf("%d fen are %s, want %s", f, got, want)
		}
	}
}
