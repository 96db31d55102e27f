//go:build unix

package binary

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"

	"carbonledger/node/api"
	"carbonledger/test/process"
)

// TestRestartWithoutQuorum: one validator comes back alone after a power cut. What it has is not passed off as
// current, and the commands that diagnose it still work.
func TestRestartWithoutQuorum(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	v := n.Validators[0]
	as := func(party string, args ...string) process.Result { return n.AsAt(n.Validators[:1], party, args...) }
	as("bank", "deposit", "--to", "entity-1", "--yuan", "123.45", "--yes").Must()
	n.Kill(n.Validators...)
	n.Launch(v)
	n.AwaitStatus(v, "answers", func(*api.StatusResponse) bool { return true })
	as("bank", "query", "money", "entity-1", "--json").Want(1, "does not serve", "--allow-stale")
	as("bank", "query", "money", "entity-1", "--json", "--allow-stale").Want(0, "warning", "may be old")
	as("auditor", "query", "refoundings").Want(0)
	as("auditor", "status").Want(1, "wuhan-1: ", "no node of --api is ready")
	for query, want := range map[string]int{"": 503, "?allow_stale=true": 200} {
		response, err := http.Get("http://" + v.HTTP + "/v1/parties" + query)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		if response.Body.Close(); response.StatusCode != want || strings.Contains(string(body), "NOT_CURRENT") != (want == 503) {
			t.Errorf("/v1/parties%s: %d %.200s", query, response.StatusCode, body)
		}
	}
	n.Launch(n.Validators[1])
	n.AwaitServing()
	as("bank", "query", "money", "entity-1").Want(0, "123.45")
}

// TestLaggingFollowerSeesAReceipt: a follower gets a read while it is paused, and has missed the payment before it.
func TestLaggingFollowerSeesAReceipt(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	follower := n.Others(n.Leader())[0]
	c, err := api.NewClient(api.ClientConfig{Addresses: []string{follower.API}, Linearizable: true})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for range 5 {
		n.Pause(follower)
		receipt := n.Commit(n.Sign("bank", process.Deposit("entity-1", 100)))[0]
		var read sync.WaitGroup
		read.Go(func() {
			out, err := c.GetParty(t.Context(), &api.GetPartyRequest{Id: "entity-1"})
			if err != nil || out.Height < receipt.Height {
				t.Errorf("read at height %d after a receipt of height %d: %v", out.GetHeight(), receipt.Height, err)
			}
		})
		n.Resume(follower)
		read.Wait()
	}
}
