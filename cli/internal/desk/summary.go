package desk

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/recourse"
	"carbonledger/cli/sentence"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// summary says in words and totals what a signature under a draft is good for. It is made from the bytes that are
// signed; only the accounts' names are a node's word.
func (v *visit) summary(d *draft.Draft) []page.Block {
	from, party := originOf(d), d.Parts[0].Body.Party
	operations := d.Operations()
	if len(from.prepared) > 0 {
		operations = withPrepared(operations, from.prepared)
	}
	blocks := []page.Block{v.totals(d, operations), v.sentences(party, operations, from.details != nil)}
	blocks = append(blocks, v.draftFiles(d)...)
	if from.details != nil {
		blocks = append(blocks, from.details(v)...)
	}
	return append(blocks, v.waysOut(d))
}

// waysOut says what can be done if a draft, or what it approves, is wrong.
func (v *visit) waysOut(d *draft.Draft) *page.Table {
	operations := d.Operations()
	if slices.ContainsFunc(operations, func(op tx.Operation) bool { return op.GetApprove() != nil }) {
		operations = withPrepared(operations, originOf(d).prepared)
	}
	t := v.table(text(recourse.Title.Chinese, recourse.Title.English), text("业务|补救方式", "Action|Way out"))
	for _, r := range recourse.Kinds(operations) {
		way := recourse.Of(r, v.head.ProtocolVersion, recourse.ByTitle)
		t.Row(v.ruleName(r), v.T(way.Chinese, way.English))
	}
	return t
}

// withPrepared adds, after each approval or withdrawal, the operations that it is about.
func withPrepared(operations []tx.Operation, prepared map[tx.ID]*tx.Prepared) (all []tx.Operation) {
	for _, op := range operations {
		all = append(all, op)
		if id, ok := preparedID(&op); ok && prepared[id] != nil {
			all = append(all, prepared[id].Operations...)
		}
	}
	return all
}

func preparedID(op *tx.Operation) (tx.ID, bool) {
	id := slices.Concat(op.GetApprove().GetPrepared(), op.GetWithdrawPrepared().GetPrepared())
	if len(id) != len(tx.ID{}) {
		return tx.ID{}, false
	}
	return tx.ID(id), true
}

func (v *visit) operationName(op *tx.Operation) string { return v.ruleName(rule.For(op)) }

func (v *visit) ruleName(r *rule.Rule) string { return v.T(r.Chinese, capitalize(r.English)) }

// title names a list of operations by its last one, which the others lead up to.
func (v *visit) title(operations []tx.Operation) string {
	return v.operationName(&operations[len(operations)-1])
}

// describe returns an operation's sentence, and its lines of detail.
func (v *visit) describe(wording sentence.Wording, op *tx.Operation, party string) (string, []string) {
	lines := wording.Describe(op, party)
	if v.Language == page.Chinese {
		// Keys, hashes and filed values follow only the English sentence.
		if chinese := sentence.Chinese.Describe(op, party); len(chinese) > 1 || op.GetDecideApplication() != nil {
			lines = chinese
		} else {
			lines[0] = chinese[0]
		}
	}
	if v.Language == page.English && !strings.HasPrefix(lines[0], party) { // an ID keeps its case
		lines[0] = capitalize(lines[0])
	}
	return lines[0], lines[1:]
}

// sentences has one row for each operation. With fold, the lines of detail are closed at first, because the page shows
// them in a better form.
func (v *visit) sentences(party string, operations []tx.Operation, fold bool) *page.Table {
	t := v.table(text("签署内容", "What is signed"), text("事项|涉及单位", "Item|Accounts named"))
	wording, named := sentence.Words, false
	if len(operations) > 3 {
		wording = sentence.Figures
	}
	for i := range operations {
		says, details := v.describe(wording, &operations[i], party)
		if len(operations) > 1 {
			says = fmt.Sprintf("%d. %s", i+1, says)
		}
		var names []string
		for _, id := range form.Accounts(operations[i : i+1]) {
			names, named = append(names, v.name(id)), true
		}
		item := page.Cell{Text: says, Note: strings.Join(details, "\n")}
		if fold && len(details) > 0 {
			item.Fold = v.T("明细", "Details")
		}
		t.Row(item, strings.Join(names, v.T("、", ", ")))
	}
	if !named {
		t.Columns = t.Columns[:1]
		for i := range t.Rows {
			t.Rows[i] = t.Rows[i][:1]
		}
	}
	return t
}

// total sums operations of one kind.
type total struct {
	label         string
	count         int
	tonnes, money big.Int
}

func (t *total) add(op *tx.Operation) {
	t.count++
	trade := func(tonnes tx.Tonnes, price tx.Fen) {
		t.tonnes.Add(&t.tonnes, big.NewInt(int64(tonnes)))
		t.money.Add(&t.money, new(big.Int).Mul(big.NewInt(int64(tonnes)), big.NewInt(int64(price))))
	}
	for _, p := range op.GetTakeOrders().GetPicks() {
		trade(p.Tonnes, p.Price)
	}
	message := form.Message(op).Addr().Interface()
	if m, ok := message.(interface{ GetTonnes() tx.Tonnes }); ok {
		var price tx.Fen
		if priced, ok := message.(interface{ GetPrice() tx.Fen }); ok {
			price = priced.GetPrice()
		}
		trade(m.GetTonnes(), price)
	}
	if m, ok := message.(interface{ GetAmount() tx.Fen }); ok {
		t.money.Add(&t.money, big.NewInt(int64(m.GetAmount())))
	}
}

// sums returns one fact for each kind of operation, because a move and a surrender of the same tonnes do not add up.
func (v *visit) sums(operations []tx.Operation) (facts page.Facts) {
	var totals []*total
	for i := range operations {
		op := &operations[i]
		label := v.operationName(op)
		if d := op.GetDecideApplication(); d != nil && d.Approved {
			label = v.T("批准申请", "Applications approved")
		} else if d != nil {
			label = v.T("退回申请", "Applications refused")
		} else if _, wraps := preparedID(op); wraps {
			continue
		}
		at := slices.IndexFunc(totals, func(t *total) bool { return t.label == label })
		if at < 0 {
			at, totals = len(totals), append(totals, &total{label: label})
		}
		totals[at].add(op)
	}
	for _, t := range totals {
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
		facts = append(facts, page.Fact{Label: t.label, Value: strings.Join(parts, v.T("，", ", "))})
	}
	return facts
}

// count words a number of things, which in English has a singular.
func (v *visit) count(n int, zh, one, many string) string {
	if n == 1 && v.Language == page.English {
		return one
	}
	return v.T(zh, many, n)
}

func (v *visit) totals(d *draft.Draft, operations []tx.Operation) page.Facts {
	body := &d.Parts[0].Body
	facts := append(v.sums(operations),
		page.Fact{Label: v.T("办理单位", "On behalf of"), Value: v.T("%v（%v）", "%v (%v)", v.name(body.Party), body.Party)})
	signers := d.Signers()
	for _, p := range originOf(d).prepared {
		signers = slices.Concat(p.Signers, signers)
	}
	if len(signers) > 1 || len(signers) == 1 && d.State != draft.Answered {
		facts = append(facts, page.Fact{Label: v.T("已签名", "Signed by"), Value: v.persons(signers)})
	}
	if body.Expiry != 0 {
		facts = append(facts, page.Fact{Label: v.T("有效期至", "Expires"), Value: v.Show(body.Expiry)})
	}
	return facts
}

func (v *visit) persons(keys []tx.PublicKey) string {
	names := make([]string, len(keys))
	for i, key := range keys {
		names[i] = v.person(key)
	}
	return strings.Join(names, v.T("、", ", "))
}
