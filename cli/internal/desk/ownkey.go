package desk

import (
	"cmp"
	"net/http"
	"unicode/utf8"

	"carbonledger/cli/internal/checkcode"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/cli/internal/netfile"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// keyScreens need an unlocked key, but no account.
func keyScreens() []*screen {
	return []*screen{
		{path: "lock", local: true, show: goHome, submit: submitLock},
		{path: "key", local: true, show: showOwnKey},
		{path: "key/backup", local: true, show: serveBackup},
		{path: "key/passphrase", local: true, show: showPassphrase, submit: submitPassphrase},
		{path: "key/network", local: true, show: showNetworkUpdate, submit: submitNetworkUpdate},
	}
}

func (v *visit) keyCodeFact(key tx.PublicKey) page.Fact {
	return page.Fact{Label: v.T("密钥校验码", "Check code of the key"), Value: checkcode.OfKey(key)}
}

func showOwnKey(v *visit) *page.Page {
	own, c := v.profile(), v.config
	p := &page.Page{Title: v.T("我的密钥", "My key")}
	if v.in.Values.Has("changed") {
		p.Add(&page.Confirmation{Title: v.T("口令已更改", "The passphrase is changed"),
			Text: v.T("旧备份仍可用旧口令打开。请重新备份，并删除旧备份。",
				"Earlier backups still open with the old one. Make a new backup, and delete them.")})
	}
	facts := page.Facts{{Label: v.T("持有人", "Holder"), Value: v.who()}, v.keyCodeFact(c.Client.Key.Public())}
	tasks := &page.Tasks{Title: v.T("保管", "Safekeeping"),
		Empty: v.T("此密钥不是由口令保护的文件，工作台无法备份它或更改口令。",
			"This key is not a file with a passphrase, so the desk can neither back it up nor change that.")}
	if own.KeyFile != "" {
		facts = append(facts, page.Fact{Label: v.T("保存位置", "Stored in"), Value: own.KeyFile})
		tasks.Items = []page.Task{v.backupTask(), {Link: page.Link{Text: v.T("更改口令", "Change the passphrase"),
			Href: v.link("key/passphrase")}}}
	}
	if own.ID() != "" {
		tasks.Items = append(tasks.Items, page.Task{
			Link:   page.Link{Text: v.T("更新网络文件", "Update the network file"), Href: v.link("key/network")},
			Detail: v.T("网络的地址变更后使用。", "For when the network's addresses have changed."),
		})
	}
	p.Add(facts, tasks, page.Buttons{{Text: v.T("返回首页", "Go to the home page"), Href: v.link("")}})
	return p
}

func (v *visit) backupTask() page.Task {
	t := page.Task{
		Link: page.Link{Text: v.T("下载密钥备份", "Download a backup of your key"), Href: v.link("key/backup")},
		Detail: v.T("请存到本机以外的地方，如U盘，切勿交给他人。凭备份和口令可在另一台电脑上继续使用。",
			"Keep it off this computer, such as on a USB stick, and give it to nobody. With your passphrase it works on another computer."),
	}
	if own := v.profile(); own.NeedsBackup() {
		t.Status, t.Tone = v.T("尚未备份", "No backup yet"), page.Waiting
	} else if own.ID() != "" {
		t = v.done(t)
	}
	return t
}

func serveBackup(v *visit) *page.Page {
	own := v.profile()
	if own.KeyFile == "" {
		return v.notFound()
	}
	content, err := own.Backup()
	if err == nil {
		err = own.SetBackedUp(true)
	}
	return v.sendFile(v.T("密钥备份-请勿外传-%v.json", "key-backup-keep-private-%v.json", cmp.Or(own.Person, own.Party)), content, err)
}

// minPassphrase is the least number of characters of a new passphrase, as for the commands.
const minPassphrase = 12

func (v *visit) newPassphraseFields() []page.Field {
	return []page.Field{
		{Name: "new", Control: page.Secret, Label: v.T("新口令", "New passphrase"),
			Hint: v.T("至少%v个字符，如几个互不相关的词。忘记后任何人都无法找回。",
				"At least %v characters, such as several unrelated words. Nobody can retrieve it for you.", minPassphrase)},
		{Name: "repeated", Control: page.Secret, Label: v.T("再次输入新口令", "Repeat the new passphrase")},
	}
}

func (v *visit) strongEnough(field string) bool {
	n := utf8.RuneCountInString(v.in.Values.Get(field))
	if n < minPassphrase {
		v.in.Fail(field, "口令只有%v个字符，至少需要%v个。", "The passphrase has %v characters. Use at least %v.", n, minPassphrase)
	}
	return n >= minPassphrase
}

func (v *visit) readNewPassphrase() string {
	passphrase := v.in.Values.Get("new")
	if v.strongEnough("new") && passphrase != v.in.Values.Get("repeated") {
		v.in.Fail("repeated", "两次输入的口令不同，请重新输入。", "The two passphrases differ. Enter them again.")
	}
	return passphrase
}

func showPassphrase(v *visit) *page.Page {
	if v.config.KeyFile == "" {
		return v.notFound()
	}
	return &page.Page{
		Title: v.T("更改口令", "Change the passphrase"),
		Lead: v.T("如他人可能已复制您的密钥，更改口令无济于事，请在“人员”中报告遗失。",
			"This does not help if somebody may have a copy of your key. In that case, report it as lost under People."),
		Blocks: []page.Block{&page.Form{
			Fields:  append([]page.Field{v.passphraseField(v.T("当前口令", "Current passphrase"))}, v.newPassphraseFields()...),
			Buttons: []page.Button{{Label: v.T("更改口令", "Change the passphrase")}},
		}},
	}
}

func submitPassphrase(v *visit) {
	own, passphrase := v.profile(), v.readNewPassphrase()
	v.desk.server.setup.Lock()
	defer v.desk.server.setup.Unlock()
	if v.in.Failed() {
		return
	}
	key, err := v.openKey(own.KeyFile)
	if err != nil {
		// After a double click, the first request has made the change.
		if _, err := keyfile.Read(own.KeyFile, passphrase); err != nil {
			return
		}
	} else if v.fail(own.SetBackedUp(false)); v.err == nil {
		v.fail(keyfile.Replace(own.KeyFile, key, passphrase, v.config.KeyOptions))
	}
	if v.err == nil {
		v.redirect(v.link("key", "changed", 1))
	}
}

func showNetworkUpdate(v *visit) *page.Page {
	own := v.profile()
	if own.ID() == "" {
		return v.notFound()
	}
	p := &page.Page{Title: v.T("更新网络文件", "Update the network file"), Lead: v.Show(draftsAreLost)}
	if v.in.Values.Has("changed") && v.r.Method == http.MethodGet {
		p.Add(&page.Message{Tone: page.Good, Title: v.T("已更新。", "It is updated.")})
	}
	p.Add(v.networkFacts(&v.config.Founding, own.Network), &page.Form{
		Fields: []page.Field{{Name: setupField, Control: page.File, Label: v.T("网络文件", "Network file"),
			Hint: v.T("请只使用您本人从公众网站下载的文件：它决定工作台把数据发往何处。",
				"Use only a file that you downloaded from the public site yourself: it decides where the desk sends your data.")}},
		Buttons: []page.Button{{Label: v.T("更新", "Update")}},
	})
	return p
}

func submitNetworkUpdate(v *visit) {
	switch f, c := v.readNetworkFile(netfile.Format); {
	case f == nil || v.profile().ID() == "":
	case c.Founding.Hash != v.config.Founding.Hash:
		v.in.Fail(setupField, "此文件属于另一个网络（%v）。如要加入该网络，请锁定工作台后添加另一把密钥。",
			"This file is of another network, %v. To join that, lock the desk and set up another key.", c.Founding.ChainID)
	default:
		v.changeProfile(func(p *profile.Profile) { p.Network = f.Network })
		v.reopen("key/network?changed=1")
	}
}

// changeProfile stores a change of the desk's profile.
func (v *visit) changeProfile(change func(*profile.Profile)) {
	v.desk.server.setup.Lock()
	defer v.desk.server.setup.Unlock()
	p := *v.profile()
	change(&p)
	if v.fail(p.Save()); v.err == nil {
		v.desk.profile.Store(&p)
	}
}

// reopen applies a change of the profile's account or network, and leads to the screen next.
func (v *visit) reopen(next string) {
	s := v.desk.server
	s.setup.Lock()
	defer s.setup.Unlock()
	if v.err != nil {
		return
	}
	d, err := s.deskOf(v.profile())
	if v.fail(err); err == nil {
		s.gate.replace(v.desk, d)
		v.redirect(v.link("") + next)
	}
}
