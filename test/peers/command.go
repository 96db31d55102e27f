package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"syscall"
)

// command returns a command that is asked to stop when ctx ends, so that it can stop its own children.
func command(ctx context.Context, program string, arguments ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, arguments...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	return cmd
}

// goCommand runs the go tool without cgo, as a release is built.
func goCommand(ctx context.Context, arguments ...string) *exec.Cmd {
	cmd := command(ctx, "go", arguments...)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	return cmd
}

// output returns a command's standard output. An error includes everything that it printed.
func output(cmd *exec.Cmd) ([]byte, error) {
	var log strings.Builder
	cmd.Stderr = &log
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s%s", cmd, err, out, log.String())
	}
	return out, nil
}

// build puts the program of a module's package into dir. Unlike "go build", "go run" caches what it links.
func build(ctx context.Context, dir, module, pkg string) (string, error) {
	program := filepath.Join(dir, path.Base(pkg))
	_, err := output(goCommand(ctx, "run", "-C", module, "-exec=cp", pkg, program))
	return program, err
}
