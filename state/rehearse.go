package state

import (
	"errors"
	"fmt"

	"carbonledger/state/party"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Rehearse turns a copy of a ledger into that of a drill, for ever. It belongs to the drill's
// genesis document from now on: no node of the register opens it, and no signature is good in
// both. The parties that the document lists have the keys that it gives them, and no others.
//
// No block does this, so that the log never leads to it: an audit of the drill's log ends at
// its first entry. The ledger is to be closed and opened by the drill's document.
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
	// The witnesses are the register's: the drill asks none.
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
