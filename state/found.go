package state

import (
	"errors"
	"fmt"

	"carbonledger/state/governance"
	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// found writes height 0: what the genesis document says. It is one batch, so
// that a crash leaves a founded ledger or an empty directory.
func (l *Ledger) found() (err error) {
	defer rule.Recover(&err)
	x := newTx(l.chain, l.db, rule.Facts{Time: l.chain.Start, Version: l.chain.ProtocolVersion})
	x.Begin()
	for i := range l.chain.Parameters {
		if n := foundParameter(x, &l.chain.Parameters[i]); n != nil {
			return fmt.Errorf("state: genesis: parameter %q: %w", l.chain.Parameters[i].Name, n)
		}
	}
	for i := range l.chain.Parties {
		if n := foundParty(x, &l.chain.Parties[i]); n != nil {
			return fmt.Errorf("state: genesis: party %q: %w", l.chain.Parties[i].Id, n)
		}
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

// foundParty opens an account that genesis names, of any role. Its keys need no
// proof: the document's hash is part of every signature.
func foundParty(x *rule.Tx, o *tx.OpenAccount) *tx.Rejection {
	if o.Role < tx.Ministry || o.Role > tx.OtherInstitution {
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
