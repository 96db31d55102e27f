// Package browsertest drives the public site in a real browser, for tests.
package browsertest

import (
	"context"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

const patience = 2 * time.Minute

// Start runs a browser until the test ends, and returns the context of its tab. It skips the test if there is none.
func Start(t *testing.T) context.Context {
	t.Helper()
	programs := []string{"chromium-headless-shell", "chromium", "google-chrome"}
	i := slices.IndexFunc(programs, func(name string) bool {
		_, err := exec.LookPath(name)
		return err == nil
	})
	if i < 0 {
		t.Skip("no browser: run tools/browser/install")
	}
	allocated, stop := chromedp.NewExecAllocator(t.Context(), append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(programs[i]), chromedp.NoSandbox, chromedp.Flag("accept-lang", "zh-CN"), chromedp.WSURLReadTimeout(patience),
		// Each page compiles axe again and runs it once or twice, so optimising it costs more time than it saves.
		chromedp.Flag("js-flags", "--no-maglev --no-opt"), chromedp.DisableGPU)...)
	t.Cleanup(stop)
	ctx, end := chromedp.NewContext(allocated)
	t.Cleanup(end)
	if err := chromedp.Do(ctx); err != nil {
		t.Fatal(err)
	}
	return ctx
}

// Verify gives a file to the site's Verify page, and returns its verdict and text. A policy's text, unless it is empty,
// replaces the site's own.
func Verify(ctx context.Context, t *testing.T, site, file, policy string) (ok bool, text string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	steps := []chromedp.Action[chromedp.Void]{chromedp.Navigate(site + "/en/verify"), chromedp.WaitReady("#check[data-ready]")}
	if policy != "" {
		steps = append(steps, chromedp.SetValue("#policy", policy))
	}
	steps = append(steps, chromedp.SetUploadFiles("#file", []string{file}), chromedp.WaitVisible("#result strong"))
	if err := chromedp.Do(ctx, steps...); err != nil {
		t.Fatal(err)
	}
	seen, err := chromedp.Run(ctx, chromedp.Evaluate[[]string](
		`(r => (r.querySelector('details')?.setAttribute('open', ''), [r.className, r.innerText]))(document.getElementById('result'))`))
	if err != nil {
		t.Fatal(err)
	}
	return seen[0] == "good", seen[1]
}
