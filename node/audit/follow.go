package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"carbonledger/internal/voterchain"
	"carbonledger/tx"
	"carbonledger/tx/proof"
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
	// published is the newest checkpoint that was sent to the store, which may have arrived although the call failed.
	published proof.Checkpoint
	// opened is set while have is known to be the store's checkpoint.
	opened bool
	// untidy is set if an interrupted round may have left partial versions of any tile.
	untidy bool
	// tidied is the size up to which partial tiles were removed; 0 before the store was read.
	tidied uint64
	// lacking are closed days whose checkpoints no log has kept yet.
	lacking []tx.Day
	scrub   scrubber
	// behindSince is when every log was first found shorter than the copy; zero while one is not.
	behindSince time.Time
	// ended is set if the copy keeps the log of policy as a voided branch, but has no checkpoint of the next log yet.
	ended bool
	// news describes the step across a forced recovery until a round has returned it.
	news string
}

// Followed is how far a copy is.
type Followed struct {
	To string
	// Size of the copy, Added of that by the last round.
	Size, Added uint64
	// Warning tells why superseded partial tiles could not be removed. The copy is complete all the same.
	Warning error
	// Unverified is set, and is also the round's error, if the copy has all new entries but its older files are damaged,
	// unreadable or not hashed yet.
	Unverified error
	// Recovery is set in the one round that takes the copy across a forced recovery, and describes what happened.
	Recovery string
}

// Round copies what is new since the last one. Without an error the copy is up to date, and was intact when it was
// last hashed. After an error, try again. New entries are also added to a damaged copy, because after a disaster they
// may exist nowhere else.
func (f *Follower) Round(ctx context.Context) (done Followed, err error) {
	done.To, done.Size = f.To.Name(), f.have.Size
	if f.scrub.isDue() {
		f.opened = false // a pass covers the checkpoint too
	}
	if err := f.open(ctx); err != nil {
		return done, err
	}
	f.updatePolicy(f.have.note)
	if f.scrub.isDue() {
		f.scrub.start(ctx, f.have, f.policy)
	}
	unverified := f.scrub.result()
	done, err = f.advance(ctx)
	if f.news != "" && f.have.Origin == f.published.Origin {
		done.Recovery, f.news = f.news, ""
		f.scrub = scrubber{last: pass{err: errNotHashed}} // an earlier pass was about the old branch
		f.scrub.start(ctx, f.have, f.policy)
		unverified = f.scrub.result()
	}
	if err != nil {
		return done, errors.Join(unverified, err)
	}
	done.Unverified = unverified
	return done, unverified
}

// advance copies what the logs have beyond the store's checkpoint.
func (f *Follower) advance(ctx context.Context) (done Followed, err error) {
	done.To, done.Size = f.To.Name(), f.have.Size
	heads, err := f.heads(ctx)
	if len(heads) == 0 {
		return done, err
	}
	for _, later := range slices.Clone(heads) { // validators from before a recovery do not count, however long their log is
		heads = slices.DeleteFunc(heads, func(h head) bool { return proof.Succeeds(later.Origin, h.Origin) })
	}
	newest := slices.MaxFunc(heads, func(a, b head) int { return cmp.Or(bySize(a, b), cmp.Compare(a.attesters(), b.attesters())) })
	have := f.have
	crosses := proof.Succeeds(newest.Origin, have.Origin)
	if crosses {
		have = head{} // cross finds out how much of the copy continues
		f.updatePolicy(newest.note)
	}
	longest := slices.MaxFunc([]head{have, newest}, bySize)
	for _, h := range heads {
		// A log whose tiles cannot be read does not stop the copy: another may have them.
		if err := sameHistory(ctx, h, longest); errors.Is(err, ErrFork) || err != nil && newest.Size <= have.Size {
			return done, err
		}
	}
	if newest.Size >= have.Size {
		f.behindSince = time.Time{}
	} else if f.behindSince.IsZero() {
		f.behindSince = time.Now()
	}
	// The attestations of a change of keys can follow its checkpoint by a second.
	if newest.Size < have.Size || newest.Size == have.Size && newest.attesters() <= have.attesters() {
		return done, f.current(newest)
	}
	var failed error
	// First the log that answered, then those that may have what it lacks.
	others := slices.DeleteFunc(slices.Clone(f.Logs), func(l Log) bool { return l == newest.log })
	for _, log := range append([]Log{newest.log}, others...) {
		shared, err := f.copy(ctx, newest, log)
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
		if crosses {
			f.news = f.notice(newest.Origin, shared)
		}
		f.published = newest.Checkpoint
		if err := f.To.Publish(ctx, newest.note); err != nil {
			f.opened, f.untidy = false, true // only the reply may be lost: the next round reads the checkpoint again
			return done, err
		}
		done.Added, done.Size = newest.Size-shared, newest.Size
		f.have, f.have.log, f.ended = newest, f.To, false
		done.Warning = f.tidy(ctx)
		return done, nil
	}
	return done, failed
}

// attesters counts the voters that attest the recovery signers at a checkpoint. A recovery from a copy can be proven to
// clients only if they are a majority. The proof verifies their signatures.
func (h head) attesters() (n int) {
	for _, t := range voterchain.SignersOf(h.note) {
		if slices.ContainsFunc(t.By, func(a voterchain.Attestation) bool { return a.Covers(h.Size) }) {
			n = max(n, len(t.By))
		}
	}
	return n
}

// current checks a copy that the logs have nothing to add to: an audit must accept its checkpoint, and the logs
// may trail it only for a moment.
func (f *Follower) current(newest head) error {
	if _, _, err := f.policy.Open(f.have.note); err != nil && f.have.Size > 0 {
		return fmt.Errorf("audit: %s: %w: %w", f.To.Name(), ErrNotCounted, err)
	}
	if newest.Size < f.have.Size && time.Since(f.behindSince) > defaultPatience {
		return fmt.Errorf("audit: %w: they lag, or were rolled back: keep the copy, and check the validators", ErrBehind)
	}
	return nil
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
	f.opened = false
	if store, ok := f.To.(preparer); ok {
		if err := store.Prepare(ctx); err != nil {
			return err
		}
	}
	note, err := f.To.Get(ctx, proof.CheckpointPath)
	var found head
	if err == nil {
		found, err = keptHead(f.To, note, f.Policy)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if f.policy == nil || found.Checkpoint != f.have.Checkpoint && found.Checkpoint != f.published {
		f.scrub, f.untidy = scrubber{last: pass{err: errNotHashed}}, true // this follower did not write it
	}
	f.have = found
	f.updatePolicy(found.note)
	if proof.Succeeds(found.Origin, f.policy.Origin()) {
		return fmt.Errorf("audit: %s has a copy of the log %q, which follows a forced recovery of %q that the policy does not accept: "+
			`give the current policy ("carbonledger query policy"), or another place`, f.To.Name(), found.Origin, f.policy.Origin())
	}
	if f.ended, err = hasVoided(ctx, f.To, f.policy.Origin()); err != nil {
		return err
	}
	if f.tidied == 0 {
		f.tidied = f.have.Size
	}
	f.opened = true
	return nil
}

func (f *Follower) updatePolicy(note []byte) {
	f.policy = f.Policy
	if updated, err := f.Policy.Updated(note); err == nil {
		f.policy = updated
	}
}

// grace is how long the slower logs are waited for, once one has answered: they may have more.
const grace = 100 * time.Millisecond

// heads are the checkpoints that count, of all logs that answer in time: one that is
// down must not hold up the copy. It is an error if no log has one.
func (f *Follower) heads(ctx context.Context) (all []head, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type answer struct {
		head
		err error
	}
	answers, policy, ended := make(chan answer, len(f.Logs)), f.policy, f.ended
	for _, log := range f.Logs {
		go func() {
			h, err := askLog(ctx, policy, log)
			if err == nil && ended && h.Origin == policy.Origin() {
				err = fmt.Errorf("audit: a forced recovery has ended the log of %s: give the current validators", log.Name())
			}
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
			all = append(all, a.head)
			if late == nil {
				late = time.After(grace)
			}
		case <-late:
			return all, nil
		}
	}
	if all != nil {
		return all, nil
	}
	// In a fixed order, so that the caller recognises a problem that it has reported already.
	slices.SortFunc(failed, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return nil, errors.Join(failed...)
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

// copy stores everything up to a checkpoint, but not the checkpoint itself. It returns how many of those entries the
// copy had before.
func (f *Follower) copy(ctx context.Context, to head, from Log) (shared uint64, err error) {
	t, err := openTree(ctx, to, from)
	if err != nil {
		return 0, err
	}
	if proof.Succeeds(t.Origin, f.have.Origin) {
		shared, err = f.cross(ctx, t)
	} else {
		shared, err = f.have.Size, t.continues(ctx, f.have)
	}
	if err != nil {
		return 0, err
	}
	added, err := t.walk(ctx, shared, f.writer(ctx, t))
	if err != nil {
		return 0, err
	}
	// The checkpoints that a pass has missed are tried once: no log may have them any more.
	for _, day := range f.scrub.last.unchecked {
		_, _ = f.copyDay(ctx, t, day)
	}
	f.scrub.last.unchecked = nil
	// A log has a day's checkpoint some seconds after the close: until then it is requested again.
	var lacking []tx.Day
	for _, day := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(f.lacking, added.days)))) {
		copied, err := f.copyDay(ctx, t, day)
		if err != nil {
			return 0, err
		}
		if !copied {
			lacking = append(lacking, day)
		}
	}
	f.lacking = lacking
	return shared, nil
}

// copyDay adds the checkpoint that was kept for a closed day, if the log has a valid one.
func (f *Follower) copyDay(ctx context.Context, t *tree, day tx.Day) (copied bool, err error) {
	name := proof.KeptCheckpointPath(day)
	b, _ := t.from.Get(ctx, name)
	if valid, _ := t.checkDay(ctx, t.from, day, b, f.policy); !valid {
		return false, ctx.Err()
	}
	if err := f.To.Create(ctx, name, b); err != nil {
		// Validators may keep different checkpoints for one day, and an interrupted round may have stored one.
		stored, _ := f.To.Get(ctx, name)
		if valid, _ := t.checkDay(ctx, f.To, day, stored, f.policy); !valid {
			err = f.replace(ctx, t, name, b, err)
			return err == nil, err
		}
	}
	return true, nil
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
