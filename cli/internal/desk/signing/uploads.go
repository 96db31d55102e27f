package signing

import (
	"cmp"
	"context"
	"io"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/fileref"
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
	// Left are the files that the service has not acknowledged, and failure is why.
	Left    []attachment.File
	failure error
}

// refused reports a failure that stops the signature. An outage does not: the ledger must not depend on the service.
func (s *uploadState) refused() bool { return s.failure != nil && !documents.Unavailable(s.failure) }

// keepUploads keeps the form's files that the operations name, for the lifetime of a draft. It returns nil if
// there are none.
func keepUploads(v *core.Visit, party string, operations []tx.Operation) *uploads {
	spool := v.In.Spool
	if spool == nil {
		return nil
	}
	var files []attachment.File
	u := &uploads{names: v.In.FileNames()}
	for _, f := range (attachment.Sources{}).Named(party, operations) {
		f.Content, f.Name = spool.Content(f.SHA256), cmp.Or(f.Name, u.names[f.SHA256])
		if f.Content != nil {
			files = append(files, f)
		}
	}
	if len(files) == 0 {
		return nil
	}
	u.state.Store(&uploadState{Left: files})
	running, cleanups := v.Background()
	var needed context.Context
	needed, u.release = context.WithTimeout(running, draft.Lifetime)
	kept := &form.Spool{}
	for _, chosen := range v.In.Files {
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
func uploadAndSign(v *core.Visit, id string, choice draft.Choice) error {
	d, _ := v.Drafts.Get(id)
	u := OriginOf(&d).Uploads
	if u == nil {
		return v.Drafts.Sign(id, choice)
	}
	u.sending.Lock()
	defer u.sending.Unlock()
	d, _ = v.Drafts.Get(id)
	if d.State == draft.Unsigned && d.Refusal == nil && !d.Expired() && !v.In.Values.Has(skipUploadField) {
		state := &uploadState{}
		running, _ := v.Background()
		state.Left, state.failure = attachment.Upload(running, v.Config.Documents, u.state.Load().Left, func(int) {})
		u.state.Store(state)
		if state.refused() {
			return nil
		}
		choice.InTime = true
	}
	err := v.Drafts.Sign(id, choice)
	d, _ = v.Drafts.Get(id)
	if d.State != draft.Unsigned {
		u.release()
	}
	return err
}

// addUploadRefusal explains why the last attempt signed nothing, and offers to sign without the files.
func addUploadRefusal(v *core.Visit, p *page.Page, sign *page.Form, d *draft.Draft) {
	if state := OriginOf(d).Uploads.Current(); state.refused() {
		_, m := v.ExplainError(state.failure)
		m.Lines = slices.Insert(m.Lines, 0, v.T("没有签署任何内容。", "Nothing was signed."))
		p.Prepend(m)
		sign.Fields = append(sign.Fields, page.Field{Name: skipUploadField, Control: page.Checkbox,
			Label: v.T("先签名，稍后补传文件", "Sign now, and upload the files later")})
	}
}

// Current returns the state after the last attempt. The receiver may be nil.
func (u *uploads) Current() *uploadState {
	if u == nil {
		return &uploadState{}
	}
	return cmp.Or(u.state.Load(), &uploadState{})
}

// addUploadWarning says that a draft was signed without some of its files.
func addUploadWarning(v *core.Visit, p *page.Page, d *draft.Draft) {
	state := OriginOf(d).Uploads.Current()
	if len(state.Left) == 0 || d.State == draft.Unsigned || d.Rejection() != nil {
		return
	}
	m := &page.Message{Tone: page.Waiting,
		Title: v.Count(len(state.Left), "签名时有%v个文件未能上传", "1 file was not uploaded when you signed",
			"%v files were not uploaded when you signed"),
		Lines: []string{v.T("这不影响业务办理，但补传之前他人无法打开。"+
			"请保持文件原样，稍后补传，无须重新签名。",
			"This does not affect the action, but nobody can open a file until you upload it. "+
				"Keep it unchanged. You need not sign again.")},
		Links: []page.Link{v.UploadLaterLink()},
	}
	if state.failure != nil {
		_, cause := v.ExplainError(state.failure)
		m.Lines = slices.Insert(m.Lines, 0, cause.Title+v.T("。", "."))
	}
	p.Add(m)
}

// draftFiles lists the files that a draft names or approves, with their readers. Signers can open them there.
func draftFiles(v *core.Visit, d *draft.Draft) []page.Block {
	party, u := d.Sender(), cmp.Or(OriginOf(d).Uploads, &uploads{})
	files := attachment.Sources{}.Named(party, Effective(d))
	if len(files) == 0 || v.Config.Documents == nil {
		return nil
	}
	labels := NewLookup(v, d).Reader().FileLabels(Effective(d))
	t := v.Table(text("文件", "Files"), text("文件|登记后谁可查看|上传", "File|Readers once it is booked|Upload"))
	for _, f := range files {
		link, status := draftFileLink(v, d, f.Ref), page.Tag(v.T("已上传", "Uploaded"), page.Good)
		name := page.Cell{Text: link.Text, Note: labels[f.SHA256]}
		if f.Name == "" && u.names[f.SHA256] == "" {
			name = page.Cell{Text: cmp.Or(name.Note, RecordName(v, &f.Ref))}
		}
		if link.Mark != "" {
			status = page.Tag(link.Mark, page.Waiting)
		} else if u.Unsent(f.SHA256) != nil && d.State == draft.Unsigned {
			status = page.Cell{Text: v.T("签名时上传至文件服务", "To the document service, when you sign")}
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

// Unsent returns a chosen file that is not uploaded yet, or nil. It is readable while the draft can be signed.
func (u *uploads) Unsent(sum string) *io.SectionReader {
	return core.Find(u.Current().Left, func(f attachment.File) bool { return f.SHA256 == sum }).Content
}

// draftPresence checks a file that a draft names. One that signing will upload counts as present.
func draftPresence(v *core.Visit, d *draft.Draft, f *fileref.Ref) presence {
	c, u := checksOf(v), cmp.Or(OriginOf(d).Uploads, &uploads{})
	switch {
	case d.State != draft.Unsigned && u.Unsent(f.SHA256) != nil:
		return absent
	case u.names[f.SHA256] != "", c.files[string(f.Folder)+f.SHA256] == present:
		return present
	case f.Sender == v.Self.Id:
		return c.atRoute(v, "/v1/uploads/"+url.PathEscape(f.Sender), f.SHA256)
	case d.Inbox && !OriginOf(d).Proposed && !d.Closed && d.State != draft.Answered:
		return c.atRoute(v, inbox.FilesRoute(d.RequestID()), f.SHA256)
	}
	return c.inFolder(v, f.Folder, f.SHA256)
}

// draftFileLink is FileLink for a file that a draft names.
func draftFileLink(v *core.Visit, d *draft.Draft, f fileref.Ref) page.Link {
	u, found := cmp.Or(OriginOf(d).Uploads, &uploads{}), draftPresence(v, d, &f)
	f.Name = cmp.Or(f.Name, u.names[f.SHA256])
	switch {
	case d.Refusal != nil && u.Unsent(f.SHA256) != nil:
		return page.Link{Text: f.Name}
	case checksOf(v).files[string(f.Folder)+f.SHA256] == present: // perhaps as a predecessor's upload
	case f.Sender == v.Self.Id:
		f.Folder = ""
	case d.Inbox:
		return linkTo(v, found, &f, "draft", d.ID, "request", d.RequestID())
	}
	return linkTo(v, found, &f, "draft", d.ID)
}

// RecordWords translate the parts of fileref.Ref.Record.
var RecordWords = map[string]page.Text{
	"plan": text("数据质量控制方案", "quality-control plan"), "evidence": text("月度存证", "evidence"),
	"report": text("年度排放报告", "annual report"), "findings": text("问题", "finding"), "answers": text("答复", "answer"),
	"objection": text("复核申请", "objection"), "verification": text("核查报告", "verification report"),
	"design": text("项目设计文件", "design"), "series": text("监测数据序列", "sensor series"),
	"comments": text("公示意见", "comment"), "opinion": text("审定或核查报告", "opinion"),
	"body-commitment": text("机构承诺书", "body's commitment"), "owner-commitment": text("业主承诺书", "owner's commitment"),
}

// SharedFolders are the titles of the folders whose records are named by their document numbers.
var SharedFolders = map[fileref.Folder]page.Text{
	fileref.Notices:       text("公告附件", "Attachments of notices"),
	fileref.Penalties:     text("处罚决定书", "Penalty decisions"),
	fileref.Methodologies: text("方法学文本", "Texts of methodologies"),
}

// FolderName says whose files a folder has.
func FolderName(v *core.Visit, folder fileref.Folder) string {
	company, year := folder.Firm()
	switch number, isProject := strings.CutPrefix(string(folder), "projects/"); {
	case folder.Opening():
		return v.T("%v · 开户证明材料", "%v · Proof for the opening", v.Name(company))
	case company != "":
		return v.T("%v · %v年度", "%v · %v", v.Name(company), year)
	case number == "0":
		return v.T("新的CCER项目", "New CCER project")
	case isProject:
		return v.T("CCER项目%06v", "CCER project %06v", number)
	}
	return SharedFolders[folder].In(v.Language)
}

// RecordName describes the record to which a file belongs.
func RecordName(v *core.Visit, f *fileref.Ref) string {
	if _, shared := SharedFolders[f.Folder]; shared {
		return f.Record
	}
	if f.Folder.Opening() {
		return strings.TrimPrefix(f.Record, "opening/") // the document number
	}
	parts := strings.Split(f.Record, "/")
	for i, part := range parts {
		if number, ok := strings.CutPrefix(part, "report-"); ok {
			parts[i] = v.T("第%v期减排量", "report %v", number)
		} else if word, ok := RecordWords[part]; ok {
			parts[i] = word.In(v.Language)
		}
		if !f.Folder.Public() {
			break // a facility's ID may follow
		}
	}
	return term.Capitalize(strings.Join(parts, " · "))
}
