package cli_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/cli/output"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"golang.org/x/net/html"
)

// tablesIn parses a report's page and returns its tables by id, as rows of
// cells, and its texts word for word as one cell.
func tablesIn(t *testing.T, page string) map[string][][]string {
	t.Helper()
	pagetest.ShownIn(t, page) // nothing but what a page for people may have
	root, err := html.Parse(strings.NewReader(page))
	if err != nil {
		t.Fatal(err)
	}
	text := func(n *html.Node) string {
		var b strings.Builder
		for d := range n.Descendants() {
			if d.Type == html.TextNode {
				b.WriteString(d.Data)
			} else if d.Data == "br" {
				b.WriteString("\n")
			}
		}
		return strings.TrimSuffix(b.String(), "\n")
	}
	all := map[string][][]string{}
	for n := range root.Descendants() {
		id := slices.IndexFunc(n.Attr, func(a html.Attribute) bool { return a.Key == "id" })
		if id < 0 {
			continue
		}
		name := n.Attr[id].Val
		if all[name] != nil {
			t.Fatalf("two parts of the page are %q", name)
		}
		if n.Data == "pre" {
			all[name] = [][]string{{text(n)}}
			continue
		}
		for d := range n.Descendants() {
			switch d.Data {
			case "tr":
				all[name] = append(all[name], nil)
			case "th", "td":
				if d.Type == html.ElementNode {
					last := len(all[name]) - 1
					all[name][last] = append(all[name][last], text(d))
				}
			}
		}
	}
	return all
}

// reportLabels maps each JSON name of a report to its label on the page. It reads them from the source of
// reportNames, which cli/auditor does not export.
func reportLabels(t *testing.T) map[string]string {
	t.Helper()
	source, err := os.ReadFile(filepath.Join("auditor", "report_words.go"))
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(source), "\nvar reportNames = ")
	table, _, _ = strings.Cut(table, "\n}\n")
	labels := map[string]string{}
	for _, m := range regexp.MustCompile(`"(\w+)": +\{ZH: "(.*?)",\s+EN: "(.*?)"\}`).FindAllStringSubmatch(table, -1) {
		labels[m[1]] = m[2] + " " + m[3]
	}
	if entries := strings.Count(table, "}") - strings.Count(table, "{}"); len(labels) == 0 || len(labels) != entries {
		t.Fatalf("read %d of the %d labels in reportNames", len(labels), entries)
	}
	return labels
}

// requireFigures: what the page says is what the JSON says, and it leaves out
// nothing but what a failed audit does not have.
func requireFigures(t *testing.T, page string, said map[string]any) {
	t.Helper()
	names, seen := map[string]string{}, map[string]int{}
	for name, label := range reportLabels(t) {
		if other, twice := names[label]; twice {
			t.Fatalf("%s and %s have the same words", name, other)
		}
		names[label] = name
	}
	figure := func(in map[string]any, label, shown string) {
		t.Helper()
		name := names[strings.ReplaceAll(label, "\n", " ")]
		if v, ok := in[name]; !ok || !sameFigure(name, shown, v) {
			t.Errorf("%q is %q in the page, %v in JSON", label, shown, v)
		}
		seen[name]++
	}
	conservation, _ := said["conservation"].(map[string]any)
	for id, rows := range tablesIn(t, page) {
		seen[id]++
		v, ok := said[id]
		if !ok {
			v = conservation[id]
		}
		switch v := v.(type) {
		case string:
			if strings.TrimSuffix(v, "\n") != rows[0][0] {
				t.Errorf("%s is %q in the page, %q in JSON", id, rows[0][0], v)
			}
		case []any:
			if len(v) != len(rows)-1 {
				t.Fatalf("%s has %d rows in the page, %d in JSON", id, len(rows)-1, len(v))
			}
			for i, row := range rows[1:] {
				for c, shown := range row {
					figure(v[i].(map[string]any), rows[0][c], shown)
				}
			}
		default:
			in, ok := v.(map[string]any)
			if !ok {
				in = said // a section's own values
			}
			for _, row := range rows {
				figure(in, row[0], row[1])
			}
		}
	}
	for name, v := range said {
		if all, ok := v.([]any); ok && len(all) == 0 || v == "" || name == "cosigned_by" || name == "proves" || name == "verdict" {
			continue
		}
		if seen[name] == 0 && v != nil && !(said["verdict"] == "failed" && name == "epochs") {
			t.Errorf("the page does not show %s, %v", name, v)
		}
	}
}

// sameFigure compares a cell with a value of JSON: grouping does not count.
func sameFigure(name, shown string, v any) bool {
	if name == "evidence" { // each audit keeps its own
		told, ok := v.(string)
		return ok && filepath.Base(shown) == filepath.Base(told)
	}
	switch x := v.(type) {
	case nil:
		return strings.HasPrefix(shown, "no cap ") || strings.HasPrefix(shown, "not counted ")
	case []any:
		if v = strings.Trim(fmt.Sprint(x), "[]"); len(x) == 0 {
			v = "–"
		}
		shown = strings.ReplaceAll(shown, "\n", " ")
	case float64:
		if v = fmt.Sprintf("%.0f", x); name == "entry" && x == 0 {
			v = "–"
		}
	case string:
		if x == "" {
			v = "-"
		}
	}
	if slices.Contains([]string{"reason", "status", "market", "corrected"}, name) { // the page adds a translation
		shown, _, _ = strings.Cut(shown, " ")
	}
	return shown == v || strings.ReplaceAll(shown, ",", "") == v
}

// reported runs an audit and reads its report in all forms.
func reported(t *testing.T, code int, words ...string) (page string, said map[string]any) {
	t.Helper()
	dir := t.TempDir()
	read := func(ending string) []byte {
		path := filepath.Join(dir, "report"+ending)
		if err := os.WriteFile(path, []byte("an earlier report"), 0o600); err != nil {
			t.Fatal(err)
		}
		if r := clitest.Run(append(words, "--report", path)...); r.Code != code {
			t.Fatalf("exit code %d, want %d: %s%s", r.Code, code, r.Out, r.Err)
		}
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	if err := json.Unmarshal(read(".json"), &said); err != nil {
		t.Fatal(err)
	}
	text := string(read(".txt"))
	for _, name := range []string{"verdict", "genesis_hash", "size", "root"} {
		if !regexp.MustCompile(fmt.Sprintf(`(?m)^%s +%v$`, output.Heading(name), said[name])).MatchString(text) {
			t.Errorf("the text has another %s than %v:\n%s", name, said[name], text)
		}
	}
	page = string(read(".html"))
	if files, err := os.ReadDir(dir); err != nil || len(files) != 3 {
		t.Errorf("files are left beside the reports: %v %v", files, err)
	}
	labels := reportLabels(t)
	// These are of the three audits, not of the ledger.
	for _, row := range tablesIn(t, page)["made"] {
		for _, name := range []string{"milliseconds", "began"} {
			if row[0] == labels[name] {
				said[name] = row[1]
			}
		}
	}
	return page, said
}

// requireOrder: what a reader wants first stands first.
func requireOrder(t *testing.T, shown string, texts ...string) {
	t.Helper()
	at := 0
	for _, s := range texts {
		i := strings.Index(shown[at:], s)
		if i < 0 {
			t.Fatalf("%q is not behind what should come before it:\n%s", s, shown)
		}
		at += i
	}
}

func TestReport(t *testing.T) {
	longtest.Slow(t)
	t.Setenv("TMPDIR", t.TempDir()) // a failed audit leaves its evidence there
	s := clitest.Traded(t)
	s.Does("auditor", "take-state-root")
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1234567.89")
	clitest.MustFail(t, exit.Rejected, "INSUFFICIENT_HOLDING",
		s.As("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "99,000,000", "--yes")...)
	copied, policy := s.Publish(), filepath.Join(s.Dir, "policy.txt")
	words := []string{"audit", copied, "--genesis", s.Genesis, "--policy", policy}

	page, said := reported(t, 0, words...)
	requireFigures(t, page, said)
	pagetest.RequireShown(t, pagetest.ShownIn(t, page), "审计通过", "PASSED", "SCRIPT CLOCK", "|State roots|",
		"INSUFFICIENT_HOLDING "+tx.InsufficientHolding.TextChinese())
	pagetest.RefuseShown(t, pagetest.ShownIn(t, page), "FAILED", "The first difference")
	requireOrder(t, pagetest.ShownIn(t, page), "PASSED", "|The market by year|", "|Conservation|",
		"|Annex: hashes, keys and settings|", "SHA-256 of the genesis document")
	const years = "[map[amount_yuan:120000.00 parties_trading:2 tonnes:1500 trades:1 trading_days:1 year:2024]] " +
		"[map[complete:1 due:5100 entities:2 offset:5 surrendered:5000 year:2023]]"
	if got := fmt.Sprint(said["trading"], said["obligations"]); got != years {
		t.Errorf("the market's sums are %s", got)
	}
	var closed, askedFor int
	for _, e := range said["epochs"].([]any) {
		if e.(map[string]any)["day"] == "" {
			askedFor++
		} else {
			closed++
		}
	}
	if said["rejected"] != 1.0 || closed == 0 || askedFor != 1 {
		t.Errorf("the history has %v rejections and the epochs %v: too few to compare", said["rejected"], said["epochs"])
	}
	note, err := os.ReadFile(filepath.Join(copied, proof.CheckpointPath))
	if err != nil || said["checkpoint"] != string(note) {
		t.Errorf("the checkpoint is said to be %q, not %q (%v)", said["checkpoint"], note, err)
	}

	// A validator that signs a lie, with a name that would be a script.
	const name = "<script>alert('1')</script>"
	s.Lie(copied, func(r *tx.OutcomeRecord) { r.Head.Proposer, r.Head.AppliedHash = name, make([]byte, 32) })
	page, said = reported(t, exit.Failed, words...)
	requireFigures(t, page, said)
	difference, _ := said["difference"].(map[string]any)
	if what, _ := difference["what"].(string); !strings.Contains(what, name) {
		t.Errorf("the difference %v does not name the proposer", difference)
	}
	failure := tablesIn(t, page)["failure"]
	if len(failure) != 1 || failure[0][0] != said["failure"] || !strings.Contains(failure[0][0], name) {
		t.Errorf("the failure is %q in the page, %q in JSON", failure, said["failure"])
	}
	pagetest.RequireShown(t, pagetest.ShownIn(t, page), "审计未通过", "FAILED", "The first difference")
	pagetest.RefuseShown(t, pagetest.ShownIn(t, page), "PASSED", "|State roots|")
	notAddedUp(s, page, said, words)

	// A checkpoint that does not count is a verdict; a log that is not there is none.
	lastLine := strings.LastIndexByte(strings.TrimSpace(string(note)), '\n') + 1
	if err := os.WriteFile(filepath.Join(copied, proof.CheckpointPath), note[:lastLine], 0o600); err != nil {
		t.Fatal(err)
	}
	page, said = reported(t, exit.Failed, words...)
	requireFigures(t, page, said)
	pagetest.RequireShown(t, pagetest.ShownIn(t, page), "FAILED", "does not count by the policy")
	kept := filepath.Join(t.TempDir(), "report.html")
	clitest.MustFail(t, exit.Failed, "there is no such directory", "audit", copied+"2", "--genesis", s.Genesis,
		"--policy", policy, "--report", kept)
	if _, err := os.Stat(kept); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("an audit that could not be made left a report: %v", err)
	}
	clitest.MustFail(t, exit.BadUsage, "end the name with .html, .json or .txt", append(words, "--report", "report.pdf")...)
	clitest.MustFail(t, exit.Failed, "report.html", append(words, "--report", filepath.Join(kept, "none", "report.html"))...)
}

func TestReportOfCCERFeesAndCorrections(t *testing.T) {
	longtest.Slow(t)
	s := clitest.NewSolo(t, "--clock", "script", "--start", "2024-01-02T09:00:00+08:00", "--parameter", "one.person=on",
		"--parameter", "engine.day=ledger", "--parameter", "engine.ccer=ledger", "--parameter", "fee.ccer.buy=1/1000")
	for _, line := range []string{
		"ccer-registry ccer register wind --project Wind --to entity-1 --tonnes 5000 --document R",
		"ccer-exchange ccer set-price wind --price 80 --document P",
		"bank deposit --to entity-2 --yuan 1000000 --reference paid",
		"timekeeper clock set 2024-01-31T10:00:00+08:00",
		"entity-1 order place wind sell 1060 --price 80",
		"entity-2 order take wind buy 1060 --up-to 80",
		"timekeeper clock set 2024-02-01T08:00:00+08:00",
		"bank payment correct paid --of entity-2 --recorded 1000000 --yuan 900000 --document C --reason typo",
	} {
		words := strings.Fields(line)
		s.Does(words[0], words[1:]...)
	}
	words := []string{"audit", s.Publish(), "--genesis", s.Genesis, "--policy", filepath.Join(s.Dir, "policy.txt")}
	page, said := reported(t, 0, words...)
	requireFigures(t, page, said)
	const want = "[map[amount_yuan:84800.00 status:settled tonnes:1060 trades:1 year:2024]] " +
		"[map[gross_yuan:84.80 market:ccer net_yuan:80.00 payee:ccer-exchange vat_yuan:4.80 year:2024]] " +
		"[map[corrected:deposit count:1 for_closed_year:0 public:0 year:2024]]"
	if got := fmt.Sprint(said["ccer_trading"], said["fees"], said["corrections"]); got != want {
		t.Errorf("the sums are %s", got)
	}
	requireOrder(t, pagetest.ShownIn(t, page), "|Trading of CCER|", "settled 已交收", "|Trading fees|", "|Corrections|", "deposit 入金")
	pagetest.RequireShown(t, clitest.MustRun(t, words...), "settled", "84.80", "deposit")
}

// notAddedUp: an audit that ended before it added up the accounts shows no sums of
// them, and says so.
func notAddedUp(s *clitest.Solo, page string, said map[string]any, words []string) {
	s.T.Helper()
	if v, ok := said["conservation"]; !ok || v != nil {
		s.T.Errorf("conservation in JSON: %v", v)
	}
	shown := pagetest.ShownIn(s.T, page)
	pagetest.RequireShown(s.T, shown, "守恒", "The audit ended before the accounts were added up: conservation was not checked.")
	pagetest.RefuseShown(s.T, shown, "All accounts of the auditor's own ledger added up", "Money (yuan)", "What does not add up")
	r := clitest.Run(words...)
	if !strings.Contains(r.Out, "not added up: the audit ended before\n") || strings.Contains(r.Out, "money yuan") {
		s.T.Errorf("the audit prints\n%s", r.Out)
	}
}
