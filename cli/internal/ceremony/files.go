// Package ceremony reads and writes the files that institutions exchange to found a network. Each institution sends
// out a founder file, and gets back a bundle. See ADR 090.
package ceremony

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"carbonledger/tx/durable"
	"carbonledger/tx/limited"
)

// maxFileBytes allows for the largest genesis document and a wrapped key.
const maxFileBytes = 65 << 20

// File is a result of a repeatable command.
type File struct {
	Path    string
	Content []byte
	// Secret restricts the file to its owner. Other files are readable by all, whatever the umask, as services need.
	Secret bool
}

// Exists is false only if there is certainly nothing at path.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// CheckUnchanged returns an error if one of the files exists with other content.
func CheckUnchanged(files ...File) error {
	seen := map[string]bool{}
	for _, f := range files {
		absolute, err := filepath.Abs(f.Path)
		if err != nil {
			return err
		}
		if seen[absolute] {
			return fmt.Errorf("%s is the name of two files: give each its own", f.Path)
		}
		seen[absolute] = true
		if !Exists(f.Path) {
			continue
		}
		content, err := limited.ReadFile(f.Path, maxFileBytes)
		if err != nil {
			return err
		}
		if !bytes.Equal(content, f.Content) {
			return fmt.Errorf("%s exists with other content, and is not overwritten: "+
				"repeat the earlier arguments, or remove the file if no network uses it", f.Path)
		}
	}
	return nil
}

// WriteOnce writes the files that are missing. If one exists with other content, it writes none.
func WriteOnce(files ...File) error {
	if err := CheckUnchanged(files...); err != nil {
		return err
	}
	for _, f := range files {
		if Exists(f.Path) {
			continue
		}
		mode := fs.FileMode(0o644)
		if f.Secret {
			mode = 0o600
		}
		if err := durable.Replace(f.Path, f.Content, mode); err != nil {
			return fmt.Errorf("write %s: %w", f.Path, err)
		}
	}
	return nil
}
