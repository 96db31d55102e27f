//go:build unix

package binary

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"carbonledger/test/process"
)

// TestWords: what the program says without any network.
func TestWords(t *testing.T) {
	t.Parallel()
	process.Run(t, "help").Want(0, "Validator operators:", "Companies and traders:", "surrender", "audit", "Exit codes: 0 success; 1 failed")
	process.Run(t, "surrender", "--help").Want(0, "--tonnes", "--dry-run", "--expiry", "What is overdue can be surrendered too")
	process.Run(t, "help", "validator", "set").Want(0, "Usage:", "carbonledger validator set")
	process.Run(t).Want(0, "Usage:")
	for _, c := range []struct {
		args []string
		says string
	}{
		{[]string{"surender"}, "surender"},
		{[]string{"surrender", "--tons", "4"}, "--tons"},
		{[]string{"submit"}, "needs the argument FILE"},
		{[]string{"key"}, "key needs a command"},
		{[]string{"key", "steal"}, `key has no command "steal"`},
		{[]string{"node"}, "--data DIR"},
		{[]string{"init"}, "needs --all N or a command"},
		{[]string{"surrender", "--instrument", "CEA22", "--tonnes", "-5", "--year", "2023", "--application", "s"}, "-5"},
		{[]string{"deposit", "--to", "e", "--yuan", "0.001"}, "0.001"},
		{[]string{"surrender", "--instrument", "CEA22", "--tonnes", "9223372036854775808", "--year", "2023"}, "9223372036854775808"},
		{[]string{"status", "--timeout", "soon"}, "soon"},
		{[]string{"audit", "--policy", "p"}, "no log is given"},
		{[]string{"issue", "--to", "e", "--instrument", "CEA22", "--stage", "final", "--table", strings.Repeat("ab", 32), "--tonnes", "5", "--document", "d"}, "--party"},
	} {
		process.Run(t, c.args...).Want(2, "carbonledger: ", c.says, "--help")
	}
	v := process.Run(t, "version", "--json").Want(0).JSON()
	if v["version"] == "" || v["protocol_version"] != float64(6) || !strings.HasPrefix(v["go"].(string), "go1.") || v["platform"] == "" {
		t.Errorf("version --json prints %v", v)
	}
}

// TestCompletion: the script for bash is one that bash reads, and the program
// completes what it offers.
func TestCompletion(t *testing.T) {
	t.Parallel()
	script := process.Run(t, "completion", "bash").Want(0, "__start_carbonledger").Stdout
	file := filepath.Join(t.TempDir(), "completion.bash")
	if err := os.WriteFile(file, []byte(script), 0o644); err != nil {
		t.Fatal(err)
	}
	if bash, err := exec.LookPath("bash"); err == nil {
		if out, err := exec.Command(bash, "-n", file).CombinedOutput(); err != nil {
			t.Errorf("bash does not read the completion script: %v\n%s", err, out)
		}
	}
	for _, other := range []string{"zsh", "fish", "powershell"} {
		process.Run(t, "completion", other).Want(0, "carbonledger")
	}
	process.Run(t, "__complete", "surr").Want(0, "surrender\t")
	process.Run(t, "__complete", "validator", "").Want(0, "remove\t", "set\t")
}

// TestConfigCheck names line and field of what is wrong in a genesis document
// and in a configuration file.
func TestConfigCheck(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "net")
	process.Run(t, "init", "--all", "3", "--dir", dir).Must()
	good := filepath.Join(dir, "genesis.toml")
	hash := process.Run(t, "config", "check", "--genesis", good).Want(0, "chain id", "validators").Field("genesis hash")
	if len(hash) != 64 {
		t.Errorf("the genesis hash is %q", hash)
	}
	process.Run(t, "init", "--all", "5", "--dir", dir).Want(2, dir+" is not empty")

	content, err := os.ReadFile(good)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(content), "\n")
	line := func(begin string) int {
		for i, l := range lines {
			if strings.HasPrefix(l, begin) {
				return i
			}
		}
		t.Fatalf("no line of genesis begins with %q", begin)
		return 0
	}
	for _, c := range []struct{ begin, instead, says string }{
		{"clock", `clock = "sundial"`, "clock"},
		{"chain_id", `chain_id = 7`, "chain_id"},
		{"site", `sight = "Wuhan"`, "sight"},
		{"role", `role = "emperor"`, "role"},
	} {
		i := line(c.begin)
		bad := append(append(append([]string{}, lines[:i]...), c.instead), lines[i+1:]...)
		file := filepath.Join(t.TempDir(), "bad.toml")
		if err := os.WriteFile(file, []byte(strings.Join(bad, "\n")), 0o644); err != nil {
			t.Fatal(err)
		}
		r := process.Run(t, "config", "check", "--genesis", file).Want(1, file, c.says)
		if !strings.Contains(r.Stderr, ":"+strconv.Itoa(i+1)) && !strings.Contains(r.Stderr, "line "+strconv.Itoa(i+1)) {
			t.Errorf("%s in line %d: the error names another line: %s", c.instead, i+1, r.Stderr)
		}
	}

	settings := filepath.Join(t.TempDir(), "settings.toml")
	if err := os.WriteFile(settings, []byte("party = \"bank\"\ntimeout = \"soon\"\ncolour = \"red\"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	process.Run(t, "config", "check", settings).Want(2, settings+":3: colour: there is no flag of this name")
	if err := os.WriteFile(settings, []byte("party = \"bank\"\ntimeout = \"soon\"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	process.Run(t, "config", "check", settings).Want(2, settings+":2", "timeout")
	if err := os.WriteFile(settings, []byte("party = \"bank\"\ngenesis = '"+good+"'\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	process.Run(t, "config", "check", settings).Want(0, "party", "bank", "file", hash)
}
