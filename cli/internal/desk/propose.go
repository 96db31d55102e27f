package desk

import (
	"cmp"
	"errors"
	"net/url"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/internal/refusal"
	"carbonledger/tx"
)

// origin is what the desk remembers about the form that a draft came from.
type origin struct {
	// back is the form's address below the language, with what was entered.
	back string
	// details are shown beside the operations, in the language that the reader then has.
	details func(*visit) []page.Block
	// prepared are the transactions that the draft approves or withdraws, by ID. Their hashes are verified.
	prepared map[tx.ID]*tx.Prepared
	// uploads is nil unless the form had files for the document service.
	uploads *uploads
	// entered identifies the form's content.
	entered entry
	// refused sees the ledger's refusal first. It fails the form if that is the better place to show it.
	refused func(*tx.Rejection)
	// proposed is set if this desk has made the transactions.
	proposed bool
	// note explains what the screen has made of the input. It may be nil.
	note DraftBlocks
	// stale explains a rejection that a new quote from the same screen resolves, or returns nil. It may be nil.
	stale func(*visit, *tx.Rejection) *page.Message
	// inboxDown is set if the draft needed the inbox, and could not reach it.
	inboxDown bool
}

func originOf(d *draft.Draft) *origin {
	if o, ok := d.Note.(*origin); ok {
		return o
	}
	return &origin{}
}

// staleQuote returns the screen's explanation of a rejection that a new quote resolves, or nil.
func (v *visit) staleQuote(d *draft.Draft, no *tx.Rejection) *page.Message {
	if stale := originOf(d).stale; stale != nil {
		return stale(v, no)
	}
	return nil
}

// maxBackBytes bounds the part of an address that refills a form.
const maxBackBytes = 16 << 10

func (v *visit) newOrigin() *origin {
	o := &origin{back: strings.TrimPrefix(v.r.URL.EscapedPath(), v.link(""))}
	o.entered = v.entry(o.back)
	// The address has the values where they fit, because it outlives the cache.
	entered, complete := url.Values{}, len(v.in.Files) == 0
	for name, values := range v.in.Values {
		if v.in.Values.Get(name) == "" {
			complete = false // the field may have a default
		} else if name != "do" {
			entered[name] = values
		}
	}
	if len(entered.Encode()) >= maxBackBytes {
		entered, complete = v.unchangedQuery(), false
	}
	if !complete && v.cacheInput() != "" {
		entered.Set(resumeKey, v.in.CacheID)
	}
	o.back = strings.TrimSuffix(o.back+"?"+entered.Encode(), "?")
	return o
}

// propose tries the messages of a form, such as a *tx.Surrender, and leads to the page on which they are signed. It does
// nothing if the form has a mistake.
func (v *visit) propose(messages ...any) { v.proposeWith(nil, messages...) }

// proposeWith is propose for a form that shows some refusals itself.
func (v *visit) proposeWith(refused func(*tx.Rejection), messages ...any) {
	from := v.newOrigin()
	from.refused = refused
	v.proposeFor(v.self.Id, wrapAll(messages), from)
}

func wrapAll(messages []any) []tx.Operation {
	operations := make([]tx.Operation, len(messages))
	for i, m := range messages {
		operations[i] = form.Wrap(m)
	}
	return operations
}

// proposeFor is propose for operations that any party asks for.
func (v *visit) proposeFor(party string, operations []tx.Operation, from *origin) {
	if v.err != nil || v.in.Failed() {
		return
	}
	p := draft.Proposal{Party: party, Operations: operations, Note: from}
	for _, prepare := range v.catalog.Prepare {
		prepare(v, &p)
	}
	if v.err != nil || v.in.Failed() {
		return
	}
	from.uploads = v.keepUploads(party, p.Operations)
	from.proposed = true
	p.Inbox = func() (tx.Instant, bool) {
		_, err := v.storedRequest(briefly, tx.ID{})
		from.inboxDown = err != nil
		return v.requestExpiry(p.Operations), v.hasInbox() && err == nil
	}
	d, err := v.drafts.New(v.ctx, p)
	if no := cmp.Or(d.Refusal, d.Foreseen()); no != nil && from.refused != nil {
		no, _ = refusal.Inner(no)
		from.refused(no)
	}
	if from.uploads != nil && (err != nil || d.Refusal != nil || v.in.Failed()) {
		from.uploads.release()
	}
	if no, malformed := errors.AsType[*tx.Rejection](err); malformed {
		v.in.Fail("", "账本无法受理所填内容：%v。", "The ledger cannot accept this: %v.",
			v.Term(no.Reason))
		return
	}
	v.fail(err)
	if err == nil && !v.in.Failed() {
		v.redirect(v.link("check/" + d.ID))
	}
}

// failRefused shows the ledger's refusal at a field of the form.
func (v *visit) failRefused(field string, no *tx.Rejection) {
	m := v.explainRejection(no, nil)
	v.in.Fail(field, "%v。%v", "%v. %v", m.Title, v.joinSentences(m.Lines...))
}
