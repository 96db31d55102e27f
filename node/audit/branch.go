package audit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"carbonledger/internal/policytext"
	"carbonledger/tx/proof"
)

// voidedLog is the branch that a copy keeps in a directory voided/N. The files that the branch shares with the
// continued log are not repeated there.
type voidedLog struct {
	copy Log
	dir  string
}

func voided(log Log, number any) voidedLog { return voidedLog{log, fmt.Sprintf("voided/%v/", number)} }

// within moves a path into a directory of the copy. Entries stay below tile/entries/, because a web server that serves
// the copy requires a token only there.
func within(dir, path string) string {
	const entries = "tile/entries/"
	if bundle, ok := strings.CutPrefix(path, entries); ok {
		return entries + dir + bundle
	}
	return dir + path
}

func (l voidedLog) Name() string { return l.dir + " of " + l.copy.Name() }

func (l voidedLog) Get(ctx context.Context, path string) ([]byte, error) {
	b, err := l.copy.Get(ctx, within(l.dir, path))
	if !absent(ctx, l.copy, err) {
		return b, err
	}
	if path == proof.CheckpointPath {
		return nil, fs.ErrNotExist
	}
	return l.copy.Get(ctx, path)
}

// Branch is the history that a copy of the log holds under one checkpoint.
type Branch struct {
	proof.Checkpoint
	// Note is the signed checkpoint. The caller decides whether its signatures are enough.
	Note []byte
	// Log has the branch's files, for Records and Shared.
	Log  Log
	tree *tree
}

// OpenBranch opens the branch that a copy keeps as voided by the forced recovery of this number. If the copy keeps
// none, or the number is 0, it opens the copy's current history.
func OpenBranch(ctx context.Context, log Log, recovery uint32) (*Branch, error) {
	h := head{log: voided(log, recovery)}
	err := fs.ErrNotExist
	if recovery > 0 {
		h.note, err = h.log.Get(ctx, proof.CheckpointPath)
	}
	if errors.Is(err, fs.ErrNotExist) {
		h.log = log
		h.note, err = log.Get(ctx, proof.CheckpointPath)
	}
	if err != nil {
		return nil, err
	}
	if h.Checkpoint, err = policytext.Claimed(h.note); err != nil {
		return nil, &DamageError{Log: h.log.Name(), Path: proof.CheckpointPath, why: err}
	}
	t, err := openTree(ctx, h, h.log)
	return &Branch{h.Checkpoint, h.note, h.log, t}, err
}

// Nodes reads the branch's Merkle tree. Whatever it returns hashes to the checkpoint's root.
func (b *Branch) Nodes(ctx context.Context) proof.Nodes { return b.tree.nodes(ctx) }
