package draft

import (
	"context"
	"errors"
	"fmt"
	"time"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/tx"
)

// ErrNotARequest is the error of Read.
var ErrNotARequest = errors.New("not a signature request or signed transaction of this network")

// Export returns a circulating draft as a file. What came from the command line stays in that format.
func (d *Draft) Export() (name string, content []byte, err error) {
	name = fmt.Sprintf("%.8s-%d", d.Parts[0].ID.String(), len(d.Signers()))
	if (d.Route == Unchecked || d.fromCommandLine()) && len(d.Parts) == 1 || d.IsRecovery() {
		content, err = d.Parts[0].signed.Marshal()
		return name + pendingSuffix, content, err
	}
	parts, err := d.series().Parts()
	if err == nil {
		content, err = cosigning.Encode(parts, d.Parties, d.Height)
	}
	return name + ".request.json", content, err
}

// Read returns the content of a file that Export or the command line wrote. It does not use the key.
func (s *Store) Read(content []byte) (Draft, error) {
	parts, err := s.readRequest(content)
	if errors.Is(err, tx.ErrLaterRelease) {
		return Draft{}, err
	}
	if err != nil {
		return Draft{}, fmt.Errorf("%w (%v)", ErrNotARequest, err)
	}
	return Draft{Parts: parts, Parties: cosigning.Parties(content), Height: cosigning.Height(content)}, nil
}

// Import adds what Read or Of returned to the store, and tries it in a dry run if it can.
func (s *Store) Import(ctx context.Context, d *Draft) error {
	d.ID, d.Created = newID(), time.Now()
	err := s.dryRun(ctx, d)
	if err == nil {
		s.put(d)
	}
	return err
}

func (s *Store) readRequest(content []byte) ([]Part, error) {
	encoded, err := cosigning.Decode(content)
	if err != nil {
		return nil, err
	}
	parts := make([]Part, len(encoded))
	for i, t := range encoded {
		if cosigning.ReadLater(s.Domain, t.Signed) != nil {
			return nil, cosigning.ErrLater
		}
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
