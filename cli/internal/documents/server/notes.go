package server

import (
	"context"
	"fmt"
	"path"
	"strconv"

	"carbonledger/cli/internal/documents"
	"carbonledger/tx"
)

// notesDir has PARTY/SHA256/KIND/TIME/HASH. A note tells every instance not to expire an unnamed upload that its party
// has sent again, and not to restore or miss one that was deleted on purpose.
const notesDir, noteResent, noteRemoved = "notes", "resent", "removed"

// needsNote reports whether an upload repeats one that was removed, or that could expire.
func (s *Server) needsNote(ctx context.Context, id string) bool {
	named, _ := s.catalog.IsNamed(id)
	if named || !s.stores.Has(ctx, keyOf(id)) {
		return s.wasRemoved(ctx, id)
	}
	_ = s.sync(ctx) // a record may just have named it; after an error, a note does no harm
	named, _ = s.catalog.IsNamed(id)
	return !named
}

// writeNote replaces the notes of an upload.
func (s *Server) writeNote(ctx context.Context, id, kind string, now documents.Clocks) error {
	dir, stamp := notesDir+"/"+id, now.Stamp()
	key, err := s.stores.PutBytes(ctx, fmt.Sprintf("%s/%s/%d", dir, kind, stamp), []byte(id))
	if err != nil {
		return err
	}
	notes, _ := s.stores.List(ctx, dir)
	for _, o := range notes {
		if o.Key != key && timeOfNote(o.Key) <= stamp {
			_ = s.stores.Delete(ctx, o.Key) // if this fails, the note expires later
		}
	}
	return nil
}

func timeOfNote(key string) tx.Instant {
	stamp, _ := strconv.ParseInt(path.Base(path.Dir(key)), 10, 64)
	return tx.Instant(stamp)
}

// notes returns the time of an upload's newest note of each kind.
func (s *Server) notes(ctx context.Context, id string) (map[string]tx.Instant, error) {
	objects, err := s.stores.List(ctx, notesDir+"/"+id)
	times := map[string]tx.Instant{}
	for _, o := range objects {
		kind := path.Base(path.Dir(path.Dir(o.Key)))
		times[kind] = max(times[kind], timeOfNote(o.Key))
	}
	return times, err
}

// wasRemoved reports whether an upload was deleted on purpose, and has not been sent since.
func (s *Server) wasRemoved(ctx context.Context, id string) bool {
	notes, _ := s.notes(ctx, id)
	u, _, err := s.catalog.Upload(id)
	return notes[noteRemoved] > notes[noteResent] && notes[noteRemoved] >= u.Received && !u.Permanent && err == nil
}
