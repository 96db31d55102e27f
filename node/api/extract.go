package api

import (
	"context"
	"errors"
	"slices"

	"google.golang.org/grpc/metadata"

	"carbonledger/internal/voterchain"
	"carbonledger/node/internal/extract"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// ExtractSigner is a Backend that can have extracts signed by a majority of the validators. With a Backend that
// cannot, a party gets no proof or statement page that would show another party's operations.
type ExtractSigner interface {
	// SignExtracts returns one signed extract for each of at most 1,000 extracts.
	SignExtracts(ctx context.Context, extracts []*tx.Extract) ([]tx.SignedExtract, error)
}

// extractPageSigner is an ExtractSigner that answers in time even if the validators' keys sign slowly.
type extractPageSigner interface {
	ExtractSigner
	// SignExtractPage signs the first extracts, at least one. With together, they may share their signatures.
	SignExtractPage(ctx context.Context, extracts []*tx.Extract, together bool) ([]tx.SignedExtract, error)
}

// metadataExtractPages, with the value 1, says that the sender verifies page proofs. It is not a field of the request,
// because earlier validators refuse a signed request with an unknown field.
const metadataExtractPages = "carbonledger-extract-pages"

// WithExtractPages returns a context in which ListStatement asks each validator for one signature of a page, and not
// one of each extract. That is much faster with keys in a device, but release 4f746d7 cannot verify such extracts.
func WithExtractPages(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, metadataExtractPages, "1")
}

// signExtracts returns the encoded SignedExtract of the first extracts: at least one, and all if time allows.
func (s *Server) signExtracts(ctx context.Context, extracts ...*tx.Extract) (encoded [][]byte, err error) {
	if len(extracts) == 0 {
		return nil, nil
	}
	if s.copy != nil {
		return nil, notOnCopy("this proof needs an extract that the validators sign, which an audited copy cannot make: ask a validator")
	}
	signer, ok := s.backend.(ExtractSigner)
	if !ok {
		return nil, noProof(errors.New("this node cannot have extracts signed: query another node"))
	}
	ctx, cancel := bounded(ctx)
	defer cancel()
	var signed []tx.SignedExtract
	if pages, ok := signer.(extractPageSigner); ok {
		together := slices.Contains(metadata.ValueFromIncomingContext(ctx, metadataExtractPages), "1")
		signed, err = pages.SignExtractPage(ctx, extracts, together)
	} else {
		signed, err = signer.SignExtracts(ctx, extracts)
	}
	if err != nil {
		return nil, noProof(err)
	}
	encoded = make([][]byte, len(signed))
	for i := range signed {
		if encoded[i], err = signed[i].Marshal(); err != nil {
			return nil, broken(err)
		}
	}
	return encoded, nil
}

// SignExtract returns the encoded SignedExtract of an extract that a module has computed.
func (s *Server) SignExtract(ctx context.Context, e *tx.Extract) ([]byte, error) {
	signed, err := s.signExtracts(ctx, e)
	if err != nil {
		return nil, err
	}
	return signed[0], nil
}

// proofWithExtract returns the proof of a log entry, in which the extract, if any, takes the entry's place. Verifiers
// expect the checkpoint's validators to have signed it, so it is signed again if they changed in the meantime.
func (s *Server) proofWithExtract(ctx context.Context, index uint64, e *tx.Extract) (*proof.Receipt, error) {
	var signed [][]byte
	for signedUnder := ""; ; {
		r, err := s.backend.Proof(ctx, index)
		if err != nil {
			return nil, noProof(err)
		}
		if e == nil {
			return r, nil
		}
		_, chain := voterchain.Cut(r.Checkpoint)
		if signed != nil && chain == signedUnder {
			r.Record = signed[0]
			return r, nil
		}
		if signed, err = s.signExtracts(ctx, e); err != nil {
			return nil, err
		}
		signedUnder = chain
	}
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
