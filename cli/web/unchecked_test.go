package web_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"

	"github.com/chromedp/chromedp"
)

// TestGreenOnlyForWhatWasCompared: a certificate turns green once every word was compared, and not before.
// A statement names its period.
func TestGreenOnlyForWhatWasCompared(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	ctx := browsertest.Start(t)
	s := clitest.Traded(t)
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "100")
	url, path := site(t, s), filepath.Join(t.TempDir(), "certificate.html")
	clitest.MustRun(t, "receipt", "certificate", clitest.LastReceipt(t, s.Publish()),
		"--policy", filepath.Join(s.Dir, "policy.txt"), "--out", path)
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	genuine := string(page)
	forged := strings.ReplaceAll(genuine, "100.00", "10,000") // the amount in fen
	since := s.Height()
	s.Does("auditor", "take-state-root")
	s.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	statement := func(flags ...string) string {
		return clitest.MustRun(t, s.As("entity-1", append([]string{"statement", "entity-1"}, flags...)...)...)
	}
	holding := clitest.MustRun(t, s.As("auditor", "prove", "holding", "entity-1", "CEA22")...)

	const (
		compare = `await compare()`
		offline = `fetch = () => Promise.reject(new TypeError('offline')); await compare()`
		busy    = `fetch = async () => Response.json({ problem: 'busy' }, { status: 503 }); await compare()`
		proxy   = `fetch = async () => Response.json({}); await compare()`
		// The answer about the first file arrives when the page shows the second.
		replaced = `const ask = fetch, shown = Promise.withResolvers();
			fetch = (...request) => shown.promise.then(() => ask(...request));
			const answered = compare();
			await drop(forged);
			shown.resolve();
			await answered`
		// The first file takes longer to read than the second.
		overtaken = `const read = File.prototype.arrayBuffer, slow = Promise.withResolvers();
			File.prototype.arrayBuffer = () => slow.promise;
			drop('first');
			File.prototype.arrayBuffer = read;
			await drop(file);
			slow.reject(new Error('unreadable'));
			await new Promise(done => setTimeout(done))`
	)
	cases := []struct{ name, file, then, class, english, chinese string }{
		{"genuine", genuine, "", "", "text is NOT checked yet", "文字尚未核对"},
		{"forged", forged, "", "", "text is NOT checked yet", "文字尚未核对"},
		{"genuine, compared", genuine, compare, "good", "This certificate is valid", "证明真实"},
		{"genuine, pasted", "\n" + strings.TrimSpace(genuine), compare, "good", "This certificate is valid", "证明真实"},
		{"forged, compared", forged, compare, "bad", "Verification failed", "核验未通过"},
		{"site offline", genuine, offline, "", "could not compare", "未能核对"},
		{"site busy", genuine, busy, "", "could not compare", "未能核对"},
		{"another answer", forged, proxy, "", "could not compare", "未能核对"},
		{"replaced meanwhile", genuine, replaced, "", "text is NOT checked yet", "文字尚未核对"},
		{"an earlier file ends later", genuine, overtaken, "", "text is NOT checked yet", "文字尚未核对"},
		{"whole statement", statement(), "", "good", "from the start of the ledger up to", "自账本起始"},
		{"later statement", statement("--from", strconv.FormatUint(since, 10)), "", "good",
			"from the close of 2024-01-02 (normally 15:00 UTC+8; exact time not in the file) up to", "自2024-01-02收市（通常为"},
		{"statement with its settlement", statement("--to", "2024-01-02"), "", "good",
			"(2024-01-02 09:30:00 UTC+8) is valid and complete. Later bookings are not", "收市（2024-01-02 09:30:00 UTC+8）"},
		{"proof with a whole entry", holding, "", "good", "(2024-01-02 09:30:00 UTC+8). Later bookings", "此后的入账"},
	}
	for _, prefix := range []string{"/en", ""} {
		err := chromedp.Do(ctx, chromedp.Navigate(url+prefix+"/verify"), chromedp.WaitReady("#check[data-ready]"))
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range cases {
			want := c.english
			if prefix == "" {
				want = c.chinese
			}
			shown := callInPage[verdict](ctx, t, `async ([file, forged]) => {
	const result = document.getElementById('result'), field = document.getElementById('file');
	const drop = text => new Promise(done => {
		const chosen = new DataTransfer();
		chosen.items.add(new File([text], 'dropped'));
		field.files = chosen.files;
		field.dispatchEvent(new Event('change'));
		new MutationObserver(done).observe(result, { childList: true });
	});
	// The page gets an answer that is already read, so it has shown the result before the next task runs.
	const compare = () => new Promise(done => {
		const ask = fetch;
		fetch = (...request) => ask(...request).then(async answer => {
			const body = await answer.json();
			return { ok: answer.ok, json: async () => body };
		}).finally(() => setTimeout(done));
		document.getElementById('words').click();
	});
	fetch = window.realFetch ??= fetch;
	await drop(file);
	`+c.then+`;
	return { class: result.className, text: result.innerText };
}`, []string{c.file, forged})
			valid := strings.Contains(shown.Text, "is valid") || strings.Contains(shown.Text, "证明真实")
			if shown.Class != c.class || !strings.Contains(shown.Text, want) || valid && c.class != "good" {
				t.Errorf("%s: the page is %q, want %q and %q:\n%s", c.name, shown.Class, c.class, want, shown.Text)
			}
		}
	}
}
