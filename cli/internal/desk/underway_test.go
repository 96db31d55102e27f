package desk_test

import (
	"strings"
	"testing"

	"carbonledger/internal/longtest"
)

func TestHomeDoesNotAskForWhatIsUnderWay(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := confirmedYear(t)
	officer := n.person("region")
	begun := func(task string) {
		t.Helper()
		home := officer.get("en/").text()
		if contains(t, home, "Under way: "+task); strings.Count(home, task) != 1 {
			t.Fatalf("%q is asked for again: %s", task, home)
		}
	}
	contains(t, officer.get("en/firms/entity-1?year=2025&letter=1").text(), "2,366,974 t expected from the allocation")
	officer.sign("en/actions/DrawTable", "Year", "2025", "Stage", "2", "Entries", "entity-1", "Document", "T-1")
	begun("Allocate allowances")
	n.person("region-2").approveAll()
	begun("Allocate allowances")
	officer.sign("en/allocation/2025/1")
	begun("Issue: Allocation table 1")
}

func TestHomeKnowsAFormThatIsUnderWay(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.run("exchange policy set OpenDay --persons 2")
	n.person("exchange").sign("en/actions/OpenDay", "Day", "2024-01-02")
	contains(t, n.person("exchange-2").get("en/").text(), "Under way: Open trading for 2024-01-02")
}

func TestHomeDropsARefusalOnceANewApplicationIsUnderWay(t *testing.T) {
	t.Parallel()
	n, apply := shortFirm(t), "entity-1 surrender --instrument CEA22 --tonnes 10 --year 2023 --application "
	clerk := n.person("entity-1")
	n.run(apply+"A", "region application decide entity-1/A --refuse --remark Incomplete")
	contains(t, clerk.tasks(), "Incomplete")
	n.run(apply + "B")
	if home := clerk.tasks(); strings.Contains(home, "Incomplete") {
		t.Errorf("the refusal is still a task: %s", home)
	}
}

func TestACorrectionUnderWayHidesNoMonthThatIsDue(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n, sheet := inApril(t)
	n.addKey("entity-1", "entity-1+second", "view,approve")
	n.run("entity-1 emission file month --month 1,2 "+sheet, "entity-1 policy set FileEvidence --persons 2")
	p := n.person("entity-1")
	p.post(p.editGrid(p.get(gridForm), gridCell(1, "hours"), "601").path)
	contains(t, p.get("zh/").text(), "等待他人办理", "请存证3月数据")
}
