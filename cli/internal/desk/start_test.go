package desk_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/netfile"
	"carbonledger/cli/web"
	"carbonledger/internal/longtest"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/chromedp/chromedp"
)

const (
	passphrase = "several unrelated words"
	newCode    = "91420000MA4KXRK357"
	newName    = "示例江城水泥有限公司"
)

var cheapKeys = keyfile.Options{WorkFactor: 2}

func (n *network) networkFile(documents ...string) []byte {
	genesis, err := os.ReadFile(n.Genesis)
	must(n.T, err)
	content, err := (&netfile.Network{API: []string{n.Address}, Documents: documents, Genesis: genesis}).Encode()
	must(n.T, err)
	return content
}

// computer starts a desk without flags.
func computer(t testing.TB, home string) *person {
	return sit(t, desk.Config{Home: home, PendingDir: t.TempDir(), Timeout: patience, KeyOptions: cheapKeys, Exit: func() {}})
}

func (p *person) load(content string) shown {
	return p.post("en/setup", "file-content", "@"+writeFile(p.t, "file.json", content))
}

func (p *person) importKey(n *network, party string) shown {
	p.load(string(n.networkFile()))
	return p.post("en/setup/import", "account", party, "file-content", "@"+n.keyPath(party), "passphrase", passphrase)
}

var checkCode = regexp.MustCompile(`\d{4}( \d{4}){5}`)

// newKey returns the key's check code.
func (p *person) newKey(purpose, account, name string) string {
	p.t.Helper()
	progress := p.post("en/setup/key/"+purpose, "account", account, "person", name, "new", passphrase, "repeated", passphrase).text()
	contains(p.t, progress, "Your progress")
	return checkCode.FindString(progress)
}

func (p *person) keyRequest() string {
	return "@" + writeFile(p.t, "request.json", p.get("en/progress/request").html)
}

func (p *person) letterCode() string { return checkCode.FindString(p.get("en/progress/letter").text()) }

func (p *person) apply(code string) shown {
	return p.post("en/apply", "role", fmt.Sprintf("%d", tx.KeyEmittingEntity), "name", newName, "code", code,
		"province", "region", "sector", "1", "person", "李伟", "contact", "027-0000")
}

// linkTo returns the address of the link with this text.
func (p *person) linkTo(s shown, text string) string {
	p.t.Helper()
	link := regexp.MustCompile(`href="[^"]*"[^>]*>` + regexp.QuoteMeta(text)).FindString(s.html)
	if link == "" {
		p.t.Fatalf("no link %q on: %s", text, s.text())
	}
	return p.links(shown{html: link})[0]
}

// TestFromAnEmptyFolderToTheFirstPurchase uses only a browser once the market runs, and inspects the screens on the way.
func TestFromAnEmptyFolderToTheFirstPurchase(t *testing.T) {
	b, n, pictures := newBrowser(t), shortFirm(t), t.ArtifactDir()
	b.bilingual = true
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	inspect := func(name string) {
		t.Helper()
		b.click("中文").inspect(string(axe), pictures, "zh-"+name)
		b.click("English").inspect(string(axe), pictures, "en-"+name)
	}
	service := n.documents().URL
	client, err := api.NewClient(api.ClientConfig{Addresses: []string{n.Address}})
	must(t, err)
	defer client.Close()
	site := httptest.NewServer((&web.Site{Client: client, Founding: &n.founding, NetworkFile: n.networkFile(service)}).Handler())
	defer site.Close()
	n.run("entity-2 order place CEA23 sell 3,000 --price 79.00")
	createKey := func(name string) string {
		b.fill("Your name", name, "New passphrase", passphrase, "Repeat", passphrase).click("Create the key")
		return checkCode.FindString(b.text())
	}
	signSecond := func(p *person) { b.at(p).click("Approve a colleague", "Sign and") }

	b.do(chromedp.Navigate(site.URL + "/en/"))
	b.click("Get started")
	inspect("site")
	network, networkCode := b.download("Download the network file"), checkCode.FindString(b.text())

	clerk, colleague := computer(t, t.TempDir()), computer(t, t.TempDir())
	b.at(clerk)
	inspect("setup")
	b.upload("Network file", network).click("Continue").shows("as on the public site " + networkCode)
	inspect("choose")
	b.click("Apply for an account")
	inspect("new-key")
	createKey("李伟")
	b.click("Fill in the application")
	inspect("apply")
	b.fill("Company", "", "Name", newName, "Unified", newCode, "Province", "Region", "Sector", "cement", "Contact", "027-0000")
	b.click("Sign and send").shows("The application arrived")
	inspect("progress")
	code := checkCode.FindString(b.click("Print the letter").text())
	inspect("letter")

	b.at(n.personAt(service, "registry")).click("Decide on applications for accounts")
	inspect("openings")
	b.click(newName)
	inspect("opening")
	b.fill("Open the account", "", "Check code", code).click("Continue").shows(newName, code)
	inspect("sign-opening")
	b.click("Sign and")
	signSecond(n.personAt(service, "registry-2"))

	b.at(clerk).shows("Your account is ready").click("Open the desk", "Invite a colleague")
	inspect("invite")
	invitation := b.download("Download the invitation")
	b.at(colleague).upload("Network file", invitation).click("Continue")
	code = createKey("王芳")
	request := b.download("Download your key request")
	b.at(clerk).click("Invite a colleague").upload("Key request", request).fill("Check code", code, "Approve", "")
	b.click("Continue").shows("王芳").click("Sign and", "People", "Set who must sign")
	b.fill("Trading", "", "People who sign", "2").click("Continue", "Sign and", "People")
	inspect("people")

	b.at(n.personAt(service, "bank")).click("Deposit").fill("Account", newCode, "Amount", "100,000").click("Continue", "Sign and")
	signSecond(n.personAt(service, "bank-2"))

	b.at(clerk).click("Trade", "CEA23").fill("Buy", "", "Quantity", "1,000", "Limit price", "79.00").click("Continue", "Sign and")
	money := func() string { return n.query("registry", "query money "+newCode) }
	if strings.Contains(money(), "79,000.00") {
		t.Fatal("one person has bought alone")
	}
	b.at(colleague).click("Open the desk", "Inbox")
	inspect("inbox")
	b.click("Home", "Approve a colleague").shows("李伟", "1,000", "79,000.00")
	inspect("sign-purchase")
	b.click("Sign and").shows("Traded")
	inspect("receipt")
	contains(t, money(), "79,000.00")

	b.click("My key")
	inspect("key")
	b.click("Change the passphrase")
	inspect("passphrase")
	b.click("My key", "Update the network")
	inspect("network")
	b.click("Lock")
	inspect("locked")
	b.click("Set up another", "Use the network", "Use a key file")
	inspect("import")
	b.click("Exit")
	inspect("exit")
}

func TestApplicationIsReturnedAndCorrected(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	n := newNetwork(t, "one.person=on")
	service, home := n.documents().URL, t.TempDir()
	clerk, registry := computer(t, home), n.personAt(service, "registry")
	clerk.load(string(n.networkFile(service)))
	code := clerk.newKey("apply", "", "李伟")
	if again := clerk.newKey("apply", "", "李伟"); again != code {
		t.Error("a double click makes two keys")
	}
	early := clerk.get("en/key/backup").html
	contains(t, clerk.apply("91420000MA4KXRK358").text(), "check character")
	contains(t, clerk.apply("914200000000000030").text(), "The application arrived")
	code = clerk.letterCode()

	first := registry.linkTo(registry.get("en/openings"), newName)
	contains(t, registry.post(first, "reason", "代码有误").text(), "Decision: ")
	contains(t, registry.post(first, "decision", "open", "code", code, "reason", "代码有误").text(), "Delete the reason")
	contains(t, registry.post(first, "decision", "return", "reason", "代码有误").text(), "The application is returned")
	clerk.stop()
	clerk = computer(t, home)
	contains(t, clerk.post("en/unlock", "passphrase", passphrase).text(), "was returned: 代码有误")
	contains(t, clerk.get("en/apply").html, `value="027-0000"`)
	clerk.apply(newCode)

	second := registry.linkTo(registry.get("en/openings"), newName)
	contains(t, registry.post(second, "decision", "open", "code", code).text(), "changed since the letter")
	registry.sign(second, "decision", "open", "code", clerk.letterCode())
	contains(t, clerk.get("en/").text(), "Your account is ready")
	contains(t, clerk.get("en/").text(), newName+" · 李伟", "Invite a colleague")

	for _, account := range []string{"", newName} {
		restored := computer(t, t.TempDir())
		restored.post(restored.load(early).path, "passphrase", passphrase, "account", account)
		contains(t, restored.get("en/people").text(), "李伟 (you)")
	}
	late := computer(t, t.TempDir())
	late.load(string(n.networkFile(service)))
	late.newKey("apply", "", "王芳")
	contains(t, late.apply(newCode).text(), "already has an account")
}

func TestApplicationWithoutADocumentService(t *testing.T) {
	t.Parallel()
	n, clerk := newNetwork(t, "one.person=on"), computer(t, t.TempDir())
	clerk.load(string(n.networkFile()))
	clerk.newKey("apply", "", "李伟")
	contains(t, clerk.apply(newCode).text(), "Download the application")
	n.person("registry").sign("en/openings/file", "file-content", clerk.keyRequest(), "code", clerk.letterCode())
	contains(t, clerk.get("en/").text(), "Your account is ready")
}

func TestSetupRefusesWhatCannotWork(t *testing.T) {
	t.Parallel()
	n, home := newNetwork(t, ""), t.TempDir()
	p, good := computer(t, home), string(n.networkFile())
	for content, want := range map[string]string{
		good[:len(good)/2]: "damaged",
		strings.Replace(good, "network/1", "network/2", 1):    "newer program",
		`{"format": "carbonledger-key-request/1"}`:            "this is a key request",
		`{"format": "carbonledger-network/1", "network": {}}`: "needs a genesis document",
		string(n.networkFile("http://documents.invalid")):     "use https://",
		"\ufeff" + strings.ReplaceAll(good, "\n", "\r\n"):     "The network is loaded",
	} {
		contains(t, p.load(content).text(), want)
	}
	contains(t, p.post("en/setup/key/apply", "person", "李伟", "new", "short", "repeated", "short").text(), "at least 12")
	differing := p.post("en/setup/key/join", "account", "nobody", "person", "李伟", "new", passphrase, "repeated", passphrase+"!")
	if contains(t, differing.text(), "differ", "0 accounts match"); strings.Contains(differing.html, passphrase+"!") {
		t.Error("the page repeats a passphrase")
	}
	contains(t, p.post("en/setup/import", "account", "entity-2", "file-content", "@"+n.keyPath("entity-1"), "passphrase", passphrase).text(),
		"not a current key of Entity 2")
	if left, _ := os.ReadDir(home); len(left) > 0 {
		t.Errorf("refused forms left %v", left)
	}
}

func TestKeyWithoutAnAccountLeadsToTheApplication(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	n.account(tx.KeyEmittingEntity, "plant", "")
	contains(t, n.person("plant").get("en/").text(), "Fill in the application")
}
