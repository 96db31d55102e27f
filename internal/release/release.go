// Package release builds earlier releases of carbonledger from the repository's git history.
// It needs git and go on the PATH, and a clone that is not shallow.
package release

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Releases are named by their commits.
const (
	// Format3 is the last release with state format 3. Its ledgers are migrated, not upgraded.
	Format3 = "f66bc66"

	// Each of these is the release that closed the protocol version of its name.
	Version1 = "e3f1a5c"
	Version2 = "4f746d7"
	Version3 = "0e068f1e"
	Version4 = "994735b3"
	Version5 = "5d08354b"
)

// Checkout writes the files of a commit into dir. The repository is the one that contains the
// working directory; it is not changed.
func Checkout(ctx context.Context, commit, dir string) error {
	root, err := run(exec.CommandContext(ctx, "git", "rev-parse", "--show-toplevel"))
	if err != nil {
		return fmt.Errorf("find the repository: %w: run this inside a git clone of carbonledger", err)
	}
	archive, err := run(exec.CommandContext(ctx, "git", "-C", strings.TrimSpace(string(root)),
		"-c", "core.autocrlf=false", "archive", "--format=tar", commit))
	if err != nil {
		return fmt.Errorf("read release %s from git history: %w: in a shallow clone, run git fetch --unshallow", commit, err)
	}
	return Unpack(bytes.NewReader(archive), dir)
}

// Compile builds the main package pkg of the checkout in dir into the file program. The checkout's path is
// not part of the build, so packages that did not change come from the build cache.
func Compile(ctx context.Context, dir, pkg, program string) error {
	program, err := filepath.Abs(program)
	if err != nil {
		return err
	}
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-o", program, pkg)
	build.Dir, build.Env = dir, append(os.Environ(), "GOWORK=off", "GOGC=400") // the compiler is faster with fewer collections
	if _, err := run(build); err != nil {
		return fmt.Errorf("build %s: %w", pkg, err)
	}
	return nil
}

// Build writes the carbonledger program of a commit to the file program.
func Build(ctx context.Context, commit, program string) (err error) {
	dir, err := os.MkdirTemp("", "carbonledger-release-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if err := Checkout(ctx, commit, dir); err != nil {
		return err
	}
	return Compile(ctx, dir, ".", program)
}

// Unpack writes the directories and regular files of a tar archive below dir, with their permissions.
func Unpack(r io.Reader, dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for files := tar.NewReader(r); ; {
		h, err := files.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		name, mode := filepath.Clean(filepath.FromSlash(h.Name)), h.FileInfo().Mode().Perm()
		switch h.Typeflag {
		case tar.TypeDir:
			err = root.MkdirAll(name, mode)
		case tar.TypeReg:
			var content []byte
			if content, err = io.ReadAll(files); err == nil {
				err = root.WriteFile(name, content, mode)
			}
		case tar.TypeLink:
			err = root.Link(filepath.FromSlash(h.Linkname), name)
		}
		if err != nil {
			return fmt.Errorf("unpack %s: %w", h.Name, err)
		}
	}
}

// run returns a command's standard output. Its standard error becomes part of the error.
func run(c *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}
