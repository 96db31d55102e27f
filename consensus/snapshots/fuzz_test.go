package snapshots

import (
	"archive/tar"
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// FuzzUnpack: a leader's snapshot writes nothing outside its directory, and no more than it has sent.
func FuzzUnpack(f *testing.F) {
	for _, name := range []string{"000001.sst", "../escaped", "/escaped"} {
		var packed bytes.Buffer
		archive := tar.NewWriter(&packed)
		headerErr := archive.WriteHeader(fileHeader(name, 5))
		_, err := archive.Write([]byte("table"))
		if err := errors.Join(headerErr, err, archive.Close()); err != nil {
			f.Fatal(err)
		}
		f.Add(packed.Bytes())
	}
	f.Fuzz(func(t *testing.T, packed []byte) {
		fs := vfs.NewMem()
		_ = Unpack(fs, "/state", bytes.NewReader(packed)) // the limits also hold for an archive that is refused
		if top, err := fs.List("/"); err != nil || !slices.Equal(top, []string{"state"}) {
			t.Fatalf("the root has %q: %v", top, err)
		}
		names, err := fs.List("/state")
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			if info, err := fs.Stat("/state/" + name); err != nil || info.Size() > int64(len(packed)) {
				t.Fatalf("%q is larger than the archive: %v", name, err)
			}
		}
	})
}
