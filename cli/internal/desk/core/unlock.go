package core

import (
	"cmp"
	"errors"
	"io/fs"
	"net/http"
	"reflect"
	"strings"
	"time"

	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/cli/internal/documents"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// entranceScreens work while the desk is locked.
func (s *Server) entranceScreens() []*Screen {
	all := []*Screen{{Path: "unlock", Show: s.showUnlock, Submit: s.submitUnlock}}
	if s.started.Exit != nil {
		all = append(all, &Screen{Path: "exit", Show: s.showExit, Submit: s.submitExit})
	}
	if s.started.Home != "" {
		all = append(all,
			&Screen{Path: "setup", Show: s.showSetup, Submit: s.submitSetup},
			&Screen{Path: "setup/choose", Show: s.showPurposes},
			&Screen{Path: "setup/key/{purpose}", Show: s.showNewKey, Submit: s.submitNewKey},
			&Screen{Path: "setup/import", Show: s.showImport, Submit: s.submitImport})
	}
	return all
}

// profiles lists the profiles that can be unlocked.
func (s *Server) profiles() ([]*profile.Profile, error) {
	if s.started.Home != "" {
		return profile.List(s.started.Home)
	}
	s.setup.Lock()
	defer s.setup.Unlock()
	return []*profile.Profile{s.desks[""].profile.Load()}, nil
}

func passphraseField(v *Visit, label string) page.Field {
	return page.Field{Name: "passphrase", Control: page.Secret, Label: label}
}

func (s *Server) showUnlock(v *Visit) *page.Page {
	profiles, damaged := s.profiles()
	if len(profiles) == 0 && damaged == nil {
		v.Redirect(v.Link("setup"))
		return nil
	}
	p := &page.Page{Title: v.T("工作台已锁定", "The desk is locked")}
	if v.In.Values.Has("unsent") {
		p.Add(&page.Message{Tone: page.Waiting,
			Title: v.T("刚才的表单没有提交，也没有签署任何内容。请解锁后重新提交。",
				"Your form was not sent, and nothing was signed. Unlock the desk and send it again.")})
	}
	if damaged != nil {
		p.Add(&page.Message{Tone: page.Bad, Lines: []string{damaged.Error()},
			Title: v.T("无法读取一把密钥的设置。请从备份恢复。",
				"The settings of a key cannot be read. Restore it from its backup.")})
	}
	f := &page.Form{Buttons: []page.Button{{Label: v.T("解锁", "Unlock")}}}
	switch {
	case len(profiles) == 0:
	case profiles[0].KeyFile != "":
		f.Fields = []page.Field{profileField(v, profiles), passphraseField(v, v.T("口令", "Passphrase"))}
		p.Add(f)
	case s.started.OnDevice():
		p.Add(page.Paragraph(v.T("请连接签名设备。解锁时它会签名一次。",
			"Connect your signing device. It signs once to unlock the desk.")), f)
	case v.Request.Method == http.MethodPost:
		p.Lead = v.T("新地址已显示在启动工作台的窗口中。", "The window in which the desk was started now shows a new address.")
	default:
		p.Lead = v.T("每个地址只能使用一次，此地址已经用过。", "An address works once, and this one has been used.")
		f.Buttons[0].Label = v.T("获取新地址", "Get a new address")
		if s.started.Announce != nil {
			p.Add(f)
		}
	}
	if s.started.Home != "" {
		p.Add(&page.Directory{Title: v.T("其他情况", "Other options"), Links: []page.Link{
			{Text: v.T("忘记口令或遗失密钥", "I forgot my passphrase, or lost my key"),
				Href: v.Link("setup/key/replace", storedNetwork, 1)},
			{Text: v.T("添加另一把密钥，或从备份恢复", "Set up another key, or restore a backup"), Href: v.Link("setup")},
		}})
	}
	return p
}

func profileField(v *Visit, profiles []*profile.Profile) page.Field {
	f := page.Field{Name: "profile", Control: page.Radios, Label: v.T("密钥", "Key"), Value: profiles[0].ID()}
	for _, p := range profiles {
		label := JoinNames(p.Person, cmp.Or(p.Name, p.Party))
		if len(profiles) > 1 {
			label = v.T("%v（%v添加）", "%v (added %v)", label, p.Added())
		}
		f.Options = append(f.Options, page.Option{Value: p.ID(), Label: label})
	}
	return f
}

func (s *Server) submitUnlock(v *Visit) {
	profiles, _ := s.profiles() // the page reports those that are damaged
	chosen := Find(profiles, func(p *profile.Profile) bool {
		return len(profiles) == 1 || p.ID() == v.In.Values.Get("profile")
	})
	if chosen == nil {
		v.In.Fail("profile", "请选择一把密钥。", "Choose a key.")
		return
	}
	next := v.In.Values.Get("next")
	if strings.Contains(next, "..") {
		next = ""
	}
	s.setup.Lock()
	defer s.setup.Unlock()
	switch c := &s.started; {
	case chosen.KeyFile != "":
		if key, err := openKey(v, chosen.KeyFile); err == nil {
			s.unlock(v, chosen, key, next)
		}
	case c.OnDevice():
		_, err := new(api.TokenCache).Token(v.Ctx, c.Founding.Hash, c.Client.Party, *c.Client.Key, documents.TokenMethod)
		v.Fail(err)
		if err == nil {
			s.unlock(v, chosen, *c.Client.Key, next)
		}
	case c.Announce != nil:
		c.Announce(s.Address())
	}
}

// openKey opens a key file with the entered passphrase. It also records an error with the visit.
func openKey(v *Visit, path string) (tx.PrivateKey, error) {
	key, err := keyfile.Read(path, v.In.Values.Get("passphrase"))
	switch {
	case errors.Is(err, keyfile.ErrPassphrase):
		v.In.Fail("passphrase", "口令不正确。请检查大小写后重试。", "The passphrase is wrong. Check Caps Lock and try again.")
	case errors.Is(err, keyfile.ErrNoKey), errors.Is(err, keyfile.ErrLink), errors.Is(err, fs.ErrNotExist):
		v.In.Fail("", "密钥文件已损坏、缺失或不含私钥。请使用其备份，或报告密钥遗失。",
			"The key file is damaged, missing or holds no private key. Use a backup of it, or report the key as lost.")
	default:
		v.Fail(err)
	}
	return key, err
}

// unlock opens a profile's desk for the visit's browser, and leads to the screen next. The caller holds s.setup.
func (s *Server) unlock(v *Visit, p *profile.Profile, key tx.PrivateKey, next string) {
	d, err := s.deskOf(p)
	v.Fail(err)
	if err == nil {
		s.loaded = nil
		s.setCookie(v.Response, passCookie, s.gate.open(d, key, false))
		v.Redirect(v.Link("") + next)
	}
}

// deskOf returns a profile's desk. It makes a new one if the account or the network's addresses have changed.
func (s *Server) deskOf(p *profile.Profile) (*Desk, error) {
	party, old := cmp.Or(p.Party, "applicant"), s.desks[p.ID()]
	if old != nil && old.config.Client.Party == party && reflect.DeepEqual(old.config.Network, p.Network) {
		return old, nil
	}
	to, err := p.Network.Connect(s.started.Timeout)
	if err != nil {
		return nil, err
	}
	c := s.started
	c.Network, c.KeyFile, c.Founding, c.Client, c.Documents = p.Network, p.KeyFile, to.Founding, to.Ledger, to.Documents
	c.Client.Party = party
	d, err := s.newDesk(c, p)
	if err == nil && old != nil {
		err = old.close()
	}
	return d, err
}

func submitLock(v *Visit) {
	if v.desk.lockable() {
		v.desk.server.gate.lock()
	}
}

var whatStays = text("未下载的会签文件不会保留。已提交的业务和未成交的申报不受影响。",
	"Files to pass on that you have not downloaded are discarded. Sent requests and open orders stay.")

func (s *Server) showExit(v *Visit) *page.Page {
	drafts := v.T("草稿会保留到下次使用。", "Your drafts are kept for next time.")
	if s.started.OnDevice() || s.started.PendingDir == "" {
		drafts = v.T("使用此类密钥时，草稿在退出后不会保留。", "With this kind of key, your drafts are discarded.")
	}
	return &page.Page{
		Title: v.T("退出工作台", "Exit the desk"),
		Lead:  v.JoinSentences(drafts, v.Show(whatStays)),
		Blocks: []page.Block{&page.Form{
			Buttons: []page.Button{{Label: v.T("退出", "Exit now")}}, Back: page.Link{Text: v.T("返回", "Go back"), Href: v.Link("")},
		}},
	}
}

// exitDelay lets the browser load the styles of the last page.
const exitDelay = 2 * time.Second

func (s *Server) submitExit(v *Visit) {
	s.gate.lock()
	page.Write(v.Response, http.StatusOK, &page.Frame{Language: v.Language, Static: staticPath}, &page.Page{
		Title: v.T("工作台已退出", "The desk has stopped"), Lead: v.T("现在可以关闭此页面。", "You can close this page."),
	})
	v.Answered = true
	s.exited.Store(true)
	s.started.Exit() // at once, so that a new start is not sent to this desk
}
