package audit

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"

	"carbonledger/internal/policytext"
	"carbonledger/tx/proof"
)

// editor is a Store that can replace and remove files, which only a forced recovery requires.
type editor interface {
	// Put replaces a file, once everything that was stored before is safe.
	Put(ctx context.Context, path string, content *io.SectionReader) error
	Delete(ctx context.Context, path string) error
}

func whole(b []byte) *io.SectionReader {
	return io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b)))
}

// cross prepares the copy for the log that follows a forced recovery, and returns how many of its entries continue.
// It can be repeated after a failure at any point, because it reads the old branch from voided/N first.
func (f *Follower) cross(ctx context.Context, next *tree) (shared uint64, err error) {
	if f.have.Size < next.Size {
		if err := next.continues(ctx, f.have); !errors.Is(err, errBeyondKept) {
			return f.have.Size, err
		}
	}
	f.opened = false // the next round must notice that the old branch has ended
	branch := f.branch(next.Origin)
	old, err := openTree(ctx, f.have, branch)
	if err != nil {
		return 0, err
	}
	if shared, err = next.shared(ctx, old.Size, old.nodes(ctx)); err != nil {
		return 0, err
	}
	store, editable := f.To.(editor)
	if !editable || shared == next.Size { // a log that includes a recovery is longer than what that kept
		return 0, beyondKept(f.To.Name(), next.Origin)
	}
	// The old branch stays in place until a log can supply the new one.
	if _, err := next.walk(ctx, shared, discard); err != nil {
		return 0, err
	}
	days, err := f.keepBranch(ctx, old, shared, branch)
	if err == nil {
		err = store.Put(ctx, branch.dir+proof.CheckpointPath, whole(old.note))
	}
	if err != nil {
		return 0, fmt.Errorf("audit: keep the branch that a forced recovery has voided: %w", err)
	}
	// A key may have no right to delete. Then replace deals with each file that is in the way.
	for _, day := range days {
		_ = store.Delete(ctx, day)
	}
	for _, at := range proof.TilesOf(shared, old.Size) {
		at.Width = proof.TileWidth
		_, _ = f.To.Tidy(ctx, at), store.Delete(ctx, at.Path())
	}
	f.tidied = shared
	return shared, next.walkUpper(ctx, next.edge, f.writer(ctx, next))
}

// branch is where the copy's current branch goes when a later log continues it. The founding log has no number in its
// name and is ended by recovery 1. Recovery N ends the log whose name has the suffix N.
func (f *Follower) branch(next string) voidedLog {
	if next == f.have.Origin+"/"+path.Base(next) {
		return voided(f.To, 1)
	}
	return voided(f.To, path.Base(f.have.Origin))
}

// notice describes a step across a forced recovery.
func (f *Follower) notice(next string, shared uint64) string {
	text := fmt.Sprintf("continues after a forced recovery, as the log %s: ", next)
	if shared == f.have.Size {
		return text + "it held nothing that was voided"
	}
	return text + fmt.Sprintf(`%d voided entries are kept in %s, `+
		`from which "carbonledger recover salvage" extracts the transactions`, f.have.Size-shared, f.branch(next).dir)
}

// keepBranch copies the files that the old branch does not share with the new one, except its checkpoint. It returns
// the paths of the day checkpoints among them.
func (f *Follower) keepBranch(ctx context.Context, old *tree, shared uint64, branch voidedLog) (days []string, err error) {
	keep := func(at proof.Tile, b []byte) error { return f.To.Create(ctx, within(branch.dir, at.Path()), b) }
	held, err := old.walk(ctx, shared, keep)
	if err != nil {
		return nil, err
	}
	for _, day := range held.days {
		name := proof.KeptCheckpointPath(day)
		b, err := branch.Get(ctx, name)
		if c, _ := policytext.Claimed(b); c.Origin == old.Origin && c.Size > shared {
			days, err = append(days, name), f.To.Create(ctx, branch.dir+name, b)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return days, old.walkUpper(ctx, old.edge, keep)
}

// writer stores the tiles and bundles of a tree in the copy.
func (f *Follower) writer(ctx context.Context, t *tree) visitor {
	return func(at proof.Tile, b []byte) error {
		if err := f.To.Create(ctx, at.Path(), b); err != nil {
			return f.replace(ctx, t, at.Path(), b, err)
		}
		return nil
	}
}

// replace stores a file that Create has refused, if the log follows a forced recovery. The file in its place is then
// left from a voided branch: it could not be deleted, or an interrupted round wrote it. It is kept as evidence.
func (f *Follower) replace(ctx context.Context, t *tree, name string, content []byte, refusal error) error {
	store, editable := f.To.(editor)
	if !editable || f.have.Size == 0 || !proof.Succeeds(t.Origin, path.Dir(t.Origin)) {
		return refusal
	}
	old, err := f.To.Get(ctx, name)
	if err != nil || bytes.Equal(old, content) {
		return refusal
	}
	evidence := within("voided/replaced/", fmt.Sprintf("%s.%.8x", name, sha256.Sum256(old)))
	if err := f.To.Create(ctx, evidence, old); err != nil {
		return err
	}
	return store.Put(ctx, name, whole(content))
}

// hasVoided reports whether a copy keeps a voided branch of a log.
func hasVoided(ctx context.Context, log Log, origin string) (bool, error) {
	for _, number := range []string{"1", path.Base(origin)} {
		note, err := voided(log, number).Get(ctx, proof.CheckpointPath)
		if c, _ := policytext.Claimed(note); c.Origin == origin || err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err == nil, err
		}
	}
	return false, nil
}
