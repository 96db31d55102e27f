package service

import (
	"cmp"
	"context"
	"encoding/json"
	"path"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/tx"
)

const (
	day       = 24 * time.Hour
	retention = 2 * inbox.Lifetime
)

// ItemOf returns the ID of the request or application to which an object belongs.
func ItemOf(key string) string { return path.Base(path.Dir(key)) }

// KeptFor is how long an object is kept after the creation of its item.
func KeptFor(key string) time.Duration {
	if strings.HasPrefix(key, indexAddress+"/") {
		return day
	}
	return retention
}

// Retention finds the expired objects of an inbox, in the stores or in a backup. The zero value is ready for use.
type Retention struct {
	// created has the events that the last call has read, by key: the time of a creation, and 0 for any other.
	created map[string]tx.Instant
	// orphaned has, by item, when it was first found without a readable creation.
	orphaned map[string]tx.Instant
}

// Expired selects from all keys of an inbox. An item is dated by its creation event, which comes last in the result,
// so that an interrupted deletion continues. read returns verified content.
func (r *Retention) Expired(
	ctx context.Context, now documents.Clocks, keys []string, read func(context.Context, string) ([]byte, error),
) (expired []string) {
	last, items := *r, map[string]tx.Instant{}
	r.created, r.orphaned = map[string]tx.Instant{}, map[string]tx.Instant{}
	for _, key := range keys {
		created, known := last.created[key]
		if !known && isEvent(key) {
			var e event
			content, err := read(ctx, key)
			known = err == nil && json.Unmarshal(content, &e) == nil
			if e.creates() {
				created = e.Time
			}
		}
		if known {
			r.created[key] = created
			items[ItemOf(key)] = max(items[ItemOf(key)], created)
		}
	}
	for _, key := range keys {
		id := ItemOf(key)
		if items[id] == 0 && now.Ledger != 0 {
			items[id] = cmp.Or(last.orphaned[id], now.Stamp())
			r.orphaned[id] = items[id]
		}
		if now.Elapsed(items[id], KeptFor(key)) {
			expired = append(expired, key)
		}
	}
	slices.SortStableFunc(expired, func(a, b string) int { return cmp.Compare(r.created[a], r.created[b]) })
	return expired
}
