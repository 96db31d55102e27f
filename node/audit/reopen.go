package audit

import (
	"errors"
	"fmt"
	"path/filepath"

	"carbonledger/state"
	"carbonledger/tx"
)

// Reopen opens the ledger that a passed audit with these options has left in their Dir. The caller closes it.
func Reopen(o Options, passed *Report) (*state.Ledger, error) {
	ledger, err := state.Open(filepath.Join(o.Dir, LedgerDir), o.Founding, tx.NewVerifier(o.Founding.Hash), o.Store)
	if err != nil {
		return nil, err
	}
	if fmt.Sprintf("%x", ledger.Head().Hash) != passed.Hash {
		return nil, errors.Join(fmt.Errorf("audit: another audit has changed %s: give each its own directory", o.Dir), ledger.Close())
	}
	return ledger, nil
}
