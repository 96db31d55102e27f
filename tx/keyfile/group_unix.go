//go:build unix

package keyfile

import (
	"io/fs"
	"os"
	"slices"
	"syscall"
)

func inOwnGroup(info fs.FileInfo) bool {
	groups, _ := os.Getgroups() // ignoring an error is safe: fewer files are accepted
	return slices.Contains(append(groups, os.Getegid()), int(info.Sys().(*syscall.Stat_t).Gid))
}
