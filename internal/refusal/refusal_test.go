package refusal

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"carbonledger/tx"
)

func TestSentence(t *testing.T) {
	const noon = 1704168000000
	no := func(reason tx.Reason, subject string, have, want int64) *tx.Rejection {
		return &tx.Rejection{Reason: reason, Subject: subject, Have: have, Want: want}
	}
	for _, c := range []struct {
		no               *tx.Rejection
		english, chinese string // what follows the reason and the operation
	}{
		{no(tx.InsufficientHolding, "CEA22 of e1", 500, 1800),
			"CEA22 of e1: there were 500 t, asked for 1,800 t: short by 1,300 t", "e1的CEA22：可用500吨，需要1,800吨，还差1,300吨"},
		{no(tx.InsufficientMoney, "prepared operation 1: money of mill", 5, 125050),
			"item 2 of the prepared transaction: money of mill: " +
				"there were 0.05 yuan, asked for 1,250.50 yuan: short by 1,250.45 yuan",
			"待复核交易的第2项：“mill”的资金：可用0.05元，需要1,250.50元，还差1,250.45元"},
		{no(tx.WrongRole, "prepared operation 0: ", 0, 0), "item 1 of the prepared transaction", "待复核交易的第1项"},
		{no(tx.InsufficientHolding, "CEA22 of e1", 0, 0), "CEA22 of e1", "e1的CEA22"}, // the figures were withheld
		{no(tx.Expired, "", noon, noon+1000),
			"it expired after 2024-01-02T12:00:00.000+08:00, the ledger's time was 2024-01-02T12:00:01.000+08:00",
			"有效期至2024-01-02T12:00:00.000+08:00，账本时间为2024-01-02T12:00:01.000+08:00"},
		{no(tx.RootTooSoon, "", noon, noon-1),
			"the earliest is 2024-01-02T12:00:00.000+08:00", "最早为2024-01-02T12:00:00.000+08:00"},
		{no(tx.CarryOverTooLate, "", 20260610, 20260611),
			"the deadline is 2026-06-10, today is 2026-06-11", "截止日为2026-06-10，今天是2026-06-11"},
		{no(tx.MonthNotOver, "u1", 20260105, 20260131),
			"u1: it ends on 2026-01-31, and today is 2026-01-05", "u1：该月于2026-01-31结束，今天是2026-01-05"},
		{no(tx.AmountNotPositive, "prepared operation 0: fen", 0, -50),
			"item 1 of the prepared transaction: fen: the amount is -0.50 yuan", "待复核交易的第1项：金额：本次为-0.50元"},
		{no(tx.OrderOverfilled, "money of e1", 100, 101), // an order's reference is no unit
			"money of e1: at most 100 t, asked for 101 t: 1 t too much", "e1的资金：上限为100吨，本次为101吨，超出1吨"},
		{no(tx.OpenBusiness, "locked money of e1", 5, 0), "locked money of e1: there are 0.05 yuan", "e1的已锁定资金：尚有0.05元"},
		{no(tx.OpenBusiness, "frozen CEA21 of e1", 5, 0), "frozen CEA21 of e1: there are 5 t", "e1的已冻结CEA21：尚有5吨"},
		{no(tx.OpenBusiness, "CCER projects of e1", 4, 0), "CCER projects of e1: there are 4", "e1的CCER项目：尚有4"},
		{no(tx.BadName, "e7", 200, 0), "e7: the limit is 200, asked for 0", "e7：限值为200，本次为0"},
		{no(tx.MissingSecondPerson, "key limit: 350 t a day, 50 t left", 1, 2),
			"key limit: 350 t a day, 50 t left: 1 of 2 persons signed", "个人限额：每日350吨，尚余50吨：需要2人，现有1人"},
		{no(tx.DayNotOpen, "2024-01-02 waits for corrected totals of the exchange and the bank", 0, 0),
			"2024-01-02 waits for corrected totals of the exchange and the bank",
			"交易日2024-01-02尚待交易机构和结算银行更正对账单"},
		{no(tx.BadValue, "100% {have} odd", 0, 0), "100% {have} odd", "“100% {have} odd”"},
	} {
		r, got := c.no.Reason, Sentence(c.no)
		if want := r.Text() + " (" + r.String() + "); operation 1: " + c.english; got.String() != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		if want := r.TextChinese() + "（" + r.String() + "）；第1项操作：" + c.chinese; got.Chinese() != want {
			t.Errorf("got  %s\nwant %s", got.Chinese(), want)
		}
	}
	third := &tx.Rejection{Reason: tx.WrongRole, Operation: 2}
	if got := Sentence(third).String(); !strings.HasSuffix(got, "; operation 3") {
		t.Errorf("the operation is missing: %s", got)
	}
	if got := Sentence(nil); got.String() != "" || got.Chinese() != "" {
		t.Errorf("no rejection: %s", got)
	}
}

var (
	placeholder = regexp.MustCompile(`[{}]|%!|--[a-z]`)
	// A day or an instant as an integer, with or without separators.
	rawTime = regexp.MustCompile(`\b(20,?\d\d[01],?\d[0-3]\d|\d{1,3}(,?\d{3}){4})\b`)
	quoted  = regexp.MustCompile(`“.*”`)
	// Names such as e1 and key:k9 have a digit.
	word = regexp.MustCompile(`\b[a-z]{2,} [a-z]+\b`)
)

// faults returns what is wrong with the figures and the Chinese details of a rejection.
func faults(no *tx.Rejection) (all []string) {
	inner, _ := Inner(no)
	numbers, sentence := Numbers(no), Sentence(no)
	if (numbers.Chinese() == "") != (no.Have == 0 && no.Want == 0) ||
		(numbers.String() == "") != (numbers.Chinese() == "") {
		all = append(all, "a language lacks the figures")
	}
	if !strings.HasPrefix(sentence.String(), no.Reason.Text()) || !strings.HasSuffix(sentence.String(), numbers.String()) ||
		!strings.HasPrefix(sentence.Chinese(), no.Reason.TextChinese()) ||
		!strings.HasSuffix(sentence.Chinese(), numbers.Chinese()) {
		all = append(all, "the sentence lacks a part")
	}
	if placeholder.MatchString(numbers.String()+numbers.Chinese()) || strings.Contains(sentence.Chinese(), "%!") {
		all = append(all, "a placeholder or a flag")
	}
	if word.MatchString(quoted.ReplaceAllString(Subject(inner).Chinese(), "")) ||
		regexp.MustCompile(`[a-z]`).MatchString(numbers.Chinese()) {
		all = append(all, "English in the Chinese text")
	}
	return all
}

func TestEveryReason(t *testing.T) {
	for _, reason := range append(tx.Reasons()[1:], 4000) {
		for _, n := range [][2]int64{{0, 0}, {5, 7}, {1<<63 - 1, -1 << 63}} {
			no := &tx.Rejection{Reason: reason, Subject: "x", Have: n[0], Want: n[1]}
			if all := faults(no); all != nil {
				t.Errorf("%v: %s / %s", all, Sentence(no), Sentence(no).Chinese())
			}
		}
	}
}

// Both languages state the same figures, and each correction has its translation.
func TestTemplatesAgree(t *testing.T) {
	names := func(template string) []string {
		return slices.Sorted(slices.Values(regexp.MustCompile(`\{\w+\}`).FindAllString(template, -1)))
	}
	for english, chinese := range inChinese {
		if !slices.Equal(names(english), names(chinese)) {
			t.Errorf("%q is translated as %q", english, chinese)
		}
	}
	for _, c := range corrections {
		if c.template != "" && inChinese[c.template] == "" {
			t.Errorf("%q has no translation", c.template)
		}
	}
}

// ruleRefusals returns the rejections that the rule scripts record.
func ruleRefusals(t *testing.T) (all []*tx.Rejection) {
	byName := map[string]tx.Reason{}
	for _, r := range tx.Reasons()[1:] {
		byName[r.String()] = r
	}
	line := regexp.MustCompile(`(?m)^ +\S+ ([A-Z_]+)(?: operation \d+)?(?: \((.*)\))?(?: have (-?\d+) want (-?\d+))?$`)
	files, _ := filepath.Glob("../../state/testdata/rules/*.txt")
	for _, file := range files {
		script, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range line.FindAllStringSubmatch(string(script), -1) {
			if reason, ok := byName[m[1]]; ok {
				have, _ := strconv.ParseInt(m[3], 10, 64)
				want, _ := strconv.ParseInt(m[4], 10, 64)
				all = append(all, &tx.Rejection{Reason: reason, Subject: m[2], Have: have, Want: want})
			}
		}
	}
	if len(all) < 2000 {
		t.Fatalf("found only %d rejections in the rule scripts", len(all))
	}
	return all
}

// The rules' own figures are the oracle: a template must be true of them.
func TestEveryRefusalOfTheRules(t *testing.T) {
	for _, no := range ruleRefusals(t) {
		all := faults(no)
		unit, template := Wording(no)
		if text := Numbers(no).String(); text != "" {
			if unit != tx.InFen && unit != tx.InTonnes && rawTime.MatchString(text) {
				all = append(all, "a day or an instant as an integer")
			}
			if strings.Contains(no.Subject, "money") && unit != tx.InFen {
				all = append(all, "money in another unit")
			}
			if below, ok := haveIsBelow(template); ok && no.Have != no.Want && below != (no.Have < no.Want) {
				all = append(all, "have and want are the wrong way round")
			}
			if strings.HasPrefix(template, "the ledger has") && !slices.Contains(comparisons, no.Reason) {
				all = append(all, "the default template, which says that the transaction stated want")
			}
		}
		if all != nil {
			t.Errorf("%v: %s / %s", all, Sentence(no), Sentence(no).Chinese())
		}
	}
}

// comparisons are the reasons whose have is the ledger's value, and whose want is the transaction's.
var comparisons = []tx.Reason{
	tx.OpeningTotalsDiffer, tx.ClockBackwards, tx.NotLedgerDay, tx.OrderWrongDay, tx.KeptDiffers, tx.VersionNotNewer,
	tx.TonnesDiffer,
}

// haveIsBelow returns the order of the figures that a template claims, if it claims one.
func haveIsBelow(template string) (below, claims bool) {
	for part, below := range map[string]bool{
		"{more}": true, "{have} of {want}": true, "expired after {have}": true, "needs {want}": true,
		"day was {have}": true,
		"ends on {want}": true, "{less}": false, "at least {have}": false, "possible from": false, "until {have}": false,
		"day is {have}, today": false, "be after {have}": false, "the earliest ": false, "at {have} or later": false,
	} {
		if strings.Contains(template, part) {
			return below, true
		}
	}
	return false, false
}
