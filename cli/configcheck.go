package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/bucketkeys"
	"carbonledger/cli/internal/expiry"
	"carbonledger/cli/operator"
	"carbonledger/cli/output"
	"carbonledger/genesis"
	"carbonledger/internal/backuplayout"
	"carbonledger/internal/textfile"
	"carbonledger/node"
	"carbonledger/node/datadir"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func newConfigCommand(c *configuration) *cobra.Command {
	cmd := &cobra.Command{Use: "config", Short: "Check configuration and genesis files, or print a systemd unit"}
	check := &cobra.Command{
		Use:   "check [FILE]",
		Short: "Check a configuration file and the genesis document that it names (anyone)",
		Long: `Check a configuration file: FILE, the one named by --config, or ./carbonledger.toml.
Prints every effective setting with its source (flag, environment or file), and a
summary of the genesis document. If the file has settings for "node", also checks
its addresses, profile, lease, certificate and introduction, that the files of the data
directory belong together, and that a voter has the log's key. It decrypts no key, and opens
no port, so it passes an address that is in use or that belongs to another machine.
A bucket's keys may be in the file "environment" beside FILE, from which the systemd unit reads them.
Settings for "documents serve" are checked too, without contacting a store. A tls-cert that is not
valid now fails the check; from 60 days before its end, it gets a warning.`,
		Example: "  sudo carbonledger config check /etc/carbonledger/node.toml\n  carbonledger config check --genesis genesis.toml",
		Args:    cobra.MaximumNArgs(1),
		PersistentPreRunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				c.path = args[0]
			}
			return c.load(cmd)
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return c.checkConfig(cmd) },
	}
	cmd.AddCommand(check, newUnitCommand(c))
	return cmd
}

func (c *configuration) checkConfig(cmd *cobra.Command) error {
	if err := c.checkValues(); err != nil {
		return exit.Usage(err)
	}
	r := output.Record{Title: "configuration"}
	r.Add("file", c.file.path)
	all := []output.Record{}
	note := func(name, value string, from source) {
		one := output.Record{}
		one.Add("setting", name)
		one.Add("value", value)
		one.Add("from", string(from))
		all = append(all, one)
	}
	cmd.Root().PersistentFlags().VisitAll(func(f *pflag.Flag) {
		if f.Name == "config" {
			return
		}
		from, ok := c.sources[f.Name]
		if !ok {
			from = fromDefault
		}
		value := f.Value.String()
		if list, ok := f.Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		note(f.Name, value, from)
	})
	for _, s := range c.file.all {
		if cmd.Root().PersistentFlags().Lookup(s.name) != nil {
			continue
		}
		if value, ok := os.LookupEnv(variable(s.name)); ok {
			note(s.name, value, fromEnvironment)
		} else {
			note(s.name, strings.Join(s.values, ","), fromFile)
		}
	}
	operator.NewNodeCommand().Flags().VisitAll(func(f *pflag.Flag) {
		_, inFile := c.file.find(f.Name)
		if value, ok := os.LookupEnv(variable(f.Name)); ok && !inFile && cmd.Root().PersistentFlags().Lookup(f.Name) == nil {
			note(f.Name, value, fromEnvironment)
		}
	})
	r.Add("settings", all)
	if err := c.CheckAPI(); err != nil {
		return err
	}
	checked, err := c.checkDocuments()
	if err != nil {
		return err
	}
	document, err := c.checkNode(cmd.Root(), checked)
	if err != nil {
		return err
	}
	if err := expiry.CheckCertificate(c.value("tls-cert"), c.value("tls-key"), cmd.ErrOrStderr()); err != nil {
		return err
	}
	if c.Signer != "" {
		fmt.Fprintln(cmd.ErrOrStderr(), `carbonledger: note: the signer was not started: test it with "carbonledger keys list", as the user who will run it`)
	}
	if checked.HasFlags() {
		fmt.Fprintln(cmd.ErrOrStderr(),
			"carbonledger: note: the document service's ports and stores, and the files that it names, were not tried")
	}
	if c.value("follow")+c.value("to")+c.value("private-to") != "" {
		fmt.Fprintln(cmd.ErrOrStderr(),
			`carbonledger: note: the backup's settings were not checked beyond their types: start it, and run "drill restore"`)
	}
	if document != "" {
		d, err := genesis.Read(document)
		if err != nil {
			return err
		}
		if raw, err := os.ReadFile(document); err == nil && textfile.Changes(raw) != "" {
			fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: warning: %s has %s; if it was converted, its hash is no longer the network's\n",
				document, textfile.Changes(raw))
		}
		warnOfStart(cmd.ErrOrStderr(), d, time.Now())
		r.Add("genesis", operator.FoundingRecord(document, d))
	}
	return r.Print(cmd.OutOrStdout(), c.JSON)
}

// startMargin is how far a network's start may be from now before "config
// check" doubts it.
const startMargin = 24 * time.Hour

// warnOfStart: with a wall clock, blocks move ledger time by ten minutes at
// most, so that a wrong start costs long.
func warnOfStart(to io.Writer, d *genesis.Document, now time.Time) {
	f := d.Founding()
	away := now.Sub(time.UnixMilli(int64(f.Start)))
	if f.ScriptClock || away.Abs() <= startMargin {
		return
	}
	fmt.Fprintf(to, "carbonledger: warning: the network's start, %s, is more than a day from now; for a network not yet founded write the document again with the right start\n", f.Start)
}

// checkNode checks the settings of "node" in the file and the environment, if
// there are any, and names the genesis document that is in use, if there is
// one. What stands on a node's own command line is not known here. Flags
// that were checked for another service do not make the configuration a node's.
func (c *configuration) checkNode(root *cobra.Command, checked *pflag.FlagSet) (document string, err error) {
	var n node.Config
	flags := pflag.NewFlagSet("node", pflag.ContinueOnError)
	operator.AddNodeFlags(flags, &n)
	is := false
	flags.VisitAll(func(f *pflag.Flag) {
		if root.PersistentFlags().Lookup(f.Name) != nil {
			return
		}
		own := checked.Lookup(f.Name) == nil
		if value, ok := os.LookupEnv(variable(f.Name)); ok {
			is = is || own
			_ = flags.Set(f.Name, value) // checkNodeVariables reports a wrong value
		} else if s, ok := c.file.find(f.Name); ok {
			is, err = is || own, errors.Join(err, s.apply(flags))
		}
	})
	if !is {
		return c.Genesis, nil
	}
	if err = errors.Join(err, checkNodeVariables(), n.Check()); err != nil {
		return "", exit.Usage(fmt.Errorf("configuration: %w", err))
	}
	if err := n.CheckP2PListen(); err != nil {
		return "", err
	}
	n.Signer = c.Signer
	if n.Data == "" {
		if c.value("api-listen")+c.value("p2p-listen")+c.value("profile") != "" { // other services share tls-cert and more
			fmt.Fprintln(root.ErrOrStderr(), "carbonledger: note: no data directory is set, so no validator's files were checked")
		}
		return c.Genesis, nil
	}
	n.DrillBug, _ = strconv.ParseBool(c.value("drill-bug")) // a wrong value was refused above
	if n.Introduce = root.Flag("introduce").Value.String(); n.Introduce != "" {
		fmt.Fprintln(root.ErrOrStderr(), "carbonledger: note: the introduction is checked against the data directory's "+
			"validators.json, or genesis without one. The node uses its ledger, so if validators.json was lost "+
			"or comes from another validator, only a start can tell")
	}
	// Only root can read the unit's environment, and most configurations do not need it.
	unreadable := bucketkeys.Load(c.file.path)
	if err := n.CheckFiles(); err != nil {
		return "", errors.Join(err, unreadable)
	}
	if strings.HasPrefix(n.Backup, "s3://") || strings.HasPrefix(n.Archive, "s3://") {
		fmt.Fprintln(root.ErrOrStderr(),
			"carbonledger: note: no bucket was contacted, and a service does not get keys that only this shell has")
	}
	if n.Backup != "" && !strings.Contains(n.Backup, "://") {
		if _, err := os.Stat(filepath.Join(n.Backup, backuplayout.Marker)); errors.Is(err, os.ErrNotExist) {
			fmt.Fprintf(root.ErrOrStderr(), "carbonledger: warning: backup names no registry backup yet: %v\n", err)
		}
	}
	if protected, _ := datadir.Protected(n.Data); protected { // CheckIdentity reports an unreadable key
		fmt.Fprintln(root.ErrOrStderr(), "carbonledger: note: the passphrase of the keys was not tried")
		warnOfPassphraseFile(root.ErrOrStderr(), c.value(access.PassphraseFlag))
	}
	document = cmp.Or(c.Genesis, filepath.Join(n.Data, "genesis.toml"))
	d, err := genesis.Read(document)
	if err != nil {
		return "", err
	}
	f := d.Founding()
	return document, n.CheckIdentity(&f)
}

// warnOfPassphraseFile only warns, because the systemd unit overrides the setting with a credential.
func warnOfPassphraseFile(to io.Writer, path string) {
	if path == "" {
		return
	}
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() && !info.IsDir() {
		return // reading would empty a pipe, or wait for a terminal
	}
	var cmd cobra.Command
	cmd.Flags().String(access.PassphraseFlag, path, "")
	if _, err := access.ReadPassphrase(&cmd, "the keys", false); err != nil {
		fmt.Fprintf(to, "carbonledger: warning: passphrase-file: %v; the node starts only if its unit gives it another file\n", err)
	}
}

// checkNodeVariables refuses the environment variables whose values "node" would refuse.
func checkNodeVariables() (err error) {
	flags := operator.NewNodeCommand().Flags()
	flags.VisitAll(func(f *pflag.Flag) {
		value, ok := os.LookupEnv(variable(f.Name))
		if !ok {
			return
		}
		if refused := flags.Set(f.Name, value); refused != nil {
			err = errors.Join(err, fmt.Errorf("environment variable %s: %w", variable(f.Name), refused))
		}
	})
	return err
}

// checkValues tries every setting on each command that has the flag: one of
// them must take it.
func (c *configuration) checkValues() error {
	var problems []error
	for _, s := range c.file.all {
		var refused []error
		taken := false
		var try func(cmd *cobra.Command)
		try = func(cmd *cobra.Command) {
			for _, flags := range []*pflag.FlagSet{cmd.Flags(), cmd.PersistentFlags()} {
				if flags.Lookup(s.name) == nil {
					continue
				}
				if err := s.apply(flags); err != nil {
					refused = append(refused, err)
				} else {
					taken = true
				}
			}
			for _, sub := range cmd.Commands() {
				try(sub)
			}
		}
		// A tree of commands of its own, so that nothing here takes effect.
		try(Commands())
		if !taken && len(refused) > 0 {
			problems = append(problems, fmt.Errorf("configuration: %s:%d: %w", c.file.path, s.line, refused[0]))
		}
	}
	return eachOnALine(problems)
}
