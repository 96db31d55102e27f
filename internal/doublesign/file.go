package doublesign

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"carbonledger/tx"
)

const (
	// Path is where a validator serves its proofs as a JSON list, beside the log's checkpoint.
	Path = "double-signing"
	// MaxProofs bounds that list, and MaxBytes the file of one proof.
	MaxProofs = 64
	MaxBytes  = 4 << 10
)

// Parse reads the file of one proof, or a list of proofs. It verifies nothing.
func Parse(text []byte) (all []Proof, err error) {
	if len(text) > MaxProofs*MaxBytes {
		return nil, fmt.Errorf("it has more than %d bytes", MaxProofs*MaxBytes)
	}
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("[")) {
		err = json.Unmarshal(text, &all)
	} else {
		all = make([]Proof, 1)
		err = json.Unmarshal(text, &all[0])
	}
	if err == nil && len(all) > MaxProofs {
		err = fmt.Errorf("it has more than %d proofs", MaxProofs)
	}
	if err != nil {
		return nil, err
	}
	return all, nil
}

// ErrUnknownKey reports a proof whose signatures hold, but are not by a known validator.
var ErrUnknownKey = errors.New("no trusted list of validators has the key that signed both hashes")

// Attribute is Verify for a proof from anyone. It replaces the proof's names, which are not signed, with the one that
// the trusted validators have for its key.
func (p *Proof) Attribute(d tx.Domain, trusted []tx.Validator, recoveries []tx.Refound) error {
	name := ""
	i := slices.IndexFunc(trusted, func(v tx.Validator) bool { return bytes.Equal(v.NodeKey, p.NodeKey) })
	if i >= 0 {
		name = trusted[i].Name
	}
	p.First.Validator = name
	p.Second.Validator = name
	err := p.Verify(d, recoveries)
	if err == nil && i < 0 {
		return ErrUnknownKey
	}
	return err
}
