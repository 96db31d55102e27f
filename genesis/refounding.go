package genesis

import (
	"errors"
	"fmt"

	"carbonledger/tx"
	"carbonledger/tx/limited"
)

// Refounding is a signed Refound transaction, which restarts the ledger after a permanent loss of quorum (a forced
// recovery). A node needs it in addition to the genesis document. Its validators, log name and log key replace the
// earlier ones, and validators from before it use a different network ID.
type Refounding struct {
	*tx.Refound
	// ID is the transaction's ID. After the recovery it replaces the genesis hash as the network ID among validators.
	ID  tx.ID
	Raw []byte
	// Applied is a signature that proves that the forced recovery was carried out, and not merely signed. It is nil if
	// no such proof is known.
	Applied []byte
}

// ReadRefounding reads a forced-recovery transaction from path, and the proof that it was applied from
// AppliedFile(path), if that exists. It does not verify the transaction's signatures, which only a ledger can do.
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

// DecodeRefounding decodes a signed transaction whose only operation is a Refound (forced recovery). It does not verify
// the signatures.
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

// Operation returns the Refound operation, or nil if r is nil.
func (r *Refounding) Operation() *tx.Refound {
	if r == nil {
		return nil
	}
	return r.Refound
}

// At returns the genesis settings f as they are after this forced recovery: with the recovery's log name and log key.
// It returns f unchanged if r is nil or the network has no log.
func (r *Refounding) At(f tx.Founding) tx.Founding {
	if r != nil && f.LogOrigin != "" {
		f.LogOrigin, f.LogKey = r.LogOrigin, r.LogKey
	}
	return f
}
