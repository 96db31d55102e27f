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

// Tags separate what a key may ever sign. Each ends in a zero byte, so that no
// tag is the beginning of another.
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

// NewTransaction encodes and signs a body: the result is what travels. A body without a
// salt gets that of the first key.
func NewTransaction(d Domain, body *Body, keys ...PrivateKey) ([]byte, error) {
	raw, err := salted(d, body, keys)
	if err != nil {
		return nil, err
	}
	return SignBody(d, raw, nil, keys...)
}

// salted encodes a body with its salt.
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

// salt is what nobody without the key can guess, and the same each time: so the same
// request is the same transaction again.
func salt(secret []byte, d Domain, party, reference string) []byte {
	h := hmac.New(sha256.New, secret)
	h.Write(message(saltTag, d, []byte(party+"\x00"+reference)))
	return h.Sum(nil)[:SaltBytes]
}

// saltSecret is the key of salts. For an external key it is a signature that never leaves this process. Ed25519 gives
// the same one each time. SM2 signatures are random, so salts repeat only while the process runs, and random bytes do.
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

// SignBody adds signatures to the exact bytes of a body, for keys that are not
// all in one place.
func SignBody(d Domain, body []byte, have []Signature, keys ...PrivateKey) ([]byte, error) {
	return signBody(transactionTag, d, body, have, keys...)
}

// NewDryRun is a transaction that only asks what the ledger would answer: its signatures hold
// for nothing else, so that nobody who sees it can book it.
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
		return nil, fmt.Errorf("tx: the transaction has %d bytes, at most %d are taken: split its operations", len(raw), MaxTransactionBytes)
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

// maxOrderCosignatures lets an order meet the strictest policy, of 16 persons.
const maxOrderCosignatures = 15

// Cosign adds the signature of a further person of the trader. The order's ID stays. It needs protocol version 3.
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

// ProveKey shows that the holder of key wants it to act for party.
func ProveKey(d Domain, party string, key PrivateKey) (ProvenKey, error) {
	sig, err := key.Sign(message(keyTag, d, []byte(party)))
	if err != nil {
		return ProvenKey{}, err
	}
	return ProvenKey{Key: key.Public(), Proof: sig}, nil
}

// AttestMessage is what a validator signs with its node key to say that it had
// the running hash at the height, and what it has stored.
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

// NewKnownVersion signs with a validator's node key up to which version its program knows
// the rules of the ledger.
func NewKnownVersion(d Domain, validator string, version uint32, nodeKey PrivateKey) (KnownVersion, error) {
	signature, err := nodeKey.Sign(message(versionTag, d, binary.BigEndian.AppendUint32(nil, version)))
	return KnownVersion{Validator: validator, Version: version, Signature: signature}, err
}

// VerifyKnownVersion checks it against the validator's node key.
func VerifyKnownVersion(d Domain, k *KnownVersion, nodeKey []byte) bool {
	key := PublicKey{Scheme: Ed25519, Key: nodeKey}
	return key.Validate() == nil && verifyOne(key, message(versionTag, d, binary.BigEndian.AppendUint32(nil, k.Version)), k.Signature)
}

// SnapshotMessage is what a validator signs with its node key to say that a
// snapshot has a true label: see Snapshot.
func SnapshotMessage(d Domain, s *Snapshot) []byte {
	var body []byte
	for _, n := range []uint64{s.Index, s.Term, s.ConfigurationIndex, s.Height} {
		body = binary.BigEndian.AppendUint64(body, n)
	}
	configuration := sha256.Sum256(s.Configuration)
	return message(snapshotTag, d, append(append(body, configuration[:]...), s.Hash...))
}

// Snapshot is what the label of a snapshot of a validator's state says: the newest
// entry of Raft's log that it holds, the configuration of voters there, and the head
// of the ledger.
type Snapshot struct {
	Index, Term        uint64
	ConfigurationIndex uint64
	Configuration      []byte
	Height             uint64
	Hash               []byte
}

// VerifySnapshot checks a signature of a label against the validator's node key.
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

// bodyID is the id of a transaction with this body.
func bodyID(d Domain, body []byte) ID { return sha256.Sum256(message(transactionTag, d, body)) }

// IntroduceMessage is what a validator signs with its cosigning key to say that
// these are the network's validators now: the tag "carbonledger/introduce/v1"
// and a zero byte, the genesis hash, and SHA-256 of the encoded validators, each
// after its length as uvarint, in ascending order of their names.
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

// VerifyIntroduction checks a signature over IntroduceMessage against a
// validator's cosigning key.
func VerifyIntroduction(d Domain, validators []Validator, cosignKey, signature []byte) bool {
	m, err := IntroduceMessage(d, validators)
	key := PublicKey{Scheme: Ed25519, Key: cosignKey}
	return err == nil && key.Validate() == nil && verifyOne(key, m, signature)
}

// TransactionID reads the id of an encoded transaction, without verifying it.
func TransactionID(d Domain, raw []byte) (ID, error) {
	t, err := Decode(raw)
	if err != nil {
		return ID{}, err
	}
	return bodyID(d, t.Transaction.Body), nil
}
