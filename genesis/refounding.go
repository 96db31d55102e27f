package genesis

import (
	"errors"
	"fmt"

	"carbonledger/tx"
	"carbonledger/tx/limited"
)

// Refounding is a signed Refound. Beside the genesis document it is what a node must be
// given: the validators, the log's name and key are its own from then on, and validators
// from before it speak another language.
type Refounding struct {
	*tx.Refound
	// ID of the transaction names the network among validators, as the genesis hash did.
	ID  tx.ID
	Raw []byte
	// Applied proves that the refounding was applied, and not only signed. It is nil without such proof.
	Applied []byte
}

// ReadRefounding reads a file, and the proof of application beside it if there is one. Only a ledger can
// check who signed it.
func ReadRefounding(path string, d tx.Domain) (*Refounding, error) {
	raw, err := limited.ReadFile(path, tx.MaxTransactionBytes)
	if err != nil {
		return nil, fmt.Errorf("genesis: read the refounding: %w", err)
	}
	r, err := DecodeRefounding(raw, d)
	if err != nil {
		return nil, fmt.Errorf("genesis: %s: %w", path, err)
	}
	return r, r.readApplied(path)
}

// DecodeRefounding reads the transaction with a refounding.
func DecodeRefounding(raw []byte, d tx.Domain) (*Refounding, error) {
	t, err := tx.Decode(raw)
	if err != nil {
		return nil, fmt.Errorf("not a signed refounding: %w", err)
	}
	if len(t.Body.Operations) != 1 || t.Body.Operations[0].GetRefound() == nil {
		return nil, errors.New("the transaction is not a refounding: give the file that \"carbonledger recover plan\" wrote and all have signed")
	}
	id, err := tx.TransactionID(d, raw)
	return &Refounding{Refound: t.Body.Operations[0].GetRefound(), ID: id, Raw: raw}, err
}

// Operation is the Refound, nil where there is none.
func (r *Refounding) Operation() *tx.Refound {
	if r == nil {
		return nil
	}
	return r.Refound
}

// At founds a network as it is after this refounding: its log has the new name and key.
func (r *Refounding) At(f tx.Founding) tx.Founding {
	if r != nil && f.LogOrigin != "" {
		f.LogOrigin, f.LogKey = r.LogOrigin, r.LogKey
	}
	return f
}
