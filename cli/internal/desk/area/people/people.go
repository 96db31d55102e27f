package people

import (
	"slices"

	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/internal/warning"
	"carbonledger/tx"
)

// personScreen returns a screen about one of the own account's keys, which the address names.
func personScreen(path string, show func(*core.Visit, *tx.KeyRecord) *page.Page,
	submit func(*core.Visit, *tx.KeyRecord)) *core.Screen {
	find := func(v *core.Visit) *tx.KeyRecord {
		key, _ := tx.ParsePublicKey(v.Request.PathValue("key")) // an invalid one has no record
		return v.KeyRecord(key)
	}
	return &core.Screen{
		Path: "people/{key}" + path,
		Show: func(v *core.Visit) *page.Page {
			if k := find(v); k != nil {
				return show(v, k)
			}
			return v.NotFound()
		},
		Submit: func(v *core.Visit) {
			if k := find(v); k != nil {
				submit(v, k)
			}
		},
	}
}

func personLink(v *core.Visit, k *tx.KeyRecord, path string) string {
	return v.Link("people/" + k.Key.String() + path)
}

func expiresSoon(v *core.Visit, k *tx.KeyRecord) bool {
	return k.RevokedHeight == 0 && v.Head.Time <= k.ValidUntil &&
		warning.Expiry(v.Head.Time, warning.End{At: k.ValidUntil}) != nil
}

func keyStatus(v *core.Visit, k *tx.KeyRecord) page.Cell {
	switch {
	case k.RevokedHeight != 0:
		return page.Tag(v.T("已撤销", "Revoked"), page.Bad)
	case k.ValidUntil != 0 && k.ValidUntil < v.Head.Time:
		return page.Tag(v.T("已过期", "Expired"), page.Bad)
	case k.ValidFrom > v.Head.Time:
		return page.Tag(v.T("%v起有效", "Valid from %v", k.ValidFrom.Day()), page.Waiting)
	case expiresSoon(v, k):
		return page.Tag(v.T("%v到期", "Expires %v", k.ValidUntil.Day()), page.Waiting)
	case k.ValidUntil != 0:
		return page.Tag(v.T("有效期至%v", "Valid until %v", k.ValidUntil.Day()), page.Good)
	}
	return page.Tag(v.T("有效", "Valid"), page.Good)
}

// addKeyTasks adds tasks for a missing backup, a missing colleague, and keys that are about to expire.
func addKeyTasks(v *core.Visit, a *core.Agenda) {
	own := v.Profile()
	if own.NeedsBackup() {
		a.Todo = append(a.Todo, core.BackupTask(v))
	}
	if own.ID() != "" && len(v.Self.Keys) == 1 {
		a.Todo = append(a.Todo, v.Task(v.T("邀请同事", "Invite a colleague"), v.Link("people/invite"),
			v.T("目前只有您能代表本单位。同事可以复核业务，并在您遗失密钥时为您更换。",
				"Only you can act for this account. A colleague can approve your work, and replace your key if you lose it."), 0))
	}
	for _, k := range v.Self.Keys {
		if expiresSoon(v, &k) {
			a.Todo = append(a.Todo, v.Task(v.T("更换即将到期的密钥", "Replace a key before it expires"), personLink(v, &k, "/replace"),
				domain.KeyHolder(v, &k), k.ValidUntil.Day()))
		}
	}
}

func showPeople(v *core.Visit) *page.Page {
	p := &page.Page{Title: v.T("人员与密钥", "People and keys")}
	buttons := page.Buttons{
		{Text: v.T("邀请同事", "Invite a colleague"), Href: v.Link("people/invite"), Primary: true},
		{Text: v.T("设置签署规则", "Set who must sign"), Href: v.Link("people/policy")},
		{Text: v.T("我的密钥", "My key"), Href: v.Link("key")},
		{Text: v.T("报告密钥遗失", "Report a lost key"), Href: v.Link("people/loss")},
	}
	t := v.Table(text("人员", "People"), text("姓名|状态|权限|密钥校验码", "Name|Status|Rights|Check code of the key"))
	t.Empty = v.T("您的密钥无权查看本单位的数据。", "Your key may not read this account's data.")
	for _, revoked := range []bool{false, true} {
		for _, k := range v.Self.Keys {
			if revoked == (k.RevokedHeight != 0) {
				t.Row(page.Link{Text: domain.KeyHolder(v, &k), Href: personLink(v, &k, "")},
					keyStatus(v, &k), v.Label(tx.Right(k.Rights)), checkcode.OfKey(k.Key))
			}
		}
	}
	p.Add(buttons, v.Downloadable("people", t))
	domain.AddSigningRules(v, p)
	return p
}

func showPerson(v *core.Visit, k *tx.KeyRecord) *page.Page {
	p := &page.Page{Caption: v.T("人员与密钥", "People and keys"), Title: domain.KeyHolder(v, k)}
	p.Add(page.Facts{{Label: v.T("状态", "Status"), Value: keyStatus(v, k).Text},
		{Label: v.T("权限", "Rights"), Value: v.Label(tx.Right(k.Rights))}, core.KeyCodeFact(v, k.Key)})
	buttons := page.Buttons{{Text: v.T("更换密钥", "Replace the key"), Href: personLink(v, k, "/replace")}}
	if k.RevokedHeight != 0 {
		p.Add(buttons)
		return p
	}
	p.Add(append(buttons, page.Link{Text: v.T("撤销密钥", "Revoke the key"), Href: personLink(v, k, "/revoke")}))
	if v.MayAsk("SetKeyRights") {
		p.Add(&page.Form{Title: v.T("权限与限额", "Rights and limits"), Buttons: v.ContinueButton(),
			Fields: slices.Concat(rightFields(v, tx.Right(k.Rights), 0), limitFields(v, k.Limit))})
	} else {
		p.Add(page.Paragraph(v.T("本网络尚不支持变更权限。请撤销此密钥，再重新邀请此人。",
			"This network cannot change rights yet. Revoke the key, and invite the person again.")))
	}
	return p
}

func showLoss(v *core.Visit) *page.Page {
	keys := &page.Directory{Title: v.T("谁的密钥遗失了？", "Whose key is lost?")}
	for _, k := range v.Self.Keys {
		if k.RevokedHeight == 0 {
			keys.Links = append(keys.Links, page.Link{Text: domain.KeyHolder(v, &k), Href: personLink(v, &k, "/revoke")})
		}
	}
	return &page.Page{
		Title: v.T("报告密钥遗失", "Report a lost key"), Blocks: []page.Block{keys, recoveryAdvice(v)},
		Lead: v.T("忘记口令、电脑丢失或密钥可能被复制时，请撤销并更换密钥。",
			"Revoke and replace a key if its passphrase is forgotten, its computer is gone, or somebody may have copied it."),
	}
}

func recoveryAdvice(v *core.Visit) *page.Message {
	return &page.Message{Title: v.T("如果剩下能签名的人员不足", "If too few people can still sign"), Lines: []string{
		v.T("须由注册登记机构重置本单位的全部密钥。"+
			"每人在锁定页面选择“忘记口令或遗失密钥”，再将密钥申请文件和盖章的遗失报告送交该机构。",
			`The registry then replaces all your keys. Each person chooses "I forgot my passphrase, or lost my key" `+
				"on the lock screen, and sends the key request and the sealed report to the registry."),
		core.TheftAdvice(v),
	}}
}

func showRevoke(v *core.Visit, k *tx.KeyRecord) *page.Page {
	f := &page.Form{Buttons: v.ContinueButton(),
		Back: page.Link{Text: v.T("改为同时登记新密钥", "Add a new key in the same step instead"), Href: personLink(v, k, "/replace")}}
	if v.MayAsk("WithdrawAllOrders") {
		f.Fields = []page.Field{{Name: "orders", Control: page.Radios, Label: v.T("本单位未成交的申报", "Your account's open orders"),
			Options: []page.Option{
				{Value: "keep", Label: v.T("保留", "Keep them")},
				{Value: "withdraw",
					Label: v.T("全部撤单：密钥可能已被他人使用", "Withdraw them all: somebody else may have used the key")},
			}}}
	}
	p := &page.Page{Caption: domain.KeyHolder(v, k), Title: v.T("撤销密钥", "Revoke the key"),
		Lead: v.T("密钥立即永久失效，已登记的业务仍然有效。",
			"The key stops working at once and for good. What it has booked stays valid.")}
	if domain.IsOwnKey(v, k) {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("这是您正在使用的密钥。", "This is the key that you are using.")})
	}
	p.Add(f, recoveryAdvice(v))
	return p
}

func submitRevoke(v *core.Visit, k *tx.KeyRecord) {
	var messages []any
	if v.MayAsk("WithdrawAllOrders") && form.Get[string](v.In, "orders") == "withdraw" {
		messages = append(messages, &tx.WithdrawAllOrders{})
	}
	signing.ProposeWith(v, func(no *tx.Rejection) {
		if no.Reason == tx.TooFewPersons || no.Reason == tx.LastKey {
			v.In.Fail("", "本单位须保留%v名能签名的人员，因此此密钥只能更换，不能单独撤销。",
				"This account must keep %v people who can sign, so this key can only be replaced.", keySigners(v))
			if len(messages) > 0 {
				v.Report = append(v.Report, page.Buttons{v.ActionLink("WithdrawAllOrders")})
			}
		}
	}, append(messages, &tx.RevokeKey{Key: k.Key})...)
}
