package query

import (
	"context"
	"slices"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/output"
	"carbonledger/internal/movement"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// addSigners names the party and person of each key that signed a transaction, and of each that has signed what it
// approves. A key stays a key if the reader may not see its account's persons.
func addSigners(ctx context.Context, g *access.Flags, c *api.Client, r *output.Record, d *tx.Decoded) error {
	var own []tx.PublicKey
	for i := range d.Transaction.Signatures {
		own = append(own, d.Transaction.Signatures[i].Key)
	}
	prepared, err := preparedKeys(ctx, c, &d.Body)
	if err != nil {
		return err
	}
	holders, err := holdersOf(ctx, g, c, d.Body.Party, slices.Concat(own, prepared))
	if err != nil {
		return err
	}
	r.Add("signers", holders.names(own))
	if len(prepared) > 0 {
		r.Add("prepared_signers", holders.names(prepared))
	}
	return nil
}

// preparedKeys returns the keys that have signed the prepared transactions which a body approves.
func preparedKeys(ctx context.Context, c *api.Client, body *tx.Body) (keys []tx.PublicKey, err error) {
	for i := range body.Operations {
		id := body.Operations[i].GetApprove().GetPrepared()
		if id == nil {
			continue
		}
		out, err := c.ListPrepared(ctx, &api.ListPreparedRequest{Id: id})
		if err != nil {
			return nil, err
		}
		for k := range out.Prepared {
			keys = append(keys, out.Prepared[k].Signers...)
		}
	}
	return keys, nil
}

// keyHolders has the holders of keys, by a key's text.
type keyHolders map[string]tx.Signatory

// holdersOf reads the sender's account. If another party signed, it reads the accounts whose keys the reader may see.
func holdersOf(ctx context.Context, g *access.Flags, c *api.Client, sender string, keys []tx.PublicKey) (keyHolders, error) {
	holders := keyHolders{}
	got, err := c.GetParty(ctx, &api.GetPartyRequest{Id: sender})
	if err != nil {
		return nil, err
	}
	holders.add(got.Party)
	if holders.know(keys) {
		return holders, nil
	}
	region := ""
	if !g.OnCopy() {
		got, err = c.GetParty(ctx, &api.GetPartyRequest{Id: g.Party})
		if err != nil {
			return nil, err
		}
		holders.add(got.Party)
		if got.Party.Role == tx.RegionDepartment {
			region = g.Party
		} else if !slices.Contains([]tx.Role{tx.Registry, tx.Ministry, tx.Auditor}, got.Party.Role) {
			return holders, nil
		}
	}
	err = paging.Each(func(cursor string) (api.Page, error) {
		if holders.know(keys) {
			return api.Page{}, paging.ErrSkipRest
		}
		out, err := c.ListParties(ctx, &api.ListPartiesRequest{Region: region, Cursor: cursor})
		holders.add(out.GetParties()...)
		return out.GetPage(), err
	})
	return holders, err
}

func (h keyHolders) know(keys []tx.PublicKey) bool {
	return !slices.ContainsFunc(keys, func(k tx.PublicKey) bool { return h[k.String()].Party == "" })
}

func (h keyHolders) add(parties ...tx.Party) {
	for i := range parties {
		for _, k := range parties[i].Keys {
			h[k.Key.String()] = tx.Signatory{Party: parties[i].Id, Person: k.Person}
		}
	}
}

func (h keyHolders) names(keys []tx.PublicKey) (lines output.Lines) {
	for _, key := range keys {
		name := key.String()
		if holder, known := h[name]; known {
			name = movement.Names([]tx.Signatory{holder})
		}
		if !slices.Contains(lines, name) {
			lines = append(lines, name)
		}
	}
	return lines
}
