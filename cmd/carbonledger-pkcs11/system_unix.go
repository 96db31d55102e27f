//go:build unix

package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/miekg/pkcs11"
	"golang.org/x/sys/unix"
)

const terminalPath = "/dev/tty"

// takeStdout returns standard output for the answers, and sends what a vendor's library prints to standard error.
func takeStdout() (*os.File, error) {
	answers, err := unix.Dup(unix.Stdout)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(answers), "answers"), unix.Dup2(unix.Stderr, unix.Stdout)
}

func loadLibrary(path string) *pkcs11.Ctx { return pkcs11.New(path) }

// lockFile waits for an exclusive lock, which ends when the file is closed.
func lockFile(f *os.File) error {
	for {
		if err := unix.Flock(int(f.Fd()), unix.LOCK_EX); !errors.Is(err, unix.EINTR) {
			return err
		}
	}
}

func syncDirectory(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// spareStateDir is for a user who cannot write to a home directory. Unlike /tmp, /var/tmp survives a reboot.
func spareStateDir() (string, error) {
	dir := fmt.Sprintf("/var/tmp/%s-%d", stateName, os.Geteuid())
	if err := makeDirectory(dir); err != nil {
		return "", err
	}
	var info unix.Stat_t
	if err := unix.Lstat(dir, &info); err != nil || int(info.Uid) != os.Geteuid() || info.Mode&0o077 != 0 {
		return "", fmt.Errorf("%s is not private: %w", dir, os.ErrPermission)
	}
	return dir, nil
}

// openToAll reports whether every user may read or write a file.
func openToAll(info os.FileInfo) bool {
	return info.Mode().IsRegular() && info.Mode().Perm()&0o007 != 0
}
