// Package userdir lists a user's directory without the files that Windows, macOS and office programs leave in it.
package userdir

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

var (
	systemPrefixes = []string{"._", "~$", ".~"}
	systemNames    = []string{
		".ds_store", ".fseventsd", ".spotlight-v100", ".temporaryitems", ".trashes", "__macosx",
		"$recycle.bin", "desktop.ini", "system volume information", "thumbs.db", "lost+found",
	}
)

// IsSystem reports whether a base name is that of such a file or directory.
func IsSystem(name string) bool {
	return slices.Contains(systemNames, strings.ToLower(name)) ||
		slices.ContainsFunc(systemPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// Read is os.ReadDir without system files.
func Read(dir string) ([]fs.DirEntry, error) {
	entries, err := os.ReadDir(dir)
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return IsSystem(e.Name()) }), err
}

// Walk is filepath.WalkDir without system files, apart from those with the base names in keep. It follows a link at the
// root, and accepts names that are not UTF-8.
func Walk(dir string, keep []string, visit fs.WalkDirFunc) error {
	root := dir + string(filepath.Separator)
	return filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil || path == root || !IsSystem(e.Name()) || slices.Contains(keep, e.Name()):
			return visit(path, e, err)
		case e.IsDir():
			return fs.SkipDir
		}
		return nil
	})
}
