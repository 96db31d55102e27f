package people

import (
	"cmp"
	"strings"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/parse"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// The forms for what a person may do alone: rights and limits.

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
func rightFields(v *core.Visit, ticked, implied tx.Right) (fields []page.Field) {
	if v.In.Values.Has("rights") { // the form comes back, and a browser does not send empty boxes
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
	if v.In.Values.Has("rights") { // a limit that was deleted stays so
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
	label := rule.Named["SetKeyLimit"].Fields[name]
	f := form.Field[N](v.Language, name, v.T(label.Chinese, label.English))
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
