package state

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"carbonledger/state/governance"
	"carbonledger/state/internal/renewal"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// found initializes an empty store with height 0, the state that the genesis document describes. It uses one batch, so
// a crash leaves either a complete ledger or none.
func (l *Ledger) found() (err error) {
	defer rule.Recover(&err)
	x := newTx(l.chain, l.db, rule.Facts{Time: l.chain.Start, Version: l.chain.ProtocolVersion})
	x.Begin()
	for i := range l.chain.Parameters {
		if n := foundParameter(x, &l.chain.Parameters[i]); n != nil {
			return fmt.Errorf("state: genesis: parameter %q: %w", l.chain.Parameters[i].Name, n)
		}
	}
	x.InheritParameters()
	for i := range l.chain.Parties {
		if n := foundParty(x, &l.chain.Parties[i]); n != nil {
			return fmt.Errorf("state: genesis: party %q: %w", l.chain.Parties[i].Id, n)
		}
	}
	if err := foundAccounts(x, l.chain.Accounts); err != nil {
		return err
	}
	for i := range l.chain.Validators {
		if n := foundValidator(x, &l.chain.Validators[i]); n != nil {
			return fmt.Errorf("state: genesis: validator %q: %w", l.chain.Validators[i].Name, n)
		}
	}
	for i := range l.chain.Parameters {
		if n := governance.CheckSites(x, &l.chain.Parameters[i]); n != nil {
			return fmt.Errorf("state: genesis: parameter %q asks for voters at more sites than there are: %w", governance.ParameterSites, n)
		}
	}
	if n := renewal.Check(x, renewal.Governors(x)); n != nil && x.Version >= renewal.Since {
		return fmt.Errorf("state: genesis: nobody could renew the keys that have valid_until: %w", n)
	}
	x.Set(x.At([]byte{rule.RangeFacts}), x.Facts.Encode(nil))
	writes := x.Written()
	x.History = []byte(historyBegins)
	keepVersions(x, writes, 0)
	l.now = position{hash: runningHash(tx.ID(l.chain.Hash), nil, writes), size: 1, history: uint64(len(x.History)), facts: x.Facts, chain: l.chain}
	b := l.db.NewBatch()
	err = errors.Join(
		l.fill(b, &changes{writes: writes, next: l.now, history: x.History, outcomes: []outcome{encodeOutcome(x, tx.FoundingRecord(tx.Domain(l.chain.Hash)))}}),
		b.Set([]byte{rule.LocalFormat}, rule.AppendNumbers(nil, rule.FormatVersion), nil),
		b.Set([]byte{rule.LocalGenesis}, l.chain.Hash[:], nil),
	)
	if err != nil {
		return errors.Join(fmt.Errorf("state: prepare the founding: %w", err), b.Close())
	}
	if err := l.db.CommitWithTapes(b); err != nil {
		return fmt.Errorf("state: write the founding: %w", err)
	}
	return nil
}

// foundParty opens an account from the genesis document, which may have any role. Its keys need no proof of possession,
// because every signature covers the document's hash.
func foundParty(x *rule.Tx, o *tx.OpenAccount) *tx.Rejection {
	if !slices.Contains(tx.Roles(), o.Role) || o.Role.Since() > x.Version {
		return rule.About(tx.RoleNotOpenable, o.Role.String())
	}
	if n := party.CheckAccount(x, o); n != nil {
		return n
	}
	if n := party.CheckRegion(x, o); n != nil {
		return n
	}
	party.PutAccount(x, o)
	return nil
}

func foundValidator(x *rule.Tx, v *tx.Validator) *tx.Rejection {
	if n := governance.CheckValidator(x, v); n != nil {
		return n
	}
	all := governance.Validators(x)
	for i := range all {
		if all[i].Name == v.Name {
			return rule.About(tx.BadValidator, "named twice: "+v.Name)
		}
	}
	governance.PutValidators(x, append(all, *v))
	return nil
}

func foundParameter(x *rule.Tx, o *tx.SetParameter) *tx.Rejection {
	if _, n := x.CheckParameter(o); n != nil {
		return n
	}
	x.PutParameter(o)
	return nil
}

// foundAccounts applies the genesis document's account settings (contact, restriction and policies), with the same
// limits as the operations that change those settings later.
func foundAccounts(x *rule.Tx, all []tx.AccountSettings) error {
	for i := range all {
		if n := foundAccount(x, &all[i]); n != nil {
			return fmt.Errorf("state: genesis: account %q: %w", all[i].Party, n)
		}
	}
	return nil
}

func foundAccount(x *rule.Tx, s *tx.AccountSettings) *tx.Rejection {
	const maxContact = 200
	a, ok := x.Account(s.Party)
	switch {
	case !ok, s.Restriction != tx.Unrestricted && !slices.Contains(rule.Traders, a.Role):
		return rule.About(tx.UnknownCounterparty, s.Party)
	case s.Contact != "" && !rule.PrintableText(s.Contact, maxContact):
		return rule.Counted(tx.BadContact, s.Party, maxContact, len(s.Contact))
	}
	for _, policy := range s.Policies {
		r := rule.Named[policy.Operation]
		if r == nil || r.Since > x.Facts.Version || policy.Persons < 1 || policy.Persons > rule.MaxPersons {
			return rule.About(tx.BadPolicy, policy.Operation)
		}
	}
	p := x.Party(s.Party)
	p.Contact, p.Restriction = s.Contact, s.Restriction
	p.Policies = slices.SortedFunc(slices.Values(s.Policies), func(a, b tx.Policy) int { return strings.Compare(a.Operation, b.Operation) })
	a.Policies = p.Policies
	if n := x.CheckPersonsFor(&a, p.Keys, x.Strictest(&a)); n != nil {
		return n
	}
	x.PutParty(&p)
	return nil
}
