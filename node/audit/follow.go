package audit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"carbonledger/tx"
	"carbonledger/tx/proof"

	"golang.org/x/sync/errgroup"
)

// Store keeps a copy of a log: a directory, or a bucket.
type Store interface {
	Log
	// Create stores a file. One that is there already stays: it is an error if it differs.
	Create(ctx context.Context, path string, content []byte) error
	// Publish stores the checkpoint, once everything that was created before is safe. It
	// is the one file that is replaced.
	Publish(ctx context.Context, note []byte) error
	// Tidy removes what was stored of a tile before it was full.
	Tidy(ctx context.Context, full proof.Tile) error
}

// preparer is a Store that must be checked before its first use.
type preparer interface {
	Prepare(ctx context.Context) error
}

// Follower keeps a copy of a log in a store, seconds behind it. It believes the policy
// alone: a file is stored after its hashes led to the root of a checkpoint that counts, and
// the checkpoint after all that it covers. A crash leaves an older checkpoint, and files that
// the next start finds right.
type Follower struct {
	Policy *proof.Policy
	Logs   []Log
	To     Store

	// policy also knows the changes of validators in the copy, so that replaced keys cannot extend it.
	policy *proof.Policy
	have   head
	// opened is set while have is known to be the store's checkpoint.
	opened bool
	// untidy is set if an interrupted round may have left partial versions of any tile.
	untidy bool
	// tidied is the size up to which partial tiles were removed; 0 before the store was read.
	tidied uint64
	// lacking are closed days whose checkpoints no log has kept yet.
	lacking []tx.Day
}

// Followed is how far a copy is.
type Followed struct {
	To string
	// Size of the copy, Added of that by the last round.
	Size, Added uint64
	// Warning tells why superseded partial tiles could not be removed. The copy is complete all the same.
	Warning error
}

// Round copies what is new since the last one. After an error the copy is still complete up to its checkpoint: try
// again.
func (f *Follower) Round(ctx context.Context) (done Followed, err error) {
	done.To, done.Size = f.To.Name(), f.have.Size
	if err := f.open(ctx); err != nil {
		return done, err
	}
	done.Size = f.have.Size
	f.updatePolicy()
	newest, err := f.newest(ctx)
	if err == nil && newest.Size <= f.have.Size && newest.Origin != f.have.Origin && f.have.Size > 0 {
		err = beyondKept(f.To.Name(), newest.Origin) // the new log includes the refounding, so it is longer than what was kept
	}
	if err != nil || newest.Size <= f.have.Size {
		return done, err
	}
	var failed error
	// First the log that answered, then those that may have what it lacks.
	others := slices.DeleteFunc(slices.Clone(f.Logs), func(l Log) bool { return l == newest.log })
	for _, log := range append([]Log{newest.log}, others...) {
		r := &round{f: f, log: log, to: newest, hashes: map[proof.Tile][]proof.Hash{}}
		err := r.copy(ctx)
		if ctx.Err() != nil {
			return done, ctx.Err()
		}
		if err != nil {
			failed = errors.Join(failed, err)
			f.untidy = true
			continue
		}
		if f.replaced(ctx) {
			return done, fmt.Errorf("audit: %s changed during the copy: the next round reads it again", f.To.Name())
		}
		if err := f.To.Publish(ctx, newest.note); err != nil {
			f.opened = false // only the reply may be lost: the next round reads the checkpoint again
			return done, err
		}
		done.Added, done.Size = newest.Size-f.have.Size, newest.Size
		f.have = newest
		done.Warning = f.tidy(ctx)
		return done, nil
	}
	return done, failed
}

// tidy removes the partial versions of tiles that have become full; readers of an older checkpoint take the full
// tile. What it cannot remove, or a crash leaves, only takes up space, so it is not tried again.
func (f *Follower) tidy(ctx context.Context) error {
	from, untidy := f.tidied, f.untidy
	f.tidied, f.untidy = f.have.Size, false
	for _, t := range proof.TilesOf(min(from, f.have.Size), f.have.Size) {
		begun := t.Index == from>>(t.Level*proof.TileHeight)/proof.TileWidth
		if t.Width == proof.TileWidth && (begun || untidy) {
			if err := f.To.Tidy(ctx, t); err != nil {
				return err
			}
		}
	}
	return nil
}

// replaced reports whether a directory no longer has the checkpoint that was stored, as when a volume is mounted on it.
func (f *Follower) replaced(ctx context.Context) bool {
	if _, local := f.To.(*kept); !local {
		return false
	}
	note, _ := f.To.Get(ctx, proof.CheckpointPath) // open reports an error
	return !slices.Equal(note, f.have.note)
}

// open reads how far the store is.
func (f *Follower) open(ctx context.Context) error {
	if f.opened && !f.replaced(ctx) {
		return nil
	}
	if store, ok := f.To.(preparer); ok {
		if err := store.Prepare(ctx); err != nil {
			return err
		}
	}
	note, err := f.To.Get(ctx, proof.CheckpointPath)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		f.have = head{}
	case err != nil:
		return err
	default:
		c, err := unsigned(note)
		if err != nil {
			return fmt.Errorf("audit: %s of %s is damaged: %w", proof.CheckpointPath, f.To.Name(), err)
		}
		if c.Origin != f.Policy.Origin() && !proof.Succeeds(f.Policy.Origin(), c.Origin) {
			return fmt.Errorf("audit: %s has a copy of the log %q, not of %q: give another place", f.To.Name(), c.Origin, f.Policy.Origin())
		}
		f.have = head{Checkpoint: c, note: note}
	}
	if f.tidied == 0 {
		f.tidied = f.have.Size
	}
	f.opened, f.untidy = true, true
	return nil
}

func (f *Follower) updatePolicy() {
	f.policy = f.Policy
	if updated, err := f.Policy.Updated(f.have.note); err == nil { // a damaged checkpoint is replaced by the next one
		f.policy = updated
	}
}

// grace is how long the slower logs are waited for, once one has answered: they may have more.
const grace = 100 * time.Millisecond

// newest is the largest checkpoint that counts, of all logs that answer in time: one that is
// down must not hold up the copy. It is an error if no log has one.
func (f *Follower) newest(ctx context.Context) (best head, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type answer struct {
		head
		err error
	}
	answers, policy := make(chan answer, len(f.Logs)), f.policy
	for _, log := range f.Logs {
		go func() {
			h, err := askLog(ctx, policy, log)
			answers <- answer{h, err}
		}()
	}
	var late <-chan time.Time
	var failed []error
	for range f.Logs {
		select {
		case a := <-answers:
			if a.err != nil {
				failed = append(failed, a.err)
				continue
			}
			if best.log == nil || a.Size > best.Size {
				best = a.head
			}
			if late == nil {
				late = time.After(grace)
			}
		case <-late:
			return best, nil
		}
	}
	if best.log != nil {
		return best, nil
	}
	// In a fixed order, so that the caller recognises a problem that it has reported already.
	slices.SortFunc(failed, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return best, errors.Join(failed...)
}

func askLog(ctx context.Context, policy *proof.Policy, log Log) (h head, err error) {
	h.log = log
	if h.note, err = log.Get(ctx, proof.CheckpointPath); err != nil {
		return h, err
	}
	if h.Checkpoint, h.cosigned, err = policy.Open(h.note); err != nil {
		return h, fmt.Errorf("audit: %s: %w: %w", log.Name(), ErrNotCounted, err)
	}
	return h, nil
}

// round copies from one log what lies between two checkpoints.
type round struct {
	f   *Follower
	log Log
	to  head
	// hashes are those of tiles that lead to the root: of all that are not full, and of
	// full ones above the leaves.
	hashes map[proof.Tile][]proof.Hash
	days   []tx.Day
}

// copy stores everything but the checkpoint.
func (r *round) copy(ctx context.Context) error {
	if err := r.readEdge(ctx); err != nil {
		return err
	}
	if err := r.readUpper(ctx); err != nil {
		return err
	}
	if err := r.continues(ctx); err != nil {
		return err
	}
	if err := r.copyEntries(ctx); err != nil {
		return err
	}
	for t, hashes := range r.hashes {
		if t.Level == 0 {
			continue // stored with its entries
		}
		if err := r.f.To.Create(ctx, t.Path(), joinHashes(hashes)); err != nil {
			return err
		}
	}
	return r.copyDays(ctx)
}

// tile reads a tile of hashes.
func (r *round) tile(ctx context.Context, t proof.Tile) ([]proof.Hash, error) {
	b, err := tileOf(ctx, r.log, t)
	if err != nil {
		return nil, err
	}
	hashes, err := proof.SplitTile(b, t.Width)
	if err != nil {
		return nil, r.wrong(t, err)
	}
	return hashes, nil
}

func (r *round) wrong(t proof.Tile, why error) error { return &fileError{t, r.log, why} }

var errLeadsElsewhere = errors.New("its hashes do not lead to the root of the checkpoint")

// readEdge reads the tiles that are not full, of which the root is made.
func (r *round) readEdge(ctx context.Context) error {
	for level, size := uint(0), r.to.Size; size > 0; level, size = level+1, size/proof.TileWidth {
		if size%proof.TileWidth == 0 {
			continue
		}
		t := proof.Tile{Level: level, Index: size / proof.TileWidth, Width: int(size % proof.TileWidth)}
		hashes, err := r.tile(ctx, t)
		if err != nil {
			return err
		}
		r.hashes[t] = hashes
	}
	root, err := proof.Root(r.to.Size, r.nodes)
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	if root != r.to.Root {
		return fmt.Errorf("audit: the tiles of %s lead to root %x at size %d, the checkpoint of %s has %x", r.log.Name(), root, r.to.Size, r.to.log.Name(), r.to.Root)
	}
	return nil
}

// readUpper reads the full tiles above the leaves that are new, from the top, and compares
// each with its hash in the tile above.
func (r *round) readUpper(ctx context.Context) error {
	all := proof.TilesOf(r.f.have.Size, r.to.Size)
	slices.Reverse(all)
	for _, t := range all {
		if t.Entries || t.Level == 0 || t.Width < proof.TileWidth {
			continue
		}
		hashes, err := r.tile(ctx, t)
		if err != nil {
			return err
		}
		if err := r.leads(t, hashes); err != nil {
			return err
		}
		r.hashes[t] = hashes
	}
	return nil
}

// leads is an error unless a full tile's hash stands in the tile above.
func (r *round) leads(t proof.Tile, hashes []proof.Hash) error {
	above, err := r.nodes((t.Level+1)*proof.TileHeight, t.Index, 1)
	if err != nil {
		return err
	}
	if above[0] != proof.Fold(hashes) {
		return r.wrong(t, errLeadsElsewhere)
	}
	return nil
}

// nodes gives hashes of tiles that were read, as package proof asks for them.
func (r *round) nodes(level uint, first uint64, count int) ([]proof.Hash, error) {
	tileLevel, index, at := level/proof.TileHeight, first/proof.TileWidth, first%proof.TileWidth
	width := min(proof.TileWidth, r.to.Size>>level-index*proof.TileWidth)
	t := proof.Tile{Level: tileLevel, Index: index, Width: int(width)}
	hashes, ok := r.hashes[t]
	if !ok || at+uint64(count) > uint64(len(hashes)) {
		return nil, fmt.Errorf("audit: the tile %s was not read", t.Path())
	}
	return hashes[at : at+uint64(count)], nil
}

// continues is an error unless the tree begins with the one of the store's checkpoint.
func (r *round) continues(ctx context.Context) error {
	have := r.f.have
	if have.Size == 0 {
		return nil
	}
	if last := (proof.Tile{Index: have.Size / proof.TileWidth, Width: proof.TileWidth}); have.Size%proof.TileWidth != 0 && (last.Index+1)*proof.TileWidth <= r.to.Size {
		hashes, err := r.tile(ctx, last) // the store's last leaves, in a tile that is full by now
		if err == nil {
			err = r.leads(last, hashes)
		}
		if err != nil {
			return err
		}
		r.hashes[last] = hashes
	}
	root, err := proof.Root(have.Size, r.nodes)
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	if root == have.Root {
		return nil
	}
	if have.Origin != r.f.Policy.Origin() {
		return beyondKept(r.f.To.Name(), r.f.Policy.Origin())
	}
	if !signed(r.f.policy, have.note) {
		return fmt.Errorf("audit: the checkpoint of size %d in %s is damaged: it is not the one that the log signed: give another place, or remove it", have.Size, r.f.To.Name())
	}
	return fmt.Errorf("audit: the copy in %s has root %x at size %d, what %s signed has %x there: another history; keep both as evidence", r.f.To.Name(), have.Root, have.Size, r.to.log.Name(), root)
}

// copyEntries compares leaf tiles and bundles with the root, and stores them.
func (r *round) copyEntries(ctx context.Context) error {
	first, end := r.f.have.Size/proof.TileWidth, (r.to.Size+proof.TileWidth-1)/proof.TileWidth
	for at := first; at < end; at += atOnce {
		var got [atOnce][]tx.Day
		all, ctx := errgroup.WithContext(ctx)
		for i := range min(atOnce, end-at) {
			all.Go(func() (err error) {
				got[i], err = r.copyBundle(ctx, at+i)
				return err
			})
		}
		if err := all.Wait(); err != nil {
			return err
		}
		for i := range min(atOnce, end-at) {
			r.days = append(r.days, got[i]...)
		}
	}
	return nil
}

// copyBundle stores 256 entries, and says which days were closed in them.
func (r *round) copyBundle(ctx context.Context, index uint64) (days []tx.Day, err error) {
	leaves, bundle, days, err := r.bundle(ctx, index)
	if err != nil {
		return nil, err
	}
	width := len(leaves)
	if err := r.f.To.Create(ctx, proof.Tile{Index: index, Width: width}.Path(), joinHashes(leaves)); err != nil {
		return nil, err
	}
	return days, r.f.To.Create(ctx, proof.Tile{Entries: true, Index: index, Width: width}.Path(), bundle)
}

// bundle reads 256 entries and their leaves, and compares both with the root.
func (r *round) bundle(ctx context.Context, index uint64) (leaves []proof.Hash, bundle []byte, days []tx.Day, err error) {
	width := int(min(proof.TileWidth, r.to.Size-index*proof.TileWidth))
	leafTile, bundleTile := proof.Tile{Index: index, Width: width}, proof.Tile{Entries: true, Index: index, Width: width}
	leaves, known := r.hashes[leafTile]
	if !known {
		if leaves, err = r.tile(ctx, leafTile); err == nil {
			err = r.leads(leafTile, leaves)
		}
		if err != nil {
			return nil, nil, nil, err
		}
	}
	if bundle, err = tileOf(ctx, r.log, bundleTile); err != nil {
		return nil, nil, nil, err
	}
	if _, days, err = readBundle(bundleTile, bundle, leaves); err != nil {
		return nil, nil, nil, r.wrong(bundleTile, err)
	}
	return leaves, bundle, days, nil
}

// copyDays adds the checkpoints that were kept for closed days. A log has one some seconds
// after the close: until then the day is asked for again.
func (r *round) copyDays(ctx context.Context) error {
	var lacking []tx.Day
	for _, day := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.f.lacking, r.days)))) {
		name := proof.KeptCheckpointPath(day)
		b, err := r.log.Get(ctx, name)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if c, _, counts := r.f.policy.Open(b); err != nil || counts != nil || c.Size > r.to.Size {
			lacking = append(lacking, day)
			continue
		}
		if err := r.f.To.Create(ctx, name, b); err != nil {
			// Validators may keep different checkpoints for one day, and an interrupted round may have stored one.
			stored, _ := r.f.To.Get(ctx, name)
			if c, _, counts := r.f.policy.Open(stored); counts != nil || c.Size > r.to.Size {
				return err
			}
		}
	}
	r.f.lacking = lacking
	return nil
}

func joinHashes(all []proof.Hash) (b []byte) {
	for _, h := range all {
		b = append(b, h[:]...)
	}
	return b
}

// FollowEvery runs rounds until ctx is done, and tells each result.
func (f *Follower) FollowEvery(ctx context.Context, every time.Duration, tell func(Followed, error)) {
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		done, err := f.Round(ctx)
		if ctx.Err() != nil {
			return
		}
		tell(done, err)
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}
