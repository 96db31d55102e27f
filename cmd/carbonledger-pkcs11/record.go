package main

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/miekg/pkcs11"
)

const (
	// stateVariable is set by a validator, which may write only to its data directory.
	stateVariable = "CARBONLEDGER_SIGNER_STATE"
	stateName     = "carbonledger-pkcs11"
)

// pinRecord is a file whose existence means that a PIN was sent to a token, and not accepted.
type pinRecord struct {
	path string
	// lock keeps other processes from taking a login in progress for a failed one.
	lock *os.File
}

func tokenID(info pkcs11.TokenInfo) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", []string{info.ManufacturerID, info.Model, info.SerialNumber, info.Label}))
	return fmt.Sprintf("%x", sum[:6])
}

// lockRecord waits until no other process is logging in to the token. dir may be empty.
func lockRecord(dir string, info pkcs11.TokenInfo, pin string) (*pinRecord, error) {
	lock, err := openStateFile(dir, tokenID(info)+".lock")
	if err != nil {
		return nil, err
	}
	if err := lockFile(lock); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	// A whole hash would give a short PIN away. One byte tells a corrected PIN from the refused one 255 times in 256.
	name := fmt.Sprintf("%s-%02x.refused", tokenID(info), sha256.Sum256([]byte(pin))[0])
	return &pinRecord{filepath.Join(filepath.Dir(lock.Name()), name), lock}, nil
}

func (r *pinRecord) unlock() { _ = r.lock.Close() }

// create makes the record durable. The file is empty, so that it fits on most full disks.
func (r *pinRecord) create() error {
	f, err := os.OpenFile(r.path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(f.Sync(), f.Close(), syncDirectory(filepath.Dir(r.path))); err != nil {
		return errors.Join(err, os.Remove(r.path))
	}
	return nil
}

func (r *pinRecord) remove() error {
	return errors.Join(os.Remove(r.path), syncDirectory(filepath.Dir(r.path)))
}

// setReason only informs the operator: the record holds without it.
func (r *pinRecord) setReason(cause error) {
	_ = os.WriteFile(r.path, fmt.Appendln(nil, time.Now().Format(time.RFC3339), cause), 0o600)
}

func (r *pinRecord) reason() string {
	b, _ := os.ReadFile(r.path)
	return cmp.Or(strings.TrimSpace(string(b)), "it was cut off before the token answered")
}

func (r *pinRecord) refusal(cause error) error {
	return fatal{fmt.Errorf("%w; this PIN is not sent again: correct it, or if it is right, delete %s", cause, r.path)}
}

func recordError(cause error) error {
	err := fmt.Errorf("the PIN is not sent, because a refusal could not be recorded: %w: give a writable --state-dir", cause)
	if unwritable(cause) {
		return mistake{err}
	}
	return err
}

func unwritable(err error) bool {
	return errors.Is(err, os.ErrPermission) || errors.Is(err, syscall.EROFS) || errors.Is(err, syscall.ENOTDIR)
}

// openStateFile opens or creates a file in dir, or else in the directory of the validator, the systemd service or the user.
func openStateFile(dir, name string) (*os.File, error) {
	open := func(dir string) (*os.File, error) {
		if err := makeDirectory(dir); err != nil {
			return nil, err
		}
		return os.OpenFile(filepath.Join(dir, name), os.O_CREATE|os.O_RDWR, 0o600)
	}
	if dir := cmp.Or(dir, os.Getenv(stateVariable)); dir != "" {
		return open(dir)
	}
	if service := filepath.SplitList(os.Getenv("STATE_DIRECTORY")); len(service) > 0 {
		return open(filepath.Join(service[0], ".signer"))
	}
	if own, err := os.UserConfigDir(); err == nil {
		if f, err := open(filepath.Join(own, stateName)); !unwritable(err) {
			return f, err
		}
	}
	dir, err := spareStateDir()
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(os.Stderr, "carbonledger-pkcs11: warning: a refused PIN is recorded only in the temporary directory %s: give --state-dir\n", dir)
	return open(dir)
}

// makeDirectory is a durable os.MkdirAll.
func makeDirectory(dir string) error {
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) || parent == dir {
		return err
	}
	if err := makeDirectory(parent); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return syncDirectory(parent)
}
