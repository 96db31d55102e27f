package snapshots

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/hashicorp/raft"
)

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func take(t *testing.T, s *Store, index uint64, content string) string {
	t.Helper()
	return takeOf(t, s, "store", index, content)
}

// takeOf makes a snapshot of one file.
func takeOf(t *testing.T, s *Store, source string, index uint64, content string) string {
	t.Helper()
	files, err := s.Freeze(source, func(dir string) error {
		must(t, s.fs.MkdirAll(dir, 0o700))
		live := "live-" + source
		if was, err := readFile(s.fs, live); err != nil || string(was) != content {
			f, err := s.fs.Create(live, vfs.WriteCategoryUnspecified)
			must(t, err)
			_, err = f.Write([]byte(content))
			must(t, err, f.Sync(), f.Close())
		}
		return s.fs.Link(live, s.fs.PathJoin(dir, "file"))
	})
	must(t, err)
	sink, err := s.Create(1, index, 1, raft.Configuration{}, 1, nil)
	must(t, err, sink.(*Sink).Keep(t.Context(), []byte("head\n"), files), sink.Close())
	files.Release()
	return sink.ID()
}

func names(t *testing.T, s *Store) []string {
	t.Helper()
	all, err := s.fs.List(s.dir)
	must(t, err)
	return all
}

// TestReadWhileReplaced checks that an open snapshot stays readable, because sending it to a distant peer may take
// longer than making the next two.
func TestReadWhileReplaced(t *testing.T) {
	s, err := Open(vfs.NewMem(), "snapshots")
	must(t, err)
	content := string(bytes.Repeat([]byte("x"), 1000))
	label, r, err := s.Open(take(t, s, 1, content))
	must(t, err)
	_, err = io.ReadFull(r, make([]byte, 3))
	must(t, err)
	for i := range uint64(3) {
		take(t, s, 2+i, "newer")
	}
	if all := names(t, s); len(all) != kept+1 {
		t.Errorf("while it is read there are %v", all)
	}
	rest, err := io.ReadAll(r)
	must(t, err)
	if int64(3+len(rest)) != label.Size || !bytes.Contains(rest, []byte(content)) {
		t.Errorf("%d bytes are left, of %d", len(rest), label.Size)
	}
	must(t, r.Close())
	if all := names(t, s); len(all) != kept {
		t.Errorf("after it was read there are %v", all)
	}
}

// TestListWhileReplaced checks that a request for the newest snapshot never meets one that is being removed.
func TestListWhileReplaced(t *testing.T) {
	s, err := Open(vfs.NewMem(), "snapshots")
	must(t, err)
	take(t, s, 1, "x")
	done := make(chan error)
	go func() {
		for range 20_000 {
			if all, err := s.List(); err != nil || len(all) == 0 {
				done <- fmt.Errorf("%d snapshots, %w", len(all), err)
				return
			}
		}
		close(done)
	}()
	for i := uint64(2); ; i++ {
		select {
		case err := <-done:
			must(t, err)
			return
		default:
			take(t, s, i, "x")
		}
	}
}

// TestWritesOnce checks that a file is copied only for the first snapshot that has it. Files of another database are
// never shared, even if their names match.
func TestWritesOnce(t *testing.T) {
	var written atomic.Int64
	disk := vfs.NewMem()
	s, err := Open(errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileWrite && strings.Contains(op.Path, filesDir) {
			written.Add(1)
		}
		return nil
	})), "snapshots")
	must(t, err)
	for i, test := range []struct {
		source, content, want string
		copied                int64
	}{
		{"1", "ab", "ab", 1},
		{"1", "ab", "ab", 0},
		{"1", "abc", "abc", 1},
		{"1", "abd", "abd", 1}, // it was damaged, and repaired
		{"2", "xyz", "xyz", 1},
	} {
		written.Store(0)
		_, r, err := s.Open(takeOf(t, s, test.source, uint64(i+1), test.content))
		must(t, err)
		all, err := io.ReadAll(r)
		must(t, err, r.Close())
		if written.Load() != test.copied || !bytes.Contains(all, []byte(test.want+"\x00")) {
			t.Errorf("snapshot %d copied %d files, and has %q", i, written.Load(), all)
		}
	}
}

// TestUnfinished checks that Open removes a snapshot that a crash left unfinished, and keeps the others.
func TestUnfinished(t *testing.T) {
	s, err := Open(vfs.NewMem(), "snapshots")
	must(t, err)
	id := take(t, s, 1, "x")
	sink, err := s.Create(1, 2, 1, raft.Configuration{}, 1, nil)
	must(t, err)
	_, err = sink.Write([]byte("half of"))
	must(t, err)
	_, err = s.Freeze("store", func(dir string) error { return s.fs.MkdirAll(dir, 0o700) })
	must(t, err)
	s, err = Open(s.fs, "snapshots")
	must(t, err)
	if all := names(t, s); len(all) != 1 || all[0] != id {
		t.Errorf("there are %v", all)
	}
}

// TestHeaderIsOneBlock checks that a tar header takes one block, as packedSize assumes, even for a file above the 8 GiB
// limit of the oldest tar format.
func TestHeaderIsOneBlock(t *testing.T) {
	var b bytes.Buffer
	must(t, tar.NewWriter(&b).WriteHeader(fileHeader("history.0000000000000000", 9<<30)))
	if b.Len() != tarBlock {
		t.Errorf("it has %d bytes", b.Len())
	}
}

// TestForeignNames: a mount point has lost+found, and file managers and operators leave files of their own.
func TestForeignNames(t *testing.T) {
	s, err := Open(vfs.NewMem(), "snapshots")
	must(t, err)
	id := take(t, s, 1, "x")
	must(t, s.fs.MkdirAll("snapshots/lost+found", 0o700), s.fs.MkdirAll("snapshots/"+id+".bak", 0o700))
	for _, name := range []string{".DS_Store", "._" + id, "notes.tmp", id + "/files/.DS_Store"} {
		must(t, writeFile(t.Context(), s.fs, "snapshots/"+name, bytes.NewReader([]byte("foreign"))))
	}
	s, err = Open(s.fs, "snapshots")
	must(t, err)
	if all, err := s.List(); err != nil || len(all) != 1 {
		t.Fatalf("%v, %v", all, err)
	}
	meta, content, err := s.Open(id)
	must(t, err)
	size, err := io.Copy(io.Discard, content)
	if must(t, err, content.Close()); size != meta.Size {
		t.Errorf("%d bytes are sent, %d were announced", size, meta.Size)
	}
	for index := range uint64(3) {
		take(t, s, 2+index, "x")
	}
	if all := names(t, s); len(all) != kept+5 {
		t.Errorf("there are %v", all)
	}
}
