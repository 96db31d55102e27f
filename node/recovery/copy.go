package recovery

import (
	"fmt"
	"path/filepath"

	"carbonledger/node/internal/filetree"
)

// copyTree copies a store's directory. Files that the store never changes are shared where the file system
// allows it, so that a large ledger costs little time and space.
func copyTree(from, to string) error {
	immutable := func(name string) bool { return filepath.Base(from) == snapshotsDir || filepath.Ext(name) == ".sst" }
	if err := filetree.Copy(from, to, immutable); err != nil {
		return fmt.Errorf("recovery: copy %s: %w", from, err)
	}
	return nil
}
