package cli_test

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/documentstest"
	"carbonledger/cli/internal/pagetest"
	"carbonledger/internal/longtest"
)

// filedYear is a ledger whose records name six files: a plan, two versions of January's evidence, a reviewer's photo,
// an answer, and a notice's attachment. All but the photo were uploaded.
type filedYear struct {
	*clitest.Solo
	service, store, log string
	stop                func()
}

func put(t *testing.T, dir, name, content string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

const january = "unit-1-2025-01.txt"

func newFiledYear(t *testing.T) filedYear {
	s, dir := clitest.NewSolo(t, "--parameter", "one.person=on"), t.TempDir()
	service, sheet := documentstest.StartAsAuditor(t, s.Dir, s.Address, s.Domain), filepath.Join(dir, "year.csv")
	does := func(party, line string, more ...string) {
		t.Helper()
		s.Does(party, append(strings.Fields(line), more...)...)
	}
	upload := "--documents=" + service.URL
	clitest.MustRun(t, "emission", "template", sheet, "--sector", "power", "--year", "2025", "--example")
	does("ministry", "emission edition publish --year 2025 --document E-1")
	does("region", "emission enrol entity-1 --year 2025 --document L-1")
	does("entity-1", "emission file facilities", sheet)
	does("entity-1", "emission file plan", sheet, "--file", put(t, dir, "plan.txt", "plan"), upload)
	does("timekeeper", "clock set 2025-02-05T09:00:00+08:00")
	for _, version := range []string{"draft", "final"} {
		put(t, dir, january, version)
		does("entity-1", "emission file month --month 1 --reference "+version, sheet, upload)
	}
	does("region", "emission finding raise entity-1 --year 2025 --text why --file", put(t, dir, "photo.jpg", "photo"))
	does("entity-1", "emission finding answer 1 --year 2025 --text because --file", put(t, dir, "answer.txt", "answer"), upload)
	does("region", "emission commission entity-1 --year 2025 --body verifier --document C-1")
	annex := put(t, dir, "annex.txt", "annex")
	does("registry", "notice --document N/1 --kind general --title T --text", annex, "--file", annex, upload)
	return filedYear{s, service.URL, service.Store, s.Publish(), service.Stop}
}

// expect runs a command as a party, and checks its exit code and its output.
func (y filedYear) expect(party string, args []string, code int, wants ...string) {
	y.T.Helper()
	ran := clitest.Run(y.As(party, append(args, "--json")...)...)
	for _, want := range wants {
		if ran.Code != code || !strings.Contains(ran.Out+ran.Err, want) {
			y.T.Errorf("%q: want exit code %d and %q, have %+v", args, code, want, ran)
		}
	}
}

func (y filedYear) audit(files string, more ...string) []string {
	return append([]string{"audit", y.log, "--policy", filepath.Join(y.Dir, "policy.txt"), "--files", files}, more...)
}

func (y filedYear) uploadPhoto() {
	clitest.MustRun(y.T, y.As("region", "documents", "upload", clitest.TextFile(y.T, "photo"), "--documents", y.service)...)
}

func TestFilesOfAService(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	y, tables := newFiledYear(t), filepath.Join(t.TempDir(), "tables")
	audit := y.audit(y.service, "--dir", t.TempDir()) // later runs resume, and must still cover the whole log
	y.expect("auditor", audit, 0, `"files_equal":5,`, "firms/entity-1/2025 findings: photo.jpg (from region",
		`"files_verdict":"not checked"`)
	y.uploadPhoto()
	y.expect("auditor", audit, 0, `"files_equal":6,`, `"files_verdict":"passed"`)
	withoutDraft := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for _, content := range []string{"plan", "final", "photo", "answer", "annex"} {
			if strings.HasSuffix(r.URL.Path, fmt.Sprintf("%x", sha256.Sum256([]byte(content)))) {
				fmt.Fprint(w, content)
				return
			}
		}
		http.Error(w, `{"reason":"NOT_UPLOADED"}`, http.StatusNotFound)
	}))
	defer withoutDraft.Close()
	y.expect("auditor", y.audit(withoutDraft.URL), 0, `"files_superseded_not_supplied":["firms/entity-1/2025 evidence/unit-1/01`,
		`"files_verdict":"passed"`)
	y.expect("auditor", y.audit(y.service, "--files-year", "2025", "--export", tables), 0, `"files_equal":5,`)
	findings, _ := os.ReadFile(filepath.Join(tables, "findings.csv"))
	pagetest.RequireShown(t, string(findings), fmt.Sprintf("photo.jpg %x,answer.txt ", sha256.Sum256([]byte("photo"))))
	y.expect("auditor", y.audit(y.service, "--files-entity", "entity-2"), exit.Failed, "names no file")
	y.expect("entity-2", audit, exit.Failed, "firms/entity-1/2025 could not be compared")
	y.expect("auditor", y.audit(y.service, "--follow", "1s"), exit.BadUsage, "separate audit")
	y.expect("auditor", y.audit(y.service, "--files-project", "1", "--files-year", "2025"), exit.BadUsage, "no company or data year")
	y.expect("auditor", y.audit("", "--files-year", "2025"), exit.BadUsage, "need --files")

	if err := filepath.WalkDir(y.store, func(path string, _ fs.DirEntry, err error) error {
		if content, _ := os.ReadFile(path); string(content) == "draft" {
			return os.WriteFile(path, []byte("dreft"), 0o600)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	y.expect("auditor", audit, exit.Failed, `"files_damaged":["firms/entity-1/2025 evidence/unit-1/01: `+january, "1 lost or changed")

	dishonest := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "plan") }))
	defer dishonest.Close()
	y.expect("auditor", y.audit(dishonest.URL), exit.Failed, `"files_equal":1,`, "5 lost or changed")
	validator := httptest.NewServer(y.Server.Handler())
	defer validator.Close()
	y.expect("auditor", y.audit(validator.URL), exit.Failed, "not a document service", "check --files")
	y.stop()
	tables = t.TempDir()
	y.expect("auditor", append(audit, "--export", tables), exit.Failed,
		"could not be compared", "unavailable", "check --files", `"files_verdict":"not checked"`, "transactions.csv")
	requireStates(t, tables, "not checked", 6)
}

// requireStates counts the rows of the exported comparison that have a state.
func requireStates(t *testing.T, tables, state string, want int) {
	t.Helper()
	table, err := os.ReadFile(filepath.Join(tables, "files.csv"))
	if rows := strings.ReplaceAll(string(table), "\r", ""); strings.Count(rows, ","+state+"\n") != want {
		t.Errorf("want %d files that are %s: %v\n%s", want, state, err, rows)
	}
}

func TestFilesOfAProject(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s, root := clitest.VoluntaryMarket(t), t.TempDir()
	service, dir := documentstest.StartAsAuditor(t, s.Dir, s.Address, s.Domain), filepath.Join(root, "projects", "000002")
	y := filedYear{Solo: s, log: s.Publish()}
	y.expect("auditor", y.audit(service.URL, "--files-project", "2"), exit.Failed,
		"projects/2 design (from owner-02", "projects/2 design/answers/1", "projects/2 report-1/opinion (from ccer-body-2")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	files, err := (&documents.Client{URLs: []string{service.URL}}).List(t.Context(), "projects/2")
	if err != nil {
		t.Fatal(err)
	}
	changed := put(t, dir, documents.FileName(&files[0].Ref, nil), "changed")
	y.expect("auditor", y.audit(root), exit.Failed, changed+" differs", "000002: report-1 ")
	renamed := filepath.Join(dir, "final version.pdf")
	must(t, os.Rename(changed, renamed))
	y.expect("auditor", y.audit(root), exit.Failed, renamed+" differs", `"files_verdict":"failed"`,
		`{"verdict":"failed"`, `"log_verdict":"passed"`)
}

func TestFilesOfADirectory(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	y, root := newFiledYear(t), t.TempDir()
	y.uploadPhoto()
	for _, folder := range []string{"firms/entity-1/2025", "notices"} {
		clitest.MustRun(t, y.As("auditor", "documents", "get", "--folder", folder, "--out", filepath.Join(root, folder), "--documents", y.service)...)
	}
	y.stop()
	dir := filepath.Join(root, "firms", "entity-1", "2025")
	verify := []string{"documents", "verify", dir, "--entity", "entity-1", "--year", "2025"}
	const clean = `,"files_damaged":null,"files_not_supplied":null`
	y.expect("auditor", y.audit(root), 0, `"files_equal":6`+clean, `"files_not_on_ledger":null`, `"files_verdict":"passed"`)
	y.expect("auditor", y.audit(filepath.Join(root, "firms")), 0, `"files_equal":5,`, "notices: annex.txt", `"files_verdict":"not checked"`)
	withoutCompany, tables := t.TempDir(), t.TempDir()
	must(t, os.CopyFS(filepath.Join(withoutCompany, "notices"), os.DirFS(filepath.Join(root, "notices"))))
	y.expect("auditor", y.audit(withoutCompany, "--export", tables), 0, "entity-1/2025: plan.txt", `"files_verdict":"not checked"`)
	requireStates(t, tables, "not supplied", 4)
	y.expect("auditor", y.audit(dir, "--files-entity", "entity-1", "--files-year", "2025"), 0, `"files_equal":5`+clean)
	y.expect("auditor", y.audit(dir), exit.Failed, "holds no file that is on the ledger")
	y.expect("auditor", y.audit(dir, "--files-entity", "plant", "--files-year", "2025"), exit.Failed, "no such company")
	y.expect("verifier", verify, 0, `"files_equal":4`+clean)
	y.expect("entity-2", verify, exit.Failed, "may not read")

	remove := func(name string) {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	remove("findings")
	y.expect("verifier", verify, 0, "findings: photo.jpg")
	remove("evidence")
	remove("superseded")
	y.expect("verifier", verify, exit.Failed, "evidence/unit-1/01: "+january, "--partial")
	y.expect("verifier", append(verify, "--partial"), 0, `"files_equal":2,`)
	y.expect("auditor", y.audit(root), 0, "2025: photo.jpg", `"files_superseded_not_supplied":["firms/entity-1/2025 evidence/unit-1/01`)

	put(t, dir, january, "draft") // an earlier version must not pass for the current one
	y.expect("verifier", append(verify, "--partial"), exit.Failed, january+" differs")
	tables = t.TempDir()
	y.expect("auditor", y.audit(root, "--export", tables), exit.Failed, january+" differs", "transactions.csv")
	requireStates(t, tables, "changed", 1)
}
