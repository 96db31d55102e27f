package server

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"strings"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/catalog"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/state/disk"
	"carbonledger/tx"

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
	caller, err := s.uploader(r)
	if err != nil {
		return err
	}
	ctx, id := r.Context(), party+"/"+sum
	now, err := s.clocks(ctx)
	if err := cmp.Or(err, s.stores.Writable()); err != nil {
		return err
	}
	release, err := s.reserve(ctx, party, id, length, now.Ledger.Day().Year())
	if err != nil {
		return err
	}
	defer release()
	copies, err := s.receive(ctx, id, r.Body, length, now)
	if err != nil {
		return err
	}
	s.log.Info("file uploaded", "by", caller.Party, "party", party, "sha256", sum, "size", length, "copies", copies)
	return documents.WriteJSON(w, documents.Receipt{SHA256: sum, Size: length, Copies: copies})
}

// uploadStatus lets a sender notice that it has uploaded another file than the one it filed.
func (s *Server) uploadStatus(w http.ResponseWriter, r *http.Request) error {
	party := r.PathValue("party")
	sum, err := parseHash(r.PathValue("sha256"))
	if err != nil {
		return err
	}
	if _, err := s.uploader(r); err != nil {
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

func (s *Server) quota(party string) int64 {
	return cmp.Or(s.config.PartyQuotas[party], s.config.Quota)
}

// spoolShare divides the free space of the spool's disk. The spool reserves each upload twice.
const spoolShare = 4

// reserve holds room in the spool and in the party's quota while an upload is in progress. A repeat needs no quota.
func (s *Server) reserve(ctx context.Context, party, id string, length int64, year tx.Year) (release func(), err error) {
	if free, err := disk.Free(s.config.Data); err == nil {
		if err := admission.HoldSpool(ctx, length, int64(free/spoolShare)); err != nil {
			return nil, err
		}
	}
	if old, known, err := s.catalog.Upload(id); err != nil || known && old.Size == length {
		return func() {}, err
	}
	charge := catalog.Charge(length)
	release = func() { s.catalog.Reserve(party, year, -charge) }
	if used := s.catalog.Reserve(party, year, charge); used > s.quota(party) {
		release()
		return nil, documents.OverQuota("%s has used %s of its quota of %s for %d, and the file needs %s: "+
			`see "carbonledger documents quota" for uploads that you can remove, or ask the service's operator for a --party-quota`,
			party, size(used-charge), size(s.quota(party)), year, size(charge))
	}
	return release, nil
}

// receive stores a file. A repeat replaces damaged copies, and restarts the time until the file expires.
func (s *Server) receive(ctx context.Context, id string, body io.Reader, length int64, now documents.Clocks) (copies int, err error) {
	err = s.spool.Receive(keyOf(id), body, length, func(content *io.SectionReader) error {
		return s.locks.run(ctx, id, func() (err error) {
			now.Local = s.inbox.Now() // the transfer may have taken long
			if s.needsNote(ctx, id) {
				if err := s.writeNote(ctx, id, noteResent, now); err != nil {
					return err
				}
			}
			if copies, err = s.stores.Put(ctx, keyOf(id), content); copies == 0 {
				return err
			}
			if copies < len(s.stores.Replicas) {
				s.metrics.unreplicated.Inc()
			}
			upload := catalog.Upload{Size: length, Received: now.Stamp(), Year: now.Ledger.Day().Year()}
			return errors.Join(err, s.catalog.SetUpload(id, &upload), s.catalog.Sync())
		})
	})
	if errors.Is(err, store.ErrDamaged) {
		err = documents.Errorf(http.StatusUnprocessableEntity, "HASH_MISMATCH",
			"the upload does not match its SHA-256, and was not stored: check that it is the right file and has not changed")
	}
	return copies, err
}
