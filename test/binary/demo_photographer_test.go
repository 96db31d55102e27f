//go:build unix

package binary

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/test/process"

	"github.com/chromedp/chromedp"
)

// photographer works at the demo's desks in a browser, and takes the manual's pictures.
type photographer struct {
	t                      *testing.T
	tab                    context.Context
	lobby, desk, downloads string
}

// A guide's picture is a little wider than the site's text.
const guideWidth, coverWidth, pictureHeight = 1000, 1280, 1100

func (p *photographer) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func script(format string, args ...any) chromedp.Action[chromedp.Void] {
	return chromedp.Evaluate[chromedp.Void]("{" + fmt.Sprintf(format, args...) + "}")
}

func (p *photographer) step(verb string, args []string) {
	ctx, cancel := context.WithTimeout(p.tab, time.Minute)
	defer cancel()
	p.t.Log(verb, args)
	switch verb {
	case "sit": // at PARTY/PERSON
		p.desk = args[0]
		p.must(chromedp.Do(ctx, chromedp.EmulateViewport(guideWidth, 600)))
		p.load(ctx, chromedp.Navigate(p.lobby+"/"+p.desk+"?language=zh"))
	case "click": // the first button, task or other link that contains a text
		p.load(ctx, script(`['main button', '.tasks a', 'main a', 'header a'].flatMap(s => [...document.querySelectorAll(s)])
			.find(e => (e.closest('.tasks li') ?? e).innerText.includes(%q)).click()`, args[0]))
	case "inbox": // open the first action that waits for a signature
		p.load(ctx, script(`[...document.querySelectorAll('.tasks a')].find(a => /\/(review|inbox|request)/.test(a.href)).click()`))
	case "power": // press the last site's button, which has this text
		p.must(chromedp.Do(ctx, chromedp.WaitVisible("#cities")))
		p.load(ctx, script(`[...document.querySelectorAll('#cities button')].findLast(b => b.innerText == %q).form.submit()`, args[0]))
	case "pick": // every row
		p.must(chromedp.Do(ctx, script(`document.getElementsByName('pick').forEach(e => e.checked = true)`)))
	case "set": // a field to a value
		p.must(chromedp.Do(ctx, script(`document.getElementsByName(%[1]q)[0].form.elements[%[1]q].value = %q`, args[0], args[1])))
	case "save": // the task's samples
		p.saveSamples()
	case "attach": // to a field a saved sample
		p.must(chromedp.Do(ctx, chromedp.SetUploadFiles(chromedp.CSS("#"+args[0]), []string{filepath.Join(p.downloads, args[1])})))
	case "widen": // the window
		p.must(chromedp.Do(ctx, chromedp.EmulateViewport(coverWidth, 720)))
	case "shoot": // the page's content, under a name
		p.shoot(ctx, "main", deskBlocks, "roles/"+args[0])
	case "cover": // the desk's and the site's home pages in a language, for the READMEs
		suffix, home := "", "/en/"
		if args[0] == "zh" {
			suffix, home = ".zh", "/"
		}
		p.must(chromedp.Do(ctx, chromedp.EmulateViewport(coverWidth, 600)))
		p.load(ctx, chromedp.Navigate(p.lobby+"/"+p.desk+"?language="+args[0]))
		p.shoot(ctx, "body", deskBlocks, "images/desk"+suffix)
		p.load(ctx, chromedp.Navigate(strings.TrimSuffix(p.lobby, "/desks")+home+"?year=2024"))
		p.shoot(ctx, "body", "main svg", "images/site"+suffix)
		p.step("sit", []string{p.desk})
	default:
		p.t.Fatalf("unknown step %q", verb)
	}
}

func (p *photographer) load(ctx context.Context, action chromedp.Action[chromedp.Void]) {
	// chromedp.RunResponse would take the new address of a saved draft for the next page.
	p.must(chromedp.Do(ctx, script(`window.left = true`), action))
	var status int
	process.Until(p.t, "the next page is loaded", func() (err error) {
		status, err = chromedp.Run(ctx, chromedp.Evaluate[int](`if (window.left || document.readyState !== 'complete') throw 'loading';
			performance.getEntriesByType('navigation')[0].responseStatus`))
		return err
	})
	text, err := chromedp.Run(ctx, chromedp.Evaluate[string](`document.body.innerText.replace(/\s+/g, ' ')`))
	p.must(err)
	p.t.Log(text)
	if status != http.StatusOK {
		p.t.Fatalf("status %d", status)
	}
}

func (p *photographer) saveSamples() {
	lobby, err := url.Parse(p.lobby)
	p.must(err)
	jar, err := cookiejar.New(nil)
	p.must(err)
	v := &deskVisitor{t: p.t, client: &http.Client{Jar: jar}, downloads: map[string]string{}}
	party, _, _ := strings.Cut(p.desk, "/")
	v.sit(lobby, party, 1)
	for name, content := range v.downloads {
		p.must(os.WriteFile(filepath.Join(p.downloads, name), []byte(content), 0o600))
	}
}

const deskBlocks = "main :is(dl, .tasks, .buttons, .field, .message, .text, .qr, tbody tr)"

// shoot saves an element's picture, which ends after the last of the blocks that fits.
func (p *photographer) shoot(ctx context.Context, element, blocks, name string) {
	edges, err := chromedp.Run(ctx, chromedp.Evaluate[[]int](fmt.Sprintf(`{
		scrollTo(0, 0);
		const top = document.querySelector(%q).getBoundingClientRect().top;
		const ends = [...document.querySelectorAll(%q)]
			.filter(e => e.checkVisibility()).map(e => e.getBoundingClientRect().bottom).filter(y => y < top + %d);
		[top, Math.max(...ends) + 8].map(Math.ceil)}`, element, blocks, pictureHeight)))
	p.must(err)
	shot, err := chromedp.Run(ctx, chromedp.FullScreenshot(100))
	p.must(err)
	page, err := png.Decode(bytes.NewReader(shot))
	p.must(err)
	var file bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestCompression}
	p.must(encoder.Encode(&file, paletted(page, image.Rect(0, edges[0], page.Bounds().Dx(), edges[1]).Intersect(page.Bounds()))))
	p.must(os.WriteFile(filepath.Join("..", "..", "docs", name+".png"), file.Bytes(), 0o644))
}

// paletted keeps the most frequent colours of an area, and a few of the shades at the edges of letters.
func paletted(picture image.Image, area image.Rectangle) *image.Paletted {
	counts := map[color.RGBA]int{}
	for y := area.Min.Y; y < area.Max.Y; y++ {
		for x := area.Min.X; x < area.Max.X; x++ {
			counts[color.RGBAModel.Convert(picture.At(x, y)).(color.RGBA)]++
		}
	}
	const exact, shadeStep = 8, 48
	var palette color.Palette
	shades := map[[3]uint8]bool{}
	for i, c := range slices.SortedFunc(maps.Keys(counts), func(a, b color.RGBA) int {
		return cmp.Or(counts[b]-counts[a], cmp.Compare(a.R, b.R), cmp.Compare(a.G, b.G), cmp.Compare(a.B, b.B))
	}) {
		if shade := [3]uint8{c.R / shadeStep, c.G / shadeStep, c.B / shadeStep}; i < exact || !shades[shade] {
			palette, shades[shade] = append(palette, c), true
		}
	}
	small := image.NewPaletted(area, palette)
	draw.Draw(small, area, picture, area.Min, draw.Src)
	return small
}
