package practice

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/localnet"
	"carbonledger/cli/operator"
	"carbonledger/tx/durable"
)

const (
	networkDir   = "net"
	clientConfig = "carbonledger.toml"
	// foundedFile is written last. It tells a practice network from a half-prepared one, and from any other directory.
	foundedFile   = "practice"
	maxValidators = 9
	envPrefix     = "CARBONLEDGER_"
)

// network is the practice network of the working directory, which may not exist yet.
type network struct {
	dir, program string
	withStdin    bool
}

// options describe a new network.
type options struct {
	setup, start string
	validators   int
	parameters   []string
}

func here() (*network, error) {
	dir, dirErr := filepath.Abs(networkDir)
	program, err := os.Executable()
	return &network{dir: dir, program: program}, errors.Join(dirErr, err)
}

func (n *network) path(name string) string { return filepath.Join(n.dir, name) }

func (n *network) founded() bool {
	_, err := os.Stat(n.path(foundedFile))
	return err == nil
}

// found creates, starts and prepares the network. If that fails, it removes the network again.
func (n *network) found(ctx context.Context, o options) error {
	s, err := readSetup(o.setup)
	switch {
	case err != nil:
		return exit.Usage(err)
	case o.validators < 1 || o.validators > maxValidators:
		return exit.Usage(fmt.Errorf("--validators %d: use 1 to %d", o.validators, maxValidators))
	case o.start != "" && s.Start != "":
		return exit.Usage(fmt.Errorf("the setup %s starts at %s: leave out --start", o.setup, s.Start))
	}
	for _, name := range append([]string{clientConfig, networkDir}, s.Creates...) {
		if _, err := os.Lstat(name); err == nil {
			return fmt.Errorf("%s exists and is never overwritten: use an empty directory, or delete it if earlier practice left it behind", name)
		}
	}
	if err := os.Mkdir(n.dir, 0o700); err != nil {
		return err
	}
	s = s.with(setup{Start: o.start, Parameters: o.parameters})
	if err = n.prepare(ctx, s, o.validators); err != nil {
		_, _ = n.stop() // a process that is left ends when its directory is gone
		for _, name := range append(s.Creates, n.dir) {
			err = errors.Join(err, os.RemoveAll(name))
		}
	}
	return err
}

func (n *network) prepare(ctx context.Context, s setup, validators int) error {
	if err := n.writeFiles(ctx, s, validators); err != nil {
		return err
	}
	if err := n.setPrimarySite(s.PrimarySite); err != nil {
		return err
	}
	if err := n.start(ctx); err != nil {
		return err
	}
	for _, step := range s.Steps {
		if err := n.runStep(ctx, step); err != nil {
			return fmt.Errorf("prepare the network with %q: %w", step.Run, err)
		}
	}
	if err := n.awaitLeaderAt(ctx, s.PrimarySite); err != nil {
		return err
	}
	if len(s.Steps) > 0 {
		if err := n.awaitCheckpoints(ctx); err != nil {
			return err
		}
	}
	return durable.Create(n.path(foundedFile), nil, 0o644)
}

// writeClientConfig points the commands of the working directory at the network, unless they have a configuration.
func (n *network) writeClientConfig() error {
	if _, err := os.Lstat(clientConfig); err == nil {
		return nil
	}
	config, err := os.ReadFile(n.path(localnet.Visitor + ".toml"))
	if err != nil {
		return err
	}
	return durable.Create(clientConfig, config, 0o644)
}

// writeFiles runs "init --all" in this process, which keeps the ports reserved until the services listen on them.
func (n *network) writeFiles(ctx context.Context, s setup, validators int) error {
	args := []string{"--all", strconv.Itoa(validators), "--dir", n.dir}
	if s.Start != "" {
		args = append(args, "--clock", "script", "--start", s.Start)
	}
	for _, instrument := range s.Instruments {
		args = append(args, "--instrument", instrument)
	}
	for _, parameter := range s.Parameters {
		args = append(args, "--parameter", parameter)
	}
	cmd := operator.NewInitCommand(&access.Flags{})
	cmd.SetArgs(args)
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)
	return cmd.ExecuteContext(ctx)
}

// command is a call of the program as a client of the network.
func (n *network) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, n.program, append(args, "--config", n.path(localnet.Visitor+".toml"))...)
	cmd.Env = environment()
	return cmd
}

// environment is the user's without the program's settings, which may name real keys and stores. Those for a slow or
// full machine remain.
func environment() []string {
	return slices.DeleteFunc(os.Environ(), func(variable string) bool {
		name, _, _ := strings.Cut(variable, "=")
		setting, ours := strings.CutPrefix(name, envPrefix)
		return ours && !slices.Contains([]string{"LEASE", "TIMEOUT", "MIN_FREE_DISK"}, setting)
	})
}

// checkEnvironment refuses variables that would send a guide's commands and files to another network.
func checkEnvironment() error {
	for _, setting := range []string{"CONFIG", "API", "GENESIS", "DOCUMENTS"} {
		if _, set := os.LookupEnv(envPrefix + setting); set {
			return fmt.Errorf("%s%s is set, so commands here would not use the practice network: unset it", envPrefix, setting)
		}
	}
	return nil
}
