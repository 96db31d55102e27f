package desk_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

// offersExactly checks the values of a list, apart from its empty choice.
func (s shown) offersExactly(t *testing.T, name string, want ...string) {
	t.Helper()
	var got []string
	list := regexp.MustCompile(`(?s)<select id="` + name + `".*?</select>`).FindString(s.html)
	for _, m := range regexp.MustCompile(`value="([^"]+)"`).FindAllStringSubmatch(list, -1) {
		got = append(got, m[1])
	}
	if list == "" || !slices.Equal(got, want) {
		t.Errorf("%s of %s offers %v, want a list of %v", name, s.path, got, want)
	}
}

func penalized(t *testing.T) *network {
	n := newNetwork(t, "one.person=on")
	n.submit("region", "region", &tx.RecordEnforcement{Entity: "entity-1", Year: 2023, Offence: 1, Order: "Correct it",
		Due: 20240601, Document: "罚-1"})
	return n
}

func TestMinistryPenalizesALaboratory(t *testing.T) {
	t.Parallel()
	n := penalized(t)
	n.run("ministry emission edition publish --year 2023 --document E")
	ministry, code := n.person("ministry"), tx.PracticeUSCC(77)
	contains(t, ministry.get("zh/actions/RecordEnforcement?Year=2023").html, "出具不实或虚假的检验检测报告")
	ministry.sign("en/actions/RecordEnforcement", "Entity-other", code, "Kind", "3", "Name", "East Lab", "Year", "2023",
		"Offence", "3", "OtherOffence", "false-test-report", "Fine", "50000", "Due", "2023-06-01", "Document", "M-1")
	list := ministry.get("en/corrections/decisions").text()
	contains(t, list, "East Lab", "False test report", "Overdue")
	if strings.Contains(list, "罚-1") {
		t.Error("the ministry is offered a province's decision")
	}
	ministry.get("en/actions/CloseEnforcement?Entity-other="+code).offersExactly(t, "Decision", "M-1")
	ministry.sign("en/actions/CloseEnforcement", "Entity-other", code, "Decision", "M-1", "Revoked", "false",
		"Day", "2023-07-01", "Document", "R")
	contains(t, ministry.get("en/corrections/decisions").text(), "Fulfilled")
}

func TestMinistryPenalizesATrader(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "one.person=on")
	n.submit("ccer-registry", "ccer-registry ccer-registry-2", n.account(tx.CCERParticipant, "fund", "A fund"))
	ministry := n.person("ministry")
	contains(t, ministry.get("en/actions/RecordEnforcement").html, `value="fund"`)
	contains(t, ministry.get("en/firms/fund").html, "actions/RecordEnforcement")
	if page := n.person("region").get("en/firms/fund"); strings.Contains(page.html, "actions/RecordEnforcement") {
		t.Error("a province is offered a decision against a trader that is not registered in it")
	}
	ministry.sign("en/actions/RecordEnforcement", "Entity", "fund", "Year", "2023", "Offence", "1", "Fine", "50000",
		"Due", "2024-06-01", "Document", "M-1")
	contains(t, ministry.get("en/firms/fund").html, "corrections/decisions")
	contains(t, ministry.get("en/corrections/decisions?party=fund").text(), "A fund", "M-1")
	ministry.get("en/actions/CloseEnforcement?Entity=fund").offersExactly(t, "Decision", "M-1")
}

func TestGeneratedLists(t *testing.T) {
	t.Parallel()
	n := penalized(t)
	province, registry := n.person("region"), n.person("registry")
	province.get("zh/actions/CommissionBody").offersExactly(t, "Body", "verifier")
	contains(t, province.get("en/actions/CloseEnforcement").text(), "First choose: Company")
	contains(t, province.get("en/actions/CloseEnforcement?Entity=entity-2").text(), "no record at present")
	province.get("en/actions/CloseEnforcement?Entity=entity-1&Decision=X").offersExactly(t, "Decision", "罚-1", "X")
	updated := province.post("en/actions/CloseEnforcement", "Entity", "entity-1", "redisplay", "Entity")
	if updated.offersExactly(t, "Decision", "罚-1"); updated.status != 200 {
		t.Error("updating the lists submits the form")
	}

	group := []string{"Party", "entity-1", "Document", "G", "Group-other", "华中集团"}
	contains(t, registry.sign("en/actions/SetGroup", group...).text(), "Booked")
	registry.get("en/actions/SetGroup").offersExactly(t, "Group", "华中集团")
	contains(t, registry.post("en/actions/SetGroup", append(group, "Group", "B")...).text(), "Keep only one")

	n.addKey("registry", "registry+blind", "prepare")
	blind := n.person("registry+blind")
	blind.typesIdentifiers = true
	contains(t, blind.get("en/actions/SetGroup").html, "The choices cannot be read", `type="text" id="Group"`)
}

func TestGeneratedRows(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "one.person=on")
	province, ministry := n.person("region"), n.person("ministry")
	const draw = "en/actions/DrawTable?Year=2025&Stage=1&Document=T&Entries=entity-1,50"
	contains(t, province.get(draw).html, `value="entity-1" selected`, `value="50"`, `name="Entries-rows" value="1"`)
	contains(t, province.post(draw, "Entries-rows", "1", "redisplay", "Entries").html, `name="Entries-3-Entity"`)
	contains(t, province.post(draw, "Entries-rows", "2", "Entries-1-Share", "40").html, `href="#Entries-1-Entity"`, `value="40"`)
	check := province.propose(draw, "Entries-rows", "2", "Entries-1-Entity", "entity-2").text()
	if contains(t, check, "Entity 2"); strings.Contains(check, "Entity 1") {
		t.Error("a row of the address stays after it was emptied")
	}

	const calendar = "en/actions/SetCalendar?Year=2027&Closed-rows=2&Closed-0-First=2027-10-01&Closed-1-First=2027-01-01"
	contains(t, ministry.post(calendar, "Closed-0-Last", "2027-09-30").text(), "must follow the first")
	contains(t, ministry.sign(calendar, "Closed-0-Last", "2027-10-07").text(), "Booked", "2027-01-01", "2027-10-07")

	const opening = "en/actions/OpenAccount?Id=audit&Name=Audit&Role=7"
	var files []string
	for i, key := range n.account(tx.Auditor, "audit", "Audit").Keys {
		files = append(files, "Keys-content", "@"+writeFile(t, fmt.Sprint(i, ".txt"), clitest.ProvenWord(&key)+"\r\n"))
	}
	private := ministry.post(opening, "Keys-content", "@"+n.keyPath("audit"))
	if contains(t, private.text(), "never accept a private key"); private.keptFiles() != nil {
		t.Error("the desk keeps a private key")
	}
	contains(t, ministry.sign(opening, files...).text(), "Booked")
}

func TestGeneratedFormsInABrowser(t *testing.T) {
	b, n := newBrowser(t), penalized(t)
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	var bodies []any
	for i := range 30 {
		bodies = append(bodies, n.account(tx.VerificationBody, fmt.Sprint("body-", i), fmt.Sprintf("第%d核查中心", i)))
	}
	n.submit("ministry", "ministry", bodies...)
	province := n.person("region")
	open := func(path string) { b.do(chromedp.Navigate(province.root + path)) }
	inspect := func(name string) { b.inspect(string(axe), t.ArtifactDir(), name) }
	b.at(province).click("All actions", "中文")
	inspect("actions")

	open("en/actions/CloseEnforcement")
	b.fill("Company", "Entity 1").act("leave the field", `Entity.dispatchEvent(new Event('change', { bubbles: true }))`)
	await(t, "the decisions are listed", func() bool { listed, _ := evaluate[bool](b, `Decision.length === 2`); return listed })
	b.act("choose", `Decision.value = '罚-1'; Decision.dispatchEvent(new Event('input', { bubbles: true }))`)
	b.click("中文").act("keep the choice", `Decision.value === '罚-1'`)

	open("zh/actions/CommissionBody")
	b.act("search", `(box => (box.value = '２７', box.dispatchEvent(new Event('input'))))(Body.previousSibling) &&
		Body.length === 2 && Body.value === '' && Body[1].value === 'body-27'`)
	inspect("search")

	open("zh/actions/DrawTable?Entries=entity-1")
	b.click("添加行", "English").act("keep the rows", `document.querySelectorAll('.row').length === 4`)
	b.inspectBoth(string(axe), t.ArtifactDir(), "rows")

	open("en/actions/RecordEnforcement?Entity=entity-2&Year=2023&Offence=1&Fine=50000&Due=2024-06-01")
	b.upload("Text of the decision", writeFile(t, "初稿.pdf", "draft")).click("中文", "下一步").shows("此项必填", "沿用已选文件：初稿.pdf")
	inspect("kept")
	b.upload("决定书", writeFile(t, "定稿.pdf", "final")).fill("文号", "罚-2").click("下一步", "返回修改").shows("沿用已选文件：定稿.pdf")
}
