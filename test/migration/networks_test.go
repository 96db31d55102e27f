//go:build unix

package migration

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"carbonledger/internal/release"
	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
)

const passphrase = "CARBONLEDGER_PASSPHRASE=" + process.Passphrase // also that of the old guide

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// runner runs one program in one directory.
type runner struct {
	process.Runner
	// keys is the directory of the parties' key files, and flags are added to every command of a party.
	keys  string
	flags []string
}

// newRunner runs a program, by default the one under test, in a directory.
func newRunner(t *testing.T, program, dir string) *runner {
	return &runner{Runner: process.Runner{T: t, Program: program, Dir: dir, Env: []string{passphrase}}}
}

func (r *runner) run(args ...string) string {
	r.T.Helper()
	return r.Run(args...).Must().Stdout
}

// refuses expects a failure whose output has want.
func (r *runner) refuses(want string, args ...string) {
	r.T.Helper()
	got := r.Run(args...)
	if got.Want(max(got.Code, 1), want); strings.Contains(got.Output(), "damaged") {
		r.T.Errorf("%s: reports damage:\n%s", got.Line, got.Output())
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
	r.T.Helper()
	decoder := json.NewDecoder(strings.NewReader(r.run(r.as(line+" --json", "auditor")...)))
	decoder.UseNumber()
	must(r.T, decoder.Decode(&answer))
	return answer
}

// oldNetwork is a network of release f66bc66 on which its guide has been played.
type oldNetwork struct {
	*runner
	logURL string
}

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	nodeLine   = regexp.MustCompile(`(?m)^carbonledger node .*\n`)
)

func playOldGuide(t *testing.T) *oldNetwork {
	source, port := t.TempDir(), process.Ports(t, 7)
	at := []string{process.Loopback(port), process.Loopback(port + 1), process.Loopback(port + 2), process.Loopback(port + 3)}
	n := &oldNetwork{newRunner(t, filepath.Join(t.TempDir(), "carbonledger"), t.TempDir()), "http://" + at[3]}
	n.Env = append(n.Env, fmt.Sprint("CARBONLEDGER_BASE_PORT=", port+4))
	n.keys = filepath.Join(n.Dir, "net", "keys")
	must(t, release.Checkout(t.Context(), release.Format3, source))
	tool(t).run("reader", "--out", n.Program)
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
		file, slow := filepath.Join(t.TempDir(), "guide.sh"), n.Runner
		must(t, os.WriteFile(file, []byte(replace.Replace(script)), 0o600))
		slow.Timeout = 10 * process.Patience
		slow.Shell("bash -eu " + file).Must()
	}
	// The first block founds the network. The validators are started here instead, so that they end with the test.
	founding := nodeLine.ReplaceAllString(blocks[0], "")
	shell(founding)
	network := process.New(t, filepath.Join(n.Dir, "net"), process.Options{Program: n.Program, Lease: 3 * time.Second, Status: n.status})
	for i, name := range []string{"wuhan-1", "shanghai-1", "beijing-1"} {
		network.Add(&process.Validator{Name: name, Dir: network.Path("nodes", name), API: at[i]})
	}
	network.Validators[0].Flags = []string{"--log-listen", at[3], "--log-tokens", network.Path("tokens")}
	network.Start(network.Validators...)
	shell(founding[strings.Index(founding, "as() {"):] + strings.Join(blocks[1:], "") + string(more))
	return n
}

// status asks with the old program, because this build's client cannot talk to that release.
func (n *oldNetwork) status(v *process.Validator) (*api.StatusResponse, error) {
	return &api.StatusResponse{Serving: true}, n.Run(n.as("status --api "+v.API, "auditor")...).Err()
}

// saveLog copies the log up to the network's height into a new directory, and returns that height.
func (n *oldNetwork) saveLog(dir string) string {
	height := fmt.Sprint(n.ask("query holdings")["height"])
	process.Until(n.T, "a checkpoint of height "+height, func() error {
		r := n.Run("audit", n.logURL, "--policy", "net/policy.txt", "--token-file", "net/keys/auditor.token", "--save", dir, "--json")
		if r.Code == 0 && !strings.Contains(r.Stdout, `"height":`+height+",") {
			return errors.New(r.Stdout)
		}
		return r.Err()
	})
	return height
}

// tool is cmd/migrate, run in the repository as its guide says. It builds the old release, for which it needs the
// settings of Go and git.
func tool(t *testing.T) *runner {
	r := newRunner(t, toolProgram, ".")
	r.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "CARBONLEDGER_") }), r.Env...)
	r.Timeout = 10 * process.Patience
	return r
}
