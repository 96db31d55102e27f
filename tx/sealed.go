package tx

import (
	"bytes"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Domain-separation tags for the hashes of sealed bids, which docs/format.md specifies.
const (
	slotTag = "carbonledger/slot/v1\x00"
	sealTag = "carbonledger/seal/v1\x00"
	bidTag  = "carbonledger/bid/v1\x00"
)

// SlotID returns a hash that identifies the session's time slot. It covers the network, the session's name, the slot's
// start and end, and the latest forced recovery as seal records it.
func (m *BiddingSession) SlotID(d Domain, seal *SessionSeal) []byte {
	b := append([]byte(m.Session), 0)
	b = binary.BigEndian.AppendUint64(b, uint64(m.Day.At(m.From)))
	b = binary.BigEndian.AppendUint64(b, uint64(m.Day.At(m.Until)))
	b = binary.BigEndian.AppendUint32(b, seal.Recovery)
	sum := sha256.Sum256(message(slotTag, d, append(b, seal.RecoveryId...)))
	return sum[:]
}

// Digest returns the hash by which a sealed bid refers to this seal. It covers the slot ID, and the party and public
// key of each keeper (an institution that holds one of the keys to the bids).
func (m *SessionSeal) Digest() []byte {
	b := append([]byte(sealTag), m.GetSlot()...)
	for _, k := range m.GetKeepers() {
		b = slices.Concat(b, []byte(k.Party+"\x00"), k.PublicKey)
	}
	sum := sha256.Sum256(b)
	return sum[:]
}

// Keeper returns the party's entry among the keepers, who hold the keys to the session's sealed bids, or nil if the
// party is not one of them.
func (m *SessionSeal) Keeper(party string) *SlotKeeper {
	for i := range m.GetKeepers() {
		if m.Keepers[i].Party == party {
			return &m.Keepers[i]
		}
	}
	return nil
}

// Parties returns the party IDs of the keepers, who hold the keys to the session's sealed bids. It returns nil for a
// nil seal.
func (m *SessionSeal) Parties() (parties []string) {
	for _, k := range m.GetKeepers() {
		parties = append(parties, k.Party)
	}
	return parties
}

// Awaited returns the keepers (key holders) that the session is waiting for: those that have not published their public
// key and, once the bidding slot has ended, those that have not revealed their private key.
func (m *SessionSeal) Awaited() (parties []string) {
	for _, k := range m.GetKeepers() {
		if len(k.PublicKey) == 0 || m.KeysDue != 0 && len(k.PrivateKey) == 0 {
			parties = append(parties, k.Party)
		}
	}
	return parties
}

// Opened reports whether the bidding slot has ended and all keepers have revealed their private keys, so that the
// sealed bids can be decrypted.
func (m *SessionSeal) Opened() bool { return m.GetKeysDue() != 0 && len(m.Awaited()) == 0 }

// Context returns the bytes that bind a bid's commitment and encrypted envelope to the session's seal, the bidding
// party and the bid's reference.
func (m *SealedBid) Context(party string) []byte {
	return slices.Concat([]byte(bidTag), m.Seal, []byte(party+"\x00"+m.Reference+"\x00"))
}

// BidTerms are the secret price and quantity of a sealed bid, with a salt. They must not reach a validator or the
// document service's inbox before the bidding slot ends.
type BidTerms struct {
	Price  Fen
	Tonnes Tonnes
	Salt   [SaltBytes]byte
}

// NewBidTerms returns the salted terms of a bid, where context is the result of SealedBid.Context. The salt is derived
// from key, so that a repeated request yields the same transaction. If key is nil, the salt is random.
func NewBidTerms(price Fen, tonnes Tonnes, context []byte, key *PrivateKey) (BidTerms, error) {
	t := BidTerms{Price: price, Tonnes: tonnes}
	if key == nil {
		rand.Read(t.Salt[:])
		return t, nil
	}
	secret, err := key.saltSecret()
	h := hmac.New(sha256.New, secret)
	h.Write(slices.Concat(context, t.Bytes()))
	copy(t.Salt[:], h.Sum(nil))
	return t, err
}

// Bytes returns the plaintext of a sealed bid's envelope: price and tonnes as 8 bytes each, big endian, then the salt.
func (t BidTerms) Bytes() []byte {
	b := binary.BigEndian.AppendUint64(nil, uint64(t.Price))
	b = binary.BigEndian.AppendUint64(b, uint64(t.Tonnes))
	return append(b, t.Salt[:]...)
}

// Commitment returns the salted hash by which a sealed bid commits to the terms. context is the result of
// SealedBid.Context.
func (t BidTerms) Commitment(context []byte) []byte {
	sum := sha256.Sum256(slices.Concat(context, t.Bytes()))
	return sum[:]
}

// Match reports whether the party's bid commits to these terms, and the price and tonnes are positive and within the
// bid's public maximums.
func (t BidTerms) Match(party string, bid *SealedBid) bool {
	return bytes.Equal(t.Commitment(bid.Context(party)), bid.Commitment) &&
		t.Price > 0 && t.Price <= bid.MaxPrice && t.Tonnes > 0 && t.Tonnes <= bid.MaxTonnes
}

// Code formats the terms as TONNES-PRICE-SALT, the text that a bidder passes to a cosigner.
func (t BidTerms) Code() string { return fmt.Sprintf("%d-%s-%x", int64(t.Tonnes), t.Price, t.Salt) }

// ParseBidTerms parses the TONNES-PRICE-SALT text that BidTerms.Code returns. Its error does not quote the text, which
// is confidential.
func ParseBidTerms(code string) (BidTerms, error) {
	if parts := strings.Split(code, "-"); len(parts) == 3 {
		tonnes, tonnesErr := strconv.ParseInt(parts[0], 10, 64)
		price, priceErr := ParseFen(parts[1])
		salt, saltErr := hex.DecodeString(parts[2])
		if errors.Join(tonnesErr, priceErr, saltErr) == nil && len(salt) == SaltBytes {
			return BidTerms{Price: price, Tonnes: Tonnes(tonnes), Salt: [SaltBytes]byte(salt)}, nil
		}
	}
	return BidTerms{}, errors.New("not the code of a sealed bid, which has the form TONNES-PRICE-SALT with a salt of 32 digits")
}
