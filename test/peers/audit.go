package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// auditArchive times the audit of the emission year. The program exits with 0 only if it reproduces the log's hashes.
func auditArchive(ctx context.Context, s settings) (figures, error) {
	cmd := command(ctx, s.program, "audit", "copy", "--genesis=genesis.toml", "--policy=policy.txt", "--json")
	cmd.Dir = s.archive
	began := time.Now()
	out, err := output(cmd)
	if err != nil {
		return nil, err
	}
	f, err := numbers(out)
	if err != nil {
		return nil, err
	}
	f["audit_s"] = time.Since(began).Seconds()
	f["cpu_s"] = (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
	return f, nil
}

// ensureArchive has a program play the emission year, unless the archive already holds it. An archive consists of
// genesis.toml, policy.txt and the log in copy/, which appears last.
func ensureArchive(ctx context.Context, program, archive, scratch string) error {
	saved, network := filepath.Join(archive, "copy"), filepath.Join(scratch, "emissions")
	if _, err := os.Stat(saved); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	partial := saved + ".partial"
	if err := errors.Join(os.MkdirAll(archive, 0o755), os.RemoveAll(partial)); err != nil {
		return err
	}
	stop, err := playEmissions(ctx, program, network)
	if err != nil {
		return err
	}
	defer stop()
	in := func(name string) string { return filepath.Join(network, name) }
	logs, err := os.ReadFile(in("logs.txt"))
	if err != nil {
		return err
	}
	url, _, _ := strings.Cut(string(logs), "\n")
	if _, err := output(command(ctx, program, "audit", url, "--genesis", in("genesis.toml"), "--policy", in("policy.txt"),
		"--token-file", in("keys/auditor.token"), "--save", partial)); err != nil {
		return err
	}
	if _, err := output(command(ctx, "cp", in("genesis.toml"), in("policy.txt"), archive)); err != nil {
		return err
	}
	return os.Rename(partial, saved)
}

// playEmissions returns when the demo has played its scenario. Its network runs until stop is called.
func playEmissions(ctx context.Context, program, dir string) (stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	cmd := command(ctx, program, "demo", "--scenario", "emissions", "--data", dir, "--keep")
	stop = func() {
		cancel()
		_ = cmd.Wait() // the signal is its error
	}
	out, err := cmd.StdoutPipe()
	if err == nil {
		cmd.Stderr = cmd.Stdout
		err = cmd.Start()
	}
	if err != nil {
		cancel()
		return nil, err
	}
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.Contains(lines.Text(), "runs until Ctrl-C") {
			return stop, nil
		}
		fmt.Fprintln(os.Stderr, lines.Text())
	}
	stop()
	return nil, fmt.Errorf("the demo ended early: %v", cmd.ProcessState)
}
