package catalog

import (
	"path/filepath"
	"testing"

	"carbonledger/cli/internal/documents"
	"carbonledger/internal/fileref"
)

func TestDueFilesOfAnEarlierRelease(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "catalog")
	c := open(t, dir)
	for _, sum := range []string{"a", "b", "c", "d"} {
		file := documents.File{Ref: fileref.Ref{Folder: fileref.Notices, Sender: "plant", SHA256: sum}}
		must(t, put(c.db, mentions+"notices/"+sum+"/plant", file))
	}
	must(t, c.SetUpload("plant/a", &Upload{}))
	must(t, put(c.db, keyPosition, Position{Next: 5}))
	must(t, c.Close())
	c = open(t, dir)
	defer c.Close()
	due, err := c.Due(t.Context(), "plant", 2, func([]documents.File) bool { return false })
	must(t, err)
	if len(due) != 2 || due[0].SHA256 != "b" {
		t.Errorf("due: %v, want b and c", due)
	}
}
