//go:build unix

package binary

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"

	"carbonledger/test/process"
	"carbonledger/tx"
)

// TestExitCodes checks each exit code that programs rely on.
func TestExitCodes(t *testing.T) {
	t.Parallel()
	n := process.Start(t, one())
	n.Subtest("done", func(t *testing.T) {
		r := n.Does("registry", issue(n, "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "100", "--document", "doc-1")...).Want(0, "accepted at height ")
		n.As("registry", "receipt", r.Field("transaction")).Want(0, "accepted at height ")
	})
	n.Subtest("failed without effect", func(t *testing.T) {
		dir := t.TempDir()
		nobody := &process.Validator{API: process.FreeAddress(t)}
		process.Runner{T: t, Dir: dir}.Run(n.PartyArgs([]*process.Validator{nobody}, "registry", issue(n, "--to", "entity-1", "--instrument", "CEA22",
			"--tonnes", "1", "--document", "nowhere", "--yes", "--timeout", "1s")...)...).Want(1, "connection refused")
		if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
			t.Errorf("the command left %v (%v)", left, err)
		}
		process.Run(t, "status", "--api", nobody.API, "--timeout", "1s").Want(1, "no node of --api is ready")
	})
	n.Subtest("usage", func(t *testing.T) {
		n.As("registry", issue(n, "--to", "entity-1", "--instrument", "CEA22", "--tonnes", "1", "--document", "doc-2")...).Want(2, "nothing was signed", "--yes")
		n.As("registry", "receipt", "not-an-id").Want(2, "not-an-id")
	})
	n.Subtest("rejected", func(t *testing.T) {
		n.As("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "150", "--yes").Want(3,
			"rejected at height ", "INSUFFICIENT_HOLDING", "CEA22 of entity-1: there were 100 t, asked for 150 t: short by 50 t")
		n.As("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "150", "--yes", "--dry-run").Want(3, "would be rejected after height ", "short by 50 t")
	})
	n.Subtest("unknown", func(t *testing.T) {
		n.As("registry", "receipt", strings.Repeat("ab", 32)).Want(4, "no block up to height ")
	})
}

// TestOutcomeUnknown: the leader stores a transaction and cannot commit it, and the client gives up. The printed command
// then returns the first receipt, as often as it is run.
func TestOutcomeUnknown(t *testing.T) {
	t.Parallel()
	o := three()
	o.Lease = 2 * process.LongLease // the command must start and reach the leader within one lease
	n := process.Start(t, o)
	leader, dir := n.Leader(), t.TempDir()
	followers, client := n.Others(leader), process.Runner{T: t, Dir: dir}
	typed := n.PartyArgs([]*process.Validator{leader}, "registry", issue(n, "--to", "entity-2", "--instrument", "CEA23", "--tonnes", "7",
		"--document", "unknown", "--yes", "--timeout", "3s", "--pending", dir, "--expiry", "2h")...)
	typed = append(typed, "--allow-stale") // otherwise its reads fail, and it submits nothing
	var r process.Result
	storeWithoutQuorum(n, func() { r = client.Run(typed...) })
	r.Want(4)
	lines := strings.Split(strings.TrimSpace(r.Stderr), "\n")
	again := strings.TrimSpace(lines[len(lines)-1])
	if !strings.HasPrefix(again, "carbonledger submit --api ") || !strings.Contains(r.Stderr, "the outcome is unknown") {
		t.Fatalf("the message names no command that sends the same file again:\n%s", r.Stderr)
	}

	awaitMissed(n, followers...)
	awaitHealth(t, leader, healthv1.HealthCheckResponse_NOT_SERVING)
	statusCommand(n, []*process.Validator{leader}, "--timeout", "2s").Want(1, "no quorum: 1 of 3 voters are reachable", "no node of --api is ready")
	client.Shell(again+" --timeout 1s").Want(4, again)

	// With one follower back only the old leader, whose log is the longest, can
	// be elected: what it had stored is committed before anybody sends it again.
	n.Resume(followers[0])
	n.AwaitServing(leader)
	awaitHealth(t, leader, healthv1.HealthCheckResponse_SERVING)
	files, err := filepath.Glob(filepath.Join(dir, "*.tx"))
	if err != nil || len(files) != 1 {
		t.Fatalf("the signed file is not kept: %v (%v)", files, err)
	}
	signed, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	id, err := tx.TransactionID(n.Founding.Hash, signed)
	if err != nil {
		t.Fatal(err)
	}
	first := process.Await(t, "the receipt of "+files[0], func() (string, error) {
		r := n.AsAt([]*process.Validator{leader}, "registry", "receipt", id.String())
		return r.Stdout, r.Err()
	})
	// So does the same command, which leaves nothing to send.
	if r := client.Run(typed...).Want(0, "signed before"); !strings.HasPrefix(r.Stdout, first+"  booked ") {
		t.Errorf("typed again it gives\n%swant the first receipt\n%s", r.Stdout, first)
	}
	if err := os.WriteFile(files[0], signed, 0o600); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if r := client.Shell(again).Want(0, "accepted at height "); !strings.HasPrefix(r.Stdout, first+"  booked ") {
			t.Errorf("the printed command gives\n%swant the first receipt\n%s", r.Stdout, first)
		}
	}
	n.Resume(followers[1])
	n.AwaitServing()
	n.AwaitSame()
	n.As("auditor", "query", "holdings", "entity-2").Want(0, "entity-2  CEA23       7 ", "complete")
}

// awaitHealth asks the standard health service, as a load balancer does, until
// it answers so for the node and for its service.
func awaitHealth(t *testing.T, v *process.Validator, want healthv1.HealthCheckResponse_ServingStatus) {
	t.Helper()
	conn, err := grpc.NewClient(v.API, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for _, service := range []string{"", "carbonledger.api.v1.Ledger"} {
		process.Await(t, fmt.Sprintf("%s answers %s for %q", v.Name, want, service), func() (bool, error) {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			defer cancel()
			out, err := healthv1.NewHealthClient(conn).Check(ctx, &healthv1.HealthCheckRequest{Service: service})
			if err == nil && out.Status != want {
				err = fmt.Errorf("it answers %s", out.Status)
			}
			return err == nil, err
		})
	}
}
