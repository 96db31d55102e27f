package cli

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"text/template"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/cli/terminal"
	"carbonledger/node/datadir"

	"github.com/spf13/cobra"
)

//go:embed unit.service
var unitText string

var unitTemplate = template.Must(template.New("unit").Parse(unitText))

// unit is what the service of one validator needs to know.
type unit struct{ Name, User, Program, Config, Data string }

func newUnitCommand(c *configuration) *cobra.Command {
	u := unit{}
	cmd := &cobra.Command{
		Use:   "unit FILE",
		Short: "Print a systemd unit for a validator (operator)",
		Long: `Print the systemd unit for the validator whose configuration is FILE. It starts with
the machine, and again after a crash or a transient fault. It may write only to
the data directory.

The user of the unit must be able to read the configuration, the genesis document
and the file of the passphrase, and must own the data directory:

  sudo useradd --system --shell /usr/sbin/nologin carbonledger
  sudo chown -R carbonledger: /var/lib/carbonledger /etc/carbonledger/passphrase

Then "sudo systemctl enable --now carbonledger" starts it, and "journalctl -u
carbonledger" shows its log. The package brings its own unit.`,
		Example: `  sudo carbonledger config unit /etc/carbonledger/node.toml | sudo tee /etc/systemd/system/carbonledger.service`,
		Args:    cobra.ExactArgs(1),
		PersistentPreRunE: func(cmd *cobra.Command, args []string) error {
			c.path = args[0]
			return c.load(cmd)
		},
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if u.Config, err = filepath.Abs(args[0]); err != nil {
				return err
			}
			if err := u.fill(c.file); err != nil {
				return err
			}
			return unitTemplate.Execute(cmd.OutOrStdout(), u)
		},
	}
	cmd.Flags().StringVar(&u.User, "user", "carbonledger", "system user that runs the validator")
	cmd.Flags().StringVar(&u.Program, "program", "", "full path of the program on that machine (default: this one)")
	return cmd
}

// fill takes the rest from the configuration. What a service could not do is an error now,
// not at the next start of the machine.
func (u *unit) fill(file *settings) (err error) {
	data, ok := file.find("data")
	if !ok {
		return exit.Usage(fmt.Errorf("%s names no data directory: add data = \"DIR\"", u.Config))
	}
	if u.Data, err = filepath.Abs(data.values[0]); err != nil {
		return err
	}
	v, err := datadir.ReadLine(u.Data)
	if err != nil {
		return err
	}
	u.Name = v.Name
	protected, err := datadir.Protected(u.Data)
	if err != nil {
		return err
	}
	if _, given := file.find(access.PassphraseFlag); protected && !given {
		return exit.Usage(fmt.Errorf("the keys in %s have a passphrase, and a service has no terminal: add %s = \"FILE\" to %s", u.Data, access.PassphraseFlag, u.Config))
	}
	if _, given := file.find(access.SignerFlag); !given && access.IsExternal(datadir.NodeKeyFile(u.Data)) {
		return exit.Usage(fmt.Errorf("the keys in %s are external: add signer = \"PROGRAM\" to %s", u.Data, u.Config))
	}
	if u.Program == "" {
		if u.Program, err = os.Executable(); err != nil {
			return fmt.Errorf("find this program: %w; give --program", err)
		}
	}
	for _, path := range []string{u.Program, u.Config, u.Data} {
		// systemd reads spaces, quotes, $ and % in a way of its own, and standard output escapes invisible characters.
		if !filepath.IsAbs(path) || strings.ContainsAny(path, " \t\n\"'\\$%;") || terminal.Visible(path) != path {
			return exit.Usage(fmt.Errorf("a unit cannot name %q: use a full path in UTF-8 without invisible characters, spaces, quotes, $ and %%", path))
		}
	}
	if strings.ContainsAny(u.User, " \t\n") || u.User == "" || terminal.Visible(u.User) != u.User {
		return exit.Usage(fmt.Errorf("--user %q is not a valid user name", u.User))
	}
	return nil
}
