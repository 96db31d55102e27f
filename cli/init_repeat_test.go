package cli_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"carbonledger/cli/clitest"
	"carbonledger/internal/longtest"
	"carbonledger/node/datadir"
	"carbonledger/tx"
)

// workspace runs command lines in an empty directory.
type workspace struct{ *testing.T }

func newWorkspace(t *testing.T) workspace {
	t.Chdir(t.TempDir())
	t.Setenv("CARBONLEDGER_WORK_FACTOR", "2")
	t.Setenv("CARBONLEDGER_PASSPHRASE", "the usual passphrase")
	w := workspace{t}
	w.write("wrong", "another passphrase")
	return w
}

func (w workspace) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

func (w workspace) write(file, content string) {
	w.Helper()
	w.must(os.WriteFile(file, []byte(content), 0o600))
}

func (w workspace) read(file string) string {
	w.Helper()
	content, err := os.ReadFile(file)
	w.must(err)
	return string(content)
}

// files describes every file and directory, with its time and content.
func (w workspace) files() string {
	var all strings.Builder
	w.must(filepath.Walk(".", func(path string, info fs.FileInfo, err error) error {
		w.must(err)
		fmt.Fprintln(&all, path, info.Mode(), info.ModTime())
		if !info.IsDir() {
			all.WriteString(w.read(path))
		}
		return nil
	}))
	return all.String()
}

func (w workspace) run(line string) string {
	w.Helper()
	return clitest.MustRun(w.T, strings.Fields(line)...)
}

// twice requires that a second run prints the same and writes nothing.
func (w workspace) twice(line string) string {
	w.Helper()
	first := w.run(line)
	before := w.files()
	if second := w.run(line); second != first {
		w.Errorf("%s printed\n%s\nand then\n%s", line, first, second)
	}
	if w.files() != before {
		w.Errorf("%s wrote a second time", line)
	}
	return first
}

// refuses requires an error, and that nothing is written.
func (w workspace) refuses(code int, want, line string) {
	w.Helper()
	before := w.files()
	clitest.MustFail(w.T, code, want, strings.Fields(line)...)
	if w.files() != before {
		w.Errorf("%s was refused, but wrote", line)
	}
}

func initNode(name string) string {
	return fmt.Sprintf("init node --dir %s --name %[1]s --site Wuhan --p2p /dns4/%[1]s/tcp/7001", name)
}

func TestRepeatInitNode(t *testing.T) {
	longtest.Slow(t)
	w := newWorkspace(t)
	line := initNode("a") + " --passphrase-file secret --generate-passphrase"
	first, err := datadir.ParseLine(w.twice(line))
	w.must(err)
	w.refuses(1, "the name a", line+" --name b")
	w.refuses(1, "the site Wuhan", line+" --site Beijing")
	w.refuses(1, "init address", line+" --p2p /dns4/b/tcp/7001")
	w.refuses(1, "does not open", line+" --passphrase-file wrong")
	w.refuses(1, "missing", line+" --passphrase-file missing")

	running, err := datadir.Hold("a")
	w.must(err)
	w.twice(line)
	w.must(running.Close())

	for _, file := range []string{"incarnation", "node.key", "cosign.key", "tls.key", "tls.pem"} {
		path := filepath.Join("a", file)
		whole := w.read(path)
		w.write(path, whole[:len(whole)*3/4])
		w.refuses(1, file, line)
		w.write(path, whole)
	}

	w.must(os.RemoveAll("a"))
	second, err := datadir.ParseLine(w.twice(line))
	w.must(err)
	if string(first.IncarnationSha256) == string(second.IncarnationSha256) {
		t.Error("an empty directory got the old incarnation")
	}
}

func TestRepeatInitGenesis(t *testing.T) {
	w := newWorkspace(t)
	w.write("a.line", w.run(initNode("a")))
	key := func() string { return clitest.PublicKey(t, tx.Ed25519) }
	line := "init genesis @a.line --chain-id c --instrument A:2020 --parameter obligation.deadline.2023=2024-12-31" +
		" --log-origin c/log --log-key " + key() + " --party m:ministry:M:" + key() + "," + key()
	w.twice(line)
	for _, other := range []string{"--chain-id d", "--start 2024-01-01T00:00:00Z", "--instrument B:2021"} {
		w.refuses(1, "genesis.toml exists", line+" "+other)
	}
	w.refuses(1, "policy.txt exists", line+" --out other.toml --log-origin d/log")
	w.refuses(1, "two files", line+" --out same --policy ./same")

	policy := w.read("policy.txt")
	w.must(os.Remove("policy.txt"))
	w.twice(line)
	if w.read("policy.txt") != policy {
		t.Error("an interrupted run was not completed")
	}
}

func TestRepeatInitAllAndConfig(t *testing.T) {
	w := newWorkspace(t)
	const line = "init --all 2 --dir net"
	w.twice(line)
	w.twice("config check net/wuhan-1.toml")
	for _, other := range []string{"--all 3", "--clock script", "--base-port 7000", "--instrument A:2020"} {
		w.refuses(2, "never overwritten", line+" "+other)
	}
	w.must(os.Remove("net/nodes/wuhan-1/node.key"))
	w.refuses(1, "wuhan-1", line)
}

func TestRepeatRotation(t *testing.T) {
	longtest.Slow(t)
	for _, kind := range []string{"tls", "cosign-key", "node-key"} {
		t.Run(kind, func(t *testing.T) {
			w := newWorkspace(t)
			seen := map[string]bool{w.run(initNode("a")): true}
			wantNew := func(descriptor string) {
				t.Helper()
				if seen[descriptor] {
					t.Error("the key was not replaced")
				}
				seen[descriptor] = true
			}
			line := "init " + kind + " --dir a"
			wantNew(w.twice(line))
			clitest.MustFail(t, 1, "does not open", strings.Fields(line+" --passphrase-file wrong")...)
			wantNew(w.run(line + " --again"))

			started, err := datadir.Open("a", "the usual passphrase")
			w.must(err)
			w.must(started.Close())
			wantNew(w.twice(line))

			w.must(os.Remove("a/" + strings.TrimSuffix(kind, "-key") + ".key"))
			wantNew(w.twice(line))
		})
	}
}

func TestRepeatWithAGivenValue(t *testing.T) {
	longtest.Slow(t)
	w := newWorkspace(t)
	w.run(initNode("a"))
	for _, kind := range []string{"cosign-key", "node-key", "log-key"} {
		public := strings.TrimSpace(w.run("keys new " + kind))
		if printed := w.twice("init " + kind + " " + kind + " --dir a"); !strings.Contains(printed, public) {
			t.Errorf("init %s printed %s", kind, printed)
		}
	}
	w.twice("init address --dir a --p2p /ip4/10.1.1.1/tcp/7001")
	w.refuses(2, "--p2p", "init address --dir a --p2p 10.1.1.1")
}
