package desk_test

import (
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

// Version 2 accepts all of this, so only the client can warn.
func TestPitfallsOfCredits(t *testing.T) {
	longtest.Slow(t)
	n := onVersion2(t, "one.person=on")
	n.submit("ministry", "ministry", n.account(tx.MarketRegulator, "regulator", "Regulator"), n.account(tx.VerificationBody, "body", "Body"),
		n.account(tx.CertificateCentre, "centre", "Centre"), n.account(tx.RegionDepartment, "js", "江苏省生态环境厅"))
	for _, code := range []string{"01-002", "14-001"} {
		approval := " --document A --field " + code[:2] + n.cosign("ministry")
		n.run("ministry ccer publish-methodology CCER-"+code+" --text "+zeroHash,
			"regulator ccer approve-body verifier"+approval, "regulator ccer approve-body body"+approval)
	}
	n.run("ministry ccer grid-factor east --year 2021 --om 0.8 --bm 0.2 --document G")
	fails := func(code int, want, party, line string) {
		t.Helper()
		clitest.MustFail(t, code, want, n.As(party, strings.Fields(line+" --yes --stop-unusual")...)...)
	}

	publish := "entity-1 ccer publish-project P --version V01 --region js --built 2020-01-01 --from 2021-01-01 --body verifier --design " +
		zeroHash + " --methodology "
	wind := publish + "CCER-01-002 --until 2030-12-31 --fact distance_km=36 --facility "
	n.warns(wind + "发改〔2019〕114号 --grid east")
	n.wouldWarn(wind+"发改[2019]第114号 --grid northeast", "another spelling", "not the province's")
	n.warns(publish + "CCER-14-001 --until 2050-12-31 --facility F --fact years_without_forest=5 --fact plot_m2=900 --fact wetland=no " +
		"--fact cleared_percent=5% --fact kind=timber --fact title=yes")
	n.run("timekeeper clock set 2024-03-01")
	opinion := " --opinion " + zeroHash + " --commitment " + zeroHash
	for _, p := range []string{"1", "2"} {
		review := "ccer-registry ccer review " + p + " --document R --review "
		n.run("verifier ccer attest "+p+opinion, "entity-1 ccer apply "+p+" --commitment "+zeroHash, review+"1", review+"2", review+"3")
	}

	report := "ccer publish-report --from 2023-12-01 --until 2023-12-31 --body body --report-file " + zeroHash
	slip := report + " 1 --value 2023:imported_mwh=0 --value 2023:exported_mwh=150000000"
	fails(exit.BadUsage, "outside 0 to", "entity-1", slip)
	n.run("entity-1 " + slip + " --confirm-unusual IMPOSSIBLE_VALUE")
	fails(exit.BadUsage, "outside 0 to", "ccer-registry", "ccer review 1 --report 1 --review 3 --tonnes 75,000,000 --document R")
	n.run("entity-1 ccer withdraw 1 --report 1",
		"entity-1 "+report+" 1 --value 2023:imported_mwh=0 --value 2023:exported_mwh=0 --value 2023:exported_uncalibrated_mwh=150000")

	certificates := func(rows string) string {
		return "ccer report-certificates --table " + writeFile(t, "sold.csv", "项目编号,月份,报文编号,已售（万千瓦时）\n"+rows)
	}
	fails(exit.Failed, "has no year", "centre", certificates("1,12月,G-1,15000\n"))
	sold := "centre " + certificates("000001,2023年12月,G-1,15000\n1,2023-11,G-2,0\n")
	contains(t, n.warns(sold), "2 of 2 reported")
	contains(t, n.warns(sold), "2 of them before")
	contains(t, n.query("centre", "ccer green-certificates --project 1"), "150000")
	n.wouldWarn("body ccer attest 1 --report 2"+opinion, "sold as green certificates")

	n.warns("entity-1 "+report+" 2 --value 2023:biomass=-900", "all earlier days")
	n.wouldWarn("body ccer attest 2 --report 1"+opinion, "all earlier days", "a year with a loss")
}
