//go:build unix

package migration

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"carbonledger/cli/local"
	"carbonledger/internal/release"
	"carbonledger/test/process"
	"carbonledger/tx"
)

const passphrase = "CARBONLEDGER_PASSPHRASE=a long passphrase" // the old guide's

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runner runs one program in one directory.
type runner struct {
	t            *testing.T
	program, dir string
	// keys is the directory of the parties' key files, and flags are added to every command of a party.
	keys  string
	flags []string
}

func (r *runner) command(args ...string) *exec.Cmd {
	c := exec.CommandContext(r.t.Context(), r.program, args...)
	c.Dir = r.dir
	c.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "CARBONLEDGER_") }), passphrase)
	return c
}

// try returns the standard output, and an error that has the standard error.
func (r *runner) try(args ...string) (string, error) {
	var stderr strings.Builder
	c := r.command(args...)
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s%s", strings.Join(args, " "), err, out, stderr.String())
	}
	return string(out), err
}

func (r *runner) run(args ...string) string {
	r.t.Helper()
	out, err := r.try(args...)
	must(r.t, err)
	return out
}

// refuses expects a failure whose output has want.
func (r *runner) refuses(want string, args ...string) {
	r.t.Helper()
	if _, err := r.try(args...); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "damaged") {
		r.t.Errorf("want %q from %v, got: %v", want, args, err)
	}
}

// as completes a command line. The first key file's name, without a number at its end, is the party; the others cosign.
func (r *runner) as(line string, keys ...string) []string {
	party := keys[0]
	if !strings.HasPrefix(party, "entity-") {
		party = strings.TrimRight(party, "-23")
	}
	args := slices.Concat(strings.Fields(line), r.flags, []string{"--party", party, "--key", filepath.Join(r.keys, keys[0]+".key")})
	for _, key := range keys[1:] {
		args = append(args, "--cosign", filepath.Join(r.keys, key+".key"))
	}
	return args
}

// ask runs a command as the auditor and decodes its answer.
func (r *runner) ask(line string) (answer map[string]any) {
	r.t.Helper()
	decoder := json.NewDecoder(strings.NewReader(r.run(r.as(line+" --json", "auditor")...)))
	decoder.UseNumber()
	must(r.t, decoder.Decode(&answer))
	return answer
}

func (r *runner) start(name string, args ...string) {
	p, err := local.Start(name, r.program, append([]string{"node", "--stop-with-stdin", "--profile", "loopback", "--min-free-disk", "16"}, args...),
		[]string{passphrase}, filepath.Join(r.dir, name+".log"))
	must(r.t, err)
	r.t.Cleanup(func() {
		p.Kill()
		process.NoCrash(r.t, p)
	})
}

func (r *runner) awaitReady() {
	process.Await(r.t, "the network is ready", func() (string, error) { return r.try(r.as("status", "auditor")...) })
}

func addresses(t *testing.T, n int) (all []string) {
	ports, err := local.FreePorts(n)
	must(t, err)
	for _, port := range ports {
		all = append(all, fmt.Sprint("127.0.0.1:", port))
	}
	return all
}

// oldNetwork is a network of release f66bc66 on which its guide has been played.
type oldNetwork struct {
	runner
	logURL string
}

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	nodeLine   = regexp.MustCompile(`(?m)^carbonledger node .*\n`)
)

func playOldGuide(t *testing.T) *oldNetwork {
	source, bin, at := t.TempDir(), t.TempDir(), addresses(t, 4)
	n := &oldNetwork{runner{t: t, program: filepath.Join(bin, "carbonledger"), dir: t.TempDir()}, "http://" + at[3]}
	n.keys = filepath.Join(n.dir, "net", "keys")
	must(t, release.Checkout(t.Context(), release.Format3, source))
	tool(t).run("reader", "--out", n.program)
	guide, err := os.ReadFile(filepath.Join(source, "docs", "institutions.md"))
	more, err2 := os.ReadFile("testdata/more.sh")
	must(t, errors.Join(err, err2))
	replace := strings.NewReplacer("127.0.0.1:7071", at[0], "127.0.0.1:7072", at[1], "127.0.0.1:7073", at[2],
		"@USCC1", tx.PracticeUSCC(901), "@USCC2", tx.PracticeUSCC(902), "@USCC3", tx.PracticeUSCC(903),
		"--scheme sm2", "--scheme sm2 --work-factor 10", "keys new net/keys/$key.key", "keys new net/keys/$key.key --work-factor 10")
	var blocks []string
	for _, m := range shellBlock.FindAllStringSubmatch(string(guide), -1) {
		blocks = append(blocks, m[1])
	}
	shell := func(script string) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*process.Patience)
		defer cancel()
		c := exec.CommandContext(ctx, "bash", "-euc", replace.Replace(script))
		c.Dir, c.Env = n.dir, append(n.command().Env, "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
		c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("the old guide: %v\n%s", err, out[max(0, len(out)-3000):])
		}
	}
	// The first block founds the network. The validators are started here instead, so that they end with the test.
	founding := nodeLine.ReplaceAllString(blocks[0], "")
	shell(founding)
	for i, name := range []string{"wuhan-1", "shanghai-1", "beijing-1"} {
		// A long lease keeps the leader on a busy machine: the guide does not expect an election.
		args := []string{"--data", filepath.Join(n.dir, "net", "nodes", name), "--api-listen", at[i], "--lease", "3s",
			"--genesis", filepath.Join(n.dir, "net", "genesis.toml")}
		if i == 0 {
			args = append(args, "--log-listen", at[3], "--log-tokens", filepath.Join(n.dir, "net", "tokens"))
		}
		n.start(name, args...)
	}
	n.awaitReady()
	shell(founding[strings.Index(founding, "as() {"):] + strings.Join(blocks[1:], "") + string(more))
	return n
}

// saveLog copies the log up to the network's height into a new directory, and returns that height.
func (n *oldNetwork) saveLog(dir string) string {
	height := fmt.Sprint(n.ask("query holdings")["height"])
	process.Await(n.t, "a checkpoint of height "+height, func() (string, error) {
		out, err := n.try("audit", n.logURL, "--policy", "net/policy.txt", "--token-file", "net/keys/auditor.token", "--save", dir, "--json")
		if err == nil && !strings.Contains(out, `"height":`+height+",") {
			err = errors.New(out)
		}
		return out, err
	})
	return height
}

// tool is cmd/migrate, run in the repository as its guide says.
func tool(t *testing.T) *runner { return &runner{t: t, program: toolProgram, dir: "."} }
