package signing

import (
	"cmp"
	"encoding/hex"
	"math/big"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/recourse"
	"carbonledger/cli/internal/term"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Verb says what signing a draft does, for a heading or a button. In English it starts in lower case.
func Verb(v *core.Visit, d *draft.Draft) string {
	if approved := Effective(d); len(approved) > 0 && slices.ContainsFunc(d.Operations(), IsApproval) {
		return v.T("同意%v", "agree to %v", VerbOf(v, approved))
	}
	return VerbOf(v, d.Operations())
}

// VerbOf joins the verbs of operations, or counts them if there are many.
func VerbOf(v *core.Visit, operations []tx.Operation) string {
	var verbs []string
	for _, op := range v.Catalog.Principal(operations) {
		verbs = core.AppendNew(verbs, v.Catalog.Verb(v.Language, &op))
	}
	if len(verbs) == 2 && v.Catalog.Of(&operations[len(operations)-1]).Combine != nil && strings.HasSuffix(verbs[1], verbs[0]) {
		return verbs[0] // the parts of one action
	} else if len(verbs) > 3 {
		return v.T("办理%v项业务", "book %v actions", len(operations))
	}
	return strings.Join(verbs, v.T("、", ", "))
}

// Heading returns a draft's title: its verb, and whom it concerns.
func Heading(v *core.Visit, d *draft.Draft) string {
	known := NewLookup(v, d)
	whom := cmp.Or(concernedText(known, v.Catalog.Principal(Described(d))), known.Account(known.Party))
	return v.T("%v：%v", "%v: %v", term.Capitalize(Verb(v, d)), whom)
}

// concernedText names the companies that operations are about, or counts them if there are many.
func concernedText(l *core.Lookup, operations []tx.Operation) string {
	names := Concerned(l, operations...)
	if len(names) > 2 {
		return l.Visit.T("%v家单位", "%v companies", len(names))
	}
	return strings.Join(names, l.Visit.T("、", ", "))
}

// Concerned names the companies that operations are about, unless that is only their sender.
func Concerned(l *core.Lookup, operations ...tx.Operation) (names []string) {
	for _, op := range operations {
		names = append(names, concernedBy(l, &op)...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func concernedBy(l *core.Lookup, op *tx.Operation) (names []string) {
	v, message := l.Visit, form.Message(op)
	if concerns := v.Catalog.Of(op).Concerns; concerns != nil {
		return concerns(l, op)
	}
	ids := v.Catalog.Accounts([]tx.Operation{*op})
	id := cmp.Or(signed.Get[string](message, "Entity"), signed.Get[string](message, "Party"))
	if project := signed.Get[tx.ProjectNumber](message, "Project"); project != 0 {
		id = v.Catalog.Names(l).Project(project).Owner
	}
	if id == "" {
		id = l.Referent(op).Holder
	}
	id = cmp.Or(id, signed.Get[string](message, "Body"))
	if id != "" {
		ids = []string{id}
	}
	for _, id := range ids {
		names = append(names, l.Account(id))
	}
	return names
}

// Summary shows a draft's effects, and then everything that signing it authorizes. That is made from the signed bytes;
// only names and labels come from a node.
func Summary(v *core.Visit, d *draft.Draft, effects ...page.Block) []page.Block {
	from, known := OriginOf(d), NewLookup(v, d)
	operations, reader := Described(d), known.Reader()
	if from.Uploads != nil {
		reader.FileNames = from.Uploads.names
	}
	reader.FoldLists = (from.Details != nil || len(known.Operations) > 1) && hasOwnView(v, d)
	blocks, technical := reader.Blocks(operations)
	if from.Details != nil {
		effects = append(effects, from.Details(v)...)
	}
	heading := v.T("签署内容", "What was signed")
	if d.Signable() {
		heading = v.T("签署内容", "What is signed")
	}
	blocks = slices.Insert(blocks, 0, page.Block(append(envelope(v, d, known), totalFacts(v, operations)...)))
	if effects != nil && hasOwnResult(v, d) {
		blocks = []page.Block{&page.Fold{Label: heading, Blocks: blocks, Printed: true}}
	} else {
		blocks = slices.Insert(blocks, 0, page.Block(page.Heading(heading)))
	}
	blocks = slices.Concat(blocksOf(v, d, v.Catalog.Details...), blocksOf(v, d, from.Note), effects,
		referents(known, operations), blocks, draftFiles(v, d))
	if d.State != draft.Unsigned { // otherwise it is beside the buttons
		blocks = append(blocks, Progress(v, d)...)
	}
	fold := &page.Fold{Label: v.T("技术信息：哈希、公钥和编号", "Technical details: hashes, keys and references"),
		Blocks: []page.Block{append(technical, identifiers(v, d)...)}}
	others := slices.ContainsFunc(v.Catalog.Accounts(known.Operations), func(id string) bool { return id != v.Self.Id })
	if others && effects != nil {
		fold.Blocks = append(fold.Blocks, page.Paragraph(v.T("其他单位的数值仅在您的查阅权限内显示。",
			"Other accounts' figures are shown only as far as you may read them.")))
	}
	return append(blocks, fold)
}

// hasOwnView reports whether an area shows the lists and figures of all of a draft's operations in its own way.
func hasOwnView(v *core.Visit, d *draft.Draft) bool {
	return !slices.ContainsFunc(Effective(d), func(op tx.Operation) bool { return !v.Catalog.Of(&op).FoldLists }) &&
		len(Effective(d)) > 0
}

// hasOwnResult reports whether a draft is one order of the desk's party, whose title and result say all that matters.
// A batch is not, because its title only sums it up.
func hasOwnResult(v *core.Visit, d *draft.Draft) bool {
	var names []string
	for _, op := range v.Catalog.Principal(Effective(d)) {
		if !v.Catalog.Of(&op).OwnResult || slices.Contains(names, op.Name()) {
			return false
		}
		names = append(names, op.Name())
	}
	return names != nil && d.Sender() == v.Self.Id
}

// blocksOf joins what some hooks show of a draft.
func blocksOf(v *core.Visit, d *draft.Draft, hooks ...core.DraftBlocks) (blocks []page.Block) {
	for _, show := range hooks {
		if show != nil {
			blocks = append(blocks, show(v, d)...)
		}
	}
	return blocks
}

// NewLookup returns a lookup for a draft's sender and its effective operations.
func NewLookup(v *core.Visit, d *draft.Draft) *core.Lookup {
	return &core.Lookup{Visit: v, Operations: Effective(d), Party: d.Sender()}
}

// envelope says for whom a draft is, and how long it holds.
func envelope(v *core.Visit, d *draft.Draft, known *core.Lookup) page.Facts {
	facts := page.Facts{{Label: v.T("办理单位", "On behalf of"), Value: known.Account(known.Party)}}
	for _, part := range d.Parts {
		if part.Body.Expiry != 0 {
			facts = core.AppendNew(facts, page.Fact{Label: v.T("签名有效期至", "Expires"), Value: v.Show(part.Body.Expiry)})
		}
	}
	return facts
}

// identifiers are the remaining fields of a draft's transactions.
func identifiers(v *core.Visit, d *draft.Draft) (facts page.Facts) {
	add := func(zh, en, value string) { facts = core.AppendNew(facts, page.Fact{Label: v.T(zh, en), Value: value}) }
	for _, part := range d.Parts {
		add("网络", "Network", part.Body.ChainId)
		add("办理单位的账户标识", "Account of the sender", part.Body.Party)
		add("业务流水号", "Reference", part.Body.Reference)
		add("随机值", "Salt", hex.EncodeToString(part.Body.Salt))
		add("账本交易标识", "Transaction ID", part.ID.String())
	}
	for _, key := range allSigners(d) {
		add("签署人公钥", "Key of a signer", key.String())
	}
	return facts
}

// MostForecast bounds the operations for which one page queries the present state.
const MostForecast = 100

// referents shows the records that operations refer to, as they stand now.
func referents(l *core.Lookup, operations []tx.Operation) (blocks []page.Block) {
	shown := 0
	for i := range operations {
		r := l.Referent(&operations[i])
		if r.Title == "" {
			continue
		}
		shown++
		if shown > MostForecast {
			return append(blocks,
				page.Paragraph(l.Visit.T("仅显示前%v项所涉记录。", "Only the first %v records are shown.", MostForecast)))
		}
		var content page.Block = r.Facts
		if r.Facts == nil {
			content = page.Paragraph(l.Visit.T("未能读取该记录：它不存在、已结束，或您目前无法查看。",
				"The record could not be read: it does not exist, has ended, or is not available to you now."))
		}
		blocks = append(blocks, page.Heading(r.Title), content)
	}
	return blocks
}

// WayOut says whether a draft, or what it approves, can be undone. Only the warning that it cannot is not folded.
func WayOut(v *core.Visit, d *draft.Draft) (blocks []page.Block) {
	ways := &page.Fold{Label: recourse.Title.In(v.Language), Printed: true}
	operations := v.Catalog.Principal(Effective(d))
	kinds, final := recourse.Kinds(operations), 0
	for _, r := range kinds {
		way := recourse.Of(r, v.Head.ProtocolVersion, recourse.ByTitle)
		first := r.WaysOut(max(v.Head.ProtocolVersion, r.Since))[0]
		line := v.JoinSentences(append([]string{way.In(v.Language)}, othersWaysOut(v, r)...)...)
		instead, finals := ownWayOut(v, r, operations)
		if instead.EN != "" {
			line = v.Show(instead)
		} else if len(first.By) == 0 || finals > 0 {
			final++
			if len(kinds) == 1 && first.English == "" || finals == len(operations) {
				continue
			} else if len(kinds) == 1 && len(first.By) == 0 { // the title has the rest
				line = v.T("%v。", "%v.", text(first.Chinese, term.Capitalize(first.English)))
			}
		}
		if len(kinds) > 1 {
			line = v.T("%v：%v", "%v: %v", v.RuleName(r), line)
		}
		ways.Blocks = append(ways.Blocks, page.Paragraph(term.FromLedger(line, line).In(v.Language)))
	}
	if final > 0 {
		m := &page.Message{Tone: page.Waiting, Title: v.T("此业务办理后不可撤销。", "This cannot be undone.")}
		if final < len(kinds) {
			m.Title = v.T("其中部分业务办理后不可撤销。", "Part of this cannot be undone.")
		}
		blocks = append(blocks, m)
	}
	if ways.Blocks != nil {
		blocks = append(blocks, ways)
	}
	return blocks
}

// ownWayOut applies Action.WayOut to the operations of one kind. It returns the text that replaces the rule's for all
// of them, if there is one, and how many are final.
func ownWayOut(v *core.Visit, r *rule.Rule, operations []tx.Operation) (instead page.Text, finals int) {
	var texts []page.Text
	for _, op := range operations {
		if wayOut := v.Catalog.Of(&op).WayOut; wayOut != nil && op.Name() == r.Operation {
			way, final := wayOut(&op)
			texts = core.AppendNew(texts, way)
			if final {
				finals++
			}
		}
	}
	if len(texts) == 1 {
		instead = texts[0]
	}
	return instead, finals
}

// Total sums operations of one kind.
type Total struct {
	label         string
	count         int
	Tonnes, Money big.Int
	note          page.Text
}

// Add counts an operation, and adds its tonnes and money.
func (t *Total) Add(v *core.Visit, op *tx.Operation) {
	t.count++
	if v.Catalog.Of(op).NoSum {
		return
	}
	trade := func(tonnes tx.Tonnes, price tx.Fen) {
		t.Tonnes.Add(&t.Tonnes, big.NewInt(int64(tonnes)))
		t.Money.Add(&t.Money, new(big.Int).Mul(big.NewInt(int64(tonnes)), big.NewInt(int64(price))))
	}
	m := form.Message(op)
	for _, p := range signed.Get[[]tx.Pick](m, "Picks") {
		trade(p.Tonnes, p.Price)
	}
	trade(signed.Get[tx.Tonnes](m, "Tonnes"), signed.Get[tx.Fen](m, "Price"))
	t.Money.Add(&t.Money, big.NewInt(int64(signed.Get[tx.Fen](m, "Amount"))))
}

// moves reports whether the operations have any tonnes or money.
func (t *Total) moves() bool { return t.Tonnes.Sign() != 0 || t.Money.Sign() != 0 }

// Sums returns one fact for each kind of operation, because a move and a surrender of the same tonnes do not add up.
func Sums(v *core.Visit, operations []tx.Operation) (facts page.Facts) {
	for _, t := range addUp(v, operations) {
		facts = append(facts, TotalFact(v, t))
	}
	return facts
}

func addUp(v *core.Visit, operations []tx.Operation) (totals []*Total) {
	for i := range operations {
		op := &operations[i]
		a, label := v.Catalog.Of(op), core.OperationName(v, op)
		if a.SumLabel != nil {
			label = v.Show(a.SumLabel(op))
		} else if _, wraps := PreparedID(op); wraps {
			continue
		}
		at := slices.IndexFunc(totals, func(t *Total) bool { return t.label == label })
		if at < 0 {
			at, totals = len(totals), append(totals, &Total{label: label, note: a.SumNote})
		}
		totals[at].Add(v, op)
	}
	return totals
}

// TotalFact formats a total, or warns that it is out of range.
func TotalFact(v *core.Visit, t *Total) page.Fact {
	var parts []string
	if t.count > 1 || !t.moves() {
		parts = append(parts, v.Count(t.count, "%v项", "1 item", "%v items"))
	}
	if t.Tonnes.Sign() != 0 {
		parts = append(parts, v.Show(tx.Tonnes(t.Tonnes.Int64())))
	}
	if t.Money.Sign() != 0 {
		parts = append(parts, v.T("共%v", "%v in total", tx.Fen(t.Money.Int64())))
	}
	if !t.Tonnes.IsInt64() || !t.Money.IsInt64() {
		parts = []string{v.T("合计超出上限，请勿签名", "the total is out of range: do not sign")}
	}
	return page.Fact{Label: t.label, Value: strings.Join(parts, v.T("，", ", "))}
}

// totalFacts returns the sums that no single field shows: of several operations of one kind, and of tonnes at a price.
func totalFacts(v *core.Visit, operations []tx.Operation) (facts page.Facts) {
	all := addUp(v, operations)
	for _, t := range all {
		if t.count > 1 || t.Tonnes.Sign() != 0 && t.Money.Sign() != 0 {
			fact := TotalFact(v, t)
			fact.Label = v.T("合计", "Total")
			if len(all) > 1 {
				fact.Label = v.T("%v合计", "%v", t.label)
			}
			fact.Note = v.Show(t.note)
			facts = append(facts, fact)
		}
	}
	return facts
}

// othersWaysOut says who can take those ways out that the desk's role cannot.
func othersWaysOut(v *core.Visit, r *rule.Rule) (sentences []string) {
	for _, way := range r.WaysOut(max(v.Head.ProtocolVersion, r.Since)) {
		for _, operation := range way.By {
			if by := rule.Named[operation]; by.Roles != nil && !v.Is(by.Roles...) {
				var roles []string
				for _, role := range by.Roles {
					if by.RolesSince[role] <= v.Head.ProtocolVersion {
						roles = append(roles, v.Term(role))
					}
				}
				sentences = core.AppendNew(sentences, v.T("“%[2]v”须由%[1]v办理。", `Only the %v can use "%v".`,
					strings.Join(roles, v.T("或", " or the ")), text(by.Chinese, by.English)))
			}
		}
	}
	return sentences
}
