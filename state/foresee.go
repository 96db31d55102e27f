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

// Foreseen is the result of pre-checking a transaction before it is put into a block. The zero value means that the
// transaction should be proposed.
type Foreseen struct {
	// First is set if no block could record the transaction, whatever accounts or keys that block adds. It is the
	// stored receipt if the transaction is a duplicate, or a rejection if another transaction has used its reference
	// (idempotency key).
	First *tx.Receipt
	// Refused is the reason why the transaction would be rejected without a record (steps 1 and 3 in frame.go): it
	// needs a newer protocol version, or names another chain, an unknown party or key, or a key that may not act for
	// the party. An earlier transaction in the same block may change that by opening an account or adding a key.
	// Refused is also set if verifying the transaction would alone exceed a transaction's limit of work.
	Refused *tx.Rejection
}

// precheck is the overlay that pre-checks of transactions share, one caller at a time. It caches decoded accounts and
// keys until a block changes any of them.
type precheck struct {
	mu sync.Mutex
	x  *rule.Tx
	// accounts is the value of position.accounts for which the accounts cached in x are valid.
	accounts uint64
}

// withLiveState calls f with an overlay on the current state, and discards f's writes. It reads the live store, not a
// snapshot, so f may see part of a block that is being committed. Each transaction is seen entirely or not at all.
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
		l.precheck.x = x
		l.precheck.accounts = now.accounts
	}
	x.Chain, x.Facts, x.Version, x.Height = now.chain, now.facts, now.facts.Version, now.height
	defer func() {
		if cause := recover(); cause != nil { // nothing is written here, so the node can go on
			l.precheck.x = nil
			err = fmt.Errorf("state: a pre-check panics at %s: see %s", bug.New(cause).Source, bug.Runbook)
		}
	}()
	defer rule.Recover(&err)
	defer x.Reset()
	f(x)
	x.Accounts.BlockEnds()
	return nil
}

// Foresee pre-checks transactions against the current state, and returns one result for each. The leader uses it to
// keep duplicates, and transactions that anyone could create in any party's name, out of its blocks and so off every
// disk.
func (l *Ledger) Foresee(all []tx.Verified) (foreseen []Foreseen, err error) {
	if !l.enter() {
		return nil, ErrClosed
	}
	defer l.leave()
	foreseen = make([]Foreseen, len(all))
	var key []byte
	for i := range all { // outside withLiveState, whose lock would make other callers wait for these disk reads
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
			if refused != nil { // an unauthorized sender must not learn which transaction used the reference
				refuse(r, refused)
			} else {
				r.Reason, r.FirstId = tx.ReferenceReused, first.Id
			}
			foreseen[i].First = r
		}
	})
	return foreseen, err
}

// Sighted is the result of pre-checking a transaction's sender, before any signature is verified.
type Sighted struct {
	// Refused is the reason why the named keys may not act for the sender on this chain, or nil if they may.
	Refused *tx.Rejection
	// Quota is how many bytes of transactions the party may submit in an hour. 0 means unlimited.
	Quota int64
}

// Sight pre-checks the chain, sender and signing keys of unverified transactions against the current state, and returns
// one result for each.
func (l *Ledger) Sight(all []tx.Glimpse) (sighted []Sighted, err error) {
	sighted = make([]Sighted, len(all))
	err = l.withLiveState(func(x *rule.Tx) {
		for i := range all {
			sighted[i] = Sighted{admitBy(x, all[i].ChainID, all[i].Party, all[i].Signers), quota(x, all[i].Party)}
		}
	})
	return sighted, err
}

// Openings returns the parties that a transaction creates or gives keys to, and those keys. Later transactions may use
// them before this one is applied. The operations that an approval carries out are not examined, so a client that
// depends on them must wait for the approval's receipt.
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
