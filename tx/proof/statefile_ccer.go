package proof

import (
	"bytes"
	"encoding/binary"
	"errors"

	"carbonledger/tx"
)

const rangeCCERHolding = 0x27

// DecodeCCERHolding reads the record of what a party owns of a batch of CCER, pledged and frozen units included. It
// returns nil for another kind of record. Without a value the party owned none.
func DecodeCCERHolding(key, value []byte) (*tx.ReductionHolding, error) {
	if len(key) == 0 || key[0] != rangeCCERHolding {
		return nil, nil
	}
	party, batch, ok := bytes.Cut(key[1:], []byte{0})
	if !ok || len(value)%8 != 0 {
		return nil, errors.New("proof: the record is not a valid holding of CCER")
	}
	h := &tx.ReductionHolding{Party: string(party), Batch: string(batch)}
	if len(value) > 0 { // a later release may append numbers
		h.Tonnes = tx.Tonnes(binary.BigEndian.Uint64(value))
	}
	return h, nil
}
