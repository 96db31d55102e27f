package recovery

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"carbonledger/genesis"
	"carbonledger/node/internal/filetree"
	"carbonledger/tx"
)

// PlannedDir, in a data directory, keeps for Apply what a plan has from other sources: the state that it has executed,
// their checkpoints, which hold the signatures for the link of the validator chain, and the refoundings that it resumed.
const PlannedDir = "refounding-planned"

// keepPlanned moves the state of a survivor that is closed to PlannedDir of the directory that it was read from.
func (s *survivor) keepPlanned(notes [][]byte, resumed []*genesis.Refounding) error {
	planned, next := filepath.Join(s.source, PlannedDir), filepath.Join(s.dir, PlannedDir)
	_ = os.Rename(planned, next+".old") // of an earlier plan, if there was one
	err := errors.Join(os.Mkdir(next, 0o700), os.Rename(filepath.Join(s.dir, stateDir), filepath.Join(next, stateDir)))
	for i, note := range notes {
		err = errors.Join(err, os.WriteFile(filepath.Join(next, fmt.Sprint("checkpoint-", i)), note, 0o600))
	}
	for _, r := range resumed {
		err = errors.Join(err, r.Write(filepath.Join(next, fmt.Sprintf("refounding-%d.tx", r.Number))))
	}
	if err := errors.Join(err, filetree.Sync(next)); err != nil {
		return err
	}
	return os.Rename(next, planned)
}

// openPlanned returns a copy of the state in PlannedDir if it is the kept one and continues the survivor's ledger
// up to a height, or else nil.
func (s *survivor) openPlanned(kept *tx.Kept, height uint64) *survivor {
	planned, err := openSurvivorUntil(filepath.Join(s.source, PlannedDir), filepath.Join(s.dir, PlannedDir), s.config, nil)
	if err != nil {
		return nil
	}
	committed, _, err := s.Ledger().HashAt(height)
	if err == nil && planned.has(height, committed[:]) && bytes.Equal(planned.Ledger().Head().Hash, kept.Hash) {
		return planned
	}
	_ = planned.close() // it is not used
	return nil
}

func notesOf(histories []history) (notes [][]byte) {
	for _, h := range histories {
		notes = append(notes, h.Note)
	}
	return notes
}

// plannedRefoundings lists the files of the refoundings in PlannedDir.
func plannedRefoundings(data string) (files []string) {
	names, _ := fs.Glob(os.DirFS(data), PlannedDir+"/refounding-*.tx") // the pattern is valid
	for _, name := range names {
		files = append(files, filepath.Join(data, name))
	}
	return files
}

// plannedNotes reads the checkpoints in PlannedDir.
func plannedNotes(data string) (notes [][]byte) {
	dir := os.DirFS(filepath.Join(data, PlannedDir))
	names, _ := fs.Glob(dir, "checkpoint-*") // the pattern is valid
	for _, name := range names {
		if note, err := fs.ReadFile(dir, name); err == nil {
			notes = append(notes, note)
		}
	}
	return notes
}
