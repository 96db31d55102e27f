package snapshots

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// A snapshot is sent as its header line and a tar archive of its files.

// tarBlock is the block size of a tar archive. Each file takes one header block, plus its content rounded up to whole
// blocks. Two blocks end the archive.
const tarBlock = 512

// listFiles lists the files in dir, without the hidden ones that file managers and NFS leave.
func listFiles(fs vfs.FS, dir string) ([]string, error) {
	names, err := fs.List(dir)
	return slices.DeleteFunc(names, func(name string) bool { return strings.HasPrefix(name, ".") }), err
}

// packedSize returns how many bytes packed will produce for the locally taken snapshot in dir. Raft announces the size
// before it sends a snapshot.
func packedSize(fs vfs.FS, dir string) (int64, error) {
	head, err := fs.Stat(fs.PathJoin(dir, headFile))
	if err != nil {
		return 0, err
	}
	size := head.Size() + 2*tarBlock
	files := fs.PathJoin(dir, filesDir)
	names, err := listFiles(fs, files)
	for _, name := range names {
		info, err := fs.Stat(fs.PathJoin(files, name))
		if err != nil {
			return 0, err
		}
		size += tarBlock + (info.Size()+tarBlock-1)/tarBlock*tarBlock
	}
	return size, err
}

// packed streams the snapshot in dir in its wire format: a header line and a tar archive. The header line comes from
// the manifest, so it stays readable if files are damaged. A stream shorter than the recorded size ends with an error,
// because the receiver would otherwise wait for the rest.
func packed(fs vfs.FS, dir string, m *manifest) io.ReadCloser {
	r, w := io.Pipe()
	go func() {
		counted := &counter{to: w}
		err := writePacked(fs, dir, m.Head, counted)
		if err == nil && counted.bytes < m.Label.Size {
			err = fmt.Errorf("snapshots: %s has %d of its %d bytes", dir, counted.bytes, m.Label.Size)
		}
		w.CloseWithError(err)
	}()
	return r
}

type counter struct {
	to    io.Writer
	bytes int64
}

func (c *counter) Write(b []byte) (int, error) {
	c.bytes += int64(len(b))
	return c.to.Write(b)
}

func writePacked(fs vfs.FS, dir string, head []byte, to io.Writer) error {
	if _, err := to.Write(head); err != nil {
		return err
	}
	if err := copyFrom(fs, fs.PathJoin(dir, packedFile), int64(len(head)), to); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if head == nil {
		if err := copyFrom(fs, fs.PathJoin(dir, headFile), 0, to); err != nil {
			return err
		}
	}
	return pack(fs, fs.PathJoin(dir, filesDir), to)
}

// copyFrom copies a file from an offset on.
func copyFrom(fs vfs.FS, name string, offset int64, to io.Writer) error {
	f, err := fs.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	if _, err = io.CopyN(io.Discard, f, offset); err == nil {
		_, err = io.Copy(to, f)
	}
	if err != nil {
		return fmt.Errorf("snapshots: read %s: %w", name, err)
	}
	return nil
}

func pack(fs vfs.FS, dir string, to io.Writer) error {
	names, err := listFiles(fs, dir)
	if err != nil {
		return err
	}
	slices.Sort(names) // a file system has its own order
	archive := tar.NewWriter(to)
	for _, name := range names {
		if err := packFile(fs, fs.PathJoin(dir, name), name, archive); err != nil {
			return err
		}
	}
	return archive.Close()
}

func packFile(fs vfs.FS, full, name string, to *tar.Writer) error {
	f, err := fs.Open(full)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if err := to.WriteHeader(fileHeader(name, info.Size())); err != nil {
		return err
	}
	_, err = io.Copy(to, f)
	return err
}

// fileHeader returns the tar header of a file. In the GNU format it takes one block however large the file is, which
// packedSize relies on.
func fileHeader(name string, size int64) *tar.Header {
	return &tar.Header{Format: tar.FormatGNU, Name: name, Mode: 0o600, Size: size}
}

// Unpack extracts a tar archive into dir, and syncs the files and the directory, so they survive a crash once it has
// returned.
func Unpack(fs vfs.FS, dir string, from io.Reader) error {
	if err := fs.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("snapshots: make %s: %w", dir, err)
	}
	for archive := tar.NewReader(from); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return fmt.Errorf("snapshots: read the snapshot: %w", err)
		}
		if h.Name != path.Base(h.Name) || h.Name == "." || h.Name == ".." || h.Name == "/" {
			return fmt.Errorf("snapshots: the snapshot holds a file outside of it: %q", h.Name)
		}
		if err := writeFile(context.Background(), fs, fs.PathJoin(dir, h.Name), archive); err != nil {
			return fmt.Errorf("snapshots: unpack %s: %w", h.Name, err)
		}
	}
	if err := syncDir(fs, dir); err != nil {
		return fmt.Errorf("snapshots: sync %s: %w", dir, err)
	}
	return nil
}
