// Package storeformat refuses a validator's data directory that a newer release has written, before anything in
// it is locked, cleaned up or opened for writing.
//
// The state and Pebble record their formats in their stores. The formats of everything else are in the file
// "format" of the data directory, one "NAME NUMBER" per line. A missing file or line means 1. A release that
// changes one of them must make the new number durable there before it writes in the new format.
package storeformat

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"carbonledger/state"
	"carbonledger/state/disk"
	"carbonledger/tx/limited"
)

// known are the newest formats that this program reads.
var known = map[string]uint64{
	"directory": 1, // the layout, and the small files beside the stores
	"raft-log":  1, // keys and entries of package raftlog
	"snapshots": 1, // label, head and packing of package snapshots
}

// Check returns an error that wraps disk.ErrNewerFormat if any part of the data directory is newer than this
// program. It writes nothing.
func Check(dir string) error {
	if err := checkFile(filepath.Join(dir, "format")); err != nil {
		return err
	}
	raft := filepath.Join(dir, "raft")
	if err := disk.CheckFormat(nil, raft); err != nil {
		return fmt.Errorf("the Raft log %s: %w", raft, err)
	}
	for _, generation := range subdirectories(filepath.Join(dir, "state")) {
		if err := state.CheckFormat(generation); err != nil {
			return err
		}
	}
	for _, snapshot := range subdirectories(filepath.Join(dir, "snapshots")) {
		if err := state.CheckFormat(filepath.Join(snapshot, "files")); err != nil {
			return err
		}
	}
	return nil
}

func checkFile(path string) error {
	content, err := limited.ReadFile(path, 4096)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the data directory's formats: %w", err)
	}
	for line := range strings.Lines(string(content)) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		name, number, _ := strings.Cut(line, " ")
		format, err := strconv.ParseUint(number, 10, 64)
		if err != nil {
			return fmt.Errorf("%s: %.40q is not NAME NUMBER: run the release that wrote this directory, or replace the validator", path, line)
		}
		if format > known[name] {
			return fmt.Errorf("%s: %.40q has format %d and this program reads up to %d, so it was %w",
				path, name, format, known[name], disk.ErrNewerFormat)
		}
	}
	return nil
}

func subdirectories(dir string) (all []string) {
	entries, _ := os.ReadDir(dir) // whoever opens the directory reports why it is unreadable
	for _, e := range entries {
		if e.IsDir() {
			all = append(all, filepath.Join(dir, e.Name()))
		}
	}
	return all
}
