//go:build unix

package service

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCheckMounted(t *testing.T) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	for _, name := range []string{"late one", "mounted", "used/data", "comment"} {
		err = errors.Join(err, os.MkdirAll(filepath.Join(dir, name), 0o700))
	}
	if err := errors.Join(err, os.Symlink("late one", dir+"/link"), os.Symlink("nowhere", dir+"/dangling")); err != nil {
		t.Fatal(err)
	}
	table := func(text string) map[string]bool { return mountPoints(strings.ReplaceAll(text, "DIR", dir)) }
	wanted := table("a DIR/late\\040one/ ext4\n\nb DIR/mounted ext4\nc DIR/used ext4\n#d DIR/comment ext4\ne DIR/absent nfs")
	for path, late := range map[string]bool{
		"late one": true, "late one/a/b": true, "link/a": true, "dangling/a": true, "absent": true,
		"mounted/a": false, "used/data": false, "comment": false, "new": false,
	} {
		if err := checkMounted(filepath.Join(dir, path), wanted, table("b DIR/mounted ext4")); errors.Is(err, ErrNotMounted) != late {
			t.Errorf("%s: %v", path, err)
		}
	}
}
