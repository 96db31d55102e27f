package keyfile

import (
	"fmt"
	"io/fs"
	"runtime"
	"sync/atomic"
)

var ownGroupAllowed atomic.Bool

// AllowOwnGroup sets whether this process accepts key files that one of its own groups can read or write, as on a
// Kubernetes volume with fsGroup. By default, only a file's owner may have access.
func AllowOwnGroup(allow bool) { ownGroupAllowed.Store(allow) }

// checkMode refuses a key file to which other users have access.
func checkMode(path string, info fs.FileInfo) error {
	const groupAccess = 0o060
	mode := info.Mode().Perm()
	// On Windows a file inherits its access rights from its folder, and the mode does not show them.
	if mode&^keyMode == 0 || runtime.GOOS == "windows" {
		return nil
	}
	remedy := "run chmod 600 " + path
	if mode&^(keyMode|groupAccess) == 0 && inOwnGroup(info) {
		if ownGroupAllowed.Load() {
			return nil
		}
		remedy += ", or give --group-readable-keys if nobody else is in its group"
	}
	return fmt.Errorf("keyfile: %s can be read by others (mode %04o): %s", path, mode, remedy)
}
