//go:build unix

package binary

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"carbonledger/node/datadir"
	"carbonledger/test/process"
	"carbonledger/tx/proof"
)

// awaitCheckAt waits until "status --check" at one validator has an exit code and prints some texts.
func awaitCheckAt(n *process.Network, at *process.Validator, code int, texts ...string) process.Result {
	n.T.Helper()
	return process.Await(n.T, fmt.Sprintf("status --check exits with %d and prints %q", code, texts), func() (process.Result, error) {
		r := n.AsAt([]*process.Validator{at}, "auditor", "status", "--check")
		for _, text := range texts {
			if !strings.Contains(process.PlainSpaces(r.Output()), text) {
				return r, fmt.Errorf("no %q in\n%s", text, r.Output())
			}
		}
		if r.Code != code {
			return r, fmt.Errorf("exit code %d\n%s", r.Code, r.Output())
		}
		return r, nil
	})
}

func awaitRoute(n *process.Network, v *process.Validator, route string, ok bool) {
	n.T.Helper()
	for _, address := range []string{v.HTTP, v.Metrics} {
		process.Until(n.T, fmt.Sprint(route, " of ", v.Name, " answers 200: ", ok), func() error {
			err := process.Get("http://" + address + route)
			if ok == (err == nil) && (ok || strings.Contains(err.Error(), "503")) {
				return nil
			}
			return fmt.Errorf("it answers: %v", err)
		})
	}
}

// TestCheckCountsTheLogKey asks only the validator that has the key.
func TestCheckCountsTheLogKey(t *testing.T) {
	t.Parallel()
	o := three()
	o.AnyLeader = true
	n := process.Found(t, o)
	first, keyless := n.Validators[0], n.Validators[1:]
	configCheck := func(v *process.Validator) process.Result { return n.CLI.Run("config", "check", n.Path(v.Name+".toml")) }
	for _, v := range keyless {
		if err := os.Remove(datadir.OriginKeyFile(v.Dir)); err != nil {
			t.Fatal(err)
		}
		configCheck(v).Want(1, v.Name+": it lacks the log's key")
	}
	configCheck(first).Want(0)
	n.Start(n.Validators...)

	r := awaitCheckAt(n, first, 1, keyless[0].Name+": it lacks the log's key", keyless[1].Name+": it lacks the log's key",
		"One more loss would stop the ledger: Wuhan must not fail now.")
	if next := r.Field("next"); !strings.Contains(next, "origin.key") {
		t.Errorf("next: %s", next)
	}
	n.As("auditor", "status", "--check", "--ignore", "missing_log_key").Want(1)
	process.Until(t, "the metrics agree with the status", func() error {
		sites := scrape(t, first)["carbonledger_critical_sites"]
		warnings := scrape(t, keyless[0])[`carbonledger_warnings{kind="missing_log_key",severity="warning"}`]
		if sites != 1 || warnings != 1 {
			return fmt.Errorf("%v critical sites and %v warnings", sites, warnings)
		}
		return nil
	})
}

// startWitness cosigns every checkpoint, or never answers. It also returns its entry in log.witnesses.
func startWitness(t *testing.T, name string, frozen bool) (*httptest.Server, string) {
	public, key, _ := ed25519.GenerateKey(nil)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if frozen {
			<-r.Context().Done()
			return
		}
		parts := strings.Split(string(body), "\n\n") // the consistency proof, the checkpoint and its signatures
		c, err := proof.ParseCheckpoint(parts[1] + "\n")
		line, err2 := c.CosignWith(name, key, uint64(time.Now().Unix()))
		if err := errors.Join(err, err2); err != nil {
			t.Error(err)
		}
		_, _ = w.Write(line)
	}))
	t.Cleanup(server.Close)
	return server, name + " " + proof.CosignerVKey(name, public) + " " + server.URL
}

// TestCheckTriesTheWitnesses: a witness that is not needed may hang, but the last one must not fail.
func TestCheckTriesTheWitnesses(t *testing.T) {
	t.Parallel()
	n := process.Start(t, three())
	honest, listed := startWitness(t, "honest", false)
	_, spare := startWitness(t, "frozen", true)
	n.Does("ministry", "parameter", "set", "log.witnesses", "1 "+listed+", "+spare, "--from", n.AwaitSame().Day.String())
	awaitCheckAt(n, n.Validators[1], 0, "Any one site may fail now")

	honest.Close()
	n.As("auditor", "status", "--check").Want(1)
	r := awaitCheckAt(n, n.Validators[1], 1, "witnesses", "Payments get no proven receipt now.")
	if sites := r.Field("survivable sites"); sites != "-" {
		t.Errorf("survivable sites: %s", sites)
	}
	n.As("auditor", "status", "--check", "--ignore", "no_receipts").Want(1)
	plan := n.As("auditor", "membership", "plan", "--remove", "beijing-1").Want(1, "witnesses")
	if sites := strings.Fields(plan.Field("survivable sites")); sites[0] != "-" {
		t.Errorf("the plan's survivable sites: %s", sites)
	}
	file := n.Path("payment.tx")
	n.As("bank", "deposit", "--to", "entity-1", "--yuan", "1", "--yes", "--out", file).Must()
	n.As("bank", "submit", file).Must()
	n.As("bank", "receipt", "get", file, "--out", n.Path("payment.proof"), "--timeout", "6s").Want(1, "publish no checkpoints now")
}

func TestHealthRoutesAndRemoval(t *testing.T) {
	t.Parallel()
	o := options(append(process.ThreeSites(), "Wuhan"))
	o.AnyLeader = true
	n := process.Start(t, o)
	last, gone := n.Validators[0], n.Validators[3]
	awaitRoute(n, gone, "/readyz", true)

	n.Remove(gone)
	at := []*process.Validator{gone}
	for _, restart := range []bool{false, true} {
		if restart {
			n.Launch(gone)
		}
		r := awaitCheckAt(n, gone, 1, gone.Name+": was removed")
		if next := r.Field("next"); !strings.HasPrefix(next, "stop "+gone.Name) {
			t.Errorf("next: %s", next)
		}
		r = n.AsAt(at, "bank", "deposit", "--to", "entity-1", "--yuan", "1", "--yes", "--timeout", "2s")
		r.Want(max(r.Code, 1), "this validator was removed")
		awaitRoute(n, gone, "/readyz", false)
		n.CLI.Run("query", "instruments", "--api", gone.API, "--timeout", "1s").Want(1, "removed from the network: use the address of another")
		n.Stop(gone)
	}

	n.As("entity-1", "reads").Want(1, gone.Name+" was a validator in this period")

	// Frozen peers still count as reachable for two leases. Neither readiness nor the check may rely on that.
	awaitCheckAt(n, last, 0)
	n.Pause(n.Others(last)...)
	routes := make(chan error)
	go func() { routes <- process.Get("http://" + last.HTTP + "/readyz") }()
	n.AsAt([]*process.Validator{last}, "auditor", "status", "--check").Want(1)
	if err := <-routes; err == nil {
		t.Error("a validator without a majority is ready")
	}
	awaitRoute(n, last, "/healthz", true)
	n.Resume(n.Others(last)...)
	awaitRoute(n, last, "/readyz", true)
	awaitCheckAt(n, last, 0)
}
