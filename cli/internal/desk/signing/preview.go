package signing

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/emissionname"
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
	warn := func(m *page.Message) { blocks = append(blocks, m) }
	final := finalOperations(v.Catalog, d, v.Head.ProtocolVersion)
	blind := d.Refusal == nil && p.Verdict == preview.NotChecked && len(final) > 0
	if blind {
		warn(unknownResult(v, d, final))
	}
	blocks = append(blocks, changedFigures(v, d, final)...)
	if d.Refusal == nil && p.Verdict == preview.Accepted && p.Explanation != "" {
		warn(&page.Message{Tone: page.Waiting, Lines: []string{explanation(v, p)},
			Title: v.T("预览未发现问题，但并不完整。", "The preview found no obstacle, but it is incomplete.")})
	}
	if no := d.Foreseen(); no != nil && d.Refusal == nil && !d.Held() {
		m := v.ExplainRejection(no, Effective(d))
		m.Title = v.T("按现状，签齐后账本会拒绝此业务：%v",
			"As things stand, the ledger will refuse this once all have signed: %v", m.Title)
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

// finalOperations returns the operations of a draft that cannot be undone.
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
	parties := core.AppendNew(v.Catalog.Accounts(final), d.Sender())
	for _, party := range parties[:min(len(parties), MostForecast)] {
		for _, held := range v.Catalog.AtStake {
			m.Lines = append(m.Lines, held(v, party)...)
		}
	}
	return m
}

// changedFigures warns of changed figures that a request replaces or computes from, and notes balances that have merely
// moved.
func changedFigures(v *core.Visit, d *draft.Draft, final []tx.Operation) (blocks []page.Block) {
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
		name, then, now := formatFigure(known, &f)
		label := name.Text + v.Aside(name.Note)
		line := v.T("%v：当时为%v，现为%v。", "%v: was %v, is now %v.", label, then, now)
		if f.Before == "" && f.After == "" { // a later filing, which has no values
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
		blocks = append(blocks, warning)
	}
	if note.Lines != nil {
		blocks = append(blocks, note)
	}
	return blocks
}

// tooFewPersons warns of the parties that lack enough signers for a draft. The message has no lines if there are none.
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

// maxFigures is the number of figures above which their table is folded.
const maxFigures = 60

// Effects shows what a draft will do or has done, as far as the ledger lets the desk read it.
func Effects(v *core.Visit, d *draft.Draft) []page.Block {
	p, known := d.Preview, NewLookup(v, d)
	if d.State == draft.Answered && (!p.GetBooked() || p.Verdict != preview.Accepted) {
		return blocksOf(v, d, v.Catalog.Consequences...)
	} else if p.GetVerdict() != preview.Accepted {
		return append(blocksOf(v, d, v.Catalog.Estimates...), blocksOf(v, d, v.Catalog.Consequences...)...)
	}
	t := v.Table(text("办理前后", "Before and after"), text("项目|现在|办理后|增减", "Figure|Now|After|Change"))
	if p.Booked {
		t.Columns[1] = v.T("办理前", "Before")
	}
	if !slices.ContainsFunc(p.Changes, func(f preview.Figure) bool { return Difference(v, f) != "" }) {
		t.Columns = t.Columns[:3]
	}
	mixed := slices.ContainsFunc(p.Changes, func(f preview.Figure) bool { return f.Unit != "t" && f.Unit != "fen" })
	for _, f := range ownFirst(v, p.Changes) {
		name, before, after := formatFigure(known, &f)
		row := []any{name, page.Decimal(before), page.Decimal(after), page.Decimal(Difference(v, f))}
		if mixed { // a column has one alignment
			row[1], row[2] = before, after
		}
		t.Row(row[:len(t.Columns)]...)
	}
	blocks := blocksOf(v, d, v.Catalog.Estimates...)
	t.Whole = len(t.Rows) <= maxFigures
	batch := len(known.Operations) > 2 && len(Concerned(known, known.Operations...)) > 1
	ownResult := blocks != nil && hasOwnResult(v, d)
	if len(t.Rows) > 0 && (!t.Whole || batch || hasOwnView(v, d) || ownResult) {
		blocks = append(blocks, &page.Fold{Label: t.Title, Blocks: []page.Block{t}, Printed: ownResult})
	} else if len(t.Rows) > 0 {
		blocks = append(blocks, t)
	}
	if p.Omitted > 0 {
		blocks = append(blocks, page.Paragraph(v.T("另有%v项数值未显示。", "%v more figures are not shown.", p.Omitted)))
	}
	if p.Booked && p.Explanation != "" { // before that, it is in the verdict
		blocks = append(blocks, page.Paragraph(explanation(v, p)))
	}
	return append(blocks, blocksOf(v, d, v.Catalog.Consequences...)...)
}

// Difference formats the change of a figure. It is empty unless both values are tonnes or money.
func Difference(v *core.Visit, f preview.Figure) string {
	before, after := f.Values()
	if before == nil {
		return ""
	}
	switch after := after.(type) {
	case tx.Tonnes:
		was, _ := before.(tx.Tonnes)
		return WithSign(v, after-was)
	case tx.Fen:
		was, _ := before.(tx.Fen)
		return WithSign(v, after-was)
	}
	return ""
}

// WithSign formats a change, with a plus sign if it is positive.
func WithSign[N tx.Tonnes | tx.Fen](v *core.Visit, change N) string {
	if change > 0 {
		return "+" + v.Show(change)
	}
	return v.Show(change)
}

// ownFirst groups figures by their party, and keeps the ledger's order within each. Orders and sessions come last.
func ownFirst(v *core.Visit, figures []preview.Figure) []preview.Figure {
	group := func(f preview.Figure) string {
		if f.Kind == "order" || f.Kind == "session" {
			return "~"
		} else if f.Party == v.Self.Id {
			return ""
		}
		return "/" + f.Party
	}
	return slices.SortedStableFunc(slices.Values(figures), func(a, b preview.Figure) int {
		return cmp.Compare(group(a), group(b))
	})
}

// formatFigure formats a figure and its two values. If the figure is another party's, the name has that party as its
// note.
func formatFigure(l *core.Lookup, f *preview.Figure) (name page.Cell, before, after string) {
	v, subject := l.Visit, f.Subject
	switch {
	case f.Unit == "parameter":
		subject = l.Reader().Parameter(subject)
	case core.TypedReference(subject) == "":
		subject = ""
	case f.Kind == "account" && strings.Contains(subject, ":"): // a key without a person is named by itself
		subject = v.T("未具名人员", "an unnamed person")
	}
	name.Text = strings.TrimSpace(strings.Replace(v.T(f.LabelChinese, f.Label), f.Subject, subject, 1))
	if f.Party != v.Self.Id {
		name.Note = v.Name(f.Party)
	}
	was, is := f.Values()
	return name, figureValue(l, f, was), figureValue(l, f, is)
}

func figureValue(l *core.Lookup, f *preview.Figure, value any) string {
	v := l.Visit
	switch x := value.(type) {
	case nil:
		if strings.HasPrefix(f.Name, "limit_") {
			return v.T("不限", "No limit")
		} else if f.Name == "persons" {
			return v.T("账本规定的最低人数", "The ledger's minimum")
		}
		return page.None
	case tx.Tonnes, tx.Fen, int64, tx.Day, tx.Instant:
		return v.Show(x)
	case tx.Right:
		return l.Reader().Rights(uint32(x))
	case string:
		switch {
		case f.Unit == "party":
			return v.Name(x)
		case f.Unit == "parameter":
			return l.Reader().ParameterValue(f.Subject, x)
		case f.Name == "emission":
			return emissionname.Grouped(x)
		}
		return x
	}
	return v.Label(value)
}
