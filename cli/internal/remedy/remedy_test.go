package remedy

import (
	"fmt"
	"strings"
	"testing"

	"carbonledger/state"
	"carbonledger/tx"
)

func TestEveryOpenLimitHasARemedy(t *testing.T) {
	for _, p := range state.Parameters() {
		_, text := For(&tx.Rejection{Reason: tx.TooMany, Subject: p.Name})
		if (text != "") != strings.HasPrefix(p.Name, "open.") {
			t.Errorf("%s has the remedy %q", p.Name, text)
		}
		want := "use " + p.Takes()
		if strings.HasPrefix(p.Name, "allocation.verified.") {
			want += "; an older network has fewer"
		} else if p.Default != "" {
			want += "; the default is " + p.Default
		}
		if _, text := For(&tx.Rejection{Reason: tx.BadParameterValue, Subject: p.Name}); text != want {
			t.Errorf("a bad value of %s has the remedy %q", p.Name, text)
		}
	}
}

func TestParameterOfALaterVersion(t *testing.T) {
	for _, p := range state.Parameters() {
		_, text := For(&tx.Rejection{Reason: tx.UnknownParameter, Subject: strings.ToLower(p.Name)})
		if p.Since > 1 && !strings.Contains(text, fmt.Sprint("protocol version ", p.Since)) || p.Since <= 1 && text != "" {
			t.Errorf("%s, of version %d, has the remedy %q", p.Name, p.Since, text)
		}
	}
	if _, text := For(&tx.Rejection{Reason: tx.UnknownParameter, Subject: "engine.days"}); text != "" {
		t.Errorf("a misspelt name has the remedy %q", text)
	}
}
