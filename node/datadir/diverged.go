package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"carbonledger/tx/limited"
)

// divergedFile holds the error with which the validator stopped as diverged, until it serves again. A stopped
// validator answers no request, so "status" reads the reason here.
const divergedFile = "diverged.txt"

// NoteDiverged records why the validator of a data directory stopped.
func NoteDiverged(dir string, reason error) error {
	return os.WriteFile(filepath.Join(dir, divergedFile), []byte(reason.Error()+"\n"), 0o600)
}

// ClearDiverged removes the record of NoteDiverged, if there is one.
func ClearDiverged(dir string) error {
	if err := os.Remove(filepath.Join(dir, divergedFile)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// Diverged returns why the validator of a data directory stopped as diverged, or "" if no reason can be read.
func Diverged(dir string) string {
	const maxBytes = 64 << 10
	reason, err := limited.ReadFile(filepath.Join(dir, divergedFile), maxBytes)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(reason))
}
