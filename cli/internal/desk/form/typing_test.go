package form

import (
	"net/url"
	"strings"
	"testing"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func entered[T any](name, text string) (T, bool) {
	in := &Input{Values: url.Values{name: {text}}, Errors: map[string]string{}}
	value := Get[T](in, name)
	return value, !in.Failed()
}

// reads checks the spellings of a value, which "|" separates, and the desk's own.
func reads[T comparable](t *testing.T, name string, want T, accepted, refused string) {
	t.Helper()
	for _, text := range append(strings.Split(accepted, "|"), page.Chinese.Show(want), page.English.Show(want)) {
		if got, ok := entered[T](name, text); !ok || got != want {
			t.Errorf("%q is read as %v, not %v", text, got, want)
		}
	}
	for text := range strings.SplitSeq(refused, "|") {
		if got, ok := entered[T](name, text); ok {
			t.Errorf("%q is read as %v, not refused", text, got)
		}
	}
}

func TestTypedValues(t *testing.T) {
	day := tx.Day(20240102)
	reads(t, "price", tx.Fen(7050), "70。5|７０．５０|７０。５元|￥70.5|70.50元/吨",
		"70，5|70。。5|70。500|70、5|7。0。5")
	reads(t, "amount", tx.Fen(125000000), "1，250，000。00|125万", "125，0000")
	reads(t, "tonnes", tx.Tonnes(12000), "1。2万吨|＋１２，０００|+12,000吨", "12。000|+-12000|++12000")
	reads(t, "tonnes", tx.Tonnes(-5000), "－５０００", "--5000")
	reads(t, "day", day, "2024年1月2日|2024。1。2|2024、1、2|２０２４－０１－０２",
		"1、2、2024|24。1。2|2024-01-02 10:05")
	reads(t, "year", tx.Year(2024), "2024年度", "24")
	reads(t, "from", tx.Minute(570), "9：30|９点３０分|9点30|09:30:00", "9:3|9:60|9:30:01|24:01|930|9.30")
	reads(t, "time", day.At(605),
		"2024-01-02 10:05|2024年1月2日10：05|2024/1/2 10时5分|2024-01-02T02:05:00Z|2024-01-02 10:05:00（北京时间）",
		"10:05|2024-01-0210:05|2024-01-02 25:00|01/02/2024 10:05|2024-01-02 10:05 PM|2024-01-02 10:05 UTC")
	reads(t, "Month", uint32(8), "8月|Month 8", "8%")
	reads(t, "Percent", uint32(50), "50％", "0.5|50月")
	for _, role := range tx.Roles() {
		for _, l := range []page.Language{page.Chinese, page.English} {
			if got, _ := entered[tx.Role]("role", l.Term(role)); got != role {
				t.Errorf("%s is read as %v", l.Term(role), got)
			}
		}
	}
}
