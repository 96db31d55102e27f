package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"sync"

	"carbonledger/internal/policytext"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// ArchiveOptions say what an archive shall hold.
type ArchiveOptions struct {
	Policy *proof.Policy
	// Until is a day: the archive ends with the checkpoint that was kept for the
	// newest closed day which is not after it.
	Until tx.Day
	// Dir gets the archive. One that is there is verified and continued.
	Dir string
	// Progress is told how many entries are verified; nil for silence.
	Progress func(entry, size uint64)
}

// ArchiveReport is what an archive holds.
type ArchiveReport struct {
	Origin string
	Size   uint64
	Root   string
	// Day that its checkpoint was kept for, and Height of its last entry's block.
	Day    tx.Day
	Height uint64
	// Days whose kept checkpoints are in it, and Lacking those without one that counts
	// by the policy: no log had it, or its validators are of another time.
	Days, Lacking []tx.Day
	// Bytes of the tiles and bundles, Fetched those of leaves and entries that were
	// not there before.
	Bytes, Fetched int64
	// Unused says of each log that was not asked for tiles why: it could not be read, or
	// its checkpoint does not count.
	Unused []string
	// Cosigned are the cosigners of the checkpoint.
	Cosigned []proof.Cosignature
}

// daysBack is how far before Until a closed day is looked for: the longest holidays
// are shorter.
const daysBack = 60

type archiver struct {
	o      ArchiveOptions
	logs   []Log
	head   head
	to     *static
	report *ArchiveReport
	mu     sync.Mutex
	// serving are the logs in the order in which they are asked for tiles.
	serving []Log
	// sources maps the path of each file that was read to the name of the log or directory that gave it.
	sources map[string]string
}

// Archive writes the static form of a log up to a day. It trusts only the policy: every hash follows from the
// checkpoint's root, and every entry hashes to its leaf, before a file is written; the checkpoint is the last one.
func Archive(ctx context.Context, logs []Log, o ArchiveOptions) (*ArchiveReport, error) {
	a := &archiver{
		o: o, logs: slices.Clone(logs), to: newStatic(o.Dir), report: &ArchiveReport{Origin: o.Policy.Origin()},
		sources: map[string]string{},
	}
	if err := a.find(ctx); err != nil {
		return nil, err
	}
	old, err := openCopy(ctx, Directory(o.Dir), o.Policy)
	if err != nil {
		return nil, err
	}
	if err := a.extend(ctx, old); err != nil {
		if damage, ok := errors.AsType[*DamageError](err); ok {
			damage.Log = cmp.Or(a.sources[damage.Path], damage.Log)
		}
		return nil, err
	}
	if err := a.to.publish(a.head.note); err != nil {
		return nil, err
	}
	a.report.Size, a.report.Root, a.report.Cosigned = a.head.Size, fmt.Sprintf("%x", a.head.Root), a.head.cosigned
	return a.report, nil
}

// extend adds everything but the checkpoint to the archive, which ends at old.
func (a *archiver) extend(ctx context.Context, old head) error {
	switch {
	case proof.Succeeds(old.Origin, a.head.Origin):
		return fmt.Errorf("audit: %s is an archive of the log %q, not of %q: give another directory", a.o.Dir, old.Origin, a.head.Origin)
	case old.Size > a.head.Size && old.Origin != a.head.Origin:
		return beyondKept(a.o.Dir, a.head.Origin)
	}
	if err := sameHistory(ctx, old, a.head); errors.Is(err, ErrFork) || errors.Is(err, errBeyondKept) {
		return err // before any file of the directory is taken for one of the log
	}
	if old.Size > a.head.Size {
		return fmt.Errorf("audit: the archive %s has size %d already, the day %s ends with size %d: give a later --until",
			a.o.Dir, old.Size, a.report.Day, a.head.Size)
	}
	t, err := openTree(ctx, a.head, a)
	if err != nil {
		return err
	}
	if err := t.continues(ctx, old); err != nil {
		return err
	}
	t.progress = a.o.Progress
	all, err := t.walk(ctx, 0, a.write)
	if err != nil {
		return err
	}
	a.report.Height = all.height
	for _, day := range all.days {
		if err := a.keepDay(ctx, t, day); err != nil {
			return err
		}
	}
	return nil
}

// find fetches the checkpoint of the newest day that some log kept one for.
func (a *archiver) find(ctx context.Context) error {
	day := a.o.Until
	var failed error
	unused := func(log Log, err error) { // others may have it
		failed = errors.Join(failed, err)
		a.report.Unused = append(a.report.Unused, err.Error())
		a.logs = slices.DeleteFunc(a.logs, func(l Log) bool { return l == log })
	}
	for _, log := range slices.Clone(a.logs) {
		if _, err := Intact(ctx, log, a.o.Policy); err != nil {
			unused(log, err)
		}
	}
	for range daysBack {
		for _, log := range slices.Clone(a.logs) {
			b, err := log.Get(ctx, proof.KeptCheckpointPath(day))
			if absent(ctx, log, err) {
				continue
			}
			if err != nil {
				unused(log, err)
				continue
			}
			c, cosigned, err := a.o.Policy.Open(b)
			if err != nil {
				if then, _ := policytext.Claimed(b); proof.Succeeds(a.o.Policy.Origin(), then.Origin) {
					err = fmt.Errorf("%s was closed before a refounding: give the policy of then, or wait until the next day is closed", day)
				}
				unused(log, fmt.Errorf("audit: %s of %s: %w: %w", proof.KeptCheckpointPath(day), log.Name(), ErrNotCounted, err))
				continue
			}
			a.head, a.report.Day = head{Checkpoint: c, log: log, note: b, cosigned: cosigned}, day
			a.serving = append([]Log{log}, slices.DeleteFunc(slices.Clone(a.logs), func(l Log) bool { return l == log })...)
			return nil
		}
		if len(a.logs) == 0 {
			return failed
		}
		day = (day.Start() - 1).Day()
	}
	err := fmt.Errorf("audit: no log has a checkpoint that was kept for a day from %s to %s: give --until the date of a day that was closed, "+
		`or ask another validator; a copy from "audit --save" keeps none, so use a validator, an archive or a backup`, day.Next(), a.o.Until)
	if failed != nil {
		return fmt.Errorf("%w; not asked: %w", err, failed)
	}
	return err
}

// Name is that of the log that gave the checkpoint.
func (a *archiver) Name() string { return a.head.log.Name() }

// Get takes a file from the directory, or else from the first log that gives it. A log that does not is asked last
// from then on.
func (a *archiver) Get(ctx context.Context, path string) (_ []byte, failed error) {
	a.mu.Lock()
	logs := append([]Log{Directory(a.o.Dir)}, a.serving...)
	a.mu.Unlock()
	for i, log := range logs {
		b, err := log.Get(ctx, path)
		a.mu.Lock()
		if err == nil {
			a.sources[path] = log.Name()
		} else if i > 0 {
			failed = errors.Join(failed, err)
			a.serving = append(slices.DeleteFunc(a.serving, func(l Log) bool { return l == log }), log)
		}
		a.mu.Unlock()
		if err == nil || ctx.Err() != nil || i == 0 && !errors.Is(err, fs.ErrNotExist) {
			return b, err
		}
	}
	return nil, failed
}

// write stores a file that was found right.
func (a *archiver) write(t proof.Tile, b []byte) error {
	a.mu.Lock()
	a.report.Bytes += int64(len(b))
	own := a.sources[t.Path()] == a.o.Dir
	if !own && t.Level == 0 {
		a.report.Fetched += int64(len(b))
	}
	a.mu.Unlock()
	if own {
		return nil
	}
	return a.to.put(t.Path(), b)
}

// keepDay adds the checkpoint that was kept for a day, so that an archive of that day can be made from this one.
// One that is in the directory stays: validators may keep different checkpoints for one day.
func (a *archiver) keepDay(ctx context.Context, t *tree, day tx.Day) error {
	name := proof.KeptCheckpointPath(day)
	for i, log := range append([]Log{Directory(a.o.Dir)}, a.logs...) {
		b, err := a.head.note, error(nil)
		if i == 0 || day != a.report.Day {
			b, err = log.Get(ctx, name)
		}
		if i == 0 && errors.Is(err, fs.ErrNotExist) {
			continue
		}
		valid := false
		if err == nil {
			valid, err = t.checkDay(ctx, log, day, b, a.o.Policy)
		}
		if valid {
			a.report.Days = append(a.report.Days, day)
			return a.to.put(name, b)
		}
		if err != nil && (i == 0 || errors.Is(err, ErrFork)) {
			return err
		}
		if i == 0 && day != a.report.Day {
			break
		}
	}
	a.report.Lacking = append(a.report.Lacking, day)
	return ctx.Err()
}
