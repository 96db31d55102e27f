//go:build !unix

package keyfile

import "io/fs"

func inOwnGroup(fs.FileInfo) bool { return false }
