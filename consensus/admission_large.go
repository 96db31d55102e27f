package consensus

import (
	"errors"
	"fmt"
	"time"

	"carbonledger/internal/allowance"
	"carbonledger/internal/protection"
	"carbonledger/tx"
)

// largeBytes is the size above which a refused transaction counts against refusedLimit. A refused request costs no
// quota, but a large transaction is expensive to check: it can hold hundreds of signatures. Small transactions and
// protective (risk-reducing) ones are never limited.
const largeBytes = 1 << 10

// refusedLimit limits, at each validator, the bytes of large transactions that one key may sign and have refused.
var refusedLimit = allowance.Limit{Amount: 4 << 20, Period: time.Minute}

// largeTransaction is a transaction above largeBytes whose own signatures are valid. key is its first signer.
type largeTransaction struct {
	raw []byte
	key string
}

// checkLarge adds raw to e.large if it exceeds largeBytes. It returns ErrOverloaded instead if the first signer has
// exceeded refusedLimit, unless the transaction is protective or already has a receipt.
func (ad *admission) checkLarge(e *checkedRequest, raw []byte, signers []tx.PublicKey) error {
	if len(raw) <= largeBytes || len(signers) == 0 {
		return nil
	}
	key := signers[0].String()
	if ad.refusedBytes.Wait(key, 0, refusedLimit) > 0 && !protection.Is(raw) && !ad.recorded(raw) {
		return fmt.Errorf("%w: too many large transactions of the key %s were refused: wait a minute", ErrOverloaded, key)
	}
	e.large = append(e.large, largeTransaction{raw, key})
	return nil
}

// noteRefusal charges a request's large transactions to their signers' refusedLimit, if err is a *Refused or a *Later.
// Transactions that already have a receipt are not charged, because others may have their bytes and replay them.
func (ad *admission) noteRefusal(large []largeTransaction, err error) {
	if err == nil || !errors.As(err, new(*Refused)) && !errors.As(err, new(*Later)) {
		return
	}
	for _, t := range large {
		if !ad.recorded(t.raw) {
			ad.refusedBytes.Charge(t.key, int64(len(t.raw)), refusedLimit)
		}
	}
}

// recorded reports whether a transaction is known to have a receipt.
func (ad *admission) recorded(raw []byte) bool {
	id, err := tx.TransactionID(ad.cfg.Founding.Hash, raw)
	if err != nil {
		return false
	}
	v, err := ad.stores.ledger().LogView()
	if err != nil {
		return false
	}
	defer v.Close()
	_, recorded, err := v.Receipt(id)
	return recorded && err == nil
}
