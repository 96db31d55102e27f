package desk

import (
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

var askAgain = text("请对方从其工作台重新下载。", "Ask its sender to download it from their desk again.")

// codeField asks for a check code. The page does not show it, so it must come from another source than the key.
func (v *visit) codeField(source page.Text) page.Field {
	return page.Field{Name: "code", Label: v.T("校验码", "Check code"), Hint: v.T("共24位数字。%v", "24 digits. %v", source)}
}

// confirmCode requires a check code on one line of the codeField.
func (v *visit) confirmCode(code string, mismatch page.Text) {
	digits := func(s string) string {
		return strings.Join(strings.FieldsFunc(parse.Fold(s), func(r rune) bool { return r < '0' || r > '9' }), "")
	}
	entered := v.in.Values.Get("code")
	if digits(entered) == "" {
		v.in.Fail("code", "请填写校验码。", "Enter the check code.")
	} else if !slices.ContainsFunc(strings.Split(entered, "\n"), func(line string) bool { return digits(line) == digits(code) }) {
		v.in.Fail("code", "%v", "%v", mismatch)
	}
}

// readKeyRequest returns an uploaded key that the codeField confirms, and its account. That must be party, if given.
func (v *visit) readKeyRequest(upload form.Upload, party string) (string, tx.ProvenKey) {
	f := v.decodeDeskFile(upload, askAgain, profile.KeyRequest)
	if f == nil {
		return party, tx.ProvenKey{}
	}
	key, err := access.ParseProvenKey(f.Proven)
	switch key.Person = f.Person; {
	case err != nil:
		v.in.Fail(setupField, "%v已损坏。%v", "%v is damaged. %v", upload.Name, askAgain)
	case party != "" && f.Party != party:
		v.in.Fail(setupField, "%v是为%v制作的，不适用于%v。请对方为正确的单位创建密钥。",
			"%v is for %v, not for %v. Its sender needs a key for the right account.", upload.Name, v.name(f.Party), v.name(party))
	default:
		v.confirmCode(checkcode.OfKey(key.Key),
			text("校验码与密钥不符。请核对；如仍不符，该密钥可能是他人的，切勿登记。",
				"The code does not match the key. Check it. If it still differs, the key may be somebody else's: do not accept it."))
	}
	return f.Party, key
}

// addInvitation explains how a colleague makes a key request, and returns the form that takes it.
func (v *visit) addInvitation(p *page.Page) *page.Form {
	p.Add(page.Heading(v.T("1. 同事创建密钥", "1. Your colleague creates a key")),
		page.Paragraph(v.T("对方在自己的电脑上启动工作台，载入邀请文件或网络文件，再把密钥申请文件发给您。邀请文件不含机密，也不授予任何权限。",
			"They start the desk on their own computer, load the invitation or the network file, and send you a key request. "+
				"The invitation holds no secret and grants nothing.")))
	if v.config.Network != nil {
		p.Add(page.Buttons{{Text: v.T("下载邀请文件", "Download the invitation"), Href: v.link("people/invitation")}})
	}
	f := &page.Form{Title: v.T("2. 登记其密钥", "2. You add the key"), Buttons: v.continueButton(), Fields: []page.Field{
		{Name: setupField, Control: page.File, Label: v.T("密钥申请文件", "Key request")},
		v.codeField(text("显示在对方的工作台上，请当面或电话询问。",
			"Your colleague's desk shows it. Ask for it in person or by telephone.")),
	}}
	p.Add(f)
	return f
}

func serveInvitation(v *visit) *page.Page {
	f := profile.File{Format: profile.Invitation, Network: v.config.Network,
		Identity: profile.Identity{Party: v.self.Id, Name: v.self.Name}}
	if f.Network == nil {
		return v.notFound()
	}
	content, err := f.Encode()
	return v.sendFile(v.T("邀请-%v.json", "invitation-%v.json", v.self.Id), content, err)
}

func (v *visit) validityField(until tx.Instant) page.Field {
	f := form.Field[tx.Day](v.Language, "until", v.T("有效期至", "Valid until"))
	f.Hint = v.T("不填则长期有效。", "If you leave it empty, the key never expires.")
	if f.Optional = true; until != 0 {
		f.Value = until.Day().String()
	}
	return f
}

// readNewKey returns the key of the invitation's form, which is valid to the end of the entered day.
func (v *visit) readNewKey() tx.ProvenKey {
	_, key := v.readKeyRequest(v.in.File(setupField), v.self.Id)
	if known := v.keyRecord(key.Key); known != nil {
		v.in.Fail(setupField, "此密钥已为%v登记过，不能再次登记。",
			"This key was already added for %v, and cannot be added again.", v.holderOf(known))
	}
	if day := form.Optional[tx.Day](v.in, "until"); day >= v.head.Day {
		key.ValidUntil = day.Start() + dayLength - 1
	} else if day != 0 {
		v.in.Fail("until", "该日期已过。请填写今天或以后的日期。", "This day is past. Enter today or a later one.")
	}
	return key
}

func showInvite(v *visit) *page.Page {
	p := &page.Page{Title: v.T("邀请同事", "Invite a colleague")}
	f := v.addInvitation(p)
	f.Fields = slices.Concat(f.Fields, []page.Field{{Name: "person", Label: v.T("姓名", "Name"), Optional: true,
		Hint: v.T("不填则采用对方填写的姓名。", "Leave it empty for the name that your colleague entered.")}},
		v.rightFields(0, tx.RightView), []page.Field{v.validityField(0)}, v.limitFields(nil))
	return p
}

func submitInvite(v *visit) {
	key := v.readNewKey()
	key.Rights = uint32(v.readRights() | tx.RightView)
	if form.Optional[string](v.in, "person") != "" {
		key.Person = v.readPerson()
	}
	var inherited *tx.KeyLimit
	for _, k := range v.self.Keys {
		if k.Person == key.Person {
			inherited = k.Limit
		}
		if k.RevokedHeight == 0 && parse.Key(k.Person) == parse.Key(key.Person) {
			v.in.Fail("person",
				"已有名为%v的人员。如是同一人，请在其页面上更换密钥；如是另一人，请填写可区分的姓名。",
				"There is a person named %v already. If it is the same one, replace the key on their page. Otherwise enter a name that differs.",
				k.Person)
		}
	}
	messages := []any{&tx.AddKey{Key: key}}
	if limit := v.readLimit(); limit != (tx.KeyLimit{}) && !limit.Equal(inherited) {
		messages = append(messages, setLimit(key.Key, limit))
	}
	v.propose(messages...)
}

func showReplace(v *visit, k *tx.KeyRecord) *page.Page {
	p := &page.Page{Caption: v.holderOf(k), Title: v.T("更换密钥", "Replace the key"),
		Lead: v.T("新密钥沿用此人的权限和限额，旧密钥同时撤销。",
			"The new key gets this person's rights and limits, and the old one is revoked.")}
	if v.isMine(k) {
		p.Add(&page.Message{Title: v.T("这是您本人的密钥，以下两步都由您办理。", "This is your own key, so both steps are yours."),
			Lines: []string{v.T("请锁定工作台，选择“添加另一把密钥”，创建密钥、下载密钥申请文件并记下校验码；再用现有密钥解锁，回到此页。",
				`Lock the desk, choose "Set up another key", and keep its key request and check code. Then unlock this key, and return here.`)}})
	}
	f, until := v.addInvitation(p), k.ValidUntil
	if v.expiresSoon(k) || until < v.head.Time {
		until = 0
	}
	f.Fields = append(f.Fields, v.validityField(until))
	return p
}

func submitReplace(v *visit, old *tx.KeyRecord) {
	key := v.readNewKey()
	if v.expiresSoon(old) && key.ValidUntil != 0 && key.ValidUntil.Day() == old.ValidUntil.Day() {
		v.in.Fail("until", "旧密钥也在这一天到期。请填写新的日期；长期有效请留空。",
			"The old key expires on the same day. Enter another one, or none for no expiry.")
	}
	named := old.Person != old.Key.String()
	if key.Rights = old.Rights; named {
		key.Person = old.Person
	}
	messages := []any{&tx.AddKey{Key: key}}
	if !named && old.Limit != nil { // limits follow a name
		messages = append(messages, setLimit(key.Key, *old.Limit))
	}
	if old.RevokedHeight == 0 {
		messages = append(messages, &tx.RevokeKey{Key: old.Key})
	}
	v.propose(messages...)
}
