package web

import (
	"cmp"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"regexp"
	"strings"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/internal/fileref"
	"carbonledger/tx"
)

const (
	// maxDownloads keeps downloads from using up the connections that pages need.
	maxDownloads = 64
	// A download ends when it is downloadGrace behind slowestDownload, in bytes a second.
	slowestDownload = 16 << 10
	downloadGrace   = 30 * time.Second
)

// fileLink is the argument of the template "file". Without an address it is plain text.
type fileLink struct{ Address, Text string }

// Link returns a link to a file of a public folder. It is made from the ledger alone: no page waits for the service.
func (v *view) Link(folder fileref.Folder, sha256 []byte, text string) fileLink {
	if !v.HasFiles || len(sha256) == 0 {
		return fileLink{Text: text}
	}
	return fileLink{v.To(fmt.Sprintf("/files/%s/%x", folder, sha256)), text}
}

// ProjectLink is Link for a file of a CCER project.
func (v *view) ProjectLink(project tx.ProjectNumber, sha256 []byte, text string) fileLink {
	return v.Link(fileref.Project(project), sha256, text)
}

var filePath = regexp.MustCompile(`^(.+)/([0-9a-f]{64})$`)

// serveFile streams a public file from the document service, which visitors need not be able to reach.
func (s *Site) serveFile(w http.ResponseWriter, r *http.Request, l language) {
	parts := filePath.FindStringSubmatch(r.PathValue("file"))
	if s.Documents == nil || parts == nil {
		s.refuse(w, r, l, errNoPage)
		return
	}
	folder, sum := fileref.Folder(parts[1]), parts[2]
	if folder.Check() != nil || !folder.Public() {
		s.refuse(w, r, l, errNoPage)
		return
	}
	select {
	case s.downloads <- struct{}{}:
		defer func() { <-s.downloads }()
	default:
		s.refuseFile(w, r, l, sum, http.StatusServiceUnavailable)
		return
	}
	request := documents.Request{
		Method: r.Method, Path: documents.FileURL("", folder, sum), Header: http.Header{}, Anonymous: true, Download: true,
	}
	copyHeaders(request.Header, r.Header, "Range", "If-Range")
	// A service that trusts the site as a proxy then limits each visitor, not the site as a whole.
	visitor, _, _ := net.SplitHostPort(r.RemoteAddr)
	request.Header.Set("X-Forwarded-For", strings.Join(append(r.Header.Values("X-Forwarded-For"), visitor), ", "))
	answer, err := s.Documents.Do(r.Context(), request)
	if err != nil {
		s.refuseFile(w, r, l, sum, documents.StatusOf(err))
		return
	}
	defer answer.Body.Close()
	h := w.Header()
	copyHeaders(h, answer.Header, "Content-Length", "Content-Range", "Accept-Ranges", "ETag")
	// The file shares the site's origin, so the site itself keeps it inert, whatever the service sends.
	_, disposition, _ := mime.ParseMediaType(answer.Header.Get("Content-Disposition"))
	name := cmp.Or(disposition["filename"], sum)
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	h.Set("Content-Type", "application/octet-stream")
	h.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'; sandbox")
	h.Set("Cache-Control", "no-cache") // the operator may withhold a file later
	w.WriteHeader(answer.StatusCode)
	if _, err := io.Copy(&pacedWriter{w, time.Now().Add(downloadGrace)}, answer.Body); err != nil {
		panic(http.ErrAbortHandler) // a partial file must not look complete
	}
}

func copyHeaders(to, from http.Header, names ...string) {
	for _, name := range names {
		if value := from.Get(name); value != "" {
			to.Set(name, value)
		}
	}
}

// pacedWriter replaces the server's write timeout, which is too short for large files, with a minimum rate.
type pacedWriter struct {
	w        http.ResponseWriter
	deadline time.Time
}

func (p *pacedWriter) Write(b []byte) (int, error) {
	p.deadline = p.deadline.Add(time.Duration(len(b)) * time.Second / slowestDownload)
	// A fast start earns no long pause.
	if latest := time.Now().Add(2 * downloadGrace); p.deadline.After(latest) {
		p.deadline = latest
	}
	_ = http.NewResponseController(p.w).SetWriteDeadline(p.deadline) // unsupported only by writers without a timeout
	return p.w.Write(b)
}

// refuseFile explains a status of the service. The service's own message may name internal addresses.
func (s *Site) refuseFile(w http.ResponseWriter, r *http.Request, l language, sum string, status int) {
	v := &view{asked: &asked{language: l, Path: "/files/" + r.PathValue("file")}, Of: sum}
	switch status {
	case http.StatusNotFound:
		v.Problem = l.T("该文件尚未上传，或没有公开记录载明该文件。请联系记录的发布方上传或提供。",
			"This file has not been uploaded, or no public record names it. Ask the publisher of the record to upload it or to send you a copy.")
	case http.StatusGone:
		v.Problem = l.T("文件服务中已没有该文件的完好副本。请告知本网站的运营方；发布方可以重新上传。",
			"The document service has no intact copy of this file. Notify the operator of this site. The publisher can upload it again.")
	case http.StatusUnavailableForLegalReasons:
		v.Problem = l.T("运营方已停止提供该文件。", "The operator withholds this file.")
	case http.StatusRequestedRangeNotSatisfiable:
		v.Problem = l.T("请求的范围超出了文件，请重新下载。", "The requested range is outside the file. Start the download again.")
	default:
		status = http.StatusServiceUnavailable
		v.Problem = l.T("文件服务繁忙或暂时不可用，请稍后再试。", "The document service is busy or unavailable. Try again later.")
		w.Header().Set("Retry-After", "30")
	}
	s.sendProblem(w, r, v, "no-file", status)
}
