package proof

import (
	"bytes"
	"encoding/binary"
	"errors"

	"carbonledger/tx"
)

const rangeCCERHolding = 0x27

// DecodeCCERHolding decodes the state record of a party's holding of one CCER batch, which includes pledged and frozen
// units. It returns nil for another kind of record. An empty value gives a holding of 0 tonnes.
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
