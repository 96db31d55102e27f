package desk

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"carbonledger/cli/access"
	"carbonledger/cli/auditor"
	"carbonledger/cli/exit"
	"carbonledger/cli/internal/desk"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/netfile"
	"carbonledger/cli/status"
	"carbonledger/node/datadir"
	"carbonledger/tx"
	"carbonledger/tx/keyfile"

	"github.com/spf13/cobra"
)

func (o *options) config(cmd *cobra.Command, g *access.Flags) (c desk.Config, err error) {
	c = desk.Config{Port: o.port, Timeout: g.Timeout, Idle: o.idle, KeyOptions: o.keys}
	if err := netfile.CheckSite(o.publicURL); err != nil {
		return c, exit.Usage(fmt.Errorf("--public-url: %w", err))
	}
	switch {
	case o.idle < 0:
		err = exit.Usage(errors.New("--idle is negative: give a duration such as 15m, or 0 for never"))
	case g.OnCopy():
		err = asCopyReader(cmd, g, &c)
	case g.Party != "" && g.Key != "":
		err = errors.Join(o.asParty(cmd, g, &c), o.setPending(&c))
	case o.data != "":
		err = o.asValidator(cmd, g, &c)
	case g.Party != "" || g.Key != "":
		err = exit.Usage(errors.New("give --party ID and --key FILE together, or neither: a desk works with one person's key"))
	case g.Genesis == "" && (cmd.Flag("api").Changed || len(g.Documents) > 0):
		err = exit.Usage(errors.New("--api and --documents need --genesis: give that too, or omit them and load a network file in the browser"))
	case g.Genesis == "" && o.publicURL != "":
		err = exit.Usage(errors.New("--public-url needs --genesis: give that too, or load a network file that names the site"))
	default:
		err = errors.Join(o.withProfiles(cmd, g, &c), o.setPending(&c))
	}
	if err == nil && o.policy != "" {
		c.Policy, err = auditor.PolicyOf(g, o.policy)
	}
	if err != nil {
		return c, err
	}
	if c.Network != nil {
		c.Network.Site = o.publicURL
	}
	logs, err := new(auditor.Source).Logs(cmd, g, o.backups)
	for _, l := range logs {
		c.Backups = append(c.Backups, l)
	}
	return c, err
}

func (o *options) withProfiles(cmd *cobra.Command, g *access.Flags, c *desk.Config) (err error) {
	if c.Home, err = directory(o.home, "desk", "--home"); err == nil && g.Genesis != "" {
		c.Network, err = netfile.FromFlags(cmd, g)
	}
	return err
}

func (o *options) asParty(cmd *cobra.Command, g *access.Flags, c *desk.Config) (err error) {
	if c.Founding, err = g.Founding(); err != nil {
		return err
	}
	identity := access.Named
	if protected, _ := keyfile.Protected(g.Key); protected { // opening any other key reports what is wrong with it
		c.KeyFile = g.Key
		if _, given := os.LookupEnv("CARBONLEDGER_PASSPHRASE"); !given && cmd.Flag(access.PassphraseFlag).Value.String() == "" {
			identity = access.Anonymous // the browser asks for it
		}
	}
	if c.Client, err = g.ClientConfig(cmd, identity); err != nil {
		return err
	}
	c.Client.Party = g.Party
	if c.Network, err = netfile.FromFlags(cmd, g); err == nil && len(g.Documents) > 0 {
		c.Documents, err = documents.Connect(cmd, g)
	}
	return err
}

func asCopyReader(cmd *cobra.Command, g *access.Flags, c *desk.Config) (err error) {
	if c.Founding, err = g.Founding(); err != nil {
		return err
	}
	if c.Client, err = g.ClientConfig(cmd, access.Named); err != nil {
		return err
	}
	key, err := tx.GenerateKey(tx.Ed25519, rand.Reader) // it only opens the desk: no ledger knows it
	c.Client.Key = &key
	if err == nil && len(g.Documents) > 0 {
		c.Documents, err = documents.Connect(cmd, g)
	}
	return err
}

func (o *options) asValidator(cmd *cobra.Command, g *access.Flags, c *desk.Config) (err error) {
	g.Genesis = cmp.Or(g.Genesis, datadir.GenesisFile(o.data))
	if c.Founding, err = g.Founding(); err != nil {
		return err
	}
	if c.Client, err = g.ClientConfig(cmd, access.Anonymous); err != nil {
		return err
	}
	return status.AsValidator(g, cmd, o.data, &c.Client)
}

func (o *options) setPending(c *desk.Config) (err error) {
	if o.pending == "" && o.home != "" {
		o.pending = filepath.Join(o.home, "pending")
	}
	c.PendingDir, err = directory(o.pending, "pending", "--pending")
	return err
}

// directory returns a flag's value, or else a directory of this name among the user's settings.
func directory(given, name, flag string) (string, error) {
	if given != "" {
		return given, nil
	}
	settings, err := os.UserConfigDir()
	if err != nil {
		return "", exit.Usage(fmt.Errorf("%w: give %s DIR", err, flag))
	}
	return filepath.Join(settings, "carbonledger", name), nil
}
