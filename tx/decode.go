package tx

import (
	"bytes"
	"reflect"
	"slices"
	"sync"
	"unicode/utf8"
)

const (
	// MaxTransactionBytes bounds an encoded transaction, so that its outcome
	// record fits a log entry of 65,535 bytes.
	MaxTransactionBytes = 60_000
	// MaxOperations bounds the number of operations in a transaction, so that the memory for a decoded transaction
	// stays proportional to its encoded size.
	MaxOperations = 2_000
	// MaxBlockBytes bounds an encoded block.
	MaxBlockBytes = 512 << 10
	// MaxReferenceBytes bounds a reference, the idempotency key that a client chooses.
	MaxReferenceBytes = 32
	// SaltBytes is the required length of the salt in a transaction body.
	SaltBytes    = 16
	maxTextBytes = 256
	// maxValueBytes bounds the value of a parameter.
	maxValueBytes = 2_000
)

// Decoded is a transaction whose encoding is canonical; its signatures are not
// checked yet.
type Decoded struct {
	Transaction Transaction
	Body        Body
}

// Decode decodes a transaction without verifying its signatures. It requires that re-encoding the result gives the same
// bytes, that every string is UTF-8 without hidden characters, and that key schemes, sides and trade methods have known
// values. Its error is a *Rejection. The result keeps references into raw.
func Decode(raw []byte) (*Decoded, error) {
	if len(raw) > MaxTransactionBytes {
		return nil, &Rejection{Reason: TooLarge, Have: MaxTransactionBytes, Want: int64(len(raw))}
	}
	d := new(Decoded)
	if d.Transaction.Unmarshal(raw) != nil || d.Body.Unmarshal(d.Transaction.Body) != nil {
		return nil, &Rejection{Reason: Malformed}
	}
	for i := range d.Body.Operations {
		if d.Body.Operations[i].Operation == nil {
			return nil, &Rejection{Reason: UnknownOperation, Operation: uint32(i)}
		}
	}
	if !encodesTo(&d.Transaction, raw) || !encodesTo(&d.Body, d.Transaction.Body) {
		return nil, &Rejection{Reason: Malformed}
	}
	if r := d.checkFrame(); r != nil {
		return nil, r
	}
	for i := range d.Body.Operations {
		if !checkOperation(&d.Body.Operations[i]) {
			return nil, &Rejection{Reason: Malformed, Operation: uint32(i)}
		}
	}
	return d, nil
}

type encoded interface {
	Size() int
	MarshalToSizedBuffer([]byte) (int, error)
}

// encodeBuffers pools the scratch buffers of encodesTo, which re-encodes every incoming message.
var encodeBuffers = sync.Pool{New: func() any { return new([]byte) }}

// encodesTo reports whether m encodes to exactly raw.
func encodesTo(m encoded, raw []byte) bool {
	if m.Size() != len(raw) {
		return false
	}
	buffer := encodeBuffers.Get().(*[]byte)
	defer encodeBuffers.Put(buffer)
	*buffer = slices.Grow(*buffer, len(raw))
	b := (*buffer)[:len(raw)]
	n, err := m.MarshalToSizedBuffer(b)
	return err == nil && n == len(raw) && bytes.Equal(b, raw)
}

func (d *Decoded) checkFrame() *Rejection {
	switch {
	case len(d.Body.Operations) == 0:
		return &Rejection{Reason: NoOperations}
	case len(d.Body.Operations) > MaxOperations:
		return &Rejection{Reason: TooLarge, Subject: "operations", Have: MaxOperations, Want: int64(len(d.Body.Operations))}
	case len(d.Transaction.Signatures) == 0:
		return &Rejection{Reason: NoSignature}
	case !ValidReference(d.Body.Reference):
		return &Rejection{Reason: BadReference}
	case len(d.Body.Salt) != SaltBytes:
		return &Rejection{Reason: BadSalt, Have: SaltBytes, Want: int64(len(d.Body.Salt))}
	case !validText(d.Body.ChainId, d.Body.Party):
		return &Rejection{Reason: Malformed}
	}
	for i, s := range d.Transaction.Signatures {
		if !wellFormed(s) {
			return &Rejection{Reason: BadSignature}
		}
		for _, other := range d.Transaction.Signatures[:i] {
			if other.Key.Equal(&s.Key) {
				return &Rejection{Reason: Malformed, Subject: "two signatures by one key"}
			}
		}
	}
	return nil
}

func wellFormed(s Signature) bool { return knownKey(&s.Key) && len(s.Signature) == signatureBytes }

// knownKey reports whether k has a known scheme and is no longer than the largest valid key. Whether k is a point on
// the curve is checked later, by the ledger's rules.
func knownKey(k *PublicKey) bool {
	return (k.Scheme == Ed25519 || k.Scheme == SM2) && len(k.Key) <= sm2KeyBytes
}

// ValidReference reports whether s is a valid reference (idempotency key) or application number: 1 to MaxReferenceBytes
// visible ASCII characters.
func ValidReference(s string) bool { return printable(s, MaxReferenceBytes) }

// printable reports whether s consists of visible ASCII characters, without spaces, and 1 <= len(s) <= most.
func printable(s string, most int) bool {
	for i := range len(s) {
		if s[i] <= ' ' || s[i] > '~' {
			return false
		}
	}
	return len(s) >= 1 && len(s) <= most
}

// validText reports whether every string is valid UTF-8 of at most 256 bytes, without hidden characters.
func validText(all ...string) bool {
	for _, s := range all {
		if len(s) > maxTextBytes || !shows(s) {
			return false
		}
	}
	return true
}

// allTextsValid reports whether every string in v, including those in nested structs and slices, passes validText.
func allTextsValid(v reflect.Value) bool {
	switch {
	case v.Kind() == reflect.String:
		return validText(v.String())
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			if !allTextsValid(v.Field(i)) {
				return false
			}
		}
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		for i := range v.Len() {
			if !allTextsValid(v.Index(i)) {
				return false
			}
		}
	}
	return true
}

// shows reports whether s is valid UTF-8 without hidden characters, so that a signer sees exactly the text that is
// signed.
func shows(s string) bool {
	for _, r := range s {
		if !Shows(r) {
			return false
		}
	}
	return utf8.ValidString(s)
}

// Shows reports whether r is allowed in the ledger's texts. It returns false for control characters, line and paragraph
// separators, and invisible characters that change how their neighbours are displayed. The table hidden fixes this set,
// so that replicas built with different Go releases agree on it.
func Shows(r rune) bool {
	if r >= ' ' && r <= '~' {
		return true
	}
	for _, of := range hidden {
		if r >= of[0] && r <= of[1] {
			return false
		}
	}
	return true
}

// DecodeOpeningPage decodes the page of opening balances that a BringForwardPage operation carries. It returns false if
// raw is not canonically encoded or contains an invalid text.
func DecodeOpeningPage(raw []byte) (*OpeningPage, bool) {
	p := new(OpeningPage)
	if p.Unmarshal(raw) != nil || !encodesTo(p, raw) {
		return nil, false
	}
	if !allTextsValid(reflect.ValueOf(p).Elem()) {
		return nil, false
	}
	return p, true
}

// DecodeBlock decodes the block at the given height. It returns false if raw is too large or not canonically encoded,
// or if the block's head is not valid for that height.
func DecodeBlock(raw []byte, height uint64) (*Block, bool) {
	b := new(Block)
	if len(raw) > MaxBlockBytes || b.Unmarshal(raw) != nil || !encodesTo(b, raw) || !b.Head().wellFormed(height) {
		return nil, false
	}
	return b, true
}
