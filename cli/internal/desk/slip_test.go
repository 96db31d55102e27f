package desk_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/pitfall"
	"carbonledger/internal/longtest"
)

// These tests cover the unusual values of commands and desks together, on a ledger of version 2 where CEA25 costs 70.00.

const announce = "ministry auction announce A-1 --instrument CEA25 --day 2024-02-01 --from 10:00 --until 10:30 --document M "

// signs writes a command's transaction to a file, with --yes and --stop-unusual. It expects an exit code, and a warning
// with the text or none.
func (n *network) signs(line string, code int, text string) (file, stderr string) {
	n.T.Helper()
	file = filepath.Join(n.T.TempDir(), "signed.tx")
	words := append(strings.Fields(line), "--yes", "--stop-unusual", "--out", file)
	r := clitest.Run(n.As(words[0], words[1:]...)...)
	if r.Code != code || !strings.Contains(r.Err, text) || strings.Contains(r.Err, pitfall.SlipTitle.EN) != (text != "") ||
		strings.Contains(r.Err, "%!") || strings.Contains(r.Err, pitfall.SlipsUnchecked.EN) {
		n.T.Errorf("%s: exit code %d, want %d and the warning %q:\n%s", line, r.Code, code, text, r.Err)
	}
	return file, r.Err
}

func TestSlipsOfEachKind(t *testing.T) {
	longtest.Slow(t)
	n := onVersion2(t, "engine.day=ledger engine.bidding=ledger")
	const (
		balance = "ministry emission fix-balance --given --document M "
		grid    = "ministry ccer grid-factor east --document M "
		create  = "registry instrument create CEA26 --vintage 2026 --from 2024-02-01 --price "
		ground  = " --document D --reason slip "
	)
	verify := "verifier verification record --entity entity-1 --report " + zeroHash
	issue := "registry issue --to entity-1 --instrument CEA23 --document D --table " + zeroHash
	n.signs(announce+"--reserve 60.00 --tonnes 100,000,000", exit.BadUsage, "5 times a large auction")
	n.run(announce+"--reserve 60.00 --tonnes 1,000,000"+n.cosign("registry"), verify+" --year 2022 --tonnes 100,000",
		balance+"--year 2023 --sector cement --point 0.8", grid+"--year 2022 --om 0.77 --bm 0.06", "bank deposit --to entity-2 --yuan 1,250,000",
		"ccer-registry ccer register B --project P --to entity-2 --tonnes 900,000 --document R",
		"entity-2 ccer cancel C-1 --batch B --tonnes 500 --for event")
	for _, c := range []struct{ line, ordinary, unusual, gross, text string }{
		{announce + "--tonnes 1,000,000 --reserve ", "60.00", "40.00", "6.00", "6.00 yuan is 1/11.67 of the previous close of CEA25 (70.00"},
		{announce + "--reserve 60.00 --tonnes ", "2,000,000", "200,000", "10,000,000", "是A-1已登记数量（1,000,000吨）的10倍"},
		{"ministry auction amend A-1" + ground + "--reserve ", "65.00", "", "650.00", "9.29 times"},
		{"entity-1 bidding bid A-1 --tonnes 1 --price ", "75.00", "120.00", "700.00", "10 times the previous close"},
		{create, "75.00", "", "750.00", "Reference price of CEA26"},
		{"registry instrument amend CEA25" + ground + "--price ", "75.00", "", "7.50", "Reference price of CEA25"},
		{"exchange parameter set --from 2024-02-01 price.reference.CEA25 ", "75.00", "", "7.50", "Reference price"},
		{"entity-1 bulk offer CEA25 sell 200,000 --day 2024-01-02 --price ", "66.00", "50.00", "", ""},
		{"entity-1 order sign --kind block --side sell --instrument CEA25 --tonnes 200,000 --day 2024-01-02 --reference S --limit ",
			"66.00", "50.00", "", ""},
		{"ccer-exchange ccer set-price B --document P --price ", "90.00", "", "900.00", "Price of B"},
		{"ccer-exchange ccer trade B --seller entity-2 --buyer entity-1 --tonnes 5 --price ", "50.00", "", "5.00", "Price of B"},
		{balance + "--year 2024 --sector aluminium --point ", "1.56", "", "15.6", "15.6 is 9.75 times a typical intensity of aluminium"},
		{balance + "--year 2024 --sector cement --point ", "0.79", "0.59", "0.079", "1/10.13 of"},
		{"ministry emission correct-balance --given --year 2023 --sector cement" + ground + "--point ", "0.79", "", "7.9", "Balance point"},
		{grid + "--year 2023 --bm 0.1 --om ", "0.78", "0.58", "7.8", "Operating margin of east"},
		{grid + "--year 2023 --om 0.78 --bm ", "0.07", "", "0.7", "11.67 times the value for 2022"},
		{verify + " --year 2023 --tonnes ", "120,000", "30,000", "1,000,000", "10 times its verified emissions of 2022"},
		{"region obligation set --entity entity-1 --year 2022 --tonnes ", "95,000", "", "10,000", "1/10 of"},
		{"region obligation correct --entity entity-1 --year 2022 --report " + zeroHash + ground + "--tonnes ",
			"130,000", "", "1,300,000", "13 times"},
		{issue + " --stage final --tonnes ", "98,000", "", "9,800", "Allocation to entity-1"},
		{issue + " --stage pre --tonnes ", "35,000", "", "7,000", "Allocation to entity-1"},
		{issue + " --stage adjustment --tonnes ", "-5", "", "900,000", "Allocation to entity-1"},
		{"ministry parameter set --from 2024-02-01 fee.ccer.buy ", "3/10000", "6/1000", "3/100", "3/100 = 3 % is 30 times"},
		{"ministry parameter set --from 2024-02-01 fee.vat ", "13/100", "", "6/10", "60 %"},
		{"ministry parameter set --from 2024-02-01 order.listed.least ", "100", "", "1000000", "1000 times a large lot"},
		{"bank deposit --to entity-2 --yuan ", "9,000,000", "12,500,000", "125,000,000", "100 times its balance"},
		{"bank deposit --to entity-1 --yuan ", "20,000,000", "200,000,000", "2,000,000,000", "20 times a large deposit"},
		{"entity-2 ccer cancel C-2 --batch B --for event --tonnes ", "20,000", "", "500,000", "1000 times the holder's largest"},
	} {
		n.signs(c.line+c.ordinary, exit.Done, "")
		if c.unusual != "" {
			n.signs(c.line+c.unusual, exit.Done, pitfall.SlipTitle.ZH)
		}
		if c.gross != "" {
			n.signs(c.line+c.gross, exit.BadUsage, c.text)
			n.signs(c.line+c.gross+" --confirm-unusual "+c.gross, exit.Done, c.text)
		}
	}

	table := "verifier verification record --year 2023 --report " + zeroHash + " --table " +
		writeFile(t, "verified.csv", "entity,tonnes\nentity-1,1000000\nentity-2,900000000\n")
	_, refused := n.signs(table, exit.BadUsage, "Emissions of entity-2")
	n.signs(table+" --confirm-unusual 1000000", exit.BadUsage, "--confirm-unusual 900,000,000")
	code := " " + regexp.MustCompile(`--confirm-unusual all-\w+`).FindString(refused)
	n.signs(table+code, exit.Done, "Emissions of entity-1")
	n.signs(create+"750.00"+code, exit.BadUsage, "750.00")
}

func TestSlipsOnEveryWayToSign(t *testing.T) {
	n := onVersion2(t, "")
	const line = "ministry emission fix-balance --given --document M --year 2024 --sector aluminium --point 15.6"
	const confirmed, text = " --confirm-unusual 15.60", "9.75 times"
	n.signs(line+" --confirm-unusual 1.56", exit.BadUsage, "--confirm-unusual 15.6")
	n.signs(line+" --prepare", exit.BadUsage, text)
	n.warns(line + " --dry-run")
	file, _ := n.signs(line+confirmed, exit.Done, text)
	n.signs("registry cosign "+file, exit.BadUsage, text)
	n.signs("registry cosign "+file+confirmed, exit.Done, text)
	contains(t, n.person("registry").propose("en/review/file", "request"+form.ContentSuffix, "@"+file).text(), text)

	offline := append(strings.Fields(announce + "--tonnes 100,000 --reserve 6.00 --yes --stop-unusual --party ministry")[1:],
		"--genesis", n.Genesis, "--key", n.keyPath("ministry"), "--out", file+".offline")
	clitest.MustFail(t, exit.BadUsage, "the genesis price", offline...)

	id := regexp.MustCompile(`approve (\w+)`).FindStringSubmatch(n.warns(line + confirmed + " --prepare"))[1]
	n.signs("ministry approve "+id, exit.BadUsage, text)
	colleague := n.person("ministry-2")
	check := colleague.propose("zh/review?id="+id, "do", "approve")
	contains(t, check.text(), pitfall.SlipTitle.ZH, "平衡值为15.6", "9.75倍")
	code := regexp.MustCompile(`all-[0-9a-f]{8}`).FindString(check.html)
	for _, incomplete := range [][]string{nil, {"slips", code}, {"slips", "all-00000000", "unusual", "on"}} {
		contains(t, colleague.post(check.path, incomplete...).text(), "没有签名")
	}
	contains(t, colleague.post(check.path, "slips", code, "unusual", "on").text(), "已复核")
}
