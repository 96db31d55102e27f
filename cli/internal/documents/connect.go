package documents

import (
	"context"
	"errors"
	"fmt"
	"slices"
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
	web, urls, err := g.LogClient(g.Documents, true)
	if err != nil {
		return nil, err
	}
	if i := slices.Index(urls, ""); i >= 0 {
		return nil, exit.Usage(fmt.Errorf("--documents %q is not a URL: write it like https://documents.example.org", g.Documents[i]))
	}
	web.Timeout = 0 // a transfer may take as long as it makes progress
	c := &Client{URLs: urls, HTTP: web, Patience: g.Timeout}
	identity := sync.OnceValues(func() (api.ClientConfig, error) { return g.ClientConfig(cmd, access.Named) })
	c.Token = func(ctx context.Context) (string, error) {
		id, err := identity()
		if err != nil {
			return "", err
		}
		return id.Tokens.Token(ctx, id.Domain, id.Party, *id.Key, TokenMethod)
	}
	return c, nil
}

// As returns a copy of the client that acts for a party.
func (c Client) As(domain tx.Domain, party string, key tx.PrivateKey) *Client {
	tokens := &api.TokenCache{}
	c.Token = func(ctx context.Context) (string, error) { return tokens.Token(ctx, domain, party, key, TokenMethod) }
	return &c
}
