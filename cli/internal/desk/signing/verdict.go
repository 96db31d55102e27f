package signing

import (
	"slices"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/previewed"
	"carbonledger/cli/internal/recourse"
	"carbonledger/cli/internal/term"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// Verdict warns of what a draft's preview has against it, or says that there is none.
func Verdict(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	p := d.Preview
	if p == nil || p.Booked {
		return nil
	}
	warn := func(m *page.Message) { blocks = append(blocks, TopWarning{m}) }
	final := finalOperations(v.Catalog, d, v.Head.ProtocolVersion)
	blind := d.Refusal == nil && p.Verdict == preview.NotChecked && len(final) > 0
	if blind {
		warn(unknownResult(v, d, final))
	}
	blocks = append(blocks, outdated(v, d, final)...)
	if d.Refusal == nil && p.Verdict == preview.Accepted && p.Explanation != "" {
		warn(&page.Message{Tone: page.Waiting, Lines: []string{explanation(v, p)},
			Title: v.T("预览未发现问题，但并不完整。", "The preview found no obstacle, but it is incomplete.")})
	}
	if no := d.Foreseen(); no != nil && d.Refusal == nil && !d.Held() {
		m := v.ExplainRejection(no, Effective(d))
		m.Title = v.T("按现状，签齐后账本会拒绝此业务：%v",
			"As things stand, the ledger will refuse this once all have signed: %v",
			m.Title)
		warn(m)
	}
	if m := tooFewPersons(v, d); m.Lines != nil {
		warn(m)
	}
	if d.Refusal != nil {
		return blocks
	}
	if p.Verdict == preview.NotChecked && !blind {
		blocks = append(blocks, &page.Message{Lines: []string{explanation(v, p)},
			Title: v.T("没有预览：账本未给出办理前后的数值。", "There is no preview of the figures before and after.")})
	}
	if p.SinceHeight == 0 && p.Outdated == nil && len(allSigners(d)) > 0 {
		blocks = append(blocks, page.Paragraph(v.T("未能核对所涉数值在此业务发起后是否有变动。",
			"The desk cannot check whether any figure has changed since this request was made.")))
	}
	return blocks
}

func explanation(v *core.Visit, p *preview.PreviewResponse) string {
	return v.T("%v。", "%v.", text(p.ExplanationChinese, term.Capitalize(p.Explanation)))
}

// finalOperations are those of a draft that nothing undoes.
func finalOperations(c *core.Catalog, d *draft.Draft, version uint32) []tx.Operation {
	return slices.DeleteFunc(slices.Clone(c.Principal(Effective(d))), func(op tx.Operation) bool {
		return !recourse.IsFinal(&op, version)
	})
}

// unknownResult replaces the preview of what cannot be undone, with the holdings that are at stake.
func unknownResult(v *core.Visit, d *draft.Draft, final []tx.Operation) *page.Message {
	m := &page.Message{Tone: page.Bad, Lines: []string{explanation(v, d.Preview)},
		Title: v.T("此业务办理后不可撤销，且无法预览其结果。",
			"This cannot be undone, and its result is not known: there is no preview.")}
	parties := core.AppendNew(v.Catalog.Accounts(final), d.Parts[0].Body.Party)
	for _, party := range parties[:min(len(parties), MostForecast)] {
		for _, held := range v.Catalog.AtStake {
			m.Lines = append(m.Lines, held(v, party)...)
		}
	}
	return m
}

// outdated warns of changed figures that a request replaces or computes from, and notes balances that have merely moved.
func outdated(v *core.Visit, d *draft.Draft, final []tx.Operation) (blocks []page.Block) {
	const most = 12
	computes := previewed.MovesAssets(d.Preview) && recourse.FromBalances(final, v.Head.ProtocolVersion)
	warning := &page.Message{Tone: page.Bad,
		Title: v.T("此业务发起后，所涉数值已有变动。", "Figures have changed since this request was made.")}
	note := &page.Message{Title: v.T("此业务发起后，余额有增减。", "Balances have moved since this request was made.")}
	known := NewLookup(v, d)
	for _, f := range ownFirst(v, d.Preview.Outdated) {
		m := note
		if computes || preview.IsBasis(f) {
			m = warning
		}
		name, then, now := figure(known, &f)
		label := name.Text + v.Aside(name.Note)
		line := v.T("%v：当时为%v，现为%v。", "%v: was %v, is now %v.", label, then, now)
		if f.Before == "" && f.After == "" { // see filedSince
			line = v.T("%v。", "%v.", label)
		}
		m.Lines = append(m.Lines, line)
	}
	for _, m := range []*page.Message{warning, note} {
		if more := len(m.Lines) - most; more > 0 {
			m.Lines = append(m.Lines[:most], v.T("另有%v项数值未显示。", "%v more figures are not shown.", more))
		}
	}
	if warning.Lines != nil {
		warning.Lines = append(warning.Lines, v.T("签名可能覆盖或忽略较新的数据，请先核对。",
			"Signing may overwrite or overlook the newer data. Check them first."))
		blocks = append(blocks, TopWarning{warning})
	}
	if note.Lines != nil {
		blocks = append(blocks, note)
	}
	return blocks
}

// tooFewPersons has no lines if each party has enough people for a draft.
func tooFewPersons(v *core.Visit, d *draft.Draft) *page.Message {
	m := &page.Message{Tone: page.Bad, Title: v.T("能签署此业务的人数不足。", "There are too few people to sign this.")}
	for _, s := range d.Missing() {
		if !s.TooFewPersons {
			continue
		}
		m.Lines = append(m.Lines, v.T("%v还须%v人签署，但持有有效密钥的人员不够。",
			"%v must add %v, and has too few people with a valid key.", v.Name(s.Party),
			v.Count(int(s.Persons), "%v", "1 more signer", "%v more signers")))
		if s.Party == v.Self.Id {
			m.Lines = append(m.Lines, v.T("本单位共有%v人。", "Your account has %v in all.", v.SignersWithout(tx.PublicKey{})))
			m.Links = []page.Link{{Text: v.T("邀请同事", "Invite a colleague"), Href: v.Link("people/invite")}}
		}
	}
	return m
}
