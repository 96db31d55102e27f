package desk

import (
	"slices"

	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/warning"
	"carbonledger/tx"
)

// personScreen is a screen about the key of the own account that its address names.
func personScreen(path string, show func(*visit, *tx.KeyRecord) *page.Page, submit func(*visit, *tx.KeyRecord)) *screen {
	find := func(v *visit) *tx.KeyRecord {
		key, _ := tx.ParsePublicKey(v.r.PathValue("key")) // an invalid one has no record
		return v.keyRecord(key)
	}
	return &screen{
		path: "people/{key}" + path,
		show: func(v *visit) *page.Page {
			if k := find(v); k != nil {
				return show(v, k)
			}
			return v.notFound()
		},
		submit: func(v *visit) {
			if k := find(v); k != nil {
				submit(v, k)
			}
		},
	}
}

func (v *visit) personLink(k *tx.KeyRecord, path string) string {
	return v.link("people/" + k.Key.String() + path)
}

func (v *visit) isMine(k *tx.KeyRecord) bool {
	return k.Key.Equal(new(v.ownKey()))
}

// holderOf names a key's holder, and marks the desk's own.
func (v *visit) holderOf(k *tx.KeyRecord) string {
	name := k.Person
	if name == k.Key.String() {
		name = v.unnamedKey(k.Key)
	}
	if v.isMine(k) {
		name += v.T("（本人）", " (you)")
	}
	return name
}

func (v *visit) expiresSoon(k *tx.KeyRecord) bool {
	return k.RevokedHeight == 0 && v.head.Time <= k.ValidUntil && warning.Expiry(v.head.Time, warning.End{At: k.ValidUntil}) != nil
}

func (v *visit) keyStatus(k *tx.KeyRecord) page.Cell {
	switch {
	case k.RevokedHeight != 0:
		return page.Tag(v.T("已撤销", "Revoked"), page.Bad)
	case k.ValidUntil != 0 && k.ValidUntil < v.head.Time:
		return page.Tag(v.T("已过期", "Expired"), page.Bad)
	case k.ValidFrom > v.head.Time:
		return page.Tag(v.T("%v起有效", "Valid from %v", k.ValidFrom.Day()), page.Waiting)
	case v.expiresSoon(k):
		return page.Tag(v.T("%v到期", "Expires %v", k.ValidUntil.Day()), page.Waiting)
	case k.ValidUntil != 0:
		return page.Tag(v.T("有效期至%v", "Valid until %v", k.ValidUntil.Day()), page.Good)
	}
	return page.Tag(v.T("有效", "Valid"), page.Good)
}

// addKeyCare reminds of a missing backup, and of keys that are about to expire.
func (v *visit) addKeyCare(a *agenda) {
	own := v.profile()
	if own.NeedsBackup() {
		a.todo = append(a.todo, v.backupTask())
	}
	if own.ID() != "" && len(v.self.Keys) == 1 {
		a.todo = append(a.todo, v.task(v.T("邀请同事", "Invite a colleague"), v.link("people/invite"),
			v.T("目前只有您能代表本单位。同事可以复核业务，并在您遗失密钥时为您更换。",
				"Only you can act for this account. A colleague can approve your work, and replace your key if you lose it."), 0))
	}
	for _, k := range v.self.Keys {
		if v.expiresSoon(&k) {
			a.todo = append(a.todo, v.task(v.T("更换即将到期的密钥", "Replace a key before it expires"), v.personLink(&k, "/replace"),
				v.holderOf(&k), k.ValidUntil.Day()))
		}
	}
}

func showPeople(v *visit) *page.Page {
	p := &page.Page{Title: v.T("人员与密钥", "People and keys")}
	buttons := page.Buttons{
		{Text: v.T("邀请同事", "Invite a colleague"), Href: v.link("people/invite"), Primary: true},
		{Text: v.T("设置签署规则", "Set who must sign"), Href: v.link("people/policy")},
		{Text: v.T("我的密钥", "My key"), Href: v.link("key")},
		{Text: v.T("报告密钥遗失", "Report a lost key"), Href: v.link("people/loss")},
	}
	t := v.table(text("人员", "People"), text("姓名|状态|权限|密钥校验码", "Name|Status|Rights|Check code of the key"))
	t.Empty = v.T("您的密钥无权查看本单位的数据。", "Your key may not read this account's data.")
	for _, revoked := range []bool{false, true} {
		for _, k := range v.self.Keys {
			if revoked == (k.RevokedHeight != 0) {
				t.Row(page.Link{Text: v.holderOf(&k), Href: v.personLink(&k, "")}, v.keyStatus(&k), v.Label(tx.Right(k.Rights)), checkcode.OfKey(k.Key))
			}
		}
	}
	p.Add(buttons, v.downloadable("people", t))
	v.addAuthority(p)
	return p
}

func showPerson(v *visit, k *tx.KeyRecord) *page.Page {
	p := &page.Page{Caption: v.T("人员与密钥", "People and keys"), Title: v.holderOf(k)}
	p.Add(page.Facts{
		{Label: v.T("状态", "Status"), Value: v.keyStatus(k).Text}, {Label: v.T("权限", "Rights"), Value: v.Label(tx.Right(k.Rights))},
		v.keyCodeFact(k.Key),
	})
	buttons := page.Buttons{{Text: v.T("更换密钥", "Replace the key"), Href: v.personLink(k, "/replace")}}
	if k.RevokedHeight != 0 {
		p.Add(buttons)
		return p
	}
	p.Add(append(buttons, page.Link{Text: v.T("撤销密钥", "Revoke the key"), Href: v.personLink(k, "/revoke")}))
	if v.mayAsk("SetKeyRights") {
		p.Add(&page.Form{Title: v.T("权限与限额", "Rights and limits"), Buttons: v.continueButton(),
			Fields: slices.Concat(v.rightFields(tx.Right(k.Rights), 0), v.limitFields(k.Limit))})
	} else {
		p.Add(page.Paragraph(v.T("本网络尚不支持变更权限。请撤销此密钥，再重新邀请此人。",
			"This network cannot change rights yet. Revoke the key, and invite the person again.")))
	}
	return p
}

func showLoss(v *visit) *page.Page {
	keys := &page.Directory{Title: v.T("谁的密钥遗失了？", "Whose key is lost?")}
	for _, k := range v.self.Keys {
		if k.RevokedHeight == 0 {
			keys.Links = append(keys.Links, page.Link{Text: v.holderOf(&k), Href: v.personLink(&k, "/revoke")})
		}
	}
	return &page.Page{
		Title: v.T("报告密钥遗失", "Report a lost key"), Blocks: []page.Block{keys, v.recoveryAdvice()},
		Lead: v.T("忘记口令、电脑丢失或密钥可能被复制时，请撤销并更换密钥。",
			"Revoke and replace a key if its passphrase is forgotten, its computer is gone, or somebody may have copied it."),
	}
}

func (v *visit) recoveryAdvice() *page.Message {
	return &page.Message{Title: v.T("如果剩下能签名的人员不足", "If too few people can still sign"), Lines: []string{
		v.T("须由注册登记机构重置本单位的全部密钥。每人在锁定页面选择“忘记口令或遗失密钥”，再将密钥申请文件和盖章的遗失报告送交该机构。",
			`The registry then replaces all your keys. Each person chooses "I forgot my passphrase, or lost my key" on the lock screen, `+
				"and sends the key request and the sealed report to the registry."),
		v.theftAdvice(),
	}}
}

func showRevoke(v *visit, k *tx.KeyRecord) *page.Page {
	f := &page.Form{Buttons: v.continueButton(),
		Back: page.Link{Text: v.T("改为同时登记新密钥", "Add a new key in the same step instead"), Href: v.personLink(k, "/replace")}}
	if v.mayAsk("WithdrawAllOrders") {
		f.Fields = []page.Field{{Name: "orders", Control: page.Radios, Label: v.T("本单位未成交的申报", "Your account's open orders"),
			Options: []page.Option{
				{Value: "keep", Label: v.T("保留", "Keep them")},
				{Value: "withdraw",
					Label: v.T("全部撤单：密钥可能已被他人使用", "Withdraw them all: somebody else may have used the key")},
			}}}
	}
	p := &page.Page{Caption: v.holderOf(k), Title: v.T("撤销密钥", "Revoke the key"),
		Lead: v.T("密钥立即永久失效，已登记的业务仍然有效。",
			"The key stops working at once and for good. What it has booked stays valid.")}
	if v.isMine(k) {
		p.Add(&page.Message{Tone: page.Waiting, Title: v.T("这是您正在使用的密钥。", "This is the key that you are using.")})
	}
	p.Add(f, v.recoveryAdvice())
	return p
}

func submitRevoke(v *visit, k *tx.KeyRecord) {
	var messages []any
	if v.mayAsk("WithdrawAllOrders") && form.Get[string](v.in, "orders") == "withdraw" {
		messages = append(messages, &tx.WithdrawAllOrders{})
	}
	v.proposeWith(func(no *tx.Rejection) {
		if no.Reason == tx.TooFewPersons || no.Reason == tx.LastKey {
			v.in.Fail("", "本单位须保留%v名能签名的人员，因此此密钥只能更换，不能单独撤销。",
				"This account must keep %v people who can sign, so this key can only be replaced.", v.keySigners(v.self))
			if len(messages) > 0 {
				v.report = append(v.report, page.Buttons{v.actionLink("WithdrawAllOrders")})
			}
		}
	}, append(messages, &tx.RevokeKey{Key: k.Key})...)
}
