package consensus

import (
	"errors"
	"fmt"
	"time"

	"carbonledger/internal/allowance"
	"carbonledger/internal/protection"
	"carbonledger/tx"
)

// A refused request costs no quota, but a large transaction is expensive to check: it can hold hundreds of signatures.
// Each validator therefore limits the bytes of large transactions that one key signs in vain. Small and protective ones
// always pass.
const largeBytes = 1 << 10

var refusedLimit = allowance.Limit{Amount: 4 << 20, Period: time.Minute}

// largeTransaction is a transaction above largeBytes whose own signatures hold.
type largeTransaction struct {
	raw []byte
	key string
}

// checkLarge notes a large transaction of a request, or refuses it if its first signer is beyond refusedLimit.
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

// noteRefusal counts the large transactions of a request, if err refuses it. Those with a receipt do not count,
// because others may have their bytes.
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
