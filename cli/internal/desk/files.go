package desk

import (
	"bufio"
	"cmp"
	"encoding/hex"
	"errors"
	"io"
	"mime"
	"net/http"
	"slices"
	"strings"

	"carbonledger/cli/internal/attachment"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/internal/term"
	"carbonledger/internal/fileref"
	"carbonledger/tx"
)

// fileLink leads to a file of a folder, or without a folder to the own party's upload. It has no address if the desk
// has no document service.
func (v *visit) fileLink(folder fileref.Folder, sum, name string) page.Link {
	link := page.Link{Text: cmp.Or(name, v.T("文件%.8v", "File %.8v", sum))}
	if v.config.Documents != nil {
		link.Href = v.link("file/"+sum, "folder", folder, "name", name)
	}
	return link
}

func (v *visit) fileLinks(folder fileref.Folder, files ...tx.FileDigest) (links []page.Link) {
	for _, f := range files {
		links = append(links, v.fileLink(folder, hex.EncodeToString(f.Sha256), f.Name))
	}
	return links
}

// folderLinks has the link to a folder's page, if the desk has a document service.
func (v *visit) folderLinks(folder fileref.Folder) []page.Link {
	if v.config.Documents == nil {
		return nil
	}
	return []page.Link{{Text: v.T("全部文件", "All files"), Href: v.link("files/" + string(folder))}}
}

func (v *visit) uploadLaterLink() page.Link {
	return page.Link{Text: v.T("补传文件", "Upload missing files"), Href: v.link("files/")}
}

// service returns the client of the document service for a folder, which may be empty. It is nil if the visit has failed.
func (v *visit) service(folder fileref.Folder) *documents.Client {
	if v.config.Documents == nil || folder != "" && folder.Check() != nil {
		v.notFound()
		return nil
	}
	c, err := attachment.Reach(v.ctx, v.config.Documents)
	v.fail(err)
	return c
}

// serveFile streams a file from the service, and checks its hash on the way.
func serveFile(v *visit) *page.Page {
	sum, err := parse.SHA256(v.r.PathValue("sha256"))
	if err != nil {
		return v.notFound()
	}
	folder := fileref.Folder(v.in.Values.Get("folder"))
	c := v.service(folder)
	if c == nil {
		return nil
	}
	response, err := v.openFile(c, folder, hex.EncodeToString(sum))
	if v.fail(err); err != nil {
		return nil
	}
	defer response.Body.Close()
	content := bufio.NewReaderSize(response.Body, 1<<20) // so that a fault in a small file gets an error page
	if _, err := content.Peek(content.Size()); err != nil && !errors.Is(err, io.EOF) {
		v.fail(err)
		return nil
	}
	_, offered, _ := mime.ParseMediaType(response.Header.Get("Content-Disposition"))
	v.sendFile(documents.SafeName(cmp.Or(v.in.Values.Get("name"), offered["filename"])), nil, nil)
	if _, err := io.Copy(v.w, content); err != nil {
		panic(http.ErrAbortHandler) // the browser then discards the download
	}
	return nil
}

// openFile reads a file of the request that the address names while that is open, and otherwise of a folder. A download
// may outlast the timeout of a page.
func (v *visit) openFile(c *documents.Client, folder fileref.Folder, sum string) (*http.Response, error) {
	if id, err := tx.ParseID(v.in.Values.Get("request")); err == nil {
		if response, err := c.OpenIn(v.r.Context(), inbox.FilesRoute(id), sum, false); documents.StatusOf(err) != http.StatusConflict {
			return response, err
		}
	}
	return c.OpenRef(v.r.Context(), &fileref.Ref{Folder: folder, SHA256: sum, Sender: v.self.Id})
}

// recordWords translate the parts of fileref.Ref.Record.
var recordWords = map[string]page.Text{
	"plan": text("数据质量控制方案", "quality-control plan"), "evidence": text("月度存证", "evidence"),
	"report": text("年度排放报告", "annual report"), "findings": text("问题", "finding"), "answers": text("答复", "answer"),
	"objection": text("复核申请", "objection"), "verification": text("核查报告", "verification report"),
	"design": text("项目设计文件", "design"), "series": text("监测数据序列", "sensor series"),
	"comments": text("公示意见", "comment"), "opinion": text("审定或核查报告", "opinion"),
	"body-commitment": text("机构承诺书", "body's commitment"), "owner-commitment": text("业主承诺书", "owner's commitment"),
}

// sharedFolders are the titles of the folders whose records are named by their document numbers.
var sharedFolders = map[fileref.Folder]page.Text{
	fileref.Notices:       text("公告附件", "Attachments of notices"),
	fileref.Penalties:     text("处罚决定书", "Penalty decisions"),
	fileref.Methodologies: text("方法学文本", "Texts of methodologies"),
}

func (v *visit) recordName(f *fileref.Ref) string {
	if _, shared := sharedFolders[f.Folder]; shared {
		return f.Record
	}
	if f.Folder.Opening() {
		return strings.TrimPrefix(f.Record, "opening/") // the document number
	}
	parts := strings.Split(f.Record, "/")
	for i, part := range parts {
		if number, ok := strings.CutPrefix(part, "report-"); ok {
			parts[i] = v.T("第%v期减排量", "report %v", number)
		} else if word, ok := recordWords[part]; ok {
			parts[i] = word.In(v.Language)
		}
		if !f.Folder.Public() {
			break // a facility's ID may follow
		}
	}
	return term.Capitalize(strings.Join(parts, " · "))
}

// folderFiles returns the folder that the address names, and its files with the newest of each record first.
func (v *visit) folderFiles() (folder fileref.Folder, files []documents.File) {
	folder = fileref.Folder(v.r.PathValue("folder"))
	if c := v.service(folder); c != nil && folder != "" {
		var err error
		files, err = c.List(v.ctx, folder)
		v.fail(err)
	}
	slices.SortFunc(files, func(a, b documents.File) int {
		return cmp.Or(cmp.Compare(a.Record, b.Record), cmp.Compare(b.Index, a.Index), cmp.Compare(a.Name, b.Name))
	})
	return folder, files
}

// mayUpload is true for the own party's files, and for those of a firm that was merged into it: a firm can list no
// other firm's year.
func (v *visit) mayUpload(f documents.File) bool {
	firm, _ := f.Folder.Firm()
	return f.Sender == v.self.Id || v.is(firms...) && f.Sender == firm
}

// showFiles lists a folder. Without one it only takes uploads, such as those of an action that is not booked yet.
func showFiles(v *visit) *page.Page {
	folder, files := v.folderFiles()
	p := &page.Page{Title: v.T("文件", "Files"), Caption: sharedFolders[folder].In(v.Language)}
	firm, year := folder.Firm()
	if folder.Opening() {
		p.Caption = v.T("%v · 开户证明材料", "%v · Proof for the opening", v.name(firm))
	} else if firm != "" {
		p.Caption = v.T("%v · %v年度", "%v · %v", v.name(firm), year)
	} else if number, ok := strings.CutPrefix(string(folder), "projects/"); ok {
		p.Caption = v.T("CCER项目%06v", "CCER project %06v", number)
	}
	if v.in.Values.Has("uploaded") {
		p.Add(&page.Message{Tone: page.Good, Title: v.T("所选文件已上传。", "The chosen files are uploaded.")})
	}
	upload := &page.Form{
		Title: v.uploadLaterLink().Text, Action: v.link("files/" + string(folder)),
		Fields: []page.Field{{Name: attachmentsField, Control: page.Files, Label: v.T("原文件", "Original files"),
			Hint: v.T("须与签名时的文件完全相同，文件名可以不同。",
				"Each must be exactly the file that you signed for. Its name may differ.")}},
		Buttons: []page.Button{{Label: v.T("上传", "Upload")}},
	}
	if folder == "" {
		p.Lead = v.T("只有本单位的记录所列的文件，他人才能打开。“排放数据”和“CCER”中的“全部文件”显示还缺哪些。",
			`Others can open a file only if one of your records names it. "All files" under Emissions and CCER shows what is missing.`)
		public := &page.Directory{Title: v.T("公开文件", "Public files")}
		for _, f := range []fileref.Folder{fileref.Notices, fileref.Penalties, fileref.Methodologies} {
			public.Links = append(public.Links, page.Link{Text: sharedFolders[f].In(v.Language), Href: v.link("files/" + string(f))})
		}
		p.Add(upload, public)
		return p
	}
	if p.Add(v.filesTable(files)); slices.ContainsFunc(files, func(f documents.File) bool { return v.mayUpload(f) }) {
		p.Add(upload)
	}
	return p
}

func (v *visit) filesTable(files []documents.File) *page.Table {
	t := v.table(text("记录所列文件（含以前版本）", "Named by the records, including earlier versions"),
		text("记录|文件|状态|提交单位|登记时间", "Record|File|Status|From|Booked"))
	for _, f := range files {
		link, status := v.fileLink(f.Folder, f.SHA256, f.Name), page.Tag(v.T("已上传", "Uploaded"), page.Good)
		if !f.Uploaded {
			link.Href, status = "", page.Tag(v.T("未上传", "Not uploaded"), page.Waiting)
		}
		if !f.Uploaded && v.onCopy() {
			status = page.Tag(v.T("备份中没有", "Not in the backup"), page.Waiting)
		}
		if f.Superseded {
			status = page.Tag(v.T("已被新版本替代", "Superseded"), "")
		}
		t.Row(v.recordName(&f.Ref), link, status, v.name(f.Sender), f.Time)
	}
	return t
}

func submitFiles(v *visit) {
	folder, named := v.folderFiles()
	if v.in.File(attachmentsField); v.err != nil {
		return
	}
	senders := map[string]string{}
	for _, f := range named {
		if v.mayUpload(f) {
			senders[f.SHA256] = f.Sender
		}
	}
	var files []attachment.File
	for _, chosen := range v.in.Digests(attachmentsField) {
		sum := hex.EncodeToString(chosen.Sha256)
		if folder != "" && senders[sum] == "" {
			v.in.Fail(attachmentsField, "本单位在此的记录未列出%v，或其内容已改动。没有上传任何文件，请选择原文件。",
				"None of your records here names %v, or it has changed. Nothing was uploaded: choose the original.", parse.Quote(chosen.Name))
		}
		ref := fileref.Ref{Name: chosen.Name, SHA256: sum, Sender: cmp.Or(senders[sum], v.self.Id)}
		files = append(files, attachment.File{Ref: ref, Content: v.in.Spool.Content(sum)})
	}
	if v.in.Failed() {
		return
	}
	_, err := attachment.Upload(v.r.Context(), v.config.Documents, files, func(int) {})
	if v.fail(err); err == nil {
		v.redirect(v.link("files/"+string(folder), "uploaded", 1))
	}
}

// explainService words a failure of the document service.
func (v *visit) explainService(err error) (title, remedy string) {
	switch e, _ := errors.AsType[*documents.Error](err); {
	case errors.Is(err, documents.ErrMismatch) || e.Status == http.StatusGone:
		title, remedy = v.T("保存的文件已丢失或损坏", "The stored file is lost or damaged"),
			v.T("请通知文件服务的运营方，或请提交单位重新上传。", "Notify the operator of the document service, or ask the sender to upload it again.")
	case documents.Unavailable(err):
		return v.T("文件服务暂时不可用", "The document service is unavailable"),
			v.T("请稍后重试。其他业务不受影响。", "Try again later. Other work is not affected.")
	case e.Reason == "NOT_UPLOADED":
		title, remedy = v.T("此文件尚未上传", "This file has not been uploaded"),
			v.T("提交单位可在“全部业务”的“补传文件”中上传。", `Its sender can do that under All actions, "Upload missing files".`)
	case e.Reason == documents.NotInCopy:
		title, remedy = v.T("此副本只有文件的名称和哈希值", "This copy has only the name and the hash"),
			v.T("文件保存在文件服务和登记系统的完整备份中。请向运营方索取。",
				"The files are at the document service, and in a registry backup. Ask the operator for them.")
	case e.Reason == "TOO_LARGE":
		title, remedy = v.T("文件过大", "The file is too large"), v.T("请压缩或拆分后重新选择。", "Compress or split it, and choose it again.")
	case e.Reason == "QUOTA_EXCEEDED":
		title, remedy = v.T("本单位的文件存储额度不足", "Your institution's storage quota is used up"),
			v.T("请用 carbonledger documents remove 删除未被引用的文件，或联系文件服务的运营方提高额度。",
				`Remove unused uploads with "carbonledger documents remove", or ask the operator of the document service to raise it.`)
		if _, upload := errors.AsType[*attachment.Error](err); !upload {
			title, remedy = v.T("已达到文件服务的限额", "A limit of the document service is reached"),
				v.T("请先办结或撤回部分待签业务，或稍后重试。", "Complete or withdraw some requests, or try again later.")
		}
	case e.Status == http.StatusUnauthorized || e.Status == http.StatusForbidden:
		title, remedy = v.T("您的密钥无权访问这些文件", "Your key has no access to these files"),
			v.T("请核对密钥的权限和本机时间。", "Check the key's rights, and this computer's clock.")
	default:
		title, remedy = v.T("文件服务拒绝了此请求", "The document service refused this"),
			v.T("请将以下信息告知管理员。", "Give your administrator the detail below.")
	}
	if failed, ok := errors.AsType[*attachment.Error](err); ok {
		title += v.T("：%v", ": %v", failed.File.Name)
	}
	return title, remedy
}
