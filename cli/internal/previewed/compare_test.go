package previewed

import (
	"strings"
	"testing"

	"carbonledger/node/api/preview"
)

func TestSameEffect(t *testing.T) {
	parse := func(figures string) *preview.PreviewResponse {
		p := new(preview.PreviewResponse)
		for figure := range strings.SplitSeq(figures, ",") {
			w := strings.Fields(figure)
			p.Changes = append(p.Changes, preview.Figure{Kind: w[0], Name: w[1], Before: w[2], After: w[3]})
		}
		return p
	}
	for _, c := range []struct {
		name, shown, now string
		same             bool
	}{
		{"a deposit after another", "money balance 0 9", "money balance 7 16", true},
		{"a freeze of other tonnes", "holding frozen 0 5", "holding frozen 0 6", false},
		{"a withdrawal after a fill", "order open 7 0, holding locked 7 0", "order open 4 0, holding locked 7 3", true},
		{"a sanction takes more", "order open 7 0, holding held 9 0", "order open 7 0, holding held 50 0", false},
		{"another value is replaced", "order open 7 0, account name a b", "order open 7 0, account name c b", false},
	} {
		if got := SameEffect(parse(c.shown), parse(c.now)); got != c.same {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}
