package catalog

import (
	"errors"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// Record describes the catalog's record of uploads, which is the only one. The stores show what is there, not what was.
type Record struct {
	// Since is when it began. It is zero until the catalog has reached the end of the log.
	Since time.Time
	// Created is the creation time of the catalog's directory, which a copy does not keep; 0 if the system has none.
	Created int64
}

// openRecord starts a new record in a new catalog, and in a copy, which may lack any later upload.
func (c *Catalog) openRecord(dir string) error {
	stored, found, err := get[Record](c, keyRecord)
	at, positionErr := c.Position()
	err = errors.Join(err, positionErr, scan(c, unknown, "", func(string, bool) error { c.totals.Unknown++; return nil }))
	if err != nil {
		return err
	}
	c.record = Record{Created: creationTime(dir)}
	switch {
	case !found && at.Next > 0: // an earlier release has kept it
		c.record.Since = time.Now()
	case stored.Created == c.record.Created || stored.Created == 0 || c.record.Created == 0:
		c.record.Since = stored.Since
	}
	return errors.Join(put(c.db, keyRecord, c.record), c.Sync())
}

// Since returns when the record of uploads began, as the text that identifies it; "" if it has not begun.
func (c *Catalog) Since() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.record.Since.IsZero() {
		return ""
	}
	return c.record.Since.UTC().Format("2006-01-02T15:04:05.000Z")
}

// beginRecord is called at the end of the log. The first time, it marks as unknown each file that is already named and
// has no recorded upload. Of a file that is first named later, the record knows whether it was uploaded.
func (c *Catalog) beginRecord() error {
	if c.Since() != "" {
		return nil
	}
	if err := scan(c, named, "", func(id string, _ bool) error { return c.markUnknown(id) }); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.record.Since = time.Now()
	return errors.Join(put(c.db, keyRecord, c.record), c.Sync())
}

func (c *Catalog) markUnknown(id string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, uploaded, err := c.Upload(id)
	if err != nil || uploaded || c.marked(id) {
		return err
	}
	c.totals.Unknown++
	return put(c.db, unknown+id, true)
}

// clearUnknown needs the mutex.
func (c *Catalog) clearUnknown(id string) error {
	if c.totals.Unknown == 0 || !c.marked(id) {
		return nil
	}
	c.totals.Unknown--
	return c.db.Delete([]byte(unknown+id), pebble.NoSync)
}

// marked counts an unreadable entry as a mark.
func (c *Catalog) marked(id string) bool {
	_, found, err := get[bool](c, unknown+id)
	return found || err != nil
}

// Unknown reports whether an upload that is not recorded may still have happened.
func (c *Catalog) Unknown(id string) bool { return c.Since() == "" || c.marked(id) }

// Sync makes all changes durable.
func (c *Catalog) Sync() error { return c.db.LogData(nil, pebble.Sync) }
