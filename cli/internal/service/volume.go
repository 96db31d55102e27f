package service

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// ErrNotMounted matches an error that a late volume would explain.
var ErrNotMounted = errors.New("mount its volume")

// CheckMounted returns ErrNotMounted if path leads through a dangling symbolic link, or through an empty mount point
// that /etc/fstab lists and that is not mounted. What is written there would be hidden once the volume arrives.
func CheckMounted(path string) error {
	// A system without these files has only the check of links.
	wanted, _ := os.ReadFile("/etc/fstab")
	mounted, err := os.ReadFile("/proc/self/mounts")
	if err != nil {
		wanted = nil
	}
	return checkMounted(path, mountPoints(string(wanted)), mountPoints(string(mounted)))
}

func checkMounted(path string, wanted, mounted map[string]bool) error {
	at, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	for ; at != filepath.Dir(at); at = filepath.Dir(at) {
		resolved, err := filepath.EvalSymlinks(at)
		if target, _ := os.Readlink(at); target != "" && errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("%s is a symbolic link to %s, which does not exist: %w, or correct the link", at, target, ErrNotMounted)
		}
		if (wanted[at] || wanted[resolved]) && !mounted[resolved] && Vacant(at) {
			return fmt.Errorf("%s is listed in /etc/fstab and is not mounted: %w, or remove that line", at, ErrNotMounted)
		}
	}
	return nil
}

// mountPoints reads a table in the format of fstab(5).
func mountPoints(table string) map[string]bool {
	points, unescape := map[string]bool{}, strings.NewReplacer(`\040`, " ", `\011`, "\t", `\134`, `\`)
	for line := range strings.Lines(table) {
		if fields := strings.Fields(line); len(fields) > 1 && !strings.HasPrefix(fields[0], "#") {
			points[filepath.Clean(unescape.Replace(fields[1]))] = true
		}
	}
	return points
}

// Vacant reports whether a directory is missing or empty.
func Vacant(dir string) bool {
	f, err := os.Open(dir)
	if err != nil {
		return errors.Is(err, os.ErrNotExist)
	}
	defer f.Close()
	_, err = f.Readdirnames(1)
	return errors.Is(err, io.EOF)
}
