// Package localnet founds a whole network on this machine, and runs its validators as
// processes: for init --all, demo, bench and tests.
package localnet

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"carbonledger/cli/local"
	"carbonledger/cli/status"
	"carbonledger/node/api"
	"carbonledger/node/datadir"
	"carbonledger/tx/keyfile"
)

// Network is a network whose validators are processes of this program on
// this machine: for demo, bench and tests.
type Network struct {
	*Founded
	Program    string
	Validators []*Node
	// PrimarySite of every node; empty for none.
	PrimarySite string

	documentsListen, documentsMetrics string
	documents                         *local.Process
}

// Node is one of its validators. The API's port stays the same over
// restarts.
type Node struct {
	FoundedNode
	API     string // host:port
	Metrics string
	Log     string // empty where the network publishes none
	Process atomic.Pointer[local.Process]
}

// StartDeadline bounds how long a local network may take to serve.
const StartDeadline = 60 * time.Second

// New picks ports for the nodes of a network; none runs yet.
func New(n *Founded) (*Network, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this program's file: %w", err)
	}
	ports, err := local.FreePorts(3*len(n.Nodes) + 2)
	if err != nil {
		return nil, err
	}
	l := &Network{Founded: n, Program: program}
	at := func(process, k int) string { return "127.0.0.1:" + strconv.Itoa(ports[3*process+k]) }
	if n.documentsParty != "" {
		l.documentsListen, l.documentsMetrics = at(len(n.Nodes), 0), at(len(n.Nodes), 1)
	}
	for i, node := range n.Nodes {
		local := &Node{FoundedNode: node, API: at(i, 0), Metrics: at(i, 1)}
		if n.Policy != "" {
			local.Log = at(i, 2)
		}
		l.Validators = append(l.Validators, local)
	}
	return l, nil
}

// LogURLs are where the nodes serve their logs.
func (l *Network) LogURLs() (all []string) {
	for _, n := range l.Validators {
		all = append(all, "http://"+n.Log)
	}
	return all
}

// settings with which a node runs: names of flags, and their values.
func (l *Network) settings(n *Node) [][2]string {
	all := [][2]string{
		{"data", n.Dir}, {"genesis", l.Genesis}, {"api-listen", n.API}, {"metrics-listen", n.Metrics},
		{"profile", "loopback"}, {"min-free-disk", "256"},
	}
	if n.Log != "" {
		all = append(all, [2]string{"http-listen", n.Log})
	}
	if l.PrimarySite != "" {
		all = append(all, [2]string{"primary-site", l.PrimarySite})
	}
	return all
}

// Visitor is the configuration of whoever asks the network.
const Visitor = "visitor"

// Config is the configuration file of a node, of Visitor or of Documents.
func (l *Network) Config(name string) string { return filepath.Join(l.Dir, name+".toml") }

// WriteConfigs writes all of them, so that the commands which name one are short
// enough to read.
func (l *Network) WriteConfigs() error {
	all := map[string][][2]string{Visitor: append(l.clientSettings(), [2]string{"genesis", l.Genesis})}
	if l.documentsParty != "" {
		all[Documents] = l.documentsSettings()
	}
	for _, n := range l.Validators {
		// Its operator asks all of them, with the node's key.
		all[n.Name] = append(l.settings(n), l.clientSettings()...)
	}
	for name, settings := range all {
		var b strings.Builder
		for _, s := range settings {
			fmt.Fprintf(&b, "%s = %q\n", s[0], s[1])
		}
		if err := os.WriteFile(l.Config(name), []byte(b.String()), 0o644); err != nil {
			return fmt.Errorf("write a configuration: %w", err)
		}
	}
	return nil
}

// Start runs a node's process; its output goes to NAME.log beside its data.
func (l *Network) Start(n *Node) error {
	process, err := l.spawn(n.Name, []string{"node"}, l.settings(n))
	if err == nil {
		n.Process.Store(process)
	}
	return err
}

func (l *Network) spawn(name string, command []string, settings [][2]string) (*local.Process, error) {
	command = append(command, "--stop-with-stdin")
	for _, s := range settings {
		command = append(command, "--"+s[0], s[1])
	}
	return local.Start(name, l.Program, command, nil, filepath.Join(l.Dir, name+".log"))
}

// Running says whether the node has a process.
func (n *Node) Running() bool {
	p := n.Process.Load()
	return p != nil && p.Running()
}

// StartAll runs every node and waits until each serves.
func (l *Network) StartAll(ctx context.Context) error {
	for _, n := range l.Validators {
		if err := l.Start(n); err != nil {
			return err
		}
	}
	for _, n := range l.Validators {
		if err := l.WaitServing(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

// WaitServing waits until a node can take part.
func (l *Network) WaitServing(ctx context.Context, n *Node) error {
	ctx, cancel := context.WithTimeout(ctx, StartDeadline)
	defer cancel()
	var last string
	process := n.Process.Load()
	for {
		s, err := l.Status(ctx, n)
		switch {
		case err == nil && s.Serving:
			return nil
		case err == nil:
			last = s.Problem
		case last == "" || ctx.Err() == nil: // the deadline's own error would hide the reason
			last = err.Error()
		}
		select {
		case <-process.Done():
			return fmt.Errorf("%s ended (%w); the end of %s:\n%s", n.Name, process.Err(), process.Log, process.Tail())
		case <-ctx.Done():
			return fmt.Errorf("%s does not serve: %s; see %s", n.Name, last, process.Log)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

// Status asks one node, with its own key.
func (l *Network) Status(ctx context.Context, n *Node) (*api.StatusResponse, error) {
	key, err := keyfile.Read(datadir.NodeKeyFile(n.Dir), "")
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	return status.Of(ctx, api.ClientConfig{Addresses: []string{n.API}, Party: n.Name, Key: &key, Domain: l.Document.Hash()})
}

// Leader asks the running nodes until one names a leader that runs.
func (l *Network) Leader(ctx context.Context) (*Node, error) {
	for {
		for _, n := range l.Validators {
			if !n.Running() {
				continue
			}
			s, err := l.Status(ctx, n)
			if err != nil {
				continue
			}
			if m := l.node(s.Leader); m != nil && m.Running() {
				return m, nil
			}
		}
		select {
		case <-ctx.Done():
			return nil, fmt.Errorf("no leader is known: %w", ctx.Err())
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func (l *Network) node(name string) *Node {
	for _, n := range l.Validators {
		if n.Name == name {
			return n
		}
	}
	return nil
}

// Sites of the nodes, in their order.
func (l *Network) Sites() (all []string) {
	for _, n := range l.Validators {
		if !slices.Contains(all, n.Site) {
			all = append(all, n.Site)
		}
	}
	return all
}

// At are the nodes of a site.
func (l *Network) At(site string) (all []*Node) {
	for _, n := range l.Validators {
		if n.Site == site {
			all = append(all, n)
		}
	}
	return all
}

// Addresses of every node's API.
func (l *Network) Addresses() []string {
	var all []string
	for _, n := range l.Validators {
		all = append(all, n.API)
	}
	return all
}

// Stop ends every process, in order where that works.
func (l *Network) Stop() {
	var running []*local.Process
	if l.documents != nil {
		running = append(running, l.documents)
	}
	for _, n := range l.Validators {
		if n.Running() {
			running = append(running, n.Process.Load())
		}
	}
	local.StopAll(running, local.StopTime)
}
