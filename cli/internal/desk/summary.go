package desk

import (
	"encoding/hex"
	"math/big"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/recourse"
	"carbonledger/cli/internal/term"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// summary shows everything that a signature under a draft is good for, and then its effects. It is made from the bytes
// that are signed; only names and labels are a node's word.
func (v *visit) summary(d *draft.Draft, effects ...page.Block) []page.Block {
	from, known := originOf(d), v.newLookup(d)
	operations, reader := described(d), known.reader()
	if from.uploads != nil {
		reader.FileNames = from.uploads.names
	}
	reader.FoldLists = from.details != nil && v.catalog.Of(&operations[0]).FoldLists
	blocks, technical := reader.Blocks(operations)
	blocks = slices.Concat([]page.Block{append(v.envelope(d, known), v.totals(operations)...)}, blocks,
		known.referents(operations), v.blocksOf(d, v.catalog.Details...), effects, v.blocksOf(d, from.note), v.draftFiles(d))
	if from.details != nil {
		blocks = append(blocks, from.details(v)...)
	}
	blocks = append(blocks, v.requestProgress(d)...)
	return append(blocks, &page.Fold{Label: v.T("技术信息：哈希、公钥和编号", "Technical details: hashes, keys and references"),
		Blocks: []page.Block{append(technical, v.identifiers(d)...)}})
}

// blocksOf joins what some hooks show of a draft.
func (v *visit) blocksOf(d *draft.Draft, hooks ...DraftBlocks) (blocks []page.Block) {
	for _, show := range hooks {
		if show != nil {
			blocks = append(blocks, show(v, d)...)
		}
	}
	return blocks
}

// described returns a draft's operations together with those that it approves or withdraws.
func described(d *draft.Draft) (all []tx.Operation) {
	for _, op := range d.Operations() {
		all = append(all, op)
		if id, ok := preparedID(&op); ok {
			all = append(all, originOf(d).prepared[id].GetOperations()...)
		}
	}
	return all
}

// envelope says for whom a draft is, and how long it holds.
func (v *visit) envelope(d *draft.Draft, known *lookup) page.Facts {
	facts := page.Facts{{Label: v.T("办理单位", "On behalf of"), Value: known.Account(known.party)}}
	for _, part := range d.Parts {
		if part.Body.Expiry != 0 {
			facts = appendNew(facts, page.Fact{Label: v.T("签名有效期至", "Expires"), Value: v.Show(part.Body.Expiry)})
		}
	}
	return facts
}

// allSigners are those of a draft and of what it approves.
func allSigners(d *draft.Draft) (keys []tx.PublicKey) {
	for _, op := range d.Operations() {
		if id, ok := preparedID(&op); ok {
			keys = append(keys, originOf(d).prepared[id].GetSigners()...)
		}
	}
	return append(keys, d.Signers()...)
}

// identifiers are the remaining fields of a draft's transactions.
func (v *visit) identifiers(d *draft.Draft) (facts page.Facts) {
	add := func(zh, en, value string) { facts = appendNew(facts, page.Fact{Label: v.T(zh, en), Value: value}) }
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

// totals has the sums that no single field shows: of several operations of one kind, and of tonnes at a price.
func (v *visit) totals(operations []tx.Operation) (facts page.Facts) {
	all := v.addUp(operations)
	for _, t := range all {
		if t.count > 1 || t.tonnes.Sign() != 0 && t.money.Sign() != 0 {
			fact := v.totalFact(t)
			if fact.Label = v.T("合计", "Total"); len(all) > 1 {
				fact.Label = v.T("%v合计", "%v", t.label)
			}
			fact.Note = v.Show(t.note)
			facts = append(facts, fact)
		}
	}
	return facts
}

// wayOut says whether a draft, or what it approves, can be undone.
func (v *visit) wayOut(d *draft.Draft) *page.Message {
	m := &page.Message{Title: recourse.Title.In(v.Language)}
	operations := v.catalog.Principal(effective(d))
	kinds, final := recourse.Kinds(operations), 0
	for _, r := range kinds {
		way, ways := recourse.Alone(r, v.head.ProtocolVersion), r.WaysOut(max(v.head.ProtocolVersion, r.Since))
		line := way.In(v.Language)
		instead, finals := v.ownWayOut(r, operations)
		if instead.EN != "" {
			line = v.Show(instead)
		} else if len(ways[0].By) == 0 || finals > 0 {
			if final++; len(kinds) == 1 && ways[0].English == "" || finals == len(operations) {
				continue
			} else if len(kinds) == 1 && len(ways[0].By) == 0 { // the title has the rest
				line = v.T("%v。", "%v.", text(ways[0].Chinese, term.Capitalize(ways[0].English)))
			}
		}
		if len(kinds) > 1 {
			line = v.T("%v：%v", "%v: %v", v.ruleName(r), line)
		}
		m.Lines = append(m.Lines, v.T(term.FromLedger(line, "").ZH, line))
	}
	if final == len(kinds) {
		m.Tone, m.Title = page.Waiting, v.T("此业务办理后不可撤销。", "This cannot be undone.")
	} else if final > 0 {
		m.Tone, m.Title = page.Waiting, v.T("其中部分业务办理后不可撤销。", "Part of this cannot be undone.")
	}
	return m
}

// ownWayOut applies Action.WayOut to the operations of one kind. It returns the text that replaces the rule's for all
// of them, if there is one, and how many are final.
func (v *visit) ownWayOut(r *rule.Rule, operations []tx.Operation) (instead page.Text, finals int) {
	var texts []page.Text
	for _, op := range operations {
		if wayOut := v.catalog.Of(&op).WayOut; wayOut != nil && op.Name() == r.Operation {
			way, final := wayOut(&op)
			texts = appendNew(texts, way)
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

func preparedID(op *tx.Operation) (tx.ID, bool) {
	id := slices.Concat(op.GetApprove().GetPrepared(), op.GetWithdrawPrepared().GetPrepared())
	if len(id) != len(tx.ID{}) {
		return tx.ID{}, false
	}
	return tx.ID(id), true
}

func (v *visit) operationName(op *tx.Operation) string {
	if op.Operation == nil {
		return term.Capitalize(v.catalog.Verb(v.Language, op))
	}
	return v.ruleName(rule.For(op))
}

func (v *visit) ruleName(r *rule.Rule) string { return v.Label(term.FromLedger(r.Chinese, r.English)) }

// title names a list of operations by its last one, which the others lead up to.
func (v *visit) title(operations []tx.Operation) string {
	return v.operationName(&operations[len(operations)-1])
}

// total sums operations of one kind.
type total struct {
	label         string
	count         int
	tonnes, money big.Int
	note          page.Text
}

func (t *total) add(v *visit, op *tx.Operation) {
	t.count++
	if v.catalog.Of(op).NoSum {
		return
	}
	trade := func(tonnes tx.Tonnes, price tx.Fen) {
		t.tonnes.Add(&t.tonnes, big.NewInt(int64(tonnes)))
		t.money.Add(&t.money, new(big.Int).Mul(big.NewInt(int64(tonnes)), big.NewInt(int64(price))))
	}
	for _, p := range signed.Get[[]tx.Pick](form.Message(op), "Picks") {
		trade(p.Tonnes, p.Price)
	}
	m := form.Message(op)
	trade(signed.Get[tx.Tonnes](m, "Tonnes"), signed.Get[tx.Fen](m, "Price"))
	t.money.Add(&t.money, big.NewInt(int64(signed.Get[tx.Fen](m, "Amount"))))
}

// sums returns one fact for each kind of operation, because a move and a surrender of the same tonnes do not add up.
func (v *visit) sums(operations []tx.Operation) (facts page.Facts) {
	for _, t := range v.addUp(operations) {
		facts = append(facts, v.totalFact(t))
	}
	return facts
}

func (v *visit) addUp(operations []tx.Operation) (totals []*total) {
	for i := range operations {
		op := &operations[i]
		a, label := v.catalog.Of(op), v.operationName(op)
		if a.SumLabel != nil {
			label = v.Show(a.SumLabel(op))
		} else if _, wraps := preparedID(op); wraps {
			continue
		}
		at := slices.IndexFunc(totals, func(t *total) bool { return t.label == label })
		if at < 0 {
			at, totals = len(totals), append(totals, &total{label: label, note: a.SumNote})
		}
		totals[at].add(v, op)
	}
	return totals
}

func (v *visit) totalFact(t *total) page.Fact {
	var parts []string
	if t.count > 1 || t.tonnes.Sign() == 0 && t.money.Sign() == 0 {
		parts = append(parts, v.count(t.count, "%v项", "1 item", "%v items"))
	}
	if t.tonnes.Sign() != 0 {
		parts = append(parts, v.Show(tx.Tonnes(t.tonnes.Int64())))
	}
	if t.money.Sign() != 0 {
		parts = append(parts, v.T("共%v", "%v in total", tx.Fen(t.money.Int64())))
	}
	if !t.tonnes.IsInt64() || !t.money.IsInt64() {
		parts = []string{v.T("合计超出上限，请勿签名", "the total is out of range: do not sign")}
	}
	return page.Fact{Label: t.label, Value: strings.Join(parts, v.T("，", ", "))}
}

// count words a number of things, which in English has a singular.
func (v *visit) count(n int, zh, one, many string) string {
	if n == 1 && v.Language == page.English {
		return one
	}
	return v.T(zh, many, n)
}
