package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
)

// outageOptions are the flags of the outage table. TestOutages in test/campaign measures it, so that both systems meet
// the same events, links and client.
type outageOptions struct {
	wanted          bool
	times           int
	systems, events string
}

func (o *outageOptions) register() {
	flag.BoolVar(&o.wanted, "outages", false, "measure the outage table beside etcd, instead of the rows")
	flag.IntVar(&o.times, "times", 15, "with --outages: how often each event happens")
	flag.StringVar(&o.systems, "systems", "", "with --outages: a regular expression that selects carbonledger or etcd")
	flag.StringVar(&o.events, "events", "", "with --outages: a regular expression that selects power, kill, rolling or return")
}

// measure prints each figure as it is measured, and then the table.
func (o *outageOptions) measure(ctx context.Context, program, scratch string) error {
	systems, err := regexp.Compile(o.systems)
	if err != nil {
		return fmt.Errorf("--systems: %w", err)
	}
	if o.times < 1 {
		return errors.New("use --times from 1")
	}
	// The test is run directly, because "go test" does not pass SIGTERM on.
	test := filepath.Join(scratch, "campaign.test")
	_, err = output(goCommand(ctx, "test", "-C", root, "-c", "-o", test, "./test/campaign"))
	if err != nil {
		return err
	}
	cmd := command(ctx, test, "-test.v", "-test.run=^TestOutages$",
		fmt.Sprint("-outages=", o.times), "-systems="+o.systems, "-events="+o.events)
	if systems.MatchString("etcd") {
		etcd, err := build(ctx, scratch, ".", etcdServer)
		if err != nil {
			return err
		}
		cmd.Args = append(cmd.Args, "-etcd="+etcd)
	}
	cmd.Env = append(os.Environ(), "CARBONLEDGER_TEST_PROGRAM="+program, "TMPDIR="+scratch)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd.Run()
}
