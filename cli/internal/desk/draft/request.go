package draft

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"carbonledger/internal/textfile"
	"carbonledger/tx"
)

// request is the file in which a draft goes from one signer to the next. Besides the signatures it carries those for
// a dry run, so that each signer learns whether the ledger would accept the transactions or needs more signers.
type request struct {
	Format       string        `json:"format"`
	Transactions []requestPart `json:"transactions"`
}

type requestPart struct {
	// Both are an encoded Transaction. That of DryRun has no body.
	Signed []byte `json:"signed"`
	DryRun []byte `json:"dry_run"`
}

const (
	requestFormat = "carbonledger-signature-request/1"
	// MaxParts is how many transactions a file may hold. The largest verification has about 150 small ones.
	MaxParts        = 300
	maxRequestBytes = 200 * tx.MaxTransactionBytes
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
	r := request{Format: requestFormat}
	for _, p := range d.Parts {
		signed, err := p.signed.Marshal()
		dry, dryErr := (&tx.Transaction{Signatures: p.dry}).Marshal()
		if err := errors.Join(err, dryErr); err != nil {
			return "", nil, err
		}
		r.Transactions = append(r.Transactions, requestPart{signed, dry})
	}
	content, err = json.MarshalIndent(r, "", "  ")
	return name + ".request.json", append(content, '\n'), err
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
	if len(content) > maxRequestBytes {
		return nil, errors.New("the file is too large")
	}
	r := request{Format: requestFormat, Transactions: []requestPart{{Signed: content}}}
	// A transaction whose body has 123 bytes begins with a line feed and a brace, but is no valid JSON.
	if text := bytes.TrimSpace(textfile.DecodeIfText(content)); json.Valid(text) {
		r = request{}
		if err := json.Unmarshal(text, &r); err != nil {
			return nil, err
		}
	}
	if r.Format != requestFormat || len(r.Transactions) == 0 || len(r.Transactions) > MaxParts {
		return nil, fmt.Errorf("expected the format %s with 1 to %d transactions", requestFormat, MaxParts)
	}
	parts := make([]Part, len(r.Transactions))
	for i, t := range r.Transactions {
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
