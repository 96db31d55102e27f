// Package checkcode shortens hashes and keys to digits that people can compare by telephone or on paper.
package checkcode

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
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
