package userdir

import (
	"io/fs"
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestSystemFilesAreLeftOut(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		"a.tx": {}, "._a.tx": {}, ".DS_Store": {}, "Desktop.ini": {}, "__MACOSX/b.pdf": {},
		"sub/.own": {}, "sub/Thumbs.db": {}, "sub/~$kept.xlsx": {}, "sub/~$lock.xlsx": {},
	}); err != nil {
		t.Fatal(err)
	}
	if entries, err := Read(dir); err != nil || len(entries) != 2 {
		t.Errorf("Read = %v, %v; want a.tx and sub", entries, err)
	}
	var names []string
	err := Walk(dir, []string{"~$kept.xlsx"}, func(_ string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			names = append(names, e.Name())
		}
		return err
	})
	if want := []string{"a.tx", ".own", "~$kept.xlsx"}; err != nil || !slices.Equal(names, want) {
		t.Errorf("Walk found %v, %v; want %v", names, err, want)
	}
}
