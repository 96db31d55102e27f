package catalog

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"carbonledger/cli/internal/documents"
	"carbonledger/tx"
)

// Charge is what a file takes of a quota. The minimum bounds the number of a party's files.
func Charge(size int64) int64 { return max(size, 64<<10) }

// refundedQuotas is how many quotas a party can free in a year. Removed files stay in the backup, which this protects.
const refundedQuotas = 4

// removals sums the files that a party has removed. Those beyond the refunds remain charged.
type removals struct{ Refunded, Charged int64 }

func removalsKey(party string, year tx.Year) string {
	return fmt.Sprintf("%s%s/%d", removed, party, year)
}

// charge needs the mutex.
func (c *Catalog) charge(party string, year tx.Year, bytes int64) {
	if c.usage[party] == nil {
		c.usage[party] = map[tx.Year]int64{}
	}
	c.usage[party][year] += bytes
}

// Used returns what a party has used of a year's quota, including its uploads in progress.
func (c *Catalog) Used(party string, year tx.Year) int64 {
	return c.Reserve(party, year, 0)
}

// Reserve adds bytes to a party's usage, or with a negative number releases them. It returns the new usage.
func (c *Catalog) Reserve(party string, year tx.Year, bytes int64) int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.charge(party, year, bytes)
	r, _, _ := get[removals](c.db, removalsKey(party, year)) // an unreadable sum counts as none
	return c.usage[party][year] + r.Charged
}

// Remove forgets a deleted upload, and refunds it within the limit.
func (c *Catalog) Remove(id string, quota int64) error {
	u, found, err := c.Upload(id)
	if err := cmp.Or(err, c.SetUpload(id, nil)); err != nil || !found {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	party, _, _ := strings.Cut(id, "/")
	r, _, err := get[removals](c.db, removalsKey(party, u.Year))
	if r.Refunded/refundedQuotas < quota {
		r.Refunded += Charge(u.Size)
	} else {
		r.Charged += Charge(u.Size)
	}
	return errors.Join(err, put(c.db, removalsKey(party, u.Year), r))
}

// Parties lists those that have uploaded.
func (c *Catalog) Parties() []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Collect(maps.Keys(c.usage))
}

// DateUploads dates the uploads that this catalog did not receive itself. They count as received now, and belong to
// the year of the earliest record that names them, so that a restore does not fill this year's quotas.
func (c *Catalog) DateUploads(now documents.Clocks) error {
	years := map[string]tx.Year{}
	err := scan(c.db, uploads, "", func(id string, u Upload) error {
		if u.Received == 0 {
			years[id] = now.Ledger.Day().Year()
		}
		return nil
	})
	if err != nil || len(years) == 0 {
		return err
	}
	err = scan(c.db, mentions, "", func(_ string, file documents.File) error {
		if year, undated := years[ID(&file.Ref)]; undated {
			years[ID(&file.Ref)] = min(year, file.Time.Day().Year())
		}
		return nil
	})
	for id, year := range years {
		if u, found, _ := c.Upload(id); found && err == nil {
			u.Received, u.Year = now.Stamp(), year
			err = c.SetUpload(id, &u)
		}
	}
	return err
}
