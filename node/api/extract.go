package api

import (
	"context"
	"errors"

	"carbonledger/node/internal/extract"
	"carbonledger/tx"
)

// ExtractSigner is a Backend that can have extracts signed by a majority of the validators. With a Backend that
// cannot, a party gets no proof or statement page that would show another party's operations.
type ExtractSigner interface {
	// SignExtracts returns one signed extract for each of at most 1,000 extracts.
	SignExtracts(ctx context.Context, extracts []*tx.Extract) ([]tx.SignedExtract, error)
}

// signExtracts returns the encoded SignedExtract of each extract.
func (s *Server) signExtracts(ctx context.Context, extracts ...*tx.Extract) ([][]byte, error) {
	if len(extracts) == 0 {
		return nil, nil
	}
	signer, ok := s.backend.(ExtractSigner)
	if !ok {
		return nil, noProof(errors.New("this node cannot have extracts signed: query another node"))
	}
	ctx, cancel := bounded(ctx)
	defer cancel()
	signed, err := signer.SignExtracts(ctx, extracts)
	if err != nil {
		return nil, noProof(err)
	}
	encoded := make([][]byte, len(signed))
	for i := range signed {
		if encoded[i], err = signed[i].Marshal(); err != nil {
			return nil, broken(err)
		}
	}
	return encoded, nil
}

// extractOf returns the reader's extract of a log entry, or nil if it may read the whole entry. Every answer that
// shows a log entry to a party goes through it.
func (a *access) extractOf(index uint64, entry []byte) (*tx.Extract, error) {
	if a.reach == all {
		return nil, nil
	}
	record, err := tx.DecodeRecord(entry)
	if err != nil || record.Receipt == nil {
		return nil, err
	}
	_, readable, err := a.figures(record.Receipt, record.Transaction)
	if err != nil {
		return nil, err
	}
	ledger, ok := a.view.(extract.Ledger)
	if !ok {
		ledger = noDocuments{}
	}
	return extract.Make(ledger, entry, extract.Request{Index: index, Party: a.party, WithholdFigures: !readable})
}

// extractAt is extractOf for the entry at an index of the log.
func (a *access) extractAt(index uint64) (e *tx.Extract, err error) {
	if a.reach == all {
		return nil, nil
	}
	err = a.view.Entries(index, index+1, func(_ uint64, entry []byte) error {
		e, err = a.extractOf(index, entry)
		return err
	})
	return e, err
}

// noDocuments stands in for a View that cannot look documents up: operations that name only one stay hidden.
type noDocuments struct{}

func (noDocuments) FreezeHolder(string) (string, error) { return "", nil }
func (noDocuments) Pledgor(string) (string, error)      { return "", nil }
