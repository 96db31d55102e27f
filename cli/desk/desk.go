// Package desk is the command that starts the desk, the web application of package cli/internal/desk.
package desk

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/desk"
	"carbonledger/cli/output"
	"carbonledger/tx/keyfile"

	"github.com/inconshreveable/mousetrap"
	"github.com/pkg/browser"
	"github.com/spf13/cobra"
	"golang.org/x/term"
)

type options struct {
	port                  uint16
	pending, policy, data string
	backups               []string
	home, publicURL       string
	idle                  time.Duration
	noBrowser             bool
	keys                  keyfile.Options
}

// NewCommand returns the command "desk".
func NewCommand(g *access.Flags) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "desk",
		Short: "Do your daily work in a browser, or apply for an account (anyone)",
		Long: `Open the desk in your browser. It shows what waits for you, and has a form for every
operation of your role. Each action is tried in a dry run, shown in full, and then signed on
this computer with your key, which no server ever sees.

Without --party and --key, the desk keeps its keys and settings in --home. The first start
leads from the public site's network file to a key and an account. On Windows, a double
click on the program does the same.

在浏览器中打开工作台。首次启动时，按页面提示载入网络文件、创建密钥并申请开户。

The desk listens only on loopback. You unlock it in the browser, and it locks when idle.
If its key is open at the start (--passphrase-file, --signer, or no passphrase), the printed
address lets one browser sign with it.

With a validator's data directory (--data) in place of --party and --key, it shows the state
of the network: sites, lag, backups, drills and alarms. With the configuration that
"audit --serve" writes, it shows that audited copy read-only, and needs no key.`,
		Example: `  carbonledger desk
  carbonledger desk --api wuhan:7071,shanghai:7071 --genesis genesis.toml --party plant --key plant.key
  sudo carbonledger desk --config /etc/carbonledger/node.toml --no-browser --backup /srv/backup`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd, g) },
	}
	f := cmd.Flags()
	f.Uint16Var(&o.port, "port", 0, "`PORT` on 127.0.0.1 (default: any free one)")
	f.StringVar(&o.pending, "pending", "", "directory for drafts, and for signed transactions until their receipts arrive "+
		"(default: carbonledger/pending in the user's configuration directory)")
	f.StringVar(&o.policy, "policy", "",
		"`FILE` with the log's policy, for verifying proofs (default: the validators that a node lists)")
	f.StringVar(&o.data, "data", "", "data directory of a validator, whose node key opens the operator's page")
	f.StringArrayVar(&o.backups, "backup", nil,
		"directory, URL or bucket of a backup to show on the operator's page (repeatable)")
	f.StringVar(&o.home, "home", "",
		"`DIR` with the desk's keys and settings (default: carbonledger/desk in the user's configuration directory)")
	f.StringVar(&o.publicURL, "public-url", "", "`URL` of the public site, for the QR code on certificates (default: from the network file)")
	f.DurationVar(&o.idle, "idle", 15*time.Minute, "lock the desk after this time without use; 0 for never")
	f.BoolVar(&o.noBrowser, "no-browser", false, "only print the address")
	access.AddPassphraseFlags(cmd, &o.keys)
	return cmd
}

func (o *options) run(cmd *cobra.Command, g *access.Flags) error {
	config, err := o.config(cmd, g)
	if err != nil {
		return err
	}
	// A program that starts a desk with flags reads the address itself.
	browse := !o.noBrowser && !g.JSON && (config.Home != "" || mousetrap.StartedByExplorer() || term.IsTerminal(int(os.Stdout.Fd())))
	var only *instance
	if config.Home != "" {
		var running string
		if only, running, err = claim(config.Home, g.Timeout); err != nil {
			return err
		} else if only == nil {
			fmt.Fprintln(cmd.ErrOrStderr(), "工作台已在运行。 The desk is already running.")
			if err = printAddress(cmd, g, running); browse {
				openBrowser(cmd, running)
			}
			return err
		}
		defer only.lock.Close()
	}
	ctx, stop := context.WithCancel(cmd.Context())
	defer stop()
	config.Exit = stop
	config.Announce = func(address string) { _ = printAddress(cmd, g, address) } // the person can ask again
	server, err := desk.Start(config)
	if err != nil {
		return err
	}
	address := server.Address()
	if err = printAddress(cmd, g, address); err == nil && only != nil {
		err = only.publish(address)
	}
	if err == nil {
		if browse {
			go openBrowser(cmd, address) // it may return only when the browser ends
		}
		<-ctx.Done()
	}
	if only != nil {
		err = errors.Join(err, only.withdraw())
	}
	return errors.Join(err, server.Close())
}

func printAddress(cmd *cobra.Command, g *access.Flags, address string) error {
	if g.JSON {
		r := output.Record{Title: "desk"}
		r.Add("address", address)
		return r.Print(cmd.OutOrStdout(), true)
	}
	_, err := fmt.Fprintf(cmd.OutOrStdout(),
		"If no browser opens, open this address, and keep it secret. 如浏览器未自动打开，请打开以下地址，切勿外传。\n\n  %s\n\n"+
			"The desk stops if you close its first window, or press Ctrl-C there. 关闭最初的窗口或在其中按 Ctrl-C，工作台即退出。\n", address)
	return err
}

func openBrowser(cmd *cobra.Command, address string) {
	if err := browser.OpenURL(address); err != nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: warning: cannot start a browser: %v\n", err)
	}
}
