package access

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"carbonledger/cli/exit"
	"carbonledger/cli/internal/parse"
	"carbonledger/cli/terminal"
	"carbonledger/genesis"
	"carbonledger/internal/textfile"
	"carbonledger/internal/voterchain"
	"carbonledger/internal/warning"
	"carbonledger/node/api"
	"carbonledger/node/secure"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// Founding reads the genesis document that the flags name.
func (g *Flags) Founding() (tx.Founding, error) {
	if g.Genesis == "" {
		return tx.Founding{}, exit.Usage(errors.New("give --genesis FILE: signatures name the network by its genesis document"))
	}
	d, err := genesis.Read(g.Genesis)
	if err != nil {
		return tx.Founding{}, err
	}
	return d.Founding(), nil
}

// RequireLog returns an error if --genesis is the document of a network without a log.
func (g *Flags) RequireLog() error {
	if f, err := g.Founding(); err == nil && f.LogOrigin == "" {
		return warning.ErrNoLog
	}
	return nil
}

// Refounded reads the refounding that the flags name, nil for none.
func (g *Flags) Refounded() (*genesis.Refounding, error) {
	if g.refounding == "" {
		return nil, nil
	}
	f, err := g.Founding()
	if err != nil {
		return nil, err
	}
	return genesis.ReadRefounding(g.refounding, f.Hash)
}

// FirstKnown are the validators from which all others are known: those of the newest refounding
// that the flags name, else those of the genesis document.
func (g *Flags) FirstKnown(f *tx.Founding) ([]tx.Validator, error) {
	r, err := g.Refounded()
	if err != nil || r == nil {
		return f.Validators, err
	}
	return r.Validators, nil
}

// Identity is how a client reads.
type Identity int

const (
	Anonymous Identity = iota
	// Named signs requests with --key for --party: for what not everybody may
	// read.
	Named
	// Known does so where these are given: for what everybody sees a part of.
	Known
)

// Client asks the nodes of --api. The caller closes it.
func (g *Flags) Client(cmd *cobra.Command, a Identity) (*api.Client, error) {
	c, err := g.ClientConfig(cmd, a)
	if err != nil {
		return nil, err
	}
	return api.NewClient(c)
}

// ClientConfig is that of Client, for who asks each node alone.
func (g *Flags) ClientConfig(cmd *cobra.Command, a Identity) (api.ClientConfig, error) {
	c := api.ClientConfig{
		Addresses: g.API, AllowStale: g.allowStale, Linearizable: true,
		OnProblem: g.warnOf(cmd), OnAlarm: g.alarmOf(cmd), OnRefounded: g.noteOf(cmd), Tokens: &g.tokens,
	}
	err := g.CheckAPI()
	if err != nil {
		return c, err
	}
	if c.Trust, err = g.APITrust(cmd, g.API); err != nil {
		return c, err
	}
	if r, err := g.Refounded(); err != nil {
		return c, err
	} else if r != nil {
		c.Refounding, c.RefoundingApplied = r.Raw, r.Applied
	}
	if g.OnCopy() {
		err = g.useCopy(cmd, &c)
		return c, err
	}
	if a == Named || a == Known && g.Party != "" && g.Key != "" && g.Genesis != "" {
		if g.Party == "" || g.Key == "" {
			return c, exit.Usage(errors.New("this data is confidential: give --party, --key and --genesis"))
		}
		f, err := g.Founding()
		if err != nil {
			return c, err
		}
		key, err := g.OpenKey(cmd, g.Key)
		if err != nil {
			return c, err
		}
		c.Party, c.Key, c.Domain = g.Party, &key, f.Hash
	}
	return c, nil
}

// CheckAPI refuses an --api in which no entry can be an address. One valid address is enough, because the
// client fails over to it.
func (g *Flags) CheckAPI() error {
	if len(g.API) == 0 || slices.ContainsFunc(g.API, parse.IsAddress) {
		return nil
	}
	return exit.Usage(fmt.Errorf("--api takes the gRPC HOST:PORT of a node, such as 127.0.0.1:7071, not %q; "+
		"separate several with an ASCII comma", g.API[0]))
}

// Trust is whom to believe. The validators are read only where TLS is spoken.
func (g *Flags) Trust(withTLS bool) (t secure.Trust, err error) {
	t = secure.Trust{Always: g.tls || g.ca != ""}
	if g.ca != "" {
		if t.Authorities, err = secure.ReadAuthorities(g.ca); err != nil {
			return t, err
		}
	}
	if !withTLS {
		return t, nil
	}
	if g.Genesis == "" {
		if g.introduce != "" {
			return t, exit.Usage(errors.New("--introduce updates the validators of the genesis document: give --genesis too"))
		}
		return t, nil
	}
	f, err := g.Founding()
	if err != nil {
		return t, err
	}
	if t.Validators, err = g.FirstKnown(&f); err != nil {
		return t, err
	}
	r, err := g.Refounded()
	if err != nil {
		return t, err
	}
	t.LogOrigin = r.At(f).LogOrigin
	if g.introduce != "" {
		t.Validators, err = introduced(g.introduce, f.Hash, &t)
	}
	return t, err
}

// introduced returns the validators of an introduction, or of a validator's validators.json.
func introduced(path string, d tx.Domain, t *secure.Trust) ([]tx.Validator, error) {
	var b []byte
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() { // a pipe can be read only once
		b, _ = textfile.ReadFile(path, voterchain.MaxRosterBytes) // ReadIntroduction reports an error
	}
	if bytes.HasPrefix(bytes.TrimSpace(b), []byte("{")) {
		r, err := voterchain.ParseRoster(b)
		if err == nil {
			err = r.Succeeds(t.LogOrigin, t.Validators)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w: get validators.json from an operator again", path, err)
		}
		return r.Validators, nil
	}
	i, err := genesis.ReadIntroduction(path)
	if err != nil {
		return nil, err
	}
	return i.Current(d, t.Validators)
}

// APITrust is whom to believe at nodes' APIs.
func (g *Flags) APITrust(cmd *cobra.Command, endpoints []string) (secure.Trust, error) {
	t := secure.Trust{Always: g.tls || g.ca != ""}
	if g.insecure && t.Always {
		return t, exit.Usage(errors.New("--insecure disables TLS and cannot be combined with --tls or --ca"))
	}
	remote := slices.DeleteFunc(slices.Clone(endpoints), t.Plaintext)
	if !g.insecure {
		return g.Trust(len(remote) > 0)
	}
	if _, said := g.warned.LoadOrStore("--insecure", true); !said && len(remote) > 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: warning: --insecure: anybody on the way to %s can read and change everything\n", strings.Join(remote, ", "))
	}
	t.Insecure = true
	return t, nil
}

// warnOf says of each node once that its answers may be old.
func (g *Flags) warnOf(cmd *cobra.Command) func(address, problem string) {
	return func(address, problem string) {
		if _, said := g.warned.LoadOrStore(address, true); !said {
			fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: warning: %s: %s: what follows may be old\n", address, terminal.Visible(problem))
		}
	}
}

// alarmOf reports a fork once for each node.
func (g *Flags) alarmOf(cmd *cobra.Command) func(address, alarm string) {
	return func(address, alarm string) {
		if _, said := g.warned.LoadOrStore("alarm "+address, true); !said {
			fmt.Fprintf(cmd.ErrOrStderr(), "carbonledger: ALARM: %s: %s\n", address, terminal.Visible(alarm))
		}
	}
}

// Patience is the time that --timeout gives. The reads within it share the command's confirmation, so a server must
// not use it for its requests.
func (g *Flags) Patience(cmd *cobra.Command) (context.Context, context.CancelFunc) {
	return context.WithTimeout(api.WithConfirmation(cmd.Context(), &g.confirmation), g.Timeout)
}

// Ask runs f with a client and --timeout.
func (g *Flags) Ask(cmd *cobra.Command, a Identity, f func(context.Context, *api.Client) error) error {
	c, err := g.Client(cmd, a)
	if err != nil {
		return err
	}
	ctx, cancel := g.Patience(cmd)
	defer cancel()
	return errors.Join(f(ctx, c), c.Close())
}

// SameChain refuses to sign for one network and send to another.
func SameChain(ctx context.Context, c *api.Client, f *tx.Founding) error {
	head, err := c.Head(ctx)
	if err != nil {
		return err
	}
	if string(head.Chain.GenesisHash) != string(f.Hash[:]) {
		return fmt.Errorf("the node serves chain %s with genesis %x, your document is of chain %s with genesis %s: use the network's own document, "+
			"byte for byte (converting its line endings changes the hash)",
			head.Chain.ChainId, head.Chain.GenesisHash, f.ChainID, f.Hash)
	}
	return nil
}

// ConnectionFlags name the nodes again.
func (g *Flags) ConnectionFlags() []string {
	flags := []string{"--api", strings.Join(g.API, ",")}
	t := secure.Trust{Always: g.tls || g.ca != "", Insecure: g.insecure}
	if slices.ContainsFunc(g.API, func(e string) bool { return !t.Plaintext(e) }) {
		for _, f := range []struct{ flag, file string }{{"--genesis", g.Genesis}, {"--refounding", g.refounding}, {"--introduce", g.introduce}, {"--ca", g.ca}} {
			if f.file != "" {
				flags = append(flags, f.flag, f.file)
			}
		}
	}
	if g.tls {
		flags = append(flags, "--tls")
	}
	if g.insecure {
		flags = append(flags, "--insecure")
	}
	return flags
}
