// Package readcopy copies the validators' read logs to a registry backup, in the form of internal/readbackup.
package readcopy

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"time"

	"carbonledger/cli/internal/documents/store"
	"carbonledger/cli/internal/privatebackup"
	"carbonledger/internal/readbackup"
	"carbonledger/tx"
)

// kept is how long a day's lines stay at least, as on a validator.
const kept = tx.Instant(180 * 24 * time.Hour / time.Millisecond)

var validID = regexp.MustCompile(`^[A-Za-z0-9-]+/[0-9a-f]+$`)

// writer stores pages. It reads the index for each, so a write that failed leaves nothing to undo.
type writer struct{ to *privatebackup.Backup }

func (w writer) save(ctx context.Context, key string, value any) error {
	content, err := readbackup.Encode(value)
	if err != nil {
		return err
	}
	return w.to.Root.Put(ctx, key, store.Section(content))
}

func (w writer) list(ctx context.Context) (ids []string, err error) {
	err = readbackup.Get(w.to.Read).Load(ctx, readbackup.ListKey, &ids)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return ids, err
}

// index returns a log's index. It begins a copy only where that overwrites nothing.
func (w writer) index(ctx context.Context, id string) (*readbackup.Index, error) {
	if !validID.MatchString(id) {
		return nil, fmt.Errorf("%q is not the name of a read log", id)
	}
	x := &readbackup.Index{Last: fmt.Sprintf("%064d", 0), Days: map[tx.Day]readbackup.Day{}}
	key := readbackup.IndexKey(id)
	err := readbackup.Get(w.to.Read).Load(ctx, key, x)
	if !errors.Is(err, fs.ErrNotExist) {
		return x, err
	}
	found, err := w.to.Root.List(ctx, path.Dir(key), false)
	if err != nil || len(found) > 0 {
		lost := fmt.Errorf("%s is missing: restore it, or move its directory away to copy the log again", key)
		return nil, errors.Join(err, lost)
	}
	return x, w.save(ctx, key, x)
}

// add stores a page that follows x.Cursor, and reports whether the copy is then complete.
func (w writer) add(ctx context.Context, x *readbackup.Index, p *readbackup.Page, now tx.Instant) (complete bool, err error) {
	if x.Cursor == "" && p.Lost != 0 {
		addGap(x, 0, p.Lost.Next().Start()-1, false)
	}
	known := max(x.Until, x.LastDay.Start())
	if p.Rewound {
		addGap(x, known, p.Time, true)
	}
	for line := range bytes.Lines(p.Lines) {
		if readbackup.Link(line) != x.Last {
			addGap(x, known, min(p.Time, p.Day.Next().Start()-1), false)
		}
		x.Last, x.LastDay = fmt.Sprintf("%x", sha256.Sum256(line)), p.Day
		known = max(x.Until, p.Day.Start())
	}
	if len(p.Lines) > 0 {
		if err := w.extend(ctx, x, p, now.Day()); err != nil {
			return false, err
		}
	}
	complete = x.Last == p.Last
	x.Cursor, x.Ended = p.Next, complete && p.Ended
	if complete {
		x.Until = min(p.Time, now)
	}
	return complete, w.save(ctx, readbackup.IndexKey(p.Log), x)
}

// addGap joins a gap with the last one if they overlap. A wrong clock may give the times in the wrong order.
func addGap(x *readbackup.Index, a, b tx.Instant, rewound bool) {
	g := readbackup.Gap{From: min(a, b), To: max(a, b), Rewound: rewound}
	if n := len(x.Gaps) - 1; n >= 0 && g.From >= x.Gaps[n].From && g.From <= x.Gaps[n].To && (x.Gaps[n].Rewound || !rewound) {
		x.Gaps[n].To = max(x.Gaps[n].To, g.To)
		return
	}
	x.Gaps = append(x.Gaps, g)
}

// extend appends lines to a day's last part. After a part that is full or archived, or has lost lines, it begins a new one.
func (w writer) extend(ctx context.Context, x *readbackup.Index, p *readbackup.Page, today tx.Day) (err error) {
	d, tail := x.Days[p.Day], []byte{}
	if size := d.Size - d.Tail; size > 0 && size < readbackup.PartBytes {
		tail, err = w.to.Read(ctx, readbackup.PartKey(p.Log, p.Day, d.Tail))
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, store.ErrArchived) {
			return err
		}
	}
	if int64(len(tail)) < d.Size-d.Tail {
		d.Tail = d.Size
	}
	tail = append(tail[:d.Size-d.Tail], p.Lines...)
	d.Size, d.CRC, d.Copied = d.Size+int64(len(p.Lines)), crc32.Update(d.CRC, crc32.IEEETable, p.Lines), today
	x.Days[p.Day] = d
	return w.to.Root.Put(ctx, readbackup.PartKey(p.Log, p.Day, d.Tail), store.Section(tail))
}

// register adds the logs that the list lacks, and returns the list.
func (w writer) register(ctx context.Context, ids []string) ([]string, error) {
	listed, err := w.list(ctx)
	all := slices.Compact(slices.Sorted(slices.Values(slices.Concat(listed, ids))))
	if err != nil || len(all) == len(listed) {
		return all, err
	}
	return all, w.save(ctx, readbackup.ListKey, all)
}

// expire deletes the days that are too old at a time, both by their own date and by that of their copy.
func (w writer) expire(ctx context.Context, id string, now tx.Instant) error {
	var x readbackup.Index
	err := readbackup.Get(w.to.Read).Load(ctx, readbackup.IndexKey(id), &x)
	var expired []tx.Day
	for day, d := range x.Days {
		if max(day, d.Copied) < (now - kept).Day() {
			expired = append(expired, day)
			delete(x.Days, day)
		}
	}
	if len(expired) == 0 {
		return err
	}
	last := slices.Max(expired).Next().Start() - 1
	x.Gaps = slices.DeleteFunc(x.Gaps, func(g readbackup.Gap) bool { return g.To <= last })
	addGap(&x, 0, last, false)
	if err := w.save(ctx, readbackup.IndexKey(id), &x); err != nil {
		return err
	}
	for _, day := range expired {
		parts, failed := w.to.Root.List(ctx, path.Dir(readbackup.PartKey(id, day, 0)), true)
		for _, part := range parts {
			failed = errors.Join(failed, w.to.Root.Delete(ctx, part.Key))
		}
		err = errors.Join(err, failed)
	}
	return err
}
