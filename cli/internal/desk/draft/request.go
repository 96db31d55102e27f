package draft

import (
	"context"
	"errors"
	"fmt"
	"time"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/tx"
)

// Errors of Import.
var (
	ErrNotARequest = errors.New("not a signature request or signed transaction of this network")
	ErrDeclined    = errors.New("the caller declined the file")
)

// Inspection looks at what a file asks for before the key is used on it. It returns the draft's note, or declines.
type Inspection func(party string, operations []tx.Operation) (note any, ok bool)

// Export returns a circulating draft as a file. What came from the command line stays in that format.
func (d *Draft) Export() (name string, content []byte, err error) {
	name = fmt.Sprintf("%.8s-%d", d.Parts[0].ID.String(), len(d.Signers()))
	if d.Route == Unchecked && len(d.Parts) == 1 {
		content, err = d.Parts[0].signed.Marshal()
		return name + pendingSuffix, content, err
	}
	parts := make([]cosigning.Part, len(d.Parts))
	for i, p := range d.Parts {
		if parts[i], err = cosigning.NewPart(p.signed, p.dry); err != nil {
			return "", nil, err
		}
	}
	content, err = cosigning.Encode(parts)
	return name + ".request.json", content, err
}

// Import makes a draft of a file that Export or the command line wrote, and tries it in a dry run if it can.
func (s *Store) Import(ctx context.Context, content []byte, inspect Inspection) (Draft, error) {
	parts, err := s.readRequest(content)
	if err != nil {
		return Draft{}, fmt.Errorf("%w (%v)", ErrNotARequest, err)
	}
	d := Draft{ID: newID(), Created: time.Now(), Parts: parts}
	var ok bool
	if d.Note, ok = inspect(parts[0].Body.Party, d.Operations()); !ok {
		return Draft{}, ErrDeclined
	}
	if err := s.dryRun(ctx, &d); err != nil {
		return d, err
	}
	s.put(&d)
	return d, nil
}

func (s *Store) readRequest(content []byte) ([]Part, error) {
	encoded, err := cosigning.Decode(content)
	if err != nil {
		return nil, err
	}
	parts := make([]Part, len(encoded))
	for i, t := range encoded {
		var dry tx.Transaction
		p, err := readPart(s.Domain, t.Signed)
		if err := errors.Join(err, dry.Unmarshal(t.DryRun)); err != nil {
			return nil, err
		}
		p.dry = dry.Signatures
		parts[i] = p
		if p.Body.ChainId != s.ChainID || p.Body.Party != parts[0].Body.Party || len(p.Operations()) == 0 {
			return nil, fmt.Errorf("transaction %d is empty, or for another chain or party", i+1)
		}
	}
	return parts, nil
}
