package operation

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/access"
	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/paging"
	"carbonledger/cli/internal/previewed"
	"carbonledger/node/api"
	"carbonledger/tx"

	"github.com/spf13/cobra"
)

// looking reads what somebody must see before she signs. What a node says here is not
// taken on trust: an id is recomputed, and a decision repeats what it decides.
type looking struct {
	ctx    context.Context
	c      *api.Client
	f      tx.Founding
	party  string
	listed previewed.PreparedList
}

// look runs see, which reads as --party does.
func look(g *access.Flags, cmd *cobra.Command, see func(*looking) error) error {
	f, err := g.Founding()
	if err != nil {
		return err
	}
	return g.Ask(cmd, access.Named, func(ctx context.Context, c *api.Client) error {
		return see(&looking{ctx: ctx, c: c, f: f, party: g.Party})
	})
}

// lag is how long a node may take to hear of what another one just answered.
const lag = 5 * time.Second

// soon asks until it is found, or for as long as a node may lag.
func (l *looking) soon(find func() (found bool, err error)) (found bool, err error) {
	for end := time.Now().Add(lag); ; {
		if found, err = find(); found || err != nil || time.Now().After(end) {
			return found, err
		}
		select {
		case <-l.ctx.Done():
			return false, l.ctx.Err()
		case <-time.After(lag / 50):
		}
	}
}

// prepared is what the party prepared under an id: a node that shows anything else is
// found out.
func (l *looking) prepared(id tx.ID) (p tx.Prepared, err error) {
	found, err := l.soon(func() (bool, error) {
		out, err := l.c.ListPrepared(l.ctx, &api.ListPreparedRequest{Party: l.party, Id: id[:]})
		if err != nil || len(out.Prepared) == 0 {
			return false, err
		}
		p = out.Prepared[0]
		return true, nil
	})
	if err == nil && !found {
		err = fmt.Errorf("%s prepared nothing with the id %s, as far as this node knows: nothing was signed", l.party, id)
	}
	if err != nil {
		return p, err
	}
	return p, l.same(id, &p)
}

// same refuses what does not have the id, or cannot be shown in full.
func (l *looking) same(id tx.ID, p *tx.Prepared) error {
	if !tx.KnownOperations(p.Operations...) {
		return cosigning.ErrLater
	}
	is, err := tx.BodyID(l.f.Hash, p.Body(l.f.ChainID))
	if err != nil {
		return err
	}
	if is != id || p.Party != l.party {
		return fmt.Errorf("nothing was signed: what the node shows was never prepared as %s, it would be %s; ask another node (--api), and tell the operators which one shows it", id, is)
	}
	return nil
}

// application as the node has it.
func (l *looking) application(applicant, number string) (a tx.Application, err error) {
	found, err := l.soon(func() (found bool, err error) {
		err = paging.Each(func(cursor string) (api.Page, error) {
			out, err := l.c.ListApplications(l.ctx, &api.ListApplicationsRequest{Applicant: applicant, Cursor: cursor})
			for _, a = range out.GetApplications() {
				if found = a.Applicant == applicant && a.Application == number; found {
					return out.Page, paging.ErrSkipRest
				}
			}
			return out.GetPage(), err
		})
		if api.IsNotFound(err) { // the account is new as well
			return false, nil
		}
		return found, err
	})
	if err == nil && !found {
		err = fmt.Errorf("%s has no application %s, as far as this node knows: nothing was signed", applicant, number)
	}
	return a, err
}

// signers are the persons who signed for what was prepared.
func (l *looking) signers(p *tx.Prepared) ([]string, error) {
	out, err := l.c.GetParty(l.ctx, &api.GetPartyRequest{Id: l.party})
	if err != nil {
		return nil, err
	}
	var all []string
	for i := range p.Signers {
		name := p.Signers[i].String()
		for k := range out.Party.Keys {
			if r := &out.Party.Keys[k]; r.Key.Equal(&p.Signers[i]) && r.Person != "" {
				name = r.Person
			}
		}
		if !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all, nil
}

// flat are the operations, and in place of those that prepare what they prepare.
func flat(operations []tx.Operation) (all []*tx.Operation) {
	for i := range operations {
		if p := operations[i].GetPrepare(); p != nil {
			all = append(all, flat(p.Operations)...)
		} else {
			all = append(all, &operations[i])
		}
	}
	return all
}

// beside names the parties that operations refer to. It comes from a node, and is not signed.
func (l *looking) beside(operations []tx.Operation) (string, error) {
	var lines []string
	for _, id := range partiesOf(flat(operations)) {
		out, err := l.c.GetParty(l.ctx, &api.GetPartyRequest{Id: id})
		if api.IsNotFound(err) {
			lines = append(lines, id+" has no account")
			continue
		}
		if err != nil {
			return "", err
		}
		lines = append(lines, fmt.Sprintf("%s is %s", id, strings.TrimSpace(out.Party.Name+" "+out.Party.USCC)))
	}
	if len(lines) == 0 {
		return "", nil
	}
	return "According to this node's ledger:\n  " + strings.Join(lines, "\n  ") + "\n", nil
}

// partyFields hold the id of a party, in every operation that has one.
var partyFields = []string{"Party", "To", "From", "Entity", "Applicant", "Beneficiary", "Seller", "Buyer", "Pledgee"}

// partiesOf are those that operations name, each once.
func partiesOf(operations []*tx.Operation) (all []string) {
	var walk func(v reflect.Value)
	walk = func(v reflect.Value) {
		for i := range v.NumField() {
			switch f := v.Field(i); {
			case f.Kind() == reflect.Struct:
				walk(f)
			case f.Kind() == reflect.String && f.String() != "" && slices.Contains(partyFields, v.Type().Field(i).Name) && !slices.Contains(all, f.String()):
				all = append(all, f.String())
			}
		}
	}
	for _, op := range operations {
		walk(reflect.ValueOf(op.Operation).Elem().Field(0).Elem())
	}
	return all
}
