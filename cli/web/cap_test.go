package web_test

import (
	"strings"
	"testing"

	"carbonledger/cli/clitest"
)

func TestCapIsShownBeforeAYearHasObligations(t *testing.T) {
	t.Parallel()
	s := clitest.NewSolo(t, "--parameter", "one.person=on", "--parameter", "allocation.cap.2023=500000")
	play(s, "registry issue --stage final --to entity-1 --instrument CEA23 --tonnes 300,000 --document D --table "+
		strings.Repeat("0", 64)+" --cosign "+s.Dir+"/keys/region.key")
	pageShows(t, site(t, s)+"/en/compliance", "Caps", "CEA23", "500,000", "300,000", "200,000")
	play(s, "ministry parameter set allocation.cap.2023 250,000 --from 2024-01-02")
	pageShows(t, site(t, s)+"/compliance", "250,000", "CEA23的总量低于已用量")
}
