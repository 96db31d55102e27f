package desk_test

import (
	"fmt"
	"testing"

	"carbonledger/tx"
)

func TestFirstSignerLearnsThatTheProvinceSigns(t *testing.T) {
	t.Parallel()
	registry := newOffice(shortFirm(t)).seat("registry")
	for _, action := range []string{
		fmt.Sprintf("TransferByLaw?Kind=%d&From=region&To=entity-1&Instrument=CEA23&Tonnes=5", tx.Release),
		fmt.Sprintf("TransferByLaw?Kind=%d&From=entity-2&To=entity-1&Instrument=CEA23&Tonnes=5", tx.Division),
		"ForceSurrender?Entity=entity-1&Year=2023",
	} {
		contains(t, registry.propose("en/actions/"+action, "Document", "R-1").text(), "Other people must sign", "your colleagues; ")
	}
}
