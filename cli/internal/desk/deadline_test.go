package desk_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
)

// blockedReport is a year whose months are all filed, and whose last open finding is answered.
func blockedReport(t *testing.T) (n *network, sheet string) {
	n, sheet = inApril(t)
	n.run(endOfYear, "entity-1 emission file month --month 1,2,3,4,5,6,7,8,9,10,11,12 "+sheet,
		"entity-1 emission finding answer 1 --year 2025 --text Late",
		"region emission finding close entity-1 2 3 4 5 6 7 8 9 10 --year 2025 --text Accepted")
	return n, sheet
}

func TestDeadlineStaysInViewWhileBlocked(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := blockedReport(t)
	company, province := n.person("entity-1"), n.person("region")
	bothSee := func(parts ...string) {
		t.Helper()
		for _, p := range []*person{company, province} {
			contains(t, p.get("en/").text(), parts...)
		}
	}
	bothSee("the annual report", "Due 2026-03-31")
	n.run("timekeeper clock set 2026-03-30T09:00:00+08:00")
	bothSee("the annual report", "Due 2026-03-31, tomorrow")
	company.get("en/").mustNotSay(t, "Nothing waits for you")

	// The deadline stays while the closing waits for a second signer, whose request only expires.
	n.run("region policy set CloseFinding --persons 2")
	province.sign("en/findings?year=2025", "pick", "entity-1/1", "conclusion", "Accepted")
	second := n.person("region-2")
	bothSee("the annual report", "Due 2026-03-31, tomorrow")
	home := second.get("en/")
	contains(t, home.text(), "Due 2026-03-31, tomorrow", "Expires 2026-04-")
	home.mustNotSay(t, "Due 2026-04-")
	for _, s := range []shown{second.get("en/review"), second.followLink(home, "review?id=")} {
		contains(t, s.text(), "Expires")
		s.mustNotSay(t, "Deadline")
	}
	second.approveAll()
	contains(t, second.get("en/review/finished?download=requests").html, "Outcome,Deadline")

	n.run("entity-1 emission file report --declare " + sheet + " --file " + sheet)
	bothSee("Commission a verification body for 2025", "Due 2026-06-30")
	n.run("region emission commission entity-1 --year 2025 --body verifier --document C-1")
	bothSee("Verify the report for 2025", "Due 2026-06-30")
	n.run("verifier emission verify entity-1 --year 2025 --file "+sheet+" --cosign "+n.keyPath("verifier-3"),
		"region emission finding raise entity-1 --year 2025 --text Why")
	bothSee("the confirmation", "Due 2026-06-30")

	// A finding after the confirmation blocks nothing that has a deadline.
	n.run("region emission finding close entity-1 11 --year 2025 --text Fine",
		"region emission confirm entity-1 --year 2025 --tonnes 2,355,346 --document V-1",
		"region emission finding raise entity-1 --year 2025 --text Again")
	for _, p := range []*person{company, province} {
		p.get("en/").mustNotSay(t, "the confirmation", "2026-06-30")
	}
}

func TestReportIsNotDeclaredWithoutItsTotal(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	const form = "en/emissions/file/report?year=2025"
	n, sheet := blockedReport(t)
	n.addKey("entity-1", "entity-1+manager", "all")
	n.run("entity-1 policy set FileReport --persons 2")
	clerk, manager := n.person("entity-1"), n.person("entity-1+manager")
	blank := clerk.get(form)
	check := clerk.propose(form, "document", "@"+filepath.Join(filepath.Dir(sheet), "report.txt"), "declared", "yes")
	clerk.post(check.path)
	refused := manager.followLink(manager.get("en/review"), "review?id=")
	contains(t, refused.text(), "The ledger would reject this", "See the findings")

	filing := clitest.Run(n.As("entity-1", "emission", "file", "report", sheet, "--file", sheet, "--declare", "--dry-run")...)
	prepared := regexp.MustCompile(`[0-9a-f]{64}`).FindString(refused.text())
	approval := clitest.Run(append(n.As("entity-1", "approve", prepared, "--dry-run"), "--key", n.keyPath("entity-1+manager"))...)
	n.run("region emission finding close entity-1 1 --year 2025 --text Accepted")
	_, reported, _ := strings.Cut(manager.approveAll().spaced(), "Reported emissions for 2025: ")
	total, _, _ := strings.Cut(reported, ".")
	contains(t, total, "2,3", " t")
	contains(t, filing.Err, "各月存证合计: "+total)
	contains(t, approval.Err, "各月存证合计: "+total)
	for _, s := range []shown{blank, check} {
		contains(t, s.spaced(), total, "See the findings")
		contains(t, clerk.get(clerk.linkTo(s, "See the findings")).text(), "Emissions of 2025")
	}
	if text := blank.spaced(); strings.Index(text, "Open findings: 1") > strings.Index(text, total) {
		t.Errorf("the form does not begin with the findings: %s", text)
	}
	clerk.get(form).mustNotSay(t, "Open findings")
}

func TestMissingMonthDoesNotHideTheReportsDeadline(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := inApril(t)
	company, province := n.person("entity-1"), n.person("region")
	company.get("en/").mustNotSay(t, "annual report")
	n.run(endOfYear, "entity-1 emission file month --month 1,2,3,4,5,6,7,8,9,10,11 "+sheet,
		"region emission finding close entity-1 1 2 3 4 5 6 7 8 9 10 --year 2025 --text Accepted",
		"timekeeper clock set 2026-03-30T09:00:00+08:00")
	contains(t, company.get("en/").text(), "Missing filings block the annual report for 2025", "Due 2026-03-31, tomorrow")
	home := province.get("en/")
	contains(t, home.text(), "Annual reports for 2025 are outstanding", "Due 2026-03-31, tomorrow")
	home.mustNotSay(t, "Nothing waits for you")

	n.run("ministry parameter set emission.deadline.2026-03-31 2026-04-15 --from 2026-03-31", "timekeeper clock set 2026-03-31T09:00:00+08:00")
	for _, p := range []*person{company, province} {
		contains(t, p.get("en/").text(), "Due 2026-04-15")
	}
}
