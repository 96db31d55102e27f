// Package catalog indexes the files that the ledger names and those that were uploaded. The log and the stores are
// enough to build it again, except for the record that a file was uploaded which the stores have lost.
package catalog

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/admission"
	"carbonledger/internal/fdlimit"
	"carbonledger/internal/fileref"
	"carbonledger/node/api/filedata"
	"carbonledger/tx"
	"carbonledger/tx/durable"

	"github.com/cockroachdb/pebble/v2"
)

// Keys. Values are JSON.
const (
	fromLog     = "log/"
	keyPosition = fromLog + "position"
	keyCounters = fromLog + "counters"
	mentions    = fromLog + "file/"    // FOLDER/SHA256/SENDER/RECORD NUL NAME: a documents.File
	named       = fromLog + "named/"   // SENDER/SHA256: true
	awaited     = fromLog + "awaited/" // SENDER/FOLDER/SHA256: true, if it was named before its upload
	versions    = fromLog + "version/" // FOLDER/RECORD: the index of a replaceable record's newest version
	stores      = "store/"             // NAME: true
	uploads     = "upload/"            // PARTY/SHA256: an Upload
	unknown     = "unknown/"           // PARTY/SHA256: true, if it was named before the record of uploads began
	removed     = "removed/"           // PARTY/YEAR: removals
	keyRecord   = "record"
	keySyncs    = "syncs"
	keyCheck    = "check"

	// beyond sorts after any UTF-8 text.
	beyond = "\xff"
)

// Catalog is safe for concurrent use, with one caller of Append and Reset.
type Catalog struct {
	db *pebble.DB

	mu     sync.Mutex
	usage  map[string]map[tx.Year]int64
	totals Totals
	check  Check
	record Record

	// syncs counts the calls of Sync. A copy in syncsFile, outside the database, shows if that has lost writes.
	syncing   sync.Mutex
	syncs     uint64
	syncsFile string
}

type quietLogger struct{ pebble.Logger }

func (quietLogger) Infof(string, ...any) {}

// Open opens or creates a catalog, and locks its directory.
func Open(dir string) (*Catalog, error) {
	db, err := pebble.Open(dir, &pebble.Options{
		Logger: quietLogger{pebble.DefaultLogger}, MaxOpenFiles: fdlimit.StoreFiles(),
		CacheSize: 16 << 20, // memtables count against the cache, and fill one of the default size
	})
	if durable.InUse(err) {
		return nil, fmt.Errorf("another process uses %s: give each instance its own --data", dir)
	}
	c := &Catalog{db: db, usage: map[string]map[tx.Year]int64{}, syncsFile: filepath.Clean(dir) + "-syncs"}
	if err == nil {
		c.check, _, err = get[Check](c.db, keyCheck)
		err = errors.Join(err, scan(c.db, uploads, "", func(id string, u Upload) error { c.count(id, u, 1); return nil }))
		err = errors.Join(err, c.openRecord(dir), c.indexAwaited())
		if err == nil {
			return c, nil
		}
		err = errors.Join(err, db.Close())
	}
	return nil, fmt.Errorf("cannot open the catalog %s: %w: if it is damaged, delete it, and it is rebuilt", dir, err)
}

// Close releases the directory.
func (c *Catalog) Close() error { return errors.Join(c.Sync(), c.db.Close()) }

func get[T any](from pebble.Reader, key string) (value T, found bool, err error) {
	raw, closer, err := from.Get([]byte(key))
	if errors.Is(err, pebble.ErrNotFound) {
		return value, false, nil
	} else if err != nil {
		return value, false, err
	}
	defer closer.Close()
	err = json.Unmarshal(raw, &value)
	return value, true, err
}

func put(w pebble.Writer, key string, value any) error {
	raw, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return w.Set([]byte(key), raw, pebble.NoSync)
}

// scan calls f with the rest of each key that has the prefix, from prefix+from on.
func scan[T any](r pebble.Reader, prefix, from string, f func(rest string, value T) error) error {
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: []byte(prefix + from), UpperBound: []byte(prefix + beyond)})
	if err != nil {
		return err
	}
	for it.First(); it.Valid() && err == nil; it.Next() {
		var value T
		if err = json.Unmarshal(it.Value(), &value); err == nil {
			err = f(string(it.Key()[len(prefix):]), value)
		}
	}
	return errors.Join(err, it.Close())
}

// Position is how much of the log the catalog has.
type Position struct {
	Next uint64
	// Leaf is the hash of the entry before Next.
	Leaf []byte
	// Cut is when the log was last found to have lost entries.
	Cut time.Time
	// Awaited is set if the index of awaited files is complete. Earlier releases drop it.
	Awaited bool
}

// Position returns the zero value for a new catalog.
func (c *Catalog) Position() (Position, error) {
	p, _, err := get[Position](c.db, keyPosition)
	return p, err
}

// Append adds the next page of the log.
func (c *Catalog) Append(page *filedata.ScanFilesResponse) error {
	p, err := c.Position()
	if err != nil || p.Next == page.Next {
		return err
	}
	b := c.db.NewIndexedBatch()
	defer b.Close()
	if len(page.Operations) > 0 {
		err = c.addMentions(b, page.Operations)
	}
	if err := errors.Join(err, put(b, keyPosition, Position{page.Next, page.LastLeaf, p.Cut, true})); err != nil {
		return err
	}
	return b.Commit(pebble.NoSync)
}

func (c *Catalog) addMentions(b *pebble.Batch, operations []filedata.FileOperation) error {
	counters, found, err := get[fileref.Counters](c.db, keyCounters)
	if !found {
		counters = fileref.Counters{}
	}
	for _, o := range operations {
		passed, failed := transferred(b, o.Operation.GetTransferFacility())
		err = errors.Join(err, failed)
		for _, r := range append(passed, fileref.Named(o.Sender, &o.Operation, counters)...) {
			key := mentions + strings.Join([]string{string(r.Folder), r.SHA256, r.Sender, r.Record}, "/") + "\x00" + r.Name
			err = errors.Join(err, put(b, key, documents.File{Ref: r, Index: o.Index, Time: o.Time}), put(b, named+ID(&r), true))
			err = errors.Join(err, c.await(b, documents.File{Ref: r}))
			if r.Replaceable() {
				err = errors.Join(err, put(b, versionKey(&r), o.Index))
			}
		}
	}
	return errors.Join(err, put(b, keyCounters, counters))
}

// transferred returns the buyer's mentions of a facility's current files. o may be nil.
func transferred(b *pebble.Batch, o *tx.TransferFacility) (refs []fileref.Ref, _ error) {
	if o == nil {
		return nil, nil
	}
	folder := mentions + string(fileref.FirmYear(o.From, o.Year)) + "/"
	err := scan(b, folder, "", func(_ string, file documents.File) error {
		newest, _, err := get[uint64](b, versionKey(&file.Ref))
		if r, passes := fileref.Transferred(o, file.Ref); passes && file.Index >= newest {
			refs = append(refs, r)
		}
		return err
	})
	return refs, err
}

func versionKey(r *fileref.Ref) string { return versions + string(r.Folder) + "/" + r.Record }

// Reset forgets the log, which was cut.
func (c *Catalog) Reset(now time.Time) error {
	b := c.db.NewBatch()
	defer b.Close()
	if err := errors.Join(b.DeleteRange([]byte(fromLog), []byte(fromLog+beyond), nil), put(b, keyPosition, Position{Cut: now})); err != nil {
		return err
	}
	return b.Commit(pebble.Sync)
}

// ID identifies the upload that a mention refers to: PARTY/SHA256.
func ID(r *fileref.Ref) string { return r.Sender + "/" + r.SHA256 }

// IsNamed reports whether a record names an upload.
func (c *Catalog) IsNamed(id string) (bool, error) {
	_, found, err := get[bool](c.db, named+id)
	return found, err
}

// MentionMemory estimates the bytes of a mention and its JSON.
const MentionMemory = 2 << 10

// Each calls f with the mentions of one hash in one folder at a time. The prefix is the start of "FOLDER/SHA256/", and
// after, if not empty, is the rest of the last such text to skip.
func (c *Catalog) Each(ctx context.Context, prefix, after string, f func([]documents.File) error) error {
	if after != "" {
		after += beyond
	}
	var group []documents.File
	err := scan(c.db, mentions+prefix, after, func(_ string, file documents.File) error {
		admission.Spend(ctx, 2*admission.PriceEntry)
		newest, _, err := get[uint64](c.db, versionKey(&file.Ref))
		if err := cmp.Or(err, admission.Hold(ctx, MentionMemory*int64(len(group)))); err != nil {
			return err
		}
		file.Superseded = file.Index < newest
		if len(group) > 0 && (group[0].Folder != file.Folder || group[0].SHA256 != file.SHA256) {
			err, group = f(group), nil
		}
		group = append(group, file)
		return err
	})
	if err != nil || len(group) == 0 {
		return err
	}
	return f(group)
}
