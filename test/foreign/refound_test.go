//go:build foreign

package foreign

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/genesis"
	"carbonledger/test/process"
	"carbonledger/tx"
)

var timeRecovery = flag.Bool("time-recovery", false, "measure the recovery from S3 with the usual lease, and fail if it is slow; needs an idle machine")

// mostRefounding is how long it may take from the first command until the register is at
// three sites again.
const mostRefounding = time.Minute

// TestOnlyS3IsLeft: five validators at three sites are destroyed with their disks. The same
// register goes on from the copy in S3, at three new machines.
func TestOnlyS3IsLeft(t *testing.T) {
	s := newS3(t)
	options := process.Options{Sites: process.FiveSites(), Env: append(s.env(), passphrase)}
	if *timeRecovery {
		options.Lease, options.AnyLeader = 400*time.Millisecond, true // as in the profile "loopback"
	}
	l := startLive(t, options)
	backup := l.follow("1s", s.address("copy"))
	shown := map[string]tx.Receipt{} // by their files
	for i, count := range []int{1, 700, 2300} {
		file := filepath.Join(t.TempDir(), fmt.Sprint(i))
		shown[file] = l.publish(count)
		l.saveReceipt(shown[file], file)
		backup.awaitCopy(s.open("copy"), shown[file].Index)
	}
	l.Kill(l.Validators...)
	l.Forget(l.Validators...)
	if err := os.RemoveAll(l.Path("nodes")); err != nil {
		t.Fatal(err)
	}
	backup.end()
	before := l.audit(s.address("copy")).Must()

	began := time.Now()
	l.refoundFrom(s.address("copy"), shown)
	for _, v := range l.Validators[1:] {
		l.Promote(v)
	}
	l.awaitStatusText("Any one site may fail now", l.Validators[0])
	last := l.deposits(1)
	took := time.Since(began)
	t.Logf("from a copy of %s entries to three sites, of which any may fail, and a transaction: %v", before.Field("size"), took.Round(10*time.Millisecond))
	if *timeRecovery && took > mostRefounding {
		t.Errorf("it took %v, more than %v", took, mostRefounding)
	}
	l.awaitEntry(last.Index)
	l.sameRegister(before, shown)
}

// refoundFrom makes three new validators; the first has the copy's history, and the register goes
// on with it. The others follow, without a vote yet.
func (l live) refoundFrom(archive string, shown map[string]tx.Receipt) {
	l.T.Helper()
	run := func(args ...string) process.Result { return l.CLI.Run(append(args, "--genesis", l.Genesis)...).Must() }
	// Here one machine does the work of three, and of people who do theirs at the same time:
	// opening keys costs it less than theirs, which take a second for each.
	const cheap = "--work-factor=10"
	l.run("keys", "new", l.Path("origin-2.key"), cheap)
	for _, site := range []string{"Beijing", "Wuhan", "Shanghai"} {
		l.NewValidator(strings.ToLower(site)+"-new", site)
	}
	first := l.Validators[0].Dir
	run("rebuild", archive, "--data", first, "--policy", l.Path("policy.txt"))
	plan := []string{
		"recover", "plan", first, archive, "--document", "MEE-2026-41", "--off", "all machine rooms burnt down",
		"--log-key", strings.TrimSpace(l.run("keys", "show", l.Path("origin-2.key"))), "--out", l.Path("refound.tx"), "--policy", l.Path("policy-2.txt"),
	}
	for _, v := range l.Validators[1:] {
		plan = append(plan, "--validators", v.Descriptor)
	}
	for receipt := range shown {
		plan = append(plan, "--receipt", receipt)
	}
	if out := run(plan...); out.Field("entries lost") != "0" {
		l.T.Errorf("the plan loses something:\n%s", out.Output())
	}
	cosign := []string{"cosign", l.Path("refound.tx"), "--out", l.Path("signed.tx"), "--yes", "--key", l.Path("keys/ministry.key")}
	for _, person := range []string{"ministry-2", "registry", "registry-2", "auditor", "auditor-2"} {
		cosign = append(cosign, "--cosign", l.Path("keys/"+person+".key"))
	}
	run(cosign...)
	run("recover", "apply", l.Path("signed.tx"), "--data", first, "--log-key", l.Path("origin-2.key"))
	l.Refounding = []byte(l.read("signed.tx"))
	for _, v := range l.Validators[1:] {
		writeToolFile(l.T, filepath.Join(v.Dir, "refounding.tx"), l.Refounding)
		writeToolFile(l.T, filepath.Join(v.Dir, "origin.key"), []byte(l.read("origin-2.key")))
	}
	l.Start(l.Validators...)
}

// sameRegister compares the register at the new machines with what an audit found in the copy,
// and with what people were shown.
func (l live) sameRegister(before process.Result, shown map[string]tx.Receipt) {
	l.T.Helper()
	r, err := genesis.ReadRefounding(l.Path("signed.tx"), l.Founding.Hash)
	if err != nil {
		l.T.Fatal(err)
	}
	if root := fmt.Sprintf("%x", r.Kept.Root); fmt.Sprint(r.Kept.LogSize) != before.Field("size") || root != before.Field("root") {
		l.T.Errorf("kept are %d entries with root %s, the copy had\n%s", r.Kept.LogSize, root, before.Stdout)
	}
	after := l.Audit(l.Validators, "--policy", l.Path("policy-2.txt"), "--refounding", l.Path("signed.tx")).Must()
	if after.Field("genesis hash") != before.Field("genesis hash") || after.Field("verdict") != "passed" {
		l.T.Errorf("before\n%s\nafter\n%s", before.Stdout, after.Stdout)
	}
	for file := range shown {
		l.run("receipt", "verify", file, "--policy", l.Path("policy.txt"), "--genesis", l.Genesis)
	}
	l.WantReceipts(slices.Collect(maps.Values(shown)))
}

// goBack recovers a network of one validator from an earlier height, with a new log key.
func (l live) goBack(kept uint64, logKey string) {
	l.T.Helper()
	run := func(args ...string) string { return strings.TrimSpace(l.run(append(args, "--genesis", l.Genesis)...)) }
	v := l.Validators[0]
	l.Stop(v)
	run("recover", "plan", v.Dir, "--document", "D-1", "--off", "stopped", "--log-key", run("keys", "show", logKey),
		"--before", fmt.Sprint(kept+1), "--out", l.Path("plan.tx"))
	cosign := []string{"cosign", l.Path("plan.tx"), "--out", l.Path("signed.tx"), "--yes", "--key", l.KeyFile("ministry")}
	for _, person := range []string{"ministry-2", "registry", "registry-2", "auditor", "auditor-2"} {
		cosign = append(cosign, "--cosign", l.KeyFile(person))
	}
	run(cosign...)
	run("recover", "apply", l.Path("signed.tx"), "--data", v.Dir, "--log-key", logKey)
	l.Start(v)
}

// TestVoidedBranchInS3: a running backup keeps the voided branch in its bucket, and continues there past the old size.
func TestVoidedBranchInS3(t *testing.T) {
	s := newS3(t)
	l := startLive(t, process.Options{Sites: []string{"Wuhan"}, InitFlags: scriptClock(), Env: append(s.env(), passphrase)})
	backup := l.follow("500ms", s.address("copy"))
	kept := l.publish(3).Height
	backup.awaitCopy(s.open("copy"), l.publish(300).Index)
	l.run("keys", "new", l.Path("origin-2.key"), "--work-factor=10")
	l.goBack(kept, l.Path("origin-2.key"))
	backup.awaitCopy(s.open("copy"), l.publish(400).Index)
	backup.end()
	l.CLI.Run("audit", s.address("copy"), "--genesis", l.Genesis, "--refounding", l.Path("signed.tx")).Want(0, "passed")
	l.CLI.Run("recover", "salvage", s.address("copy"), "--genesis", l.Genesis, "--refounded", l.Path("signed.tx"), "--out", l.Path("found")).
		Want(0, "written           300\n")
}
