// Package accounts asks a node which account a credit code or a province's name stands for.
package accounts

import (
	"context"
	"errors"
	"strings"

	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/parse"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// List returns all accounts.
func List(ctx context.Context, c *api.Client) ([]tx.Party, error) {
	return paging.List(ctx, c.ListParties, &api.ListPartiesRequest{}, (*api.ListPartiesResponse).GetParties)
}

// Founding returns the accounts of a genesis document.
func Founding(f *tx.Founding) []tx.Party {
	all := make([]tx.Party, len(f.Parties))
	for i := range f.Parties {
		a := &f.Parties[i]
		all[i] = tx.Party{Id: a.Id, Role: a.Role, Name: a.Name, Region: a.Region, USCC: a.USCC}
	}
	return all
}

// Resolver turns what people type for an account into its id. It loads the accounts at most once, and only for a
// value that cannot be taken as it is.
type Resolver struct {
	// Load returns the accounts.
	Load func() ([]tx.Party, error)

	directory *parse.Directory
}

// ID resolves a credit code. It returns any other value unchanged, as it does a code that no account has, because an
// account's id may be a code.
func (r *Resolver) ID(s string) (string, error) {
	code, err := parse.CreditCode(s)
	if errors.Is(err, parse.ErrRounded) {
		return "", err
	} else if err != nil {
		return s, nil
	}
	if err := r.load(); err != nil {
		return "", err
	}
	if p, err := r.directory.Find(s); err == nil {
		return p.Id, nil
	}
	return code, nil
}

// Region is ID that also resolves the Chinese or capitalized English name of a province.
func (r *Resolver) Region(s string) (string, error) {
	if _, ok := parse.Province(s); !ok || s[0] >= 'a' && s[0] <= 'z' && !strings.Contains(s, " ") {
		return r.ID(s)
	}
	if err := r.load(); err != nil {
		return "", err
	}
	p, err := r.directory.Find(s)
	if err == nil {
		return p.Id, nil
	}
	if id, notID := parse.Party(s); notID == nil {
		return id, nil
	}
	return "", err
}

func (r *Resolver) load() error {
	if r.directory != nil {
		return nil
	}
	all, err := r.Load()
	if err == nil {
		r.directory = parse.NewDirectory(all)
	}
	return err
}
