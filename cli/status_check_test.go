package cli_test

import (
	"encoding/json"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/cli/exit"
	"carbonledger/internal/testdata/virtualtime"
)

// TestCheck: the exit code says whether one more loss would stop the register.
func TestCheck(t *testing.T) {
	s := clitest.NewSolo(t)
	data := filepath.Join(s.Dir, "nodes", "wuhan-1")
	clitest.MustRun(t, "status", "--api", s.Address, "--data", data, "--genesis", s.Genesis)
	clitest.MustFail(t, exit.Failed, "one more loss would stop the ledger: Wuhan must not fail now",
		"status", "--check", "--api", s.Address, "--data", data, "--genesis", s.Genesis)
	clitest.MustFail(t, exit.Failed, "no node reports whether", "status", "--check", "--api", s.Address)
}

func TestStatus(t *testing.T) {
	virtualtime.Test(t, func(t *testing.T) {
		s := clitest.NewSolo(t)
		data := filepath.Join(s.Dir, "nodes", "wuhan-1")
		out := clitest.MustRun(t, "status", "--api", s.Address+",127.0.0.1:1", "--timeout", "5s", "--data", data, "--genesis", s.Genesis)
		for _, want := range []string{"leader", "wuhan-1", "SCRIPT CLOCK", "survivable sites  Beijing", "critical sites    Wuhan", "beijing-1", "127.0.0.1:1 ", "connection refused"} {
			if !strings.Contains(out, want) {
				t.Errorf("status lacks %q:\n%s", want, out)
			}
		}
		for _, want := range []string{`beijing-1 +Beijing +no +yes +7 +2 +yes\n`,
			`shanghai-1 +Shanghai +no +no +9 +\? +\?\n`, `shanghai-2 +Shanghai +no +no +4 +\? +no\n`} {
			if !regexp.MustCompile(want).MatchString(out) {
				t.Errorf("status lacks %q:\n%s", want, out)
			}
		}
		var said struct {
			Network map[string]any
			Nodes   []map[string]any
		}
		if err := json.Unmarshal([]byte(clitest.MustRun(t, "status", "--api", s.Address+",127.0.0.1:1", "--json", "--timeout", "2s", "--data", data, "--genesis", s.Genesis)), &said); err != nil ||
			said.Network["leader"] != "wuhan-1" || len(said.Nodes) != 2 || said.Nodes[0]["serving"] != true || said.Nodes[0]["voter"] != true || said.Nodes[1]["error"] == "" {
			t.Errorf("%+v, %v", said, err)
		}
		clitest.MustFail(t, exit.Failed, "no node of --api is ready", "status", "--api", "127.0.0.1:1", "--timeout", "2s")
	})
}

// TestStatusForEverybody: a stranger sees how far the network is and that it serves, and
// how to see more; who cannot sign is told why and sees the same.
func TestStatusForEverybody(t *testing.T) {
	s := clitest.NewSolo(t)
	data := filepath.Join(s.Dir, "nodes", "wuhan-1")
	for warning, r := range map[string]clitest.Ran{
		"":                                clitest.Run("status", "--api", s.Address),
		"showing public information only": clitest.Run("status", "--api", s.Address, "--data", data), // whose genesis document lies elsewhere
		"does not fit":                    clitest.Run("status", "--api", s.Address, "--data", data, "--genesis", clitest.NewOffline(t).Genesis),
	} {
		if r.Code != exit.Done || !strings.Contains(r.Out, s.Address+"  0       yes") || !strings.Contains(r.Out, "Validators see more with --data") || !strings.Contains(r.Err, warning) {
			t.Errorf("%+v, want the warning %q", r, warning)
		}
		for _, secret := range []string{"wuhan", "Wuhan", "Beijing"} {
			if strings.Contains(r.Out, secret) {
				t.Errorf("everybody sees %s:\n%s", secret, r.Out)
			}
		}
	}
	if out := clitest.MustRun(t, s.As("auditor", "status")...); !strings.Contains(out, "Beijing") {
		t.Errorf("the auditor sees\n%s", out)
	}
}

// TestStatusOfTwoNetworks: a node of another network than the one that is shown is
// marked.
func TestStatusOfTwoNetworks(t *testing.T) {
	one, two := clitest.NewSolo(t), clitest.NewSolo(t)
	one.Does("bank", "deposit", "--to", "entity-1", "--yuan", "1")
	both := []string{"status", "--api", one.Address + "," + two.Address}
	out := clitest.MustRun(t, both...)
	for line := range strings.Lines(out) {
		if marked := strings.Contains(line, "another network: "); marked != strings.HasPrefix(line, two.Address+": ") {
			t.Errorf("the line %q of\n%s", line, out)
		}
	}
	var said struct {
		Nodes []struct{ Asked, Problem string }
	}
	if err := json.Unmarshal([]byte(clitest.MustRun(t, append(both, "--json")...)), &said); err != nil || len(said.Nodes) != 2 {
		t.Fatalf("%+v, %v", said, err)
	}
	for _, n := range said.Nodes {
		if strings.Contains(n.Problem, "another network: ") != (n.Asked == two.Address) {
			t.Errorf("%+v", n)
		}
	}
	if out := clitest.MustRun(t, "status", "--api", one.Address+","+two.Address); strings.Count(out, two.Address+": another network: ") != 1 {
		t.Errorf("the node of another network is not marked once:\n%s", out)
	}
	if out := clitest.MustRun(t, "status", "--api", one.Address); strings.Contains(out, "another network") {
		t.Errorf("alone:\n%s", out)
	}
}
