package server

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/catalog"
	"carbonledger/cli/internal/documents/store"

	"github.com/dustin/go-humanize"
)

// uploadsDir holds PARTY/SHA256 in each store.
const uploadsDir = backup.Uploads

func keyOf(id string) string { return uploadsDir + "/" + id }

func parseHash(text string) (string, error) {
	if sum := strings.ToLower(text); store.IsHash(sum) {
		return sum, nil
	}
	return "", documents.Invalid("%.80q is not a SHA-256: give 64 hexadecimal digits", text)
}

func size(bytes int64) string { return humanize.IBytes(uint64(bytes)) }

func (s *Server) upload(w http.ResponseWriter, r *http.Request) error {
	party, length := r.PathValue("party"), r.ContentLength
	sum, err := parseHash(r.PathValue("sha256"))
	switch {
	case err != nil:
		return err
	case length < 0:
		return documents.Errorf(http.StatusLengthRequired, "LENGTH_REQUIRED", "the upload does not state its size: send Content-Length")
	case length > s.config.MaxFile:
		return documents.Errorf(http.StatusRequestEntityTooLarge, "TOO_LARGE",
			"the file has %s bytes, and the document service takes at most %s: compress or split it",
			humanize.Comma(length), size(s.config.MaxFile))
	}
	caller, err := s.authenticate(r)
	if err != nil {
		return err
	}
	if err := s.mayUploadFor(r.Context(), caller, party); err != nil {
		return err
	}
	if err := s.stores.Writable(); err != nil {
		return err
	}
	return s.uploads.run(caller.Party, func() error {
		id := party + "/" + sum
		release, err := s.reserve(party, id, length)
		if err != nil {
			return err
		}
		defer release()
		copies, err := s.receive(r.Context(), id, r.Body, length)
		if err != nil {
			return err
		}
		s.log.Info("file uploaded", "by", caller.Party, "party", party, "sha256", sum, "size", length, "copies", copies)
		return documents.WriteJSON(w, documents.Receipt{SHA256: sum, Size: length, Copies: copies})
	})
}

// uploadStatus lets a sender notice that it has uploaded another file than the one it filed.
func (s *Server) uploadStatus(w http.ResponseWriter, r *http.Request) error {
	party := r.PathValue("party")
	sum, err := parseHash(r.PathValue("sha256"))
	if err != nil {
		return err
	}
	caller, err := s.authenticate(r)
	if err != nil {
		return err
	}
	if err := s.mayUploadFor(r.Context(), caller, party); err != nil {
		return err
	}
	if err := s.sync(r.Context()); err != nil {
		return err
	}
	named, err := s.catalog.IsNamed(party + "/" + sum)
	if err != nil {
		return err
	}
	return documents.WriteJSON(w, documents.UploadStatus{Named: named})
}

// reserve holds a place in the party's quota while an upload is in progress. A repeat needs none.
func (s *Server) reserve(party, id string, length int64) (release func(), err error) {
	if old, known, err := s.catalog.Upload(id); err != nil || known && old.Size == length {
		return func() {}, err
	}
	charge := catalog.Charge(length)
	used, release := s.catalog.Reserve(party, charge)
	if used+charge > s.config.Quota {
		release()
		return nil, documents.OverQuota("%s has used %s of its quota of %s, and the file needs %s: "+
			"ask the operator of the document service to raise --quota", party, size(used), size(s.config.Quota), size(charge))
	}
	return release, nil
}

// receive also writes a file that exists. That replaces damaged copies, and restarts the time until it expires.
func (s *Server) receive(ctx context.Context, id string, body io.Reader, length int64) (copies int, err error) {
	err = s.spool.Receive(keyOf(id), body, length, func(content *io.SectionReader) error {
		return s.locks.run(ctx, id, func() (err error) {
			if copies, err = s.stores.Put(ctx, keyOf(id), content); copies == 0 {
				return err
			}
			if copies < len(s.stores.Replicas) {
				s.metrics.unreplicated.Inc()
			}
			return errors.Join(err, s.catalog.SetUpload(id, &catalog.Upload{Size: length}), s.catalog.Sync())
		})
	})
	if errors.Is(err, store.ErrDamaged) {
		err = documents.Errorf(http.StatusUnprocessableEntity, "HASH_MISMATCH",
			"the upload does not match its SHA-256, and was not stored: check that it is the right file and has not changed")
	}
	return copies, err
}
