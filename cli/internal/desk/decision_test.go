package desk_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/longtest"
	"carbonledger/state"
)

func TestGeneratedFormsPresetNoDecision(t *testing.T) {
	// These only add something to an action, or stay as they are when they are left empty.
	additions := strings.Fields(`Offset.OrRest TakeOrders.Partial TakeBest.Partial CorrectPayment.Partial CorrectProject.Refresh
		RetireCCER.Adjusted RemoveAllOrders.AllTraders AmendBidding.LowFloor AmendBidding.CloseFloor AmendBidding.Mode
		OpenAccount.Sector ChangeAccount.Sector SuspendTrading.Instrument
		OpenAccount.Region ChangeAccount.Region CorrectProject.Region IssueAllowances.Beneficiary OfferBlock.To SetEnrolment.City
		RemoveAllOrders.Party WithdrawAllOrders.Instrument WithdrawAllOrders.Bids RecordEnforcement.Kind OrderCompensation.Owner`)
	n, decisions := 0, []page.Control{page.Checkbox, page.Radios, page.Select}
	for _, r := range state.Rules() {
		if r.Operation == "Prepare" || strings.Contains(r.Operation, "Methodology") { // these have no form
			continue
		}
		f, in := &form.Operation{Rule: r, Specs: desk.FullCatalog().Specs()}, &form.Input{Errors: map[string]string{}}
		f.Read(in)
		for _, field := range f.Fields(page.English) {
			name := r.Operation + "." + field.Name
			if !slices.Contains(decisions, field.Control) || field.Folded || slices.Contains(additions, name) {
				continue
			}
			if n++; field.Value != "" || field.Control == page.Select && field.Options[0].Value != "" || in.Errors[field.Name] == "" {
				t.Errorf("%s has a default", name)
			}
		}
	}
	if n == 0 {
		t.Error("no form has a choice")
	}
}

// Enter in a field presses a form's first button, so that button must not be one of several alternatives.
func TestEnterChoosesNothing(t *testing.T) {
	longtest.Slow(t)
	n := busyNetwork(t, exampleYear(t))
	forms, buttons := regexp.MustCompile(`(?s)<form[^>]*method="post".*?</form>`), regexp.MustCompile(`<button[^>]*>`)
	entry, preset := regexp.MustCompile(`<input type="(text|checkbox|radio|password)"`), regexp.MustCompile(`type="radio"[^>]* checked`)
	for name := range strings.FieldsSeq("entity-1 region registry exchange bank-2 verifier ministry") {
		p := n.person(name)
		for _, path := range slices.Concat(p.links(p.get("en/")), p.links(p.get("en/actions"))) {
			if !strings.HasPrefix(path, "en/") || strings.Contains(path, "?") { // a task's link may carry the choice that it names
				continue
			}
			for _, f := range forms.FindAllString(p.get(path).html, -1) {
				submits := slices.DeleteFunc(buttons.FindAllString(f, -1), func(b string) bool {
					return strings.Contains(b, `type="button"`) || strings.Contains(b, ` form="`)
				})
				if preset.MatchString(f) || entry.MatchString(f) && len(submits) > 1 && strings.Contains(submits[0], `name="do"`) {
					t.Errorf("%s at %s has a default:\n%s", name, path, f)
				}
			}
		}
	}

	province, exchange := n.person("region"), n.person("exchange")
	contains(t, province.post("zh/applications", "pick", "entity-2/S-1",
		"remark", "材料不全，退回").text(), "审核结果：请选择一项")
	contains(t, exchange.post("zh/actions/SuspendTrading", "Document", "T-1").text(), "决定：请选择一项")
	contains(t, exchange.propose("zh/actions/SuspendTrading", "Document", "T-1", "Suspended", "yes").text(), "暂停交易：", "全部品种")
	contains(t, exchange.propose("zh/actions/SuspendTrading", "Document", "T-1", "Suspended", "no").text(), "恢复交易：")
}
