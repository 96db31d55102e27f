//go:build !linux

package snapshots

import "github.com/cockroachdb/pebble/v2/vfs"

func uncache(vfs.File, int64, int64) {}
