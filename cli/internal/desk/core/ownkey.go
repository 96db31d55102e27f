package core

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
func keyScreens() []*Screen {
	return []*Screen{
		{Path: "lock", Local: true, Show: GoHome, Submit: submitLock},
		{Path: "key", Local: true, Show: showOwnKey},
		{Path: "key/backup", Local: true, Show: serveBackup},
		{Path: "key/passphrase", Local: true, Show: showPassphrase, Submit: submitPassphrase},
		{Path: "key/network", Local: true, Show: showNetworkUpdate, Submit: submitNetworkUpdate},
	}
}

func KeyCodeFact(v *Visit, key tx.PublicKey) page.Fact {
	return page.Fact{Label: v.T("密钥校验码", "Check code of the key"), Value: checkcode.OfKey(key)}
}

func showOwnKey(v *Visit) *page.Page {
	own, c := v.Profile(), v.Config
	p := &page.Page{Title: v.T("我的密钥", "My key")}
	if v.In.Values.Has("changed") {
		p.Add(&page.Confirmation{Title: v.T("口令已更改", "The passphrase is changed"),
			Text: v.T("旧备份仍可用旧口令打开。请重新备份，并删除旧备份。",
				"Earlier backups still open with the old one. Make a new backup, and delete them.")})
	}
	facts := page.Facts{{Label: v.T("持有人", "Holder"), Value: holderName(v)}, KeyCodeFact(v, c.Client.Key.Public())}
	tasks := &page.Tasks{Title: v.T("保管", "Safekeeping"),
		Empty: v.T("此密钥不是由口令保护的文件，工作台无法备份它或更改口令。",
			"This key is not a file with a passphrase, so the desk can neither back it up nor change that.")}
	if own.KeyFile != "" {
		facts = append(facts, page.Fact{Label: v.T("保存位置", "Stored in"), Value: own.KeyFile})
		tasks.Items = []page.Task{BackupTask(v), {Text: v.T("更改口令", "Change the passphrase"),
			Href: v.Link("key/passphrase")}}
	}
	if own.ID() != "" {
		tasks.Items = append(tasks.Items, page.Task{
			Text: v.T("更新网络文件", "Update the network file"), Href: v.Link("key/network"),
			Detail: v.T("网络的地址变更后使用。", "For when the network's addresses have changed."),
		})
	}
	p.Add(facts, tasks, page.Buttons{v.HomeLink()})
	return p
}

// BackupTask offers a backup of the desk's key, and shows whether one was made.
func BackupTask(v *Visit) page.Task {
	t := page.Task{
		Text: v.T("下载密钥备份", "Download a backup of your key"), Href: v.Link("key/backup"),
		Detail: v.T("请存到本机以外的地方，如U盘，切勿交给他人。凭备份和口令可在另一台电脑上继续使用。",
			"Keep it off this computer, such as on a USB stick, and give it to nobody. "+
				"With your passphrase it works on another computer."),
	}
	if own := v.Profile(); own.NeedsBackup() {
		t.Status, t.Tone = v.T("尚未备份", "No backup yet"), page.Waiting
	} else if own.ID() != "" {
		t = Done(v, t)
	}
	return t
}

func serveBackup(v *Visit) *page.Page {
	own := v.Profile()
	if own.KeyFile == "" {
		return v.NotFound()
	}
	content, err := own.Backup()
	if err == nil {
		err = own.SetBackedUp(true)
	}
	return v.SendFile(v.T("密钥备份-请勿外传-%v.json", "key-backup-keep-private-%v.json", cmp.Or(own.Person, own.Party)), content, err)
}

// minPassphrase is the least number of characters of a new passphrase, as for the commands.
const minPassphrase = 12

func newPassphraseFields(v *Visit) []page.Field {
	return []page.Field{
		{Name: "new", Control: page.Secret, Label: v.T("新口令", "New passphrase"),
			Hint: v.T("至少%v个字符，如几个互不相关的词。忘记后任何人都无法找回。",
				"At least %v characters, such as several unrelated words. Nobody can retrieve it for you.", minPassphrase)},
		{Name: "repeated", Control: page.Secret, Label: v.T("再次输入新口令", "Repeat the new passphrase")},
	}
}

func strongEnough(v *Visit, field string) bool {
	n := utf8.RuneCountInString(v.In.Values.Get(field))
	if n < minPassphrase {
		v.In.Fail(field, "口令只有%v个字符，至少需要%v个。", "The passphrase has %v characters. Use at least %v.", n, minPassphrase)
	}
	return n >= minPassphrase
}

func readNewPassphrase(v *Visit) string {
	passphrase := v.In.Values.Get("new")
	if strongEnough(v, "new") && passphrase != v.In.Values.Get("repeated") {
		v.In.Fail("repeated", "两次输入的口令不同，请重新输入。", "The two passphrases differ. Enter them again.")
	}
	return passphrase
}

func showPassphrase(v *Visit) *page.Page {
	if v.Config.KeyFile == "" {
		return v.NotFound()
	}
	return &page.Page{
		Title: v.T("更改口令", "Change the passphrase"),
		Lead: v.T("如他人可能已复制您的密钥，更改口令无济于事，请在“人员”中报告遗失。",
			"This does not help if somebody may have a copy of your key. In that case, report it as lost under People."),
		Blocks: []page.Block{&page.Form{
			Fields:  append([]page.Field{passphraseField(v, v.T("当前口令", "Current passphrase"))}, newPassphraseFields(v)...),
			Buttons: []page.Button{{Label: v.T("更改口令", "Change the passphrase")}},
		}},
	}
}

func submitPassphrase(v *Visit) {
	own, passphrase := v.Profile(), readNewPassphrase(v)
	v.desk.server.setup.Lock()
	defer v.desk.server.setup.Unlock()
	if v.In.Failed() {
		return
	}
	key, err := openKey(v, own.KeyFile)
	if err != nil {
		// After a double click, the first request has made the change.
		if _, err := keyfile.Read(own.KeyFile, passphrase); err != nil {
			return
		}
	} else if err := own.SetBackedUp(false); err != nil {
		v.Fail(err)
	} else {
		v.Fail(keyfile.Replace(own.KeyFile, key, passphrase, v.Config.KeyOptions))
	}
	if v.Err == nil {
		v.Redirect(v.Link("key", "changed", 1))
	}
}

func showNetworkUpdate(v *Visit) *page.Page {
	own := v.Profile()
	if own.ID() == "" {
		return v.NotFound()
	}
	p := &page.Page{Title: v.T("更新网络文件", "Update the network file"), Lead: v.Show(whatStays)}
	if v.In.Values.Has("changed") && v.Request.Method == http.MethodGet {
		p.Add(&page.Message{Tone: page.Good, Title: v.T("已更新。", "It is updated.")})
	}
	p.Add(networkFacts(v, &v.Config.Founding, own.Network), &page.Form{
		Fields: []page.Field{{Name: SetupField, Control: page.File, Label: v.T("网络文件", "Network file"),
			Hint: v.T("请只使用您本人从公众网站下载的文件：它决定工作台把数据发往何处。",
				"Use only a file that you downloaded from the public site yourself: it decides where the desk sends your data.")}},
		Buttons: []page.Button{{Label: v.T("更新", "Update")}},
	})
	return p
}

func submitNetworkUpdate(v *Visit) {
	switch f, c := readNetworkFile(v, netfile.Format); {
	case f == nil || v.Profile().ID() == "":
	case c.Founding.Hash != v.Config.Founding.Hash:
		v.In.Fail(SetupField, "此文件属于另一个网络（%v）。如要加入该网络，请锁定工作台后添加另一把密钥。",
			"This file is of another network, %v. To join that, lock the desk and set up another key.", c.Founding.ChainID)
	default:
		ChangeProfile(v, func(p *profile.Profile) { p.Network = f.Network })
		Reopen(v, "key/network?changed=1")
	}
}

// ChangeProfile stores a change of the desk's profile.
func ChangeProfile(v *Visit, change func(*profile.Profile)) {
	v.desk.server.setup.Lock()
	defer v.desk.server.setup.Unlock()
	p := *v.Profile()
	change(&p)
	v.Fail(p.Save())
	if v.Err == nil {
		v.desk.profile.Store(&p)
	}
}

// Reopen applies a change of the profile's account or network, and leads to the screen next.
func Reopen(v *Visit, next string) {
	s := v.desk.server
	s.setup.Lock()
	defer s.setup.Unlock()
	if v.Err != nil {
		return
	}
	d, err := s.deskOf(v.Profile())
	v.Fail(err)
	if err == nil {
		s.gate.replace(v.desk, d)
		v.Redirect(v.Link("") + next)
	}
}
