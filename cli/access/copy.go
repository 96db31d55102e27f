package access

import (
	"errors"
	"fmt"
	"io/fs"

	"carbonledger/cli/exit"
	"carbonledger/cli/terminal"
	"carbonledger/node/api"
	"carbonledger/node/remote"

	"github.com/spf13/cobra"
)

// CopyTokenFlag names the token of an audited copy.
const CopyTokenFlag = "copy-token"

// OnCopy reports whether the command reads an audited copy, which needs no party or key.
func (g *Flags) OnCopy() bool { return g.copyToken != "" }

// NotOnCopy refuses an audited copy. lacks says what that has not, such as "read log".
func (g *Flags) NotOnCopy(lacks string) error {
	if !g.OnCopy() {
		return nil
	}
	return exit.Usage(fmt.Errorf("an audited copy is read-only and has no %s: use the configuration of the live network", lacks))
}

// useCopy makes a client read the copy, and say once where that ends.
func (g *Flags) useCopy(cmd *cobra.Command, c *api.ClientConfig) (err error) {
	c.OnCopy = func(end string) {
		_, said := g.warned.LoadOrStore(CopyTokenFlag, true)
		if !said {
			cmd.PrintErrf("carbonledger: note: this is an audited copy, which ends at %s\n", terminal.Visible(end))
		}
	}
	c.CopyToken, err = remote.ReadToken(g.copyToken)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf(`there is no token %s: it exists only while "audit --serve" runs`, g.copyToken)
	}
	return err
}
