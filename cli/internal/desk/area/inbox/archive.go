package inbox

import (
	"archive/zip"
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"time"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/documents"
	"carbonledger/tx"
)

// serveArchive streams a folder as a ZIP archive, with an index that also lists the absent files.
func serveArchive(v *core.Visit) *page.Page {
	folder, files := folderFiles(v)
	if v.Err != nil || folder == "" {
		return v.NotFound() // an earlier error stays
	}
	a := archive{zip.NewWriter(v.Response), documentService(v, folder), map[string]bool{"index.csv": true}}
	v.SendFile(documents.SafeName(strings.TrimPrefix(string(folder), "firms/"))+".zip", nil, nil)
	if v.Err == nil && a.write(v, files) != nil {
		panic(http.ErrAbortHandler) // the browser then discards the download
	}
	return nil
}

type archive struct {
	zip     *zip.Writer
	service *documents.Client
	// taken has the paths so far in lower case, because some file systems ignore case.
	taken map[string]bool
}

func (a *archive) write(v *core.Visit, files []documents.File) error {
	index := page.NewTable("", v.T("记录|文件|状态|路径|SHA-256|提交单位|登记时间",
		"Record|File|Status|Path|SHA-256|From|Booked"))
	for _, f := range files {
		status := fileStatus(v, &f).Text
		saved, err := a.add(v, &f)
		if documents.Lacks(err) {
			status = v.T("已丢失或损坏", "Lost or damaged")
		} else if err != nil {
			return err
		}
		index.Row(f.Record, f.Name, status, saved, f.SHA256, f.Sender, f.Time)
	}
	w, err := a.create("index.csv", v.Head.Time)
	if err != nil {
		return err
	}
	return errors.Join(index.WriteCSV(w), a.zip.Close())
}

// add copies an uploaded file, checks its hash on the way, and returns its path.
func (a *archive) add(v *core.Visit, f *documents.File) (string, error) {
	if !f.Uploaded {
		return "", nil
	}
	response, err := a.service.Open(v.Request.Context(), f.Folder, f.SHA256)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	content := bufio.NewReaderSize(response.Body, documents.HeadBytes)
	head, _ := content.Peek(documents.HeadBytes) // the copy repeats an error
	dir, name := documents.RecordPath(f.Record), documents.FileName(&f.Ref, head)
	if f.Superseded {
		dir = path.Join("superseded", dir)
	}
	saved := path.Join(dir, name)
	for n := 2; a.taken[strings.ToLower(saved)]; n++ {
		saved = path.Join(dir, fmt.Sprint(n, "-", name))
	}
	a.taken[strings.ToLower(saved)] = true
	w, err := a.create(saved, f.Time)
	if err == nil {
		_, err = io.Copy(w, content)
	}
	return saved, err
}

func (a *archive) create(name string, at tx.Instant) (io.Writer, error) {
	return a.zip.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: time.UnixMilli(int64(at))})
}
