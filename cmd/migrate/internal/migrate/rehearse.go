package migrate

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"carbonledger/cli/position"
	"carbonledger/state"
	"carbonledger/tx"
)

// Rehearse founds a scratch ledger and books the position on it. Once a page is booked a position cannot be replaced,
// so a row that the rules refuse must be found before the real network is founded.
func Rehearse(f tx.Founding, p *position.Position) (err error) {
	dir, err := os.MkdirTemp("", "carbonledger-rehearsal-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	exact, err := state.Open(filepath.Join(dir, "exact"), f, tx.NewVerifier(f.Hash), state.Options{})
	if err != nil {
		return err
	}
	if err := exact.Close(); err != nil {
		return err
	}
	ledger, err := book(filepath.Join(dir, "booked"), f, p)
	if err != nil {
		return err
	}
	return ledger.Close()
}

// book opens a ledger with the position. Stand-ins for the registry and the ministry sign, since the real keys are
// not here.
func book(dir string, f tx.Founding, p *position.Position) (*state.Ledger, error) {
	f.Parties = slices.Clone(f.Parties)
	f.Parameters = slices.DeleteFunc(slices.Clone(f.Parameters), func(p tx.SetParameter) bool { return strings.HasPrefix(p.Name, "persons.") })
	const registry, ministry = "rehearsal-registry", "rehearsal-ministry"
	var keys []tx.PrivateKey
	for _, a := range []tx.OpenAccount{{Id: registry, Name: registry, Role: tx.Registry}, {Id: ministry, Name: ministry, Role: tx.Ministry}} {
		for range 2 {
			key, err := tx.GenerateKey(tx.Ed25519, rand.Reader)
			if err != nil {
				return nil, err
			}
			keys, a.Keys = append(keys, key), append(a.Keys, tx.ProvenKey{Key: key.Public()})
		}
		f.Parties = append(f.Parties, a)
	}
	pages, err := p.Pages()
	if err != nil {
		return nil, err
	}
	totals := p.Signed
	operations := []tx.Operation{{Operation: &tx.Operation_BringForward{BringForward: &totals}}}
	for _, page := range pages {
		sum := sha256.Sum256(page)
		totals.PageSha256 = append(totals.PageSha256, sum[:])
		operations = append(operations, tx.Operation{Operation: &tx.Operation_BringForwardPage{BringForwardPage: &tx.BringForwardPage{Page: page}}})
	}
	ledger, err := state.Open(dir, f, tx.NewVerifier(f.Hash), state.Options{})
	if err != nil {
		return nil, err
	}
	for i := range operations {
		body := &tx.Body{ChainId: f.ChainID, Party: registry, Reference: fmt.Sprint("opening-", i), Operations: operations[i : i+1]}
		if err := apply(ledger, f.Hash, body, keys); err != nil {
			return nil, errors.Join(fmt.Errorf("the new rules refuse transaction %d of the opening: %w", i+1, err), ledger.Close())
		}
	}
	return ledger, nil
}

func apply(ledger *state.Ledger, domain tx.Domain, body *tx.Body, keys []tx.PrivateKey) error {
	raw, err := tx.NewTransaction(domain, body, keys...)
	if err != nil {
		return err
	}
	head := ledger.Head()
	block, err := (&tx.Block{Stamp: head.Time, AppliedHeight: head.Height, AppliedHash: head.Hash, Transactions: [][]byte{raw}}).Marshal()
	if err != nil {
		return err
	}
	applied, err := ledger.Apply([]state.Entry{{Index: head.Height + 1, Block: block}})
	if err != nil {
		return err
	}
	if rejection := applied[0].Receipts[0].Rejection(); rejection != nil {
		return rejection
	}
	return nil
}
