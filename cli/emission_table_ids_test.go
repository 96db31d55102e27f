package cli_test

import (
	"testing"

	"carbonledger/cli/clitest"
)

func TestFullWidthCityInATable(t *testing.T) {
	list := clitest.TextFile(t, "entity,city\nentity-1,ｗｕｈａｎ\n")
	body := clitest.NewOffline(t).Body("region", "emission", "enrol", "--year", "2025", "--document", "D", "--table", list)
	if city := body.Operations[0].GetSetEnrolment().City; city != "wuhan" {
		t.Errorf("the city is %q", city)
	}
}
