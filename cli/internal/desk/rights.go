package desk

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/parse"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The forms for what a person may do alone: rights, limits and policies.

var rightUses = []struct {
	right tx.Right
	use   page.Text
}{
	{tx.RightPrepare, text("发起业务，管理人员和密钥", "starts actions, and manages people and keys")},
	{tx.RightApprove, text("作为第二人签署同事的业务", "signs a colleague's action as the second person")},
	{tx.RightTrade, text("申报买卖和撤单", "places and withdraws orders")},
	{tx.RightTreasury, text("办理资金业务", "records movements of money")},
	{tx.RightView, text("读取本单位的数据，使用工作台必备", "reads the account's data, which the desk needs")},
}

// rightFields has a box for each right that is not implied.
func (v *visit) rightFields(ticked, implied tx.Right) (fields []page.Field) {
	if v.in.Values.Has("rights") { // the form comes back, and a browser does not send empty boxes
		ticked = v.readRights()
	}
	for _, r := range rightUses {
		f := page.Field{Name: r.right.String(), Control: page.Checkbox, Label: v.T("%v权限：%v", "%v: %v", v.Label(r.right), r.use)}
		if ticked&r.right != 0 {
			f.Value = "yes"
		}
		if implied&r.right == 0 {
			fields = append(fields, f)
		}
	}
	return append(fields, page.Field{Name: "rights", Control: page.Hidden, Value: "entered"})
}

func (v *visit) readRights() (rights tx.Right) {
	for _, r := range rightUses {
		if v.in.Values.Get(r.right.String()) != "" {
			rights |= r.right
		}
	}
	return rights
}

func (v *visit) limitFields(l *tx.KeyLimit) []page.Field {
	if !v.mayAsk("SetKeyLimit") {
		return nil
	}
	if v.in.Values.Has("rights") { // a limit that was deleted stays so
		l = nil
	}
	fields := []page.Field{
		limitField(v, "Tonnes", l.GetTonnes()), limitField(v, "Amount", l.GetAmount()),
		limitField(v, "DayTonnes", l.GetDayTonnes()), limitField(v, "DayAmount", l.GetDayAmount()),
	}
	fields[0].Hint = v.T("超出任一限额须由第二人签署。不填表示不限。", "Above any of these limits, a second person signs. An empty field means no limit.")
	return fields
}

func limitField[N tx.Tonnes | tx.Fen](v *visit, name string, limit N) page.Field {
	label := rule.Named["SetKeyLimit"].Fields[name]
	f := form.Field[N](v.Language, name, v.T(label.Chinese, label.English))
	if f.Optional = true; limit != 0 {
		f.Value = strings.TrimSpace(strings.TrimSuffix(v.Show(limit), f.Unit))
	}
	return f
}

func (v *visit) readLimit() tx.KeyLimit {
	return tx.KeyLimit{
		Tonnes: readLimitField[tx.Tonnes](v, "Tonnes"), Amount: readLimitField[tx.Fen](v, "Amount"),
		DayTonnes: readLimitField[tx.Tonnes](v, "DayTonnes"), DayAmount: readLimitField[tx.Fen](v, "DayAmount"),
	}
}

// readLimitField refuses 0, which a person means as "nothing" and the ledger reads as "no limit".
func readLimitField[N tx.Tonnes | tx.Fen](v *visit, name string) N {
	limit := form.Optional[N](v.in, name)
	if limit <= 0 && parse.Trim(v.in.Values.Get(name)) != "" {
		v.in.Fail(name, "限额须大于0；不限请留空。", "A limit is more than 0. For no limit, leave the field empty.")
	}
	return limit
}

func setLimit(key tx.PublicKey, l tx.KeyLimit) *tx.SetKeyLimit {
	return &tx.SetKeyLimit{Key: key, Tonnes: l.Tonnes, Amount: l.Amount, DayTonnes: l.DayTonnes, DayAmount: l.DayAmount}
}

func submitAuthority(v *visit, k *tx.KeyRecord) {
	var changes []any
	if rights := v.readRights(); rights == 0 {
		v.in.Fail("", "请至少选择一项权限，或撤销密钥。", "Choose at least one right, or revoke the key.")
	} else if uint32(rights) != k.Rights {
		changes = append(changes, &tx.SetKeyRights{Key: k.Key, Rights: uint32(rights)})
	}
	if limit := v.readLimit(); limit != *cmp.Or(k.Limit, &tx.KeyLimit{}) {
		changes = append(changes, setLimit(k.Key, limit))
	}
	v.proposeChanges(changes)
}

func (v *visit) proposeChanges(changes []any) {
	if len(changes) == 0 && !v.in.Failed() {
		v.in.Fail("", "所填内容与现状相同，无须签署。", "This is how it is already, so there is nothing to sign.")
	}
	v.propose(changes...)
}

// policyTopics name one operation for each effect that a company may want to guard.
var policyTopics = []struct {
	operation string
	name      page.Text
}{
	{"PlaceOrder", text("交易", "Trading")},
	{"Surrender", text("清缴", "Surrender")},
	{"CancelCCER", text("注销", "Cancellation and retirement")},
	{"Pledge", text("质押", "Pledges")},
	{"AddKey", text("人员、密钥和签署规则的变更", "Changes to people, keys and these rules")},
}

// policiesOn returns the own policies that cover an operation, and the most persons that they require.
func (v *visit) policiesOn(operation string) (all []tx.Policy, persons uint32) {
	persons = 1
	for _, p := range v.self.Policies {
		if slices.Contains(rule.Covers(p.Operation, v.self.Role, v.head.ProtocolVersion), operation) {
			all, persons = append(all, p), max(persons, p.Persons)
		}
	}
	return all, persons
}

func showPolicy(v *visit) *page.Page {
	if v.head.ProtocolVersion < 3 { // a policy covers only the operation that it names
		v.redirect(v.action("SetPolicy"))
		return nil
	}
	topic := page.Field{Name: "topic", Control: page.Radios, Label: v.T("业务", "Kind of action")}
	for _, t := range policyTopics {
		if _, persons := v.policiesOn(t.operation); v.mayAsk(t.operation) {
			topic.Options = append(topic.Options, page.Option{Value: t.operation, Label: v.T("%v（现为%v人）", "%v (now %v)", t.name, persons)})
		}
	}
	persons := form.Field[uint32](v.Language, "persons", v.T("签署人数", "People who sign"))
	persons.Hint = v.T("此后变更密钥也须这么多人签署。建议多备一名人员，否则一人遗失密钥就须由注册登记机构重置。",
		"Changes to keys then need as many. Have one person more than that, or one lost key means a recovery by the registry.")
	return &page.Page{Title: v.T("设置签署规则", "Set who must sign"), Blocks: []page.Block{&page.Form{
		Fields: []page.Field{topic, persons}, Buttons: v.continueButton(),
		Back: page.Link{Text: v.T("为其他业务设置", "Set it for another action"), Href: v.action("SetPolicy")},
	}}}
}

func submitPolicy(v *visit) {
	operation, persons := form.Get[string](v.in, "topic"), form.Get[uint32](v.in, "persons")
	policies, now := v.policiesOn(operation)
	var changes []any
	if persons > now {
		changes = append(changes, &tx.SetPolicy{Operation: operation, Persons: persons})
	}
	for _, p := range policies {
		if p.Persons > persons { // the strictest one holds, so each must be relaxed
			changes = append(changes, &tx.SetPolicy{Operation: p.Operation, Persons: persons})
		}
	}
	v.proposeChanges(changes)
}

// lostRights warns if a draft takes a right from its last holder, because nobody can grant a right that they lack.
func (v *visit) lostRights(d *draft.Draft) []page.Block {
	if d.Parts[0].Body.Party != v.self.Id {
		return nil
	}
	var lost uint32
	rights := map[string]uint32{}
	for _, k := range v.self.Keys {
		if k.RevokedHeight == 0 && (k.ValidUntil == 0 || k.ValidUntil >= v.head.Time) {
			rights[k.Key.String()], lost = k.Rights, lost|k.Rights
		}
	}
	for _, op := range effective(d) {
		switch o := op.Operation.(type) {
		case *tx.Operation_AddKey:
			rights[o.AddKey.Key.Key.String()] = cmp.Or(o.AddKey.Key.Rights, uint32(tx.AllRights))
		case *tx.Operation_SetKeyRights:
			rights[o.SetKeyRights.Key.String()] = o.SetKeyRights.Rights
		case *tx.Operation_RevokeKey:
			delete(rights, o.RevokeKey.Key.String())
		}
	}
	for _, kept := range rights {
		lost &^= kept
	}
	if lost == 0 {
		return nil
	}
	return []page.Block{&page.Message{Tone: page.Bad,
		Title: v.T("此后本单位将无人具有以下权限：%v", "After this, nobody has these rights: %v", v.Label(tx.Right(lost))),
		Lines: []string{v.T("只有经注册登记机构会签才能恢复。如仍需要，请先授予一名同事。",
			"Only the registry's signature can restore them. If you still need them, give them to a colleague first.")}}}
}
