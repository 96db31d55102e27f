package proof

import (
	"bytes"
	"errors"
	"fmt"

	"carbonledger/tx"
)

// openAnnexes verifies that the validators signed the statement's annexes (extra data for computing account movements)
// for exactly its entries, and returns them merged, or nil if there are none. before is the number of the party's
// entries that precede the file, and leaves holds the leaf hashes of the file's entries.
func (s *StatementFile) openAnnexes(p *Policy, before uint64, leaves []Hash) (joined *tx.Annex, _ error) {
	for i, raw := range s.Annexes {
		e, err := p.openAnnex(raw)
		if err != nil {
			return nil, fmt.Errorf("proof: annex %d of the statement %w", i+1, err)
		}
		if joined == nil {
			joined = &tx.Annex{After: before, Opening: e.Annex.Opening}
		}
		after := before + uint64(len(joined.Entries))
		joined.Entries = append(joined.Entries, e.Annex.Entries...)
		var leaf []byte // stays nil for a period without entries
		if n := len(joined.Entries); n > 0 && n <= len(leaves) {
			leaf = leaves[n-1][:]
		}
		if e.Party != s.Party || e.Annex.After != after || !bytes.Equal(e.Annex.Leaf, leaf) {
			return nil, fmt.Errorf("proof: annex %d belongs to another statement, or is out of order", i+1)
		}
	}
	if joined != nil && len(joined.Entries) != len(leaves) {
		return nil, fmt.Errorf("proof: the annexes cover %d of the statement's %d entries", len(joined.Entries), len(leaves))
	}
	return joined, nil
}

// openAnnex decodes one signed annex of a statement and verifies its signatures. Its error text has no subject, such as
// "cannot be decoded", so that the caller can put the annex's name in front.
func (p *Policy) openAnnex(raw []byte) (*tx.Extract, error) {
	e := new(tx.Extract)
	signed, err := decodeSignedOfAnySize(raw)
	if err != nil || e.Unmarshal(signed.Extract) != nil || e.Annex == nil {
		return nil, errors.New("cannot be decoded")
	}
	_, err = p.extractSigners(signed)
	return e, err
}
