package cli_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/internal/longtest"
)

// machine is a document service whose data directory holds its catalog and its store.
type machine struct {
	*fixture
	data, writeOff string
	withhold       []string
}

func (m *machine) restart() {
	if m.service != nil {
		m.service.Stop()
	}
	m.start(func(c *server.Config) {
		c.Data, c.Stores = m.data, []store.Backend{store.Directory(filepath.Join(m.data, "files"))}
		c.WriteOff, c.Withhold = m.writeOff, m.withhold
	})
}

func (m *machine) check() []string {
	return m.As("auditor", "documents", "check", "--uploaded-only", "--json", "--documents", m.service.URL)
}

func (m *machine) audit(more ...string) []string {
	args := []string{"audit", m.Publish(), "--policy", filepath.Join(m.Dir, "policy.txt"), "--json", "--files", m.service.URL}
	return m.As("auditor", append(args, more...)...)
}

func (m *machine) metrics() string {
	page := httptest.NewRecorder()
	m.service.Metrics.ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return page.Body.String()
}

func (m *machine) file(content string) {
	m.must(m.upload("registry", "registry", content))
	m.notice(content)
}

// The ledger names "old" and "new", which were uploaded before and after a backup, and "never".
func TestLostFilesNeverPass(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	newFile := "files/uploads/registry/" + hash("new")
	for name, c := range map[string]struct {
		deleted, restored []string
		// state is that of "new" in the audit's table.
		state, verdict string
	}{
		"healthy":               {nil, nil, "equal", "not checked"}, // because of "never"
		"one file":              {[]string{newFile}, nil, "lost", "failed"},
		"old store":             {nil, []string{"files"}, "lost", "failed"},
		"everything":            {[]string{"."}, nil, "not checked", "not checked"},
		"catalog and one file":  {[]string{"catalog", newFile}, nil, "not checked", "not checked"},
		"catalog and old store": {[]string{"catalog"}, []string{"files"}, "not checked", "not checked"},
		"write-ahead log":       {[]string{"catalog/*.log", newFile}, nil, "not checked", "not checked"},
		"old machine":           {nil, []string{"."}, "not checked", "not checked"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if name == "old machine" && runtime.GOOS != "linux" {
				t.Skip("a copy of the catalog is recognized only on Linux")
			}
			m, backup := &machine{fixture: newFixture(t), data: t.TempDir()}, t.TempDir()
			m.restart()
			m.file("old")
			clitest.MustRun(t, m.check()...)
			m.service.Stop()
			m.must(os.CopyFS(backup, os.DirFS(m.data)))
			m.notice("never") // while the service is down
			m.restart()
			m.file("new")
			m.service.Stop()
			for _, path := range append(c.deleted, c.restored...) {
				matches, err := filepath.Glob(filepath.Join(m.data, path))
				m.must(err)
				for _, match := range matches {
					m.must(os.RemoveAll(match))
				}
			}
			for _, path := range c.restored {
				m.must(os.CopyFS(filepath.Join(m.data, path), os.DirFS(filepath.Join(backup, path))))
			}
			healthy := c.state == "equal"
			for range 2 {
				m.restart()
				if ran := clitest.Run(m.check()...); (ran.Code == 0) != healthy || !healthy && !strings.Contains(ran.Out, hash("new")) {
					t.Errorf("the check: %+v", ran)
				}
				if page := m.metrics(); strings.Contains(page, "lost_files 0\n") != healthy {
					t.Errorf("the metrics: %s", regexp.MustCompile(`(?m)^\w+_files .*`).FindAllString(page, -1))
				}
			}
			tables := t.TempDir()
			ran := clitest.Run(m.audit("--export", tables, "--export-format", "csv")...)
			if (ran.Code == 0) != healthy || !strings.Contains(ran.Out, `"files_verdict":"`+c.verdict) {
				t.Errorf("the audit: %+v", ran)
			}
			table, err := os.ReadFile(filepath.Join(tables, "files.csv"))
			m.must(err)
			contains(t, string(table), "new.txt,registry,"+hash("new")+","+c.state)
		})
	}
}

func TestAuditThatSawNoFileHasNotPassed(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := &machine{fixture: newFixture(t), data: t.TempDir()}
	m.restart()
	m.notice("never")
	tables := t.TempDir()
	report := filepath.Join(t.TempDir(), "report.html")
	contains(t, clitest.MustRun(t, m.audit("--export", tables, "--export-format", "csv", "--report", report)...),
		`"files_verdict":"not checked"`, `"files_equal":0`, `"files_not_supplied":["notices`)
	for file, want := range map[string]string{
		filepath.Join(tables, "files.csv"): hash("never") + ",not uploaded",
		report:                             "LOG PASSED, FILES NOT CHECKED",
	} {
		content, err := os.ReadFile(file)
		m.must(err)
		contains(t, string(content), want)
	}
}

func TestWithholdingHidesNoLoss(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := &machine{fixture: newFixture(t), data: t.TempDir(), withhold: []string{hash("mistake")}}
	m.restart()
	m.file("mistake")
	contains(t, clitest.MustRun(t, m.audit()...), `"files_withheld":["notices`)
	stored := filepath.Join(m.data, "files/uploads/registry", hash("mistake"))
	m.must(os.Remove(stored))
	clitest.MustFail(t, exit.Failed, "1 lost or changed", m.audit()...)
	m.must(os.WriteFile(stored, []byte("mistakE"), 0o600))
	clitest.MustFail(t, exit.Failed, "1 lost or changed", m.audit()...)
}

func TestWaysOutOfNotChecked(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	m := &machine{fixture: newFixture(t), data: t.TempDir()}
	m.notice("kept", "gone") // the catalog begins after this record
	m.restart()
	m.notice("never")
	m.notice("other", "gone") // a later mention proves nothing
	clitest.MustFail(t, exit.Failed, "2 unchecked", m.check()...)
	contains(t, m.metrics(), "unchecked_files 2\n")
	m.must(m.upload("registry", "registry", "kept"))
	contains(t, m.metrics(), "unchecked_files 1\n")

	since := regexp.MustCompile(`"recorded_since":"(.+?)"`).FindStringSubmatch(clitest.Run(m.check()...).Out)
	if since == nil {
		t.Fatal("the check does not say when its record of uploads began")
	}
	m.writeOff = since[1]
	m.restart()
	contains(t, clitest.MustRun(t, m.check()...), `"written_off":1`, `"not_uploaded":2`, "gone.txt")
	contains(t, m.metrics(), "unchecked_files 0\n", "written_off_files 1\n")
	contains(t, clitest.MustRun(t, m.audit()...), `"files_verdict":"not checked"`, `"files_written_off":["notices`)

	// The setting does not cover the next loss.
	m.service.Stop()
	m.must(os.RemoveAll(m.data))
	m.restart()
	clitest.MustFail(t, exit.Failed, "4 unchecked", m.check()...)
}
