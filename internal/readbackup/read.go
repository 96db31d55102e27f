package readbackup

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"path"
	"slices"

	"carbonledger/tx"
)

// position is a place in the backup. crc covers the day's lines before offset.
type position struct {
	id     string
	day    tx.Day
	offset int64
	crc    uint32
}

// next returns the part at a position, and moves past it. After a day's last part, or an error, that is the next day.
func (at *position) next(ctx context.Context, get Get, d Day) ([]byte, error) {
	key := PartKey(at.id, at.day, at.offset)
	lines, err := get(ctx, key)
	lines = lines[:max(0, min(int64(len(lines)), d.Size-at.offset))] // the writer may be ahead of the index
	at.offset, at.crc = at.offset+int64(len(lines)), crc32.Update(at.crc, crc32.IEEETable, lines)
	if err == nil && (len(lines) == 0 || at.offset == d.Size && at.crc != d.CRC) {
		err = fmt.Errorf("%s or an earlier file of that day is damaged", key)
	}
	if err != nil || at.offset == d.Size {
		*at = position{id: at.id, day: at.day.Next()}
	}
	return lines, err
}

// Verify reads every file of the read logs in a backup, and returns each log's index by its ID. The hash chains were
// followed during the copy: their breaks are the Gaps. Without a list, as in a backup that never had read logs, the
// result is nil and the error wraps fs.ErrNotExist.
func Verify(ctx context.Context, get Get) (map[string]*Index, error) {
	var ids []string
	if err := get.Load(ctx, ListKey, &ids); err != nil {
		return nil, err
	}
	all, faults := map[string]*Index{}, []error{}
	for _, id := range ids {
		all[id] = &Index{}
		faults = append(faults, get.Load(ctx, IndexKey(id), all[id]))
		for day, d := range all[id].Days {
			for at := (position{id: id, day: day}); at.day == day; {
				_, err := at.next(ctx, get, d)
				faults = append(faults, err)
			}
		}
	}
	return all, errors.Join(faults...)
}

// Query asks for the lines of a period that the validators themselves cannot supply.
type Query struct {
	From, To tx.Day
	// Current are the IDs of the ledger's validators, and Former those of its other validators of the period. Answered
	// are those that have answered without a gap. "NAME/" in Former stands for a log of that name that is in neither list.
	Current, Former, Answered []string
	Cursor                    string
}

// Answer is a page of one validator's lines. Gaps explain why some may be missing. Next is empty at the end.
type Answer struct {
	Readable  bool
	Validator string
	Lines     []byte
	Gaps      []string
	Next      string
}

// partsPerAnswer bounds the requests to a bucket for one Answer.
const partsPerAnswer = 4

// Read returns a page. It is empty, and not Readable, if the list of logs cannot be read.
func Read(ctx context.Context, get Get, q Query) (a Answer) {
	var at position
	_, _ = fmt.Sscan(q.Cursor, &at.id, &at.day, &at.offset, &at.crc) // the first cursor is empty, and some are only an ID
	var ids []string
	a.Readable = get.Load(ctx, ListKey, &ids) == nil
	q.Former = slices.Clone(q.Former)
	for _, id := range ids {
		if i := slices.Index(q.Former, path.Dir(id)+"/"); i >= 0 && !slices.Contains(q.Current, id) && !slices.Contains(q.Former, id) {
			q.Former[i] = id
		}
	}
	ids = slices.Compact(slices.Sorted(slices.Values(append(ids, q.Former...))))
	i, found := slices.BinarySearch(ids, at.id)
	if !a.Readable || i == len(ids) {
		return a
	}
	if !found {
		at = position{id: ids[i]}
	}
	if i+1 < len(ids) {
		a.Next = ids[i+1]
	}
	a.Validator = path.Dir(at.id)
	former, answered := slices.Contains(q.Former, at.id), slices.Contains(q.Answered, at.id)
	var x Index
	if get.Load(ctx, IndexKey(at.id), &x) != nil {
		if former && !answered {
			a.Gaps = []string{"it is gone, and no copy can be read from the backup: ask its operator for its read log"}
		}
		return a
	}
	// The ledger does not list a validator that was added in a voided branch.
	gone := !answered && (former || !slices.Contains(q.Current, at.id) && x.Until >= q.From.Start())
	a.Gaps = x.gaps(q.From, q.To, gone)
	if answered && !slices.ContainsFunc(x.Gaps, func(g Gap) bool { return g.Rewound && g.To >= q.From.Start() }) {
		return a
	}
	parts := 0
	for _, day := range slices.Sorted(maps.Keys(x.Days)) {
		if day > at.day && day >= q.From && day <= q.To {
			at = position{id: at.id, day: day}
		}
		for ; at.day == day && day >= q.From && day <= q.To; parts++ {
			if parts == partsPerAnswer {
				a.Next = fmt.Sprintf("%s %d %d %d", at.id, at.day, at.offset, at.crc)
				return a
			}
			lines, err := at.next(ctx, get, x.Days[day])
			a.Lines = append(a.Lines, lines...)
			if err != nil {
				a.Gaps = append(a.Gaps, fmt.Sprintf("the backup's copy of %s is damaged or cannot be read", day))
			}
		}
	}
	return a
}

// gaps describes what is unknown of a period. A validator that is not gone reports its other gaps itself.
func (x *Index) gaps(from, to tx.Day, gone bool) (all []string) {
	end := to.Next().Start()
	for _, g := range x.Gaps {
		switch {
		case g.To < from.Start() || g.From >= end || !gone && !g.Rewound:
		case g.From == 0:
			all = append(all, fmt.Sprintf("reads up to %s have expired or were never copied to the backup", g.To))
		default:
			all = append(all, fmt.Sprintf("reads between %s and %s were lost before the backup copied them", g.From, g.To))
		}
	}
	if gone && !x.Ended && x.Until < end {
		known := max(x.Until, x.LastDay.Start(), from.Start())
		all = append(all, fmt.Sprintf("it is gone, and nothing is known of its reads from %s on", known))
	}
	return all
}
