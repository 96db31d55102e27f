// Command peers measures the register, and what a registry could buy instead, on this machine: in
// turn, so that a machine that gets slower or faster favours none.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
)

// figures are what one measurement gives, by the names that the register's bench uses.
type figures map[string]float64

// A measure works for a time in an empty directory.
type measure func(ctx context.Context, dir string, length time.Duration) (figures, error)

// errAbsent is of a program that this machine does not have.
var errAbsent = errors.New("not installed")

// accounts transfer to one another, as many as the national market has.
const accounts = 3700

// warmUp is how long each system is under load before it is measured.
const warmUp = 2 * time.Second

func main() {
	rounds := flag.Int("rounds", 5, "measure each so often, in turn")
	length := flag.Duration("length", 10*time.Second, "how long each works in a round")
	only := flag.String("rows", "", "only the rows, and the files of curves, that match this regular expression")
	curves := flag.String("curves", "", "also draw curves, into this directory")
	quick := flag.Bool("quick", false, "print the main table in about ten minutes; sets --rounds=3, --length=3s and --rows unless they are given")
	flag.Usage = func() {
		fmt.Fprintf(flag.CommandLine.Output(), `Measure the register on this machine, and etcd, CometBFT and PostgreSQL in turn with it.

All sync to the disk. Each validator of the register verifies a signature for each transaction; the
others are sent unsigned ones. PostgreSQL must be installed; the others are built here.

  go run -C test/peers . --quick
  go run -C test/peers . --rows etcd
  go run -C test/peers . --curves "$PWD/docs/performance"

`)
		flag.PrintDefaults()
	}
	flag.Parse()
	if *quick {
		*rounds, *length, *only = 3, 3*time.Second, mainPattern()
		flag.Parse() // flags that are given win
	}
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	if err := run(ctx, *rounds, *length, *only, *curves); err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, rounds int, length time.Duration, rows, curves string) error {
	only, err := regexp.Compile(rows)
	if err != nil {
		return fmt.Errorf("--rows: %w", err)
	}
	if !matches(only, curves != "") {
		return fmt.Errorf("--rows: %q matches no row of the table; a curve needs --curves", rows)
	}
	if rounds < 1 || length < time.Second {
		return errors.New("use --rounds from 1 and --length from 1s")
	}
	if curves != "" {
		if err := os.MkdirAll(curves, 0o755); err != nil {
			return err
		}
	}
	if err := table(ctx, rounds, length, only, curves); err != nil || curves == "" {
		return err
	}
	return draw(ctx, rounds, length, only, curves)
}

// matches reports whether there is anything to measure.
func matches(only *regexp.Regexp, draws bool) (found bool) {
	for _, r := range rows {
		found = found || only.MatchString(r.name)
	}
	for _, c := range curves {
		found = found || draws && only.MatchString(c.file)
	}
	return found
}

// inDirectory measures in an empty directory, and says on the error output what came of it.
func inDirectory(ctx context.Context, name string, m measure, length time.Duration) (f figures, err error) {
	dir, err := os.MkdirTemp("", "carbonledger-peers-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	if f, err = m(ctx, dir, length); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	line, err := json.Marshal(f)
	fmt.Fprintf(os.Stderr, "%s %-32s %s\n", time.Now().Format(time.TimeOnly), name, line)
	return f, err
}

// peer measures what says only how many transactions a second it does.
func peer(m func(ctx context.Context, dir string, length time.Duration) (float64, error)) measure {
	return func(ctx context.Context, dir string, length time.Duration) (figures, error) {
		perSecond, err := m(ctx, dir, length)
		return figures{speed: perSecond}, err
	}
}

// register measures ours by its own bench.
func register(arguments ...string) measure {
	return func(ctx context.Context, dir string, length time.Duration) (figures, error) {
		program, err := build(ctx, dir, "../..", "carbonledger")
		if err != nil {
			return nil, err
		}
		arguments := append([]string{"bench", fmt.Sprintf("--accounts=%d", accounts), fmt.Sprintf("--seconds=%d", int(length.Seconds()))}, arguments...)
		if !slices.Contains(arguments, "--execution") {
			arguments = append(arguments, fmt.Sprintf("--warm-up=%d", int(warmUp.Seconds())))
		}
		cmd := exec.CommandContext(ctx, program, arguments...)
		cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
		var said strings.Builder
		cmd.Stderr = &said
		out, err := cmd.Output()
		if err != nil {
			return nil, fmt.Errorf("%w\n%s", err, said.String())
		}
		var line map[string]any
		if err := json.Unmarshal(out, &line); err != nil {
			return nil, err
		}
		f := figures{}
		for name, value := range line {
			if n, ok := value.(float64); ok {
				f[name] = n
			}
		}
		var history struct{ Way []figures }
		err = json.Unmarshal(out, &history)
		for _, step := range history.Way {
			f[fmt.Sprintf(speedAfter, int(step["transactions"]))] = step[speed]
		}
		return f, err
	}
}

// speedAfter names the speed of the part of a history that ends with so many transactions.
const speedAfter = "after %d"

// build makes the program of a package that the module in a directory names.
func build(ctx context.Context, dir, module, pkg string) (string, error) {
	program := filepath.Join(dir, "program")
	cmd := exec.CommandContext(ctx, "go", "run", "-C", module, "-exec=cp", pkg, program) // linked once, unlike by "go build"
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")                                      // as a release is built
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", pkg, err, out)
	}
	return program, nil
}
