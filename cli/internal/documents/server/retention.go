package server

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/inbox/service"
	"carbonledger/cli/internal/documents/store"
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

// syncedClocks also brings the catalog up to date.
func (s *Server) syncedClocks(ctx context.Context) (documents.Clocks, error) {
	if err := s.sync(ctx); err != nil {
		return documents.Clocks{}, err
	}
	return s.clocks(ctx)
}

// clocksOrLocal is for work that must continue without a validator.
func (s *Server) clocksOrLocal(ctx context.Context) documents.Clocks {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	now, _ := s.clocks(ctx)
	return now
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
func (s *Server) expire(ctx context.Context, absent map[string]bool, lost func(error)) error {
	now, err := s.syncedClocks(ctx)
	if err != nil {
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
		if item := service.ItemOf(key); failures[item] == nil { // after a failure, keep the event that dates the rest
			failures[item] = s.delete(ctx, key, "expired")
			err = cmp.Or(err, failures[item])
		}
	}
	for _, party := range s.catalog.Parties() {
		err = cmp.Or(err, s.expireUploads(ctx, now, party, absent, lost))
	}
	return err
}

func (s *Server) expireUploads(ctx context.Context, now documents.Clocks, party string, absent map[string]bool, lost func(error)) error {
	old := func(t time.Time) bool { return now.Elapsed(tx.Instant(t.UnixMilli()), s.config.ExpireAfter) }
	// After a forced recovery, parties get the same time to send their lost transactions again.
	if at, err := s.catalog.Position(); err != nil || !old(at.Cut) {
		return err
	}
	uploads, _, err := s.catalog.Unnamed(ctx, party, "", math.MaxInt)
	var due []string
	for sum, u := range uploads {
		if absent[party+"/"+sum] || u.Received != 0 && now.Elapsed(u.Received, s.config.ExpireAfter) {
			due = append(due, sum)
		}
	}
	batch := deletion{server: s, party: party, sums: due, began: now, reason: "expired"}
	for _, sum := range due {
		failure := batch.delete(ctx, sum, func(e store.Entry, resent tx.Instant) error {
			// A date can only delay: an instance of release 0e068f1e rewrites a repeated upload, and writes no note.
			if absent[party+"/"+sum] || !now.Elapsed(resent, s.config.ExpireAfter) || !old(e.Modified) {
				return inUse(sum, "it was sent again")
			}
			return nil
		})
		if by := batch.references[sum]; by != "" && absent[party+"/"+sum] {
			lost(fmt.Errorf("no store has the upload %s, which %s names: ask %s to upload it again", sum, by, party))
		}
		if store.Refused(failure) != "" {
			err = failure
		} else if failure != nil && documents.StatusOf(failure) != http.StatusConflict {
			return failure
		}
	}
	return err
}
