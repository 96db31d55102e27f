package state

import (
	"bytes"
	"fmt"
	"sync"

	"carbonledger/internal/bug"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Foreseen is what the ledger can say of a transaction before any block holds
// it. The zero value says that it belongs into a block.
type Foreseen struct {
	// First is the receipt that the ledger has of it already, or its refusal where another one has
	// used its reference. No block could record it, whatever that opens.
	First *tx.Receipt
	// Refused says why it would leave no record (see the frame, 1 and 3): a newer protocol version, another
	// chain, a party or key that does not exist, a key that may not act for it.
	// What comes before it in a block may change that, if it opens an account or
	// adds a key. It is also set if verifying the transaction would take a block beyond its limit of work.
	Refused *tx.Rejection
}

// precheck looks at transactions before a block has them, for one caller after the other. What
// it has decoded of accounts and keys stays until a block changes one.
type precheck struct {
	mu sync.Mutex
	x  *rule.Tx
	// accounts is the position's of which x has any.
	accounts uint64
}

// withLiveState calls f with the ledger as it stands. It reads the store itself, and no snapshot of
// it: a block that is written meanwhile may be seen in part, a transaction whole or not at all.
func (l *Ledger) withLiveState(f func(x *rule.Tx)) (err error) {
	if !l.enter() {
		return ErrClosed
	}
	defer l.leave()
	l.precheck.mu.Lock()
	defer l.precheck.mu.Unlock()
	l.mu.Lock()
	now := l.now
	l.mu.Unlock()
	x := l.precheck.x
	if x == nil || l.precheck.accounts != now.accounts {
		x = newTx(now.chain, l.db, now.facts)
		l.precheck.x, l.precheck.accounts = x, now.accounts
	}
	x.Chain, x.Facts, x.Version, x.Height = now.chain, now.facts, now.facts.Version, now.height
	defer func() {
		if cause := recover(); cause != nil { // nothing is written here, so the node can go on
			l.precheck.x, err = nil, fmt.Errorf("state: a pre-check panics at %s: see %s", bug.New(cause).Source, bug.Runbook)
		}
	}()
	defer rule.Recover(&err)
	defer x.Reset()
	f(x)
	x.Accounts.BlockEnds()
	return nil
}

// Foresee looks at transactions as the ledger stands. A leader that asks keeps out of its
// blocks, and so off every disk, what anybody can make in anybody's name, and what is there
// already.
func (l *Ledger) Foresee(all []tx.Verified) (foreseen []Foreseen, err error) {
	if !l.enter() {
		return nil, ErrClosed
	}
	defer l.leave()
	foreseen = make([]Foreseen, len(all))
	var key []byte
	for i := range all { // before look, where others would wait for the disk too
		key = rule.KeyOf2(key[:0], rule.RangeReference, all[i].Body().Party, all[i].Body().Reference)
		first, id, err := ledgerStore{l.db}.find(key)
		if err != nil {
			return nil, err
		}
		if id != nil {
			if err := addUsage(l.db, &first); err != nil {
				return nil, err
			}
			foreseen[i].First = new(first)
		}
	}
	err = l.withLiveState(func(x *rule.Tx) {
		for i := range all {
			first, id := foreseen[i].First, all[i].ID()
			if first != nil && tx.ID(first.Id) == id {
				continue
			}
			refused := admit(x, all[i])
			if foreseen[i] = (Foreseen{Refused: refused}); first == nil {
				if work := verificationWork(all[i]); refused == nil && x.Version >= WorkLimitsSince && work > meter.PerTransaction {
					foreseen[i].Refused = tooManySignatures(work)
				}
				continue
			}
			r := &tx.Receipt{
				Id: bytes.Clone(id[:]), Party: first.Party, Reference: first.Reference,
				Height: max(x.Height, first.Height), Time: x.Facts.Time, ScriptClock: x.Chain.ScriptClock,
			}
			if refused != nil { // who may not act for the party is not told what used the reference
				refuse(r, refused)
			} else {
				r.Reason, r.FirstId = tx.ReferenceReused, first.Id
			}
			foreseen[i].First = r
		}
	})
	return foreseen, err
}

// Sighted is what the ledger says of a transaction's sender.
type Sighted struct {
	// Refused is as in Foreseen.
	Refused *tx.Rejection
	// Quota is how many bytes of transactions the party may submit in an hour; 0 where
	// nothing bounds it.
	Quota int64
}

// Sight looks at the senders of transactions of which nothing is verified yet.
func (l *Ledger) Sight(all []tx.Glimpse) (sighted []Sighted, err error) {
	sighted = make([]Sighted, len(all))
	err = l.withLiveState(func(x *rule.Tx) {
		for i := range all {
			sighted[i] = Sighted{admitBy(x, all[i].ChainID, all[i].Party, all[i].Signers), quota(x, all[i].Party)}
		}
	})
	return sighted, err
}

// Openings are the parties that a transaction opens, and the keys that it gives to parties:
// those behind it may be by them. What an approval carries out is not looked at: whoever
// signs behind it waits for its receipt.
func Openings(v tx.Verified) (parties []string, keys []tx.PublicKey) {
	add := func(party string, proven ...tx.ProvenKey) {
		parties = append(parties, party)
		for i := range proven {
			keys = append(keys, proven[i].Key)
		}
	}
	for i := range v.Body().Operations {
		switch o := v.Body().Operations[i].Operation.(type) {
		case *tx.Operation_OpenAccount:
			add(o.OpenAccount.Id, o.OpenAccount.Keys...)
		case *tx.Operation_AddKey:
			add(v.Body().Party, o.AddKey.Key)
		case *tx.Operation_RecoverKeys:
			add(o.RecoverKeys.Party, o.RecoverKeys.Keys...)
		}
	}
	return parties, keys
}
