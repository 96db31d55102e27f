//go:build unix

package main

import (
	"os"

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

// openToAll reports whether every user may read or write a file.
func openToAll(info os.FileInfo) bool {
	return info.Mode().IsRegular() && info.Mode().Perm()&0o007 != 0
}
