package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox/service"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/tx"
)

const (
	// A full listing, or a pass that hashes all objects, is followed by a pause of pauseFactor times its duration.
	pauseFactor                         = 1000
	longestListPause, longestScrubPause = time.Hour, 7 * 24 * time.Hour
	// scrubSlice is how long one round hashes.
	scrubSlice = time.Second / 2
	// retryPause follows an object that the service could not supply.
	retryPause = time.Minute
)

// Copier keeps one area of a backup up to date.
type Copier struct {
	// Service has the export's token, and the address of every instance.
	Service *documents.Client
	Network tx.Domain
	Root    store.Backend
	Area    string
	Log     *slog.Logger
	// Now is the local clock for expiry.
	Now func() time.Time

	area      *Area
	cursors   map[string]string
	retention service.Retention
	// ledgerTime is that of the last listing, or 0.
	ledgerTime tx.Instant
	// wanted has the objects to copy.
	wanted map[string]retry
	// unsaved is set while the stored inventory is behind, and rewrite if its recent file cannot express the change.
	unsaved, rewrite bool
	// unhashed is the rest of the current pass. archived counts what it has skipped, and hashing is its time so far.
	unhashed          []string
	archived          int
	hashing           time.Duration
	listDue, scrubDue time.Time
	// spool uses the system's temporary directory.
	spool store.Spool
}

// retry says when to copy an object, and why if a bucket has refused it. The zero value is due at once.
type retry struct {
	at      time.Time
	refusal error
}

// Round copies what is new. Without an error, the backup has every object that the service has listed.
func (c *Copier) Round(ctx context.Context) error {
	began := time.Now()
	full := !began.Before(c.listDue)
	if full {
		if err := c.reload(ctx); err != nil {
			return err
		}
	}
	listed, logSize, listErr := c.listAll(ctx)
	if full {
		c.listDue = time.Now().Add(min(pauseFactor*time.Since(began), longestListPause))
	}
	err := c.scrub(ctx)
	if err == nil && full && listErr == nil {
		err = c.expire(ctx, listed)
	}
	err = errors.Join(err, c.copyWanted(ctx))
	if listErr == nil && logSize != c.area.LogSize {
		c.area.LogSize, c.unsaved = logSize, true
	}
	if c.unsaved || c.rewrite {
		if failure := c.area.save(ctx, c.rewrite); failure != nil {
			return errors.Join(listErr, err, failure)
		}
		c.unsaved, c.rewrite = false, false
	}
	return errors.Join(listErr, err)
}

// reload compares the backup with its inventory, and makes the next listing a full one.
func (c *Copier) reload(ctx context.Context) error {
	a, err := ReadArea(ctx, c.Root, c.Area)
	if err != nil {
		return err
	}
	if c.area != nil {
		a.LogSize = c.area.LogSize
		if c.area.unread == nil {
			a.unread = nil // its entries are in memory
		}
		for _, e := range c.area.Entries {
			a.note(e)
		}
		for key := range c.wanted {
			delete(a.Held, key) // it may be there, but damaged
		}
	}
	c.area, c.cursors, c.wanted = a, map[string]string{}, map[string]retry{}
	c.rewrite = c.rewrite || a.Damage != nil
	for key, e := range a.Entries {
		if e.Absent == "" && !a.Held[key] {
			c.wanted[key] = retry{}
		}
	}
	return nil
}

// listAll asks every instance, because a cursor shows only what one instance has written.
func (c *Copier) listAll(ctx context.Context) (listed map[string]bool, logSize uint64, err error) {
	listed, logSize = map[string]bool{}, ^uint64(0)
	for _, instance := range c.Service.URLs {
		lines, end, failure := c.list(ctx, instance)
		if failure != nil && c.cursors[instance] != "" {
			clear(c.cursors) // the others' full listings have what it wrote last
		}
		c.cursors[instance], logSize = end.Cursor, min(logSize, end.LogSize)
		c.ledgerTime, err = end.LedgerTime, errors.Join(err, failure)
		for _, line := range lines {
			listed[line.Key] = true
			c.add(line)
		}
	}
	return listed, logSize, err
}

func (c *Copier) list(ctx context.Context, instance string) (lines []Line, end Line, err error) {
	client := *c.Service
	client.URLs = []string{instance}
	address := ExportPath + c.Area + "?cursor=" + url.QueryEscape(c.cursors[instance])
	response, err := client.Do(ctx, documents.Request{Method: http.MethodGet, Path: address})
	if err != nil {
		return nil, end, err
	}
	defer response.Body.Close()
	for decoder := json.NewDecoder(response.Body); ; {
		var line Line
		switch err := decoder.Decode(&line); {
		case err != nil:
			return nil, end, fmt.Errorf("the listing of %s was interrupted: %w: see that service's log", instance, err)
		case line.Cursor != "" && line.Network != c.Network:
			return nil, end, fmt.Errorf("%s serves another network: check --documents", instance)
		case line.Cursor != "":
			return lines, line, nil
		case !fs.ValidPath(line.Key) || !strings.HasPrefix(line.Key, c.Area+"/") || !store.IsHash(path.Base(line.Key)):
			return nil, end, fmt.Errorf("%s lists the invalid key %.200q: check its stores", instance, line.Key)
		}
		lines = append(lines, line)
	}
}

func (c *Copier) add(line Line) {
	old := c.area.Entries[line.Key]
	switch {
	case (line.Absent == "" || line.Absent == documents.Missing) && !c.area.Held[line.Key]:
		c.wanted[line.Key] = retry{}
		line.Absent = documents.Missing // until it is copied
	case line.Index == 0:
	case old.Absent == documents.Missing, old.Key == "" && line.Index < c.area.LogSize:
		return // the inventory knows more than a new catalog
	}
	c.area.note(line.Entry)
	c.unsaved = c.unsaved || c.area.Entries[line.Key] != old
}

// scrub hashes the next objects. A damaged one is copied again.
func (c *Copier) scrub(ctx context.Context) error {
	if len(c.unhashed) == 0 {
		if time.Now().Before(c.scrubDue) {
			return nil
		}
		c.unhashed, c.hashing, c.archived = slices.Collect(maps.Keys(c.area.Held)), 0, 0
	}
	began := time.Now()
	for ; len(c.unhashed) > 0 && time.Since(began) < scrubSlice; c.unhashed = c.unhashed[1:] {
		key := c.unhashed[0]
		switch err := store.Verify(ctx, c.Root, prefix+key); {
		case err == nil, !c.area.Held[key]:
		case errors.Is(err, store.ErrArchived):
			c.archived++
		case Lost(err), store.Refused(err) != "":
			delete(c.area.Held, key)
			c.wanted[key] = retry{}
		default:
			return err
		}
	}
	if len(c.unhashed) == 0 && c.archived > 0 {
		c.Log.Warn("objects in an archive class were not hashed: restore them at the provider before you use the backup",
			"to", c.Root.Name(), "area", c.Area, "objects", c.archived)
	}
	c.hashing += time.Since(began)
	c.scrubDue = time.Now().Add(min(pauseFactor*c.hashing, longestScrubPause))
	return nil
}

// expire deletes the inbox objects that the service no longer has, and that are past their retention. Uploads stay.
func (c *Copier) expire(ctx context.Context, listed map[string]bool) (refused error) {
	for key, expired := range c.area.Expired(ctx, documents.Clocks{Local: c.Now(), Ledger: c.ledgerTime}, &c.retention) {
		if expired && !listed[key] {
			err := c.Root.Delete(ctx, prefix+key)
			if err == nil {
				c.Log.Info("object deleted", "from", c.Root.Name(), "key", key, "reason", "expired")
				c.forget(key)
			} else if store.Refused(err) == "" {
				return err
			}
			refused = cmp.Or(refused, err)
		}
	}
	return refused
}

func (c *Copier) forget(key string) {
	delete(c.area.Entries, key)
	delete(c.area.Held, key)
	delete(c.wanted, key)
	c.rewrite = true
}

func (c *Copier) copyWanted(ctx context.Context) error {
	var due []Entry
	for key, next := range c.wanted {
		if !time.Now().Before(next.at) {
			due = append(due, c.area.Entries[key])
		}
	}
	var mu sync.Mutex
	_, err := Restore(ctx, due, func(ctx context.Context, e Entry) error {
		size, err := c.copy(ctx, e.Key)
		mu.Lock()
		defer mu.Unlock()
		switch status := documents.StatusOf(err); {
		case err == nil:
			c.area.note(Entry{Key: e.Key, Size: size})
			c.area.Held[e.Key], c.unsaved = true, true
			delete(c.wanted, e.Key)
		case status == http.StatusNotFound && e.Absent != "" && c.Area == Inbox, isRemoved(err):
			c.forget(e.Key) // it was deleted after the listing
		case status == http.StatusNotFound, status == http.StatusGone, Lost(err):
			c.wanted[e.Key] = retry{at: time.Now().Add(retryPause)}
		case status == http.StatusConflict, store.Refused(err) != "":
			c.wanted[e.Key] = retry{time.Now().Add(retryPause), err}
		default:
			return err
		}
		return nil
	})
	if err != nil || len(c.wanted) == 0 {
		return err
	}
	first := slices.Min(slices.Collect(maps.Keys(c.wanted)))
	if refusal := c.wanted[first].refusal; refusal != nil {
		return fmt.Errorf("%d objects cannot be copied, such as: %w", len(c.wanted), refusal)
	}
	return fmt.Errorf("%d objects are missing or damaged, and the document service has no good copy, such as %s: "+
		`run "carbonledger documents check", and have the files uploaded again; if nobody can, see "Repair a copy" in backup.md`,
		len(c.wanted), first)
}

func isRemoved(err error) bool {
	refusal, ok := errors.AsType[*documents.Error](err)
	return ok && refusal.Reason == Removed
}

func (c *Copier) copy(ctx context.Context, key string) (size int64, err error) {
	address := (&url.URL{Path: ExportPath + key}).EscapedPath()
	request, client := documents.Request{Method: http.MethodGet, Path: address, Download: true}, *c.Service
	response, err := client.Do(ctx, request)
	for isRemoved(err) && len(client.URLs) > 1 { // another instance may know that it was lost
		client.URLs = client.URLs[1:]
		response, err = client.Do(ctx, request)
		if documents.Unavailable(err) {
			return 0, fs.ErrNotExist // ask again later, and go on with the other objects
		}
	}
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	err = c.spool.Receive(key, response.Body, response.ContentLength, func(content *io.SectionReader) error {
		size = content.Size()
		return store.Ensure(ctx, c.Root, prefix+key, content)
	})
	return size, err
}
