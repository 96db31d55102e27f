package web_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/localnet"
	"carbonledger/internal/browsertest"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/chromedp/chromedp"
)

func TestVerifyAnswersInOneSentence(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, s := browsertest.Start(t), clitest.Traded(t)
	submit := func(party, person string, op tx.Operation) []byte {
		key, err := keyfile.Read(localnet.PartyKeyPath(s.Dir, person), "")
		must(err)
		body := tx.Body{ChainId: s.Ledger.Head().Chain.ChainId, Party: party, Reference: person, Operations: []tx.Operation{op}}
		raw, err := tx.NewTransaction(s.Domain, &body, key)
		must(err)
		receipts, err := s.Submit(t.Context(), [][]byte{raw})
		must(err)
		return receipts[0].Id
	}
	s.Does("registry", "account", "change", "entity-1", "--name", "示例<b>热电", "--document", "N-1")
	s.Does("entity-1", "cancel", "--instrument", "CEA22", "--tonnes", "7", "--purpose", "P", "--application", "V-2")
	refusal := tx.Operation{Operation: &tx.Operation_DecideApplication{DecideApplication: &tx.DecideApplication{
		Applicant: "entity-1", Application: "V-2", Kind: tx.CancellationApplication, Instrument: "CEA22", Tonnes: 7, Purpose: "P", Remark: "No",
	}}}
	prepared := submit("registry", "registry",
		tx.Operation{Operation: &tx.Operation_Prepare{Prepare: &tx.Prepare{Operations: []tx.Operation{refusal}}}})
	submit("registry", "registry-2", tx.Operation{Operation: &tx.Operation_Approve{Approve: &tx.Approve{Prepared: prepared}}})
	submit("entity-2", "entity-2", tx.Operation{Operation: &tx.Operation_MoveHolding{
		MoveHolding: &tx.MoveHolding{Instrument: "CEA22", Tonnes: 999_999, To: tx.TradingAvailable},
	}})
	var files []string
	for _, path := range clitest.Receipts(t, s.Publish()) {
		content, err := os.ReadFile(path)
		must(err)
		files = append(files, string(content))
	}

	url := site(t, s)
	for prefix, wanted := range map[string][]string{
		"": {
			"回执真实：示例<b>热电*（账户entity-1）为2023年度清缴5,000吨配额的申请已于2024-01-02获得批准。",
			"自愿注销7吨配额的申请已于2024-01-02被退回", "当时尚待复核，未生效", "拒绝了Entity 2*（账户entity-2）", "未经核验",
			"此后可能已被更正或撤销。 查看现状：各单位的履约情况",
		},
		"/en": {"to surrender 5,000 t for 2023 was approved", "7 t voluntarily was REFUSED", "NOT YET in effect", "the ledger REJECTED"},
	} {
		must(chromedp.Do(ctx, chromedp.Navigate(url+prefix+"/verify"), chromedp.WaitReady("#check[data-ready]")))
		shown := callInPage[string](ctx, t, `async files => {
	const input = document.getElementById('file'), result = document.getElementById('result'), original = fetch;
	let shown = '';
	window.fetch = (to, ...rest) => { if (String(to) !== location.href) shown += 'REQUEST ' + to; return original(to, ...rest); };
	for (const file of files) {
		const chosen = new DataTransfer();
		chosen.items.add(new File([file], 'receipt'));
		input.files = chosen.files;
		input.dispatchEvent(new Event('change'));
		await new Promise(done => new MutationObserver((_, o) => { o.disconnect(); done(); }).observe(result, { childList: true }));
		shown += 'class=' + result.className + ' ' + result.innerText.replace(/\n+/g, ' ') + '\n';
	}
	return shown;
}`, files)
		for _, want := range wanted {
			if !strings.Contains(shown, want) {
				t.Fatalf("no answer has %q:\n%s", want, shown)
			}
		}
		for _, unwanted := range []string{"class=bad", "REQUEST", "applicant", "_", "undefined"} {
			if strings.Contains(shown, unwanted) {
				t.Fatalf("an answer has %q:\n%s", unwanted, shown)
			}
		}
		screenshot(t, ctx, filepath.Join(t.ArtifactDir(), "verify"+strings.TrimPrefix(prefix, "/")+".png"))
	}
}

func TestChartCoversTwelveMonths(t *testing.T) {
	t.Parallel()
	s := clitest.Traded(t) // on 2024-01-02
	s.Does("timekeeper", "clock", "set", "2025-01-01T08:00:00+08:00")
	s.Does("exchange", "day", "open", "2025-01-01")
	s.Does("exchange", "day", "close", "2025-01-01")
	const drawn = "<title>2024-01-02  79.71</title>"
	if _, page := get(t, site(t, s)+"/en/"); !strings.Contains(page, "2025 totals") || !strings.Contains(page, drawn) {
		t.Errorf("the chart of January lacks the year before:\n%s", page)
	}
	s.Does("timekeeper", "clock", "set", "2025-01-02T08:00:00+08:00")
	url := site(t, s)
	for path, want := range map[string]bool{"/en/": false, "/en/?year=2024": true} {
		if _, page := get(t, url+path); strings.Contains(page, drawn) != want || strings.Contains(page, "/desks") {
			t.Errorf("%s: want the first day drawn: %t, and no link to desks:\n%s", path, want, page)
		}
	}
}
