// Package draft takes operations from a dry run to a receipt, and books each draft at most once.
//
// A draft's transactions get their references and salts when it is created, so every attempt to sign or send it
// produces the same transaction IDs, and the ledger answers a repetition with the first receipt. Signed bytes are on
// disk before they are sent, and stay there until their receipt arrives.
package draft

import (
	"crypto/rand"
	"maps"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/internal/bulk"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/cli/internal/yearparts"
	"carbonledger/node/api"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// Route is what happens to a draft once it is signed.
type Route int

const (
	// Send submits it: this signature is the last one that it needs.
	Send Route = iota
	// Prepare submits it for a colleague to approve on the ledger.
	Prepare
	// Circulate passes it on, in the inbox or as a file, because other people must sign the same transactions.
	Circulate
	// Unchecked is a file from the command line at a validator without previews, where its signatures allow no dry
	// run. The signer chooses between Send and Circulate.
	Unchecked
)

// State is how far a draft has come.
type State int

const (
	Unsigned State = iota
	// Unconfirmed drafts are signed and may be on the ledger, but a receipt is missing.
	Unconfirmed
	// Answered drafts have their receipts. Sending ends at the first rejection.
	Answered
	// Circulating drafts are signed, and wait for the next signer.
	Circulating
)

// Draft is one action of a user. Store hands out copies.
type Draft struct {
	ID    string
	Route Route
	State State
	// Parts are the transactions, in order. Most drafts have one.
	Parts []Part
	// Preview is what the ledger expects once everybody has signed, and after the booking what it did. It is nil
	// only for a draft that has had no dry run.
	Preview *preview.PreviewResponse
	// Height is that of the ledger when the request was made; 0 if it is unknown.
	Height uint64
	// Revised is set if an attempt to sign found the first preview outdated.
	Revised bool
	// Refusal is why the dry run failed. Its Operation counts through all parts. Such a draft cannot be signed.
	Refusal *tx.Rejection
	// Obstacle is the dry run's answer if the draft circulates: who is missing, or why it cannot be booked for now.
	Obstacle *tx.Rejection
	// Inbox is set if the signature goes to the inbox, and Delivered once the inbox has acknowledged it.
	Inbox, Delivered bool
	// Dismissed is set if the signer no longer waits for a circulating draft.
	Dismissed bool
	// Closed is set for the content of a request that is booked or has ended otherwise.
	Closed bool
	// Parties has the party of each signing key, according to the inbox or the file.
	Parties map[string]string
	// Failure is why the last attempt to sign or send ended without a receipt.
	Failure         error
	Created, Signed time.Time
	// Note is whatever the caller attached.
	Note any
	// Awaited are the addressees for which nobody has signed. The draft waits for them, even if the ledger would not.
	Awaited []string
}

// Part is one transaction of a draft.
type Part struct {
	Body    tx.Body
	ID      tx.ID
	Receipt *tx.Receipt
	// Booking says whether this draft booked the transaction or found it booked.
	Booking api.Booking
	// signed has the body's exact bytes, and the signatures so far.
	signed tx.Transaction
	// dry are signatures of the same keys that are valid only for a dry run.
	dry []tx.Signature
}

// Operations returns what the draft asks for, with the content of a Prepare in its place.
func (d *Draft) Operations() (all []tx.Operation) {
	for i := range d.Parts {
		all = append(all, d.Parts[i].Operations()...)
	}
	return all
}

// Operations returns what the part asks for, with the content of a Prepare in its place.
func (p *Part) Operations() (all []tx.Operation) {
	for _, op := range p.Body.Operations {
		if prepare := op.GetPrepare(); prepare != nil {
			all = append(all, prepare.Operations...)
		} else {
			all = append(all, op)
		}
	}
	return all
}

// Sender returns the party on whose behalf the draft is signed.
func (d *Draft) Sender() string { return d.Parts[0].Body.Party }

// Signers returns the keys that have signed the draft.
func (d *Draft) Signers() (keys []tx.PublicKey) {
	for _, s := range d.Parts[0].signed.Signatures {
		keys = append(keys, s.Key)
	}
	return keys
}

// Rejection returns the ledger's rejection of a part, or nil. Its Operation counts through all parts.
func (d *Draft) Rejection() *tx.Rejection {
	for i, p := range d.Parts {
		if p.Receipt != nil && p.Receipt.Reason != tx.Accepted {
			return d.locate(i, p.Receipt.Rejection())
		}
	}
	return nil
}

func (d *Draft) locate(part int, no *tx.Rejection) *tx.Rejection {
	for i := range part {
		no.Operation += uint32(len(d.Parts[i].Operations()))
	}
	return no
}

func (d *Draft) clone() Draft {
	c := *d
	c.Parts, c.Parties = slices.Clone(d.Parts), map[string]string{}
	maps.Copy(c.Parties, d.Parties)
	return c
}

// namePrefix starts the references, order names and application numbers that the desk makes up.
const namePrefix = "desk-"

// OwnName returns the field in which an operation names the order or application that it creates, or nil. The desk
// fills it in if it is empty.
func OwnName(op *tx.Operation) *string {
	switch o := op.Operation.(type) {
	case *tx.Operation_Surrender:
		return &o.Surrender.Application
	case *tx.Operation_SurrenderOnBehalf:
		return &o.SurrenderOnBehalf.Application
	case *tx.Operation_Offset:
		return &o.Offset.Application
	case *tx.Operation_CancelVoluntarily:
		return &o.CancelVoluntarily.Application
	case *tx.Operation_ApplyCarryOver:
		return &o.ApplyCarryOver.Application
	}
	return op.OrderReference()
}

// MadeUp reports whether a desk has made up a name.
func MadeUp(name string) bool { return strings.HasPrefix(name, namePrefix) }

// NewName makes up a name for an operation that needs one before its draft exists.
func NewName() string { return namePrefix + newID() }

func newID() string { return strings.ToLower(rand.Text()[:10]) }

// Split divides operations into as few lists as fit into a transaction each.
func Split(operations []tx.Operation) (lists [][]tx.Operation) {
	if isPage(operations[len(operations)-1:]) {
		return slices.Collect(slices.Chunk(operations, 1))
	}
	items := make([]bulk.Item, len(operations))
	for i := range operations {
		items[i].Operation = operations[i]
	}
	for _, group := range bulk.Transactions(items, bulk.MostRows) {
		lists = append(lists, yearparts.Split(bulk.Operations(group))...)
	}
	return lists
}

// newPart encodes a body with a new salt. It refuses what no ledger would accept for its form alone.
func newPart(domain tx.Domain, body tx.Body) (p Part, err error) {
	body.Salt = make([]byte, tx.SaltBytes)
	rand.Read(body.Salt)
	if p.signed.Body, err = body.Marshal(); err != nil {
		return p, err
	}
	raw, err := p.signed.Marshal()
	if err != nil {
		return p, err
	}
	return readPart(domain, raw)
}

// readPart decodes a transaction, and verifies the signatures that it has.
func readPart(domain tx.Domain, raw []byte) (Part, error) {
	decoded, err := tx.DecodeUnsigned(raw)
	if err == nil && len(decoded.Transaction.Signatures) > 0 {
		_, err = tx.NewVerifier(domain).Verify(raw)
	}
	if err != nil {
		return Part{}, err
	}
	id, err := tx.BodyID(domain, &decoded.Body)
	return Part{Body: decoded.Body, ID: id, signed: decoded.Transaction}, err
}

func (p *Part) signedBy(key tx.PublicKey) bool { return inbox.HasKey(p.signed.Signatures, key) }

// Signable reports whether the draft is shown for a decision, and not as a record.
func (d *Draft) Signable() bool { return d.State == Unsigned && !d.Closed }
