package tx

import (
	"crypto/sha256"
	"encoding/binary"
)

// readTag is the domain-separation tag of a signed read request. It keeps such a signature from being valid for a
// transaction.
const readTag = "carbonledger/read/v1\x00"

// ReadMessage returns the message that a party signs to authenticate a request for confidential data. It consists of
// the tag "carbonledger/read/v1" and a zero byte, the genesis hash, the full name of the gRPC method, the SHA-256 of
// the encoded request, and the signing time in milliseconds as 8 bytes, big endian. The last two parts have a fixed
// length, so the encoding is unambiguous.
func ReadMessage(d Domain, method string, request []byte, at Instant) []byte {
	sum := sha256.Sum256(request)
	body := append([]byte(method), sum[:]...)
	return message(readTag, d, binary.BigEndian.AppendUint64(body, uint64(at)))
}

// VerifyRead reports whether signature is key's signature of the ReadMessage for a request. The caller must still check
// that the ledger allows the key to read, and that the signing time is recent.
func VerifyRead(d Domain, key PublicKey, method string, request []byte, at Instant, signature []byte) bool {
	return key.Validate() == nil && verifyOne(key, ReadMessage(d, method, request, at), signature)
}
