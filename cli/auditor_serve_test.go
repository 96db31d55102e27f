package cli_test

import (
	"context"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"carbonledger/cli"
	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/cli/terminal"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/pelletier/go-toml/v2"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// auditedCopy is a running "audit --serve".
type auditedCopy struct {
	t    *testing.T
	dir  string
	stop func()
}

// background runs a command until stop is called or the test ends, and waits for it to print a text.
func background(t *testing.T, text string, args ...string) (printed *heard, stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	root, ended, printed := cli.Commands(), make(chan error, 1), &heard{}
	root.SetArgs(args)
	root.SetOut(&terminal.Writer{To: printed})
	root.SetErr(printed)
	go func() { ended <- root.ExecuteContext(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("%s ended with %v:\n%s", args[0], err, printed)
		}
	})
	t.Cleanup(stop)
	awaited(t, text, func() bool { return len(ended) > 0 || strings.Contains(printed.String(), text) })
	if len(ended) > 0 {
		t.FailNow()
	}
	return printed, stop
}

func serveAudited(t *testing.T, s *clitest.Solo, args ...string) *auditedCopy {
	t.Helper()
	c := &auditedCopy{t: t, dir: filepath.Join(t.TempDir(), "served")}
	_, c.stop = background(t, "Serving the audited copy", append([]string{"audit", "--genesis", s.Genesis, "--serve", c.dir}, args...)...)
	return c
}

func (c *auditedCopy) with(args ...string) []string {
	return append(slices.Clone(args), "--config", filepath.Join(c.dir, "carbonledger.toml"))
}

func (c *auditedCopy) ask(line string, more ...string) string {
	c.t.Helper()
	return clitest.MustRun(c.t, c.with(append(strings.Fields(line), more...)...)...)
}

func (c *auditedCopy) read(name string) string {
	text, err := os.ReadFile(filepath.Join(c.dir, name))
	must(c.t, err)
	return strings.TrimSpace(string(text))
}

func (c *auditedCopy) setting(name string) string {
	var all map[string]string
	must(c.t, toml.Unmarshal([]byte(c.read("carbonledger.toml")), &all))
	return all[name]
}

// offlineCommands are open to auditors, but work on local files.
var offlineCommands = regexp.MustCompile(` (template|trial|impact|compute|verify|certificate|check|export)$`)

var requiredArgument = regexp.MustCompile(`\[[^]]*\]|,.*`)

// compareWithLive runs every command of some groups that an auditor may use, on the live ledger and on the copy, and
// expects the same output. values has a word for each placeholder of a usage line. absent are the commands that fail on
// both, because the ledger has no such record.
func (c *auditedCopy) compareWithLive(s *clitest.Solo, groups []string, values map[string]string, absent ...string) {
	c.t.Helper()
	compared := 0
	for path, cmd := range listedCommands() {
		users, _ := audienceOf(cmd.Short)
		group, _, _ := strings.Cut(path, " ")
		if !slices.Contains(groups, group) || !slices.Contains(users, "anyone") && !slices.Contains(users, "auditor") ||
			cmd.Annotations["group-only"] != "" || offlineCommands.MatchString(path) {
			continue
		}
		args := strings.Fields(path)
		if given, ok := values[path]; ok {
			args = append(args, strings.Fields(given)...)
		} else {
			for _, placeholder := range strings.Fields(requiredArgument.ReplaceAllString(cmd.Use, ""))[1:] {
				args = append(args, values[placeholder])
			}
		}
		live := clitest.Run(s.As("auditor", append(args, "--documents", c.setting("documents"))...)...)
		copied := clitest.Run(c.with(args...)...)
		if live.Code != copied.Code || incidental.ReplaceAllString(live.Out, "") != incidental.ReplaceAllString(copied.Out, "") {
			c.t.Errorf("%q: the ledger gives %+v, the copy %+v", args, live, copied)
		} else if (copied.Code != exit.Done) != slices.Contains(absent, path) {
			c.t.Errorf("%q on the copy: %+v", args, copied)
		} else if strings.Count(copied.Err, fmt.Sprintf("audited copy, which ends at height %d,", s.Height())) != 1 {
			c.t.Errorf("%q does not say once where the copy ends: %q", args, copied.Err)
		}
		compared++
	}
	if compared < 5 {
		c.t.Errorf("only %d commands of %q were compared", compared, groups)
	}
}

// incidental matches cosignatures, which have the time of signing, suggested commands, which have the reader's key, and a
// statement's annexes, which only validators sign.
var incidental = regexp.MustCompile(`— \S+ [A-Za-z0-9+/=]+|carbonledger documents get .*|,\s+"annexes": \[[^]]*\]`)

func TestServedCopyAnswersLikeTheLedger(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.Traded(t)
	s.Does("timekeeper", "clock", "set", "2024-01-03T09:00:00+08:00")
	id := regexp.MustCompile(`[0-9a-f]{64}`).FindString(s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1"))
	saved, state := filepath.Join(t.TempDir(), "copy"), t.TempDir()
	clitest.MustRun(t, "audit", s.Publish(), "--genesis", s.Genesis, "--save", saved, "--dir", state)
	c := serveAudited(t, s, saved, "--dir", state)
	c.compareWithLive(s, []string{"query", "prove", "statement", "receipt"}, map[string]string{
		"YEAR": "2023", "DAY": "2024-01-02", "COMPANY": "entity-1", "PARTY": "entity-1", "INSTRUMENT": "CEA22", "HEIGHT": "3",
		"ID": id, "ID|FILE": id, "REFERENCE": "O-1", "NAME": "S-1", "NUMBER": "1",
		"query party": "entity-1", "query totals": "2024", "query order-events": "entity-1", "query orders": "entity-1",
	}, "query session", "query notice", "query penalty")

	for _, evidence := range [][2]string{
		{"prove holding entity-1 CEA22", "prove"}, {"statement entity-1", "statement"}, {"receipt get " + id, "receipt"},
	} {
		contains(t, c.ask(evidence[1]+" verify", clitest.TextFile(t, c.ask(evidence[0]))), "verified")
	}

	contains(t, c.ask("query movements entity-1"), "CEA22")
	contains(t, openDesk(t, c.with()...).crawl()["firms/entity-1"], "CEA22")

	for _, list := range []string{"trades", "alerts"} {
		contains(t, clitest.Run(c.with("query", list, "2024-06-03")...).Err, "audited copy, which ends at")
	}

	clitest.MustFail(t, exit.BadUsage, "has no read log", c.with("reads")...)
	clitest.MustFail(t, exit.BadUsage, "has no validators", c.with("status")...)
	clitest.MustFail(t, exit.BadUsage, "read-only", c.with("deposit", "--to", "entity-1", "--yuan", "1")...)
	clitest.MustFail(t, exit.Failed, "read-only", c.with("submit", s.Signs("bank", "deposit", "--to", "entity-1", "--yuan", "2"))...)
	clitest.MustFail(t, exit.Failed, "the audited copy ends at", c.with("query", "money", "--min-height", fmt.Sprint(s.Height()+1))...)
	clitest.MustFail(t, exit.Failed, "the audited copy ends at", c.with("query", "feed", "--follow")...)
	clitest.MustFail(t, exit.Failed, "at the document service", c.with("documents", "list", "--entity", "entity-1", "--year", "2023")...)
	clitest.MustFail(t, exit.Failed, `"audit --save" keeps none`, "archive", saved, t.TempDir(), "--until", "2024-01-02", "--genesis", s.Genesis)

	c.stop()
	contains(t, clitest.MustRun(t, "audit", saved, "--genesis", s.Genesis, "--dir", state), "passed")
}

func TestServedCopyAnswersOnlyItsOwner(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	c := serveAudited(t, s, s.Publish())
	token, address := c.read("token"), c.setting("api")
	info, err := os.Stat(filepath.Join(c.dir, "token"))
	must(t, err)
	if info.Mode().Perm() != 0o600 && runtime.GOOS != "windows" {
		t.Errorf("the token has the mode %s", info.Mode())
	}
	ofParty := strings.TrimSpace(clitest.MustRun(t, s.As("auditor", "token")...))
	for _, want := range []struct {
		host, token string
		code        codes.Code
		status      int
	}{
		{"127.0.0.1:1", token, codes.OK, http.StatusOK},
		{"localhost", token, codes.OK, http.StatusOK},
		{"rebound.invalid", token, codes.PermissionDenied, http.StatusForbidden},
		{"127.0.0.1.rebound.invalid:1", token, codes.PermissionDenied, http.StatusForbidden},
		{"127.0.0.1:1", "", codes.Unauthenticated, http.StatusUnauthorized},
		{"127.0.0.1:1", token[1:], codes.Unauthenticated, http.StatusUnauthorized},
		{"127.0.0.1:1", ofParty, codes.Unauthenticated, http.StatusUnauthorized},
	} {
		conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithAuthority(want.host), grpc.WithNoProxy(),
			grpc.WithTransportCredentials(insecure.NewCredentials()))
		must(t, err)
		ctx := metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer "+want.token)
		_, health := healthv1.NewHealthClient(conn).Check(ctx, &healthv1.HealthCheckRequest{})
		_, public := api.NewLedgerClient(conn).ListParameters(ctx, &api.ListParametersRequest{})
		blocks, stream := api.NewLedgerClient(conn).Blocks(ctx, &api.BlocksRequest{From: 1})
		if stream == nil {
			_, stream = blocks.Recv()
		}
		if status.Code(health) != want.code || status.Code(public) != want.code || status.Code(stream) != want.code {
			t.Errorf("%+v: gRPC gives %v, %v and %v", want, health, public, stream)
		}
		must(t, conn.Close())
		for _, path := range []string{"/v1/parameters", "/v1/money", "/v1/openapi.json", "/documents/healthz"} {
			request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, strings.TrimSuffix(c.setting("documents"), "/documents")+path, nil)
			must(t, err)
			request.Host = want.host
			request.Header.Set("Authorization", "Bearer "+want.token)
			response, err := http.DefaultClient.Do(request)
			must(t, err)
			marked := strings.HasPrefix(response.Header.Get("Carbonledger-Copy"), "height 1,")
			must(t, response.Body.Close())
			if response.StatusCode != want.status || marked != (want.code == codes.OK) {
				t.Errorf("%+v: %s gives %s with %v", want, path, response.Status, response.Header)
			}
		}
	}
	clitest.MustFail(t, exit.Failed, "needs its token", s.As("auditor", "query", "money", "--api", address)...)
	if _, err := api.NewClient(api.ClientConfig{Addresses: []string{"node.invalid:7071"}, CopyToken: token}); err == nil {
		t.Error("a client would send the token to another machine")
	}

	again := []string{"audit", s.Publish(), "--genesis", s.Genesis, "--serve", c.dir, "--dir", t.TempDir()}
	clitest.MustFail(t, exit.BadUsage, "give another directory", again...)
	clitest.MustFail(t, exit.BadUsage, "leave out --follow", append(again, "--follow", "1s")...)
	c.stop()
	// An audit that fails serves nothing.
	s.Lie(again[1], func(r *tx.OutcomeRecord) { r.Receipt.Reason = tx.InsufficientHolding })
	clitest.MustFail(t, exit.Failed, "entry", again...)
	if left := filesIn(t, c.dir); len(left) > 0 {
		t.Errorf("files are left: %q", left)
	}
}

// browser is a session with a desk.
type browser struct {
	t            *testing.T
	client       *http.Client
	origin, root string
}

func openDesk(t *testing.T, args ...string) *browser {
	printed, _ := background(t, "Ctrl-C", append([]string{"desk", "--no-browser"}, args...)...)
	address := regexp.MustCompile(`(http://[^/]+)\S+`).FindStringSubmatch(printed.String())
	jar, err := cookiejar.New(nil)
	must(t, err)
	b := &browser{t: t, client: &http.Client{Jar: jar}, origin: address[1]}
	response, err := b.client.Get(address[0])
	must(t, err)
	must(t, response.Body.Close())
	b.root = "/" + strings.Split(response.Request.URL.Path, "/")[1] + "/en/"
	return b
}

func (b *browser) get(path string) (status int, body string) {
	response, err := b.client.Get(b.origin + b.root + path)
	must(b.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(b.t, err)
	return response.StatusCode, string(text)
}

// pagesOfAKind bounds the pages whose addresses differ only in their numbers. The CCER demo has thousands.
const pagesOfAKind = 12

var numbers = regexp.MustCompile(`\d+`)

// crawl follows the links from the home page, up to pagesOfAKind, and returns the pages by their addresses.
// All must open, or say where their files are.
func (b *browser) crawl() map[string]string {
	pages, links := map[string]string{}, regexp.MustCompile(`href="`+b.root+`([^"#]*)`)
	visited := map[string]int{}
	for queue := []string{""}; len(queue) > 0; queue = queue[1:] {
		path := queue[0]
		kind := numbers.ReplaceAllString(path, "0")
		if _, seen := pages[path]; seen || path == "exit" || strings.Contains(path, "sort=") || visited[kind] == pagesOfAKind {
			continue
		}
		visited[kind]++
		status, body := b.get(path)
		pages[path] = body
		if status != http.StatusOK && !strings.Contains(body, "The files are at the document service") {
			b.t.Errorf("%s: status %d: %s", path, status, regexp.MustCompile(`(?s)<h1>.*</main>`).FindString(body))
		}
		for _, link := range links.FindAllStringSubmatch(body, -1) {
			queue = append(queue, html.UnescapeString(link[1]))
		}
	}
	return pages
}

func TestServedBackupHasTheEvidence(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	r := &registry{dest: t.TempDir(), fixture: &fixture{
		Solo: clitest.NewSolo(t, "--instrument", "CEA25:2025:70.00", "--parameter", "one.person=on"),
	}}
	r.start(exporting)
	y, dir := year{Solo: r.Solo}, t.TempDir()
	sheet, upload := exampleSheet(t, dir, "power", "year.csv"), "--documents="+r.service.URL
	y.does("ministry", "edition publish --year 2025 --document E-1")
	y.does("region", "enrol entity-1 --year 2025 --document L-1")
	y.does("entity-1", "file facilities", sheet)
	y.does("entity-1", "file plan", sheet, "--file", filepath.Join(dir, "plan.txt"), upload)
	y.Does("timekeeper", "clock", "set", "2025-02-05T09:00:00+08:00")
	y.does("entity-1", "file month --month 1", sheet, upload)
	evidence, err := os.ReadFile(filepath.Join(dir, "unit-1-2025-01.txt"))
	must(t, err)
	r.backUp()

	// From the company's page, a link leads to its grid, and from there to the file.
	reaches := func(b *browser) {
		_, company := b.get("firms/entity-1")
		contains(t, company, b.root+"emissions/firm/entity-1")
		_, grid := b.get("emissions/firm/entity-1?year=2025")
		link := regexp.MustCompile(`file/[0-9a-f]+\?[^"]*unit-1-2025-01[^"]*`).FindString(grid)
		if _, got := b.get(html.UnescapeString(link)); got != string(evidence) {
			t.Errorf("the link %q gives %q", link, got)
		}
	}
	reaches(openDesk(t, r.As("auditor", upload, "--pending", t.TempDir())...))
	r.service.Stop()

	c := serveAudited(t, r.Solo, r.dest)
	desk := openDesk(t, c.with()...)
	reaches(desk)
	pages := desk.crawl()
	contains(t, pages[""], "Audited copy", fmt.Sprint("It ends at height ", r.Height()))
	contains(t, pages["files/firms/entity-1/2025"], "plan.txt", "2025-02-05")
	for _, path := range []string{"actions", "people", "review", "network"} {
		if status, _ := desk.get(path); status != http.StatusNotFound {
			t.Errorf("%s: status %d", path, status)
		}
	}
	_, suggested, _ := strings.Cut(clitest.Run(c.with("emission", "evidence", "entity-1", "2025", "--values")...).Err, "  carbonledger ")
	contains(t, clitest.MustRun(t, append(strings.Fields(suggested), "--json", "--out", t.TempDir())...), `"verified":2`)

	compare := []string{"audit", r.dest, "--genesis", r.Genesis, "--files", r.dest}
	contains(t, clitest.MustRun(t, append(compare, "--json")...), `"files_verdict":"passed"`, `"files_equal":2,`)
	clitest.MustFail(t, exit.BadUsage, "run it as a separate audit", append(compare, "--follow", "1s", "--dir", t.TempDir())...)
	other := clitest.NewSolo(t)
	other.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	clitest.MustFail(t, exit.Failed, "another network", "audit", other.Publish(), "--genesis", other.Genesis, "--files", r.dest)
	stored := filepath.Join(r.dest, "documents/uploads/entity-1", hash(string(evidence)))
	must(t, os.Remove(stored))
	must(t, os.WriteFile(stored, make([]byte, len(evidence)), 0o600))
	clitest.MustFail(t, exit.Failed, "no good copy of 1 named files", compare...)
	must(t, os.Remove(stored))
	clitest.MustFail(t, exit.Failed, "no good copy of 1 named files", compare...)
	listed := clitest.Run(c.with("documents", "list", "--entity", "entity-1", "--year", "2025")...)
	contains(t, listed.Out+listed.Err, "IN_BACKUP", "not in backup  1", "does not check the files' contents")
	_, files := desk.get("files/firms/entity-1/2025")
	contains(t, files, "Not in the backup")

	_, files = openDesk(t, serveAudited(t, r.Solo, r.Publish()).with()...).get("files/firms/entity-1/2025")
	contains(t, files, "The files are at the document service")
}

func TestServedCopyCleansUpAfterHangUp(t *testing.T) {
	longtest.Slow(t)
	if runtime.GOOS == "windows" {
		t.Skip("there is no SIGHUP")
	}
	s, temporary := clitest.NewSolo(t), t.TempDir()
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	log := s.Publish()
	t.Setenv("TMPDIR", temporary)
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, syscall.SIGHUP) // it ends neither the test, nor is it ignored as under nohup
	defer signal.Stop(caught)
	c := serveAudited(t, s, log)
	self, err := os.FindProcess(os.Getpid())
	must(t, err)
	must(t, self.Signal(syscall.SIGHUP))
	awaited(t, "the files to be removed", func() bool {
		ledgers, _ := filepath.Glob(filepath.Join(temporary, "carbonledger-audit-*"))
		return len(ledgers)+len(filesIn(t, c.dir)) == 0
	})
}

func TestAuditorsDeskShowsAReversal(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t, "--parameter", "one.person=on")
	does := func(party, line string, more ...string) { s.Does(party, append(strings.Fields(line), more...)...) }
	report, province := clitest.TextFile(t, "report"), "--cosign="+localnet.PartyKeyPath(s.Dir, "region")
	does("verifier", "verification record --entity entity-1 --year 2023 --tonnes 10 --report", report)
	does("region", "obligation set --entity entity-1 --year 2023 --tonnes 10")
	does("registry", "issue --stage final --to region --beneficiary entity-1 --instrument CEA22 --tonnes 10 --document A",
		"--table", report, province)
	does("registry", "transfer-by-law --kind release --from region --to entity-1 --instrument CEA22 --tonnes 10 --document R", province)
	does("entity-1", "surrender --instrument CEA22 --tonnes 10 --year 2023 --application S-1")
	does("region", "application decide entity-1/S-1 --approve")
	does("region", "application reverse S-1 --applicant entity-1 --document RV-1 --reason slip",
		"--cosign", localnet.PartyKeyPath(s.Dir, "entity-1"))
	for _, args := range [][]string{s.As("auditor", "--pending", t.TempDir()), serveAudited(t, s, s.Publish()).with()} {
		desk := openDesk(t, args...)
		_, company := desk.get("firms/entity-1")
		_, corrections := desk.get(regexp.MustCompile(`corrections\?subject=[^"]+`).FindString(company))
		contains(t, corrections, "Corrections made", "RV-1")
	}
}

func TestPastHoldingsOfCCER(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	s := clitest.NewSolo(t, "--parameter", "one.person=on")
	s.Does("ccer-registry", "ccer", "register", "B-1", "--project", "Wind", "--to", "entity-2", "--tonnes", "50", "--document", "R-1")
	s.Does("court", "freeze", "F-1", "--holder", "entity-2", "--instrument", "B-1", "--tonnes", "7")
	s.Does("exchange", "day", "open", "2024-01-02")
	s.Does("exchange", "day", "close", "2024-01-02")
	s.Does("timekeeper", "clock", "set", "2024-01-03T09:00:00+08:00")
	s.Does("court", "freeze", "F-2", "--holder", "entity-2", "--instrument", "B-1", "--tonnes", "3")
	s.Does("ccer-registry", "ccer", "register", "B-2", "--project", "Sun", "--to", "entity-2", "--tonnes", "9", "--document", "R-2")
	ask := func(party, line string) clitest.Ran { return clitest.Run(s.As(party, strings.Fields(line)...)...) }

	const columns = "party,batch,tonnes,free,locked,pledged,frozen\n"
	for line, want := range map[string]string{
		"query ccer --csv --at 2024-01-02": "entity-2,B-1,50,43,0,0,7\n",
		"query ccer --csv --at 1":          "entity-2,B-1,50,50,0,0,0\n",
		"query ccer --csv":                 "entity-2,B-1,50,40,0,0,10\nentity-2,B-2,9,9,0,0,0\n",
	} {
		if got := ask("auditor", line); strings.ReplaceAll(got.Out, "\r", "") != columns+want {
			t.Errorf("%s: %+v", line, got)
		}
	}
	if got := ask("entity-1", "query ccer --csv --at 2024-01-02"); got.Code != exit.Done || strings.Contains(got.Out, "B-1") {
		t.Errorf("another company gets %+v", got)
	}

	contains(t, ask("auditor", "query holdings entity-2 --at 2024-01-02").Err, `"query ccer entity-2 --at 2024-01-02" lists the CCER`)
	if got := ask("entity-1", "query holdings --at 2024-01-02"); got.Code != exit.Done || got.Err != "" {
		t.Errorf("a company without CCER gets %+v", got)
	}

	verify := func(party, line string) string {
		file := clitest.TextFile(t, clitest.MustRun(t, s.As(party, strings.Fields(line)...)...))
		return clitest.MustRun(t, "prove", "verify", file, "--genesis", s.Genesis)
	}
	contains(t, verify("entity-2", "prove holding entity-2 B-1 --at 2024-01-02"), "At the close of 2024-01-02 entity-2 held 50 t of the CCER batch B-1")
	contains(t, verify("auditor", "prove holding entity-2 B-2 --at 2024-01-02"), "held 0 t of the CCER batch B-2")
	clitest.MustFail(t, exit.Failed, "shows others' records", s.As("entity-1", "prove", "holding", "entity-1", "B-1")...)
	clitest.MustFail(t, exit.Failed, "there is no instrument B-3", s.As("auditor", "prove", "holding", "entity-2", "B-3")...)
}
