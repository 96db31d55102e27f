package desk_test

import (
	"archive/zip"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/internal/longtest"
	"carbonledger/tx"

	"github.com/chromedp/chromedp"
)

const evidenceYear, evidenceGrid = "en/emissions/firm/entity-1?year=2025", "en/emissions/grid?year=2025"

// withoutEvidence has a plan and two months whose files are not uploaded.
func withoutEvidence(t *testing.T) (o *office, sheet string) {
	n, sheet, _ := enrolled(t)
	o = newOffice(n)
	n.run("entity-1 emission file plan --file "+sheet+" "+sheet, endOfYear, "entity-1 emission file month --month 1,2 "+sheet)
	return o, sheet
}

// fileLink returns a page's link to the file with a content.
func (p *person) fileLink(s shown, content string) string {
	p.t.Helper()
	links := p.links(s)
	i := slices.IndexFunc(links, func(l string) bool { return strings.HasPrefix(l, filePath(content)) })
	if i < 0 {
		p.t.Fatalf("no link to %q: %s", content, s.text())
	}
	return links[i]
}

func TestEvidenceThatIsAbsentLooksAbsent(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o, sheet := withoutEvidence(t)
	firm, province := o.seat("entity-1"), o.seat("region")
	closing := []string{"Entity", "entity-1", "Year", "2025", "Finding", "1", "Text", "Accepted"}
	check := province.propose("en/actions/CloseFinding", closing...)
	contains(t, check.text(), "rests on files that are not uploaded", "3 of 3", "unit-1-2025-02.txt")
	contains(t, province.get(evidenceYear).text(), "unit-1-2025-01.txt Not uploaded")
	contains(t, firm.get("en/").text(), "Upload missing files", "year.csv")
	contains(t, firm.get("en/files/").text(), "unit-1-2025-02.txt")
	province.doesNotSee(province.get("en/"), "Upload missing files")
	contains(t, o.person("region").propose("en/actions/CloseFinding", closing...).text(), "could not be checked")

	o.disturb(outage)
	contains(t, province.get(check.path).text(), "could not be checked")
	contains(t, province.get(evidenceYear).text(), "Could not be checked")
	contains(t, firm.get("en/").text(), "could not be checked")
	o.fault.Store(nil)

	firm.sign(planForm, "sheet-content", "@"+sheet, "reason", "Revised", "document", "@"+writeFile(t, "new.txt", "new"))
	for _, name := range []string{"unit-1-2025-01.txt", "unit-1-2025-02.txt"} {
		firm.post("en/files/", "attachments", "@"+filepath.Join(filepath.Dir(sheet), name))
	}
	firm.doesNotSee(firm.get("en/"), "Upload missing files") // the superseded plan is not due
	province.doesNotSee(province.get(check.path), "not uploaded", "could not be checked")
	auditor := o.seat("auditor")
	grid := auditor.get(evidenceGrid + "&origin=entity-1")
	contains(t, grid.html, "en/file/", "en/archive/firms/entity-1/2025")
	auditor.doesNotSee(grid, "Not uploaded")
}

func TestEvidenceOpensBeforeFiling(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o, sheet := withoutEvidence(t)
	firm := o.seat("entity-1")
	for content, kind := range map[string]string{"%PDF-1.4": "application/pdf", "\x89PNG\r\n\x1a\n": "image/png",
		"<html><p>page": "application/octet-stream", `<svg xmlns="http://www.w3.org/2000/svg"/>`: "application/octet-stream"} {
		grid := firm.editGrid(firm.get(evidenceGrid), gridCell(2, coal), "90000",
			gridCell(2, "")+"file", "@"+writeFile(t, "scan.pdf", content), "do", "calculate")
		check := firm.editGrid(grid)
		firm.opens(check.path, content)
		firm.doesNotSee(check, "several months")
		for _, from := range []shown{grid, check} {
			got := firm.get(firm.fileLink(from, content) + "&view=1")
			contains(t, got.html, content)
			contains(t, got.header.Get("Content-Type"), kind)
			contains(t, got.header.Get("Content-Security-Policy"), "sandbox;", "default-src 'none'")
		}
	}
	january := "@" + filepath.Join(filepath.Dir(sheet), "unit-1-2025-01.txt")
	check := firm.editGrid(firm.get(evidenceGrid), gridCell(2, coal), "90000", gridCell(2, "")+"file", january)
	contains(t, check.text(), "several months", "unit-1-2025-01.txt: months 1, 2")
}

func TestEvidenceOfAYearIsOneArchive(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	o, _ := withoutEvidence(t)
	firm, path := o.seat("entity-1"), "en/archive/firms/entity-1/2025"
	firm.sign("en/actions/AnswerFinding", "Year", "2025", "Finding", "1",
		"Files", "@"+writeFile(t, "a.txt", "first"), "Files", "@"+writeFile(t, "A.txt", "second"))
	raw := firm.get(path).html
	archive, err := zip.NewReader(strings.NewReader(raw), int64(len(raw)))
	must(t, err)
	for name, want := range map[string]string{"answers/1/A.txt": "second", "answers/1/2-a.txt": "first",
		"index.csv": "unit-1-2025-01.txt,Not uploaded"} {
		content, err := fs.ReadFile(archive, name)
		must(t, err)
		contains(t, string(content), want)
	}
	contains(t, o.seat("entity-2").get(path).text(), "no access")

	o.disturb(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/v1/files/") {
			_, _ = w.Write(make([]byte, 1<<20))
		} else {
			o.service.ServeHTTP(w, r)
		}
	})
	out, err := firm.client.Get(firm.root + path)
	if err == nil {
		defer out.Body.Close()
		_, err = io.Copy(io.Discard, out.Body)
	}
	if err == nil {
		t.Error("an archive with a wrong file ends as if it were complete")
	}
}

func TestEvidenceOfACorrectionOpensForItsVerifier(t *testing.T) {
	t.Parallel()
	o := newOffice(shortFirm(t))
	o.seat("region").sign("en/actions/CorrectEmissions", "Entity", "entity-1", "Year", "2023", "Tonnes", "43000",
		"ReportSha256", "@"+writeFile(t, "new.txt", "new"), "Document", "K", "Reason", "Typo")
	verifier := o.seat("verifier")
	request := verifier.onlyRequest()
	verifier.opens(request, "new")
	id, err := tx.ParseID(request[len(request)-64:])
	must(t, err)
	c := inbox.Client{Service: documents.Client{URLs: []string{o.url}}.As(o.Domain, "region", o.key("region")), Domain: o.Domain}
	stored, err := c.Get(t.Context(), id)
	must(t, err)
	_, err = c.Post(t.Context(), stored.Series, inbox.Envelope{To: []string{"entity-2"}})
	must(t, err)
	company := o.seat("entity-2")
	company.onlyRequest()
	if company.get(verifier.fileLink(verifier.get(request), "new")).html == "new" {
		t.Error("a company that was addressed by mistake reads the report")
	}
}

func TestEvidenceOfManyCompanies(t *testing.T) {
	longtest.Slow(t)
	o := newOffice(dataYear(t))
	var operations []tx.Operation
	for i := range 200 {
		operations = append(operations, form.WrapAll([]any{
			&tx.ConfirmVerification{Entity: fmt.Sprint("plant-", 100+i), Year: 2025, Tonnes: 1, Document: "V"}})...)
	}
	key := o.key("region")
	raw, err := tx.NewTransaction(o.Domain, &tx.Body{ChainId: "other", Party: "region", Reference: "V", Operations: operations}, key)
	must(t, err)
	series, err := inbox.ReadSeries(o.Domain, []cosigning.Part{{Signed: raw}})
	must(t, err)
	c := inbox.Client{Service: documents.Client{URLs: []string{o.url}}.As(o.Domain, "region", key), Domain: o.Domain}
	_, err = c.Post(t.Context(), series, inbox.Envelope{})
	must(t, err)
	o.disturb(func(w http.ResponseWriter, r *http.Request) {
		switch folder, listing := strings.CutPrefix(r.URL.Path, "/v1/folders/"); {
		case !listing, strings.Contains(folder, "plant-29"): // the service refuses these ten
			o.service.ServeHTTP(w, r)
		default:
			fmt.Fprintf(w, `{"files":[{"folder":%q,"record":"report","name":"r.pdf","uploaded":%v}]}`,
				folder, !strings.Contains(folder, "plant-1"))
		}
	})
	p := o.seat("region-2")
	contains(t, p.get(p.onlyRequest()).text(), "plant-100 · 2025: 1 of 1", "95 more", "plant-199 · 2025: 1 of 1", "10 of 200")
}

func TestEvidenceOpensBesideThePage(t *testing.T) {
	b := newBrowser(t)
	n, _, plan := enrolled(t)
	firm := n.personAt(n.documents().URL, "entity-1")
	b.at(firm).do(chromedp.Navigate(firm.root + firm.propose(planForm, plan("%PDF-1.4")...).path))
	_, err := evaluate[bool](b, `!document.querySelector('main a[href*="/file/"]').click()`)
	must(t, err)
	await(t, "the panel opens", func() bool {
		open, _ := evaluate[bool](b, `!!document.querySelector('main:has(.viewed) ~ #viewer iframe')`)
		return open
	})
	visible, err := evaluate[bool](b, `document.body.insertAdjacentHTML('beforeend', '<dialog id="locked" open></dialog>'),
		document.getElementById('viewer').checkVisibility()`)
	must(t, err)
	if visible {
		t.Error("the lock's cover leaves the file on the screen")
	}
}
