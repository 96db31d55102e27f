package api

import (
	"context"
	"errors"
	"strings"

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
	_, readable, err := a.figures(record.Receipt)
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

// thirdParty splits the subject of a refusal whose figures may be those of a party other than the sender, such as
// "money of e01" or "CEA22 of e01". owner is empty for any other receipt.
func thirdParty(r *tx.Receipt) (what, owner string) {
	const of = " of "
	i := strings.LastIndex(r.Subject, of)
	if i < 0 || r.Have == 0 && r.Want == 0 || r.Subject[i+len(of):] == r.Party {
		return "", ""
	}
	what, owner = r.Subject[:i], r.Subject[i+len(of):]
	if _, inner, prepared := strings.Cut(what, ": "); prepared { // "prepared operation 0: CEA22"
		what = inner
	}
	return what, owner
}

// figures returns whose figures a refusal holds, and whether the reader may read them if it may read the receipt.
func (a *access) figures(r *tx.Receipt) (owner string, readable bool, err error) {
	what, owner := thirdParty(r)
	if owner == "" {
		return r.Party, true, nil
	}
	if _, isParty, err := a.view.Party(owner); err != nil || !isParty {
		return r.Party, err == nil, err
	}
	method := "ListHoldings"
	switch {
	case strings.Contains(what, "money"):
		method = "ListMoney"
	case r.Reason == tx.InsufficientHolding && !a.view.HasInstrument(what):
		method = "ListReductionHoldings"
	}
	readable, err = a.sees(method, owner)
	return owner, readable, err
}

// clearFigures also clears the work and storage used, which depend on the records that the transaction read.
func clearFigures(r *tx.Receipt) { r.Have, r.Want, r.Work, r.Stored = 0, 0, 0, 0 }

// withhold clears the figures of a refusal that the reader may not read.
func (a *access) withhold(r *tx.Receipt) error {
	_, readable, err := a.figures(r)
	if !readable {
		clearFigures(r)
	}
	return err
}

// withholdFromSenders is withhold for the answer to a submission, whose readers are the senders of the transactions.
// The transactions are committed, so a failure withholds the figures instead of failing the answer.
func (s *Server) withholdFromSenders(ctx context.Context, receipts []tx.Receipt) {
	var v View
	for i := range receipts {
		r := &receipts[i]
		if _, owner := thirdParty(r); owner == "" {
			continue
		}
		if v == nil {
			if opened, err := s.backend.View(ctx, 0); err == nil {
				v = opened
				defer v.Close()
			}
		}
		if v == nil || withholdFromSender(v, r) != nil {
			clearFigures(r)
		}
	}
}

func withholdFromSender(v View, r *tx.Receipt) error {
	sender, _, err := v.Party(r.Party)
	if err != nil {
		return err
	}
	a := access{reader: reader{party: r.Party}, view: v, column: columnOf(sender.Role), region: map[string]bool{}}
	return a.withhold(r)
}
