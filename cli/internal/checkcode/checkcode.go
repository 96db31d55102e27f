// Package checkcode shortens hashes and keys to digits that people can compare by telephone or on paper.
package checkcode

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"carbonledger/tx"
)

// OfHash returns 24 decimal digits of a hash, about 80 bits.
func OfHash(hash [32]byte) string {
	groups := make([]string, 6)
	for i := range groups {
		groups[i] = fmt.Sprintf("%04d", binary.BigEndian.Uint32(hash[4*i:])%10_000)
	}
	return strings.Join(groups, " ")
}

// OfKey is the check code of a key.
func OfKey(key tx.PublicKey) string { return OfHash(sha256.Sum256([]byte(key.String()))) }

// OfAccount is the check code of a new account's details and keys. It leaves out the keys' proofs, because SM2
// signatures are random.
func OfAccount(o tx.OpenAccount) string {
	o.Document, o.Files = "", nil // the opener adds them after the applicant has sealed its letter
	o.Keys = slices.Clone(o.Keys)
	for i := range o.Keys {
		o.Keys[i].Proof = nil
	}
	encoded, _ := o.Marshal() // it has no field that can fail
	return OfHash(sha256.Sum256(encoded))
}
