//go:build linux

package campaign

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"carbonledger/genesis"
	"carbonledger/node/recovery"
	"carbonledger/test/process"
	"carbonledger/tx/keyfile"
)

// dieAt is in the environment of a process that applies a refounding and is killed before
// this step, from 1; dieBy has the network's directory, the data directory, and the files.
const (
	dieAt = "CAMPAIGN_DIE_AT"
	dieBy = "CAMPAIGN_DIE_BY"
)

// applyAndDie is that process. It prints what the step would have been; it ends well where
// there are fewer steps.
func applyAndDie() error {
	last, err := strconv.Atoi(os.Getenv(dieAt))
	if err != nil {
		return err
	}
	by := strings.Split(os.Getenv(dieBy), "\n")
	d, err := genesis.Read(by[0])
	if err != nil {
		return err
	}
	a := recovery.Application{Founding: d.Founding(), Data: by[1]}
	if a.Refounding, err = os.ReadFile(by[2]); err != nil {
		return err
	}
	key, err := keyfile.Read(by[3], process.Passphrase)
	if err != nil {
		return err
	}
	a.LogKey = &key
	step := 0
	a.Step = func(what string) {
		if step++; step == last {
			fmt.Print(what)
			_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
			select {} // until the signal is here
		}
	}
	_, err = recovery.Apply(a)
	return err
}

// TestApplyKilled kills "recover apply" before each of its writes, with -runs 2; the short form
// before some of them. No node starts there until
// the same command was run again, and then all is as if nothing had happened.
func TestApplyKilled(t *testing.T) {
	t.Parallel()
	n := start(t, process.Options{Sites: process.ThreeSites()})
	on := n.At("Beijing")[0]
	n.fill(512)
	n.Kill(n.Validators...)
	r, disk := n.plan(on), n.copyOf(on)
	on.Flags = append(on.Flags, "--lease", "400ms") // it is the only voter, and waits for a lease at each start
	apart, places := 1, []string(nil)
	if *runs == 1 {
		apart = 4 // the short form
	}
	for place := 1; ; place += apart {
		copyDisk(t, disk.Dir, on.Dir)
		c := exec.Command(os.Args[0])
		c.Env = append(os.Environ(), dieAt+"="+strconv.Itoa(place),
			dieBy+"="+strings.Join([]string{n.Genesis, on.Dir, r.file, r.logKey}, "\n"))
		out, err := c.Output()
		if err == nil {
			break
		}
		var ended *exec.ExitError
		if !errors.As(err, &ended) || ended.Sys().(syscall.WaitStatus).Signal() != syscall.SIGKILL {
			t.Fatalf("place %d: %v\n%s%s", place, err, out, ended.Stderr)
		}
		if places = append(places, string(out)); place > 1 { // before the first nothing has begun
			n.startFails(on, "carbonledger recover apply")
		}
		n.apply(r, on)
		n.Start(on)
		n.takes(on)
		n.Kill(on)
	}
	t.Logf("killed at %d places, one in %d:\n%s", len(places), apart, strings.Join(places, "\n"))
}
