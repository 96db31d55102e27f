package operator

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/ceremony"
	"carbonledger/cli/local"
	"carbonledger/cli/localnet"
	"carbonledger/cli/terminal"
	"carbonledger/genesis"
	"carbonledger/internal/userdir"
	"carbonledger/node/datadir"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// allOptions are the flags of init --all.
type allOptions struct {
	foundingFlags
	validators int
	dir        string
	sites      []string
	basePort   int
}

// maxLocalValidators bounds a mistyped number.
const maxLocalValidators = 99

func (o *allOptions) addFlags(cmd *cobra.Command) {
	o.foundingFlags.addFlags(cmd)
	f := cmd.Flags()
	f.IntVar(&o.validators, "all", 0, "create a practice network with this many validators on this machine")
	f.StringVar(&o.dir, "dir", "", "directory to create, with genesis.toml, policy.txt, NAME.toml and nodes/NAME for each validator, documents.toml for the document service, visitor.toml for clients, keys/PARTY.key and keys/PARTY-2.key, and an auditor's token")
	f.StringSliceVar(&o.sites, "sites", nil, "site of each validator (default for five: Wuhan and Shanghai with two, Beijing with one)")
	f.IntVar(&o.basePort, "base-port", 0, "p2p port of the first validator on 127.0.0.1, the next ones follow (default: free ports)")
}

// initAll creates a practice network, unless an earlier run with the same arguments has done so.
func initAll(cmd *cobra.Command, g *access.Flags, o *allOptions) (err error) {
	if err := o.check(); err != nil {
		return exit.Usage(err)
	}
	given := o.dir
	// Its configurations hold from every directory.
	if o.dir, err = filepath.Abs(o.dir); err != nil {
		return fmt.Errorf("find the network's directory: %w", err)
	}
	arguments := ceremony.File{
		Path: filepath.Join(o.dir, "init-arguments"),
		Content: fmt.Appendf(nil, "%q %q %t %q %q %q %q %q %d\n", o.chainID, o.clock, o.freeTransfers, o.start,
			o.instruments, o.closedDays, o.parameters, o.sites, o.basePort),
	}
	if entries, _ := userdir.Read(o.dir); len(entries) == 0 {
		if err := o.create(); err != nil {
			return err
		}
		if err := ceremony.WriteOnce(arguments); err != nil {
			return err
		}
	} else if !ceremony.Exists(arguments.Path) || ceremony.CheckUnchanged(arguments) != nil {
		return exit.Usage(fmt.Errorf("%s is not empty: a network is never overwritten; choose another --dir", given))
	}
	return o.print(cmd, g)
}

// print checks that the network's validators exist, and says how to start them.
func (o *allOptions) print(cmd *cobra.Command, g *access.Flags) error {
	path := datadir.GenesisFile(o.dir)
	d, err := genesis.Read(path)
	if err != nil {
		return err
	}
	for _, v := range d.Validators {
		dir := filepath.Join(o.dir, "nodes", v.Name)
		own, err := datadir.ReadLine(dir)
		if err == nil {
			err = datadir.CheckKeys(dir, own)
		}
		if err != nil {
			return fmt.Errorf("the network in %s has lost %s (%w): choose another --dir", o.dir, v.Name, err)
		}
	}
	if err := printFounding(cmd, g.JSON, path, d); err != nil || g.JSON {
		return err
	}
	out := cmd.OutOrStdout()
	fmt.Fprintf(out, "\nThe keys in %s and of the validators have no passphrase: for tests and demonstrations only.\nStart the validators, each in a terminal of its own:\n\n", localnet.PartyKeyPath(o.dir, "PARTY"))
	config := func(name string) string { return terminal.ShellLine([]string{filepath.Join(o.dir, name+".toml")}) }
	for _, node := range d.Validators {
		fmt.Fprintf(out, "  carbonledger node --config %s\n", config(node.Name))
	}
	fmt.Fprintf(out, "\nTo store the files that records name, also start the document service:\n\n  carbonledger documents serve --config %s\n",
		config(localnet.Documents))
	fmt.Fprintf(out, "\nThen ask the validators, as the operator of one:\n\n  carbonledger status --config %s\n", config(d.Validators[0].Name))
	return nil
}

// create plays every operator and every institution.
func (o *allOptions) create() error {
	f, err := o.founding()
	if err != nil {
		return err
	}
	ports, err := o.ports()
	if err != nil {
		return err
	}
	parties, err := institutions(f.ScriptClock)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(o.dir, 0o700); err != nil {
		return fmt.Errorf("make the network's directory: %w", err)
	}
	n, err := localnet.Found(localnet.Options{
		Dir: o.dir, Sites: o.sites, ChainID: f.ChainID, ScriptClock: f.ScriptClock, FreeTransfers: f.FreeTransfers,
		Parties: parties, Instruments: f.Instruments, ClosedDays: f.ClosedDays, Start: f.Start, Parameters: f.Parameters, P2PPorts: ports,
		Documents: true,
	})
	if err != nil {
		return err
	}
	l, err := localnet.New(n)
	if err != nil {
		return err
	}
	return l.WriteConfigs()
}

// check fills in what --all leaves open.
func (o *allOptions) check() error {
	switch {
	case o.dir == "":
		return errors.New("--all needs --dir, the directory to make")
	case o.validators < 1 || o.validators > maxLocalValidators:
		return fmt.Errorf("--all %d: use 1 to %d validators", o.validators, maxLocalValidators)
	case o.basePort < 0 || o.basePort > 0 && o.basePort+o.validators-1 > 65535:
		return fmt.Errorf("--base-port %d: use 1 to %d for %d validators", o.basePort, 65536-o.validators, o.validators)
	}
	if len(o.sites) == 0 {
		o.sites = localnet.Sites(o.validators)
	}
	if len(o.sites) != o.validators {
		return fmt.Errorf("--sites names %d sites for %d validators: name one for each", len(o.sites), o.validators)
	}
	for _, name := range append(localnet.ValidatorNames(o.sites), o.sites...) {
		if err := genesis.CheckName(name); err != nil {
			return fmt.Errorf("--sites %w", err)
		}
	}
	if o.chainID == "" {
		o.chainID = "test"
		if o.clock == genesis.ScriptClock {
			o.chainID = genesis.ScriptPrefix + "test"
		}
	}
	if len(o.instruments) == 0 {
		o.instruments = []string{"CEA22:2022", "CEA23:2023"}
	}
	return nil
}

func (o *allOptions) ports() ([]int, error) {
	if o.basePort == 0 {
		return local.FreePorts(o.validators)
	}
	ports := make([]int, o.validators)
	for i := range ports {
		ports[i] = o.basePort + i
	}
	return ports, nil
}

// institutions are the parties of a network for tests, with new keys: one of
// each role, and two entities in one region.
func institutions(scriptClock bool) ([]localnet.Party, error) {
	parties := []localnet.Party{
		{ID: "ministry", Role: tx.Ministry, Name: "Ministry"},
		{ID: "region", Role: tx.RegionDepartment, Name: "Region"},
		{ID: "registry", Role: tx.Registry, Name: "Registry"},
		{ID: "exchange", Role: tx.Exchange, Name: "Exchange"},
		{ID: "bank", Role: tx.SettlementBank, Name: "Settlement bank"},
		{ID: "auditor", Role: tx.Auditor, Name: "Auditor"},
		{ID: "verifier", Role: tx.VerificationBody, Name: "Verification body"},
		{ID: "ccer-registry", Role: tx.CCERRegistry, Name: "CCER registry"},
		{ID: "ccer-exchange", Role: tx.CCERExchange, Name: "CCER exchange"},
		{ID: "court", Role: tx.Court, Name: "Court"},
		{ID: "entity-1", Role: tx.KeyEmittingEntity, Name: "Entity 1", Region: "region", USCC: tx.PracticeUSCC(1)},
		{ID: "entity-2", Role: tx.KeyEmittingEntity, Name: "Entity 2", Region: "region", USCC: tx.PracticeUSCC(2)},
	}
	if scriptClock {
		parties = append(parties, localnet.Party{ID: "timekeeper", Role: tx.Timekeeper, Name: "Timekeeper"})
	}
	return parties, localnet.NewKeys(parties)
}
