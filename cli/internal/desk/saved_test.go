package desk_test

import (
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/documents"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/chromedp/chromedp"
)

const draftList = "Your drafts, not signed yet"

// withPassphrase moves a desk's key into a file, so that the desk starts locked.
func withPassphrase(t *testing.T, config desk.Config) desk.Config {
	config.KeyFile = filepath.Join(t.TempDir(), "key")
	must(t, keyfile.Write(config.KeyFile, *config.Client.Key, passphrase, cheapKeys))
	config.Client.Key = nil
	return config
}

// typed adds the fields with which a browser saves the form of a page.
func (s shown) typed(pairs ...string) []string {
	for _, m := range regexp.MustCompile(`name="(draft-\w+)" value="([^"]*)"`).FindAllStringSubmatch(s.html, 3) {
		pairs = append(pairs, m[1], html.UnescapeString(m[2]))
	}
	return pairs
}

// autosave sends a form as the script does while a person types.
func (p *person) autosave(s shown, pairs ...string) shown {
	holder := regexp.MustCompile(`data-autosave="([^"]+)"`).FindStringSubmatch(s.html)[1]
	return p.post(s.path, s.typed(append(pairs, "autosave", holder)...)...)
}

func (p *person) wantDrafts(n int) {
	p.t.Helper()
	if home := p.get("en/").text(); strings.Count(home, "Discard the draft") != n {
		p.t.Fatalf("want %d drafts: %s", n, home)
	}
}

func TestDraftsArePrivateAndOutlastTheDesk(t *testing.T) {
	t.Parallel()
	const path, words = "en/actions/PublishNotice", "Confidential words"
	n := newNetwork(t, "")
	config, other := withPassphrase(t, n.config("exchange")), n.config("exchange-2")
	other.PendingDir = config.PendingDir
	p, colleague := sit(t, config), sit(t, other)
	p.post("en/unlock", "passphrase", passphrase)
	opened := p.get(path)
	p.autosave(opened, "Title", words)
	resumed := p.get(path)
	contains(t, resumed.html, words, "Restored from your draft")

	colleague.autosave(opened, "Title", words) // from a page that stayed open while the key was changed
	colleague.wantDrafts(0)
	p.post("en/lock")
	readable := p.get(resumed.path).html + colleague.get(path).html + colleague.get(resumed.path).html
	files, err := filepath.Glob(filepath.Join(config.PendingDir, "drafts", "*", "*", "*"))
	must(t, err)
	stored, err := os.ReadFile(files[0])
	must(t, err)
	if strings.Contains(readable+string(stored), words) {
		t.Fatalf("the draft can be read without its key: %s", readable)
	}

	p.stop()
	p = sit(t, config)
	contains(t, p.get(p.linkTo(p.post("en/unlock", "passphrase", passphrase), "Discard the draft")).text(), "cannot be recovered")
	contains(t, p.get(path).html, words)
	must(t, os.WriteFile(files[0], stored[:len(stored)-1], 0o600))
	contains(t, p.get(resumed.path).text(), "A damaged draft")
	p.post(p.linkTo(p.get("en/"), "Discard the draft"))
	p.wantDrafts(0)
}

func TestADraftEndsWithItsSignature(t *testing.T) {
	t.Parallel()
	const path = "en/actions/MoveHolding"
	p := shortFirm(t).person("entity-1")
	check := p.propose(path, p.get(path).typed(move...)...)
	p.wantDrafts(1)
	p.doesNotSee(check, "You have edited")
	back := p.linkTo(check, "Change")
	if strings.Contains(back, "Tonnes") {
		t.Errorf("the browser's history would keep the input: %s", back)
	}
	p.post(check.path)
	p.wantDrafts(0)
	contains(t, p.get(back).text(), "This is a new form")

	// What was typed after the signing page was opened has not been signed.
	check = p.propose(path, p.get(path).typed(append([]string{"Tonnes", "7"}, move...)...)...)
	p.autosave(p.get(path), "Tonnes", "8")
	contains(t, p.get(check.path).text(), "You have edited the form since")
	contains(t, p.post(check.path).text(), "Booked")
	contains(t, p.get(path).html, `value="8"`)
}

func TestAReturnedRequestKeepsItsFilesAcrossARestart(t *testing.T) {
	t.Parallel()
	const path = "en/actions/PublishNotice"
	o := newOffice(newNetwork(t, ""))
	config := withPassphrase(t, o.config("exchange"))
	config.Documents = &documents.Client{URLs: []string{o.url}}
	p := sit(t, config)
	p.post("en/unlock", "passphrase", passphrase)
	open := p.post(path, p.get(path).typed("Files", "@"+writeFile(t, "a.txt", "a"))...)
	p.post("en/lock")
	p.post("en/unlock", "passphrase", passphrase) // the page stays open
	p.autosave(open, "kept-file", "unknown//Files")
	p.wantDrafts(1)
	p.sign(path, open.typed(append(open.keptFiles(), "Document", "N", "Kind", "1", "Title", "T", "Paragraphs", "P")...)...)
	p.wantDrafts(0)
	request := p.onlyRequest()
	o.seat("exchange-2").post(below(request, "return"), "reason", "Too short")
	p.stop()
	p = sit(t, config)
	p.post("en/unlock", "passphrase", passphrase)
	contains(t, p.post(request, "do", "correct").text(), "Keep the chosen file: a.txt")
	p.wantDrafts(1)
}

func TestUntouchedFieldsOfADraftFollowTheLedger(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.addKey("entity-1", "entity-1+clerk", "view,trade,treasury")
	key, p := new(n.key("entity-1+clerk").Public()).String(), n.person("entity-1")
	path := "en/people/" + key
	p.autosave(p.get(path), "rights", "entered", "view", "yes", "trade", "yes", "approve", "yes", "Tonnes", "500")
	address := p.get(path).path
	n.run("entity-1 key rights " + key + " --rights view,treasury,prepare")
	restored := p.get(address).html
	contains(t, restored, `value="500"`)
	for right, want := range map[string]bool{"trade": false, "prepare": true, "approve": true, "treasury": false} {
		if ticked := regexp.MustCompile(`id="` + right + `"[^>]* checked`).MatchString(restored); ticked != want {
			t.Errorf("%s is ticked: %v", right, ticked)
		}
	}
}

func TestADraftKeepsItsDecision(t *testing.T) {
	t.Parallel()
	n := shortFirm(t)
	n.person("entity-1").sign("en/actions/Surrender", "Year", "2023", "Instrument", "CEA23", "Tonnes", "100")
	p := n.person("region")
	p.autosave(p.get("en/applications"), "do", "refuse")
	contains(t, p.get("en/applications").html, `value="refuse" checked`)
}

func TestAKeyWithAPassphraseIsNotTakenForADevice(t *testing.T) {
	t.Parallel()
	p := sit(t, withPassphrase(t, shortFirm(t).config("entity-1")))
	p.post("en/unlock", "passphrase", passphrase)
	contains(t, p.get("en/market?instrument=CEA23&side=buy&price=79").text(), "Most you can buy")
}

func TestTwoTabsKeepTheirOwnDrafts(t *testing.T) {
	t.Parallel()
	const path = "en/actions/MoveHolding?Tonnes=5"
	p := shortFirm(t).person("entity-1")
	p.autosave(p.get(path), "Tonnes", "61")
	first, second := p.get(path), p.get(path)
	p.autosave(first, "Tonnes", "62")
	p.autosave(first, "Tonnes", "63")
	p.wantDrafts(1)
	p.autosave(second, "Tonnes", "74")
	p.wantDrafts(2)
	contains(t, p.get(first.path).html, `value="63"`)
	contains(t, p.get(path).html, `value="74"`)
	contains(t, p.get(path+"00").html, `value="500"`)
}

func TestAFailedSaveIsShownAndStopsNothing(t *testing.T) {
	t.Parallel()
	const path = "en/actions/MoveHolding"
	config := shortFirm(t).config("entity-1")
	must(t, os.WriteFile(filepath.Join(config.PendingDir, "drafts"), nil, 0o600))
	p := sit(t, config)
	contains(t, p.get("en/").text(), "Your drafts cannot be read")
	contains(t, p.post(path, p.get(path).typed("Tonnes", "many")...).html, `data-saved="false"`, `value="many"`)
	check := p.propose(path, move...)
	contains(t, p.get(p.linkTo(check, "Change")).html, `value="100"`)
	contains(t, p.post(check.path).text(), "Booked")
}

func TestADraftSelectsOnlyRowsThatWereShown(t *testing.T) {
	t.Parallel()
	const path = "en/emissions/select/enrolment?year=2025"
	n := dataYear(t)
	open := func(i int) {
		account := n.account(tx.KeyEmittingEntity, plantID(i), plantID(i))
		account.Sector, account.USCC = tx.Power, tx.PracticeUSCC(1000+i)
		n.submit("registry", "registry registry-2", account)
	}
	for i := range 30 {
		open(i)
	}
	p := n.person("region")
	selected := p.pressButton(p.get(path), "Select all").ticks()
	open(30)
	if restored := p.get(path).ticks(); len(selected) < 2*30 || !slices.Equal(restored, selected) {
		t.Errorf("selected %v, but the draft has %v", selected, restored)
	}
}

// awaitSaved waits until the desk has what was typed.
func (b *tab) awaitSaved() *tab {
	b.t.Helper()
	await(b.t, "the draft is saved", func() bool {
		saved, _ := evaluate[bool](b, `import('/static/autosave.js').then(m => !m.hasUnsaved())`)
		return saved
	})
	return b.shows("Draft saved")
}

func TestTypedWorkSurvivesInABrowser(t *testing.T) {
	b := newBrowser(t)
	n, sheet := monthlyFolders(t)
	n.run("entity-1 emission file month --month 3 " + sheet)
	config := withPassphrase(t, n.config("entity-1"))
	config.Documents = &documents.Client{URLs: []string{n.documents().URL}}
	p, cell, value := sit(t, config), gridCell(3, coal), 95000
	unlock := func() { b.fill("Passphrase", passphrase).click("Unlock") }
	leave := func(script string) { b.act(script, `window.left = true; setTimeout(() => `+script+`); true`) }
	survives := func(what string, steps func()) {
		t.Helper()
		value++
		b.paste(cell, fmt.Sprintln(value)).awaitSaved()
		steps()
		await(t, "the value is back after "+what, func() bool {
			back, _ := evaluate[bool](b, `!window.left && document.readyState === 'complete' &&
				document.getElementById(%s).value === %s`, cell, fmt.Sprint(value))
			return back
		})
		b.shows("weighbridge.txt")
	}
	b.at(p)
	unlock()
	grid := chromedp.Navigate(p.root + "en/emissions/grid")
	b.do(grid, chromedp.SetUploadFiles(chromedp.CSS(`[id="`+gridCell(3, "")+`file"]`),
		[]string{writeFile(t, "weighbridge.txt", "weights")}))
	b.awaitText("Draft saved")
	survives("a reload", func() { leave("location.reload()") })
	survives("Back", func() {
		b.click("Continue").shows("Check and sign")
		leave("history.back()")
	})
	survives("Back to a calculation", func() {
		b.click("Calculate", "Continue")
		leave("history.back()")
	})
	survives("the menu", func() { b.click("Home").shows(draftList).do(grid) })
	survives("the other language", func() { b.click("中文", "English") })
	survives("the lock", func() {
		b.click("Calculate")
		p.post("en/unlock", "passphrase", passphrase) // in another browser, which locks this one
		b.awaitText("Passphrase")
		unlock()
	})
	survives("a restart", func() {
		p.stop()
		p = sit(t, config)
		b.at(p)
		unlock()
		b.click("Fill in the months ·")
	})
	b.click("Continue", "Sign").shows("Booked")
	contains(t, n.emissionFigures(), fmt.Sprint("3 ", coal, " ", value))
	p.post("en/unlock", "passphrase", passphrase)
	p.wantDrafts(0)
	contains(t, p.get(filePath("weights")).html, "weights")
}
