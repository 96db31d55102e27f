package server

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/backup"
	"carbonledger/cli/internal/documents/catalog"
	"carbonledger/cli/internal/documents/store"

	"golang.org/x/sync/errgroup"
)

const (
	probeInterval = 2 * time.Second
	sweepInterval = time.Hour
	// retryInterval follows a sweep that failed.
	retryInterval = time.Minute
)

// every calls f at once and after each pause, until ctx ends.
func every(ctx context.Context, pause time.Duration, f func()) {
	for ctx.Err() == nil {
		f()
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// schedule starts the probes, the sweeps and the periodic check.
func (s *Server) schedule(ctx context.Context) {
	repeat := func(f func()) { s.background.Go(func() { every(ctx, probeInterval, f) }) }
	repeat(func() { s.stores.Probe(ctx, false) })

	var due, retry time.Time
	repeat(func() {
		now := time.Now()
		if now.Before(retry) || now.Before(due) && (!s.stores.Behind.Load() || s.stores.Complete() != nil) {
			return
		}
		due = now.Add(min(sweepInterval, s.config.ExpireAfter))
		if err := s.maintain(ctx); err != nil && ctx.Err() == nil && s.stores.Complete() == nil {
			s.log.Error("cannot bring the stores up to date", "error", err)
			due, retry = now, time.Now().Add(retryInterval)
		}
	})

	s.background.Go(func() { s.restorer.keepTrying(ctx) })

	var tried time.Time
	repeat(func() {
		interval := s.config.CheckEvery
		if interval == 0 || time.Since(s.catalog.LastCheck().Ended).Abs() < interval || time.Since(tried) < min(interval, 24*time.Hour) {
			return
		}
		if s.stores.Complete() == nil && s.follower.Sync(ctx) == nil {
			s.check(ctx, scope{}, newReport(func(documents.CheckEvent) {}, error.Error))
			tried = time.Now()
		}
	})
}

// maintain runs every hour, and when a store is back.
func (s *Server) maintain(ctx context.Context) error {
	return errors.Join(s.sweep(ctx), s.inbox.Maintain(ctx))
}

// sweep compares the listings of the stores with each other and with the catalog. It copies what one store lacks, and
// deletes expired uploads. It holds one party's listing in memory at a time.
func (s *Server) sweep(ctx context.Context) error {
	s.sweeping.Lock()
	defer s.sweeping.Unlock()
	s.stores.Behind.Store(false)
	dirs, faults := s.stores.Entries(ctx, uploadsDir, false)
	parties := s.catalog.Parties()
	for dir := range dirs {
		parties = append(parties, path.Base(dir))
	}
	slices.Sort(parties)
	var unreplicated atomic.Int64
	err := cmp.Or(cmp.Or(faults...), s.sweepInbox(ctx))
	for _, party := range slices.Compact(parties) {
		if err = cmp.Or(err, s.sweepParty(ctx, party, &unreplicated)); ctx.Err() != nil {
			s.stores.Behind.Store(true)
			return ctx.Err()
		}
	}
	s.metrics.unreplicated.Set(float64(unreplicated.Load()))
	return err
}

func (s *Server) sweepInbox(ctx context.Context) error {
	entries, faults := s.stores.Entries(ctx, "inbox", true)
	err := cmp.Or(faults...)
	for key, e := range entries {
		if len(faults) == 0 && e.Copies < len(s.stores.Replicas) {
			_, failure := s.stores.Repair(ctx, key)
			err = cmp.Or(err, onlyFault(failure))
		}
	}
	return err
}

// onlyFault drops the errors that concern one file. A check reports those.
func onlyFault(err error) error {
	if backup.Lost(err) || store.Refused(err) != "" {
		return nil
	}
	return err
}

func (s *Server) sweepParty(ctx context.Context, party string, unreplicated *atomic.Int64) error {
	known, err := s.catalog.Uploads(party)
	if err != nil {
		return err
	}
	entries, faults := s.stores.Entries(ctx, keyOf(party), true)
	for id := range known {
		if _, listed := entries[keyOf(id)]; !listed {
			entries[keyOf(id)] = store.Entry{}
		}
	}
	var workers errgroup.Group
	workers.SetLimit(parallelFiles)
	for key, e := range entries {
		workers.Go(func() error {
			id := strings.TrimPrefix(key, uploadsDir+"/")
			upload, found := known[id]
			if !found {
				if err := s.catalog.SetUpload(id, &catalog.Upload{Size: e.Size}); err != nil {
					return err
				}
			}
			if len(faults) > 0 {
				unreplicated.Add(int64(e.Copies))
				return faults[0]
			}
			if gone, err := s.expire(ctx, id, e); gone || err != nil || e.Copies == len(s.stores.Replicas) && !upload.Lost {
				return err
			}
			h, err := s.repair(ctx, id)
			if h.Copies > 0 && err != nil {
				unreplicated.Add(1)
			}
			return onlyFault(err)
		})
	}
	return workers.Wait()
}

// expire deletes an old upload if an up-to-date catalog shows that no record names it. It also forgets one that
// another instance has deleted.
func (s *Server) expire(ctx context.Context, id string, listed store.Entry) (gone bool, err error) {
	recent := func(t time.Time) bool { return time.Since(t) < s.config.ExpireAfter }
	kept := func(e store.Entry) bool {
		named, namedErr := s.catalog.IsNamed(id)
		at, positionErr := s.catalog.Position()
		// After a forced recovery, parties get the same time to send their lost transactions again.
		return named || namedErr != nil || positionErr != nil || recent(e.Modified) || recent(at.Cut)
	}
	if recent(listed.Modified) || kept(listed) || !s.follower.Current.Load() || s.follower.Sync(ctx) != nil {
		return false, ctx.Err()
	}
	err = s.locks.run(ctx, id, func() error {
		e, err := s.stores.Stat(ctx, keyOf(id))
		if err != nil || kept(e) {
			return err
		}
		if err := s.stores.Delete(ctx, keyOf(id)); err != nil {
			return err
		}
		gone = true
		s.log.Info("an upload that no record names has expired", "key", keyOf(id))
		return s.catalog.SetUpload(id, nil)
	})
	return gone, err
}
