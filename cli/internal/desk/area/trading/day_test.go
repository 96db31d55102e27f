package trading

import (
	"strings"
	"testing"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/tx"
)

func TestProtectionAfterAnOutageIsExplained(t *testing.T) {
	status := &tx.VenueStatus{ProtectedUntil: tx.Day(20240103).At(10*60 + 5)}
	for l, want := range map[page.Language]string{
		page.English: "Until 10:05:00, orders from before", page.Chinese: "10:05:00之前只能撤单",
	} {
		if got := hoursNote(&core.Visit{Language: l}, "", status); !strings.Contains(got, want) {
			t.Errorf("%q is missing from %q", want, got)
		}
	}
}
