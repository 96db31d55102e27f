//go:build unix

package compat

import (
	"fmt"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"carbonledger/internal/longtest"
	"carbonledger/internal/release"
)

// TestChangesAfterActivation makes changes on the stored network of version 2 after it has activated version 3.
// A version begins on a later day, so the stored orders lapse first. A session's lock outlives the activation.
func TestChangesAfterActivation(t *testing.T) {
	longtest.Slow(t)
	reservePorts(t)
	n := unpack(t, filepath.Join("testdata", release.Version2))
	n.Start(n.Validators...)
	ask := asking(t, n)
	do := func(lines ...string) {
		t.Helper()
		for _, line := range lines {
			ask(line + " --yes")
		}
	}
	shows := func(query, want string) {
		t.Helper()
		if have := fmt.Sprint(ask("@auditor query " + query)); !strings.Contains(have, want) {
			t.Errorf("query %s lacks %s: %s", query, want, have)
		}
	}
	do("@entity-2 bidding apply D-8 --instrument CEA23 --tonnes 100,000 --mode uniform",
		"@exchange bidding schedule D-8 --day 2026-03-17 --from 10:00 --until 10:30",
		"@@ministry protocol set 3 --from 2026-03-12",
		"@timekeeper clock set 2026-03-12T10:00:00+08:00",
		"@exchange day state 2026-03-03 --trades 3 --tonnes 35,500 --yuan 2,240,250.00 "+
			"--tradable CEA23=800,000 --tradable CEA24=80,000 --tradable CEA25=0",
		"@bank day state 2026-03-03 --money 90,000,000.00",
		"@@registry day reconcile 2026-03-03",
		"@timekeeper clock set 2026-03-12T10:01:00+08:00")
	shows("session D-8", "state:funded")

	// entity-1 holds 394,500 t, so the freeze needs 500 t of its order.
	do("@entity-1 order place CEA23 sell 2,000 --price 70.50 --reference S-10",
		"@entity-2 order place CEA23 sell 6,000 --price 70.50 --reference S-11",
		"@@court freeze F-1 --holder entity-1 --instrument CEA23 --tonnes 393,000",
		"@@registry account restrict entity-2 --restriction use --document R-1")
	shows("order entity-1 S-10", "quantity:1500 ")
	shows("order entity-2 S-11", "end_cause:restriction")
	shows("session D-8", "end_cause:restriction")

	// The successor's own table was drawn before the merger, and is issued after it.
	do("@@registry transfer-by-law --kind release --from region --to plant --instrument CEA25 --tonnes 2,389,564 --document L-1"+regionCosigns,
		"@@registry account merge --from plant --to kiln --document M-1"+regionCosigns,
		"@@registry emission issue-table 2 --year 2025"+regionCosigns)
	lots := ask("@auditor query lots kiln --instrument CEA25")["lots"].([]any)
	issued, err := strconv.Atoi(fmt.Sprint(lots[0].(map[string]any)["tonnes"]))
	if err != nil || issued <= 0 {
		t.Fatalf("the table issued %v", lots)
	}
	shows("obligations 2025", fmt.Sprintf("allocated:%d completed: due:%d entity:kiln", 2_389_564+issued, 2_366_974+696_424))
	awaitAudit(t, n)
}
