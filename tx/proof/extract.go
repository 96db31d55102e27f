package proof

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"strings"

	"carbonledger/internal/extractpage"
	"carbonledger/tx"
)

// A party that may not read a whole log record gets an extract of it instead: its own operations and the record's leaf
// hash, signed by a majority of the validators. Any proof file may hold a signed extract in place of a record.

// extractTag is the domain-separation tag of the message that validators sign for an extract of a log record.
const extractTag = "carbonledger/extract/v1\x00"

// extractPrefix is the protobuf tag of SignedExtract's first field. No encoded OutcomeRecord begins with it, so it
// tells the two apart.
const extractPrefix = "\xa2\x06"

// MaxExtractBytes bounds an encoded SignedExtract.
const MaxExtractBytes = 128 << 10

// IsExtract reports whether record, taken from a proof file, is a signed extract (the part of a log record that one
// party may read) and not a whole outcome record.
func IsExtract(record []byte) bool { return bytes.HasPrefix(record, []byte(extractPrefix)) }

// ExtractMessage returns the message that a validator signs to vouch for an encoded tx.Extract. origin is the log's
// name.
func ExtractMessage(origin string, extract []byte) []byte {
	return append([]byte(extractTag+origin+"\x00"), extract...)
}

// DecodeExtract decodes a signed extract without verifying its signatures: use Policy.OpenExtract for that. Both
// functions drop any parts that a later release added: see IsLater.
func DecodeExtract(record []byte) (*tx.Extract, error) {
	signed, err := decodeSigned(record)
	if err != nil {
		return nil, err
	}
	return tx.ReadExtract(signed.Extract)
}

func decodeSigned(record []byte) (*tx.SignedExtract, error) {
	if len(record) > MaxExtractBytes {
		return nil, fmt.Errorf("proof: an extract of %d bytes: the limit is %d", len(record), MaxExtractBytes)
	}
	return decodeSignedOfAnySize(record)
}

func decodeSignedOfAnySize(record []byte) (*tx.SignedExtract, error) {
	signed := new(tx.SignedExtract)
	if signed.Unmarshal(record) != nil {
		return nil, errors.New("proof: the extract cannot be decoded")
	}
	if again, err := signed.Marshal(); (err != nil || !bytes.Equal(again, record)) && !IsLater(record) {
		return nil, errors.New("proof: the extract is not in canonical encoding")
	}
	return signed, nil
}

// OpenExtract verifies a signed extract (the part of a log record that one party may read), and returns it with the
// names of the validators that signed it. More than half of the policy's validators must have signed, and they must
// satisfy its quorum. External witnesses cannot read the log, so they count as having signed: they vouch instead for
// the checkpoint that covers the extract's leaf.
func (p *Policy) OpenExtract(record []byte) (*tx.Extract, []string, error) {
	signed, err := decodeSigned(record)
	if err != nil {
		return nil, nil, err
	}
	signers, err := p.extractSigners(signed)
	if err != nil && signed.Size() != len(record) { // an unknown field may define another way to sign
		return nil, nil, errors.New("proof: this program cannot check the extract's signatures" + orLater)
	}
	e, unread := tx.ReadExtract(signed.Extract)
	if err != nil {
		return nil, nil, fmt.Errorf("proof: the extract of entry %d %w", e.GetIndex(), err)
	}
	return e, signers, unreadable(record, unread)
}

// extractSigners verifies that enough of the policy's validators signed an extract, and returns their cosigner names.
// Its error text has no subject, so that the caller can put the extract's name in front.
func (p *Policy) extractSigners(signed *tx.SignedExtract) (signers []string, err error) {
	present := map[string]bool{}        // witness name → signed
	validators := map[string][]string{} // validator → witness names
	count := 0
	for name, v := range p.witnesses {
		validator, ours := strings.CutPrefix(v.Name(), p.Origin()+"/")
		if present[name] = !ours; ours {
			validators[validator] = append(validators[validator], name)
			count++
		}
	}
	message := ExtractMessage(p.Origin(), signed.Extract)
	if len(signed.PageProof) > 0 {
		if message, err = extractpage.Message(p.Origin(), signed.Extract, signed.PageProof); err != nil {
			return nil, fmt.Errorf("is not signed: %w", err)
		}
	}
	for _, s := range signed.Signatures {
		names := validators[s.Validator]
		verified := false
		for _, name := range names {
			key := p.witnessKeys[name]
			if !present[name] && len(key) == ed25519.PublicKeySize && ed25519.Verify([]byte(key), message, s.Signature) {
				present[name] = true
				verified = true
				signers = append(signers, CosignerName(p.Origin(), s.Validator))
			}
		}
		if len(names) > 0 && !verified {
			return nil, fmt.Errorf("has an invalid or repeated signature of %s", s.Validator)
		}
	}
	if len(signers) <= count/2 || p.quorum != "none" && !p.satisfied(p.quorum, present) {
		return nil, fmt.Errorf("%w: %d of the policy's %d validators signed it", ErrLacking, len(signers), count)
	}
	return signers, nil
}

// verifyExtract verifies a receipt that holds a signed extract instead of a whole record: the extract's signatures, and
// its inclusion under c. The caller has already verified c and its cosignatures.
func (r *Receipt) verifyExtract(p *Policy, c Checkpoint, cosignatures []Cosignature) (*Proven, error) {
	e, signers, err := p.OpenExtract(r.Record)
	if err != nil {
		return nil, err
	}
	if e.Index != r.Index {
		return nil, fmt.Errorf("proof: the extract is of entry %d, the receipt of entry %d", e.Index, r.Index)
	}
	if err := VerifyInclusion(r.Index, c.Size, Hash(e.Leaf), r.Path, c.Root); err != nil {
		return nil, err
	}
	return &Proven{
		Record: e.Record(), Checkpoint: c, Cosignatures: cosignatures, Extract: e, ExtractSigners: signers,
		Later: IsLater(r.Record),
	}, nil
}

// open returns the leaf hash of a statement entry. If the entry holds an extract instead of a whole record, open
// verifies that it is signed and is for party, and also returns it. Otherwise the extract is nil.
func (s *Statement) open(p *Policy, party string) (*tx.Extract, Hash, error) {
	if !IsExtract(s.Record) {
		return nil, LeafHash(s.Record), nil
	}
	e, _, err := p.OpenExtract(s.Record)
	if err != nil {
		return nil, Hash{}, err
	}
	if e.Party != party || e.Index != s.Index {
		return nil, Hash{}, fmt.Errorf("it holds the extract of log entry %d for %q, not of %d for %q", e.Index, e.Party, s.Index, party)
	}
	return e, Hash(e.Leaf), nil
}
