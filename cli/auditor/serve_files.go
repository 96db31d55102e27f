package auditor

import (
	"bufio"
	"context"
	"errors"
	"io/fs"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/privatebackup"
	"carbonledger/internal/backuplayout"
	"carbonledger/internal/fileref"
	"carbonledger/node/audit"
)

// servedFilesPath is where the routes of servedFiles begin, beside those of the API.
const servedFilesPath = "/documents"

// servedFiles answers the document service's routes for listing and downloading. The names and hashes come from the
// audited log, and the contents from a registry backup. Clients verify what they download.
type servedFiles struct {
	// backup is nil if no registry backup was audited.
	backup store.Backend
	view   func() (*audit.View, error)

	// mu guards named, whose index is built at the first request.
	mu    sync.Mutex
	named evidenceFiles
}

func newServedFiles(ctx context.Context, g *access.Flags, sources []string, view func() (*audit.View, error)) *servedFiles {
	for _, source := range sources {
		b, _, err := privatebackup.Find(ctx, g, source)
		if err == nil {
			return &servedFiles{backup: b.Root, view: view}
		}
	}
	return &servedFiles{view: view}
}

func (s *servedFiles) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.named.index.remove()
}

func (s *servedFiles) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var err error
	folder, lists := strings.CutPrefix(r.URL.Path, "/v1/folders/")
	file, downloads := strings.CutPrefix(r.URL.Path, "/v1/files/")
	switch {
	case r.URL.Path == "/healthz":
	case !lists && !downloads || r.Method != http.MethodGet && r.Method != http.MethodHead:
		err = notInCopy("an audited copy only lists and downloads files: use the document service for anything else")
	case s.backup == nil:
		err = notInCopy(`this copy has only the log, with the files' names and hashes: the files are at the document service, ` +
			`and in a registry backup ("archive --private-to")`)
	case lists:
		err = s.list(w, r, fileref.Folder(folder))
	default:
		err = s.download(w, r, fileref.Folder(path.Dir(file)), path.Base(file))
	}
	if err == nil {
		return
	}
	refusal, ok := errors.AsType[*documents.Error](err)
	if !ok {
		refusal = &documents.Error{Status: http.StatusInternalServerError, Reason: "INTERNAL", Message: err.Error()}
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(refusal.Status)
	_ = documents.WriteJSON(w, refusal) // the caller may have gone
}

func notInCopy(format string, a ...any) error {
	return documents.Errorf(http.StatusNotFound, documents.NotInCopy, format, a...)
}

// files returns what a folder's records name. Uploaded says whether the backup has it.
func (s *servedFiles) files(ctx context.Context, folder fileref.Folder) ([]documents.File, error) {
	if err := folder.Check(); err != nil {
		return nil, documents.Invalid("%v", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	v, err := s.view()
	if err != nil {
		return nil, err
	}
	defer v.Close()
	if err := s.named.index.extend(ctx, v, fileSelection{}); err != nil {
		s.named.index.remove()
		s.named.index = fileIndex{}
		return nil, err
	}
	filed, err := s.named.filed(v, folder)
	all, held := []documents.File{}, map[string]bool{}
	for _, f := range filed {
		_, absent := s.backup.Stat(ctx, keyInBackup(f.Ref))
		if absent != nil && !errors.Is(absent, fs.ErrNotExist) {
			return nil, absent
		}
		held[f.SHA256] = held[f.SHA256] || absent == nil
		all = append(all, documents.File{Ref: f.Ref, Index: f.Index, Time: f.Time, Superseded: f.Superseded})
	}
	for i := range all {
		all[i].Uploaded = held[all[i].SHA256] // as in the service, any sender's upload will do
	}
	return all, err
}

func keyInBackup(f fileref.Ref) string { return path.Join(backuplayout.Documents, uploadKey(f)) }

func (s *servedFiles) list(w http.ResponseWriter, r *http.Request, folder fileref.Folder) error {
	all, err := s.files(r.Context(), folder)
	if err != nil {
		return err
	}
	return documents.WriteJSON(w, documents.Listing{Files: all})
}

func (s *servedFiles) download(w http.ResponseWriter, r *http.Request, folder fileref.Folder, sum string) error {
	all, err := s.files(r.Context(), folder)
	if err != nil {
		return err
	}
	mentions := slices.DeleteFunc(all, func(f documents.File) bool { return f.SHA256 != sum })
	if len(mentions) == 0 {
		return documents.Errorf(http.StatusNotFound, "NOT_NAMED", "no record in %s names the file %s: check the hash and the folder", folder, sum)
	}
	for _, f := range mentions {
		content, err := s.backup.Open(r.Context(), keyInBackup(f.Ref), 0)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		} else if err != nil {
			return err
		}
		defer content.Close()
		body := bufio.NewReaderSize(content, documents.HeadBytes)
		head, _ := body.Peek(documents.HeadBytes) // a short file has less
		documents.SetAttachment(w.Header(), &f.Ref, head)
		_, _ = body.WriteTo(w) // the client notices by the hash if it breaks off
		return nil
	}
	return notInCopy("the backup lacks this file, which was never uploaded, not copied yet or lost: ask the document service")
}
