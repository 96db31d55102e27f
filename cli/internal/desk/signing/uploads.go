package signing

import (
	"cmp"
	"context"
	"net/http"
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
	left := map[string]bool{}
	for _, f := range u.Current().Left {
		left[f.SHA256] = true
	}
	labels := NewLookup(v, d).Reader().FileLabels(Effective(d))
	ctx, cancel := context.WithTimeout(v.Ctx, Briefly.limit(v)) // a silent service must not hold up the page
	defer cancel()
	t := v.Table(text("文件", "Files"), text("文件|登记后谁可查看|上传", "File|Readers once it is booked|Upload"))
	for _, f := range files {
		link, status := FileLink(v, "", f.SHA256, cmp.Or(f.Name, u.names[f.SHA256])), page.Tag(v.T("已上传", "Uploaded"), page.Good)
		name := page.Cell{Text: link.Text, Note: labels[f.SHA256]}
		if f.Name == "" && u.names[f.SHA256] == "" {
			name = page.Cell{Text: cmp.Or(name.Note, RecordName(v, &f.Ref))}
		}
		switch {
		case left[f.SHA256] && d.State == draft.Unsigned:
			status = page.Cell{Text: v.T("签名时上传至文件服务", "To the document service, when you sign")}
		case left[f.SHA256]:
			status = page.Tag(v.T("未上传", "Not uploaded"), page.Waiting)
		case u.names[f.SHA256] == "":
			status = uploadStatus(ctx, v, d, &f)
		}
		switch {
		case left[f.SHA256], party != v.Self.Id && !d.Inbox:
			link.Href = ""
		case party != v.Self.Id:
			link.Href = v.Link("file/"+f.SHA256, "request", d.RequestID(), "folder", f.Folder, "name", f.Name)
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
func uploadStatus(ctx context.Context, v *core.Visit, d *draft.Draft, f *attachment.File) page.Cell {
	unknown := page.Cell{Text: v.T("未能核对是否已上传", "Could not be checked")}
	route := "/v1/uploads/" + url.PathEscape(f.Sender)
	if f.Sender != v.Self.Id {
		if !d.Inbox || OriginOf(d).Proposed {
			return unknown
		}
		route = inbox.FilesRoute(d.RequestID())
	}
	response, err := v.Config.Documents.Do(ctx, documents.Request{Method: http.MethodHead, Path: route + "/" + f.SHA256})
	if err == nil {
		defer response.Body.Close()
		return page.Tag(v.T("已上传", "Uploaded"), page.Good)
	} else if documents.StatusOf(err) == http.StatusNotFound {
		return page.Tag(v.T("未上传", "Not uploaded"), page.Waiting)
	}
	return unknown
}

// FileLink leads to a file of a folder, or without a folder to the own party's upload. It has no address if the desk
// has no document service.
func FileLink(v *core.Visit, folder fileref.Folder, sum, name string) page.Link {
	link := page.Link{Text: cmp.Or(name, v.T("文件%.8v", "File %.8v", sum))}
	if v.Config.Documents != nil {
		link.Href = v.Link("file/"+sum, "folder", folder, "name", name)
	}
	return link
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
