package desk_test

import (
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/documentstest"
	"carbonledger/cli/internal/documents/server"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

func (n *network) documents(options ...func(*server.Config)) *documentstest.Service {
	config := n.config("registry").Client
	config.Domain = n.Domain
	return documentstest.Start(n.T, config, options...)
}

// personAt is person with the document service at this address.
func (n *network) personAt(url, name string) *person {
	config := n.config(name)
	config.Documents = &documents.Client{URLs: []string{url}}
	return sit(n.T, config)
}

func filePath(content string) string {
	return fmt.Sprintf("en/file/%x", sha256.Sum256([]byte(content)))
}

// opens checks that a page links to files with these contents, and that each arrives as an attachment.
func (p *person) opens(path string, contents ...string) {
	p.t.Helper()
	from := p.get(path)
	links := p.links(from)
	for _, content := range contents {
		i := slices.IndexFunc(links, func(l string) bool { return strings.HasPrefix(l, filePath(content)) })
		if i < 0 {
			p.t.Fatalf("%s does not link to %q: %s", path, content, from.text())
		}
		if got := p.get(links[i]); got.html != content || got.header.Get("Content-Type") != "application/octet-stream" ||
			!strings.HasPrefix(got.header.Get("Content-Disposition"), "attachment; filename") {
			p.t.Fatalf("%s gives %v: %s", links[i], got.header, got.text())
		}
	}
}

// enrolled is a network on which entity-1 can file its plan. The function returns that form with a document.
func enrolled(t *testing.T) (n *network, sheet string, plan func(content string) []string) {
	n, sheet = dataYear(t), filepath.Join(exampleYear(t), "year.csv")
	n.run("region emission enrol entity-1 --year 2025 --document L-1", "entity-1 emission file facilities "+sheet)
	return n, sheet, func(content string) []string {
		return []string{"sheet-content", "@" + sheet, "reason", "Revised", "document", "@" + writeFile(t, "方案.html", content)}
	}
}

const planForm, yearFiles = "en/emissions/file/plan", "en/files/firms/entity-1/2025"

func TestFilesOfAYear(t *testing.T) {
	longtest.Slow(t)
	n, sheet, plan := enrolled(t)
	url, markup := n.documents().URL, "<h1>Plan</h1>"
	firm, province, verifier := n.personAt(url, "entity-1"), n.personAt(url, "region"), n.personAt(url, "verifier")
	file := func(content string) string { return "@" + writeFile(t, content+".txt", content) }

	check := firm.propose(planForm, plan(markup)...)
	contains(t, check.text(), "方案.html", "when you sign")
	contains(t, firm.get(filePath(markup)).text(), "has not been uploaded")
	contains(t, firm.post(check.path).text(), "Booked", "Uploaded")
	contains(t, firm.post(check.path).text(), "already signed")

	n.run(endOfYear)
	january := filepath.Join(filepath.Dir(sheet), "unit-1-2025-01.txt")
	evidence, err := os.ReadFile(january)
	must(t, err)
	firm.sign("en/emissions/file/evidence", "sheet-content", "@"+sheet, "month", "1", "attachments", file("unnamed"), "attachments", "@"+january)
	contains(t, firm.get(filePath("unnamed")).text(), "has not been uploaded")
	province.sign("en/actions/RaiseFinding", "Entity", "entity-1", "Year", "2025", "Text", "Why?", "File", file("question"))
	firm.sign("en/actions/AnswerFinding", "Year", "2025", "Finding", "2", "Files", file("answer"), "Files", file("annex"))
	n.run("entity-1 emission file month --month 2,3,4,5,6,7,8,9,10,11,12 "+sheet,
		"region emission finding close entity-1 1 2 3 4 5 6 7 8 9 10 11 --year 2025 --text Accepted")
	firm.sign("en/emissions/file/report", "sheet-content", "@"+sheet, "declared", "true", "document", file("report"))
	n.run("region emission commission entity-1 --year 2025 --body verifier --document C-1")

	signer := verifier
	signed := signer.sign("en/actions/SubmitVerification", "Entity", "entity-1", "Year", "2025", "File", file("verification"),
		"Corrections", "unit-1, 8, fuels.bituminous.amount, 110000, Stock count")
	for _, name := range []string{"verifier-2", "verifier-3"} {
		request := signer.save(signed)
		signer = n.personAt(url, name)
		check = signer.propose("en/review/file", "request-content", "@"+request)
		signer.opens(check.path, "verification")
		signed = signer.post(check.path)
	}
	n.run("region emission confirm entity-1 --year 2025 --tonnes 2,366,974 --document V-1")
	firm.sign("en/actions/FileObjection", "Year", "2025", "Text", "No", "Files", file("objection"))

	for _, reader := range []*person{firm, province, verifier} {
		reader.opens("en/emissions/firm/entity-1?year=2025&month=unit-1/1", string(evidence), "question", "answer", "annex")
		reader.opens(yearFiles, markup, "report", "verification", "objection")
	}
	other := n.personAt(url, "entity-2")
	contains(t, other.get(yearFiles).text(), "no access")
	contains(t, other.get(filePath("report")+"?folder=firms/entity-1/2025").text(), "no access")
	contains(t, firm.get("en/files/unknown").text(), "no such page")
	contains(t, n.person("entity-1").get(yearFiles).text(), "no such page")
}

func TestFilesOfPublicRecords(t *testing.T) {
	longtest.Slow(t)
	n := newNetwork(t, "one.person=on")
	url := n.documents().URL
	reader, file := n.personAt(url, "entity-1"), func(content string) string { return "@" + writeFile(t, content+".txt", content) }
	contains(t, n.personAt(url, "exchange").sign("en/actions/PublishNotice", "Document", "N", "Kind", fmt.Sprint(int(tx.IncidentNotice)),
		"Title", "T", "Paragraphs", "P", "Began", "2024-01-02", "Files", file("a"), "Files", file("b")).text(), "Booked", "Public: anybody")
	reader.opens("en/notices/1", "a", "b")
	contains(t, n.personAt(url, "region").sign("en/actions/RecordEnforcement", "Entity", "entity-1", "Year", "2023", "Offence", "1",
		"Order", "Correct it", "Due", "2024-06-01", "Document", "D", "File", file("decision")).text(), "Booked")
	reader.opens("en/files/penalties", "decision")

	n.submit("ministry", "ministry", n.account(tx.MarketRegulator, "regulator", "Regulator"), n.account(tx.VerificationBody, "body", "Body"))
	approval, review := " --document A --field 01"+n.cosign("ministry"), "ccer-registry ccer review 1 --document R --review "
	n.run("ministry ccer publish-methodology CCER-01-002 --text "+zeroHash,
		"regulator ccer approve-body verifier"+approval, "regulator ccer approve-body body"+approval,
		"ministry ccer grid-factor east --year 2021 --om 0.8 --bm 0.2 --document G",
		"entity-1 ccer publish-project P --version V01 --region region --built 2020-01-01 --from 2021-01-01 --until 2030-12-31 --body verifier "+
			"--methodology CCER-01-002 --fact distance_km=36 --fact capacity_mw=400 --facility F --grid east --design "+zeroHash,
		"timekeeper clock set 2024-03-01", "verifier ccer attest 1 --opinion "+zeroHash+" --commitment "+zeroHash,
		"entity-1 ccer apply 1 --commitment "+zeroHash, review+"1", review+"2", review+"3")
	series := "time,exported_mwh,imported_mwh\n2023-12-01,3000,1\n2023-12-02,3000,1\n"
	contains(t, reader.sign("en/actions/PublishReport", "Project", "1", "From", "2023-12-01", "Until", "2023-12-02", "Body", "body",
		"Years-content", "@"+writeFile(t, "values.csv", "year,name,value\n2023,exported_mwh,6000\n2023,imported_mwh,2\n"),
		"ReportSha256", file("report"), "Series", "@"+writeFile(t, "series.csv", series)).text(), "Booked")
	body := n.personAt(url, "body")
	contains(t, body.get("en/ccer").html, "en/files/projects/1")
	body.opens("en/files/projects/1", "report", series)
}

func TestFilesUploadedLater(t *testing.T) {
	longtest.Slow(t)
	n, _, plan := enrolled(t)
	stopped := n.documents()
	stopped.Stop()
	firm := n.personAt(stopped.URL, "entity-1")
	receipt := firm.sign(planForm, plan("plan")...)
	contains(t, receipt.text(), "Booked", "1 file was not uploaded", "service is unavailable", "Upload missing files")
	contains(t, firm.get("zh"+receipt.path[2:]).text(), "文件服务暂时不可用", "补传文件")
	contains(t, firm.get("en/emissions?year=2025").text(), "Months filed")
	contains(t, firm.get(yearFiles).text(), "service is unavailable")

	firm = n.personAt(n.documents(func(c *server.Config) { c.MaxFile = 5 }).URL, "entity-1")
	contains(t, firm.get(yearFiles).text(), "Not uploaded")
	contains(t, firm.post(yearFiles, "attachments", "@"+writeFile(t, "方案.html", "edit")).text(), "or it has changed")
	contains(t, firm.post(yearFiles, "attachments", "@"+writeFile(t, "empty", "")).text(), "is empty")
	contains(t, firm.post(yearFiles, "attachments", "@"+writeFile(t, "renamed", "plan")).text(), "are uploaded")
	firm.opens(yearFiles, "plan")

	refused := firm.sign(planForm, plan("longer plan")...)
	contains(t, refused.text(), "Check and sign", "too large: 方案.html", "Nothing was signed")
	contains(t, firm.post(refused.path, "skip-upload", "true").text(), "Booked", "1 file was not uploaded")
	firm = n.personAt(n.documents().URL, "entity-1")
	contains(t, firm.post("en/files/", "attachments", "@"+writeFile(t, "plan", "longer plan")).text(), "are uploaded")
	firm.opens(yearFiles, "longer plan")
}

func TestFilesWithAnotherHashAreNotDelivered(t *testing.T) {
	faulty := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.Path, "notices") {
			_, _ = w.Write(make([]byte, 2<<20))
		}
	}))
	defer faulty.Close()
	p := newNetwork(t, "").personAt(faulty.URL, "entity-1")
	contains(t, p.get(filePath("small")).text(), "lost or damaged")
	out, err := p.client.Get(p.root + filePath("large") + "?folder=notices")
	must(t, err)
	defer out.Body.Close()
	if _, err := io.Copy(io.Discard, out.Body); err == nil {
		t.Error("the download of a wrong file ends as if it were complete")
	}
}

func TestFilesAreStreamed(t *testing.T) {
	longtest.Slow(t)
	const size = 200 << 20
	n, _, plan := enrolled(t)
	firm, content, temporary := n.personAt(n.documents().URL, "entity-1"), strings.Repeat("x", size), t.TempDir()
	request, download := firm.request(planForm, plan(content)...), firm.root+filePath(content)
	t.Setenv("TMPDIR", temporary)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	contains(t, firm.post(firm.do(request).path).text(), "Booked", "Uploaded")
	out, err := firm.client.Get(download)
	must(t, err)
	defer out.Body.Close()
	received, err := io.Copy(io.Discard, out.Body)
	must(t, err)
	runtime.ReadMemStats(&after)
	t.Logf("the desk, the service and the ledger allocated %d MiB", (after.TotalAlloc-before.TotalAlloc)>>20)
	if received != size || after.TotalAlloc-before.TotalAlloc > size/2 {
		t.Errorf("received %d of %d bytes, which must not be held in memory", received, size)
	}
	firm.propose(planForm, plan("never signed")...)
	firm.stop()
	must(t, os.Remove(temporary)) // fails unless it is empty
}

func TestFilesInABrowser(t *testing.T) {
	b, pictures := newBrowser(t), t.ArtifactDir()
	axe, err := os.ReadFile(axeFile)
	must(t, err)
	n, sheet, plan := enrolled(t)
	firm := n.personAt(n.documents(func(c *server.Config) { c.MaxFile = 5 }).URL, "entity-1")
	b.at(firm).click("File the quality-control plan").upload("Spreadsheet", sheet).upload("The plan's document", writeFile(t, "plan.html", "plan"))
	b.click("Continue", "Sign and").shows("Uploaded")
	b.do(chromedp.Navigate(firm.root + "en/emissions?year=2025"))
	saved, err := os.ReadFile(b.click("All files").download("plan.html"))
	must(t, err)
	contains(t, string(saved), "plan")
	n.run(endOfYear, "entity-1 emission file month --month 1 "+sheet)
	skipped := firm.post(firm.sign(planForm, plan("second plan")...).path, "skip-upload", "true")
	b.bilingual = true
	for name, path := range map[string]string{
		"year": yearFiles, "later": "en/files/", "skipped": skipped.path, "refused": firm.sign(planForm, plan("third plan")...).path,
		"month": "en/emissions?year=2025&month=unit-1/1",
	} {
		for _, language := range []string{"zh", "en"} {
			b.do(chromedp.Navigate(firm.root + language + path[2:]))
			b.inspect(string(axe), pictures, language+"-files-"+name)
		}
	}
}
