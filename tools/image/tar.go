package main

import (
	"archive/tar"
	"io"
	"time"
)

// entry is a file, or a directory if its name ends with a slash.
type entry struct {
	name string
	mode int64
	// owner is both the user ID and the group ID.
	owner   int
	content []byte
}

// writeTar writes the entries in their order, all with one modification time.
func writeTar(w io.Writer, entries []entry, modified time.Time) error {
	archive := tar.NewWriter(w)
	for _, e := range entries {
		header := &tar.Header{
			Name: e.name, Mode: e.mode, Uid: e.owner, Gid: e.owner, Size: int64(len(e.content)), ModTime: modified,
		}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		if _, err := archive.Write(e.content); err != nil {
			return err
		}
	}
	return archive.Close()
}
