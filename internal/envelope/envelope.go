// Package envelope encrypts the terms of a bid to each keeper in turn, with HPKE (RFC 9180). All its functions are
// deterministic. Open decides which bids are void, so its results are part of the protocol: see docs/format.md.
package envelope

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"

	"github.com/cloudflare/circl/hpke"
	"github.com/cloudflare/circl/kem"

	"carbonledger/tx"
)

const (
	keyBytes   = 32
	tagBytes   = 16
	termsBytes = 8 + 8 + tx.SaltBytes
)

// The times of a slot's opening. They are part of the protocol.
const (
	// Wait is how long a session waits for its keepers' private keys.
	Wait tx.Instant = 5 * 60 * 1000
	// Margin is how much of that time is left, at least, when the ledger accepts a ConfirmSlotEnd.
	Margin tx.Instant = 60 * 1000
)

//lint:ignore SA1019 Another KEM would change the envelopes of released protocol versions.
const kemID = hpke.KEM_X25519_HKDF_SHA256

var (
	scheme = kemID.Scheme()
	suite  = hpke.NewSuite(kemID, hpke.KDF_HKDF_SHA256, hpke.AEAD_AES128GCM)
)

// Size is the length of every envelope under a seal.
func Size(seal *tx.SessionSeal) int { return termsBytes + len(seal.Keepers)*(keyBytes+tagBytes) }

func derive(secret []byte, parts ...[]byte) []byte {
	h := hmac.New(sha256.New, secret)
	h.Write(slices.Concat(parts...))
	return h.Sum(nil)
}

// SlotKeys derives a keeper's key pair for a slot from its secret.
func SlotKeys(secret, slot []byte, keeper string) (public, private []byte) {
	private = derive(secret, []byte("carbonledger/slot-key/v1\x00"), slot, []byte(keeper))
	return PublicKey(private), private
}

// PublicKey returns the public half of a private key, or nil if that has the wrong length or is Ambiguous.
func PublicKey(private []byte) []byte {
	if Ambiguous(private) {
		return nil
	}
	return UncheckedPublicKey(private)
}

// Ambiguous reports whether a private key's clamped scalar is below 2^254 + 2^128. The scalars k and 8l - k, where l is
// the order of the group, have the same public key, but open different envelopes whose point lies on the curve's
// twist. Both are valid keys only within that range. A random key is in it with a probability of 2^-126.
func Ambiguous(private []byte) bool {
	// The scalar is little-endian. Clamping sets bit 254 and clears bit 255, so bits 128 to 253 decide.
	return len(private) == keyBytes && [15]byte(private[16:31]) == [15]byte{} && private[31]&0x3f == 0
}

// UncheckedPublicKey is PublicKey that also accepts an Ambiguous key, as protocol version 4 does.
func UncheckedPublicKey(private []byte) []byte {
	key, err := scheme.UnmarshalBinaryPrivateKey(private)
	if err != nil {
		return nil
	}
	public, _ := key.Public().MarshalBinary() // it only copies
	return public
}

// ValidKey reports whether bids can be sealed to a public key, which fails for a point of low order.
func ValidKey(public []byte) bool {
	_, err := wrap(public, nil, nil)
	return err == nil
}

// Seal sets the commitment and the envelope of a party's bid. The first keeper's layer is the innermost.
func Seal(seal *tx.SessionSeal, party string, bid *tx.SealedBid, terms tx.BidTerms) (err error) {
	context := bid.Context(party)
	bid.Commitment, bid.Envelope = terms.Commitment(context), terms.Bytes()
	for _, k := range seal.Keepers {
		if bid.Envelope, err = wrap(k.PublicKey, context, bid.Envelope); err != nil {
			return fmt.Errorf("seal to the key of %q: %w", k.Party, err)
		}
	}
	return nil
}

// wrap adds one layer. Its ephemeral key is derived from the content, which the salt makes unpredictable.
func wrap(public, context, content []byte) ([]byte, error) {
	key, err := scheme.UnmarshalBinaryPublicKey(public)
	if err != nil {
		return nil, err
	}
	sender, err := suite.NewSender(key, context)
	if err != nil {
		return nil, err
	}
	seed := derive(content, []byte("carbonledger/ephemeral/v1\x00"), context)
	encapsulated, sealer, err := sender.Setup(bytes.NewReader(seed))
	if err != nil {
		return nil, err
	}
	ciphertext, err := sealer.Seal(content, nil)
	return append(encapsulated, ciphertext...), err
}

// Opener opens the envelopes of one slot.
type Opener struct {
	keys []kem.PrivateKey
	// rawKeys identifies the keys in the cache.
	rawKeys string
}

// NewOpener takes the keepers' private keys from a seal.
func NewOpener(seal *tx.SessionSeal) (*Opener, error) {
	o := &Opener{}
	for _, k := range slices.Backward(seal.Keepers) {
		key, err := scheme.UnmarshalBinaryPrivateKey(k.PrivateKey)
		if err != nil {
			return nil, fmt.Errorf("the private key of %q: %w", k.Party, err)
		}
		o.keys = append(o.keys, key)
		o.rawKeys += string(k.PrivateKey)
	}
	return o, nil
}

// Open returns the terms of a party's bid. It reports false if the envelope does not open, or if the terms do not
// match the commitment and the bounds.
func (o *Opener) Open(party string, bid *tx.SealedBid) (terms tx.BidTerms, ok bool) {
	content := o.content(bid.Context(party), bid.Envelope)
	if len(content) != termsBytes {
		return terms, false
	}
	terms.Price = tx.Fen(binary.BigEndian.Uint64(content))
	terms.Tonnes = tx.Tonnes(binary.BigEndian.Uint64(content[8:]))
	copy(terms.Salt[:], content[16:])
	return terms, terms.Match(party, bid)
}

// recent has the contents of the envelopes that were opened last, by keys, context and envelope. A leader tries each
// block before it executes it, and dry runs repeat the block's time-driven work.
var (
	recent   = map[[3]string][]byte{}
	recentMu sync.Mutex
)

const maxRecent = 4096

// content removes all layers, or returns nil.
func (o *Opener) content(context, envelope []byte) []byte {
	recentMu.Lock()
	defer recentMu.Unlock()
	input := [3]string{o.rawKeys, string(context), string(envelope)}
	if content, ok := recent[input]; ok {
		return content
	}
	for _, key := range o.keys {
		envelope = unwrap(key, context, envelope)
	}
	if len(recent) == maxRecent {
		clear(recent)
	}
	recent[input] = envelope
	return envelope
}

// unwrap removes one layer, or returns nil.
func unwrap(key kem.PrivateKey, context, layer []byte) []byte {
	receiver, err := suite.NewReceiver(key, context)
	if err != nil || len(layer) < keyBytes {
		return nil
	}
	opener, err := receiver.Setup(layer[:keyBytes:keyBytes]) // the library appends to it
	if err != nil {
		return nil
	}
	content, err := opener.Open(layer[keyBytes:], nil)
	if err != nil {
		return nil
	}
	return content
}
