package web_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"
	"carbonledger/internal/schematest"

	"github.com/chromedp/chromedp"
)

// verifyPage opens the Verify page in a browser.
func verifyPage(t *testing.T) context.Context {
	t.Helper()
	ctx := browsertest.Start(t)
	if err := chromedp.Do(ctx, chromedp.Navigate(site(t, clitest.NewSolo(t))+"/en/verify"), chromedp.WaitReady("#check[data-ready]")); err != nil {
		t.Fatal(err)
	}
	return ctx
}

// callInPage calls an asynchronous JavaScript function with one argument.
func callInPage[T any](ctx context.Context, t *testing.T, function string, argument any) T {
	t.Helper()
	encoded, err := json.Marshal(argument)
	if err != nil {
		t.Fatal(err)
	}
	out, err := chromedp.Run(ctx, chromedp.Evaluate[T]("("+function+")("+string(encoded)+")", chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// TestSchemaInBrowser checks that the browser's decoder agrees with Go's on every message of the schema.
func TestSchemaInBrowser(t *testing.T) {
	longtest.Slow(t)
	ctx := verifyPage(t)
	cases := schematest.Cases(t)
	schematest.Check(t, cases, callInPage[[]schematest.Result](ctx, t, `async cases => {
	const { decode, transaction, hex, unhex, Wrong } = await import('/static/verify.js');
	const plain = (_, v) => v instanceof Uint8Array ? hex(v) : typeof v === 'number' || typeof v === 'bigint' ? String(v) : v;
	return Promise.all(cases.map(async c => {
		try {
			const value = c.message ? decode(c.message, unhex(c.hex)) : (await transaction(unhex(c.hex), unhex(c.genesis))).body;
			return { value: JSON.parse(JSON.stringify(value, plain)) };
		} catch (e) {
			if (e instanceof Wrong) return { refusal: e.en };
			throw e;
		}
	}));
}`, cases))
}

// verdict is what the Verify page shows for a file.
type verdict struct{ Class, Text string }

// verdictsOf drops each file on the Verify page.
func verdictsOf(t *testing.T, receipts []schematest.Receipt) []verdict {
	t.Helper()
	return callInPage[[]verdict](verifyPage(t), t, `async receipts => {
	const element = id => document.getElementById(id), result = element('result'), pages = [];
	for (const r of receipts) {
		element('policy').value = r.policy;
		element('check').dataset.genesis = r.genesis;
		const chosen = new DataTransfer();
		chosen.items.add(new File([r.file], 'receipt.tlog-proof'));
		element('file').files = chosen.files;
		element('file').dispatchEvent(new Event('change'));
		await new Promise(done => new MutationObserver((_, o) => { o.disconnect(); done(); }).observe(result, { childList: true }));
		result.querySelector('details')?.setAttribute('open', '');
		pages.push({ class: result.className, text: result.innerText });
	}
	return pages;
}`, receipts)
}

// TestVerifyPageShowsEveryOperation gives the page a receipt of every operation, and looks for each field and value.
// It is not parallel, because TestCertificates changes prooftest.Domain.
func TestVerifyPageShowsEveryOperation(t *testing.T) {
	longtest.Slow(t)
	receipts := schematest.Receipts(t)
	pages := verdictsOf(t, receipts)
	for i, r := range receipts {
		if pages[i].Class != "good" {
			t.Errorf("%s: %s", r.Name, pages[i].Text)
			continue
		}
		lines := map[string]bool{}
		for line := range strings.Lines(pages[i].Text) {
			lines[strings.TrimSpace(line)] = true
		}
		for _, want := range shownLines(r.Want) {
			if !lines[want] {
				t.Errorf("%s: the page lacks the line %q", r.Name, want)
			}
		}
	}
}

// shownLines returns the names and values that the page must show of a message: all but the empty ones.
func shownLines(value any) (all []string) {
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			_, isMessage := field.(map[string]any)
			if lines := shownLines(field); isMessage || len(lines) > 0 {
				all = append(append(all, strings.ReplaceAll(name, "_", " ")), lines...)
			}
		}
	case []any:
		for _, item := range value {
			all = append(all, shownLines(item)...)
		}
	case string:
		if value != "" && value != "0" {
			all = append(all, value)
		}
	}
	return all
}
