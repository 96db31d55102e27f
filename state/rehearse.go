package state

import (
	"errors"
	"fmt"

	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Rehearse irreversibly converts a copy of a ledger for use in a recovery drill. The copy then belongs to the drill's
// genesis document, so no production node opens it, and no signature is valid on both ledgers. The parties listed in
// that document get its keys, and lose all others.
//
// The change is made outside any block, so no log can lead to it: an audit of the drill's log stops at its first entry.
// The caller must close the ledger, and reopen it with the drill's document.
func (l *Ledger) Rehearse(drill *tx.Founding) (err error) {
	defer rule.Recover(&err)
	if drill.Hash == l.chain.Hash {
		return errors.New("state: a drill has a genesis document of its own")
	}
	if !l.enter() {
		return ErrClosed
	}
	defer l.leave()
	x := newTx(l.now.chain, l.db, l.now.facts)
	x.Height = l.now.height
	for i := range drill.Parties {
		o := &drill.Parties[i]
		if a, ok := x.Account(o.Id); !ok || a.Closed || a.Role != o.Role {
			return fmt.Errorf("state: the ledger has no open account %s of the role %s", o.Id, o.Role)
		}
		p := x.Party(o.Id)
		party.RevokeAll(x, &p)
		for k := range o.Keys {
			party.PutNewKey(x, &p, &o.Keys[k])
		}
		x.PutParty(&p)
	}
	// The witnesses belong to the production ledger, so the drill must not contact them.
	forget := func(key, _ []byte) bool { x.Set(x.At(key), []byte{}); return true }
	forget(rule.KeyOf1(nil, rule.RangeParameter, parameterWitnesses), nil)
	if err := scan(l.db, rule.KeyOf2(nil, rule.RangeParameter, parameterWitnesses, ""), forget); err != nil {
		return fmt.Errorf("state: read the earlier witnesses: %w", err)
	}
	b := l.db.NewBatch()
	writes := x.Written()
	x.HistorySize = l.now.history
	keepVersions(x, writes, x.Height)
	l.db.Tape(tapeHistory).Append(x.History)
	end, err := endOf(x.Height, l.get)
	end.history += uint64(len(x.History))
	err = errors.Join(err, b.Set([]byte{rule.LocalGenesis}, drill.Hash[:], nil), b.Set(rule.HeightKey(rule.LocalEnd, x.Height), end.encode(), nil))
	if err := errors.Join(err, setAll(b, writes)); err != nil {
		return errors.Join(fmt.Errorf("state: prepare the drill: %w", err), b.Close())
	}
	if err := l.db.CommitWithTapes(b); err != nil {
		return fmt.Errorf("state: write the drill: %w", err)
	}
	return l.Flush()
}
