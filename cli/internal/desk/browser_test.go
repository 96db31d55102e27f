package desk_test

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/internal/longtest"

	"github.com/chromedp/chromedp"
)

// axeFile is installed by tools/browser/install.
const axeFile = "../../../tools/browser/node_modules/axe-core/axe.min.js"

// tab is a tab of a real browser. It is driven as a person would: by the texts of links, buttons and labels.
type tab struct {
	t   *testing.T
	ctx context.Context
	// bilingual is set by a test that inspects every page in both languages. Then axe, which takes most of the time,
	// sees each language and each width once.
	bilingual bool
}

func newBrowser(t *testing.T) *tab {
	longtest.Slow(t)
	program := ""
	for _, name := range []string{"google-chrome", "chromium", "chromium-headless-shell"} {
		if found, err := exec.LookPath(name); err == nil {
			program = found
		}
	}
	if program == "" {
		t.Fatal("no browser: run tools/browser/install")
	}
	// Each page compiles axe again and runs it once or twice, so optimising it costs more time than it saves.
	unoptimised := chromedp.Flag("js-flags", "--no-maglev --no-opt")
	// A new frame for each page would take a sixth of the time.
	sameFrame := chromedp.Flag("disable-features", "RenderDocument,ProactivelySwapBrowsingInstance,PaintHolding,Translate")
	allocated, stop := chromedp.NewExecAllocator(t.Context(), append(chromedp.DefaultExecAllocatorOptions[:],
		unoptimised, sameFrame, chromedp.DisableGPU,
		chromedp.ExecPath(program), chromedp.NoSandbox, chromedp.WindowSize(1280, 900), chromedp.WSURLReadTimeout(patience))...)
	t.Cleanup(stop)
	return (&tab{t: t, ctx: allocated}).newTab()
}

func (b *tab) newTab() *tab {
	ctx, end := chromedp.NewContext(b.ctx)
	b.t.Cleanup(end)
	must(b.t, chromedp.Do(ctx))
	return &tab{t: b.t, ctx: ctx}
}

func (b *tab) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	must(b.t, chromedp.Do(ctx, steps...))
}

// evaluate runs an expression, in which %s stands for a value as JSON.
func evaluate[T any](b *tab, expression string, values ...any) (T, error) {
	for _, v := range values {
		quoted, err := json.Marshal(v)
		must(b.t, err)
		expression = strings.Replace(expression, "%s", string(quoted), 1)
	}
	ctx, cancel := context.WithTimeout(b.ctx, patience)
	defer cancel()
	return chromedp.Run(ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
}

func (b *tab) text() string {
	text, _ := evaluate[string](b, `document.body.innerText`) // it fails while a page loads
	return strings.Join(strings.Fields(text), " ")
}

func (b *tab) shows(parts ...string) *tab {
	b.t.Helper()
	contains(b.t, b.text(), parts...)
	return b
}

// awaitText waits until the page shows a text.
func (b *tab) awaitText(part string) {
	b.t.Helper()
	await(b.t, "the page shows "+part, func() bool { return strings.Contains(b.text(), part) })
}

// at opens a person's desk in English.
func (b *tab) at(p *person) *tab {
	b.t.Helper()
	b.do(chromedp.Navigate(p.desk.Address() + "?language=en"))
	return b
}

// act runs a script that must find its element.
func (b *tab) act(what, script string, values ...any) {
	b.t.Helper()
	if found, err := evaluate[bool](b, script, values...); err != nil || !found {
		b.t.Fatalf("cannot %s (%v) on:\n%s", what, err, b.text())
	}
}

// click follows the first link or button whose text starts so, in the page's content or else anywhere, and waits for the
// next page.
func (b *tab) click(texts ...string) *tab {
	b.t.Helper()
	for _, text := range texts {
		b.act("click "+text, `(text => {
			document.querySelector('.menu details:not([open]) summary')?.click();
			const all = [...document.querySelectorAll('main a, main button'), ...document.querySelectorAll('header a, header button')];
			const found = all.find(e => e.innerText.replace(/\s/g, ' ').trim().startsWith(text));
			window.left = true;
			setTimeout(() => found?.click());
			return !!found;
		})(%s)`, text)
		await(b.t, "the page after "+text+" is loaded", func() bool {
			loaded, _ := evaluate[bool](b, `!window.left && document.readyState === 'complete'`)
			return loaded
		})
	}
	return b
}

const controlOfLabel = `[...document.querySelectorAll('label')].find(l => l.innerText.trim().startsWith(%s))?.control`

// fill enters pairs of labels and values. It ticks a checkbox or a radio button whatever the value.
func (b *tab) fill(pairs ...string) *tab {
	b.t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		b.act("fill in "+pairs[i], `((control, value) => {
			if (control?.options) value = [...control.options].find(o => o.text.startsWith(value) || o.value === value)?.value;
			if (!control || value === undefined) return false;
			if (['checkbox', 'radio'].includes(control.type)) control.click(); else control.value = value;
			return control.dispatchEvent(new Event('input', { bubbles: true }));
		})(`+controlOfLabel+`, %s)`, pairs[i], pairs[i+1])
	}
	return b
}

func (b *tab) upload(label string, files ...string) *tab {
	b.t.Helper()
	id, err := evaluate[string](b, controlOfLabel+`.id`, label)
	must(b.t, err)
	b.do(chromedp.SetUploadFiles(chromedp.CSS("#"+id), files))
	return b
}

func (b *tab) selectAll() *tab {
	b.t.Helper()
	b.act("select all", `(button => (button?.click(), !!button))(document.querySelector('[data-pick-all]:not([hidden])'))`)
	return b
}

// unfold opens all folds.
func (b *tab) unfold() *tab {
	b.t.Helper()
	b.act("open the folds", `[...document.querySelectorAll('main .fold')].map(fold => fold.open = true).length > 0`)
	return b
}

// download saves the text behind a link.
func (b *tab) download(link string) string {
	b.t.Helper()
	content, err := evaluate[string](b,
		`fetch([...document.links].find(a => a.innerText === %s).href).then(r => r.text())`, link)
	must(b.t, err)
	return writeFile(b.t, "download", content)
}

// axeWidths has the width at which axe sees each language in a bilingual test. English texts are the longer ones.
var axeWidths = map[string]int64{"zh-Hans": 1280, "zh-CN": 1280, "en": 390}

// inspect checks the present page at both widths: nobody is shut out (axe), nothing scrolls sideways, and nothing is
// asked of another host. With -artifacts it keeps screenshots in dir.
func (b *tab) inspect(axe, dir, name string) {
	b.t.Helper()
	language, err := evaluate[string](b, axe+";document.documentElement.lang")
	must(b.t, err)
	if b.bilingual && axeWidths[language] == 0 {
		b.t.Errorf("%s has the language %q", name, language)
	}
	for _, width := range []int64{1280, 390} {
		b.do(chromedp.EmulateViewport(width, 800))
		examine := `axe.run(document, {
			runOnly: ['wcag2a', 'wcag2aa', 'wcag21aa', 'wcag22aa', 'best-practice'], resultTypes: ['violations'] })`
		if b.bilingual && width != axeWidths[language] {
			examine = `Promise.resolve({ violations: [] })`
		}
		seen, err := evaluate[struct {
			Over              int
			Hosts, Violations []string
			Text              string
		}](b, examine+`
			.then(found => ({
				Text: document.body.innerText,
				Over: document.documentElement.scrollWidth - innerWidth,
				Hosts: performance.getEntriesByType('resource').map(e => new URL(e.name).origin).filter(o => o !== location.origin),
				Violations: found.violations.map(v => v.id + ': ' + v.nodes.slice(0, 3).map(n => n.html.slice(0, 160)).join(' | ')),
			}))`)
		must(b.t, err)
		if seen.Over > 0 || len(seen.Hosts) > 0 || len(seen.Violations) > 0 {
			b.t.Errorf("%s at %d px: %d px too wide, asks %v, axe: %s", name, width, seen.Over, seen.Hosts,
				strings.Join(seen.Violations, "\n"))
		}
		if strings.Contains(seen.Text, "%!") || strings.Contains(seen.Text, "%v") {
			b.t.Errorf("%s has a text that lacks its values:\n%s", name, seen.Text)
		}
		b.keepPicture(dir, fmt.Sprintf("%s-%d", name, width))
	}
}

// keepPicture saves a screenshot if the tests run with -artifacts.
func (b *tab) keepPicture(dir, name string) {
	if flag.Lookup("test.artifacts").Value.String() == "true" {
		picture, err := chromedp.Run(b.ctx, chromedp.FullScreenshot(100))
		must(b.t, err)
		must(b.t, os.WriteFile(filepath.Join(dir, name+".png"), picture, 0o644))
	}
}

// printedPages prints the present page on A4.
func (b *tab) printedPages() int {
	b.t.Helper()
	pdf, err := chromedp.Run(b.ctx, chromedp.PrintToPDF(chromedp.PDFPaper(chromedp.PaperA4)))
	must(b.t, err)
	return len(regexp.MustCompile(`/Type /Page\b`).FindAll(pdf, -1))
}

// inspectBoth inspects the present page, and then its translation. It returns to the first language.
func (b *tab) inspectBoth(axe, dir, name string) {
	b.t.Helper()
	defer func(before bool) { b.bilingual = before }(b.bilingual)
	b.bilingual = true
	for range 2 {
		seen, err := evaluate[[2]string](b, `[document.documentElement.lang, translation.innerText]`)
		must(b.t, err)
		b.inspect(axe, dir, name+"-"+seen[0])
		b.click(seen[1])
	}
}
