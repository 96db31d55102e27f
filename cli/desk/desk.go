// Package desk is the command that starts the desk, the web application of package cli/internal/desk.
package desk

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/output"
	"carbonledger/cli/status"
	"carbonledger/node/datadir"

	"github.com/spf13/cobra"
)

type options struct {
	port                  uint16
	pending, policy, data string
	backups               []string
}

// NewCommand returns the command "desk".
func NewCommand(g *access.Flags) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "desk",
		Short: "Do an institution's daily work in a browser",
		Long: `Start a web application on this computer, and print its address. It shows what waits for
you, and has a form for every operation of your role. Each action is tried in a dry run,
shown in words and totals, and then signed here with your key, which no server ever sees.

The desk listens only on loopback. Its address holds a secret: whoever has it can sign with
your key until you stop the desk with Ctrl-C. Each person runs their own desk.

With a validator's data directory (--data) in place of --party and --key, it shows the state
of the network: sites, lag, backups, drills and alarms.`,
		Example: `  carbonledger desk --api wuhan:7071,shanghai:7071 --genesis genesis.toml --party plant --key plant.key
  carbonledger desk --config /etc/carbonledger/wuhan-1.toml --backup /srv/backup`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd, g) },
	}
	f := cmd.Flags()
	f.Uint16Var(&o.port, "port", 0, "`PORT` on 127.0.0.1 (default: any free one)")
	f.StringVar(&o.pending, "pending", "", "directory that keeps signed transactions until their receipts arrive "+
		"(default: carbonledger/pending in the user's configuration directory)")
	f.StringVar(&o.policy, "policy", "",
		"`FILE` with the log's policy, for verifying proofs (default: the validators that a node lists)")
	f.StringVar(&o.data, "data", "", "data directory of a validator, whose node key opens the operator's page")
	f.StringArrayVar(&o.backups, "backup", nil,
		"directory, URL or bucket of a backup to show on the operator's page (repeatable)")
	f.String(access.PassphraseFlag, "", "file with the passphrase of the key file")
	return cmd
}

func (o *options) run(cmd *cobra.Command, g *access.Flags) error {
	config, err := o.config(cmd, g)
	if err != nil {
		return err
	}
	d, err := desk.Start(config)
	if err != nil {
		return err
	}
	if g.JSON {
		r := output.Record{Title: "desk"}
		r.Add("address", d.Address())
		err = r.Print(cmd.OutOrStdout(), true)
	} else {
		_, err = fmt.Fprintf(cmd.OutOrStdout(),
			"Open this address in a browser, and keep it secret. 请在浏览器中打开以下地址，切勿外传。\n\n  %s\n\n"+
				"Ctrl-C stops the desk. 按 Ctrl-C 退出。\n", d.Address())
	}
	if err == nil {
		<-cmd.Context().Done()
	}
	return errors.Join(err, d.Close())
}

func (o *options) config(cmd *cobra.Command, g *access.Flags) (c desk.Config, err error) {
	c = desk.Config{Port: o.port, PendingDir: o.pending, Timeout: g.Timeout}
	asParty := g.Party != "" && g.Key != ""
	if !asParty && o.data == "" {
		return c,
			exit.Usage(errors.New("give --party ID and --key FILE, or a validator's --data DIR: a desk works with one person's key"))
	}
	if !asParty && g.Genesis == "" {
		g.Genesis = datadir.GenesisFile(o.data)
	}
	if c.Founding, err = g.Founding(); err != nil {
		return c, err
	}
	if asParty {
		c.Client, err = g.ClientConfig(cmd, access.Named)
	} else if c.Client, err = g.ClientConfig(cmd, access.Anonymous); err == nil {
		err = status.AsValidator(g, cmd, o.data, &c.Client)
	}
	if err != nil {
		return c, err
	}
	if asParty && len(g.Documents) > 0 {
		if c.Documents, err = documents.Connect(cmd, g); err != nil {
			return c, err
		}
	}
	if o.policy != "" {
		if c.Policy, err = auditor.ReadPolicy(o.policy); err != nil {
			return c, err
		}
	}
	if c.PendingDir == "" && asParty {
		home, err := os.UserConfigDir()
		if err != nil {
			return c, exit.Usage(fmt.Errorf("%w: give --pending DIR", err))
		}
		c.PendingDir = filepath.Join(home, "carbonledger", "pending")
	}
	logs, err := new(auditor.Source).Logs(cmd, g, o.backups)
	for _, l := range logs {
		c.Backups = append(c.Backups, l)
	}
	return c, err
}
