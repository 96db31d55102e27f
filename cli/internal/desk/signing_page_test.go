package desk_test

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/longtest"
	"carbonledger/tx"
)

var firstHeading = regexp.MustCompile(`(?s)<h1>.*</h1>`)

func leadingSentence(html string) string {
	return strings.TrimSpace(shown{html: firstHeading.FindString(html)}.text())
}

func TestSigningPageLeadsWithASentence(t *testing.T) {
	t.Parallel()
	p := newNetwork(t, "").person("registry")
	var confirmations []any
	for i := range 200 {
		confirmations = append(confirmations, &tx.ConfirmVerification{Entity: fmt.Sprint("e-", i), Year: 2024, Tonnes: 10, Document: "D"})
	}
	transfer := &tx.Transfer{To: "entity-2", Instrument: "CEA23", Tonnes: 1000}
	order := func(price tx.Fen) any {
		return &tx.PlaceOrder{Instrument: "CEA23", Side: tx.Buy, Tonnes: 5, Price: price}
	}
	month := func(facility string, n uint32) any { return &tx.FileEvidence{Year: 2025, Facility: facility, Month: n} }
	for _, c := range []struct {
		messages []any
		zh, en   string
	}{
		{[]any{order(8000)}, "以每吨80.00元挂牌买入CEA23 5吨", "offer to buy 5 t of CEA23 at 80.00 yuan a tonne"},
		{[]any{order(8000), order(9000)}, "挂牌买入（2项，10吨，共850.00元）",
			"place an order to buy (2 items, 10 t, 850.00 yuan in total)"},
		{[]any{month("a", 1), month("a", 2)}, "提交设施a 2025年1、2月的存证", "file the 2025 evidence of a for January and February"},
		{[]any{month("a", 1), month("b", 2)}, "提交月度存证（2项）", "file monthly evidence (2 items)"},
		{confirmations, "确认200家单位 2024年度的排放量共2,000吨", "confirm that 200 companies emitted a total of 2,000 t in 2024"},
		{[]any{&tx.WithdrawAllOrders{Instrument: "CEA23"}, transfer}, "撤销所选申报；向Entity 2无偿划转CEA23 1,000吨",
			"withdraw the selected orders; transfer 1,000 t of CEA23 to Entity 2 without payment"},
		{[]any{&tx.Unfreeze{Freeze: "F, and no more", Tonnes: 1}}, "解除冻结“F, and no more”中的1吨",
			"lift 1 t of the freeze “F, and no more”"},
	} {
		for _, l := range []page.Language{page.Chinese, page.English} {
			got := leadingSentence(p.signingPage(l, tx.Body{Party: "entity-1", Operations: form.WrapAll(c.messages)}))
			if want := l.T("Entity 1拟"+c.zh+"。", "Entity 1 will "+c.en+"."); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}

func TestApprovalTakesOnePage(t *testing.T) {
	longtest.Slow(t)
	t.Parallel()
	for _, prepared := range []bool{false, true} {
		o := newOffice(newNetwork(t, ""))
		clerk, colleague := o.seat("bank"), o.seat("bank-2")
		contains(t, colleague.get("en/review").text(), "appear here")
		if prepared {
			o.disturb(outage)
		}
		clerk.sign(depositForm, depositOf500...)
		request := clerk.onlyRequest()
		clerk.sign(depositForm, "Party", "entity-1", "Amount", "70")
		o.fault.Store(nil)
		clerk.doesNotSee(clerk.get(request), "Sign and")

		check := colleague.get(request)
		contains(t, check.text(), "will record a deposit of 500.00 yuan", "Sign and", "Signed by", "Return with a reason")
		contains(t, colleague.openLinked(check, "Other options").text(), map[bool]string{true: "Withdraw", false: "Download the file"}[prepared])
		next := colleague.openLinked(colleague.post(check.path), "Next request")
		o.wantMoney("500.00")
		colleague.doesNotSee(colleague.post(next.path), "Next request")
		o.wantMoney("570.00")
	}
}

func TestRequestCanBeReturnedIfTheKeyFails(t *testing.T) {
	t.Parallel()
	o := newOffice(newNetwork(t, ""))
	o.seat("bank").sign(depositForm, depositOf500...)
	colleague, key := o.seat("bank-2"), o.key("bank-2")
	var asked atomic.Int32
	unplugged, err := tx.NewExternalKey(key.Public(), func([]byte) ([]byte, error) {
		asked.Add(1)
		return nil, errors.New("unplugged")
	})
	must(t, err)
	colleague.drafts().Key = unplugged
	contains(t, colleague.get(colleague.onlyRequest()).text(), "Your key could not sign", "Return with a reason", "500.00")
	if asked.Load() != 1 {
		t.Errorf("the key was asked %d times", asked.Load())
	}
}

func TestWarningsPrecedeTheResult(t *testing.T) {
	t.Parallel()
	n := newNetwork(t, "")
	key := n.key("entity-1")
	html := n.person("entity-1").signingPage(page.English, tx.Body{Party: "entity-1",
		Operations: form.WrapAll([]any{&tx.SetKeyRights{Key: key.Public(), Rights: uint32(tx.RightTrade)}})})
	top, _, _ := strings.Cut(html, `<dl`)
	contains(t, top, "nobody has these rights")
}

func TestSigningPageWords(t *testing.T) {
	t.Parallel()
	n := shortFirm(t, "one.person=on")
	court, key := n.person("court"), n.key("court")
	show := func(l page.Language, message any) string {
		return mainText(court.signingPage(l, tx.Body{Party: "court", Operations: []tx.Operation{form.Wrap(message)}}))
	}
	contains(t, show(page.Chinese, &tx.PublishProject{Facility: "F", Grid: "east", CreditingFrom: 20220101}),
		"建设批复文号 F", "区域电网 华东", "计入期首日 2022-01-01")
	t.Run("key", func(t *testing.T) {
		contains(t, show(page.English, &tx.RevokeKey{Key: key.Public()}), "Public key ed25519:")
	})
	freeze := []string{"Party", "entity-1", "Instrument", "CEA23", "Tonnes", "5", "Document", "F-1"}
	court.sign("en/actions/Freeze", freeze...)
	again := court.post("en/actions/Freeze", freeze...)
	contains(t, again.text(), "This document number has already been used", "DOCUMENT_USED")
	court.doesNotSee(again, "an issue")
}

// openLinked follows the link of a page that starts with a text.
func (p *person) openLinked(from shown, text string) shown {
	p.t.Helper()
	found := p.links(shown{html: regexp.MustCompile(`href="[^"]*">` + text).FindString(from.html)})
	if found == nil {
		p.t.Fatalf("no link %q: %s", text, from.text())
	}
	return p.get(found[0])
}
