package people

import (
	"cmp"
	"slices"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/tx"
)

var askAgain = text("请对方从其工作台重新下载。", "Ask its sender to download it from their desk again.")

// codeField asks for a check code. The page does not show it, so it must come from another source than the key.
func codeField(v *core.Visit, source page.Text) page.Field {
	return page.Field{Name: "code", Label: v.T("校验码", "Check code"), Hint: v.T("共24位数字。%v", "24 digits. %v", source)}
}

// confirmCode fails the form unless one of the entered lines is the check code.
func confirmCode(v *core.Visit, code string, mismatch page.Text) {
	digits := func(s string) string {
		return strings.Join(strings.FieldsFunc(parse.Fold(s), func(r rune) bool { return r < '0' || r > '9' }), "")
	}
	entered := v.In.Values.Get("code")
	matches := func(line string) bool { return digits(line) == digits(code) }
	if digits(entered) == "" {
		v.In.Fail("code", "请填写校验码。", "Enter the check code.")
	} else if !slices.ContainsFunc(strings.Split(entered, "\n"), matches) {
		v.In.Fail("code", "%v", "%v", mismatch)
	}
}

// readKeyRequest returns the account and the key of an uploaded request. The entered check code must match the key,
// and the account must be party unless that is empty.
func readKeyRequest(v *core.Visit, upload form.Upload, party string) (string, tx.ProvenKey) {
	f := core.DecodeDeskFile(v, upload, askAgain, profile.KeyRequest)
	if f == nil {
		return party, tx.ProvenKey{}
	}
	key, err := access.ParseProvenKey(f.Proven)
	key.Person = f.Person
	switch {
	case err != nil:
		v.In.Fail(core.SetupField, "%v已损坏。%v", "%v is damaged. %v", upload.Name, askAgain)
	case party != "" && f.Party != party:
		v.In.Fail(core.SetupField, "%v是为%v制作的，不适用于%v。请对方为正确的单位创建密钥。",
			"%v is for %v, not for %v. Its sender needs a key for the right account.", upload.Name, v.Name(f.Party), v.Name(party))
	default:
		confirmCode(v, checkcode.OfKey(key.Key),
			text("校验码与密钥不符。请核对；如仍不符，该密钥可能是他人的，切勿登记。",
				"The code does not match the key. Check it. If it still differs, the key may be somebody else's: do not accept it."))
	}
	return f.Party, key
}

// addInvitation explains how a colleague makes a key request, and returns the form that takes it.
func addInvitation(v *core.Visit, p *page.Page) *page.Form {
	p.Add(page.Heading(v.T("1. 同事创建密钥", "1. Your colleague creates a key")),
		page.Paragraph(v.T("对方在自己的电脑上启动工作台，载入邀请文件或网络文件，"+
			"再把密钥申请文件发给您。邀请文件不含机密，也不授予任何权限。",
			"They start the desk on their own computer, load the invitation or the network file, and send you a key request. "+
				"The invitation holds no secret and grants nothing.")))
	if v.Config.Network != nil {
		p.Add(page.Buttons{{Text: v.T("下载邀请文件", "Download the invitation"), Href: v.Link("people/invitation")}})
	}
	f := &page.Form{Title: v.T("2. 登记其密钥", "2. You add the key"), Buttons: v.ContinueButton(), Fields: []page.Field{
		{Name: core.SetupField, Control: page.File, Label: v.T("密钥申请文件", "Key request")},
		codeField(v, text("显示在对方的工作台上，请当面或电话询问。",
			"Your colleague's desk shows it. Ask for it in person or by telephone.")),
	}}
	p.Add(f)
	return f
}

func serveInvitation(v *core.Visit) *page.Page {
	f := profile.File{Format: profile.Invitation, Network: v.Config.Network,
		Party: v.Self.Id, Name: v.Self.Name}
	if f.Network == nil {
		return v.NotFound()
	}
	content, err := f.Encode()
	return v.SendFile(v.T("邀请-%v.json", "invitation-%v.json", v.Self.Id), content, err)
}

func validityField(v *core.Visit, until tx.Instant) page.Field {
	f := form.Field[tx.Day](v.Language, "until", core.FieldLabel[tx.AddKey](v, "ValidUntil"))
	if until != 0 {
		f.Value = until.Day().String()
	}
	return domain.OptionalField(f, v.T("不填则长期有效。", "If you leave it empty, the key never expires."))
}

// readNewKey returns the key of the invitation's form, which is valid to the end of the entered day.
func readNewKey(v *core.Visit) tx.ProvenKey {
	_, key := readKeyRequest(v, v.In.File(core.SetupField), v.Self.Id)
	if known := v.KeyRecord(key.Key); known != nil {
		v.In.Fail(core.SetupField, "此密钥已为%v登记过，不能再次登记。",
			"This key was already added for %v, and cannot be added again.", domain.KeyHolder(v, known))
	}
	if day := form.Optional[tx.Day](v.In, "until"); day >= v.Head.Day {
		key.ValidUntil = day.Start() + core.DayLength - 1
	} else if day != 0 {
		v.In.Fail("until", "该日期已过。请填写今天或以后的日期。", "This day is past. Enter today or a later one.")
	}
	return key
}

func showInvite(v *core.Visit) *page.Page {
	p := &page.Page{Title: v.T("邀请同事", "Invite a colleague")}
	f := addInvitation(v, p)
	f.Fields = append(f.Fields, page.Field{Name: "person", Label: core.FieldLabel[tx.AddKey](v, "Person"), Optional: true,
		Hint: v.T("不填则采用对方填写的姓名。", "Leave it empty for the name that your colleague entered.")})
	f.Fields = slices.Concat(f.Fields, rightFields(v, 0, tx.RightView),
		[]page.Field{validityField(v, 0)}, limitFields(v, nil))
	return p
}

// heldBy reports whether a key is unrevoked and belongs to a person. Names are compared in normalised form.
func heldBy(k *tx.KeyRecord, person string) bool {
	return k.RevokedHeight == 0 && parse.Key(k.Person) == parse.Key(person)
}

func submitInvite(v *core.Visit) {
	key := readNewKey(v)
	key.Rights = uint32(readRights(v) | tx.RightView)
	if form.Optional[string](v.In, "person") != "" {
		key.Person = core.ReadPerson(v)
	}
	var inherited *tx.KeyLimit
	for _, k := range v.Self.Keys {
		if k.Person == key.Person {
			inherited = k.Limit
		}
		if heldBy(&k, key.Person) {
			v.In.Fail("person",
				"已有名为%v的人员。如是同一人，请在其页面上更换密钥；如是另一人，请填写可区分的姓名。",
				"There is a person named %v already. "+
					"If it is the same one, replace the key on their page. Otherwise enter a name that differs.",
				k.Person)
		}
	}
	messages := []any{&tx.AddKey{Key: key}}
	if limit := readLimit(v); limit != (tx.KeyLimit{}) && !limit.Equal(inherited) {
		messages = append(messages, setLimit(key.Key, limit))
	}
	signing.Propose(v, messages...)
}

func showReplace(v *core.Visit, k *tx.KeyRecord) *page.Page {
	p := &page.Page{Caption: domain.KeyHolder(v, k), Title: v.T("更换密钥", "Replace the key"),
		Lead: v.T("新密钥沿用此人的权限和限额，旧密钥同时撤销。",
			"The new key gets this person's rights and limits, and the old one is revoked.")}
	if domain.IsOwnKey(v, k) {
		p.Add(&page.Message{Title: v.T("这是您本人的密钥，以下两步都由您办理。",
			"This is your own key, so both steps are yours."),
			Lines: []string{v.T("请锁定工作台，选择“添加另一把密钥”，"+
				"创建密钥、下载密钥申请文件并记下校验码；再用现有密钥解锁，回到此页。",
				`Lock the desk, choose "Set up another key", and keep its key request and check code. `+
					`Then unlock this key, and return here.`)}})
	}
	f, until := addInvitation(v, p), k.ValidUntil
	if expiresSoon(v, k) || until < v.Head.Time {
		until = 0
	}
	f.Fields = append(f.Fields, validityField(v, until))
	return p
}

func submitReplace(v *core.Visit, old *tx.KeyRecord) {
	key := readNewKey(v)
	if expiresSoon(v, old) && key.ValidUntil != 0 && key.ValidUntil.Day() == old.ValidUntil.Day() {
		v.In.Fail("until", "旧密钥也在这一天到期。请填写新的日期；长期有效请留空。",
			"The old key expires on the same day. Enter another one, or none for no expiry.")
	}
	named := old.Person != old.Key.String()
	key.Rights = old.Rights
	if named {
		key.Person = old.Person
	}
	messages := []any{&tx.AddKey{Key: key}}
	if !named && old.Limit != nil { // limits follow a name
		messages = append(messages, setLimit(key.Key, *old.Limit))
	}
	if old.RevokedHeight == 0 {
		messages = append(messages, &tx.RevokeKey{Key: old.Key})
	}
	signing.Propose(v, messages...)
}

func showRecovery(v *core.Visit) *page.Page {
	codes := codeField(v, text("请照该单位盖章的遗失报告填写，每行一个。",
		"Copy them from the sealed reports of the loss, one on each line."))
	codes.Control = page.Lines
	return &page.Page{
		Title: v.T("重置遗失的密钥", "Recover lost keys"),
		Lead: v.T("该单位现有的全部密钥将永久撤销，新密钥具有全部权限。须由生态环境部会签。",
			"This revokes all keys of the account for good, and gives all rights to the new ones. The ministry signs too."),
		Blocks: []page.Block{&page.Form{Buttons: v.ContinueButton(), Fields: []page.Field{
			{Name: core.SetupField, Control: page.Files, Label: v.T("密钥申请文件", "Key requests"),
				Hint: v.T("每人一个。该单位的业务须几人签署，就至少需要几个。",
					"One for each person, and at least as many as must sign for the account.")},
			codes, {Name: "document", Label: core.FieldLabel[tx.RecoverKeys](v, "Document")},
		}}},
	}
}

func submitRecovery(v *core.Visit) {
	o := &tx.RecoverKeys{Document: form.Get[string](v.In, "document")}
	v.In.File(core.SetupField) // there must be one
	for _, upload := range v.In.Files[core.SetupField] {
		var key tx.ProvenKey
		o.Party, key = readKeyRequest(v, upload, o.Party)
		o.Keys = append(o.Keys, key)
	}
	if v.In.Failed() {
		return
	}
	out, err := v.Client.GetParty(v.Ctx, &api.GetPartyRequest{Id: o.Party})
	v.Fail(err)
	for i, key := range o.Keys { // limits follow the exact name
		same := core.Find(out.GetParty().Keys, func(k tx.KeyRecord) bool { return heldBy(&k, key.Person) })
		o.Keys[i].Person = cmp.Or(same.Person, key.Person)
	}
	signing.Propose(v, o)
}
