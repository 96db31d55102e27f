package catalog

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"carbonledger/cli/internal/documents/admission"
	"carbonledger/tx"

	"github.com/cockroachdb/pebble/v2"
)

// Upload is a file that a store has held.
type Upload struct {
	Size int64
	// Lost is set while a record names it and no store has a good copy.
	Lost bool `json:",omitempty"`
	// Permanent is set once a store has had it while a record named it. No earlier removal explains its absence then.
	Permanent bool `json:",omitempty"`
	// Received starts its expiry, and Year is that of the quota that it uses. See DateUploads for those without.
	Received tx.Instant `json:",omitempty"`
	Year     tx.Year    `json:",omitempty"`
}

// Totals count all uploads. Unknown counts the absent files that were named before the record of uploads began.
type Totals struct{ Files, Bytes, Lost, Unknown int64 }

func (c *Catalog) count(id string, u Upload, sign int64) {
	party, _, _ := strings.Cut(id, "/")
	c.charge(party, u.Year, sign*Charge(u.Size))
	c.totals.Files += sign
	c.totals.Bytes += sign * u.Size
	if u.Lost {
		c.totals.Lost += sign
	}
}

// Upload looks up PARTY/SHA256.
func (c *Catalog) Upload(id string) (Upload, bool, error) { return get[Upload](c.db, uploads+id) }

// SetUpload records an upload, or forgets it if u is nil. An upload keeps its year and its latest time.
func (c *Catalog) SetUpload(id string, u *Upload) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	old, found, err := c.Upload(id)
	if u != nil {
		u.Received, u.Year = max(u.Received, old.Received), cmp.Or(old.Year, u.Year)
		u.Permanent = u.Permanent || old.Permanent
	}
	switch {
	case err != nil || found && u != nil && old == *u:
		return err
	case u == nil:
		err = c.db.Delete([]byte(uploads+id), pebble.NoSync)
	default:
		err = errors.Join(put(c.db, uploads+id, u), c.clearUnknown(id))
	}
	if err == nil && found {
		c.count(id, old, -1)
	}
	if err == nil && u != nil {
		c.count(id, *u, 1)
	}
	return err
}

// Uploads returns a party's uploads by their IDs.
func (c *Catalog) Uploads(party string) (map[string]Upload, error) {
	all := map[string]Upload{}
	return all, scan(c.db, uploads+party+"/", "", func(sum string, u Upload) error { all[party+"/"+sum] = u; return nil })
}

// EachUpload calls f with the ID of every upload.
func (c *Catalog) EachUpload(f func(id string)) error {
	return scan(c.db, uploads, "", func(id string, _ Upload) error { f(id); return nil })
}

var errPageFull = errors.New("the page is full")

// Unnamed returns a page of a party's uploads that no record names, by their hashes, and the next page's cursor.
func (c *Catalog) Unnamed(ctx context.Context, party, cursor string, limit int) (page map[string]Upload, next string, err error) {
	page = map[string]Upload{}
	err = scan(c.db, uploads+party+"/", min(cursor, beyond), func(sum string, u Upload) error {
		if len(page) == limit {
			next = sum
			return errPageFull
		}
		admission.Spend(ctx, admission.PriceEntry)
		named, err := c.IsNamed(party + "/" + sum)
		if !named {
			page[sum] = u
		}
		return err
	})
	if errors.Is(err, errPageFull) {
		err = nil
	}
	return page, next, err
}

// Totals returns the current counts.
func (c *Catalog) Totals() Totals {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.totals
}

// StoreUsed implements store.History. An unreadable entry counts as a use.
func (c *Catalog) StoreUsed(name string) bool {
	_, found, err := get[bool](c.db, stores+name)
	return found || err != nil
}

// SetStoreUsed implements store.History.
func (c *Catalog) SetStoreUsed(name string) error {
	return c.db.Set([]byte(stores+name), []byte("true"), pebble.Sync)
}

// Check is a completed check of all files.
type Check struct {
	Ended       time.Time
	NotUploaded int
}

// LastCheck returns the zero value before the first check.
func (c *Catalog) LastCheck() Check {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.check
}

// SetLastCheck records a check.
func (c *Catalog) SetLastCheck(check Check) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.check = check
	return put(c.db, keyCheck, check)
}
