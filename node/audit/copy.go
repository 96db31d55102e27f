package audit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"carbonledger/internal/policytext"
	"carbonledger/node/remote"
	"carbonledger/tx"
	"carbonledger/tx/proof"

	"golang.org/x/mod/sumdb/note"
)

// VerifyCopy hashes every tile and bundle of a copy of the log against the copy's checkpoint, and checks the
// checkpoints that it keeps for closed days. It executes nothing. Whether the checkpoint has enough cosignatures is for
// the caller to judge. A *DamageError names the first file that is wrong; any other error means that the copy could not
// be read.
//
// A day's checkpoint is optional. The days whose checkpoint is absent, or not valid by this policy, are returned.
func VerifyCopy(ctx context.Context, log Log, checkpoint []byte, p *proof.Policy) (unchecked []tx.Day, err error) {
	return verifyCopy(ctx, log, checkpoint, p, nil)
}

func verifyCopy(ctx context.Context, log Log, checkpoint []byte, p *proof.Policy, progress func(entry, size uint64),
) (unchecked []tx.Day, err error) {
	h, err := keptHead(log, checkpoint, p)
	if err != nil {
		return nil, err
	}
	if updated, err := p.Updated(checkpoint); err == nil {
		p = updated
	}
	t, err := openTree(ctx, h, log)
	if err != nil {
		return nil, err
	}
	t.progress = progress
	all, err := t.walk(ctx, 0, discard)
	if err != nil {
		return nil, err
	}
	for _, day := range all.days {
		valid := false
		b, err := log.Get(ctx, proof.KeptCheckpointPath(day))
		if err == nil {
			valid, err = t.checkDay(ctx, log, day, b, p)
		} else if absent(ctx, log, err) {
			err = nil
		}
		if err != nil {
			return nil, err
		}
		if !valid {
			unchecked = append(unchecked, day)
		}
	}
	return unchecked, nil
}

// Intact reads a log's checkpoint, for a command that needs only a part of the log. It fails if the log is a damaged
// copy. A web server may withhold its entries, as the public site does.
func Intact(ctx context.Context, log Log, p *proof.Policy) (checkpoint []byte, err error) {
	checkpoint, err = log.Get(ctx, proof.CheckpointPath)
	if err != nil || !isCopy(log) {
		return checkpoint, err
	}
	_, err = VerifyCopy(ctx, log, checkpoint, p)
	if stored(log) || errors.As(err, new(*DamageError)) || errors.Is(err, ErrFork) {
		return checkpoint, err
	}
	return checkpoint, ctx.Err()
}

// openCopy verifies the copy that a command is about to continue. Its size is 0 if it has no checkpoint yet.
func openCopy(ctx context.Context, dir Directory, p *proof.Policy) (head, error) {
	checkpoint, err := Intact(ctx, dir, p)
	if checkpoint == nil && errors.Is(err, fs.ErrNotExist) {
		return head{}, nil
	}
	if err != nil {
		return head{}, fmt.Errorf("%w; it stays as it is", err)
	}
	return keptHead(dir, checkpoint, p)
}

// stored reports whether a log is a directory or a bucket.
func stored(log Log) bool {
	switch log.(type) {
	case Directory, Store:
		return true
	}
	return false
}

// isCopy reports whether a log that has answered is static files, and not a validator, which scrubs its own store.
func isCopy(log Log) bool {
	server, ok := log.(*remote.Log)
	return stored(log) || ok && !server.IsValidator()
}

// keptHead reads the checkpoint of a copy.
func keptHead(log Log, checkpoint []byte, p *proof.Policy) (head, error) {
	c, _, err := openKept(checkpoint, p)
	if errors.Is(err, errOtherLog) {
		return head{}, fmt.Errorf("audit: %s is an archive of the log %q, not of %q, unless its file %s is damaged: give another place",
			log.Name(), c.Origin, p.Origin(), proof.CheckpointPath)
	}
	if err != nil {
		return head{}, &DamageError{Log: log.Name(), Path: proof.CheckpointPath, why: err}
	}
	return signedHead(log, c, checkpoint, p), nil
}

// signedHead adds to a stored checkpoint the cosignatures that the policy can verify, even if they are too few.
func signedHead(log Log, c proof.Checkpoint, checkpoint []byte, p *proof.Policy) head {
	_, cosigned, _ := p.Open(checkpoint)
	return head{Checkpoint: c, log: log, note: checkpoint, cosigned: cosigned}
}

var errOtherLog = errors.New("it names another log")

// openKept reads a checkpoint that was stored some time ago. One that is signed with keys which the policy does not
// have is not valid, but no error: validators, witnesses and the log's key change.
func openKept(checkpoint []byte, p *proof.Policy) (c proof.Checkpoint, valid bool, err error) {
	c, err = policytext.Claimed(checkpoint)
	if earlier, _ := p.Earlier(c.Origin); earlier != nil {
		p = earlier
	}
	if err != nil || proof.Succeeds(p.Origin(), c.Origin) || proof.Succeeds(c.Origin, p.Origin()) {
		return c, false, err
	}
	if c.Origin != p.Origin() {
		return c, false, errOtherLog
	}
	_, _, err = p.Open(checkpoint)
	if err == nil || errors.As(err, new(*note.InvalidSignatureError)) {
		return c, err == nil, err
	}
	_, malformed := note.Open(checkpoint, nil)
	signed, ok := errors.AsType[*note.UnverifiedNoteError](malformed)
	if !ok || !slices.ContainsFunc(signed.Note.UnverifiedSigs, func(s note.Signature) bool { return s.Name == c.Origin }) {
		return c, false, err
	}
	_, err = p.Updated(checkpoint)
	return c, false, err
}

// checkDay reports whether the checkpoint that a log keeps for a day is valid, and a beginning of this tree. An
// interrupted backup may have stored one that lies beyond the tree.
func (t *tree) checkDay(ctx context.Context, log Log, day tx.Day, checkpoint []byte, p *proof.Policy) (bool, error) {
	c, valid, why := openKept(checkpoint, p)
	if why == nil && c.Size <= t.Size {
		root, err := t.rootAt(ctx, c.Size)
		if err != nil || root == c.Root {
			return valid && err == nil, err
		}
		if proof.Succeeds(t.Origin, c.Origin) {
			if void, err := hasVoided(ctx, log, c.Origin); void || err != nil {
				return false, err
			}
		}
		if valid {
			return false, forked(signedHead(log, c, checkpoint, p), t.head, root)
		}
		why = errors.New("its root is not the one of the log")
	}
	if why == nil {
		return false, nil
	}
	why = fmt.Errorf("%w; a restore does not need it, so you can also remove it", why)
	return false, &DamageError{Log: log.Name(), Path: proof.KeptCheckpointPath(day), why: why}
}

// hashCopies verifies each log that is a copy. One that cannot be read is not used.
func (a *auditor) hashCopies(ctx context.Context, heads []head) error {
	if heads[bestOf(heads)].Size < a.report.Resumed {
		return nil // the audit cannot pass, and reports that the logs are behind, or a fork
	}
	for i := range heads {
		h := &heads[i]
		if !isCopy(h.log) {
			continue
		}
		unchecked, err := verifyCopy(ctx, h.log, h.note, a.o.Policy, a.o.Hashing)
		damage, damaged := errors.AsType[*DamageError](err)
		switch {
		case damaged:
			return damage.finding()
		case errors.Is(err, ErrFork):
			return a.forkFinding(err, h.Size, heads)
		case err != nil:
			a.giveUp(h, err)
			continue
		}
		a.report.Hashed = append(a.report.Hashed, h.log.Name())
		for _, day := range unchecked {
			a.report.Unchecked = append(a.report.Unchecked, h.log.Name()+"/"+proof.KeptCheckpointPath(day))
		}
	}
	return ctx.Err()
}
