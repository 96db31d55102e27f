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

// The hashes of sealed bids are specified in docs/format.md.
const (
	slotTag = "carbonledger/slot/v1\x00"
	sealTag = "carbonledger/seal/v1\x00"
	bidTag  = "carbonledger/bid/v1\x00"
)

// SlotID identifies the session's slot on a network, after the forced recovery that seal names.
func (m *BiddingSession) SlotID(d Domain, seal *SessionSeal) []byte {
	b := append([]byte(m.Session), 0)
	b = binary.BigEndian.AppendUint64(b, uint64(m.Day.At(m.From)))
	b = binary.BigEndian.AppendUint64(b, uint64(m.Day.At(m.Until)))
	b = binary.BigEndian.AppendUint32(b, seal.Recovery)
	sum := sha256.Sum256(message(slotTag, d, append(b, seal.RecoveryId...)))
	return sum[:]
}

// Digest covers the slot, the keepers and their public keys.
func (m *SessionSeal) Digest() []byte {
	b := append([]byte(sealTag), m.GetSlot()...)
	for _, k := range m.GetKeepers() {
		b = slices.Concat(b, []byte(k.Party+"\x00"), k.PublicKey)
	}
	sum := sha256.Sum256(b)
	return sum[:]
}

// Keeper returns a party's entry, or nil if it is not a keeper.
func (m *SessionSeal) Keeper(party string) *SlotKeeper {
	for i := range m.GetKeepers() {
		if m.Keepers[i].Party == party {
			return &m.Keepers[i]
		}
	}
	return nil
}

// Parties lists the keepers. It is empty for a nil seal.
func (m *SessionSeal) Parties() (parties []string) {
	for _, k := range m.GetKeepers() {
		parties = append(parties, k.Party)
	}
	return parties
}

// Awaited lists the keepers whose public key is missing or, after the slot, whose private key is.
func (m *SessionSeal) Awaited() (parties []string) {
	for _, k := range m.GetKeepers() {
		if len(k.PublicKey) == 0 || m.KeysDue != 0 && len(k.PrivateKey) == 0 {
			parties = append(parties, k.Party)
		}
	}
	return parties
}

// Opened reports whether all keepers have revealed their keys.
func (m *SessionSeal) Opened() bool { return m.GetKeysDue() != 0 && len(m.Awaited()) == 0 }

// Context binds the commitment and the envelope of a party's bid to its seal and its reference.
func (m *SealedBid) Context(party string) []byte {
	return slices.Concat([]byte(bidTag), m.Seal, []byte(party+"\x00"+m.Reference+"\x00"))
}

// BidTerms are the true terms of a sealed bid. They must not reach a validator or the inbox before the slot ends.
type BidTerms struct {
	Price  Fen
	Tonnes Tonnes
	Salt   [SaltBytes]byte
}

// NewBidTerms salts the terms of a bid with the given context. The salt is derived from the key, so that a repeated
// request is the same transaction. Without a key it is random.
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

// Bytes is the content of the envelope.
func (t BidTerms) Bytes() []byte {
	b := binary.BigEndian.AppendUint64(nil, uint64(t.Price))
	b = binary.BigEndian.AppendUint64(b, uint64(t.Tonnes))
	return append(b, t.Salt[:]...)
}

// Commitment is the salted hash of the terms in a bid with the given context.
func (t BidTerms) Commitment(context []byte) []byte {
	sum := sha256.Sum256(slices.Concat(context, t.Bytes()))
	return sum[:]
}

// Match reports whether these are the terms to which a party's bid commits, and whether they lie within its bounds.
func (t BidTerms) Match(party string, bid *SealedBid) bool {
	return bytes.Equal(t.Commitment(bid.Context(party)), bid.Commitment) &&
		t.Price > 0 && t.Price <= bid.MaxPrice && t.Tonnes > 0 && t.Tonnes <= bid.MaxTonnes
}

// Code is the text in which a bidder passes the terms to a cosigner: TONNES-PRICE-SALT.
func (t BidTerms) Code() string { return fmt.Sprintf("%d-%s-%x", int64(t.Tonnes), t.Price, t.Salt) }

// ParseBidTerms reads a Code. Its error does not quote the text, which is confidential.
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
