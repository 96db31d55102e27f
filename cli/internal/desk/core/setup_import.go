package core

import (
	"bytes"
	"cmp"
	"errors"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/profile"
	"carbonledger/node/api"
	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/keyfile"
)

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
		err = durable.Create(path, content, 0o600)
		if err != nil {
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
