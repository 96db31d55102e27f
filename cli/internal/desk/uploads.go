package desk

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"

	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/tx"
)

// uploads are the chosen files that a draft names. They stay on this computer until the person signs.
type uploads struct {
	// names has the files' names by their hashes, because some records hold no name.
	names map[string]string
	// sending is held during an upload, so that a second click and the deletion of the files wait for it.
	sending sync.Mutex
	state   atomic.Pointer[uploadState]
	// release deletes the temporary copies.
	release context.CancelFunc
}

type uploadState struct {
	// left are the files that the service has not acknowledged, and failure is why.
	left    []attachment.File
	failure error
}

// refused reports a failure that stops the signature. An outage does not: the ledger must not depend on the service.
func (s *uploadState) refused() bool { return s.failure != nil && !documents.Unavailable(s.failure) }

// keepUploads keeps the form's files that the operations name, for the lifetime of a draft. It returns nil if
// there are none.
func (v *visit) keepUploads(party string, operations []tx.Operation) *uploads {
	spool := v.in.Spool
	if spool == nil {
		return nil
	}
	var files []attachment.File
	u := &uploads{names: v.in.FileNames()}
	for _, f := range (attachment.Sources{}).Named(party, operations) {
		if f.Content, f.Name = spool.Content(f.SHA256), cmp.Or(f.Name, u.names[f.SHA256]); f.Content != nil {
			files = append(files, f)
		}
	}
	if len(files) == 0 {
		return nil
	}
	u.state.Store(&uploadState{left: files})
	running, cleanups := v.background()
	var needed context.Context
	needed, u.release = context.WithTimeout(running, draft.Lifetime)
	kept := &form.Spool{}
	for _, chosen := range v.in.Files {
		kept.Share(spool, chosen...)
	}
	cleanups.Go(func() {
		<-needed.Done()
		u.sending.Lock()
		defer u.sending.Unlock()
		kept.Discard()
	})
	return u
}

// skipUploadField is the checkbox that signs although the service has refused a file.
const skipUploadField = "skip-upload"

// uploadAndSign signs a draft after uploading its files. A refusal leaves it unsigned, and shows on its page. Like
// signing, the upload does not depend on the browser staying.
func (v *visit) uploadAndSign(id string, choice draft.Choice) error {
	drafts := v.drafts
	d, _ := drafts.Get(id)
	u := originOf(&d).uploads
	if u == nil {
		return drafts.Sign(id, choice)
	}
	u.sending.Lock()
	defer u.sending.Unlock()
	if d, _ = drafts.Get(id); d.State == draft.Unsigned && d.Refusal == nil && !d.Expired() && !v.in.Values.Has(skipUploadField) {
		state := &uploadState{}
		running, _ := v.background()
		state.left, state.failure = attachment.Upload(running, v.config.Documents, u.state.Load().left, func(int) {})
		if u.state.Store(state); state.refused() {
			return nil
		}
		choice.InTime = true
	}
	err := drafts.Sign(id, choice)
	if d, _ = drafts.Get(id); d.State != draft.Unsigned {
		u.release()
	}
	return err
}

// addUploadRefusal explains why the last attempt signed nothing, and offers to sign without the files.
func (v *visit) addUploadRefusal(p *page.Page, sign *page.Form, d *draft.Draft) {
	if state := originOf(d).uploads.current(); state.refused() {
		_, m := v.explainError(state.failure)
		m.Lines = slices.Insert(m.Lines, 0, v.T("没有签署任何内容。", "Nothing was signed."))
		p.Blocks = slices.Insert(p.Blocks, 0, page.Block(m))
		sign.Fields = append(sign.Fields, page.Field{Name: skipUploadField, Control: page.Checkbox,
			Label: v.T("先签名，稍后补传文件", "Sign now, and upload the files later")})
	}
}

func (u *uploads) current() *uploadState {
	if u == nil {
		return &uploadState{}
	}
	return cmp.Or(u.state.Load(), &uploadState{})
}

// addUploadWarning says that a draft was signed without some of its files.
func (v *visit) addUploadWarning(p *page.Page, d *draft.Draft) {
	state := originOf(d).uploads.current()
	if len(state.left) == 0 || d.State == draft.Unsigned || d.Rejection() != nil {
		return
	}
	m := &page.Message{Tone: page.Waiting,
		Title: v.count(len(state.left), "签名时有%v个文件未能上传", "1 file was not uploaded when you signed",
			"%v files were not uploaded when you signed"),
		Lines: []string{v.T("这不影响业务办理，但补传之前他人无法打开。请保持文件原样，稍后补传，无须重新签名。",
			"This does not affect the action, but nobody can open a file until you upload it. Keep it unchanged. You need not sign again.")},
		Links: []page.Link{v.uploadLaterLink()},
	}
	if state.failure != nil {
		_, cause := v.explainError(state.failure)
		m.Lines = slices.Insert(m.Lines, 0, cause.Title+v.T("。", "."))
	}
	p.Add(m)
}

// draftFiles lists the files that a draft names or approves, with their readers. Signers can open them there.
func (v *visit) draftFiles(d *draft.Draft) []page.Block {
	party, u := d.Parts[0].Body.Party, cmp.Or(originOf(d).uploads, &uploads{})
	files := attachment.Sources{}.Named(party, effective(d))
	if len(files) == 0 || v.config.Documents == nil {
		return nil
	}
	left := map[string]bool{}
	for _, f := range u.current().left {
		left[f.SHA256] = true
	}
	labels := v.newLookup(d).reader().FileLabels(effective(d))
	ctx, cancel := context.WithTimeout(v.ctx, v.config.Timeout/10) // a silent service must not hold up the page
	defer cancel()
	t := v.table(text("文件", "Files"), text("文件|登记后谁可查看|上传", "File|Readers once it is booked|Upload"))
	for _, f := range files {
		link, status := v.fileLink("", f.SHA256, cmp.Or(f.Name, u.names[f.SHA256])), page.Tag(v.T("已上传", "Uploaded"), page.Good)
		name := page.Cell{Text: link.Text, Note: labels[f.SHA256]}
		if f.Name == "" && u.names[f.SHA256] == "" {
			name = page.Cell{Text: cmp.Or(name.Note, v.recordName(&f.Ref))}
		}
		switch {
		case left[f.SHA256] && d.State == draft.Unsigned:
			status = page.Cell{Text: v.T("签名时上传至文件服务", "To the document service, when you sign")}
		case left[f.SHA256]:
			status = page.Tag(v.T("未上传", "Not uploaded"), page.Waiting)
		case u.names[f.SHA256] == "":
			status = v.uploadStatus(ctx, d, &f)
		}
		switch {
		case left[f.SHA256], party != v.self.Id && !d.Inbox:
			link.Href = ""
		case party != v.self.Id:
			link.Href = v.link("file/"+f.SHA256, "request", d.RequestID(), "folder", f.Folder, "name", f.Name)
		}
		readers := page.Cell{Text: v.T("有权查看该单位本年度数据者", "Those who may read the company's year")}
		if f.Folder.Public() {
			readers = page.Tag(v.T("公开：任何人", "Public: anybody"), page.Waiting)
		} else if f.Folder.Opening() {
			readers.Text = v.T("该账户、开户机构、生态环境部和审计人", "The account, its opener, the ministry and auditors")
		}
		name.Href = link.Href
		t.Row(name, readers, status)
	}
	return []page.Block{t}
}

// uploadStatus asks the service for a file that was not chosen at this desk.
func (v *visit) uploadStatus(ctx context.Context, d *draft.Draft, f *attachment.File) page.Cell {
	unknown := page.Cell{Text: v.T("未能核对是否已上传", "Could not be checked")}
	route := "/v1/uploads/" + url.PathEscape(f.Sender)
	if f.Sender != v.self.Id {
		if !d.Inbox || originOf(d).proposed {
			return unknown
		}
		route = inbox.FilesRoute(d.RequestID())
	}
	response, err := v.config.Documents.Do(ctx, documents.Request{Method: http.MethodHead, Path: route + "/" + f.SHA256})
	if err == nil {
		defer response.Body.Close()
		return page.Tag(v.T("已上传", "Uploaded"), page.Good)
	} else if documents.StatusOf(err) == http.StatusNotFound {
		return page.Tag(v.T("未上传", "Not uploaded"), page.Waiting)
	}
	return unknown
}
