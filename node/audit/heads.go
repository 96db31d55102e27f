package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"carbonledger/tx/proof"
)

// LogSize is the size of a log's checkpoint.
type LogSize struct {
	Log  string
	Size uint64
}

// head is a log's checkpoint.
type head struct {
	proof.Checkpoint
	log      Log
	note     []byte
	cosigned []proof.Cosignature
	// unread: the log gave the checkpoint, and not its entries.
	unread bool
}

// defaultPatience is the longest time for which a validator that is not broken is
// behind the others.
const defaultPatience = 10 * time.Second

// heads fetches the checkpoints of the logs that answer, and waits until one has
// this size. What none has is for the caller to judge, but for the size of a receipt.
func (a *auditor) heads(ctx context.Context, logs []Log, least uint64) ([]head, error) {
	patience := a.o.Patience
	if patience == 0 {
		patience = defaultPatience
	}
	for deadline := time.Now().Add(patience); ; {
		all, err := a.ask(ctx, logs)
		if err != nil {
			return nil, err
		}
		switch size := all[bestOf(all)].Size; {
		case size >= least:
			return all, nil
		case time.Now().Before(deadline):
		case size < a.o.AtLeast:
			return nil, fmt.Errorf("audit: no checkpoint has the size %d that a receipt speaks of", a.o.AtLeast)
		default:
			return all, nil
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// ask fetches each log's checkpoint once, all at the same time. It is an error if no
// log answers, or if what one answers does not count.
func (a *auditor) ask(ctx context.Context, logs []Log) (all []head, err error) {
	notes, errs := make([][]byte, len(logs)), make([]error, len(logs))
	var asked sync.WaitGroup
	for i, log := range logs {
		asked.Go(func() { notes[i], errs[i] = log.Get(ctx, proof.CheckpointPath) })
	}
	asked.Wait()
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	a.report.Unused, a.report.Sizes = nil, nil
	var failed []error
	for i, log := range logs {
		if errs[i] != nil {
			failed = append(failed, errs[i])
			a.report.Unused = append(a.report.Unused, errs[i].Error())
			continue
		}
		c, cosigned, err := a.o.Policy.Open(notes[i])
		if err != nil {
			return nil, fmt.Errorf("audit: %s: %w: %w", log.Name(), ErrNotCounted, err)
		}
		all = append(all, head{Checkpoint: c, log: log, note: notes[i], cosigned: cosigned})
		a.report.Sizes = append(a.report.Sizes, LogSize{log.Name(), c.Size})
	}
	for i, log := range logs {
		// Alone, a copy without a checkpoint may be a first run that a monitor waits for, unless it was audited before.
		if errors.Is(errs[i], fs.ErrNotExist) &&
			(len(all) > 0 && hasTiles(ctx, log, errs[i]) || len(all) == 0 && a.verified.Size > 0 && stored(log)) {
			return nil, &DamageError{Log: log.Name(), Path: proof.CheckpointPath, why: fs.ErrNotExist}
		}
	}
	if len(all) == 0 {
		return nil, oneLine(failed)
	}
	return all, nil
}

// hasTiles reports whether a copy whose checkpoint was not found has tiles. Only a directory can be listed: any other
// copy is asked for its first full tile.
func hasTiles(ctx context.Context, log Log, notFound error) bool {
	_, err := log.Get(ctx, proof.Tile{Width: proof.TileWidth}.Path())
	return errors.As(notFound, new(*DamageError)) || err == nil && isCopy(log)
}

// oneLine is the error of all logs.
func oneLine(all []error) error {
	if len(all) == 0 {
		return errors.New("audit: no log is given")
	}
	joined := all[0]
	for _, err := range all[1:] {
		joined = fmt.Errorf("%w; %w", joined, err)
	}
	return &ReadError{joined}
}

// bestOf is the first of the heads that can be read with the largest size, -1 for
// none.
func bestOf(all []head) int {
	best := -1
	for i := range all {
		if !all[i].unread && (best < 0 || all[i].Size > all[best].Size) {
			best = i
		}
	}
	return best
}

func bySize(a, b head) int { return cmp.Compare(a.Size, b.Size) }

// giveUp notes that a log gave its checkpoint, but not its files.
func (a *auditor) giveUp(h *head, err error) {
	h.unread = true
	a.unread = append(a.unread, err)
	a.report.Unused = append(a.report.Unused, err.Error())
}
