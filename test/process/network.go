//go:build unix

package process

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"

	"carbonledger/genesis"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Passphrase protects the keys of validators that join a network.
const Passphrase = "a long passphrase"

// LongLease is the lease of a network with several validators. An election takes one to two leases.
const LongLease = 2 * time.Second

// ThreeSites returns the sites of three validators.
func ThreeSites() []string { return []string{"Wuhan", "Shanghai", "Beijing"} }

// FiveSites returns the sites of five validators, in the recommended layout.
func FiveSites() []string { return []string{"Wuhan", "Wuhan", "Shanghai", "Shanghai", "Beijing"} }

// Options describe a network. The zero value is one validator of the program under test.
type Options struct {
	// Sites has the site of each validator that Found makes.
	Sites []string
	// InitFlags are added to "init --all", and NodeFlags to every "node".
	InitFlags, NodeFlags []string
	// Program founds the network, and is the first value of Validator.Program and of Network.CLI.Program.
	Program string
	// Env is added to the environment of validators and commands.
	Env []string
	// Passphrase is given to validators, and opens their protected node keys. The default is the constant.
	Passphrase string

	// Lease defaults to LongLease if there are several validators when the first one starts, and otherwise to that of
	// the profile. Set it for a single validator that others will join.
	Lease time.Duration
	// PrimarySite makes Start and Leader wait until this site leads, if it has a running voter. Set it if the test
	// needs the leader in one site. It is not the default, because leadership returns there ten leases after a fault.
	PrimarySite string
	// AnyLeader allows elections at any time, for a test that holds whoever leads.
	AnyLeader bool
	// Diverges allows replicas to log that they differ, for a test that damages one.
	Diverges bool

	// OnAdd is called for each validator before it first starts. To put a proxy between the peers, listen on
	// Validator.PeerPort and add --p2p-listen with another port to Validator.Flags.
	OnAdd func(*Validator)
	// Status replaces the request with the node key, for external keys or an incompatible release. If its answers name
	// no leader, elections are not watched.
	Status func(*Validator) (*api.StatusResponse, error)
}

// Network is a set of validators that are processes. Call its actions from the test's goroutine only.
type Network struct {
	T *testing.T
	// Dir holds the genesis document, policy.txt, keys/PARTY.key and each validator's log, NAME.log.
	Dir string
	// Genesis is the path of the genesis document, and Founding its content. Founding.Hash is the signing domain.
	Genesis  string
	Founding tx.Founding
	// Validators are the current members, whether or not they run.
	Validators []*Validator
	// CLI runs the commands of As, Does and the other helpers. Set its Program to use another release as the client.
	CLI Runner
	// Refounding is the newest signed refounding, which Client passes on.
	Refounding []byte

	options Options
	// owner is the test that made the network. T differs from it during Subtest.
	owner *testing.T
	// added includes the validators that have left.
	added      []*Validator
	office     *office
	references atomic.Int64
}

// Start founds a network and starts all its validators.
func Start(t *testing.T, o Options) *Network {
	t.Helper()
	n := Found(t, o)
	n.Start(n.Validators...)
	return n
}

// Found makes a network with "init --all", and starts nothing. The validators get reserved ports, which are not those
// in the configuration files that init writes.
func Found(t *testing.T, o Options) *Network {
	t.Helper()
	if len(o.Sites) == 0 {
		o.Sites = []string{"Wuhan"}
	}
	n := New(t, filepath.Join(t.TempDir(), "net"), o)
	count := len(o.Sites)
	first := Ports(t, 4*count)
	n.CLI.Run(append([]string{
		"init", "--all", strconv.Itoa(count), "--dir", n.Dir, "--sites", strings.Join(o.Sites, ","), "--base-port", strconv.Itoa(first),
	}, o.InitFlags...)...).Must()
	n.ReadGenesis()
	for i, v := range n.Founding.Validators {
		port := first + count + 3*i
		n.Add(&Validator{
			Name: v.Name, Site: v.Site, Dir: n.Path("nodes", v.Name), PeerPort: peerPort(v.Address),
			API: Loopback(port), Metrics: Loopback(port + 1), HTTP: Loopback(port + 2),
		})
	}
	return n
}

// Open uses an existing directory with genesis.toml and a configuration file NAME.toml for each validator. Without
// names, the validators are the founding ones. It starts nothing.
func Open(t *testing.T, dir string, o Options, names ...string) *Network {
	t.Helper()
	n := New(t, dir, o)
	n.ReadGenesis()
	if len(names) == 0 {
		for _, v := range n.Founding.Validators {
			names = append(names, v.Name)
		}
	}
	for _, name := range names {
		n.addConfigured(name)
	}
	return n
}

// New returns a network without validators, for a directory that neither Found nor Open can read. Use Add.
func New(t *testing.T, dir string, o Options) *Network {
	o.Passphrase = cmp.Or(o.Passphrase, Passphrase)
	n := &Network{
		T: t, owner: t, Dir: dir, Genesis: filepath.Join(dir, "genesis.toml"), options: o,
		CLI: Runner{T: t, Program: o.Program, Env: o.Env},
	}
	t.TempDir() // registers the removal of temporary directories first, so that it runs after the validators end
	t.Cleanup(n.end)
	watchPrecondition(t, n.requireOffice)
	return n
}

// ReadGenesis sets Founding from the genesis document. Call it again after editing the document.
func (n *Network) ReadGenesis() {
	n.T.Helper()
	document, err := genesis.Read(n.Genesis)
	n.must(err)
	n.Founding = document.Founding()
}

// Add makes a validator known to the harness, but not to the ledger.
func (n *Network) Add(v *Validator) *Validator {
	v.network, v.Program = n, cmp.Or(v.Program, n.options.Program)
	n.Validators, n.added = append(slices.Clone(n.Validators), v), append(n.added, v)
	if n.options.OnAdd != nil {
		n.options.OnAdd(v)
	}
	return v
}

// addConfigured adds the validator that the file NAME.toml in the network's directory configures.
func (n *Network) addConfigured(name string) *Validator {
	n.T.Helper()
	var config struct {
		Data    string `toml:"data"`
		API     string `toml:"api-listen"`
		Metrics string `toml:"metrics-listen"`
		HTTP    string `toml:"http-listen"`
	}
	file := n.Path(name + ".toml")
	text, err := os.ReadFile(file)
	n.must(errors.Join(err, toml.Unmarshal(text, &config)))
	v := &Validator{Name: name, Config: file, Dir: config.Data, API: config.API, Metrics: config.Metrics, HTTP: config.HTTP}
	if !filepath.IsAbs(v.Dir) {
		v.Dir = n.Path(v.Dir)
	}
	for _, founder := range n.Founding.Validators {
		if founder.Name == name {
			v.Site, v.PeerPort = founder.Site, peerPort(founder.Address)
		}
	}
	return n.Add(v)
}

// peerPort returns the port at the end of a multiaddress, or 0.
func peerPort(address string) int {
	port, _ := strconv.Atoi(filepath.Base(address))
	return port
}

// Forget takes validators out of Validators, and leaves the ledger as it is. Their logs are still checked.
func (n *Network) Forget(all ...*Validator) { n.Validators = n.Others(all...) }

// Path returns the path of a file in the network's directory.
func (n *Network) Path(names ...string) string { return filepath.Join(n.Dir, filepath.Join(names...)) }

// Validator returns the validator with a name.
func (n *Network) Validator(name string) *Validator {
	n.T.Helper()
	named := n.filter(func(v *Validator) bool { return v.Name == name })
	if len(named) == 0 {
		n.T.Fatalf("no validator is named %q", name)
	}
	return named[0]
}

// Others returns all validators except these.
func (n *Network) Others(these ...*Validator) []*Validator {
	return n.filter(func(v *Validator) bool { return !slices.Contains(these, v) })
}

// At returns the validators of a site.
func (n *Network) At(site string) []*Validator {
	return n.filter(func(v *Validator) bool { return v.Site == site })
}

// Active returns the validators that run and are not paused.
func (n *Network) Active() []*Validator { return n.filter((*Validator).active) }

func (n *Network) filter(keep func(*Validator) bool) []*Validator {
	return slices.DeleteFunc(slices.Clone(n.Validators), func(v *Validator) bool { return !keep(v) })
}

// orActive returns the given validators, or the active ones if none is given.
func (n *Network) orActive(given []*Validator) []*Validator {
	if len(given) == 0 {
		return n.Active()
	}
	return given
}

// Subtest is T.Run for a subtest that uses the network, which reports to the subtest meanwhile. The subtest must not be
// parallel. If it loses a precondition, the test that made the network ends and is run again.
func (n *Network) Subtest(name string, test func(*testing.T)) {
	parent := n.T
	parent.Run(name, func(t *testing.T) {
		n.T, n.CLI.T = t, t
		t.Cleanup(func() { n.T, n.CLI.T = parent, parent })
		watchPrecondition(t, n.requireOffice)
		test(t)
	})
	if n.office != nil && n.office.lost {
		parent.SkipNow()
	}
}

func (n *Network) must(err error) {
	n.T.Helper()
	if err != nil {
		n.T.Fatal(err)
	}
}

// Divergence matches the log lines of a validator that found another history at a peer or in its own log.
var Divergence = regexp.MustCompile(`.*(replicas differ|state roots differ|the history is contradicted|execution disagrees with the log).*`)

// checkAlive fails the test if a validator has ended by itself, and the test did not wait for that.
func (n *Network) checkAlive(p *Process) {
	if !p.Running() && !p.exitExpected.Load() {
		n.T.Errorf("%s ended, and the test did not wait for that: %s", p.Name, p.command.ProcessState)
	}
}

// end kills the validators, and checks every log for the failures that are never retried.
func (n *Network) end() {
	n.checkOffice()
	var all []*Process
	for _, v := range n.added {
		all = append(all, v.processes...)
	}
	for _, p := range all {
		n.checkAlive(p)
	}
	kill(all)
	for _, v := range n.added {
		if len(v.processes) == 0 {
			continue
		}
		first := v.processes[0] // its log goes on with those of the later ones
		if line := Divergence.FindString(first.Log()); line != "" && !n.options.Diverges {
			n.T.Errorf("%s reports a divergence: %s", v.Name, line)
		}
		first.checkLog(n.T)
	}
}
