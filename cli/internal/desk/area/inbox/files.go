package inbox

import (
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"io"
	"mime"
	"net/http"
	"slices"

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

// viewable are the types that the desk displays. None of them is a web page, as SVG is.
var viewable = []string{"application/pdf", "image/png", "image/jpeg", "image/gif", "image/webp", "image/bmp"}

// maxViewed bounds a displayed file, which is held in memory until its hash is checked.
const maxViewed = 64 << 20

// serveFile streams a file, and checks its hash on the way. With "view" it displays a PDF or an image, in a sandbox.
func serveFile(v *core.Visit) *page.Page {
	sum, err := parse.SHA256(v.Request.PathValue("sha256"))
	if err != nil || v.Config.Documents == nil {
		return v.NotFound()
	}
	response, err := openFile(v, hex.EncodeToString(sum))
	v.Fail(err)
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	view, headOnly := v.In.Values.Has("view") && response.ContentLength < maxViewed, v.Request.Method == http.MethodHead
	ahead := int64(1 << 20) // so that a fault in a small file gets an error page
	if view && !headOnly {
		ahead = maxViewed
	}
	start, err := io.ReadAll(io.LimitReader(response.Body, ahead))
	v.Fail(err)
	if err != nil {
		return nil
	}
	kind, disposition := http.DetectContentType(start), "inline"
	if !view || len(start) == maxViewed || !slices.Contains(viewable, kind) {
		kind, disposition = "application/octet-stream", "attachment"
	}
	_, offered, _ := mime.ParseMediaType(response.Header.Get("Content-Disposition"))
	h, name := v.Response.Header(), documents.SafeName(cmp.Or(v.In.Values.Get("name"), offered["filename"]))
	h.Set("Content-Type", kind)
	h.Set("Content-Disposition", mime.FormatMediaType(disposition, map[string]string{"filename": name}))
	if view {
		h.Set("Content-Security-Policy", "sandbox; default-src 'none'; frame-ancestors 'self'")
	}
	v.Answered = true
	if headOnly {
		return nil
	}
	if _, err := io.Copy(v.Response, io.MultiReader(bytes.NewReader(start), response.Body)); err != nil {
		panic(http.ErrAbortHandler) // the browser then discards the download
	}
	return nil
}

// openFile reads a file of the form, the draft or the open request that the address names, and otherwise of a folder.
// A download may outlast the timeout of a page.
func openFile(v *core.Visit, sum string) (*http.Response, error) {
	chosen := v.In.Spool.Content(sum)
	if d, ok := v.Drafts.Get(v.In.Values.Get("draft")); ok && d.Signable() && !d.Expired() {
		chosen = signing.OriginOf(&d).Uploads.Unsent(sum)
	}
	if chosen != nil {
		return &http.Response{Body: io.NopCloser(io.NewSectionReader(chosen, 0, chosen.Size())), ContentLength: chosen.Size()}, nil
	}
	folder := fileref.Folder(v.In.Values.Get("folder"))
	c := documentService(v, folder)
	if c == nil {
		return nil, v.Err
	}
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
	p := &page.Page{Title: v.T("文件", "Files"), Caption: signing.FolderName(v, folder)}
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
		p.Lead = v.T("只有本单位的记录所列的文件，他人才能打开。",
			"Others can open a file only if one of your records names it.")
		due, warning := dueFiles(v, signing.Patiently)
		p.Add(warning...)
		if len(due) > 0 {
			p.Add(filesTable(v, text("待补传的文件", "Still to upload"), "", due))
		}
		public := &page.Directory{Title: v.T("公开文件", "Public files")}
		for _, f := range []fileref.Folder{fileref.Notices, fileref.Penalties, fileref.Methodologies} {
			public.Links = append(public.Links,
				page.Link{Text: signing.SharedFolders[f].In(v.Language), Href: v.Link("files/" + string(f))})
		}
		p.Add(upload, public)
		return p
	}
	if len(files) > 0 {
		p.Add(domain.ArchiveButton(v, folder))
	}
	p.Add(filesTable(v, text("记录所列文件（含以前版本）", "Named by the records, including earlier versions"), folder, files))
	if slices.ContainsFunc(files, func(f documents.File) bool { return mayUpload(v, f) }) {
		p.Add(upload)
	}
	return p
}

// filesTable lists files. It names the folders that are not the page's own.
func filesTable(v *core.Visit, title page.Text, own fileref.Folder, files []documents.File) *page.Table {
	t := v.Table(title, text("记录|文件|状态|提交单位|登记时间", "Record|File|Status|From|Booked"))
	for _, f := range files {
		record, link := page.Cell{Text: signing.RecordName(v, &f.Ref)}, signing.UncheckedLink(v, &f.Ref)
		if f.Folder != own {
			record.Note = signing.FolderName(v, f.Folder)
		}
		if !f.Uploaded {
			link.Href = ""
		}
		t.Row(record, link, fileStatus(v, &f), v.Name(f.Sender), f.Time)
	}
	return t
}

func fileStatus(v *core.Visit, f *documents.File) page.Cell {
	if f.Superseded {
		return page.Tag(v.T("已被新版本替代", "Superseded"), "")
	} else if f.Uploaded {
		return page.Tag(v.T("已上传", "Uploaded"), page.Good)
	}
	return page.Tag(signing.AbsentText(v), page.Bad)
}

// dueFiles returns the first files that the own party has named and not uploaded, or else a warning.
func dueFiles(v *core.Visit, w signing.Patience) ([]documents.File, []page.Block) {
	var due documents.Listing
	err := signing.AskInbox(v, w, func(ctx context.Context, c inbox.Client) error {
		return c.Service.JSON(ctx, documents.Request{Method: http.MethodGet, Path: "/v1/due"}, &due)
	})
	if err != nil {
		return nil, []page.Block{&page.Message{Tone: page.Waiting,
			Title: v.T("未能核对是否有待补传的文件。", "Whether all your files are uploaded could not be checked.")}}
	}
	slices.SortFunc(due.Files, func(a, b documents.File) int {
		return cmp.Or(cmp.Compare(a.Index, b.Index), cmp.Compare(a.Name, b.Name))
	})
	return due.Files, nil
}

func addUploadTask(v *core.Visit, a *core.Agenda) {
	due, warning := dueFiles(v, signing.Briefly)
	a.Top = append(a.Top, warning...)
	var names []string
	for _, f := range due {
		names = append(names, cmp.Or(f.Name, signing.RecordName(v, &f.Ref)))
	}
	status := v.T("%v个未上传", "%v not uploaded", len(due))
	if len(due) == documents.MaxDue {
		status = v.T("至少", "At least ") + status
	}
	if len(due) > 0 {
		a.Todo = append(a.Todo, page.Task{Link: v.UploadLaterLink(), Detail: signing.FirstFew(v, names), Status: status, Tone: page.Waiting})
	}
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
