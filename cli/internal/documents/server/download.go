package server

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/catalog"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/internal/fileref"
)

func (s *Server) download(w http.ResponseWriter, r *http.Request) error {
	dir, last := path.Split(r.PathValue("file"))
	folder := fileref.Folder(strings.TrimSuffix(dir, "/"))
	sum, err := parseHash(last)
	if err != nil {
		return err
	}
	return s.inFolder(r, folder, func(reader string) error {
		send := func() error {
			var mentions []documents.File
			err := s.catalog.Each(r.Context(), dir+sum+"/", "", func(group []documents.File) error {
				mentions = group
				return nil
			})
			if err != nil {
				return err
			}
			if mentions == nil {
				return documents.Errorf(http.StatusNotFound, "NOT_NAMED",
					"no record in %s names the file %s: check the hash and the folder", folder, sum)
			}
			return s.send(w, r, reader, mentions)
		}
		if err := send(); documents.StatusOf(err) != http.StatusNotFound {
			return err
		}
		if err := s.sync(r.Context()); err != nil {
			return err
		}
		return send()
	})
}

// downloadOwn serves a party's own upload, also before a record names it and after the party's commission has ended.
func (s *Server) downloadOwn(w http.ResponseWriter, r *http.Request) error {
	sum, err := parseHash(r.PathValue("sha256"))
	if err != nil {
		return err
	}
	caller, err := s.authenticate(r)
	if err != nil {
		return err
	}
	if caller.Party != r.PathValue("party") {
		return documents.Denied("%s may read only its own uploads: fetch other files from their folders", caller.Party)
	}
	return s.send(w, r, caller.Party, []documents.File{{Ref: fileref.Ref{Record: "upload", SHA256: sum, Sender: caller.Party}}})
}

// downloadRequested lets a signer read a file before the booking, if it could read it afterwards or must vouch for it.
func (s *Server) downloadRequested(w http.ResponseWriter, r *http.Request) error {
	caller, err := s.authenticate(r)
	if err != nil {
		return err
	}
	ref, vouches, err := s.inbox.File(r.Context(), r.PathValue("id"), caller, r.PathValue("sha256"))
	admission.Shrink(r.Context(), 0)
	if err == nil && !ref.Folder.Public() && caller.Party != ref.Sender && !vouches {
		_, err = s.authorize(r, accessTo(ref.Folder))
	}
	if err != nil {
		return err
	}
	return s.send(w, r, caller.Party, []documents.File{{Ref: *ref}})
}

// candidates returns one mention for each sender. All mentions of a hash in a folder have the same readers, so the
// upload of any of their senders will do.
func candidates(mentions []documents.File) []documents.File {
	return slices.CompactFunc(slices.Clone(mentions), func(a, b documents.File) bool { return a.Sender == b.Sender })
}

const unknownUpload = "the document service lacks this file, and does not know whether it was ever uploaded: ask %s to upload it"

// send serves a file to a party, or to the public if reader is empty.
func (s *Server) send(w http.ResponseWriter, r *http.Request, reader string, mentions []documents.File) error {
	if strings.Contains(r.Header.Get("Range"), ",") { // each range would be a request to the store
		r.Header.Del("Range")
	}
	var failure error
	for _, file := range candidates(mentions) {
		id, withheld := catalog.ID(&file.Ref), reader == "" && slices.Contains(s.config.Withhold, file.SHA256)
		if etag := `"` + file.SHA256 + `"`; !withheld && isCached(r, etag) && s.stores.Has(r.Context(), keyOf(id)) {
			w.Header().Set("ETag", etag)
			w.WriteHeader(http.StatusNotModified)
			return nil
		}
		content, err := s.stores.Read(r.Context(), keyOf(id), r.Header.Get("Range") != "" || r.Method == http.MethodHead)
		if s.restorer.refill(r.Context(), id, err) {
			content, err = s.stores.Read(r.Context(), keyOf(id), false)
		}
		if err != nil {
			failure = store.Worse(failure, s.record(r.Context(), id, store.Health{}, err))
			continue
		}
		defer content.Close()
		if reader != "" {
			s.log.Info("file read", "by", reader, "folder", file.Folder, "sha256", file.SHA256)
		} else if withheld { // after the read, so that it hides no loss
			return documents.Errorf(http.StatusUnavailableForLegalReasons, "WITHHELD", "the operator of the document service withholds this file")
		}
		if err = attach(w, r, &file.Ref, content); content.Fallback && s.stores.Complete() == nil {
			_ = http.NewResponseController(w).Flush()
			_, _ = s.repair(context.WithoutCancel(r.Context()), id) // if this fails, the next check reports the file
		}
		return err
	}
	_, isFault := errors.AsType[*store.Fault](failure)
	if isFault && store.Refused(failure) == "" && s.stores.Readable() == nil && !s.known(mentions) {
		failure = fs.ErrNotExist // the outage of one store is not why the file is absent
	}
	sender := mentions[0].Sender
	switch s.result(mentions, failure) {
	case documents.NotUploaded, documents.Superseded:
		return documents.Errorf(http.StatusNotFound, "NOT_UPLOADED",
			`%s has not uploaded this file: it can do so with "carbonledger documents upload FILE"`, sender)
	case documents.Missing, documents.Damaged:
		return documents.Errorf(http.StatusGone, "LOST",
			"the stored file is missing or damaged: notify the operator of the document service, or ask %s to upload it again", sender)
	case documents.WrittenOff:
		return documents.Errorf(http.StatusNotFound, "WRITTEN_OFF", unknownUpload, sender)
	}
	if errors.Is(failure, fs.ErrNotExist) {
		return documents.Errorf(http.StatusNotFound, "UPLOAD_UNKNOWN", unknownUpload, sender)
	}
	return failure
}

// isCached reports whether the client has the file already, so that no copy needs to be read.
func isCached(r *http.Request, etag string) bool {
	cached := r.Header.Get("If-None-Match")
	return cached == "*" || strings.Contains(cached, etag)
}

// attach sends a file so that no browser displays or runs it.
func attach(w http.ResponseWriter, r *http.Request, ref *fileref.Ref, content io.ReadSeeker) (err error) {
	var head []byte
	if ref.Name == "" {
		if head, err = io.ReadAll(io.LimitReader(content, documents.HeadBytes)); err != nil {
			return err
		}
	}
	documents.SetAttachment(w.Header(), ref, head)
	http.ServeContent(w, r, "", time.Time{}, content)
	return nil
}

// known reports whether the catalog has an upload for any of the mentions. An unreadable entry counts as one.
func (s *Server) known(mentions []documents.File) bool {
	return slices.ContainsFunc(mentions, func(f documents.File) bool {
		_, found, err := s.catalog.Upload(catalog.ID(&f.Ref))
		return found || err != nil
	})
}

// pageSize is the number of mentions after which a listing ends its page.
const pageSize = 1000

var errPageFull = errors.New("the page is full")

func (s *Server) list(w http.ResponseWriter, r *http.Request) error {
	folder, cursor := fileref.Folder(r.PathValue("folder")), r.URL.Query().Get("cursor")
	if cursor != "" && !store.IsHash(cursor) {
		return documents.Invalid("the cursor is not valid: use next of the previous page")
	}
	return s.inFolder(r, folder, func(string) error {
		if err := s.sync(r.Context()); err != nil {
			return err
		}
		if err := admission.Hold(r.Context(), pageSize*catalog.MentionMemory); err != nil {
			return err
		}
		page := documents.Listing{Files: []documents.File{}}
		err := s.catalog.Each(r.Context(), string(folder)+"/", cursor, func(mentions []documents.File) error {
			if n := len(page.Files); n >= pageSize {
				page.Next = page.Files[n-1].SHA256
				return errPageFull
			}
			uploaded := s.uploaded(r.Context(), mentions)
			for _, file := range mentions {
				file.Uploaded = uploaded
				page.Files = append(page.Files, file)
			}
			return nil
		})
		if err != nil && !errors.Is(err, errPageFull) {
			return err
		}
		return documents.WriteJSON(w, page)
	})
}

// uploaded also asks the stores, which have what another instance has received since the last sweep.
func (s *Server) uploaded(ctx context.Context, mentions []documents.File) bool {
	return s.known(mentions) || slices.ContainsFunc(candidates(mentions), func(f documents.File) bool {
		return s.stores.Has(ctx, keyOf(catalog.ID(&f.Ref)))
	})
}

// listDue shows a party the first files that it still has to upload.
func (s *Server) listDue(w http.ResponseWriter, r *http.Request) error {
	ctx := r.Context()
	caller, err := s.authenticate(r)
	if err != nil {
		return err
	}
	if err := s.sync(ctx); err != nil {
		return err
	}
	due, err := s.catalog.Due(ctx, caller.Party, documents.MaxDue, func(m []documents.File) bool { return s.uploaded(ctx, m) })
	if err != nil {
		return err
	}
	return documents.WriteJSON(w, documents.Listing{Files: due})
}
