package snapshots

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"os"
	"path"
	"slices"
	"time"
)

// ErrNoChecksums is the result of Scrub if the newest snapshot was written by an earlier release.
var ErrNoChecksums = errors.New("the newest snapshot has no checksums")

var errChecksum = errors.New("its checksum does not match")

// Scrub reads the snapshots from the disk and compares them with their checksums. The error names a damaged file. A
// damaged snapshot is removed as soon as there is a newer one.
func (s *Store) Scrub(ctx context.Context) error {
	all, err := s.List()
	for i, label := range all {
		if found := s.scrub(ctx, label.ID); i == 0 || !errors.Is(found, ErrNoChecksums) {
			err = cmp.Or(err, found)
		}
	}
	return cmp.Or(ctx.Err(), err)
}

// Unshare makes the next snapshot copy every file from the database, instead of hard-linking unchanged files from the
// previous snapshot.
func (s *Store) Unshare() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.source = ""
}

func (s *Store) scrub(ctx context.Context, id string) error {
	s.mu.Lock()
	m := s.known[id]
	s.readers[id]++
	s.mu.Unlock()
	if m == nil { // it has been removed meanwhile
		return s.release(id)
	}
	name, err := s.verify(ctx, m)
	if err != nil && ctx.Err() == nil && !errors.Is(err, ErrNoChecksums) {
		err = fmt.Errorf("%s is damaged: %w", s.fs.PathJoin(s.dir, id, name), err)
		s.mu.Lock()
		m.damaged = true
		s.mu.Unlock()
	}
	return errors.Join(err, s.release(id))
}

// verify checks a snapshot against its manifest, and returns the name of the first file that is corrupt, missing or
// unexpected. It returns ErrNoChecksums if the snapshot has no manifest file.
func (s *Store) verify(ctx context.Context, m *manifest) (name string, err error) {
	if _, err := s.readManifest(m.Label.ID); m.Sums == nil && (err == nil || errors.Is(err, os.ErrNotExist)) {
		return "", ErrNoChecksums
	} else if err != nil {
		return manifestFile, err
	}
	dir := s.fs.PathJoin(s.dir, m.Label.ID)
	for _, name := range slices.Sorted(maps.Keys(m.Sums)) {
		if sum, err := s.checksum(ctx, s.fs.PathJoin(dir, name)); err != nil || sum != m.Sums[name] {
			return name, cmp.Or(err, errChecksum)
		}
	}
	names, _ := listFiles(s.fs, s.fs.PathJoin(dir, filesDir)) // a received snapshot has none
	for _, name := range names {
		name = path.Join(filesDir, name)
		if _, ok := m.Sums[name]; !ok {
			return name, errors.New("it is not part of the snapshot")
		}
	}
	return "", nil
}

// checksum returns a file's CRC-32C. It evicts the file from the page cache so as to read the disk itself, and pauses
// between chunks to leave most of the disk's bandwidth to the ledger.
func (s *Store) checksum(ctx context.Context, name string) (uint32, error) {
	f, err := s.fs.Open(name)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	uncache(f, 0, 0)
	sum := crc32.New(castagnoli)
	for at := int64(0); ctx.Err() == nil; at += strideBytes {
		began := time.Now()
		n, err := io.Copy(sum, io.LimitReader(f, strideBytes))
		if uncache(f, at, strideBytes); err != nil || n < strideBytes {
			return sum.Sum32(), err
		}
		pause(ctx, began)
	}
	return 0, ctx.Err()
}
