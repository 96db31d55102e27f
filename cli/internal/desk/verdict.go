package desk

import (
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// verdict warns of what a draft's preview has against it, or says that there is none.
func (v *visit) verdict(d *draft.Draft) (blocks []page.Block) {
	p := d.Preview
	if p == nil || p.Booked {
		return nil
	}
	warn := func(m *page.Message) { blocks = append(blocks, topWarning{m}) }
	if len(p.Outdated) > 0 {
		warn(v.outdatedMessage(d))
	}
	if no := d.Foreseen(); no != nil && d.Refusal == nil && !d.Held() {
		m := v.explainRejection(no, effective(d))
		m.Title = v.T("按现状，签齐后账本会拒绝此业务：%v", "As things stand, the ledger will refuse this once all have signed: %v",
			m.Title)
		warn(m)
	}
	if m := v.tooFewPersons(d); m.Lines != nil {
		warn(m)
	}
	switch {
	case d.Refusal != nil:
	case p.Verdict == preview.NotChecked:
		blocks = append(blocks, &page.Message{Lines: []string{v.explanation(p)},
			Title: v.T("没有预览：无法显示办理前后的数值。", "There is no preview, so no figures before and after are shown.")})
	case p.SinceHeight == 0 && p.Outdated == nil && len(allSigners(d)) > 0:
		blocks = append(blocks, page.Paragraph(v.T("未能核对所涉数值在此业务发起后是否有变动。",
			"The desk cannot check whether any figure has changed since this request was made.")))
	}
	return blocks
}

func (v *visit) explanation(p *preview.PreviewResponse) string {
	return v.T("%v。", "%v.", text(p.ExplanationChinese, term.Capitalize(p.Explanation)))
}

// outdatedMessage lists the figures that have changed since a request was made.
func (v *visit) outdatedMessage(d *draft.Draft) *page.Message {
	const most = 12
	m := &page.Message{Tone: page.Waiting,
		Title: v.T("此业务发起后，所涉数值已有变动。", "Figures have changed since this request was made.")}
	known, all := v.newLookup(d), v.ownFirst(d.Preview.Outdated)
	for _, f := range all[:min(len(all), most)] {
		name, then, now := known.figure(&f)
		if name.Note != "" {
			name.Text = v.T("%v（%v）", "%v (%v)", name.Text, name.Note)
		}
		m.Lines = append(m.Lines, v.T("%v：当时为%v，现为%v。", "%v: was %v, is now %v.", name.Text, then, now))
	}
	if len(all) > most {
		m.Lines = append(m.Lines, v.T("另有%v项数值未显示。", "%v more figures are not shown.", len(all)-most))
	}
	if slices.ContainsFunc(all, preview.IsBasis) {
		m.Tone, m.Lines = page.Bad, append(m.Lines, v.T("签名可能覆盖或忽略较新的数据，请先核对。",
			"Signing may overwrite or overlook the newer data. Check them first."))
	}
	return m
}

// tooFewPersons has no lines if each party has enough people for a draft.
func (v *visit) tooFewPersons(d *draft.Draft) *page.Message {
	m := &page.Message{Tone: page.Bad, Title: v.T("能签署此业务的人数不足。", "There are too few people to sign this.")}
	for _, s := range d.Missing() {
		if !s.TooFewPersons {
			continue
		}
		m.Lines = append(m.Lines, v.T("%v还须%v人签署，但持有有效密钥的人员不够。",
			"%v must add %v, and has too few people with a valid key.", v.name(s.Party),
			v.count(int(s.Persons), "%v", "1 more signer", "%v more signers")))
		if s.Party == v.self.Id {
			m.Lines = append(m.Lines, v.T("本单位共有%v人。", "Your account has %v in all.", v.signersWithout(tx.PublicKey{})))
			m.Links = []page.Link{{Text: v.T("邀请同事", "Invite a colleague"), Href: v.link("people/invite")}}
		}
	}
	return m
}
