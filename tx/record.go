package tx

import (
	"bytes"
	"fmt"
	"reflect"
	"strconv"
)

// MaxRecordBytes bounds an encoded OutcomeRecord: an entry of a log in the
// tlog-tiles format (c2sp.org/tlog-tiles, "Log Entries").
const MaxRecordBytes = 1<<16 - 1

// FoundingRecord returns the genesis record, entry 0 of a ledger's log. It contains only the genesis hash.
func FoundingRecord(genesis Domain) *OutcomeRecord {
	return &OutcomeRecord{PreviousHash: genesis[:]}
}

// Head returns the block's header: all its fields except the transactions.
func (b *Block) Head() *BlockHead {
	return &BlockHead{Proposer: b.Proposer, Stamp: b.Stamp, AppliedHeight: b.AppliedHeight, AppliedHash: b.AppliedHash, Refounding: b.Refounding}
}

// DecodeRecord decodes an outcome record, which is one entry of the transparency log. It accepts only the canonical
// encoding, and checks the constraints that OutcomeRecord documents.
func DecodeRecord(raw []byte) (*OutcomeRecord, error) {
	r := new(OutcomeRecord)
	switch {
	case len(raw) > MaxRecordBytes:
		return nil, fmt.Errorf("tx: an outcome record of %d bytes: the limit is %d", len(raw), MaxRecordBytes)
	case r.Unmarshal(raw) != nil || !encodesTo(r, raw):
		return nil, fmt.Errorf("tx: the bytes are no outcome record")
	case len(r.PreviousHash) != 32:
		return nil, fmt.Errorf("tx: an outcome record with a previous hash of %d bytes", len(r.PreviousHash))
	case (r.Receipt == nil) != (len(r.Transaction) == 0):
		return nil, fmt.Errorf("tx: an outcome record has a transaction and its receipt, or none of both")
	case r.StateRoot != nil && (r.Height < 2 || r.StateRoot.Height != r.Height-1 || len(r.StateRoot.Root) != 32 || r.Receipt != nil && r.Head == nil):
		return nil, fmt.Errorf("tx: an outcome record with a state root of another place")
	case r.Height == 0 && (r.Head != nil || r.Receipt != nil):
		return nil, fmt.Errorf("tx: the founding's record has a block's content")
	case r.Receipt != nil && (r.Receipt.Height != r.Height || (r.Receipt.Position == 0) != (r.Head != nil)):
		return nil, fmt.Errorf("tx: an outcome record whose receipt is of another place")
	case r.Receipt != nil && !r.Receipt.wellFormed():
		return nil, fmt.Errorf("tx: an outcome record whose receipt says what none in the log says: reason %s, an id of %d bytes, subject %.64q", r.Receipt.Reason, len(r.Receipt.Id), r.Receipt.Subject)
	case len(r.CarriedOut) > 0 && (r.Receipt == nil || r.Receipt.Reason != Accepted):
		return nil, fmt.Errorf("tx: an outcome record carries out what was prepared without being accepted")
	case r.Work != nil && (r.Receipt != nil || r.Head == nil || r.Head.Refounding || !r.Work.wellFormed()):
		return nil, fmt.Errorf("tx: an outcome record with due work that is malformed or not alone at the start of a block")
	case (r.Records > 0) != (r.Head != nil && (r.Receipt != nil || r.Work != nil)):
		return nil, fmt.Errorf("tx: an outcome record counts the records of its block, and is not the first of them, or does not count them")
	case r.Head != nil && !r.Head.wellFormed(r.Height):
		return nil, fmt.Errorf("tx: an outcome record whose block's head names its proposer in what is no text, or no running hash of a height before %d", r.Height)
	}
	for i := range r.CarriedOut {
		c := &r.CarriedOut[i]
		b, ok := c.Read()
		if !ok || b.Party != r.Receipt.Party || c.Index == 0 || c.Index >= r.Receipt.Index || i > 0 && c.Operation <= r.CarriedOut[i-1].Operation {
			return nil, fmt.Errorf("tx: an outcome record carries out what nobody prepared before")
		}
	}
	return r, nil
}

// wellFormed reports whether h is a valid header for a block at the given height, as docs/format.md specifies. In
// particular AppliedHeight must be lower, because a proposer cannot have executed the block that it proposes.
func (h *BlockHead) wellFormed(height uint64) bool {
	return validText(h.Proposer) && len(h.AppliedHash) == 32 && h.AppliedHeight < height
}

// MaxSubjectBytes bounds Receipt.Subject, the text that says what a rejection concerns, in a log entry.
const MaxSubjectBytes = 403

// wellFormed reports whether r meets the requirements of docs/format.md for a receipt in the log, except those that
// need the transaction to be decoded.
func (r *Receipt) wellFormed() bool {
	if r.Work != 0 || r.Stored != 0 || len(r.Orders) != 0 {
		return false
	}
	switch r.Reason {
	case Accepted:
		if r.Operation != 0 || r.Subject != "" || r.Have != 0 || r.Want != 0 {
			return false
		}
	case Malformed, TooLarge, UnknownOperation, BadSignature, WrongChain, BadReference, NoOperations, NoSignature, BadProof, BadSalt,
		OperationNotInVersion, UnknownParty, NotSignedByParty, ReferenceReused, KeyNotValid, LedgerTimeBehind,
		BlockFull: // these rejections are never recorded in the log
		return false
	case Expired:
		if r.Have == 0 || r.Have >= r.Want || r.Want != int64(r.Time) {
			return false
		}
	}
	return len(r.Id) == len(ID{}) && len(r.FirstId) == 0 && len(r.Subject) <= MaxSubjectBytes &&
		shows(r.Subject) && validText(r.Party) && ValidReference(r.Reference)
}

// Equal reports whether the argument is a Receipt or *Receipt with the same outcome as r. It ignores Work, Stored and
// Orders, which the log omits, so that a validator's response equals the receipt in the log.
func (r *Receipt) Equal(that any) bool {
	other, ok := that.(*Receipt)
	if value, isValue := that.(Receipt); isValue {
		other, ok = &value, true
	}
	if r == nil || other == nil {
		return r == other && (ok || that == nil)
	}
	a, b := *r, *other
	a.Work, a.Stored, a.Orders, a.Id, a.FirstId = b.Work, b.Stored, b.Orders, b.Id, b.FirstId
	return bytes.Equal(r.Id, other.Id) && bytes.Equal(r.FirstId, other.FirstId) && reflect.DeepEqual(a, b)
}

// Read decodes the body of the prepared transaction that was carried out. ok is false unless the body is canonically
// encoded and well formed, and its only operation is a Prepare.
func (c *CarriedOut) Read() (b Body, ok bool) {
	if b.Unmarshal(c.Body) != nil || !encodesTo(&b, c.Body) || len(b.Operations) != 1 || b.Operations[0].GetPrepare() == nil {
		return b, false
	}
	return b, validText(b.ChainId, b.Party) && ValidReference(b.Reference) && len(b.Salt) == SaltBytes && checkOperation(&b.Operations[0])
}

// Body reconstructs the body of the transaction that submitted the Prepare operation. Its ID is the one that an Approve
// operation names.
func (p *Prepared) Body(chainID string) *Body {
	return &Body{
		ChainId: chainID, Party: p.Party, Reference: p.Reference, Expiry: p.Expiry, Salt: p.Salt,
		Operations: []Operation{{Operation: &Operation_Prepare{Prepare: &Prepare{Operations: p.Operations}}}},
	}
}

// Decision returns an operation that approves or refuses the application. It repeats the application's terms, and has
// no remark.
func (a *Application) Decision(approved bool) *DecideApplication {
	return &DecideApplication{
		Applicant: a.Applicant, Application: a.Application, Approved: approved,
		Kind: a.Kind, Instrument: a.Instrument, Tonnes: a.Tonnes, Beneficiary: a.Beneficiary, Year: a.Year, Purpose: a.Purpose, Batch: a.Batch,
	}
}

// ID returns the ID of the prepared transaction, which the Approve operation that carried it out names.
func (c *CarriedOut) ID(d Domain) ID { return bodyID(d, c.Body) }

// Done is one operation of an outcome record: either an operation of the record's transaction, or a previously prepared
// operation that an Approve in that transaction carried out.
type Done struct {
	Number string // position from 1, such as "1", or "1.2" for the second operation that operation 1 carried out
	*Operation
	// CarriesOut is set for the final Approve of a prepared transaction. The operations that it carried out follow it
	// in the list.
	CarriesOut bool
}

// Done lists the operations of the record's transaction, whose body the caller passes, in order. Each final Approve is
// followed by the prepared operations that it carried out. Done returns an error if r.CarriedOut does not match the
// Approve operations in body.
func (r *OutcomeRecord) Done(body *Body) (all []Done, err error) {
	carried := r.CarriedOut
	for i := range body.Operations {
		one := Done{Number: strconv.Itoa(i + 1), Operation: &body.Operations[i]}
		if len(carried) == 0 || carried[0].Operation != uint32(i) {
			all = append(all, one)
			continue
		}
		var prepared Body // DecodeRecord or ReadRecord has checked its encoding
		if prepared.Unmarshal(carried[0].Body) != nil || len(prepared.Operations) != 1 || one.GetApprove() == nil {
			break
		}
		one.CarriesOut = true
		all = append(all, one)
		inner := prepared.Operations[0].GetPrepare().GetOperations()
		for k := range inner {
			all = append(all, Done{Number: fmt.Sprintf("%d.%d", i+1, k+1), Operation: &inner[k]})
		}
		carried = carried[1:]
	}
	if len(carried) > 0 {
		return nil, fmt.Errorf("it carries out what its operation %d does not approve", carried[0].Operation+1)
	}
	return all, nil
}

// JoinBlock reconstructs a block from all of its outcome records, in log order. ok is false, with a nil error, if the
// records show that the Raft entry at that height was not a valid block.
func JoinBlock(records []*OutcomeRecord) (b *Block, ok bool, err error) {
	if len(records) == 0 {
		return nil, false, fmt.Errorf("tx: a block without records")
	}
	first := records[0]
	if first.Height == 0 {
		return nil, false, fmt.Errorf("tx: the founding is no block")
	}
	if first.Head == nil {
		if len(records) > 1 || first.Receipt != nil {
			return nil, false, fmt.Errorf("tx: block %d begins without its head", first.Height)
		}
		return new(Block), false, nil
	}
	h := first.Head
	b = &Block{Proposer: h.Proposer, Stamp: h.Stamp, AppliedHeight: h.AppliedHeight, AppliedHash: h.AppliedHash, Refounding: h.Refounding}
	for i, r := range records {
		switch {
		case r.Height != first.Height || string(r.PreviousHash) != string(first.PreviousHash):
			return nil, false, fmt.Errorf("tx: record %d of block %d is of another block", i, first.Height)
		case i == 0 && r.Work != nil:
			continue
		case r.Receipt == nil && len(records) > 1:
			return nil, false, fmt.Errorf("tx: record %d of block %d has no transaction", i, first.Height)
		case r.Receipt == nil:
			return b, true, nil
		case int(r.Receipt.Position) != i:
			return nil, false, fmt.Errorf("tx: record %d of block %d is that of position %d", i, first.Height, r.Receipt.Position)
		}
		b.Transactions = append(b.Transactions, r.Transaction)
	}
	if n := int(first.Records); n != len(records) {
		return nil, false, fmt.Errorf("tx: block %d has %d records, not %d", first.Height, n, len(records))
	}
	return b, true, nil
}
