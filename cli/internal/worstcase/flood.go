package worstcase

import (
	"slices"
	"sync"

	"carbonledger/internal/driver"
	"carbonledger/tx"
)

// Network is a cluster of validators that executes every transaction with which a Builder builds one case.
type Network interface {
	// Found starts it from a genesis document, and returns that document with its own validators and hash.
	Found(tx.Founding) (tx.Founding, error)
	// Repeat submits a transaction, which has had this receipt in the builder.
	Repeat(raw []byte, want *tx.Receipt) error
}

// Flood signs the transactions of a contest between a case's sender and a bank that is not involved in the case. It is
// safe for concurrent use.
type Flood struct {
	mu    sync.Mutex
	trial *Trial
}

const otherBank, otherFirm = "other-bank", "other-firm"

// Flood opens the accounts of the other bank and its customer. operations is that of the case's Cost.
func (t *Trial) Flood(operations int) (_ *Flood, err error) {
	defer catch(&err)
	t.all = t.all[:operations]
	t.Do("ministry", t.Account(otherBank, tx.SettlementBank))
	t.Do("registry", t.Account(otherFirm, tx.KeyEmittingEntity))
	return &Flood{trial: t}, nil
}

// floods reports whether a real network takes the input again and again, and deposits beside it. The leader checks
// operations about validators against those that run.
func (t *Trial) floods() bool {
	o := &t.all[0]
	aboutValidators := o.GetSetValidator() != nil || o.GetRemoveValidator() != nil || o.GetSetProtocolVersion() != nil || o.GetSetLogKey() != nil
	return !t.Alone && !aboutValidators && t.Ledger.Head().OpeningPagesMissing == 0
}

// repeatable is the largest transaction with a refusal at its end: it does all its work, and leaves the state as it was.
func (t *Trial) repeatable() []tx.Operation { return append(slices.Clip(t.all), refused) }

// Worst signs the case's most expensive transaction, with a new reference.
func (f *Flood) Worst() ([]byte, error) { return f.sign(f.trial.By, f.trial.repeatable()...) }

// Deposit signs a deposit of the other bank.
func (f *Flood) Deposit() ([]byte, error) {
	return f.sign(otherBank, driver.Operation(&tx.Deposit{Party: otherFirm, Amount: 1}))
}

func (f *Flood) sign(by string, ops ...tx.Operation) (_ []byte, err error) {
	defer catch(&err)
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.trial.sign(by, ops), nil
}
