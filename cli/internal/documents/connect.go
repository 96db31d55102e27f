package documents

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"carbonledger/cli/access"
	"carbonledger/cli/exit"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// Connect returns a client for the service of --documents, or a usage error if there is none. It sends no request,
// and opens --key only when a request needs a token.
func Connect(cmd *cobra.Command, g *access.Flags) (*Client, error) {
	if len(g.Documents) == 0 {
		return nil, exit.Usage(errors.New("no document service is configured: give --documents URL"))
	}
	if g.OnCopy() && slices.ContainsFunc(g.Documents, func(at string) bool { return !strings.HasPrefix(at, "http://127.0.0.1:") }) {
		return nil, g.NotOnCopy("access to the document service")
	}
	c, err := Dial(g, "--documents", g.Documents, true)
	if err != nil {
		return nil, err
	}
	identity := sync.OnceValues(func() (api.ClientConfig, error) { return g.ClientConfig(cmd, access.Named) })
	c.onCopy = g.OnCopy()
	c.Token = func(ctx context.Context) (string, error) {
		id, err := identity()
		if err != nil || c.onCopy {
			return id.CopyToken, err
		}
		return id.Tokens.Token(ctx, id.Domain, id.Party, *id.Key, TokenMethod)
	}
	return c, nil
}

// Dial returns a client without a token for the addresses that a flag has given. If it is to get one, addresses on
// other machines must use TLS.
func Dial(g *access.Flags, flag string, addresses []string, withToken bool) (*Client, error) {
	web, urls, err := g.LogClient(addresses, withToken)
	if err != nil {
		return nil, err
	}
	if i := slices.Index(urls, ""); i >= 0 {
		return nil, exit.Usage(fmt.Errorf("%s %q is not a URL: write it like https://documents.example.org", flag, addresses[i]))
	}
	web.Timeout = 0 // a transfer may take as long as it makes progress
	return &Client{URLs: urls, HTTP: web, Patience: g.Timeout, flag: flag}, nil
}

// As returns a copy of the client that acts for a party.
func (c Client) As(domain tx.Domain, party string, key tx.PrivateKey) *Client {
	tokens := &api.TokenCache{}
	c.Token = func(ctx context.Context) (string, error) { return tokens.Token(ctx, domain, party, key, TokenMethod) }
	return &c
}
