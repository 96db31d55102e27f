package desk_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/internal/desk"
	"carbonledger/internal/longtest"
	"carbonledger/node/audit"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

// busyNetwork has something to show on every screen.
func busyNetwork(t *testing.T, dir string) *network {
	n := newNetwork(t, "engine.day=ledger engine.listed=ledger engine.block=ledger one.person=on persons.Deposit=2 "+
		"obligation.deadline.2023=2024-12-31 obligation.deadline.2024=2026-01-20", "--instrument", "CEA25:2025:70.00")
	sheet, issue := filepath.Join(dir, "year.csv"),
		"registry issue --stage adjustment --document D --table "+zeroHash+n.cosign("region")
	n.Does("registry", "account", "change", "entity-1", "--name", "示例东湖热电有限公司", "--document", "N-1")
	n.Does("exchange", "notice", "--document", "N-1", "--kind", "incident", "--title",
		"交易系统短暂中断", "--began", "2024-01-02",
		"--text", writeFile(t, "notice.txt", "Trading paused for four minutes.\nNo order was lost.\n"))
	n.run(
		"ministry emission edition publish --year 2025 --document E-1",
		"region emission enrol entity-1 entity-2 --year 2025 --document L-1",
		"entity-1 emission file facilities "+sheet, "entity-1 emission file plan "+sheet+" --file "+sheet,
		issue+" --to entity-1 --instrument CEA23 --tonnes 71,000", issue+" --to entity-1 --instrument CEA22 --tonnes 10,000",
		issue+" --to entity-2 --instrument CEA23 --tonnes 400,000", "bank deposit --to entity-1 --yuan 1,250,000",
		"entity-2 holding move --instrument CEA23 --tonnes 300,000 --to trading",
		"timekeeper clock set 2026-01-05T13:00:00+08:00",
	)
	for _, o := range [][3]string{{"entity-1", "2023", "1,000"}, {"entity-1", "2024", "85,000"},
		{"entity-2", "2024", "90,000"}} {
		row := fmt.Sprintf(" --entity %s --year %s --tonnes %s --confirm-unusual %[3]s", o[0], o[1], o[2])
		n.run("verifier verification record --report "+zeroHash+row, "region obligation set"+row)
	}
	n.run(
		"entity-1 surrender --instrument CEA23 --tonnes 1,000 --year 2023 --application S-1",
		"region application decide entity-1/S-1 --approve",
		"entity-2 surrender --instrument CEA23 --tonnes 90,000 --year 2024 --application S-1",
		"entity-2 order place CEA23 sell 3,000 --price 79.45", "entity-2 order place CEA23 sell 9,000 --price 79.60",
		"entity-2 bulk offer CEA23 sell 150,000 --price 77.70", "entity-1 order place CEA23 buy 700 --price 78.10",
		"entity-1 emission file month --month 1,2 "+sheet, "entity-1 emission finding answer 1 --year 2025 --text Sorry",
		"bank deposit --to entity-2 --yuan 500,000 --prepare",
	)
	return n
}

// TestEveryScreen inspects each kind of screen at both widths, and in both languages. The sample has one language.
func TestEveryScreen(t *testing.T) {
	b, dir, pictures := newBrowser(t), exampleYear(t), t.ArtifactDir()
	b.bilingual = true
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	n, year := busyNetwork(t, dir), yearOnTheCommandLine(t, dir)
	closedDay, evening := wrap(t, clitest.Traded(t)), shortFirm(t)
	evening.run("timekeeper clock set 2024-01-02T15:00:00+08:00", "timekeeper clock set 2024-01-02T15:01:00+08:00")
	settler := evening.person("bank")

	config := n.config("entity-1")
	config.Practice = &desk.Practice{Lobby: "/", NextDay: func(context.Context) (uint64, error) { return 0, nil }}
	unconfirmed := n.Signs("entity-1", "holding", "move", "--instrument", "CEA23", "--tonnes", "7", "--to", "trading")
	must(t, os.Rename(unconfirmed, filepath.Join(config.PendingDir, "desk-unconfirmed.tx")))
	firm, province, bank, filed := sit(t, config), n.person("region"), n.person("bank-2"), year.person("region")
	config = n.config("ministry")
	config.Backups = []desk.Backup{audit.Directory(n.Publish())}
	ministry := sit(t, config)

	draftOf := func(s shown) string { return strings.TrimPrefix(s.path, "en/") }
	links := firm.links(firm.get("en/"))
	outcomeUnknown := firm.get(links[slices.IndexFunc(links, func(l string) bool { return strings.HasPrefix(l, "en/check/") })])
	receipt, secondTab := firm.sign("en/actions/MoveHolding", move...), firm.propose("en/actions/MoveHolding", move...)
	contains(t, outcomeUnknown.text(), "The outcome is not known yet")
	contains(t, secondTab.text(), "You signed exactly the same")
	sheet, attached := filepath.Join(dir, "year.csv"), "@"+filepath.Join(dir, "unit-1-2025-03.txt")
	table := "@" + writeFile(t, "table.csv", "entity,tonnes\nentity-1,100\nentity-2,200\n")
	ownKey := "people/" + new(n.key("entity-1").Public()).String()
	screens := map[*person][]string{
		firm: {
			"", "account", "account/statement", "market?instrument=CEA23", "surrender", "surrender/certificate?year=2023",
			"emissions?year=2025&month=unit-1/1", "emissions/file/evidence", "emissions/file/plan", "emissions/file/report",
			"emissions/grid?year=2025&month=1", "actions/OfferBlock", "actions/RetireCCER",
			"people/policy", "people/loss", ownKey, ownKey + "/replace", ownKey + "/revoke", "review/finished",
			"ccer", "notices", "notices/1",
			"actions", "actions/PublishProject", "practice", "nothing",
			draftOf(firm.propose("en/surrender", "year", "2024", "vintage-CEA22", "10,000", "vintage-CEA23", "70,000")),
			draftOf(firm.propose("en/actions/RepayReceivable", "Instrument", "CEA23", "Tonnes", "99,000")),
			draftOf(firm.propose("en/emissions/file/evidence", "sheet-content", "@"+sheet, "attachments",
				attached, "month", "3")),
			draftOf(receipt), draftOf(secondTab), draftOf(outcomeUnknown),
		},
		province: {
			"", "firms", "firms/entity-1", "firms/entity-1?letter=1", "applications", "allocation/obligations", "emissions",
			"emissions/firm/entity-1?part=facilities", "emissions/firm/entity-1?part=plan",
			"emissions/select/enrolment", "emissions/select/confirmation", "tables/SetEnrolment",
			"emissions/firm/entity-1", "findings", "review/file",
			draftOf(province.sign("en/allocation", "sheet-content", table, "instrument", "CEA23", "stage",
				"3", "document", "HB-1")),
		},
		filed:                        {"allocation", "allocation/2025/1", "emissions/firm/entity-1?part=report"},
		bank:                         {"", "money", "review"},
		closedDay.person("exchange"): {"day"},
		settler:                      {draftOf(settler.sign("en/actions/StateTotals", "Day", "2024-01-02", "Money", "150")), "day"},
		n.person("verifier"):         {"actions/SubmitVerification", "emissions/verifications"},
		n.person(n.open(tx.Court, "tribunal", "示例法院")): {"freezes"},
		ministry: {"openings/file", "openings/recovery", "network", "actions/PublishNotice",
			"parameters", "parameters?Name=obligation.vintages", "actions/PublishMethodology", "actions/RemoveValidator"},
	}
	name := strings.NewReplacer("/", "_", "?", "_", "&", "_").Replace
	for p, paths := range screens {
		b.at(p)
		all := slices.Concat(prefixed("zh/", paths), prefixed("en/", paths))
		var sample []string // has each screen in one language
		for i, path := range paths {
			sample = append(sample, []string{"zh/", "en/"}[i%2]+path)
		}
		for _, path := range longtest.Size(sample, all) {
			b.do(chromedp.Navigate(p.root + path))
			if text := b.text(); !strings.HasSuffix(path, "nothing") &&
				(strings.Contains(text, "cannot be shown") || strings.Contains(text, "无法显示")) {
				t.Errorf("%s: %s", path, text)
			}
			b.inspect(string(axe), pictures, name(p.party+"-"+path))
		}
	}

	// What only a submitted form shows, and the page for whoever lacks the first address.
	for _, l := range [][3]string{{"zh", "下一步", "计算"}, {"en", "Continue", "Calculate"}} {
		b.do(chromedp.Navigate(firm.root + l[0] + "/actions/Pledge"))
		b.click(l[1]).inspect(string(axe), pictures, l[0]+"-mistakes")
		for variant, file := range map[string]string{"trial": sheet,
			"refused": editedCopy(t, sheet, "hours,600,h", "hours,800,h")} {
			b.do(chromedp.Navigate(firm.root+l[0]+"/emissions/file/trial"),
				chromedp.SetUploadFiles(chromedp.CSS("#sheet-content"), []string{file}))
			b.click(l[2]).inspect(string(axe), pictures, l[0]+"-"+variant)
		}
		b.do(chromedp.Navigate(firm.origin + "/?language=" + l[0]))
		b.inspect(string(axe), pictures, l[0]+"-no-session")
	}
}

func prefixed(prefix string, all []string) (with []string) {
	for _, s := range all {
		with = append(with, prefix+s)
	}
	return with
}
