package store

import (
	"bytes"
	"context"
	"io"
	"sync"
	"time"
)

// GetBytes returns a small file. Its error is fs.ErrNotExist, ErrDamaged or a *Fault.
func (s *Set) GetBytes(ctx context.Context, key string) (_ []byte, err error) {
	for _, r := range s.Replicas {
		var content bytes.Buffer
		_, failure := r.verify(ctx, key, &content)
		if failure == nil {
			return content.Bytes(), nil
		}
		err = Worse(err, failure)
	}
	return nil, err
}

// Reader reads a verified copy. It is an io.ReadSeekCloser.
type Reader struct {
	Size int64
	// Fallback is set if the first store's copy may need a repair.
	Fallback bool

	open   func(offset int64) (io.ReadCloser, error)
	offset int64
	body   io.ReadCloser
}

// Read verifies a whole copy before it returns it, so no caller sees a byte of a damaged one. For a partial read it
// relies on a verification of the last minute, unless the copy has changed. Errors are those of GetBytes.
func (s *Set) Read(ctx context.Context, key string, partial bool) (_ *Reader, err error) {
	for i, r := range s.Replicas {
		size, failure := s.recent.verify(ctx, r, key, partial)
		if failure == nil {
			open := func(offset int64) (io.ReadCloser, error) { return r.Open(ctx, key, offset) }
			return &Reader{Size: size, Fallback: i > 0 && Refused(err) == "", open: open}, nil
		}
		err = Worse(err, failure)
	}
	return nil, err
}

func (r *Reader) Read(b []byte) (n int, err error) {
	if r.body == nil {
		if r.body, err = r.open(r.offset); err != nil {
			return 0, err
		}
	}
	n, err = r.body.Read(b)
	r.offset += int64(n)
	return n, err
}

// Seek implements io.Seeker.
func (r *Reader) Seek(offset int64, whence int) (int64, error) {
	r.offset = offset + [...]int64{io.SeekStart: 0, io.SeekCurrent: r.offset, io.SeekEnd: r.Size}[whence]
	return r.offset, r.Close()
}

// Close releases the open copy. A later Read opens it again.
func (r *Reader) Close() (err error) {
	if r.body != nil {
		err, r.body = r.body.Close(), nil
	}
	return err
}

// recentlyVerified remembers large copies for up to a minute, so that a small range does not cost a whole file.
type recentlyVerified struct {
	mu     sync.Mutex
	since  time.Time
	copies *sync.Map
}

func (v *recentlyVerified) current() *sync.Map {
	v.mu.Lock()
	defer v.mu.Unlock()
	if time.Since(v.since) > time.Minute {
		v.since, v.copies = time.Now(), &sync.Map{}
	}
	return v.copies
}

func (v *recentlyVerified) verify(ctx context.Context, r *Replica, key string, partial bool) (int64, error) {
	if !partial || r.Err() != nil {
		return r.verify(ctx, key, io.Discard)
	}
	o, err := r.Stat(ctx, key)
	if err != nil {
		return 0, r.explain(ctx, err)
	}
	id := [...]any{r, key, o.Size, o.Modified.UnixNano()}
	if _, ok := v.current().Load(id); ok {
		return o.Size, nil
	}
	size, err := r.verify(ctx, key, io.Discard)
	if err == nil && size > 1<<20 {
		v.current().Store(id, nil)
	}
	return size, err
}
