package voterchain

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"carbonledger/tx"
)

const signersName = "carbonledger/recovery-signers/v1"

// Signers are the keys that can sign a forced recovery, in the encoding of docs/format.md.
type Signers []byte

// SignerKey is a valid key of a party that can sign a forced recovery.
type SignerKey struct {
	Key tx.PublicKey
	// Person is equal for the keys of one person.
	Person byte
	// First is set if the key can give the party's first signature, and Further if it can give a further one.
	First, Further bool
}

// The bits of an encoded SignerKey's second byte.
const (
	signsFirst = 1 << iota
	signsFurther
)

// NewSigners returns the signers of a network, without any party.
func NewSigners(network tx.Domain) Signers { return appendFields(nil, network[:]) }

// With adds a party, of which a number of persons must sign.
func (s Signers) With(role tx.Role, persons int, keys []SignerKey) Signers {
	party := appendFields(nil, []byte{byte(role), byte(persons)})
	for _, k := range keys {
		var rights byte
		if k.First {
			rights |= signsFirst
		}
		if k.Further {
			rights |= signsFurther
		}
		party = appendFields(party, append([]byte{k.Person, rights, byte(k.Key.Scheme)}, k.Key.Key...))
	}
	return appendFields(s, party)
}

// authorize returns the id of a transaction, if enough persons of a ministry, a registry and an auditor have signed it.
func (s Signers) authorize(t *tx.Decoded) (tx.ID, error) {
	parts, ok := splitFields(s)
	if !ok || len(parts) == 0 || len(parts[0]) != len(tx.Domain{}) {
		return tx.ID{}, errMalformedLink
	}
	network := tx.Domain(parts[0])
	if tx.NewVerifier(network).VerifySignatures(t) != nil {
		return tx.ID{}, errSignature
	}
	for _, role := range []tx.Role{tx.Ministry, tx.Registry, tx.Auditor} {
		if !slices.ContainsFunc(parts[1:], func(party []byte) bool { return agrees(party, role, t.Transaction.Signatures) }) {
			return tx.ID{}, fmt.Errorf("is not signed by enough valid keys of a party with %s", role)
		}
	}
	return t.ID(network), nil
}

// agrees reports whether an encoded party has a role, and whether enough of its persons are among the signers.
func agrees(party []byte, role tx.Role, signatures []tx.Signature) bool {
	parts, ok := splitFields(party)
	if !ok || len(parts) == 0 || len(parts[0]) != 2 || tx.Role(parts[0][0]) != role {
		return false
	}
	first, further := map[byte]bool{}, map[byte]bool{}
	for _, key := range parts[1:] {
		signed := func(s tx.Signature) bool {
			verified := s.Key.Scheme == tx.Ed25519 || s.Key.Scheme == tx.SM2
			return verified && tx.KeyScheme(key[2]) == s.Key.Scheme && bytes.Equal(key[3:], s.Key.Key)
		}
		if len(key) < 3 || !slices.ContainsFunc(signatures, signed) {
			continue
		}
		if key[1]&signsFirst != 0 {
			first[key[0]] = true
		}
		if key[1]&signsFurther != 0 {
			further[key[0]] = true
		}
	}
	for person := range first {
		persons := len(further)
		if !further[person] {
			persons++
		}
		if persons >= int(parts[0][1]) {
			return true
		}
	}
	return false
}

// Attestation is a voter's statement that certain signers were in force while its log had from Since to Until entries.
type Attestation struct {
	Key          Key
	Since, Until uint64
	Signature    [ed25519.SignatureSize]byte
}

// Message returns what the voter signs.
func (a Attestation) Message(origin string, s Signers) []byte {
	sum := sha256.Sum256(s)
	sizes := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, a.Since), a.Until)
	return slices.Concat([]byte(signersName+"\x00"+origin+"\x00"), sizes, sum[:])
}

// Covers reports whether the statement is about a log of this size.
func (a Attestation) Covers(size uint64) bool { return a.Since <= size && size <= a.Until }

// Attested are signers with the voters' statements about them.
type Attested struct {
	Signers Signers
	By      []Attestation
}

// Valid returns the attestation of each voter of a set that has given a valid one.
func (t Attested) Valid(origin string, voters Set) (valid []Attestation) {
	for position, v := range voters.Voters {
		i := slices.IndexFunc(t.By, func(a Attestation) bool { return a.Key == v.Key })
		if i >= 0 && voters.Verify(position, t.By[i].Message(origin, t.Signers), t.By[i].Signature[:]) {
			valid = append(valid, t.By[i])
		}
	}
	return valid
}

// InForce returns an error unless a majority of a set has attested the signers, and one of its voters for this size.
func (t Attested) InForce(origin string, voters Set, size uint64) error {
	valid := t.Valid(origin, voters)
	if len(valid) < voters.Majority() {
		return errors.New("has signers that a majority of the former voters has not attested")
	}
	if !slices.ContainsFunc(valid, func(a Attestation) bool { return a.Covers(size) }) {
		return fmt.Errorf("has signers that no former voter has attested for log size %d", size)
	}
	return nil
}

func (t Attested) appendTo(b []byte) []byte {
	by, _ := binary.Append(nil, binary.BigEndian, t.By) // all fields have a fixed size
	return appendFields(b, t.Signers, by)
}

func readAttested(signers, by []byte) (t Attested, ok bool) {
	t = Attested{Signers: signers, By: make([]Attestation, len(by)/binary.Size(Attestation{}))}
	n, err := binary.Decode(by, binary.BigEndian, t.By)
	return t, err == nil && n == len(by)
}

// SignerHistory is the most recent signers of a log, newest first.
type SignerHistory []Attested

// Encode returns the newest signers that fit into MaxLinkBytes.
func (h SignerHistory) Encode() (b []byte) {
	for _, t := range h {
		longer := t.appendTo(b)
		if len(longer) > MaxLinkBytes {
			break
		}
		b = longer
	}
	return b
}

// DecodeSignerHistory verifies no signature. It returns nil for malformed input, which proves nothing.
func DecodeSignerHistory(b []byte) (h SignerHistory) {
	parts, ok := splitFields(b)
	if !ok || len(parts)%2 != 0 {
		return nil
	}
	for pair := range slices.Chunk(parts, 2) {
		t, ok := readAttested(pair[0], pair[1])
		if !ok {
			return nil
		}
		h = append(h, t)
	}
	return h
}

// Since returns the log size from which the newest signers with a majority are in force, or 0 if none have one.
func (h SignerHistory) Since(origin string, voters Set) (since uint64) {
	for _, t := range h {
		if valid := t.Valid(origin, voters); len(valid) >= voters.Majority() {
			since = valid[0].Since
			for _, a := range valid {
				since = min(since, a.Since)
			}
			break
		}
	}
	return since
}
