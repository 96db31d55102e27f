// Package extract decides which part of a log record a party may read.
//
// One transaction can hold the operations of thousands of parties. A party that it touched, but that did not send it,
// reads only the operations that concern it. Validators compute the same extract independently and sign it, so the
// result must depend only on the record, the party, and facts of the ledger that never change.
package extract

import (
	"fmt"

	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// Ledger finds the party of an operation that names only a document.
type Ledger interface {
	FreezeHolder(document string) (party string, err error)
	Pledgor(registration string) (party string, err error)
}

// Request names an extract.
type Request struct {
	// Index of the record in the log.
	Index uint64 `json:"index"`
	// Party whose operations are shown. Empty: only the record's state root is.
	Party string `json:"party,omitempty"`
	// WithholdFigures leaves out the figures of a refusal.
	WithholdFigures bool `json:"withhold_figures,omitempty"`
	// Until, if set, asks for the annex of the party's statement from the entry after After to this one. See
	// package statement.
	After uint64 `json:"after,omitempty"`
	Until uint64 `json:"until,omitempty"`
}

// RequestOf returns the request from which Make computes e.
func RequestOf(e *tx.Extract) Request {
	after := e.Annex.GetAfter()
	until := after + uint64(len(e.Annex.GetEntries()))
	return Request{Index: e.Index, Party: e.Party, WithholdFigures: e.FiguresWithheld, After: after, Until: until}
}

// Make computes an extract of an encoded log record. It returns nil if the request leaves nothing out, so that the
// record itself can be shown. A record without a transaction names no party and is always shown.
func Make(l Ledger, entry []byte, r Request) (*tx.Extract, error) {
	record, err := tx.DecodeRecord(entry)
	if err != nil || record.Receipt == nil {
		return nil, err
	}
	leaf := proof.LeafHash(entry)
	e := &tx.Extract{Party: r.Party, Index: r.Index, Leaf: leaf[:], Height: record.Height}
	if r.Party == "" {
		if e.StateRoot = record.StateRoot; e.StateRoot == nil {
			return nil, fmt.Errorf("extract: log entry %d has no state root", r.Index)
		}
		return e, nil
	}
	d, err := tx.Decode(record.Transaction)
	if err != nil {
		return nil, fmt.Errorf("extract: log entry %d: %w", r.Index, err)
	}
	all, err := record.Done(&d.Body)
	if err != nil {
		return nil, fmt.Errorf("extract: log entry %d: %w", r.Index, err)
	}
	whole := !r.WithholdFigures
	for _, done := range all {
		shown := done.Operation
		if r.Party != d.Body.Party {
			if done.CarriesOut {
				continue // the approval itself holds only an id; what it carried out follows
			}
			if shown, err = visible(l, done.Operation, r.Party); err != nil {
				return nil, fmt.Errorf("extract: log entry %d, operation %s: %w", r.Index, done.Number, err)
			}
		}
		if whole = whole && shown == done.Operation; shown != nil {
			e.Operations = append(e.Operations, tx.ExtractedOperation{Number: done.Number, Operation: *shown, CarriesOut: done.CarriesOut})
		}
	}
	if whole {
		return nil, nil
	}
	e.ChainId, e.Receipt, e.FiguresWithheld = d.Body.ChainId, record.Receipt, r.WithholdFigures
	if r.WithholdFigures {
		e.Receipt.Have, e.Receipt.Want = 0, 0
	}
	if len(e.Operations) == 0 { // nothing in it was addressed to the party, so who sent it is not its business
		e.Receipt.Party, e.Receipt.Reference = "", ""
	}
	return e, nil
}
