package store

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"carbonledger/cli/internal/documents/admission"
	"carbonledger/cli/internal/service"
	"carbonledger/tx/durable"
)

// Directory is a Backend on a file system.
type Directory string

// temporary holds files that are being written.
const temporary = "tmp"

// Name is the path.
func (d Directory) Name() string { return string(d) }

func (d Directory) path(key string) string { return filepath.Join(string(d), filepath.FromSlash(key)) }

// prepare refuses a volume that is not mounted, and removes what a crash has left.
func (d Directory) prepare(ctx context.Context) error {
	if err := service.CheckMounted(string(d)); err != nil {
		return err
	}
	leftovers, err := d.List(ctx, temporary, false)
	for _, o := range leftovers {
		if time.Since(o.Modified) > time.Hour { // another instance may be writing a newer one
			err = errors.Join(err, d.Delete(ctx, o.Key))
		}
	}
	return err
}

// makeDirectory is a durable os.MkdirAll.
func makeDirectory(dir string) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || dir == filepath.Dir(dir) {
		return err
	}
	if err := makeDirectory(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return durable.SyncDirectory(filepath.Dir(dir))
}

// Put implements Backend. It refuses an upload that would use the inbox's reserve.
func (d Directory) Put(_ context.Context, key string, content *io.SectionReader) error {
	if err := makeDirectory(d.path(temporary)); err != nil {
		return err
	}
	need, release := claim(string(d), content.Size())
	defer release()
	if err := checkSpace(string(d), need, true); err != nil && isUpload(key) {
		return err
	}
	f, err := os.CreateTemp(d.path(temporary), "")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	_, err = io.CopyN(f, io.NewSectionReader(content, 0, content.Size()), content.Size())
	// Another store or process may have used the volume meanwhile.
	if err = errors.Join(err, f.Sync(), f.Close(), checkSpace(string(d), 0, isUpload(key))); err != nil {
		return err
	}
	parent := filepath.Dir(d.path(key))
	for range 3 { // Delete may remove the empty parent in between
		if err = makeDirectory(parent); err == nil {
			err = os.Rename(f.Name(), d.path(key))
		}
		if err == nil {
			return durable.SyncDirectory(parent)
		}
	}
	return err
}

// Open implements Backend.
func (d Directory) Open(_ context.Context, key string, offset int64) (io.ReadCloser, error) {
	f, err := os.Open(d.path(key))
	if err != nil {
		return nil, err
	}
	if _, err := f.Seek(offset, io.SeekStart); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// Stat implements Backend.
func (d Directory) Stat(_ context.Context, key string) (Object, error) {
	info, err := os.Stat(d.path(key))
	if err != nil {
		return Object{}, err
	}
	return Object{Key: key, Size: info.Size(), Modified: info.ModTime()}, nil
}

// List implements Backend.
func (d Directory) List(ctx context.Context, dir string, recursive bool) (all []Object, err error) {
	entries, err := os.ReadDir(d.path(dir))
	if err != nil {
		return nil, unlessAbsent(err)
	}
	for _, entry := range entries {
		key := dir + "/" + entry.Name()
		found := []Object{{Key: key + "/"}}
		if err = nil; !entry.IsDir() {
			found[0], err = d.Stat(ctx, key)
		} else if recursive {
			admission.Spend(ctx, 2*admission.PriceEntry)
			found, err = d.List(ctx, key, true)
		}
		if err == nil {
			all = append(all, found...)
		} else if unlessAbsent(err) != nil {
			return nil, err
		}
	}
	return all, ctx.Err()
}

// Delete also removes the directories that it leaves empty, below the top level.
func (d Directory) Delete(_ context.Context, key string) error {
	err := unlessAbsent(os.Remove(d.path(key)))
	for dir := filepath.Dir(key); filepath.Dir(dir) != "." && os.Remove(d.path(dir)) == nil; {
		dir = filepath.Dir(dir)
	}
	return err
}

func unlessAbsent(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
