package readcopy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"sync"
	"time"

	"carbonledger/cli/internal/privatebackup"
	"carbonledger/internal/readbackup"
	"carbonledger/node/remote"
	"carbonledger/tx"
)

const (
	// fetchTime bounds how long a validator that does not answer delays the next round.
	fetchTime = 3 * time.Second
	// pagesPerRound keeps a long backlog from delaying the other validators' lines.
	pagesPerRound = 32
)

// Copier keeps one backup's read logs up to date.
type Copier struct {
	// Validators each fetch a path of a validator's JSON API, with a token for ListReads.
	Validators []readbackup.Get
	To         *privatebackup.Backup
	Now        func() time.Time

	// logs has the ID that each of Validators last returned, by its position.
	logs sync.Map
	// locks has a mutex for each ID, because two addresses may lead to one validator.
	locks   sync.Map
	expired tx.Day
}

// Round copies what is new. It returns nil only if the log of every validator on the ledger was copied to its end.
func (c *Copier) Round(ctx context.Context) error {
	pages, faults := make([]*readbackup.Page, len(c.Validators)), make([]error, len(c.Validators))
	var all sync.WaitGroup
	for i := range c.Validators {
		all.Go(func() { pages[i], faults[i] = c.copy(ctx, i) })
	}
	all.Wait()
	var reached, complete, needed []string
	var ledgerTime tx.Instant
	for i, p := range pages {
		if p == nil {
			continue
		}
		reached, needed, ledgerTime = append(reached, p.Log), append(needed, p.Current...), max(ledgerTime, p.LedgerTime)
		if faults[i] == nil {
			complete = append(complete, p.Log)
		}
	}
	w := writer{c.To}
	listed, err := w.register(ctx, reached)
	if now := min(c.now(), ledgerTime); err == nil && now.Day() > c.expired {
		c.expired = now.Day()
		for _, id := range listed {
			err = errors.Join(err, w.expire(ctx, id, now))
		}
	}
	if len(needed) == 0 {
		return errors.Join(err, errors.New("no validator that is ready has sent its read log"), errors.Join(faults...))
	}
	needed = slices.DeleteFunc(needed, func(id string) bool { return slices.Contains(complete, id) })
	slices.Sort(needed)
	if len(needed) > 0 {
		lag := fmt.Errorf("the read logs %v are not up to date: give the address of every validator", slices.Compact(needed))
		return errors.Join(err, lag, errors.Join(faults...))
	}
	return err
}

func (c *Copier) now() tx.Instant { return tx.Instant(c.Now().UnixMilli()) }

// copy returns the last page that it stored from a validator, and an error unless the copy is complete.
func (c *Copier) copy(ctx context.Context, i int) (last *readbackup.Page, err error) {
	for range pagesPerRound {
		p, complete, err := c.step(ctx, i)
		if err != nil {
			return last, err
		}
		if complete {
			return p, nil
		}
		if last != nil && p != nil && p.Next == last.Next {
			break
		}
		last = p
	}
	return last, errors.New("a read log has a backlog, or its last line is lost")
}

// step copies one page. If the address leads to another log than before, it only notes that.
func (c *Copier) step(ctx context.Context, i int) (p *readbackup.Page, complete bool, err error) {
	w, x := writer{c.To}, &readbackup.Index{}
	id, known := c.logs.Load(i)
	if known {
		lock, _ := c.locks.LoadOrStore(id, &sync.Mutex{})
		lock.(*sync.Mutex).Lock()
		defer lock.(*sync.Mutex).Unlock()
		if x, err = w.index(ctx, id.(string)); err != nil {
			c.logs.Delete(i)
			return nil, false, err
		}
	}
	if p, err = fetch(ctx, c.Validators[i], x.Cursor); err != nil {
		return nil, false, err
	}
	if id != p.Log {
		c.logs.Store(i, p.Log)
		return nil, false, nil
	}
	complete, err = w.add(ctx, x, p, c.now())
	return p, complete, err
}

func fetch(ctx context.Context, get readbackup.Get, cursor string) (p *readbackup.Page, err error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTime)
	defer cancel()
	text, err := get(ctx, "v1/reads?copy=true&cursor="+url.QueryEscape(cursor))
	if errors.Is(err, remote.ErrUnauthorized) || errors.Is(err, remote.ErrForbidden) {
		return nil, errors.New("a validator refuses its read log: use an auditor's key, or a token that also opens ListReads")
	} else if err != nil {
		return nil, err
	}
	var answer struct{ Copy []byte }
	p = &readbackup.Page{}
	if err := json.Unmarshal(text, &answer); err != nil {
		return nil, err
	}
	return p, json.Unmarshal(answer.Copy, p)
}
