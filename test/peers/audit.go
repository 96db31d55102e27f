package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// The demo's scenarios, as --scenario names them.
const marketYears, emissionYear = "2024,2025", "emissions"

// timed runs the program in a directory. It exits with 0 only if all of its own checks pass.
func timed(ctx context.Context, program, dir string, arguments ...string) (figures, error) {
	cmd := command(ctx, program, arguments...)
	cmd.Dir = dir
	began := time.Now()
	if _, err := output(cmd); err != nil {
		return nil, err
	}
	ended := cmd.ProcessState
	return figures{
		seconds: time.Since(began).Seconds(),
		"cpu_s": (ended.UserTime() + ended.SystemTime()).Seconds(),
		memory:  float64(ended.SysUsage().(*syscall.Rusage).Maxrss) * 1024 / 1e6, // Linux counts in KiB
	}, nil
}

// demo times a scenario of the demo.
func demo(scenario string) measure {
	return func(ctx context.Context, s settings) (figures, error) {
		return timed(ctx, s.program, s.dir, "demo", "--scenario", scenario)
	}
}

// audit times the audit of a scenario's log from a copy.
func audit(scenario string, export bool) workload {
	return workload{archive: scenario, measure: func(ctx context.Context, s settings) (figures, error) {
		arguments := []string{"audit", "copy", "--genesis=genesis.toml", "--policy=policy.txt"}
		if export {
			arguments = append(arguments, "--export", s.dir)
		}
		return timed(ctx, s.program, filepath.Join(s.archive, scenario), arguments...)
	}}
}

// ensureArchive has a program play a scenario, unless the archive already holds it. An archive consists of
// genesis.toml, policy.txt and the log in copy/, which appears last.
func ensureArchive(ctx context.Context, program, scenario, archive, scratch string) error {
	saved, network := filepath.Join(archive, "copy"), filepath.Join(scratch, scenario)
	if _, err := os.Stat(saved); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	partial := saved + ".partial"
	if err := errors.Join(os.MkdirAll(archive, 0o755), os.RemoveAll(partial)); err != nil {
		return err
	}
	stop, err := play(ctx, program, scenario, network)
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

// play returns when the demo has played its scenario. Its network runs until stop is called.
func play(ctx context.Context, program, scenario, dir string) (stop func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	cmd := command(ctx, program, "demo", "--scenario", scenario, "--data", dir, "--keep")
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
