package core

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"

	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/vault"
)

// Typed work survives through one mechanism: autosave.js and every submission save a form, and opening the form's
// address restores it.
const (
	// resumeKey in an address names the saved form that fills in the page. An empty value asks for none.
	resumeKey = "resume"
	// These fields carry the page's token, title and defaults: see form.Saved.
	tokenField, titleField, defaultsField = "draft-token", "draft-title", "draft-defaults"
	// autosaveField marks a form that is only to be saved. It names the key that the page was made for.
	autosaveField = "autosave"
	// sameFilesField leaves the saved files as they are, so that typing does not send them again.
	sameFilesField = "same-files"
)

// typedWork is what a visit knows of its saved form.
type typedWork struct {
	token, title, defaults string
	// choice is the restored field "do". Only radio buttons get it, because a screen would take it for a pressed button.
	choice string
	// saved has an ID once the input has been restored or saved.
	saved form.Saved
	// needed is set by an attempt to save, even if it fails.
	needed bool
}

func withSaved(v *Visit, use func(form.Store) error) error {
	return WithVault(v, "", func(opened *vault.Vault) error { return use(form.Store{Vault: opened, Cache: &v.desk.entered}) })
}

// WithVault runs a function on one of the person's vaults, unless the desk is locked. A device never reveals a secret
// to derive a key from, so its vaults last only until the desk stops.
func WithVault(v *Visit, purpose string, use func(*vault.Vault) error) error {
	d := v.desk
	d.saving.Lock()
	defer d.saving.Unlock()
	key := d.secretKey.Load()
	if key == nil {
		return errLocked
	}
	dir, secret := filepath.Join(d.config.PendingDir, "drafts"), key.Secret()
	if key.External() || d.config.PendingDir == "" {
		dir, secret = d.scratchDir, []byte(d.scratchSecret)
	}
	opened, err := vault.Open(dir, secret, fmt.Sprintf("%x\n%s", d.config.Founding.Hash[:], d.config.Client.Party)+purpose)
	if err != nil {
		return err
	}
	defer d.clearIfLocked()
	return use(opened)
}

// restoreInput adds the saved form or the kept files that the request refers to, and answers an automatic save.
func restoreInput(v *Visit) {
	take := func(name string) string {
		defer v.In.Values.Del(name)
		return v.In.Values.Get(name)
	}
	id, holder, sameFiles := take(resumeKey), take(autosaveField), take(sameFilesField) != ""
	v.work = &typedWork{token: take(tokenField), title: take(titleField), defaults: take(defaultsField)}
	if v.In.Values.Has(form.KeptField) { // the page may have stayed open across a lock
		_ = withSaved(v, func(s form.Store) error { // RestoreFiles reports what is missing
			earlier := &form.Input{Values: url.Values{}, Files: map[string][]form.Upload{}, Spool: v.In.Spool}
			s.Restore(new(s.Of(v.work.token)), earlier)
			s.Cache.Put(earlier)
			return nil
		})
	}
	v.desk.entered.RestoreFiles(v.In)
	switch posted := v.Request.Method == http.MethodPost; {
	case posted && holder != "":
		autosave(v, holder, sameFiles)
	case !posted && id != "":
		v.Fail(withSaved(v, func(s form.Store) error {
			saved := s.Get(id)
			if saved.ID == "" || saved.Damaged {
				v.Report = append(v.Report, goneMessage(v, &saved))
				return nil
			}
			v.work.saved = saved
			if lost := s.Restore(&saved, v.In); len(lost) > 0 {
				v.Report = append(v.Report, lostFilesMessage(v, lost))
			}
			v.work.defaults, v.work.choice = saved.Defaults, take("do")
			return nil
		}))
	}
}

// autosave answers with the page's new token, its address, and the address that discards the form.
func autosave(v *Visit, holder string, sameFiles bool) {
	v.Answered, v.work.needed = true, true
	if holder != v.desk.holder() || v.In.Failed() {
		http.Error(v.Response, "the page is out of date", http.StatusGone)
		return
	}
	if sameFiles {
		v.In.Files = nil
	}
	recallSelf(v) // for the ledger's day, without a query at each keystroke
	if err := saveInput(v); err != nil {
		http.Error(v.Response, err.Error(), http.StatusConflict)
		return
	}
	saved := &v.work.saved
	answer := map[string]string{"token": v.work.token, "address": v.Link("") + resumePath(saved),
		"discard": discardLink(v, saved).Href}
	_ = json.NewEncoder(v.Response).Encode(answer) // the browser has gone
}

func saveInput(v *Visit) error {
	v.work.needed = true
	return withSaved(v, func(s form.Store) error {
		saved := s.Of(v.work.token)
		saved.Address, saved.Title = formAddress(v, ""), cmp.Or(v.work.title, saved.Title)
		saved.Signed, saved.Request, saved.Defaults = false, "", v.work.defaults
		saved.Day = v.Head.Day
		err := s.Save(&saved, v.In)
		if err == nil {
			v.work.saved, v.work.token = saved, saved.Token(saved.Page)
		}
		return err
	})
}

// maxAddressBytes bounds an address that carries a form's values.
const maxAddressBytes = 16 << 10

// SaveInput saves a posted form, and returns the address below the language that shows it again. If it cannot be saved,
// the address carries the values, as far as they fit. Pass the token to FinishInput.
func SaveInput(v *Visit) (address, token string) {
	if v.work != nil && v.Request.Method == http.MethodPost && saveInput(v) == nil {
		return resumePath(&v.work.saved), v.work.saved.Token("")
	}
	values := maps.Clone(v.In.Values)
	values.Del("do")
	if query := values.Encode(); len(query) < maxAddressBytes {
		return v.Path() + "?" + query, ""
	}
	return formAddress(v, ""), ""
}

// InputChanged reports whether a form has been edited since SaveInput.
func InputChanged(v *Visit, token string) (changed bool) {
	_ = withSaved(v, func(s form.Store) error { // a locked desk signs nothing
		changed = s.Changed(token)
		return nil
	})
	return changed
}

// FinishInput takes a saved form off the list, unless it has changed since. If it became a request, which may be
// returned, it is kept under that request's ID.
func FinishInput(v *Visit, token, request string) {
	_ = withSaved(v, func(s form.Store) error { // after a failure, the person can discard it
		saved := s.Of(token)
		if request == "" || saved.Revision == "" {
			return s.Vault.Remove(saved.ID)
		}
		saved.Signed, saved.Request = true, request
		return s.Write(&saved)
	})
}

// ReopenInput lists the form from which a request was sent as a draft again. It returns its address, or "".
func ReopenInput(v *Visit, request string) string {
	all, _ := allForms(v) // the caller has another way
	saved := Find(all, func(s form.Saved) bool { return s.Request == request })
	saved.Signed, saved.Title = false, cmp.Or(saved.Title, v.T("待修改的业务", "A request to correct"))
	if saved.ID == "" || withSaved(v, func(s form.Store) error { return s.Write(&saved) }) != nil {
		return ""
	}
	return v.Link("") + resumePath(&saved)
}

// finishHandled discards a form that its screen has handled without a signing page, such as an upload.
func finishHandled(v *Visit) {
	if v.Request.Method == http.MethodPost && v.work != nil && v.work.token != "" && !v.work.needed {
		FinishInput(v, v.work.token, "")
	}
}

// formAddress identifies the form with an action, in both languages.
func formAddress(v *Visit, action string) string {
	path, raw, _ := strings.Cut(cmp.Or(action, v.Request.URL.RequestURI()), "?")
	query, _ := url.ParseQuery(raw) // like the request, it ignores malformed pairs
	query.Del(resumeKey)
	return strings.TrimSuffix(strings.TrimPrefix(path, v.Link(""))+"?"+query.Encode(), "?")
}

func resumePath(saved *form.Saved) string {
	path, query, _ := strings.Cut(saved.Address, "?")
	return path + "?" + strings.TrimPrefix(query+"&", "&") + resumeKey + "=" + saved.ID
}

// CacheFiles keeps the input's files for the page that refers to them.
func CacheFiles(v *Visit) {
	v.desk.entered.Put(v.In)
	v.desk.clearIfLocked()
}

// clearIfLocked drops the files that a request has cached while the desk was being locked.
func (d *Desk) clearIfLocked() {
	if d.secretKey.Load() == nil {
		d.entered.Clear()
	}
}
