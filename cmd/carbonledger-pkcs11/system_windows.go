package main

// #include <io.h>
import "C"

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/miekg/pkcs11"
	"golang.org/x/sys/windows"
)

const terminalPath = "CONIN$"

// takeStdout returns standard output for the answers, and sends what a vendor's library prints to standard error.
func takeStdout() (*os.File, error) {
	var answers windows.Handle
	self := windows.CurrentProcess()
	if err := windows.DuplicateHandle(self, windows.Stdout, self, &answers, 0, false, windows.DUPLICATE_SAME_ACCESS); err != nil {
		return nil, err
	}
	C._dup2(2, 1) // for a library that shares this program's C runtime
	return os.NewFile(uintptr(answers), "answers"), windows.SetStdHandle(windows.STD_OUTPUT_HANDLE, windows.Stderr)
}

// loadLibrary loads the DLL itself, because pkcs11.New reads a path in the ANSI code page and does not look for
// dependencies beside the library. pkcs11.New then finds the loaded DLL by its name.
func loadLibrary(path string) *pkcs11.Ctx {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil
	}
	if _, err := windows.LoadLibraryEx(path, 0, windows.LOAD_WITH_ALTERED_SEARCH_PATH); err != nil {
		return nil
	}
	return pkcs11.New(filepath.Base(path))
}

// lockFile waits for an exclusive lock, which ends when the file is closed.
func lockFile(f *os.File) error {
	return windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK, 0, 1, 0, new(windows.Overlapped))
}

// syncDirectory does nothing: Windows syncs only files.
func syncDirectory(string) error { return nil }

func spareStateDir() (string, error) { return "", errors.New("%AppData% is not writable") }

// openToAll cannot tell on Windows, where a file's mode does not show its access list.
func openToAll(os.FileInfo) bool { return false }
