package tx

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Domain-separation tags, one for each kind of signed message, so that a signature of one kind is never valid as
// another. Each ends in a zero byte, so that no tag is a prefix of another.
const (
	transactionTag = "carbonledger/tx/v1\x00"
	dryTag         = "carbonledger/dry/v1\x00"
	orderTag       = "carbonledger/order/v1\x00"
	keyTag         = "carbonledger/key/v1\x00"
	saltTag        = "carbonledger/salt/v1\x00"
	attestTag      = "carbonledger/attest/v1\x00"
	snapshotTag    = "carbonledger/snapshot/v1\x00"
	introduceTag   = "carbonledger/introduce/v1\x00"
	versionTag     = "carbonledger/version/v1\x00"
)

func message(tag string, d Domain, body []byte) []byte {
	m := make([]byte, 0, len(tag)+len(d)+len(body))
	m = append(m, tag...)
	m = append(m, d[:]...)
	return append(m, body...)
}

// NewTransaction signs body with all keys and returns the encoded transaction, ready to submit. If body has no salt,
// one is derived from the first key.
func NewTransaction(d Domain, body *Body, keys ...PrivateKey) ([]byte, error) {
	raw, err := salted(d, body, keys)
	if err != nil {
		return nil, err
	}
	return SignBody(d, raw, nil, keys...)
}

// salted returns the encoding of body. If body has no salt, the encoding has one derived from the first key.
func salted(d Domain, body *Body, keys []PrivateKey) ([]byte, error) {
	if len(keys) == 0 {
		return nil, errors.New("tx: a transaction needs a key to sign with")
	}
	b := *body
	if len(b.Salt) == 0 {
		secret, err := keys[0].saltSecret()
		if err != nil {
			return nil, err
		}
		b.Salt = salt(secret, d, b.Party, b.Reference)
	}
	raw, err := b.Marshal()
	if err != nil {
		return nil, fmt.Errorf("tx: encode the body: %w", err)
	}
	return raw, nil
}

// salt derives a transaction's salt from secret. It is unpredictable without the secret, but deterministic, so that a
// repeated request yields the same transaction.
func salt(secret []byte, d Domain, party, reference string) []byte {
	h := hmac.New(sha256.New, secret)
	h.Write(message(saltTag, d, []byte(party+"\x00"+reference)))
	return h.Sum(nil)[:SaltBytes]
}

// saltSecret returns the HMAC key from which k's salts are derived: normally the private key itself. For an external
// Ed25519 key it is a deterministic signature, which never leaves this process. SM2 signatures are randomized, so an
// external SM2 key gets a random secret, and its salts are reproducible only while the process runs.
func (k PrivateKey) saltSecret() (secret []byte, err error) {
	e := k.external
	if e == nil {
		return k.secret, nil
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case e.saltSecret != nil:
	case k.public.Scheme == Ed25519:
		e.saltSecret, err = k.Sign([]byte(saltTag))
	default:
		e.saltSecret = []byte(rand.Text())
	}
	return e.saltSecret, err
}

// SignBody returns an encoded transaction with the exact bytes of body, the existing signatures in have, and a new
// signature by each key. It lets signers in different places sign in turn.
func SignBody(d Domain, body []byte, have []Signature, keys ...PrivateKey) ([]byte, error) {
	return signBody(transactionTag, d, body, have, keys...)
}

// NewDryRun is like NewTransaction, but returns a transaction that only asks what the outcome would be. It is signed
// under a different tag, so that nobody who sees it can submit it for execution.
func NewDryRun(d Domain, body *Body, keys ...PrivateKey) ([]byte, error) {
	raw, err := salted(d, body, keys)
	if err != nil {
		return nil, err
	}
	return signBody(dryTag, d, raw, nil, keys...)
}

func signBody(tag string, d Domain, body []byte, have []Signature, keys ...PrivateKey) ([]byte, error) {
	t := Transaction{Body: body, Signatures: have}
	for _, k := range keys {
		sig, err := k.Sign(message(tag, d, body))
		if err != nil {
			return nil, err
		}
		t.Signatures = append(t.Signatures, Signature{Key: k.Public(), Signature: sig})
	}
	raw, err := t.Marshal()
	if err != nil {
		return nil, fmt.Errorf("tx: encode the transaction: %w", err)
	}
	if len(raw) > MaxTransactionBytes {
		return nil, fmt.Errorf("tx: the transaction has %d bytes, at most %d are allowed: split its operations", len(raw), MaxTransactionBytes)
	}
	return raw, nil
}

// NewOrder encodes and signs an order.
func NewOrder(d Domain, body *OrderBody, key PrivateKey) (SignedOrder, error) {
	raw, err := body.Marshal()
	if err != nil {
		return SignedOrder{}, fmt.Errorf("tx: encode the order: %w", err)
	}
	sig, err := key.Sign(message(orderTag, d, raw))
	if err != nil {
		return SignedOrder{}, err
	}
	return SignedOrder{Body: raw, Signature: Signature{Key: key.Public(), Signature: sig}}, nil
}

// maxOrderCosignatures bounds the signatures on an order besides the first. It is enough for the strictest signing
// policy, which requires 16 persons.
const maxOrderCosignatures = 15

// Cosign adds the signature of another person of the trading party. The order's ID does not change. Cosigned orders
// need protocol version 3.
func (s *SignedOrder) Cosign(d Domain, key PrivateKey) error {
	public := key.Public()
	same := func(c Signature) bool { return c.Key.Equal(&public) }
	if same(s.Signature) || slices.ContainsFunc(s.Cosignatures, same) {
		return fmt.Errorf("tx: %s has already signed the order: use another person's key", public.String())
	}
	if len(s.Cosignatures) >= maxOrderCosignatures {
		return fmt.Errorf("tx: an order has at most %d signatures", maxOrderCosignatures+1)
	}
	sig, err := key.Sign(message(orderTag, d, s.Body))
	if err != nil {
		return err
	}
	s.Cosignatures = append(s.Cosignatures, Signature{Key: public, Signature: sig})
	return nil
}

// ProveKey returns the public key with a proof of possession: a signature by which the key's holder agrees that it may
// act for party.
func ProveKey(d Domain, party string, key PrivateKey) (ProvenKey, error) {
	sig, err := key.Sign(message(keyTag, d, []byte(party)))
	if err != nil {
		return ProvenKey{}, err
	}
	return ProvenKey{Key: key.Public(), Proof: sig}, nil
}

// AttestMessage returns the message that a validator signs with its node key to attest its running hash at a height,
// and the Raft state that it has stored.
func AttestMessage(d Domain, a *Attestation) []byte {
	body := append(binary.BigEndian.AppendUint64(nil, a.Height), a.Hash...)
	s := &a.Stored
	for _, n := range []uint64{s.Start, s.Run, s.Term, s.Entry, s.EntryTerm, s.Office, s.Executed} {
		body = binary.BigEndian.AppendUint64(body, n)
	}
	return message(attestTag, d, body)
}

// VerifyAttestation checks an attestation against the validator's node key.
func VerifyAttestation(d Domain, a *Attestation, nodeKey []byte) bool {
	key := PublicKey{Scheme: Ed25519, Key: nodeKey}
	return len(a.Hash) == len(ID{}) && key.Validate() == nil && verifyOne(key, AttestMessage(d, a), a.Signature)
}

// NewKnownVersion returns a validator's statement, signed with its node key, that its program supports the ledger's
// rules up to the given protocol version.
func NewKnownVersion(d Domain, validator string, version uint32, nodeKey PrivateKey) (KnownVersion, error) {
	signature, err := nodeKey.Sign(message(versionTag, d, binary.BigEndian.AppendUint32(nil, version)))
	return KnownVersion{Validator: validator, Version: version, Signature: signature}, err
}

// VerifyKnownVersion reports whether k, a validator's statement of the newest protocol version that it supports, is
// signed by nodeKey.
func VerifyKnownVersion(d Domain, k *KnownVersion, nodeKey []byte) bool {
	key := PublicKey{Scheme: Ed25519, Key: nodeKey}
	return key.Validate() == nil && verifyOne(key, message(versionTag, d, binary.BigEndian.AppendUint32(nil, k.Version)), k.Signature)
}

// SnapshotMessage returns the message that a validator signs with its node key to confirm that a snapshot's metadata is
// correct.
func SnapshotMessage(d Domain, s *Snapshot) []byte {
	var body []byte
	for _, n := range []uint64{s.Index, s.Term, s.ConfigurationIndex, s.Height} {
		body = binary.BigEndian.AppendUint64(body, n)
	}
	configuration := sha256.Sum256(s.Configuration)
	return message(snapshotTag, d, append(append(body, configuration[:]...), s.Hash...))
}

// Snapshot is the metadata of a state snapshot: the index and term of the last Raft entry that it includes, the Raft
// configuration at that entry, and the ledger's height and running hash.
type Snapshot struct {
	Index, Term        uint64
	ConfigurationIndex uint64
	Configuration      []byte
	Height             uint64
	Hash               []byte
}

// VerifySnapshot reports whether signature is nodeKey's signature of the snapshot metadata s.
func VerifySnapshot(d Domain, s *Snapshot, signature, nodeKey []byte) bool {
	key := PublicKey{Scheme: Ed25519, Key: nodeKey}
	return len(s.Hash) == len(ID{}) && key.Validate() == nil && verifyOne(key, SnapshotMessage(d, s), signature)
}

// BodyID is the id of a transaction with this body.
func BodyID(d Domain, body *Body) (ID, error) {
	raw, err := body.Marshal()
	if err != nil {
		return ID{}, fmt.Errorf("tx: encode the body: %w", err)
	}
	return bodyID(d, raw), nil
}

// bodyID returns the ID of the transaction with the given encoded body.
func bodyID(d Domain, body []byte) ID { return sha256.Sum256(message(transactionTag, d, body)) }

// IntroduceMessage returns the message that a validator signs with its cosigning key for an introduction (a signed
// validator-set update), which states that these are the network's current validators. It consists of the tag
// "carbonledger/introduce/v1" and a zero byte, the genesis hash, and the SHA-256 of the encoded validators, sorted by
// name and each prefixed with its length as a uvarint.
func IntroduceMessage(d Domain, validators []Validator) ([]byte, error) {
	sorted := slices.Clone(validators)
	slices.SortFunc(sorted, func(a, b Validator) int { return strings.Compare(a.Name, b.Name) })
	var all []byte
	for i := range sorted {
		raw, err := sorted[i].Marshal()
		if err != nil {
			return nil, fmt.Errorf("tx: encode the validator %s: %w", sorted[i].Name, err)
		}
		all = append(binary.AppendUvarint(all, uint64(len(raw))), raw...)
	}
	sum := sha256.Sum256(all)
	return message(introduceTag, d, sum[:]), nil
}

// VerifyIntroduction reports whether signature is cosignKey's signature of an introduction (a signed validator-set
// update) that lists these validators. See IntroduceMessage.
func VerifyIntroduction(d Domain, validators []Validator, cosignKey, signature []byte) bool {
	m, err := IntroduceMessage(d, validators)
	key := PublicKey{Scheme: Ed25519, Key: cosignKey}
	return err == nil && key.Validate() == nil && verifyOne(key, m, signature)
}

// TransactionID decodes a transaction and returns its ID, without verifying its signatures.
func TransactionID(d Domain, raw []byte) (ID, error) {
	t, err := Decode(raw)
	if err != nil {
		return ID{}, err
	}
	return bodyID(d, t.Transaction.Body), nil
}
