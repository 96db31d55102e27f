package state

import "carbonledger/tx"

// CheckBooked is Check for a transaction that is signed to be booked.
func (v *View) CheckBooked(raw []byte) (tx.Receipt, error) {
	verified, err := v.ledger.verifier.Verify(raw)
	return v.answer(verified, err, raw)
}

// WatchReads reports each record that the execution of blocks reads from the store, with the size of its value.
func (l *Ledger) WatchReads(read func(key []byte, size int)) {
	l.x.Store = ledgerStore{watchedStore{l.db, read}}
}

type watchedStore struct {
	taped
	read func(key []byte, size int)
}

func (s watchedStore) Read(into, key []byte, keep bool) ([]byte, bool, error) {
	value, ok, err := s.taped.Read(into, key, keep)
	s.read(key, max(0, len(value)-len(into)))
	return value, ok, err
}

// PreviewLast executes the beginning of a block, and previews the last of its transactions for the sender.
func (v *View) PreviewLast(raws [][]byte, at tx.Instant) []tx.CorrectionRecord {
	x := newTx(v.at.chain, v.store, v.at.facts)
	x.Height, x.LogSize = v.at.height+1, v.at.size
	stored, inBlock := x.ReceiptAt, map[uint64]tx.Receipt{}
	x.ReceiptAt = func(index uint64) tx.Receipt {
		if index < v.at.size {
			return stored(index)
		}
		return inBlock[index]
	}
	runDueWork(x, advanceTime(x, at))
	for i, raw := range raws[:len(raws)-1] {
		verified, err := v.ledger.verifier.Verify(raw)
		inBlock[v.at.size+uint64(i)], _ = run(x, verified, err, raw, i, at, dryRunBudget())
	}
	x.Verified, _ = v.ledger.verifier.Verify(raws[len(raws)-1])
	x.Asker, _ = x.Account(x.Verified.Body().Party)
	return (&preview{v: v, x: x, signer: x.Asker, byRole: map[tx.Role][]string{}}).run()
}
