package cli_test

import (
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// earlierView answers as a validator that does not know the net allocation.
type earlierView struct{ api.View }

func (v earlierView) YearObligation(year tx.Year) (tx.YearObligation, bool, error) {
	y, ok, err := v.View.YearObligation(year)
	y.AllocatedNet, y.HasAllocatedNet = 0, false
	return y, ok, err
}

func (v earlierView) Listings() ([]tx.Listing, error) {
	all, err := v.View.Listings()
	for i := range all {
		all[i].Cap = nil
	}
	return all, err
}

func TestYearShowsTheNetAllocation(t *testing.T) {
	s := clitest.NewSolo(t)
	hash := strings.Repeat("0", 64)
	issue := "issue --to entity-1 --instrument CEA23 --table " + hash + " --cosign " + s.Dir + "/keys/region.key " +
		"--cosign " + s.Dir + "/keys/region-2.key "
	s.Does("registry", strings.Fields(issue+"--stage pre --tonnes 300,000 --document A-1")...)
	s.Does("registry", strings.Fields(issue+"--stage final --tonnes 200,000 --document A-2")...)
	s.Does("verifier", strings.Fields("verification record --entity entity-1 --year 2023 --tonnes 200,000 --report "+hash)...)
	s.Does("region", strings.Fields("obligation set --entity entity-1 --year 2023 --tonnes 200,000")...)
	query := []string{"query", "year", "2023", "--api", s.Address}
	wantAll(t, clitest.MustRun(t, append(query, "--json")...), `"allocated":300000,"allocated_net":200000`)
	wantAll(t, strings.Join(strings.Fields(clitest.MustRun(t, query...)), " "), "allocated net 200,000")

	s.Set(func() { s.Lies = func(v api.View) api.View { return earlierView{v} } })
	if out := clitest.MustRun(t, append(query, "--json")...); !strings.Contains(out, `"allocated":300000}`) {
		t.Errorf("from an earlier validator: %s", out)
	}
}
