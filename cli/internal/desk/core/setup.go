package core

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/accounts"
	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/cli/internal/netfile"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/keyfile"
)

// The first start: a file names the network, and the person creates or imports a key.

const (
	// SetupField is the input for a network file, an invitation or a key file.
	SetupField = "file" + form.ContentSuffix
	// storedNetwork, in a query, discards a file that was loaded and not used.
	storedNetwork = "stored"
)

func setupPage(v *Visit, zh, en string) *page.Page {
	return &page.Page{Caption: v.T("设置工作台", "Set up the desk"), Title: v.T(zh, en)}
}

func (s *Server) showSetup(v *Visit) *page.Page {
	p := setupPage(v, "载入网络文件", "Load the network file")
	p.Lead = v.T("工作台在本机保管您的密钥并用它签名。首先，请告诉它连接哪个网络。",
		"The desk keeps your key on this computer and signs with it. First it needs to know the network.")
	f := &page.Form{Buttons: v.ContinueButton(), Fields: []page.Field{{
		Name: SetupField, Control: page.File, Label: v.T("网络文件、邀请文件或密钥备份", "Network file, invitation or key backup"),
		Hint: v.T("请从碳市场公众网站的“开户”页面下载网络文件。"+
			"如有同事发来的邀请文件或本人的密钥备份，请改选该文件。",
			`Download the network file from the market's public site, under "Get started". `+
				"If you have a colleague's invitation or a backup of your key, choose that instead."),
	}}}
	if s.knownNetwork() != nil {
		f.Back = page.Link{Text: v.T("使用本机已有的网络设置", "Use the network that this computer knows"),
			Href: v.Link("setup/choose", storedNetwork, 1)}
	}
	p.Add(f)
	return p
}

// DecodeDeskFile reads an uploaded file of one of the formats, or records why it cannot and returns nil.
func DecodeDeskFile(v *Visit, upload form.Upload, remedy page.Text, formats ...string) *profile.File {
	f, err := profile.Decode(upload.Content, formats...)
	if err != nil {
		v.In.Fail(SetupField, "无法使用%v：%v。%v", "%v cannot be used: %v. %v", upload.Name, v.Cause(err), remedy)
	}
	return f
}

// readNetworkFile reads an uploaded file that describes a network, and validates it. On a mistake, the file is nil.
func readNetworkFile(v *Visit, formats ...string) (f *profile.File, c netfile.Connection) {
	remedy := text("请从公众网站重新下载网络文件。", "Download the network file from the public site again.")
	f = DecodeDeskFile(v, v.In.File(SetupField), remedy, formats...)
	if f == nil {
		return nil, c
	}
	c, err := f.Network.Connect(v.Config.Timeout)
	if err != nil {
		v.In.Fail(SetupField, "文件中的网络设置无效（%v）。%v", "The file's network settings are not valid (%v). %v", err, remedy)
		return nil, c
	}
	return f, c
}

func (s *Server) submitSetup(v *Visit) {
	f, _ := readNetworkFile(v, netfile.Format, profile.Invitation, profile.Backup)
	if f == nil {
		return
	}
	s.setup.Lock()
	defer s.setup.Unlock()
	s.loaded = f
	switch f.Format {
	case profile.Invitation:
		v.Redirect(v.Link("setup/key/join"))
	case profile.Backup:
		v.Redirect(v.Link("setup/import", "backup", 1))
	default:
		v.Redirect(v.Link("setup/choose"))
	}
}

// knownNetwork returns the network from the flags or the newest profile, or nil.
func (s *Server) knownNetwork() *profile.File {
	if s.started.Network != nil {
		return &profile.File{Network: s.started.Network}
	}
	if profiles, _ := profile.List(s.started.Home); len(profiles) > 0 { // the lock screen reports those that are damaged
		return &profile.File{Network: profiles[0].Network, Identity: profiles[0].Identity}
	}
	return nil
}

// setupStep is what the steps after the first one work with.
type setupStep struct {
	*profile.File
	netfile.Connection
}

// step returns the network that is being set up. If none is loaded yet, it redirects to the first step and returns nil.
func (s *Server) step(v *Visit) *setupStep {
	s.setup.Lock()
	defer s.setup.Unlock()
	if v.In.Values.Has(storedNetwork) {
		s.loaded = nil
	}
	f := cmp.Or(s.loaded, s.knownNetwork())
	if f == nil {
		v.Redirect(v.Link("setup"))
		return nil
	}
	c, err := f.Network.Connect(s.started.Timeout)
	v.Fail(err)
	if err != nil {
		return nil
	}
	return &setupStep{f, c}
}

func networkFacts(v *Visit, f *tx.Founding, n *netfile.Network) page.Facts {
	return page.Facts{
		{Label: v.T("网络", "Network"), Value: f.ChainID},
		{Label: v.T("网络校验码（应与公众网站一致）", "Check code, as on the public site"), Value: checkcode.OfHash(f.Hash)},
		{Label: v.T("服务地址", "Addresses"), Value: strings.Join(slices.Concat(n.API, n.Documents), v.T("、", ", "))},
	}
}

func (s *Server) showPurposes(v *Visit) *page.Page {
	step := s.step(v)
	if step == nil {
		return nil
	}
	choice := func(path string, title, detail page.Text) page.Task {
		return page.Task{Text: v.Show(title), Href: v.Link("setup/" + path), Detail: v.Show(detail)}
	}
	p := setupPage(v, "网络文件已载入", "The network is loaded")
	p.Add(networkFacts(v, &step.Founding, step.Network), &page.Tasks{Title: v.T("您要办理什么？", "What do you want to do?"),
		Items: []page.Task{
			choice("key/apply", text("申请开户", "Apply for an account"),
				text("本单位还没有账户。请备好营业执照。", "Your company has none yet. Have its business licence at hand.")),
			choice("key/join", text("加入本单位的账户", "Join an existing account"),
				text("创建本人的密钥，再由同事添加。", "You create your own key, and a colleague adds it.")),
			choice("import", text("使用已有的密钥文件", "Use a key file that I have"),
				text("该密钥已在账本上登记。", "The key is already on the ledger.")),
			choice("key/replace", text("报告密钥遗失", "Report a lost key"),
				text("创建新密钥，由同事或注册登记机构换下旧密钥。",
					"You create a new key. A colleague or the registry puts it in place of the old one.")),
		}})
	return p
}

func accountField(v *Visit, name string) page.Field {
	return page.Field{Name: "account", Label: v.T("单位", "Company or institution"), Value: name,
		Hint: v.T("请填写全称、统一社会信用代码或账户标识。", "Its full name, unified social credit code or account ID.")}
}

// ask runs queries on the step's network, with the key of a party or without one.
func (step *setupStep) ask(v *Visit, party string, key *tx.PrivateKey, queries func(*api.Client) error) {
	config := step.Ledger
	config.Domain, config.Party, config.Key = step.Founding.Hash, party, key
	client, err := api.NewClient(config)
	if err == nil {
		err = errors.Join(queries(client), client.Close())
	}
	v.Fail(err)
}

// readAccount looks up the account that was entered.
func (step *setupStep) readAccount(v *Visit) (who profile.Identity) {
	entered := form.Get[string](v.In, "account")
	if v.In.Failed() {
		return who
	}
	if step.Party != "" && entered == step.Name { // names need not be unique
		entered = step.Party
	}
	step.ask(v, "", nil, func(c *api.Client) error {
		all, err := accounts.List(v.Ctx, c)
		all = slices.DeleteFunc(all, func(p tx.Party) bool {
			same := func(s string) bool { return parse.Key(s) == parse.Key(entered) }
			return p.ClosedHeight != 0 || p.Id != entered && !same(p.Name) && !same(p.USCC)
		})
		if i := slices.IndexFunc(all, func(p tx.Party) bool { return len(all) == 1 || p.Id == entered }); i >= 0 {
			who.Party, who.Name = all[i].Id, all[i].Name
		} else if err == nil {
			v.In.Fail("account", "有%v个账户与此相符。请填写统一社会信用代码，或向同事索取邀请文件。",
				"%v accounts match this. Enter the credit code, or ask a colleague for an invitation.", len(all))
		}
		return err
	})
	return who
}

// chosenPurpose returns the new key's purpose from the address. An unknown one fails the visit.
func chosenPurpose(v *Visit) profile.Purpose {
	p := profile.Purpose(v.Request.PathValue("purpose"))
	if p != profile.Apply && p != profile.Join && p != profile.Replace {
		v.NotFound()
	}
	return p
}

func (s *Server) showNewKey(v *Visit) *page.Page {
	step, purpose := s.step(v), chosenPurpose(v)
	if step == nil || v.Err != nil {
		return nil
	}
	p := setupPage(v, "创建您的密钥", "Create your key")
	p.Lead = v.T("密钥相当于您本人的签章。它保存在本机，由口令保护。每人一把，请勿共用。",
		"A key is your personal signature. It stays on this computer, protected by a passphrase. Never share it.")
	if purpose == profile.Replace {
		p.Add(&page.Message{Tone: page.Waiting,
			Title: v.T("口令和密钥都无法找回，只能换新。本单位的配额和资金不受影响。",
				"A passphrase or key cannot be retrieved, only replaced. Your holdings and money are not affected."),
			Lines: []string{TheftAdvice(v)}})
	}
	f := &page.Form{Buttons: []page.Button{{Label: v.T("创建密钥", "Create the key")}},
		Back: page.Link{Text: v.T("返回", "Go back"), Href: v.Link("setup/choose")}}
	if purpose != profile.Apply {
		f.Fields = append(f.Fields, accountField(v, step.Name))
	}
	f.Fields = append(f.Fields, page.Field{Name: "person", Label: v.T("您的姓名", "Your name"),
		Hint: v.T("同事会在您签署的业务上看到此姓名。", "Your colleagues see it on what you sign.")})
	f.Fields = append(f.Fields, newPassphraseFields(v)...)
	p.Add(f, networkFacts(v, &step.Founding, step.Network))
	return p
}

// TheftAdvice says what to do if a lost key may have been stolen.
func TheftAdvice(v *Visit) string {
	return v.T("如旧密钥可能落入他人之手，请立即让同事撤销；"+
		"无法撤销的，请致电注册登记机构限制账户。",
		"If somebody else may have the old key, have a colleague revoke it now. "+
			"If nobody can, call the registry to restrict the account.")
}

// ReadPerson reads the name of a key's holder.
func ReadPerson(v *Visit) string {
	name := form.Get[string](v.In, "person")
	if !rule.PrintableText(name, party.MaxPerson) {
		v.In.Fail("person", "姓名过长，请缩短。", "The name is too long. Shorten it.")
	}
	return name
}

func (s *Server) submitNewKey(v *Visit) {
	step, purpose := s.step(v), chosenPurpose(v)
	if step == nil || v.Err != nil {
		return
	}
	var who profile.Identity
	if purpose != profile.Apply {
		who = step.readAccount(v)
	}
	who.Person, who.Purpose = ReadPerson(v), purpose
	passphrase := readNewPassphrase(v)
	if v.Err != nil || v.In.Failed() {
		return
	}
	s.setup.Lock()
	defer s.setup.Unlock()
	if s.resume(v, step.Network, passphrase, func(p *profile.Profile) bool { return reflect.DeepEqual(p.Identity, who) }) {
		return
	}
	s.addProfile(v, step.Network, who, func(path string) (tx.PrivateKey, error) {
		key, err := tx.GenerateKey(tx.SM2, rand.Reader)
		if err != nil {
			return key, err
		}
		return key, keyfile.Write(path, key, passphrase, s.started.KeyOptions)
	})
}

// resume unlocks the key that the same form has stored before, as after a double click.
func (s *Server) resume(v *Visit, n *netfile.Network, passphrase string, same func(*profile.Profile) bool) bool {
	profiles, _ := profile.List(s.started.Home)
	for _, p := range profiles {
		if same(p) && reflect.DeepEqual(p.Network, n) {
			if key, err := keyfile.Read(p.KeyFile, passphrase); err == nil {
				s.unlock(v, p, key, "")
				return true
			}
		}
	}
	return false
}

// addProfile stores and unlocks a profile. It returns nil if that fails. The caller holds s.setup.
func (s *Server) addProfile(v *Visit, n *netfile.Network, who profile.Identity,
	write func(string) (tx.PrivateKey, error)) *profile.Profile {
	var key tx.PrivateKey
	p, err := profile.Create(s.started.Home, n, who, func(path string) (err error) {
		key, err = write(path)
		return err
	})
	if err == nil {
		s.unlock(v, p, key, "")
	} else if !v.In.Failed() {
		v.Fail(err)
	}
	return p
}

func (step *setupStep) restores(v *Visit) bool {
	return step.Format == profile.Backup && v.In.Values.Has("backup")
}

func (s *Server) showImport(v *Visit) *page.Page {
	step := s.step(v)
	if step == nil {
		return nil
	}
	p := setupPage(v, "使用已有的密钥", "Use your existing key")
	f := &page.Form{Buttons: v.ContinueButton(), Back: page.Link{Text: v.T("返回", "Go back"), Href: v.Link("setup/choose")}}
	if step.restores(v) {
		p.Lead = JoinNames(step.Person, step.Name)
		f.Fields = []page.Field{passphraseField(v, v.T("备份时的口令", "Passphrase at the time of the backup"))}
		if step.Purpose == profile.Apply {
			account := accountField(v, "")
			account.Optional, account.Hint = true, v.T("如账户已经开立：%v", "If the account has been opened since: %v", account.Hint)
			f.Fields = append(f.Fields, account)
		}
	} else {
		f.Fields = []page.Field{
			accountField(v, ""), {Name: SetupField, Control: page.File, Label: v.T("密钥文件", "Key file")},
			passphraseField(v, v.T("口令", "Passphrase")),
		}
		f.Fields[2].Hint = v.T("如该密钥还没有口令，请在此设定。", "If the key has none yet, choose one here.")
	}
	p.Add(f, networkFacts(v, &step.Founding, step.Network))
	return p
}

func (s *Server) submitImport(v *Visit) {
	step := s.step(v)
	if step == nil {
		return
	}
	who, content := step.Identity, []byte(step.Key)
	if !step.restores(v) {
		who, content = profile.Identity{}, v.In.File(SetupField).Content
	}
	entered := !step.restores(v) || form.Optional[string](v.In, "account") != ""
	if person := who.Person; entered {
		who = step.readAccount(v)
		who.Person = person
	}
	if v.Err != nil || v.In.Failed() {
		return
	}
	s.setup.Lock()
	defer s.setup.Unlock()
	if s.resume(v, step.Network, v.In.Values.Get("passphrase"), func(p *profile.Profile) bool {
		public, err := keyfile.ReadPublic(p.KeyFile)
		return err == nil && (!entered || p.Party == who.Party) && bytes.Contains(content, []byte(public.String()))
	}) {
		return
	}
	p := s.addProfile(v, step.Network, who, func(path string) (key tx.PrivateKey, err error) {
		if err := durable.Create(path, content, 0o600); err != nil {
			return key, err
		}
		key, err = openKey(v, path)
		if err != nil {
			return key, err
		}
		if entered {
			step.checkHolder(v, who, key)
		}
		protected, err := keyfile.Protected(path)
		if passphrase := v.In.Values.Get("passphrase"); !protected && strongEnough(v, "passphrase") {
			err = keyfile.Replace(path, key, passphrase, s.started.KeyOptions)
		}
		if v.In.Failed() {
			return key, errors.New("the form has a mistake")
		}
		return key, cmp.Or(v.Err, err)
	})
	if p != nil {
		_ = p.SetBackedUp(true) // at worst, the desk asks for another backup
	}
}

// checkHolder refuses a key that cannot work for the account.
func (step *setupStep) checkHolder(v *Visit, who profile.Identity, key tx.PrivateKey) {
	step.ask(v, who.Party, &key, func(c *api.Client) error {
		out, err := c.GetParty(v.Ctx, &api.GetPartyRequest{Id: who.Party})
		if err == nil && len(out.Party.Keys) == 0 {
			v.In.Fail("account", "这不是%v具有查看权限的有效密钥。请核对单位和文件。",
				"This is not a current key of %v with the right to view. Check the account and the file.", who.Name)
		}
		return err
	})
}
