package state

import "carbonledger/tx"

// CheckBooked is Check for a transaction that is signed to be booked.
func (v *View) CheckBooked(raw []byte) (tx.Receipt, error) {
	verified, err := v.ledger.verifier.Verify(raw)
	return v.answer(verified, err, raw)
}

// OpenWithBuffer is Open with a bound for the write-back cache.
var OpenWithBuffer = openWithBuffer

// PebbleReads counts the reads of single keys that the write-back cache could not answer.
func (l *Ledger) PebbleReads() uint64 { return l.db.BufferMisses() }

// HasStateTree reports whether the next state root reads only what has changed.
func (l *Ledger) HasStateTree() bool { return l.newest.StateTree != nil }

// ErrOvertaken makes Try start again on a snapshot.
var ErrOvertaken = errOvertaken

// TrialReads opens the view of a trial, calls meanwhile, and returns the errors of a read, an index look-up, a scan and a trial.
func (l *Ledger) TrialReads(meanwhile func()) []error {
	v, err := l.trialView()
	if err != nil {
		return []error{err}
	}
	meanwhile()
	key := StatementKey("e0")
	_, read := v.get(key)
	_, find := v.store.Find(key)
	list := scan(v.store, key, func(_, _ []byte) bool { return true })
	return []error{read, find, list, tryOn(func() (*View, error) { return v, nil }, 0, nil)}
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
