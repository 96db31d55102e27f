package people

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/parse"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// rightUses explains each right, in the order of the form.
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

// rightFields returns a checkbox for each right that is not implied.
func rightFields(v *core.Visit, ticked, implied tx.Right) (fields []page.Field) {
	if v.In.Values.Has("rights") { // the form was submitted, and browsers omit unticked boxes
		ticked = readRights(v)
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

func readRights(v *core.Visit) (rights tx.Right) {
	for _, r := range rightUses {
		if v.In.Values.Get(r.right.String()) != "" {
			rights |= r.right
		}
	}
	return rights
}

func limitFields(v *core.Visit, l *tx.KeyLimit) []page.Field {
	if !v.MayAsk("SetKeyLimit") {
		return nil
	}
	if v.In.Values.Has("rights") { // the form was submitted, so do not restore a limit that was cleared
		l = nil
	}
	fields := []page.Field{
		limitField(v, "Tonnes", l.GetTonnes()), limitField(v, "Amount", l.GetAmount()),
		limitField(v, "DayTonnes", l.GetDayTonnes()), limitField(v, "DayAmount", l.GetDayAmount()),
	}
	fields[0].Hint = v.T("超出任一限额须由第二人签署。不填表示不限。",
		"Above any of these limits, a second person signs. An empty field means no limit.")
	return fields
}

func limitField[N tx.Tonnes | tx.Fen](v *core.Visit, name string, limit N) page.Field {
	f := form.Field[N](v.Language, name, core.FieldLabel[tx.SetKeyLimit](v, name))
	f.Optional = true
	if limit != 0 {
		f.Value = strings.TrimSpace(strings.TrimSuffix(v.Show(limit), f.Unit))
	}
	return f
}

func readLimit(v *core.Visit) tx.KeyLimit {
	return tx.KeyLimit{
		Tonnes: readLimitField[tx.Tonnes](v, "Tonnes"), Amount: readLimitField[tx.Fen](v, "Amount"),
		DayTonnes: readLimitField[tx.Tonnes](v, "DayTonnes"), DayAmount: readLimitField[tx.Fen](v, "DayAmount"),
	}
}

// readLimitField refuses 0, which a person means as "nothing" and the ledger reads as "no limit".
func readLimitField[N tx.Tonnes | tx.Fen](v *core.Visit, name string) N {
	limit := form.Optional[N](v.In, name)
	if limit <= 0 && parse.Trim(v.In.Values.Get(name)) != "" {
		v.In.Fail(name, "限额须大于0；不限请留空。", "A limit is more than 0. For no limit, leave the field empty.")
	}
	return limit
}

func setLimit(key tx.PublicKey, l tx.KeyLimit) *tx.SetKeyLimit {
	return &tx.SetKeyLimit{Key: key, Tonnes: l.Tonnes, Amount: l.Amount, DayTonnes: l.DayTonnes, DayAmount: l.DayAmount}
}

func submitAuthority(v *core.Visit, k *tx.KeyRecord) {
	var changes []any
	if rights := readRights(v); rights == 0 {
		v.In.Fail("", "请至少选择一项权限，或撤销密钥。", "Choose at least one right, or revoke the key.")
	} else if uint32(rights) != k.Rights {
		changes = append(changes, &tx.SetKeyRights{Key: k.Key, Rights: uint32(rights)})
	}
	if limit := readLimit(v); limit != *cmp.Or(k.Limit, &tx.KeyLimit{}) {
		changes = append(changes, setLimit(k.Key, limit))
	}
	proposeChanges(v, changes)
}

func proposeChanges(v *core.Visit, changes []any) {
	if len(changes) == 0 && !v.In.Failed() {
		v.In.Fail("", "所填内容与现状相同，无须签署。", "This is how it is already, so there is nothing to sign.")
	}
	signing.Propose(v, changes...)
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
func policiesOn(v *core.Visit, operation string) (all []tx.Policy, persons uint32) {
	persons = 1
	for _, p := range v.Self.Policies {
		if slices.Contains(rule.Covers(p.Operation, v.Self.Role, v.Head.ProtocolVersion), operation) {
			all, persons = append(all, p), max(persons, p.Persons)
		}
	}
	return all, persons
}

func showPolicy(v *core.Visit) *page.Page {
	topic := page.Field{Name: "topic", Control: page.Radios, Label: core.FieldLabel[tx.SetPolicy](v, "Operation")}
	var other page.Link
	// Before version 3, a policy covers only the operation that it names.
	if v.Is(domain.Holders...) && v.Head.ProtocolVersion >= 3 && !v.In.Values.Has("all") {
		other = page.Link{Text: v.T("为其他业务设置", "Set it for another action"), Href: v.Link("people/policy", "all", 1)}
		for _, t := range policyTopics {
			if _, persons := policiesOn(v, t.operation); v.MayAsk(t.operation) {
				if t.operation == "AddKey" {
					persons = uint32(keySigners(v))
				}
				topic.Options = append(topic.Options, page.Option{Value: t.operation,
					Label: v.T("%v（现为%v人）", "%v (now %v)", t.name, persons)})
			}
		}
	} else {
		topic.Control = page.Select
		topic.Options = v.Choose(operationChoices(v)...)
	}
	persons := form.Field[uint32](v.Language, "persons", core.FieldLabel[tx.SetPolicy](v, "Persons"))
	persons.Hint = v.T("此后变更密钥也须这么多人签署。"+
		"建议多备一名人员，否则一人遗失密钥就须由注册登记机构重置。",
		"Changes to keys then need as many. Have one person more than that, or one lost key means a recovery by the registry.")
	return &page.Page{Title: v.T("设置签署规则", "Set who must sign"), Blocks: []page.Block{&page.Form{
		Fields: []page.Field{topic, persons}, Buttons: v.ContinueButton(), Back: other,
	}}}
}

func submitPolicy(v *core.Visit) {
	operation, persons := form.Get[string](v.In, "topic"), form.Get[uint32](v.In, "persons")
	policies, now := policiesOn(v, operation)
	var changes []any
	if persons > now {
		changes = append(changes, &tx.SetPolicy{Operation: operation, Persons: persons})
	}
	for _, p := range policies {
		if p.Persons > persons { // the strictest one holds, so each must be relaxed
			changes = append(changes, &tx.SetPolicy{Operation: p.Operation, Persons: persons})
		}
	}
	proposeChanges(v, changes)
}

// keySigners returns how many people must sign a change to the own keys. The ministry may require more.
func keySigners(v *core.Visit) int {
	n := 1
	if v.Self.Role.Institution() && domain.Parameters(v)["one.person"] != "on" {
		n = 2
	}
	for _, policy := range v.Self.Policies {
		n = max(n, int(policy.Persons))
	}
	return n
}
