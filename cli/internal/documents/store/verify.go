package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"path"
	"sync"

	"carbonledger/tx/durable"
)

// ErrDamaged reports content that does not have the hash in its key.
var ErrDamaged = errors.New("the content does not match its SHA-256")

var buffers = sync.Pool{New: func() any { return new([64 << 10]byte) }}

// verify copies content, and returns ErrDamaged at its end unless it has the key's hash.
func verify(key string, from io.Reader, to io.Writer) (int64, error) {
	buffer, hash := buffers.Get().(*[64 << 10]byte), sha256.New()
	defer buffers.Put(buffer)
	n, err := io.CopyBuffer(to, io.TeeReader(from, hash), buffer[:])
	if err == nil && hex.EncodeToString(hash.Sum(nil)) != path.Base(key) {
		err = ErrDamaged
	}
	return n, err
}

// Verify hashes an object. Its error is ErrDamaged, or that of the backend.
func Verify(ctx context.Context, b Backend, key string) error { return Copy(ctx, b, key, io.Discard) }

// Copy is Verify that also writes the content.
func Copy(ctx context.Context, b Backend, key string, to io.Writer) error {
	body, err := b.Open(ctx, key, 0)
	if err != nil {
		return err
	}
	defer body.Close()
	_, err = verify(key, body, to)
	return err
}

// NeedsWrite reports whether a failed read shows that a copy is absent or damaged. A file that its disk cannot read is
// damaged, and so is an archived object of the wrong size.
func NeedsWrite(ctx context.Context, b Backend, key string, size int64, failure error) bool {
	if errors.Is(failure, ErrArchived) {
		o, err := b.Stat(ctx, key)
		return err == nil && o.Size != size
	}
	return errors.Is(failure, fs.ErrNotExist) || errors.Is(failure, ErrDamaged) || errors.As(failure, new(*fs.PathError))
}

// Ensure writes verified content only if the object is absent or damaged, because a bucket may refuse an overwrite or
// keep it as a version. It returns ErrArchived only for an existing object that it has neither read nor replaced.
func Ensure(ctx context.Context, b Backend, key string, content *io.SectionReader) error {
	err := Verify(ctx, b, key)
	if d, ok := b.(Directory); ok && err == nil {
		return durable.SyncDirectory(d.path(path.Dir(key))) // its writer may not have got that far
	}
	if !NeedsWrite(ctx, b, key, content.Size(), err) {
		return err
	}
	err = b.Put(ctx, key, content)
	if Refused(err) != "" && Verify(ctx, b, key) == nil {
		return nil // another writer was faster, or the request was repeated after a lost reply
	}
	return err
}

// verify reads a whole copy. Its error is fs.ErrNotExist, ErrDamaged or a *Fault.
func (r *Replica) verify(ctx context.Context, key string, to io.Writer) (int64, error) {
	if err := r.Err(); err != nil {
		return 0, err
	}
	body, err := r.Open(ctx, key, 0)
	if err != nil {
		return 0, r.explain(ctx, err)
	}
	defer body.Close()
	size, err := verify(key, body, to)
	if errors.Is(err, ErrDamaged) {
		r.log.Error("a stored file is damaged", "store", r.Name(), "key", key)
		return 0, err
	}
	return size, r.failed(err)
}

// explain tells an absent file from an absent store.
func (r *Replica) explain(ctx context.Context, err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return r.failed(err)
	}
	if err := r.probe(ctx, false); err != nil {
		return err
	}
	return fs.ErrNotExist
}

// Worse picks the error to report when no copy is good. A fault comes first, because that store may have a good one.
func Worse(a, b error) error {
	if a == nil || errors.Is(a, fs.ErrNotExist) || errors.Is(a, ErrDamaged) && !errors.Is(b, fs.ErrNotExist) {
		return b
	}
	return a
}

// Health is the state of a file after Repair.
type Health struct {
	Size int64
	// Copies counts the good ones, including those that were Restored.
	Copies, Restored int
	// Archived counts the copies beside a good one that could not be read.
	Archived int
}

// Repair verifies every copy of a file, and replaces bad ones with a good one. The error explains why no copy is good,
// or why some store still has neither a good nor an archived one.
func (s *Set) Repair(ctx context.Context, key string) (h Health, err error) {
	var good *Replica
	bad := map[*Replica]error{}
	for _, r := range s.Replicas {
		if size, failure := r.verify(ctx, key, io.Discard); failure != nil {
			bad[r], err = failure, Worse(err, failure)
		} else {
			good, h.Size, h.Copies = r, size, h.Copies+1
		}
	}
	if good == nil {
		return h, err
	}
	for r, failure := range bad {
		if errors.Is(failure, ErrArchived) && !NeedsWrite(ctx, r, key, h.Size, failure) {
			h.Archived++
			continue
		}
		if err := s.restore(ctx, key, h.Size, good, r); err != nil {
			return h, err
		}
		s.Repairs.Add(1)
		h.Copies, h.Restored = h.Copies+1, h.Restored+1
	}
	return h, nil
}

func (s *Set) restore(ctx context.Context, key string, size int64, from, to *Replica) error {
	if err := to.Err(); err != nil {
		return err
	}
	body, err := from.Open(ctx, key, 0)
	if err != nil {
		return from.failed(err)
	}
	defer body.Close()
	return s.config.Spool.Receive(key, body, size, func(content *io.SectionReader) error { return to.put(ctx, key, content) })
}
