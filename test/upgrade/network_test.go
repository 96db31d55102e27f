//go:build upgrade && unix

package upgrade

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pelletier/go-toml/v2"

	"carbonledger/cli/local"
	"carbonledger/genesis"
	"carbonledger/internal/release"
	"carbonledger/node/api"
	"carbonledger/test/process"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// The programs of this build and of the previous release.
var newProgram, oldProgram string

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "carbonledger-upgrade-")
	if err == nil {
		oldProgram = filepath.Join(dir, "carbonledger")
		err = release.Build(context.Background(), release.Version1, oldProgram)
	}
	code := 1
	if err == nil {
		code = process.Main(m, &newProgram)
	}
	if err := errors.Join(err, os.RemoveAll(dir)); err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

// network has three validators, and was founded by the previous release.
type network struct {
	t          *testing.T
	dir        string
	domain     tx.Domain
	chain      string
	validators []*validator
	references atomic.Int64
}

type validator struct {
	name    string
	API     string `toml:"api-listen"`
	HTTP    string `toml:"http-listen"`
	process *local.Process
}

func found(t *testing.T) *network {
	n := &network{t: t, dir: filepath.Join(t.TempDir(), "net")}
	out, err := exec.Command(oldProgram, "init", "--all", "3", "--dir", n.dir, "--clock", "script",
		"--start", "2024-01-02T09:00:00+08:00", "--instrument", "CEA22:2022:79.42",
		"--parameter", "obligation.deadline.2023=2024-12-31").CombinedOutput()
	if err != nil {
		t.Fatalf("init: %v\n%s", err, out)
	}
	document, err := genesis.Read(n.path("genesis.toml"))
	n.must(err)
	n.domain, n.chain = document.Hash(), document.Founding().ChainID
	for _, name := range []string{"wuhan-1", "shanghai-1", "beijing-1"} {
		v := &validator{name: name}
		config, err := os.ReadFile(n.path(name + ".toml"))
		n.must(errors.Join(err, toml.Unmarshal(config, v)))
		n.validators = append(n.validators, v)
	}
	return n
}

func (n *network) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n *network) path(name ...string) string { return filepath.Join(n.dir, filepath.Join(name...)) }

// start runs a validator. Wuhan leads whenever it is ready.
func (n *network) start(v *validator, program string) {
	args := []string{"node", "--stop-with-stdin", "--config", n.path(v.name + ".toml"), "--primary-site", "Wuhan"}
	p, err := local.Start(v.name, program, args, nil, n.path(v.name+".log"))
	n.must(err)
	v.process = p
	n.t.Cleanup(func() {
		p.Kill()
		process.NoCrash(n.t, p)
	})
}

func (n *network) stop(v *validator) {
	ctx, cancel := context.WithTimeout(n.t.Context(), process.Patience)
	defer cancel()
	v.process.Stop(ctx)
}

func (n *network) keys(party string) (keys []tx.PrivateKey) {
	for _, file := range n.keyFiles(party) {
		key, err := keyfile.Read(file, "")
		n.must(err)
		keys = append(keys, key)
	}
	return keys
}

// keyFiles are the keys of a party's one or two persons.
func (n *network) keyFiles(party string) []string {
	files := []string{n.path("keys", party+".key")}
	if _, err := os.Stat(n.path("keys", party+"-2.key")); err == nil {
		files = append(files, n.path("keys", party+"-2.key"))
	}
	return files
}

// client reads as the auditor.
func (n *network) client(validators ...*validator) *api.Client {
	config := api.ClientConfig{Party: "auditor", Key: &n.keys("auditor")[0], Domain: n.domain}
	for _, v := range validators {
		config.Addresses = append(config.Addresses, v.API)
	}
	c, err := api.NewClient(config)
	n.must(err)
	n.t.Cleanup(func() { n.must(c.Close()) })
	return c
}

func (n *network) body(party string, operations ...tx.Operation) *tx.Body {
	return &tx.Body{ChainId: n.chain, Party: party, Reference: fmt.Sprint("t-", n.references.Add(1)), Operations: operations}
}

func (n *network) sign(party string, operations ...tx.Operation) []byte {
	raw, err := tx.NewTransaction(n.domain, n.body(party, operations...), n.keys(party)...)
	n.must(err)
	return raw
}

// run runs a command of a program in the network's directory, and fails the test unless it succeeds.
func (n *network) run(program string, args ...string) string {
	n.t.Helper()
	cmd := exec.CommandContext(n.t.Context(), program, append(args, "--config", n.path("visitor.toml"), "--timeout", "60s")...)
	cmd.Dir, cmd.Env = n.dir, []string{"HOME=" + n.dir}
	out, err := cmd.CombinedOutput()
	if err != nil {
		n.t.Fatalf("%s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// does runs a command that a party signs, with all its persons.
func (n *network) does(program, party, command string) {
	n.t.Helper()
	files := n.keyFiles(party)
	args := append(strings.Fields(command), "--yes", "--party", party, "--key", files[0])
	for _, second := range files[1:] {
		args = append(args, "--cosign", second)
	}
	n.run(program, args...)
}

// awaitAgreement waits until Wuhan leads and all validators serve with the same head, which it returns.
func (n *network) awaitAgreement() tx.Head {
	n.t.Helper()
	var clients []*api.Client
	for _, v := range n.validators {
		clients = append(clients, n.client(v))
	}
	return process.Await(n.t, "the validators agree", func() (head tx.Head, err error) {
		for i, v := range n.validators {
			s, err := n.status(v, clients[i])
			if err != nil {
				return head, err
			}
			if s.Leader != "wuhan-1" || i > 0 && !bytes.Equal(s.Head.Hash, head.Hash) {
				return head, fmt.Errorf("%s follows %q at height %d with hash %x", v.name, s.Leader, s.Head.Height, s.Head.Hash)
			}
			head = s.Head
		}
		return head, nil
	})
}

// status is that of a validator which serves. A validator that has ended fails the test.
func (n *network) status(v *validator, c *api.Client) (*api.StatusResponse, error) {
	if !v.process.Running() {
		n.t.Fatalf("%s has stopped:\n%s", v.name, v.process.Tail())
	}
	ctx, cancel := context.WithTimeout(n.t.Context(), process.Patience)
	defer cancel()
	s, err := c.Status(ctx, &api.StatusRequest{})
	if err == nil && !s.Serving {
		err = fmt.Errorf("%s does not serve: %s", v.name, s.Problem)
	}
	return s, err
}

// audit re-executes the whole published log with a program.
func (n *network) audit(program string) {
	n.t.Helper()
	n.run(program, "audit", "http://"+n.validators[0].HTTP, "--policy", "policy.txt", "--token-file", n.path("keys", "auditor.token"))
}
