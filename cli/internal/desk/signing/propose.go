package signing

import (
	"cmp"
	"errors"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/refusal"
	"carbonledger/tx"
)

// Origin is what the desk remembers about the form that a draft came from.
type Origin struct {
	// Back is the form's address below the language, with what was entered.
	Back string
	// saved is the token of the saved form.
	saved string
	// Details are shown beside the operations, in the language that the reader then has.
	Details func(*core.Visit) []page.Block
	// prepared are the transactions that the draft approves or withdraws, by ID. Their hashes are verified.
	prepared map[tx.ID]*tx.Prepared
	// Uploads is nil unless the form had files for the document service.
	Uploads *uploads
	// Entered identifies the form's content.
	Entered formContent
	// Refused sees the ledger's refusal first. It fails the form if that is the better place to show it.
	Refused func(*tx.Rejection)
	// Proposed is set if this desk has made the transactions.
	Proposed bool
	// Note explains what the screen has made of the input. It may be nil.
	Note core.DraftBlocks
	// Stale explains a rejection that a new quote from the same screen resolves, or returns nil. It may be nil.
	Stale func(*core.Visit, *tx.Rejection) *page.Message
	// InboxDown is set if the draft needed the inbox, and could not reach it.
	InboxDown bool
}

// OriginOf returns the origin of a draft. It is empty if the desk has none, as after a restart.
func OriginOf(d *draft.Draft) *Origin {
	if o, ok := d.Note.(*Origin); ok {
		return o
	}
	return &Origin{}
}

// staleQuote returns the screen's explanation of a rejection that a new quote resolves, or nil.
func staleQuote(v *core.Visit, d *draft.Draft, no *tx.Rejection) *page.Message {
	if stale := OriginOf(d).Stale; stale != nil {
		return stale(v, no)
	}
	return nil
}

// NewOrigin records the submitted form, so that the signing page can lead back to it.
func NewOrigin(v *core.Visit) *Origin {
	o := &Origin{Entered: contentOf(v, v.Path())}
	o.Back, o.saved = core.SaveInput(v)
	return o
}

// finishInput takes a draft's form off the person's list once it is signed, unless the ledger has rejected it.
func finishInput(v *core.Visit, id string) {
	switch d, _ := v.Drafts.Get(id); {
	case d.State == draft.Unsigned || d.Rejection() != nil || d.Undelivered():
	case d.State == draft.Answered && d.Route != draft.Prepare:
		core.FinishInput(v, OriginOf(&d).saved, "")
	default:
		core.FinishInput(v, OriginOf(&d).saved, d.RequestID().String())
	}
}

// Propose tries the messages of a form, such as a *tx.Surrender, and leads to the page on which they are signed. It does
// nothing if the form has a mistake.
func Propose(v *core.Visit, messages ...any) { ProposeWith(v, nil, messages...) }

// ProposeWith is like Propose, but passes a refusal to the form first. See Origin.Refused.
func ProposeWith(v *core.Visit, refused func(*tx.Rejection), messages ...any) {
	from := NewOrigin(v)
	from.Refused = refused
	ProposeFor(v, v.Self.Id, form.WrapAll(messages), from)
}

// ProposeFor is like Propose, but takes the sending party and the origin from the caller.
func ProposeFor(v *core.Visit, party string, operations []tx.Operation, from *Origin) {
	if v.Err != nil || v.In.Failed() {
		return
	}
	p := draft.Proposal{Party: party, Operations: operations, Note: from}
	for _, prepare := range v.Catalog.Prepare {
		prepare(v, &p)
	}
	if v.Err != nil || v.In.Failed() {
		return
	}
	from.Uploads = keepUploads(v, party, p.Operations)
	from.Proposed = true
	p.Inbox = func() (tx.Instant, bool) {
		_, err := StoredRequest(v, Briefly, tx.ID{})
		from.InboxDown = err != nil
		return requestExpiry(v, p.Operations), HasInbox(v) && err == nil
	}
	d, err := v.Drafts.New(v.Ctx, p)
	if no := cmp.Or(d.Refusal, d.Foreseen()); no != nil && from.Refused != nil {
		no, _ = refusal.Inner(no)
		from.Refused(no)
	}
	if from.Uploads != nil && (err != nil || d.Refusal != nil || v.In.Failed()) {
		from.Uploads.release()
	}
	if no, malformed := errors.AsType[*tx.Rejection](err); malformed {
		v.In.Fail("", "账本无法受理所填内容：%v。", "The ledger cannot accept this: %v.", v.Term(no.Reason))
		return
	}
	v.Fail(err)
	if err == nil && !v.In.Failed() {
		v.Redirect(v.Link("check/" + d.ID))
	}
}

// FailRefused shows the ledger's refusal at a field of the form.
func FailRefused(v *core.Visit, field string, no *tx.Rejection) {
	m := v.ExplainRejection(no, nil)
	v.In.Fail(field, "%v。%v", "%v. %v", m.Title, v.JoinSentences(m.Lines...))
}
