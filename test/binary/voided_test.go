//go:build unix

package binary

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"carbonledger/node/api"
	"carbonledger/node/api/voided"
	"carbonledger/test/process"
	"carbonledger/tx"
)

// TestVoidedTransactions: a recovery continues from a disk that is behind the backup. The running backup follows it
// with its founding policy, and the validator tells each party what it lost, once it can read the backup.
func TestVoidedTransactions(t *testing.T) {
	t.Parallel()
	n := process.Start(t, options([]string{"Wuhan"}))
	v := n.Validators[0]
	run := func(args ...string) process.Result { return n.CLI.Run(append(args, "--genesis", n.Genesis)...) }
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	n.Stop(v)
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	must(exec.Command("cp", "-a", v.Dir, n.Path("survivor")).Run())
	n.Start(v)
	backup := n.CLI.Spawn("backup", "archive", "http://"+v.HTTP, "--follow", "500ms", "--private-to", n.Path("backup"),
		"--genesis", n.Genesis, "--policy", n.Path("policy.txt"), "--token-file", n.Path("keys", "auditor.token"))
	lost := signedFile(n, "bank", "deposit", "--to", "entity-1", "--yuan", "7000", "--reference", "lost/1")
	run("submit", lost, "--api", v.API).Must()
	n.Does("entity-1", "transfer", "--to", "entity-2", "--instrument", "CEA22", "--tonnes", "1", "--prepare", "--reference", "own/1")
	var many [][]byte
	for range 300 {
		many = append(many, n.Sign("bank", process.Deposit("entity-2", 100)))
	}
	n.As("bank", "withdraw", "--from", "entity-2", "--yuan", "500", "--yes").Want(3)
	receipts := n.Commit(many...)
	last := slices.MaxFunc(receipts, func(a, b tx.Receipt) int { return int(a.Index) - int(b.Index) })
	backup.AwaitLog(fmt.Sprintf(": %d entries", last.Index+1))
	n.Stop(v)
	must(os.RemoveAll(v.Dir), os.Rename(n.Path("survivor"), v.Dir))
	must(os.CopyFS(n.Path("old"), os.DirFS(n.Path("backup", "log"))), os.CopyFS(n.Path("stopped"), os.DirFS(n.Path("old"))))
	web := httptest.NewServer(http.FileServer(http.Dir(n.Path("mounted", "log"))))
	defer web.Close()
	v.Flags = append(v.Flags, "--backup", n.Path("mounted"), "--archive", web.URL)
	r := refound(n, v)

	backup.AwaitLog("voided entries are kept in voided/1/")
	run("audit", n.Path("backup"), "--policy", r.policy, "--refounding", r.signed).Want(0, "passed")
	// Served, the backup knows of the recovery as a validator does.
	served := n.CLI.Spawn("served", "audit", n.Path("backup"), "--genesis", n.Genesis, "--policy", r.policy, "--refounding", r.signed,
		"--serve", n.Path("served"))
	served.AwaitLog("Serving the audited copy")
	onCopy := []string{"--config", n.Path("served", "carbonledger.toml")}
	n.CLI.Run(append(onCopy, "query", "refoundings")...).Want(0, "1 refoundings")
	policyOfCopy := n.CLI.Run(append(onCopy, "query", "policy")...).Must()
	if live := run("query", "policy", "--api", v.API).Must(); policyOfCopy.Stdout != live.Stdout {
		t.Errorf("the copy has the policy\n%s\nand the validator\n%s", policyOfCopy.Stdout, live.Stdout)
	}
	served.Stop()
	run("recover", "salvage", "--backup", n.Path("backup"), "--refounded", r.signed, "--out", n.Path("found")).
		Want(0, "written           302\n", "refused           1\n")

	assemble := exec.Command("sh", "-ec", "cp -a backup/log evidence; cp -a evidence/voided/1/. evidence/; "+
		"cp -a evidence/tile/entries/voided/1/. evidence/tile/entries/") // as the manual says
	assemble.Dir = n.Dir
	must(assemble.Run())
	if size := run("audit", n.Path("evidence")).Want(0, "passed").Field("size"); size != fmt.Sprint(last.Index+1) {
		t.Errorf("the voided log has %s entries", size)
	}
	run("rebuild", n.Path("backup"), "--data", n.NewValidator("wuhan-2", "Wuhan").Dir).Must()
	n.Forget(n.Validator("wuhan-2"))

	// A stopped backup continues too. The old, longer log neither keeps it from that nor revives the voided branch.
	policy, err := os.ReadFile(n.Path("policy.txt"))
	must(err, os.WriteFile(n.Path("consent.txt"), append(policy, "# carbonledger/follow-recoveries/v1 never\n"...), 0o600))
	restart := func(want string, args ...string) {
		t.Helper()
		p := n.CLI.Spawn("stopped", append([]string{"archive", "--follow", "500ms", "--to", n.Path("stopped"), "--genesis", n.Genesis,
			"--token-file", n.Path("keys", "auditor.token")}, args...)...)
		p.AwaitLog(want)
		p.Stop()
	}
	restart("--refounding", "http://"+v.HTTP, "--policy", n.Path("consent.txt"))
	restart("kept in voided/1/", "http://"+v.HTTP, n.Path("old"))
	restart("a forced recovery has ended that log", n.Path("old"))
	n.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	restart("of them new", n.Path("old"), "http://"+v.HTTP, "--policy", n.Path("consent.txt"), "--refounding", r.signed)
	run("audit", n.Path("stopped"), "--refounding", r.signed).Want(0, "passed")

	type answer struct {
		Recoveries []struct {
			Sources, Unread []string
			Height          uint64 `json:"unknown_after_height"`
		}
		Transactions []struct{ Party, Reference, Outcome, Booked string }
	}
	ask := func(reader string, args ...string) (a answer) {
		t.Helper()
		out := n.As(reader, append([]string{"query", "voided", "--json"}, args...)...).Must()
		if err := json.Unmarshal([]byte(out.Stdout), &a); err != nil || len(a.Recoveries) != 1 {
			t.Fatalf("%v\n%s", err, out.Stdout)
		}
		return a
	}
	if a := ask("bank"); len(a.Transactions) != 0 || fmt.Sprint(a.Recoveries[0].Sources, a.Recoveries[0].Unread) != "[] [archive backup]" ||
		a.Recoveries[0].Height >= last.Height {
		t.Errorf("without the backup: %+v", a)
	}
	must(os.Symlink(n.Path("backup"), n.Path("mounted")))
	process.Until(t, "the validator has read the backup", func() error {
		if a := ask("entity-2").Recoveries[0]; len(a.Unread) != 0 || a.Height != last.Height {
			return fmt.Errorf("%+v", a)
		}
		return nil
	})
	for reader, want := range map[string]int{"bank": 302, "entity-1": 1, "entity-2": 0, "exchange": 0, "registry": 303, "auditor": 303} {
		if a := ask(reader); len(a.Transactions) != want {
			t.Errorf("%s sees %d transactions, want %d", reader, len(a.Transactions), want)
		}
	}
	if got := fmt.Sprint(ask("ministry", "entity-1").Transactions); got != "[{entity-1 own/1 accepted }]" {
		t.Errorf("the ministry sees of entity-1: %s", got)
	}
	if out := n.As("entity-2", "query", "voided", "bank"); out.Err() == nil || !strings.Contains(out.Stderr, "may not read") {
		t.Errorf("another party's list:\n%s", out.Output())
	}
	if out := n.As("entity-1", "reads").Stdout; !regexp.MustCompile(`ministry .* ListVoided`).MatchString(out) {
		t.Errorf("the read log lacks the ministry's read:\n%s", out)
	}
	n.As("bank", "receipt", lost).Want(4, "is void: forced recovery 1")
	if out := n.As("bank", "receipt", "get", lost); out.Err() == nil || !strings.Contains(out.Stderr, "is void") {
		t.Errorf("the proof of a voided transaction:\n%s", out.Output())
	}
	if out := n.As("entity-2", "receipt", lost).Want(4); strings.Contains(out.Output(), "is void") {
		t.Errorf("another party learns of the transaction:\n%s", out.Output())
	}

	client, seen, page := voided.NewVoidedClient(n.Client("bank").Conn()), map[string]bool{}, api.Page{}
	for pages := 1; !page.Complete; pages++ {
		out, err := client.ListVoided(t.Context(), &voided.ListVoidedRequest{Cursor: page.Cursor, Limit: 100})
		must(err)
		for _, one := range out.Transactions {
			seen[string(one.Id)] = true
		}
		if page = out.Page; len(seen) != min(100*pages, 302) {
			t.Fatalf("%d transactions on %d pages", len(seen), pages)
		}
	}

	ask("bank", "--save", n.Path("again"))
	run("submit", n.Path("again"), "--api", v.API).Must()
	n.As("auditor", "query", "money").Want(0, "7,002.00", "300.00")
	for _, one := range ask("bank").Transactions {
		if (one.Outcome == "accepted") != (one.Booked == "accepted") {
			t.Fatalf("after submitting again: %+v", one)
		}
	}
	if count := strings.Count(backup.Log(), "continues after a forced recovery"); count != 1 {
		t.Errorf("the backup reports the recovery %d times", count)
	}
}
