//go:build unix

package migration

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"carbonledger/test/process"
)

var oldRelease = flag.Bool("old-release", false, "build release f66bc66 from git history and migrate a network of it")

var toolProgram string

func TestMain(m *testing.M) {
	if flag.Parse(); !*oldRelease {
		os.Exit(m.Run())
	}
	os.Exit(process.Main(m))
}

func TestMigration(t *testing.T) {
	if !*oldRelease {
		t.Skip("builds an old release: give -old-release")
	}
	toolProgram = filepath.Join(t.TempDir(), "migrate")
	if out, err := exec.Command("go", "build", "-o", toolProgram, "carbonledger/cmd/migrate").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	old := playOldGuide(t)
	now := found(t, old, export(t, old))
	compare(t, old.runner, now)
	goOn(t, now)

	// The old history stays verifiable with the old reader, and the new program says so.
	for _, line := range []string{"receipt verify decision.tlog-proof", "receipt verify surrender.html", "statement verify plant.statement", "audit log --genesis net/genesis.toml"} {
		args := append(strings.Fields(line), "--policy", "net/policy.txt")
		old.run(args...)
		newRunner(t, "", old.Dir).refuses("older release f66bc66", args...)
	}
	now.refuses("older release f66bc66", "node", "--data", filepath.Join(old.Dir, "net", "nodes", "wuhan-1"))
}

// export returns the file of the exported ledger.
func export(t *testing.T, old *oldNetwork) string {
	in := func(name string) string { return filepath.Join(old.Dir, name) }
	args := func(log, height string) []string {
		return []string{"export", in(log), "--genesis", in("net/genesis.toml"), "--policy", in("net/policy.txt"), "--min-height", height, "--out", in("ledger.json")}
	}
	tool(t).refuses("5 t of CEA22 of entity-1 are in orders or applications", args("early", old.saveLog("early"))...)
	old.run(old.as("application withdraw S-10 --yes", "entity-1")...)
	height := old.saveLog("log")
	tool(t).refuses("copy the log again", args("early", height)...)
	tool(t).run(args("log", height)...)
	return in("ledger.json")
}

// found starts a network of one validator from an exported ledger and books its position, with the old keys.
func found(t *testing.T, old *oldNetwork, ledger string) *runner {
	now := newRunner(t, "", t.TempDir())
	in := func(name string) string { return filepath.Join(now.Dir, name) }
	network := process.New(t, in("migrated"), process.Options{})
	v := network.Add(&process.Validator{Name: "wuhan-1", Dir: in("data"), API: process.FreeAddress(t), PeerPort: process.Ports(t, 1)})
	now.keys, now.flags = old.keys, []string{"--api", v.API, "--genesis", network.Genesis}
	newKey := func(path string) string {
		return strings.TrimSpace(now.run("keys", "new", path, "--work-factor", "10"))
	}
	line := now.run("init", "node", "--dir", "data", "--name", "wuhan-1", "--site", "Wuhan", "--work-factor", "10",
		"--p2p", fmt.Sprint("/ip4/127.0.0.1/tcp/", v.PeerPort))
	must(t, os.WriteFile(in("lines.txt"), []byte(line), 0o600))
	args := []string{"genesis", ledger, "--validators", in("lines.txt"), "--chain-id", "script-migrated", "--start", "2025-01-01T18:00:00+08:00",
		"--log-origin", "example.test/migrated", "--log-key", newKey("data/origin.key"), "--out", in("migrated")}
	tool(t).refuses("give each a second key with --add-key", args...)
	for _, party := range secondKeys {
		args = append(args, "--add-key", party+"="+newKey(filepath.Join(old.keys, party+"-2.key")))
	}
	notes := tool(t).run(args...)
	for _, want := range []string{"account merged is closed", "account closed is closed", "carryover.base is carried once for each sector"} {
		if !strings.Contains(notes, want) {
			t.Errorf("no note %q in:\n%s", want, notes)
		}
	}
	network.ReadGenesis()
	network.Start(v)
	now.run(now.as("opening check migrated/position --accounts", "registry")...)
	now.run(now.as("opening bring-forward migrated/position --yes", "registry", "registry-2", "ministry", "ministry-2")...)
	now.run(now.as("opening page migrated/position --yes", "registry")...)
	return now
}

// secondKeys are the institutions that had one person.
var secondKeys = []string{"ministry", "exchange", "bank", "auditor", "verifier", "ccer-exchange", "court"}

// compare asks both networks the same. Every key of the old answer must have the same value in the new one.
func compare(t *testing.T, old, now *runner) {
	var found []string
	// The numbers are the rows of a list, so that two empty ones do not pass.
	for query, rows := range map[string]int{
		"holdings": 5, "money": 3, "obligations 2022": 2, "obligations 2023": 1, "obligations 2024": 2, "pledges": 1, "freezes": 1,
		"ccer": 2, "reductions": 1, "verifications 2022": 2, "verifications 2023": 1, "verifications 2024": 1, "parties": 15,
		"party plant": 0, "party entity-2": 0, "party mill": 0, "party registry": 0, "totals 2024": 0, "year 2022": 0, "year 2023": 0,
		"year 2024": 0, "allocation plant CEA23": 0, "allocation mill CEA23": 0, "allocation entity-2 CEA22": 0, "carry-over entity-1": 0,
	} {
		was, is := old.ask("query "+query), now.ask("query "+query)
		if rows > 0 && fmt.Sprint(is["total"]) != fmt.Sprint(rows) {
			t.Errorf("query %s has %v rows, want %d", query, is["total"], rows)
		}
		found = append(found, differences(query, was, is)...)
	}
	want := []string{
		// New rules: no carry-over while an obligation is open, and a deducted shortfall can no longer be surrendered.
		"carry-over entity-1.left: was 16500, is 0",
		"obligations 2022.obligations[entity-2].short: was 900, is 0",
		// Its revoked key.
		"parties.parties[plant].keys: was 3, is 2",
	}
	for _, party := range secondKeys {
		want = append(want, "parties.parties["+party+"].keys: was 1, is 2")
	}
	slices.Sort(found)
	if slices.Sort(want); !slices.Equal(found, want) {
		t.Errorf("differences:\n%s\nwant:\n%s", strings.Join(found, "\n"), strings.Join(want, "\n"))
	}
	// No query of either release shows these.
	for file, row := range map[string]string{"holdings.csv": "mill,CEA22,0,0,40\n", "deductions.csv": "entity-2,2023,900\n", "allocations.csv": ",-200\n"} {
		if table, err := os.ReadFile(filepath.Join(now.Dir, "migrated", "position", file)); !strings.Contains(string(table), row) {
			t.Errorf("%s lacks %q: %v\n%s", file, row, err, table)
		}
	}
}

func differences(path string, was, is any) (all []string) {
	switch was := was.(type) {
	case map[string]any:
		is, _ := is.(map[string]any)
		for key := range was {
			if !slices.Contains(ofTheChain, key) {
				all = append(all, differences(path+"."+key, was[key], is[key])...)
			}
		}
	case []any:
		is, _ := is.([]any)
		if was = slices.DeleteFunc(was, isLeftBehind); len(was) != len(is) {
			return []string{fmt.Sprintf("%s: was %v, is %v", path, was, is)}
		}
		for i := range was {
			all = append(all, differences(fmt.Sprintf("%s[%s]", path, owner(was[i])), was[i], is[i])...)
		}
	default:
		if was != is {
			return []string{fmt.Sprintf("%s: was %v, is %v", path, was, is)}
		}
	}
	return all
}

// ofTheChain are the keys that describe the chain, not the market.
var ofTheChain = []string{"height", "opened_height", "added_height", "total", "brought_forward", "brought_forward_yuan"}

func owner(row any) string {
	fields, _ := row.(map[string]any)
	for _, key := range []string{"id", "party", "entity"} {
		if name, ok := fields[key].(string); ok {
			return name
		}
	}
	return ""
}

// isLeftBehind: the rows of the two closed accounts, released pledges and revoked keys.
func isLeftBehind(row any) bool {
	fields, _ := row.(map[string]any)
	revoked, isKey := fields["revoked_height"]
	return owner(row) == "merged" || owner(row) == "closed" || fields["released"] == true || isKey && fmt.Sprint(revoked) != "0"
}

// goOn uses what was carried, under the new rules.
func goOn(t *testing.T, now *runner) {
	now.run(now.as("surrender --instrument CEA22 --tonnes 17,655 --year 2024 --application S-1 --yes", "entity-1")...)
	now.run(now.as("application decide entity-1/S-1 --approve --yes", "region", "region-2")...)
	if out := now.run(now.as("query obligations 2024 --csv", "auditor")...); !strings.Contains(out, "entity-1,region,2024,30000,30000,0,0,0,") {
		t.Errorf("the open obligation was not completed:\n%s", out)
	}
	now.run(now.as("pledge release P-1 --yes", "bank", "bank-2")...)
	now.run(now.as("unfreeze F-1 --tonnes 1,400 --yes", "court", "court-2")...)
	now.run(now.as("ccer cancel K-1 --batch CCER-0017-2024 --tonnes 500 --for voluntary --yes", "mill")...)
	now.refuses("KEY", now.as("holding move --instrument CEA22 --tonnes 1 --to registry --yes", "plant")...)
	now.refuses("MISSING_RIGHT", now.as("holding move --instrument CEA22 --tonnes 1 --to registry --yes", "plant-3")...)
	now.refuses("MISSING_SECOND_PERSON", now.as("surrender-on-behalf --beneficiary entity-2 --instrument CEA22 --tonnes 1 --year 2024 --application S-2 --yes", "plant-2")...)
	if breaks := now.ask("query conservation")["breaks"]; fmt.Sprint(breaks) != "[]" {
		t.Errorf("the books do not add up: %v", breaks)
	}
	// The trades of December 2024 stayed on the old ledger.
	if out := now.run(now.as("query penalty mill 2022", "auditor")...); strings.Count(out, "not known") != 4 {
		t.Errorf("a fine without prices:\n%s", out)
	}
}
