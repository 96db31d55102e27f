package desk

import (
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/pitfall"
)

// slips returns those of a draft's values, followed by those that other checks have found.
func (v *visit) slips(d *draft.Draft, found pitfall.Slips) (_ pitfall.Slips, complete bool) {
	from := pitfall.Source{Founding: &v.config.Founding, Client: v.client, Reader: v.config.Client.Party}
	slips, complete := pitfall.FindSlips(v.ctx, from, d.Parts[0].Body.Party, effective(d))
	return append(slips, found...), complete
}

// addSlips shows a draft's unusual values, and adds the box that confirms them to the signing form.
func (v *visit) addSlips(p *page.Page, sign *page.Form, d *draft.Draft, found pitfall.Slips) {
	slips, complete := v.slips(d, found)
	if !complete {
		p.Add(&page.Message{Tone: page.Waiting, Title: pitfall.SlipsUnchecked.In(v.Language)})
	}
	if len(slips) == 0 {
		return
	}
	warning := &page.Message{Tone: page.Bad, Title: slips.Title().In(v.Language)}
	named := v.naming(effective(d))
	for _, s := range slips {
		for _, reword := range v.catalog.SlipWords {
			s.ZH = reword(effective(d), s.ZH)
		}
		warning.Lines = append(warning.Lines, v.T(named(s.ZH), s.EN))
	}
	p.Blocks = append([]page.Block{warning}, p.Blocks...)
	label := v.T("我已核对上述异常数值，确认无误", "I have checked the unusual values, and they are right")
	if !slips.OnlyValues() {
		label = v.T("我已核实上述异常情况，仍要签名", "I have checked what is unusual, and sign nevertheless")
	}
	sign.Fields = append(sign.Fields,
		page.Field{Name: "slips", Control: page.Hidden, Value: slips.Code()},
		page.Field{Name: "unusual", Control: page.Checkbox, Label: label})
}

// slipsConfirmed reports whether the signer has confirmed the unusual values that the page showed, and no others have
// appeared since.
func (v *visit) slipsConfirmed(id string) bool {
	d, ok := v.drafts.Get(id)
	if !ok || d.State != draft.Unsigned || d.Refusal != nil || d.Expired() {
		return true
	}
	shown := v.in.Values.Get("slips")
	_, found := v.runChecks(&d)
	if slips, _ := v.slips(&d, found); len(slips) > 0 && slips.Code() != shown {
		v.in.Values.Del("unusual")
	} else if shown == "" || v.in.Values.Has("unusual") {
		return true
	}
	v.in.Fail("unusual", "没有签名。请返回修改，或在核对无误后勾选此项。",
		"Nothing was signed. Change the unusual values, or tick this box if they are right.")
	return false
}

// runChecks joins the results of the areas' checks of a draft.
func (v *visit) runChecks(d *draft.Draft) (blocks []page.Block, slips pitfall.Slips) {
	for _, check := range v.catalog.Checks {
		shown, found := check(v, d)
		blocks, slips = append(blocks, shown...), append(slips, found...)
	}
	return blocks, slips
}
