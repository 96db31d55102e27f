//go:build linux

package campaign

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/warning"
	"carbonledger/test/process"
	"carbonledger/tx"
)

var twinVoters = flag.String("twin-voters", "3,5", "numbers of voters in TestValidatorRunsTwice")

// TestValidatorRunsTwice: the leader's operator copies its disk, and runs the unchanged program twice. Each process
// reaches half of the other voters, which reach each other all the time. No registration number is proved twice, the
// honest validators keep running and keep their data, and the warning names the twin alone.
func TestValidatorRunsTwice(t *testing.T) {
	t.Parallel()
	for field := range strings.SplitSeq(*twinVoters, ",") {
		voters, err := strconv.Atoi(field)
		must(t, err)
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			runTwice(t, voters)
		})
	}
}

func runTwice(t *testing.T, voters int) {
	sites := slices.Repeat(process.ThreeSites(), voters)[:voters]
	options := defaultTiming(sites)
	options.Lease = process.LongLease
	options.Diverges = true
	w := foundWired(t, options)
	w.Start(w.Validators...)
	original := w.Leader()
	honest := w.Others(original)
	first, second := honest[:voters/2], honest[voters/2:]
	process.Await(t, "a proof before the fork", w.prover(original, process.Patience))
	w.AwaitSame()

	twin := w.twinOf(original)
	w.connectTwin(original, first)
	w.connectTwin(twin, second)
	w.drop([]*validator{original}, second)
	w.drop([]*validator{twin}, first)
	w.Pause(original)
	copyDisk(t, original.Dir, twin.Dir)
	w.Resume(original)
	number := process.Await(t, "a proof in the first history", w.prover(first[0], process.Patience))

	proveOther := w.prover(second[0], 4*w.lease)
	wantNumberUnique := func() {
		other, err := proveOther()
		t.Logf("the first deposit has the number %d; the second: %d, %v", number, other, err)
		if err == nil && other == number {
			t.Errorf("two deposits have verified proofs with the registration number %d", number)
		}
	}

	// The copy lacks that deposit. Among an odd number of voters, it is a majority with the second half.
	forks := voters%2 == 1
	term := w.status(second[0]).Term
	w.Launch(twin)
	defer twin.Process().Kill() // unlike w.Kill, this allows that it has stopped by itself
	if forks {
		w.awaitTermAfter(second[0], term)
	}
	wantNumberUnique()

	// Now the holders of the first receipt see only the other history.
	original.Process().Kill()
	w.connectTwin(twin, first)
	process.HoldFault(5 * w.lease)
	wantNumberUnique()
	w.wantUnharmed(honest)
	if t.Failed() || !forks {
		return
	}
	process.Until(t, "an honest validator names the twin", func() error {
		if !slices.Contains(w.wantUnharmed(honest), original.Name) && !t.Failed() {
			return errors.New("no warning of the kind fork has it as its subject")
		}
		return nil
	})
}

// twinOf adds a second machine with a validator's name and IP address. Its data directory is not made yet.
func (w *wired) twinOf(v *validator) *validator {
	w.T.Helper()
	// Both machines would answer a request for the hardware address.
	w.connectTwin(v, w.Others(v))
	twin := w.Add(&validator{
		Name:     v.Name + "-copy",
		Site:     v.Site,
		Dir:      filepath.Join(w.T.TempDir(), v.Name),
		PeerPort: v.PeerPort,
		API:      process.FreeAddress(w.T),
		HTTP:     process.FreeAddress(w.T),
	})
	w.attach(twin, w.machines[v].ip)
	return twin
}

// connectTwin lets peers reach this one of two machines that share an IP address.
func (w *wired) connectTwin(v *validator, peers []*validator) {
	w.T.Helper()
	for _, peer := range peers {
		w.deliver(peer, v, w.machines[v].mac)
		w.deliver(v, peer, w.machines[peer].mac)
	}
}

// prover signs a deposit. The function that it returns submits the deposit to one validator, and returns its
// registration number if "receipt verify" accepts that validator's proof.
func (w *wired) prover(at *validator, limit time.Duration) func() (uint64, error) {
	w.T.Helper()
	raw := w.Sign("bank", process.Deposit("entity-1", 1))
	dir := w.T.TempDir()
	signed, proof := filepath.Join(dir, "deposit.tx"), filepath.Join(dir, "deposit.proof")
	must(w.T, os.WriteFile(signed, raw, 0o600))
	client := w.Client("bank", at)
	return func() (uint64, error) {
		ctx, cancel := context.WithTimeout(w.T.Context(), limit)
		defer cancel()
		got, err := client.Submit(ctx, [][]byte{raw})
		if err != nil {
			return 0, err
		}
		if got[0].Reason != tx.Accepted {
			w.T.Fatalf("%s rejects a deposit: %v", at.Name, got[0].Rejection())
		}
		r := w.AsAt([]*validator{at}, "entity-1", "receipt", "get", signed, "--out", proof, "--timeout", limit.String())
		if r.Code != 0 {
			return 0, r.Err()
		}
		r = w.CLI.Run("receipt", "verify", proof, "--policy", w.Path("policy.txt"), "--tx", signed)
		if r.Code != 0 {
			return 0, r.Err()
		}
		var number uint64
		_, err = fmt.Sscan(r.Field("registration number"), &number)
		must(w.T, err)
		return number, nil
	}
}

// wantUnharmed checks that honest validators run, are not told to discard their data, and are not blamed for a fork.
// It returns the subjects of their warnings about forks.
func (w *wired) wantUnharmed(honest []*validator) (named []string) {
	t := w.T
	t.Helper()
	for _, v := range honest {
		reported := v.Log()
		if v.Running() {
			r := w.AsAt([]*validator{v}, "auditor", "status", "--json")
			reported += r.Output()
			named = append(named, forkSubjects(t, r)...)
		} else {
			t.Errorf("%s has exited", v.Name)
		}
		for line := range strings.Lines(reported) {
			if strings.Contains(line, "init node") {
				t.Errorf("%s is told to discard its data: %s", v.Name, line)
			}
		}
	}
	for _, v := range honest {
		if slices.Contains(named, v.Name) {
			t.Errorf("a warning blames %s for the fork", v.Name)
		}
	}
	return named
}

// forkSubjects reads the output of "status --json". The command may have failed, because no majority agrees.
func forkSubjects(t *testing.T, r process.Result) (subjects []string) {
	t.Helper()
	type warned struct {
		Warnings []struct{ Kind, Subject string }
	}
	var status struct {
		Network warned
		Nodes   []warned
	}
	err := json.NewDecoder(strings.NewReader(r.Stdout)).Decode(&status)
	if err != nil {
		t.Fatalf("status prints no JSON: %v\n%s", err, r.Output())
	}
	for _, report := range append(status.Nodes, status.Network) {
		for _, w := range report.Warnings {
			if w.Kind == warning.KindFork {
				subjects = append(subjects, w.Subject)
			}
		}
	}
	return subjects
}
