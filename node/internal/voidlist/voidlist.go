// Package voidlist keeps, in a validator's data directory, the transactions that forced recoveries have voided. There is
// a file for each recovery and source, with one outcome record a line. A record without a registration number was
// never executed.
package voidlist

import (
	"bufio"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"carbonledger/tx"
	"carbonledger/tx/durable"
)

const dirName = "voided"

// File is what one source holds of the branch that one recovery voided.
type File struct {
	Path, Source string
	// Height and Time are those of the last transaction; 0 if there is none.
	Height uint64
	Time   tx.Instant
}

// Files lists the files of a recovery. They are named by its ID, because a plan that failed may have the same number.
func Files(data string, recovery []byte) (all []File) {
	entries, _ := os.ReadDir(filepath.Join(data, dirName)) // the caller reports the sources that have no file
	for _, e := range entries {
		f := File{Path: filepath.Join(data, dirName, e.Name())}
		name, ours := strings.CutPrefix(e.Name(), fmt.Sprintf("%.8x_", recovery))
		if _, err := fmt.Sscanf(name, "%d_%d_%s", &f.Height, &f.Time, &f.Source); ours && err == nil {
			all = append(all, f)
		}
	}
	return all
}

// Write stores the transactions that records passes to take, in place of a shorter list from the same source.
func Write(data string, recovery []byte, source string, records func(take func(*tx.OutcomeRecord) error) error) error {
	dir := filepath.Join(data, dirName)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Join(dir, ".new"), os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer os.Remove(file.Name())
	w, last := bufio.NewWriter(file), &tx.Receipt{}
	err = records(func(r *tx.OutcomeRecord) error {
		if r.Receipt == nil {
			return nil
		}
		last = r.Receipt
		b, err := r.Marshal()
		_, unwritten := fmt.Fprintln(w, base64.StdEncoding.EncodeToString(b))
		return errors.Join(err, unwritten)
	})
	if err := errors.Join(err, w.Flush(), file.Sync(), file.Close()); err != nil {
		return err
	}
	name := fmt.Sprintf("%.8x_%d_%d_%s", recovery, last.Height, last.Time, source)
	if err := os.Rename(file.Name(), filepath.Join(dir, name)); err != nil {
		return err
	}
	for _, f := range Files(data, recovery) {
		if f.Source == source && f.Height < last.Height {
			_ = os.Remove(f.Path) // if it stays, its transactions are listed twice
		}
	}
	return errors.Join(durable.SyncDirectory(dir), durable.SyncDirectory(data))
}

// Read passes the records from the first line that begins at or after an offset, each with its offset, until take
// returns false.
func (f File) Read(offset int64, take func(r *tx.OutcomeRecord, offset int64) bool) error {
	file, err := os.Open(f.Path)
	if err != nil {
		return err
	}
	defer file.Close()
	at := max(offset-1, 0)
	if _, err := file.Seek(at, io.SeekStart); err != nil {
		return err
	}
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, 2*tx.MaxRecordBytes)
	for ; lines.Scan(); at += int64(len(lines.Bytes())) + 1 {
		if at < offset {
			continue // the end of the line before: the offset may come from a client
		}
		var r tx.OutcomeRecord
		b, err := base64.StdEncoding.DecodeString(lines.Text())
		if err != nil || r.Unmarshal(b) != nil || len(r.Receipt.GetId()) != len(tx.ID{}) {
			return fmt.Errorf("%s is damaged at byte %d: remove it and restart the validator", f.Path, at)
		}
		if !take(&r, at) {
			break
		}
	}
	return lines.Err()
}
