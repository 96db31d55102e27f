package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"path"
	"slices"
	"strconv"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/inbox/service"
	"carbonledger/tx"
)

// clocks reads both clocks. After an error it returns only the local one.
func (s *Server) clocks(ctx context.Context) (documents.Clocks, error) {
	admission.Spend(ctx, admission.PriceQuery)
	ctx, cancel := context.WithTimeout(ctx, documents.LedgerTimeout)
	defer cancel()
	now := documents.Clocks{Local: s.inbox.Now()}
	head, err := s.relay.Head(ctx)
	if err != nil {
		return now, documents.ErrLedger
	}
	now.Ledger = head.Time
	s.metrics.year.Store(int32(head.Time.Day().Year()))
	return now, nil
}

// clocksAtOnce is for work that must continue without a validator.
func (s *Server) clocksAtOnce(ctx context.Context) documents.Clocks {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	now, _ := s.clocks(ctx)
	return now
}

// notesDir has PARTY/SHA256/TIME/HASH for an unnamed upload that its party has sent again or removed. A note tells
// every instance not to expire the file if it is present, and not to restore it if it is absent.
const notesDir = "notes"

// touch replaces the notes of an upload.
func (s *Server) touch(ctx context.Context, id string, now documents.Clocks) error {
	dir, stamp := notesDir+"/"+id, now.Stamp()
	if _, err := s.stores.PutBytes(ctx, fmt.Sprintf("%s/%d", dir, stamp), []byte(id)); err != nil {
		return err
	}
	notes, _ := s.stores.List(ctx, dir)
	for _, o := range notes {
		if timeOfNote(o.Key) < stamp {
			_ = s.stores.Delete(ctx, o.Key) // otherwise it expires
		}
	}
	return nil
}

func timeOfNote(key string) tx.Instant {
	stamp, _ := strconv.ParseInt(path.Base(path.Dir(key)), 10, 64)
	return tx.Instant(stamp)
}

// wasRemoved reports whether an upload is absent because its party has removed it.
func (s *Server) wasRemoved(ctx context.Context, id string) bool {
	notes, _ := s.stores.List(ctx, notesDir+"/"+id)
	named, err := s.catalog.IsNamed(id)
	return len(notes) > 0 && !named && err == nil
}

// delete removes an object from all stores, and logs why.
func (s *Server) delete(ctx context.Context, key, reason string) error {
	err := s.stores.Delete(ctx, key)
	if err == nil {
		s.log.Info("object deleted", "key", key, "reason", reason)
	}
	return err
}

// expire deletes the inbox items, notes and unnamed uploads whose time has passed on both clocks. It also forgets the
// unnamed uploads that are absent, which another instance has deleted. What it cannot delete waits for the next sweep.
func (s *Server) expire(ctx context.Context, absent map[string]bool) error {
	now, err := s.clocks(ctx)
	if err := cmp.Or(err, s.stores.Complete(), s.sync(ctx)); err != nil {
		return err
	}
	if err := s.catalog.DateUploads(now); err != nil {
		return err
	}
	items, faults := s.stores.Entries(ctx, backup.Inbox, true)
	if len(faults) > 0 {
		return faults[0]
	}
	expired := s.retention.Expired(ctx, now, slices.Collect(maps.Keys(items)), s.stores.GetBytes)
	notes, err := s.stores.List(ctx, notesDir)
	for _, o := range notes {
		if now.Elapsed(timeOfNote(o.Key), s.config.ExpireAfter) {
			expired = append(expired, o.Key)
		}
	}
	failures := map[string]error{}
	for _, key := range expired {
		if item := service.ItemOf(key); failures[item] == nil { // otherwise its creation must stay, to date the rest
			failures[item] = s.delete(ctx, key, "expired")
			err = cmp.Or(err, failures[item])
		}
	}
	for _, party := range s.catalog.Parties() {
		err = cmp.Or(err, s.expireUploads(ctx, now, party, absent))
	}
	return errors.Join(err, s.inbox.Maintain(ctx))
}

func (s *Server) expireUploads(ctx context.Context, now documents.Clocks, party string, absent map[string]bool) error {
	old := func(t time.Time) bool { return now.Elapsed(tx.Instant(t.UnixMilli()), s.config.ExpireAfter) }
	// After a forced recovery, parties get the same time to send their lost transactions again.
	if at, err := s.catalog.Position(); err != nil || !old(at.Cut) {
		return err
	}
	isDue := func(id string) bool {
		u, _, _ := s.catalog.Upload(id)
		return u.Received != 0 && now.Elapsed(u.Received, s.config.ExpireAfter)
	}
	uploads, _, err := s.catalog.Unnamed(ctx, party, "", math.MaxInt)
	var due []string
	for sum := range uploads {
		if id := party + "/" + sum; absent[id] || isDue(id) {
			due = append(due, sum)
		}
	}
	if err != nil || len(due) == 0 {
		return err
	}
	by, err := s.namers(ctx, now, party, due)
	for sum, namer := range by {
		if namer != "" {
			continue
		}
		id := party + "/" + sum
		err = cmp.Or(err, s.locks.run(ctx, id, func() error {
			e, err := s.stores.Stat(ctx, keyOf(id))
			notes, faults := s.stores.Entries(ctx, notesDir+"/"+id, true)
			if err := cmp.Or(err, cmp.Or(faults...)); err != nil {
				return err
			}
			if e.Copies > 0 {
				// A date can only delay: an instance of release 0e068f1e rewrites a repeated upload, and writes no note.
				if !isDue(id) || len(notes) > 0 || !old(e.Modified) {
					return nil
				}
				if err := s.delete(ctx, keyOf(id), "expired"); err != nil {
					return err
				}
			}
			return s.catalog.SetUpload(id, nil)
		}))
	}
	return err
}
