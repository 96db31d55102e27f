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
