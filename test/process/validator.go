//go:build unix

package process

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"
)

// statusTimeout bounds one status request. It is far longer than a busy machine delays an answer.
const statusTimeout = 10 * time.Second

// Validator is a data directory with its addresses, and the process that runs on it. A change to its fields applies
// from its next start.
type Validator struct {
	Name, Site, Dir string
	// PeerPort is the port at which the other validators dial it.
	PeerPort int
	// API, Metrics and HTTP are host:port. The last two may be empty.
	API, Metrics, HTTP string
	// Config is a configuration file that replaces the flags for the directory, the addresses and the profile.
	Config string
	// Program is the path of its program. The default is the program under test.
	Program string
	// Flags come last on its command line, so they override the others.
	Flags []string
	// Wrapper is a command that gets the program and its arguments, such as a shell that sets a limit. It must exec them.
	Wrapper []string
	// Descriptor is what "init node" printed, for a validator that joined later.
	Descriptor string
	// Domain is its genesis hash, if that is not the network's.
	Domain tx.Domain

	network   *Network
	processes []*Process
	current   atomic.Pointer[Process]
	nodeKey   atomic.Pointer[tx.PrivateKey]
}

// Process returns the newest process, or nil before the first start. Any goroutine may call it.
func (v *Validator) Process() *Process { return v.current.Load() }

// Running reports whether the validator has a process, paused or not.
func (v *Validator) Running() bool { return v.Process() != nil && v.Process().Running() }

func (v *Validator) active() bool { return v.Running() && !v.Process().paused.Load() }

// Log returns what all processes of the validator have printed. Process().Log() has only the newest one's.
func (v *Validator) Log() string {
	if len(v.processes) == 0 {
		return ""
	}
	return v.processes[0].Log()
}

// Args returns the arguments with which the validator starts.
func (v *Validator) Args() []string {
	n := v.network
	args := []string{"node", "--stop-with-stdin"}
	add := func(flag, value string) {
		if value != "" {
			args = append(args, flag, value)
		}
	}
	add("--config", v.Config)
	if v.Config == "" {
		args = append(args, "--data", v.Dir, "--genesis", n.Genesis, "--api-listen", v.API, "--profile", "loopback", "--min-free-disk", "64")
		add("--metrics-listen", v.Metrics)
		add("--http-listen", v.HTTP)
	}
	if n.options.Lease != 0 {
		add("--lease", n.options.Lease.String())
	}
	add("--primary-site", n.options.PrimarySite)
	return slices.Concat(args, n.options.NodeFlags, v.Flags)
}

// Status asks the validator once, with its own node key.
func (v *Validator) Status() (*api.StatusResponse, error) {
	n := v.network
	if n.options.Status != nil {
		return n.options.Status(v)
	}
	if v.nodeKey.Load() == nil {
		key, err := readKey(datadir.NodeKeyFile(v.Dir), n.options.Passphrase)
		if err != nil {
			return nil, err
		}
		v.nodeKey.Store(&key)
	}
	// A client that is kept would back off from a validator that was down.
	client, err := api.NewClient(api.ClientConfig{
		Addresses: []string{v.API}, Party: v.Name, Key: v.nodeKey.Load(), Domain: cmp.Or(v.Domain, n.Founding.Hash),
	})
	if err != nil {
		return nil, err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
	defer cancel()
	return client.Status(ctx, &api.StatusRequest{})
}

// readKey reads a key file, with the passphrase only if it is protected.
func readKey(file, passphrase string) (tx.PrivateKey, error) {
	protected, err := keyfile.Protected(file)
	if err != nil {
		return tx.PrivateKey{}, err
	}
	if !protected {
		passphrase = ""
	}
	return keyfile.Read(file, passphrase)
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return !errors.Is(err, os.ErrNotExist)
}

// Addresses returns the validators' API addresses, for --api.
func Addresses(all ...*Validator) string {
	var list []string
	for _, v := range all {
		list = append(list, v.API)
	}
	return strings.Join(list, ",")
}
