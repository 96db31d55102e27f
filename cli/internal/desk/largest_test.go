package desk_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/emissionsample"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// largestSheet writes the facilities and some months of the largest lawful firm.
// full is the number of facilities whose months have the most values. The others have ordinary months.
func largestSheet(t *testing.T, full int, months ...uint32) string {
	var b strings.Builder
	b.WriteString("facility,period,field,value,method,rank,file\n,year,data_year,2025,,,\n")
	for i := range emissionsample.MostFacilities {
		p := emissionsample.Works(i)
		fmt.Fprintf(&b, "%s,facility,sector,steel,,,\n%[1]s,facility,started,2015-06-01,,,\n%[1]s,year,iron_capacity,401,,,\n", p.ID)
		for _, month := range months {
			evidence := p.Month(2025, month)
			if i < full {
				evidence = p.LargestMonth(2025, month)
			}
			for _, r := range evidence.Readings {
				origin := ",,"
				if r.Facts != nil {
					origin = "measured,1,e"
				}
				fmt.Fprintf(&b, "%s,%d,%s,%s,%s\n", p.ID, month, r.Field, r.Value, origin)
			}
		}
	}
	path := writeFile(t, "year.csv", b.String())
	must(t, os.WriteFile(filepath.Join(filepath.Dir(path), "e"), emissionsample.Content("e"), 0o600))
	return path
}

func (n *network) millProgress() tx.EmissionProgress {
	v, err := n.Ledger.View()
	must(n.T, err)
	defer v.Close()
	y, err := v.EmissionYear(2025, "mill")
	must(n.T, err)
	return y.Progress
}

// TestLargestFirm takes 50 steel enterprises, some with 400 values a month, through their year, by commands and at desks.
// Protocol version 3 begins after October is filed.
func TestLargestFirm(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	const full = 8 // facilities with the largest months, which are enough to exceed the limit of work
	n := wrap(t, clitest.NewSoloOn(t, 2, "--instrument", "CEA25:2025:70.00"))
	n.addKey("verifier", "verifier-3", "all")
	mill := n.account(tx.KeyEmittingEntity, "mill", "Mill")
	mill.Sector, mill.USCC = tx.Steel, tx.PracticeUSCC(77)
	n.submit("registry", "registry registry-2", mill)
	sheet, plan, document := largestSheet(t, full), filepath.Join(t.TempDir(), "plan.csv"), " --file "+writeFile(t, "document", "text")
	clitest.MustRun(t, "emission", "template", plan, "--sector", "steel", "--year", "2025", "--example")
	n.run("ministry emission edition publish --year 2025 --document E-1", "region emission enrol mill --year 2025 --document L-1",
		"mill emission file facilities "+sheet, "mill emission file plan "+plan+document, endOfYear)
	file := func(month uint32) {
		n.run(fmt.Sprintf("mill emission file month --month %d %s", month, largestSheet(t, full, month)))
	}
	for month := uint32(1); month <= 10; month++ {
		file(month)
	}

	key, err := keyfile.Read(filepath.Join(n.Dir, "nodes", "wuhan-1", "node.key"), "")
	must(t, err)
	known, err := tx.NewKnownVersion(n.Domain, "wuhan-1", 3, key)
	must(t, err)
	n.submit("ministry", "ministry ministry-2", &tx.SetProtocolVersion{Version: 3, From: 2026_01_06, Known: []tx.KnownVersion{known}})
	n.run("timekeeper clock set 2026-01-06T09:00:00+08:00", "timekeeper clock set 2026-01-06T09:01:00+08:00")
	file(11)
	n.run("mill emission file month --month 12 --facility works-0 " + largestSheet(t, full, 12))
	before := n.Ledger.Head().Height
	if file(12); n.Ledger.Head().Height-before != emissionsample.MostFacilities-1 {
		t.Error("a repeated filing does not continue where it ended")
	}
	n.run("mill emission file month --month 1 --facility works-0 " + largestSheet(t, full, 1))
	closure := "region emission finding close mill --year 2025 --text Accepted"
	for i := range n.millProgress().FindingsOpen {
		closure += fmt.Sprint(" ", i+1)
	}
	n.run(closure)

	// The months of version 2 are too much for the report alone.
	report := "emission file report --declare " + sheet + document
	contains(t, clitest.Run("submit", "--api", n.Address, n.Signs("mill", strings.Fields(report)...)).Out, "WORK_LIMIT")
	n.run("mill " + report)
	n.run("region emission commission mill --year 2025 --body verifier --document C-1")
	var corrections string
	for i := range emissionsample.MostFacilities {
		bought := 200_000
		if i < full {
			bought = 9000
		}
		corrections += fmt.Sprintf("%s,1,fuels.coke.bought,%d,Stock count\n", emissionsample.Works(i).ID, bought)
	}
	corrected := " --corrections " + clitest.TextFile(t, "facility,period,field,value,reason\n"+corrections)
	// The parts alone are what an interrupted command leaves.
	n.query("verifier", "emission compute mill --year 2025 --yes --pending "+t.TempDir()+corrected)
	ran := clitest.Run(n.As("verifier", strings.Fields("emission verify mill --year 2025 --yes --reference once --pending "+
		t.TempDir()+" --cosign "+n.keyPath("verifier-3")+document+corrected)...)...)
	if ran.Code != exit.Done || strings.Count(ran.Out, "accepted at height") != 1 {
		t.Fatalf("verify: %s%s", ran.Out, ran.Err[max(0, len(ran.Err)-1000):])
	}
	// The command's preview computes every month from all its values.
	tonnes := regexp.MustCompile(`verification gives ([\d,]+)`).FindStringSubmatch(ran.Err)[1]
	n.person("region").sign("en/actions/ConfirmVerification", "Entity", "mill", "Year", "2025", "Tonnes", tonnes, "Document", "V-1")
	contains(t, n.person("region-2").approveAll().text(), "Verified emissions for 2025: "+tonnes)
	n.run("mill emission object --year 2025 --text Wrong",
		"region emission decide mill --year 2025 --uphold --text Right --document O-1",
		"ministry emission edition publish --year 2025 --document E-2")

	// With a new edition, all 600 months are computed again.
	p := n.person("verifier")
	signed := p.sign("en/actions/SubmitVerification", "Entity", "mill", "Year", "2025", "Corrections", corrections, "File", "@"+sheet)
	for _, name := range []string{"verifier-2", "verifier-3"} {
		request := p.save(signed)
		p = n.person(name)
		signed = p.sign("en/review/file", "request-content", "@"+request)
	}
	contains(t, signed.text(), "Receipt Booked")
	n.run("region emission confirm mill --year 2025 --document V-2 --tonnes "+tonnes,
		"ministry emission fix-balance --year 2025 --sector steel --document B-1",
		"region emission draw-table --ready --year 2025 --stage final --document T-1",
		"registry emission issue-table 1 --year 2025"+n.cosign("region"))
	if end := n.millProgress(); end.Next != "release" || end.Verified <= end.Reported {
		t.Errorf("the year ends with %v", end)
	}
}
