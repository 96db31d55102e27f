package auditor

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/node/api"
	_ "carbonledger/node/api/modules" // served beside the Ledger service
	"carbonledger/node/audit"
	"carbonledger/tx/durable"

	"github.com/pelletier/go-toml/v2"
	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"
)

// The files in the directory of --serve.
const (
	servedToken  = "token"
	servedConfig = "carbonledger.toml"
)

// checkServe finds before the audit what would keep its result from being served.
func (a *auditing) checkServe() error {
	if a.serve == "" {
		return nil
	}
	if a.follow != 0 {
		return exit.Usage(errors.New("--serve answers from one audited state: leave out --follow"))
	}
	if err := os.MkdirAll(a.serve, 0o700); err != nil {
		return fmt.Errorf("--serve: %w", err)
	}
	for _, name := range []string{servedConfig, servedToken} {
		_, err := os.Lstat(filepath.Join(a.serve, name))
		if err == nil {
			return exit.Usage(fmt.Errorf("--serve %s: it has a file %s already: give another directory, "+
				"or empty this one if the audit that served from it was killed", a.serve, name))
		}
	}
	return nil
}

// auditAndServe serves the audited ledger until the command is stopped. sources are the arguments that name the logs.
func (a *auditing) auditAndServe(cmd *cobra.Command, g *access.Flags, sources []string, logs []audit.Log, o audit.Options) (err error) {
	if !signal.Ignored(syscall.SIGHUP) { // clean up if the terminal closes, but keep serving under nohup
		ctx, cancel := signal.NotifyContext(cmd.Context(), syscall.SIGHUP)
		defer cancel()
		cmd.SetContext(ctx)
	}
	if o.Dir == "" {
		o.Dir, err = os.MkdirTemp("", "carbonledger-audit-")
		if err != nil {
			return err
		}
		defer func() {
			if a.last == nil || a.last.Evidence == "" {
				err = errors.Join(err, os.RemoveAll(o.Dir))
			}
		}()
	}
	if err := a.once(cmd, g, logs, o, false); err != nil {
		return err
	}
	ledger, err := audit.Reopen(o, a.last)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, ledger.Close()) }()
	files := newServedFiles(cmd.Context(), g, sources, ledger.View)
	defer files.close()
	view := func() (api.View, error) { return ledger.View() }
	return a.serveCopy(cmd, api.Copy{Token: rand.Text(), View: view, Checkpoint: a.last.Checkpoint}, files)
}

func (a *auditing) serveCopy(cmd *cobra.Command, c api.Copy, files *servedFiles) error {
	server, err := api.NewCopyServer(c)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return errors.Join(err, server.Shutdown(cmd.Context()))
	}
	web, url := server.HTTPServer(http.StripPrefix(servedFilesPath, files)), "http://"+listener.Addr().String()
	all, ctx := errgroup.WithContext(cmd.Context())
	all.Go(server.Serve)
	all.Go(func() error {
		err := web.Serve(server.LimitListener(listener))
		if ctx.Err() != nil {
			return nil
		}
		return err
	})
	all.Go(func() error { return a.announce(ctx, cmd, c.Token, server.Address(), url) })
	<-ctx.Done()
	_ = web.Close()
	_ = server.Shutdown(ctx) // it cuts reads off, which loses nothing
	return all.Wait()
}

// announce keeps the token and the configuration in their files until ctx ends. The configuration appears last and at
// once, so a script can wait for it.
func (a *auditing) announce(ctx context.Context, cmd *cobra.Command, token, address, url string) error {
	settings := map[string]string{"api": address, "documents": url + servedFilesPath, access.CopyTokenFlag: servedToken}
	for _, name := range []string{"genesis", "policy", "refounding"} {
		file := cmd.Flag(name).Value.String()
		if file != "" {
			absolute, err := filepath.Abs(file)
			if err != nil {
				return err
			}
			settings[name] = absolute
		}
	}
	text, err := toml.Marshal(settings)
	if err != nil {
		return err
	}
	tokenFile, config := filepath.Join(a.serve, servedToken), filepath.Join(a.serve, servedConfig)
	if err := durable.Create(tokenFile, []byte(token+"\n"), 0o600); err != nil {
		return err
	}
	defer os.Remove(tokenFile)
	if err := durable.Replace(config, text, 0o600); err != nil {
		return err
	}
	defer os.Remove(config)
	cmd.PrintErrf(`
Serving the audited copy read-only until Ctrl-C. It ends at height %d, ledger time %s.
  carbonledger query holdings --config %[3]s
  carbonledger desk --config %[3]s
JSON is at %s/v1/, with the bearer token in %s.
`, a.last.Height, a.last.Time, config, url, tokenFile)
	<-ctx.Done()
	return nil
}
