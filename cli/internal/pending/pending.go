// Package pending keeps a command's signed transactions on disk until their outcome has been reported.
//
// Each is a file that is named after its ID. A hidden note beside it says how it was made, and is locked while a command
// works on it. A pointer in the user's configuration directory leads to it from other working directories.
package pending

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"carbonledger/tx"
	"carbonledger/tx/durable"
	"carbonledger/tx/limited"

	"github.com/spf13/cobra"
)

const (
	idDigits      = 16
	pointerSuffix = ".path"
	maxNoteBytes  = 4096
	// answeredMode marks a file whose receipt was printed. It can still be submitted, but is no longer pending.
	answeredMode = 0o444
)

// Note says how a transaction was made. It is empty for a file of an earlier release.
type Note struct {
	// Day is the ledger's day, or 0 if no node answered.
	Day tx.Day `json:"day"`
	// Command is a digest of the command line.
	Command string `json:"command"`
}

// File is a pending transaction.
type File struct {
	Note
	Path    string
	ID      tx.ID
	Body    *tx.Body
	Signers []tx.Signature
	Written time.Time
	perUser bool
	// held is set while this command has the file. lock is nil if the note could not be opened.
	held bool
	lock *os.File
}

// Store has the pending transactions of one network.
type Store struct {
	Dir    string
	Suffix string
	Domain tx.Domain
	// PerUser adds the files that the user's commands left in other directories.
	PerUser bool
}

func name(id tx.ID) string { return id.String()[:idDigits] }

func notePath(path string) string {
	return filepath.Join(filepath.Dir(path), "."+filepath.Base(path)+".note")
}

// UserDir returns the user's own directory for pending files, which the desk uses too. It may not exist yet.
func UserDir() (string, error) {
	settings, err := os.UserConfigDir()
	if err != nil {
		return "", err
	}
	return filepath.Join(settings, "carbonledger", "pending"), nil
}

// List returns the pending files, newest first.
func (s Store) List() (all []*File, err error) {
	entries, err := os.ReadDir(s.Dir)
	if err != nil {
		return nil, err
	}
	var paths []string
	for _, e := range entries {
		paths = append(paths, filepath.Join(s.Dir, e.Name()))
	}
	if s.PerUser {
		paths = append(paths, followPointers()...)
	}
	for _, path := range paths {
		if base := filepath.Base(path); len(base) != idDigits+len(s.Suffix) || !strings.HasSuffix(base, s.Suffix) {
			continue
		}
		f, err := s.read(path)
		if err != nil {
			return nil, err
		}
		if f != nil && !slices.ContainsFunc(all, func(other *File) bool { return other.ID == f.ID }) {
			all = append(all, f)
		}
	}
	slices.SortStableFunc(all, func(a, b *File) int { return b.Written.Compare(a.Written) })
	return all, nil
}

// followPointers returns the files that the user's pointers name, and removes the pointers of finished commands.
func followPointers() (paths []string) {
	dir, err := UserDir()
	if err != nil {
		return nil
	}
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), pointerSuffix) {
			continue
		}
		pointer := filepath.Join(dir, e.Name())
		path, err := limited.ReadFile(pointer, maxNoteBytes)
		if err != nil {
			continue
		}
		info, err := os.Lstat(string(path))
		if errors.Is(err, fs.ErrNotExist) || err == nil && info.Mode() == answeredMode {
			_ = os.Remove(pointer)
		} else {
			paths = append(paths, string(path))
		}
	}
	return paths
}

// stat returns nil unless a file is still pending.
func stat(path string) fs.FileInfo {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() || info.Mode() == answeredMode {
		return nil
	}
	return info
}

// read returns nil for a file that is not a pending transaction of this network.
func (s Store) read(path string) (*File, error) {
	info := stat(path)
	if info == nil || info.Size() > tx.MaxTransactionBytes {
		return nil, nil
	}
	raw, err := limited.ReadFile(path, tx.MaxTransactionBytes)
	if errors.Is(err, fs.ErrNotExist) { // its command has just finished
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	id, errID := tx.TransactionID(s.Domain, raw)
	decoded, errBody := tx.Decode(raw)
	if errID != nil || errBody != nil || name(id)+s.Suffix != filepath.Base(path) {
		return nil, nil
	}
	f := &File{
		Path: path, ID: id, Body: &decoded.Body, Signers: decoded.Transaction.Signatures,
		Written: info.ModTime(), perUser: s.PerUser,
	}
	if note, err := limited.ReadFile(notePath(path), maxNoteBytes); err == nil {
		_ = json.Unmarshal(note, &f.Note) // a damaged note counts as none
	}
	return f, nil
}

// Keep writes a new transaction to disk, and holds it.
func (s Store) Keep(id tx.ID, raw []byte, note Note) (*File, error) {
	if err := os.MkdirAll(s.Dir, 0o700); err != nil {
		return nil, err
	}
	f := &File{Note: note, Path: filepath.Join(s.Dir, name(id)+s.Suffix), ID: id, perUser: s.PerUser}
	if f.acquire() { // otherwise another command is sending the same transaction
		content, _ := json.Marshal(note)
		_, _ = f.lock.WriteAt(content, 0) // the transaction is found without its note too
	}
	if err := durable.Replace(f.Path, raw, 0o644); err != nil {
		_ = f.Forget()
		return nil, err
	}
	if s.PerUser {
		_ = writePointer(f.Path) // a user without a writable home, such as a service, must still be able to sign
	}
	return f, nil
}

func writePointer(path string) error {
	dir, errDir := UserDir()
	absolute, errPath := filepath.Abs(path)
	if err := errors.Join(errDir, errPath, os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	return durable.Replace(filepath.Join(dir, filepath.Base(path)+pointerSuffix), []byte(absolute), 0o600)
}

// acquire locks the note, and reports false if a command has that lock. Where locks do not work, it succeeds.
func (f *File) acquire() bool {
	lock, err := os.OpenFile(notePath(f.Path), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		lock, err = os.Open(notePath(f.Path)) // it may belong to a colleague
	}
	if err == nil && durable.InUse(durable.Lock(lock)) {
		_ = lock.Close()
		return false
	}
	f.lock = lock
	f.held = true
	return true
}

// Hold reserves a listed file for this command. It reports false if a command holds it, or has finished it meanwhile.
func (f *File) Hold() bool {
	if f.held || !f.acquire() {
		return false
	}
	if stat(f.Path) == nil {
		f.Release()
		_ = os.Remove(notePath(f.Path))
		return false
	}
	return true
}

// Release leaves the file for a later command.
func (f *File) Release() {
	_ = f.lock.Close()
	f.held = false
}

// Forget removes the file, unless another command holds it.
func (f *File) Forget() error {
	if !f.held {
		return nil
	}
	err := os.Remove(f.Path)
	if err != nil { // Windows cannot remove a file that another command is reading
		err = os.Chmod(f.Path, answeredMode)
	}
	f.Release()
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove %s before you ask for the same again: %w", f.Path, err)
	}
	_ = os.Remove(notePath(f.Path))
	if f.perUser {
		_ = followPointers() // which removes the one to this file
	}
	return nil
}

// Hold reserves a file that is about to be submitted, if it is the pending one of its transaction.
func Hold(path, suffix string, id tx.ID) (release func()) {
	f := &File{Path: path}
	if filepath.Base(path) == name(id)+suffix && stat(path) != nil {
		f.Hold()
	}
	return f.Release
}

// Answered notes that the receipt of a transaction was printed, if the file is its pending one. The file stays.
func Answered(path, suffix string, id tx.ID) error {
	if filepath.Base(path) != name(id)+suffix {
		return nil
	}
	if err := os.Chmod(path, answeredMode); err != nil {
		return fmt.Errorf("remove %s before you ask for the same again: %w", path, err)
	}
	_ = os.Remove(notePath(path))
	return nil
}

// leftOutKey is an annotation of a running command.
const leftOutKey = "left out"

// Continue notes that a command continues an earlier run, and has left out this many operations that the ledger has.
func Continue(cmd *cobra.Command, leftOut int) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[leftOutKey] = strconv.Itoa(leftOut)
}

// LeftOut returns the number that was passed to Continue, or 0.
func LeftOut(cmd *cobra.Command) int {
	n, _ := strconv.Atoi(cmd.Annotations[leftOutKey])
	return n
}
