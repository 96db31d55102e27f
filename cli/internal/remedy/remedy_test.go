package remedy

import (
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
		if _, text := For(&tx.Rejection{Reason: tx.BadParameterValue, Subject: p.Name}); text != "" {
			t.Errorf("a bad value of %s has the remedy %q", p.Name, text)
		}
	}
}
