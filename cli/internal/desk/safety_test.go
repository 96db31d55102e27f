package desk_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"carbonledger/cli/clitest"
	"carbonledger/cli/heap"
	"carbonledger/internal/longtest"
	"carbonledger/internal/signer"
	"carbonledger/internal/signer/signertest"
	"carbonledger/node/api"
	"carbonledger/tx"
)

var move = []string{"Instrument", "CEA23", "Tonnes", "100", "To", "2"}

// wantMoved checks how much of entity-1's CEA23 is in its trading holding.
func (n *network) wantMoved(tonnes int) {
	n.T.Helper()
	contains(n.T, n.query("entity-1", "query holdings entity-1 --instrument CEA23 --json"),
		fmt.Sprintf(`"trading":%d,`, tonnes))
}

func TestOnlyTheDesksOwnPagesReachIt(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	p := n.person("entity-1")
	check := p.propose("en/actions/MoveHolding", move...)
	for name, c := range map[string]struct {
		change func(*http.Request)
		says   string
	}{
		"foreign origin": {func(r *http.Request) { r.Header.Set("Origin", "https://example.com") },
			"came from another website"},
		"another local port": {func(r *http.Request) { r.Header.Set("Origin", "http://127.0.0.1:1") },
			"came from another website"},
		"opaque origin": {func(r *http.Request) { r.Header.Set("Origin", "null") }, "came from another website"},
		"no origin":     {func(r *http.Request) { r.Header.Del("Origin") }, "came from another website"},
		"foreign host header": {func(r *http.Request) { r.Host = "example.com"; r.Header.Set("Origin", "http://example.com") },
			"own address"},
	} {
		r := p.request(check.path)
		c.change(r)
		if out := p.do(r); out.status != http.StatusForbidden || !strings.Contains(out.text(), c.says) ||
			strings.Contains(out.html, "Entity 1") {
			t.Errorf("%s: status %d, %s", name, out.status, out.text())
		}
	}
	r := p.request(strings.Replace(check.path, "en/", "zh/", 1))
	r.Header.Set("Origin", "https://example.com")
	contains(t, p.do(r).text(), "该请求来自其他网站")

	// An address without the cookie, as from a screenshot, and a wrong secret open nothing.
	anonymous := &person{t: t, client: &http.Client{}, root: p.root, origin: p.origin}
	wrongSecret, err := http.NewRequest(http.MethodGet, p.desk.Address()+"X", nil)
	must(t, err)
	for _, out := range []shown{anonymous.get("en/"), anonymous.get("height"), anonymous.post(check.path),
		anonymous.do(wrongSecret)} {
		if out.status != http.StatusForbidden || strings.Contains(out.html, strings.TrimPrefix(p.root, p.origin)) {
			t.Errorf("%s: status %d, %s", out.path, out.status, out.html)
		}
	}
	n.wantMoved(0)
	contains(t, check.header.Get("Content-Security-Policy"), "default-src 'none'", "frame-ancestors 'none'")
	contains(t, p.desk.Address(), "http://127.0.0.1:")
}

func TestDoubleClickBooksOnce(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	p := n.person("entity-1")
	check := p.propose("en/actions/MoveHolding", move...)
	contains(t, check.text(), "The dry run passed", "100 t one hundred tonnes")
	n.wantMoved(0)
	var clicks sync.WaitGroup
	answers := make([]string, 8)
	for i := range answers {
		r := p.request(check.path)
		clicks.Go(func() { answers[i] = p.do(r).text() })
	}
	clicks.Wait()
	all := strings.Join(answers, "\n")
	if booked, repeated := strings.Count(all, "Before After Change CEA23 in the registry holding"),
		strings.Count(all, "It was not sent twice"); booked != 8 || repeated != 7 {
		t.Errorf("%d receipts, of which %d say that they are repeated:\n%s", booked, repeated, all)
	}
	contains(t, p.post(strings.Replace(check.path, "en/", "zh/", 1)).text(), "此业务已经签署过")
	n.wantMoved(100)
}

func TestSecondTabMustConfirm(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	p := n.person("entity-1")
	surrender := []string{"year", "2023", "vintage-CEA23", "1,000"} // the desk makes up another application number in each tab
	first, second := p.propose("en/surrender", surrender...), p.propose("en/surrender", surrender...)
	contains(t, first.text(), "If this is wrong", "It can be withdrawn with", "withdrawal of an application", "until the decision",
		"reversal of an approved application")
	contains(t, p.get(strings.Replace(first.path, "en/", "zh/", 1)).text(), "如有错误", "限于决定作出前")
	contains(t, p.post(first.path).text(), "Application submitted")
	refused := p.post(second.path)
	contains(t, refused.text(), "You signed exactly the same", "Nothing was signed")
	contains(t, p.get(strings.Replace(second.path, "en/", "zh/", 1)).text(), "签署过完全相同的业务")
	contains(t, n.query("entity-1", "query obligations 2023 --json"), `"submitted":1000,`)

	contains(t, p.post(second.path, "again", "yes", "twin", strings.TrimPrefix(first.path, "en/check/")).text(),
		"Application submitted")
	contains(t, n.query("entity-1", "query obligations 2023 --json"), `"submitted":2000,`)
}

// await repeats something until it reports success.
func await(t testing.TB, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("gave up waiting until %s", what)
		}
	}
}

func TestReceiptLostWhileSigning(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	config := n.config("entity-1")
	config.Timeout = time.Second // on a busy machine any step may time out, so each is repeated
	p := sit(t, config)
	var check shown
	await(t, "there is a draft", func() bool {
		check = p.post("en/actions/MoveHolding", move...)
		return strings.Contains(check.path, "/check/")
	})
	n.Set(func() { n.Lost = api.ErrUnknownOutcome })
	await(t, "the ledger has booked it, and the answer is lost", func() bool {
		page := p.post(check.path).text()
		return strings.Contains(page, "The outcome is not known yet") &&
			strings.Contains(n.query("entity-1", "query holdings entity-1 --json"), `"trading":100,`)
	})
	contains(t, p.get(strings.Replace(check.path, "en/", "zh/", 1)).text(), "结果尚未确认", "请勿重新填写表单")
	p.stop()
	n.Set(func() { n.Lost = nil })

	// After a restart the desk still knows, and warns whoever fills in the form again.
	config.Timeout = patience
	p = sit(t, config)
	home := p.get("en/")
	contains(t, home.text(), "Get the receipt: Move between", "Outcome unknown")
	contains(t, p.propose("en/actions/MoveHolding", move...).text(), "You signed exactly the same")
	for _, link := range p.links(home) {
		if strings.HasPrefix(link, "en/check/") {
			contains(t, p.post(link).text(), "Before After Change CEA23 in the registry holding")
		}
	}
	n.wantMoved(100)
	if left, err := filepath.Glob(filepath.Join(config.PendingDir, "*.*")); err != nil || len(left) > 0 {
		t.Errorf("still pending: %v %v", left, err)
	}
}

func TestNoNodeAnswers(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := shortFirm(t)
	config := n.config("entity-1")
	config.Timeout = 300 * time.Millisecond
	must(t, n.Server.Shutdown(t.Context()))
	p := sit(t, config)
	for path, says := range map[string]string{"en/": "The ledger cannot be reached", "zh/market": "暂时无法连接账本",
		"en/network": "No node answers"} {
		contains(t, p.get(path).text(), says)
	}
	contains(t, p.post("en/actions/MoveHolding", move...).text(), "Nothing was signed")
}

func TestMain(m *testing.M) {
	signertest.Main()
	heap.CollectRarely()
	os.Exit(m.Run())
}

func TestSigningDeviceFails(t *testing.T) {
	t.Parallel()
	n, device := shortFirm(t), signertest.New(t, "token")
	proven, err := tx.ProveKey(n.Domain, "entity-1", signertest.Key("token"))
	must(t, err)
	n.Does("entity-1", "key", "add", clitest.ProvenWord(&proven))
	program, err := signer.New(signer.Config{Command: device.Command, Timeout: patience})
	must(t, err)
	t.Cleanup(program.Close)
	key, err := program.Named("token")
	must(t, err)
	config := n.config("entity-1")
	config.Client.Key = &key
	p := sit(t, config)

	check := p.propose("en/actions/MoveHolding", move...)
	device.Set(t, signertest.Refuse)
	contains(t, p.post(check.path).text(), "Your key could not sign", "Nothing was booked")
	contains(t, p.get("en/account").text(), "CEA22") // with the token that was signed before
	config.PendingDir = t.TempDir()
	contains(t, sit(t, config).get("zh/account").text(), "密钥未能签名")
	n.wantMoved(0)
	device.Set(t, signertest.Healthy)
	contains(t, p.post(check.path).text(), "Before After Change CEA23 in the registry holding")
	n.wantMoved(100)
}

func TestKeyWithoutTheRight(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.addKey("entity-1", "entity-1+clerk", "prepare,view")
	clerk := n.person("entity-1+clerk")
	order := []string{"instrument", "CEA23", "side", "buy", "tonnes", "100", "price", "79.00"}
	contains(t, clerk.post("en/market", order...).text(), "There is a problem", `This needs the right "trade"`)
	contains(t, clerk.post("zh/market", order...).text(), "此业务需要“交易”权限")
	check := clerk.propose("en/actions/PlaceOrder",
		"Day", "2024-01-02", "Instrument", "CEA23", "Side", "1", "Tonnes", "100", "Price", "79.00")
	contains(t, check.text(), "The ledger would reject this", `This needs the right "trade"`)
	if strings.Contains(check.html, "<form") {
		t.Error("a refused draft offers to be signed")
	}
	contains(t, clerk.post(check.path).text(), "The ledger would reject this")
	contains(t, n.query("entity-1", "query orders --json"), `"total":0`)

	n.addKey("entity-1", "entity-1+blind", "prepare")
	blind := n.person("entity-1+blind")
	contains(t, blind.get("en/").text(), "Your key may not read this account's data")
	contains(t, blind.get("zh/account").text(), "您的密钥无权查看这些数据")

	for _, path := range []string{"en/applications", "en/actions/Deposit", "en/network", "en/practice",
		"en/check/none", "en/nothing"} {
		if out := clerk.get(path); out.status != http.StatusNotFound {
			t.Errorf("%s: status %d", path, out.status)
		}
	}
}

func TestMarkupStaysText(t *testing.T) {
	t.Parallel()
	const name = `=1+1<script>alert("x")</script>&"'`
	n := shortFirm(t)
	n.Does("registry", "account", "change", "entity-1", "--name", name, "--document", "N-1")
	firm, province := n.person("entity-1"), n.person("region")
	pages := []shown{
		firm.get("en/"), firm.sign("zh/surrender", "year", "2023", "vintage-CEA23", "10"),
		firm.post("en/actions/Pledge", "Pledgee", name+"?"),
		province.get("zh/firms"), province.get("en/firms/entity-1?letter=1"), province.get("en/applications"),
		province.get("en/actions/SetObligation"),
	}
	for _, page := range pages {
		if !strings.Contains(page.text(), name) || strings.Contains(page.html, "<script>alert") {
			t.Errorf("%s does not show the name as text:\n%s", page.path, page.html)
		}
	}
	contains(t, province.get("en/firms?download=firms").html, "\ufeffFirm,Status", `"'=1+1<script>`,
		",Short,5000,85000,0,10,80000")
}

func TestMistakesInAForm(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	p := shortFirm(t).person("entity-1")
	out := p.post("en/actions/Pledge", "Pledgee", "nobody", "Tonnes", "1.5", "Condition", "kept")
	contains(t, out.text(), "There is a problem", `No single account matches "nobody"`, "enter whole tonnes",
		"Vintage: This field is required")
	contains(t, out.html, `value="kept"`, `aria-invalid="true"`)
	contains(t, p.post("zh/actions/MoveHolding", "Tonnes", "很多").text(), "请填写整吨数", "此项必填")
	contains(t, p.post("en/surrender", "year", "2023", "vintage-CEA22", "10,001").text(),
		"There were 10,000 t, asked for 10,001 t")
	contains(t, p.post("en/surrender", "year", "2023").text(), "at least one vintage")
	contains(t, p.propose("zh/actions/MoveHolding", "Instrument", "CEA22", "Tonnes", "1万", "To", "1").text(),
		"可用0吨，需要10,000吨")
	contains(t, p.post("en/review/file", "request-content", "@"+writeFile(t, "x.json", `{"format":1}`)).text(), "is damaged")

	huge := filepath.Join(t.TempDir(), "huge.csv")
	must(t, os.WriteFile(huge, nil, 0o600))
	must(t, os.Truncate(huge, 64<<20+1))
	contains(t, p.post("en/emissions/file/trial", "sheet-content", "@"+huge).text(), "The form is too large")
}
