package backup

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox/service"
	"carbonledger/cli/internal/documents/store"
	"carbonledger/internal/backuplayout"
	"carbonledger/tx"
)

// inventory lists what an area should hold. Without it, a lost file would look like one that nobody has uploaded.
type inventory struct {
	// LogSize is the number of log entries that it covers: a file that only they name, and that it lacks, was not uploaded.
	LogSize uint64           `json:"log_size"`
	Entries map[string]Entry `json:"entries"`
}

// Area is the uploads or the inbox of a backup.
type Area struct {
	inventory
	// Held has the keys of the objects that are there, with the right size.
	Held map[string]bool
	// Damage is set if the inventory is incomplete. It then covers no log entry.
	Damage error

	root store.Backend
	name string
	// recent has the entries that changed since the whole inventory was written.
	recent map[string]Entry
	// unread is set if the bucket has refused a file of the inventory. Saving would lose its entries.
	unread error
}

const (
	prefix = backuplayout.Documents + "/"
	// An inventory has two files, so that a new object does not rewrite all of it.
	wholeFile, recentFile = "-inventory.json.gz", "-recent.json.gz"
	maxRecent             = 1000
)

// ReadArea reads the inventory and lists the objects. It fails only if the backup is unavailable.
func ReadArea(ctx context.Context, root store.Backend, name string) (*Area, error) {
	a := &Area{inventory: inventory{Entries: map[string]Entry{}}, Held: map[string]bool{}, root: root, name: name}
	// The writer uses the opposite order, so a reader misses nothing.
	recent, recentErr := a.load(ctx, recentFile)
	whole, wholeErr := a.load(ctx, wholeFile)
	objects, err := root.List(ctx, prefix+name, true)
	if err := errors.Join(recentErr, wholeErr, err); err != nil {
		return nil, err
	}
	a.recent = map[string]Entry{}
	for _, e := range whole.Entries {
		a.Entries[e.Key] = e
	}
	for _, e := range recent.Entries {
		a.note(e)
	}
	for _, o := range objects {
		o.Key = strings.TrimPrefix(o.Key, prefix)
		if e := a.Entries[o.Key]; store.IsHash(path.Base(o.Key)) && (e.Key == "" || e.Absent != "" || e.Size == o.Size) {
			a.Held[o.Key] = true
			a.note(EntryOf(o))
		}
	}
	if a.Damage == nil {
		a.LogSize = recent.LogSize
	}
	return a, nil
}

func (a *Area) load(ctx context.Context, file string) (found inventory, err error) {
	var packed, text []byte
	body, err := a.root.Open(ctx, prefix+a.name+file, 0)
	if err == nil {
		defer body.Close()
		packed, err = io.ReadAll(body)
	}
	if store.Refused(err) != "" {
		a.Damage, a.unread = err, err
		return found, nil
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return found, err
	}
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	if err == nil {
		text, err = io.ReadAll(unpacked) // which compares the checksum
	}
	if err != nil || json.Unmarshal(text, &found) != nil {
		a.Damage = fmt.Errorf("%s of %s is missing or damaged", prefix+a.name+file, a.root.Name())
	}
	return found, nil
}

// note adds an entry. It never forgets that an object was stored, or when that was first.
func (a *Area) note(e Entry) {
	old, found := a.Entries[e.Key]
	if !old.Time.IsZero() && (e.Time.IsZero() || !e.Time.Before(old.Time)) {
		e.Time = old.Time
	}
	if e != old && (!found || old.Absent != "" || e.Absent == "") {
		a.Entries[e.Key], a.recent[e.Key] = e, e
	}
}

// Expired returns the keys of the inbox objects that are no longer kept.
func (a *Area) Expired(ctx context.Context, now documents.Clocks, r *service.Retention) map[string]bool {
	if a.name != Inbox {
		return nil
	}
	expired := map[string]bool{}
	for key, e := range a.Entries { // the inventory dates only what is gone already
		expired[key] = !a.Held[key] && now.Elapsed(tx.Instant(e.Time.UnixMilli()), service.KeptFor(key))
	}
	read := func(ctx context.Context, key string) ([]byte, error) {
		var content bytes.Buffer
		err := store.Copy(ctx, a.root, prefix+key, &content)
		return content.Bytes(), err
	}
	for _, key := range r.Expired(ctx, now, slices.Collect(maps.Keys(a.Entries)), read) {
		expired[key] = true
	}
	return expired
}

// save writes the changes, or the whole inventory.
func (a *Area) save(ctx context.Context, whole bool) error {
	if a.unread != nil {
		return a.unread
	}
	if whole || len(a.recent) > maxRecent {
		if err := a.write(ctx, wholeFile, a.inventory); err != nil {
			return err
		}
		clear(a.recent)
	}
	return a.write(ctx, recentFile, inventory{a.LogSize, a.recent})
}

func (a *Area) write(ctx context.Context, file string, content inventory) error {
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	if err := errors.Join(json.NewEncoder(packer).Encode(content), packer.Close()); err != nil {
		return err
	}
	return a.root.Put(ctx, prefix+a.name+file, store.Section(packed.Bytes()))
}
