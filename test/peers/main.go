// Command peers measures carbonledger beside other systems, and beside another build of itself. The measurements are
// interleaved, so that a machine whose speed changes favours none.
package main

import (
	"cmp"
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
	"syscall"
	"time"
)

// figures are the results of one measurement, by name.
type figures map[string]float64

// settings are what a measurement needs to know.
type settings struct {
	// dir is an empty directory for its data.
	dir    string
	length time.Duration
	// program is the carbonledger binary to measure, and archive the directory with the logs of the demo's scenarios.
	program, archive string
}

type measure func(context.Context, settings) (figures, error)

// options are the command's flags.
type options struct {
	settings
	rounds                 int
	rows, curves, baseline string
	outages                outageOptions
}

// errAbsent marks a measurement that this machine cannot take.
var errAbsent = errors.New("not available")

// accounts transfer to one another, as many as the national market has.
const accounts = 3700

// warmUp is how long each system is under load before it is measured.
const warmUp = 2 * time.Second

// root is the directory of the main module.
const root = "../.."

const usage = `Measure carbonledger on this machine, in turn with etcd and PostgreSQL.

All sync to the disk that holds TMPDIR. Each validator verifies every transaction's signature; the other
systems get unsigned ones. In each row all systems have the same number of connections. PostgreSQL must
be installed; etcd is built here. Relative paths start in test/peers.

  go run -C test/peers . --quick
  go run -C test/peers . --quick --baseline /tmp/carbonledger-old
  go run -C test/peers . --quick --rows waiting:
  go run -C test/peers . --rows etcd
  go run -C test/peers . --outages
  go run -C test/peers . --outages --times 2 --systems carbonledger --events 'power|kill'
  go run -C test/peers . --curves /tmp/curves

`

func main() {
	var o options
	flag.IntVar(&o.rounds, "rounds", 5, "measure each so often, in turn")
	flag.DurationVar(&o.length, "length", 10*time.Second, "how long each works in a round")
	flag.StringVar(&o.rows, "rows", "", "only the rows, and the files of curves, that match this regular expression")
	flag.StringVar(&o.curves, "curves", "", "also draw curves, into this directory")
	flag.StringVar(&o.program, "program", "", "measure this `binary` instead of building the checkout without cgo")
	flag.StringVar(&o.baseline, "baseline", "", "also measure this carbonledger `binary`, in turn with the program")
	flag.StringVar(&o.archive, "archive", "",
		"keep the logs of the demo's scenarios in this `directory`, and reuse them; the baseline writes them")
	o.outages.register()
	quick := flag.Bool("quick", false, "measure the main rows; sets --rounds=3, --length=3s and --rows unless they are given")
	flag.Usage = func() {
		fmt.Fprint(flag.CommandLine.Output(), usage)
		flag.PrintDefaults()
	}
	flag.Parse()
	if *quick {
		o.rounds, o.length, o.rows = 3, 3*time.Second, pattern(mainRows)
		if o.baseline != "" {
			o.rows = pattern(comparisonRows)
		}
		flag.Parse() // flags that are given win
	}
	ctx, cancel := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer cancel()
	if err := run(ctx, o); err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options) (err error) {
	only, err := regexp.Compile(o.rows)
	if err != nil {
		return fmt.Errorf("--rows: %w", err)
	}
	if !matches(only, o.curves != "") {
		return fmt.Errorf("--rows: %q matches no row of the table; a curve needs --curves", o.rows)
	}
	if o.rounds < 1 || o.length < time.Second {
		return errors.New("use --rounds from 1 and --length from 1s")
	}
	scratch, err := os.MkdirTemp("", "carbonledger-peers-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	if err := o.prepare(ctx, scratch); err != nil {
		return err
	}
	if o.outages.wanted {
		return o.outages.measure(ctx, o.program, scratch)
	}
	t := newTable(only, o)
	for _, work := range t.works {
		if scenario := workloads[work].archive; scenario != "" {
			err := ensureArchive(ctx, cmp.Or(o.baseline, o.program), scenario, filepath.Join(o.archive, scenario), scratch)
			if err != nil {
				return fmt.Errorf("write the log of %s: %w", scenario, err)
			}
		}
	}
	err = t.measure(ctx, o.rounds, o.settings)
	t.print(os.Stdout) // also after a failure: the other measurements may have taken an hour
	if err != nil || o.curves == "" {
		return err
	}
	return errors.Join(drawHistory(o.curves, t.runs(longHistory)), draw(ctx, o, only))
}

// prepare checks the paths, and fills in those that were not given.
func (o *options) prepare(ctx context.Context, scratch string) (err error) {
	for _, program := range []*string{&o.program, &o.baseline} {
		if *program == "" {
			continue
		}
		if *program, err = filepath.Abs(*program); err != nil {
			return err
		}
		if _, err := exec.LookPath(*program); err != nil {
			return err
		}
	}
	if o.curves != "" {
		if err := os.MkdirAll(o.curves, 0o755); err != nil {
			return err
		}
	}
	o.archive = cmp.Or(o.archive, filepath.Join(scratch, "archive"))
	if o.program == "" {
		o.program, err = build(ctx, scratch, root, "carbonledger")
	}
	return err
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

// inDirectory measures in an empty directory, and logs the figures.
func inDirectory(ctx context.Context, name string, m measure, s settings) (f figures, err error) {
	if s.dir, err = os.MkdirTemp("", "carbonledger-peers-"); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(s.dir)) }()
	if f, err = m(ctx, s); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	line, err := json.Marshal(f)
	fmt.Fprintf(os.Stderr, "%s %-32s %s\n", time.Now().Format(time.TimeOnly), name, line)
	return f, err
}
