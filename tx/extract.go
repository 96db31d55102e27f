package tx

import (
	"errors"
	"fmt"
)

// DecodeExtract decodes an extract, the part of a log record that one party may read. It accepts only the canonical
// encoding, and checks the constraints that Extract documents.
func DecodeExtract(raw []byte) (*Extract, error) {
	e := new(Extract)
	if e.Unmarshal(raw) != nil || !encodesTo(e, raw) {
		return nil, errors.New("tx: the extract is malformed, or of a newer release: try a newer program")
	}
	r, root := e.Receipt, e.StateRoot
	switch {
	case e.Annex != nil:
		return nil, errors.New("tx: the annex of a statement stands in the place of a record")
	case len(e.Leaf) != 32:
		return nil, fmt.Errorf("tx: an extract with a leaf hash of %d bytes", len(e.Leaf))
	case e.Party == "" && (root == nil || r != nil || len(e.Operations) > 0), e.Party != "" && (r == nil || root != nil):
		return nil, errors.New("tx: an extract has either a party and a receipt, or a state root")
	case root != nil && (root.Height+1 != e.Height || len(root.Root) != 32):
		return nil, errors.New("tx: the extract's state root is not that of the block before")
	case r != nil && (r.Index != e.Index || r.Height != e.Height || len(r.Id) != len(ID{})):
		return nil, errors.New("tx: the extract's receipt belongs to another log entry")
	case !validText(e.Party, e.ChainId) || r != nil && (!validText(r.Party, r.Reference) || !shows(r.Subject)):
		return nil, errors.New("tx: the extract has a text with hidden characters")
	}
	for i := range e.Operations {
		if o := &e.Operations[i]; !validText(o.Number) || o.Operation.Operation == nil || !checkOperation(&o.Operation) {
			return nil, fmt.Errorf("tx: operation %d of the extract is malformed", i+1)
		}
	}
	return e, nil
}

// Record returns a partial outcome record with the extract's height, receipt and state root. It has no transaction.
func (e *Extract) Record() *OutcomeRecord {
	return &OutcomeRecord{Height: e.Height, Receipt: e.Receipt, StateRoot: e.StateRoot}
}

// Done returns the extract's operations, as OutcomeRecord.Done does for a whole record.
func (e *Extract) Done() []Done {
	all := make([]Done, len(e.Operations))
	for i := range e.Operations {
		o := &e.Operations[i]
		all[i] = Done{Number: o.Number, Operation: &o.Operation, CarriesOut: o.CarriesOut}
	}
	return all
}
