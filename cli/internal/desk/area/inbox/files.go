package inbox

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
	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/domain"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/parse"
	"carbonledger/internal/fileref"
	"carbonledger/tx"
)

// documentService connects to the service, after checking the folder if there is one. It returns nil on failure.
func documentService(v *core.Visit, folder fileref.Folder) *documents.Client {
	if v.Config.Documents == nil || folder != "" && folder.Check() != nil {
		v.NotFound()
		return nil
	}
	c, err := attachment.Reach(v.Ctx, v.Config.Documents)
	v.Fail(err)
	return c
}

// serveFile streams a file from the service, and checks its hash on the way.
func serveFile(v *core.Visit) *page.Page {
	sum, err := parse.SHA256(v.Request.PathValue("sha256"))
	if err != nil {
		return v.NotFound()
	}
	folder := fileref.Folder(v.In.Values.Get("folder"))
	c := documentService(v, folder)
	if c == nil {
		return nil
	}
	response, err := openFile(v, c, folder, hex.EncodeToString(sum))
	v.Fail(err)
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	content := bufio.NewReaderSize(response.Body, 1<<20) // so that a fault in a small file gets an error page
	if _, err := content.Peek(content.Size()); err != nil && !errors.Is(err, io.EOF) {
		v.Fail(err)
		return nil
	}
	_, offered, _ := mime.ParseMediaType(response.Header.Get("Content-Disposition"))
	v.SendFile(documents.SafeName(cmp.Or(v.In.Values.Get("name"), offered["filename"])), nil, nil)
	if _, err := io.Copy(v.Response, content); err != nil {
		panic(http.ErrAbortHandler) // the browser then discards the download
	}
	return nil
}

// openFile reads a file of the request that the address names while that is open, and otherwise of a folder. A download
// may outlast the timeout of a page.
func openFile(v *core.Visit, c *documents.Client, folder fileref.Folder, sum string) (*http.Response, error) {
	if id, err := tx.ParseID(v.In.Values.Get("request")); err == nil {
		response, err := c.OpenIn(v.Request.Context(), inbox.FilesRoute(id), sum, false)
		if documents.StatusOf(err) != http.StatusConflict {
			return response, err
		}
	}
	return c.OpenRef(v.Request.Context(), &fileref.Ref{Folder: folder, SHA256: sum, Sender: v.Self.Id})
}

// folderFiles returns the folder that the address names, and its files with the newest of each record first.
func folderFiles(v *core.Visit) (folder fileref.Folder, files []documents.File) {
	folder = fileref.Folder(v.Request.PathValue("folder"))
	if c := documentService(v, folder); c != nil && folder != "" {
		var err error
		files, err = c.List(v.Ctx, folder)
		v.Fail(err)
	}
	slices.SortFunc(files, func(a, b documents.File) int {
		return cmp.Or(cmp.Compare(a.Record, b.Record), cmp.Compare(b.Index, a.Index), cmp.Compare(a.Name, b.Name))
	})
	return folder, files
}

// mayUpload reports whether a file is the own party's, or that of a company that was merged into it. A company cannot
// list the folder of any other company.
func mayUpload(v *core.Visit, f documents.File) bool {
	company, _ := f.Folder.Firm()
	return f.Sender == v.Self.Id || v.Is(domain.Companies...) && f.Sender == company
}

// showFiles lists a folder. Without one it only takes uploads, such as those of an action that is not booked yet.
func showFiles(v *core.Visit) *page.Page {
	folder, files := folderFiles(v)
	p := &page.Page{Title: v.T("文件", "Files"), Caption: signing.SharedFolders[folder].In(v.Language)}
	company, year := folder.Firm()
	if folder.Opening() {
		p.Caption = v.T("%v · 开户证明材料", "%v · Proof for the opening", v.Name(company))
	} else if company != "" {
		p.Caption = v.T("%v · %v年度", "%v · %v", v.Name(company), year)
	} else if number, ok := strings.CutPrefix(string(folder), "projects/"); ok {
		p.Caption = v.T("CCER项目%06v", "CCER project %06v", number)
	}
	if v.In.Values.Has("uploaded") {
		p.Add(&page.Message{Tone: page.Good, Title: v.T("所选文件已上传。", "The chosen files are uploaded.")})
	}
	upload := &page.Form{
		Title: v.UploadLaterLink().Text, Action: v.Link("files/" + string(folder)),
		Fields: []page.Field{{Name: domain.AttachmentsField, Control: page.Files, Label: v.T("原文件", "Original files"),
			Hint: v.T("须与签名时的文件完全相同，文件名可以不同。",
				"Each must be exactly the file that you signed for. Its name may differ.")}},
		Buttons: []page.Button{{Label: v.T("上传", "Upload")}},
	}
	if folder == "" {
		p.Lead = v.T("只有本单位的记录所列的文件，他人才能打开。"+
			"“排放数据”和“CCER”中的“全部文件”显示还缺哪些。",
			`Others can open a file only if one of your records names it. `+
				`"All files" under Emissions and CCER shows what is missing.`)
		public := &page.Directory{Title: v.T("公开文件", "Public files")}
		for _, f := range []fileref.Folder{fileref.Notices, fileref.Penalties, fileref.Methodologies} {
			public.Links = append(public.Links,
				page.Link{Text: signing.SharedFolders[f].In(v.Language), Href: v.Link("files/" + string(f))})
		}
		p.Add(upload, public)
		return p
	}
	p.Add(filesTable(v, files))
	if slices.ContainsFunc(files, func(f documents.File) bool { return mayUpload(v, f) }) {
		p.Add(upload)
	}
	return p
}

func filesTable(v *core.Visit, files []documents.File) *page.Table {
	t := v.Table(text("记录所列文件（含以前版本）", "Named by the records, including earlier versions"),
		text("记录|文件|状态|提交单位|登记时间", "Record|File|Status|From|Booked"))
	for _, f := range files {
		link, status := signing.FileLink(v, f.Folder, f.SHA256, f.Name), page.Tag(v.T("已上传", "Uploaded"), page.Good)
		if !f.Uploaded {
			link.Href, status = "", page.Tag(v.T("未上传", "Not uploaded"), page.Waiting)
		}
		if !f.Uploaded && v.OnCopy() {
			status = page.Tag(v.T("备份中没有", "Not in the backup"), page.Waiting)
		}
		if f.Superseded {
			status = page.Tag(v.T("已被新版本替代", "Superseded"), "")
		}
		t.Row(signing.RecordName(v, &f.Ref), link, status, v.Name(f.Sender), f.Time)
	}
	return t
}

func submitFiles(v *core.Visit) {
	folder, named := folderFiles(v)
	v.In.File(domain.AttachmentsField) // there must be one
	if v.Err != nil {
		return
	}
	senders := map[string]string{}
	for _, f := range named {
		if mayUpload(v, f) {
			senders[f.SHA256] = f.Sender
		}
	}
	var files []attachment.File
	for _, chosen := range v.In.Digests(domain.AttachmentsField) {
		sum := hex.EncodeToString(chosen.Sha256)
		if folder != "" && senders[sum] == "" {
			v.In.Fail(domain.AttachmentsField,
				"本单位在此的记录未列出%v，或其内容已改动。没有上传任何文件，请选择原文件。",
				"None of your records here names %v, or it has changed. Nothing was uploaded: choose the original.",
				parse.Quote(chosen.Name))
		}
		ref := fileref.Ref{Name: chosen.Name, SHA256: sum, Sender: cmp.Or(senders[sum], v.Self.Id)}
		files = append(files, attachment.File{Ref: ref, Content: v.In.Spool.Content(sum)})
	}
	if v.In.Failed() {
		return
	}
	_, err := attachment.Upload(v.Request.Context(), v.Config.Documents, files, func(int) {})
	v.Fail(err)
	if err == nil {
		v.Redirect(v.Link("files/"+string(folder), "uploaded", 1))
	}
}
