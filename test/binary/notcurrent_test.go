//go:build unix

package binary

import (
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
)

// TestRestartWithoutQuorum: one validator comes back alone after a power cut. What it has is not passed off as
// current, and the commands that diagnose it still work.
func TestRestartWithoutQuorum(t *testing.T) {
	n := running(t, three())
	v := n.nodes[0]
	as := func(party string, args ...string) result {
		key := filepath.Join(n.dir, "keys", party+".key")
		return command(t, append(args, "--api", v.api, "--genesis", n.genesis, "--party", party, "--key", key)...)
	}
	as("bank", "deposit", "--to", "entity-1", "--yuan", "123.45", "--yes", "--cosign", filepath.Join(n.dir, "keys", "bank-2.key")).must(t)
	n.kill(n.nodes...)
	n.start(v)
	as("bank", "query", "money", "entity-1", "--json").want(t, 1, "does not serve", "--allow-stale")
	as("bank", "query", "money", "entity-1", "--json", "--allow-stale").want(t, 0, "warning", "may be old")
	as("auditor", "query", "refoundings").want(t, 0)
	as("auditor", "status").want(t, 1, "wuhan-1: ", "no node of --api is ready")
	for query, want := range map[string]int{"": 503, "?allow_stale=true": 200} {
		response, err := http.Get("http://" + v.log + "/v1/parties" + query)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		if response.Body.Close(); response.StatusCode != want || strings.Contains(string(body), "NOT_CURRENT") != (want == 503) {
			t.Errorf("/v1/parties%s: %d %.200s", query, response.StatusCode, body)
		}
	}
	n.start(n.nodes[1])
	n.awaitServing(v)
	as("bank", "query", "money", "entity-1").want(t, 0, "123.45")
}
