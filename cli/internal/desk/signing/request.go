package signing

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/page"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// Request is an action that collects signatures: in the inbox, prepared on the ledger, or in a file that this desk
// has signed.
type Request struct {
	ID       tx.ID
	State    inbox.State
	From     string
	Deadline tx.Instant
	// Content has the transactions. It has an ID only for a file.
	Content draft.Draft
	signers []tx.PublicKey
	// booked are the signers according to the ledger, if they were read.
	booked []tx.PublicKey
	// Stored is set for a request in the inbox, and Prepared for one on the ledger.
	Stored   *inbox.Request
	Prepared *tx.Prepared
	// closedBy is the party that has returned or withdrawn the request, and Reason says why.
	closedBy, Reason string
	// Progress is nil unless a stored request has had a dry run.
	Progress *inbox.Progress
	// whole is the complete form of an abridged request, once Whole has read it.
	whole *Request
}

// Abridged reports whether a list has left out operations. Content then has only the first few, or none.
func (r *Request) Abridged() bool { return r.Stored != nil && r.Stored.Abridged }

// Whole returns one of Requests with all its operations. If they cannot be read in a share of the page's time, it
// returns the abridged request and sets the list's Failure.
func Whole(v *core.Visit, r *Request) *Request {
	l := Requests(v, Briefly)
	switch {
	case !r.Abridged() || r.whole != nil || l.StaysAbridged || l.Failure != nil:
	case l.reading > Briefly.limit(v):
		l.Failure = errInboxSilent
	default:
		start := time.Now()
		var stored *inbox.Request
		stored, l.Failure = StoredRequest(v, Briefly, r.ID)
		if stored != nil {
			r.whole = FromInbox(v, stored)
		} else if l.Failure == nil {
			l.Failure = errInboxSilent
		}
		l.reading += time.Since(start)
	}
	return cmp.Or(r.whole, r)
}

// RequestVerb says what a request asks for. It does not take the start of an abridged one for all of it.
func RequestVerb(v *core.Visit, r *Request) string {
	switch {
	case !r.Abridged():
		return Verb(v, &r.Content)
	case len(r.Content.Operations()) == 0:
		return v.T("大批量业务", "a large request")
	}
	return v.T("大批量业务（开头为：%v）", "a large request that begins with: %v", VerbOf(v, r.Content.Operations()))
}

// IsFile reports whether the request is known only from a draft that this desk has signed.
func (r *Request) IsFile() bool { return r.Content.ID != "" }

// Failed reports whether the request has ended without being booked.
func (r *Request) Failed() bool { return r.State != inbox.Open && r.State != inbox.Booked }

// LastDay returns the day of the deadline, or 0 if there is none.
func (r *Request) LastDay() tx.Day {
	if r.Deadline == 0 {
		return 0
	}
	return r.Deadline.Day()
}

func (r *Request) sent() tx.Instant {
	if r.Stored == nil {
		return 0
	}
	return r.Stored.Created
}

// Unbooked returns the operations that the ledger has not accepted yet.
func (r *Request) Unbooked() []tx.Operation {
	rest := r.Content
	if r.Stored != nil {
		rest.Parts = rest.Parts[r.Stored.Accepted:]
	}
	return rest.Operations()
}

func RequestPath(id tx.ID) string { return "review?id=" + id.String() }

func RequestLink(v *core.Visit, r *Request) string {
	if r.IsFile() {
		return v.Link("check/" + r.Content.ID)
	}
	return v.Link(RequestPath(r.ID))
}

func ReturnLink(v *core.Visit, r *Request) page.Link {
	return page.Link{Text: v.T("退回并说明理由", "Return with a reason"), Href: v.Link("review/return", "id", r.ID)}
}

// TooLate leads to the page of a request that has ended since the person last saw it.
func TooLate(v *core.Visit, r *Request) { v.Redirect(v.Link("review", "id", r.ID, "late", 1)) }

// FromInbox converts a request that the document service has stored.
func FromInbox(v *core.Visit, s *inbox.Request) *Request {
	r := &Request{ID: s.Series.ID(), State: s.State, From: s.From, Deadline: s.Expires, Content: draft.Of(s), Stored: s,
		closedBy: s.ClosedBy, Reason: s.Reason}
	r.signers = r.Content.Signers()
	if v.Config.Founding.ScriptClock { // the inbox's own deadline is on the wall clock
		r.Deadline = 0
		for _, part := range r.Content.Parts {
			if expiry := part.Body.Expiry; expiry != 0 {
				r.Deadline = min(cmp.Or(r.Deadline, expiry), expiry)
			}
		}
	}
	expireAtClose(v, r)
	return r
}

// expireAtClose ends a request with an order for a day that is settled, although its signatures are still valid.
func expireAtClose(v *core.Visit, r *Request) {
	if r.State != inbox.Open {
		return
	}
	for _, op := range r.Unbooked() {
		if op.OrderReference() == nil {
			continue
		}
		day := signed.Get[tx.Day](form.Message(&op), "Day")
		if day != 0 && day != v.Head.OpenDay && FindSettlement(NewLookup(v, &r.Content), day).Day != 0 {
			r.State, r.Reason = inbox.Expired, v.T("该交易日已收市。", "Its trading day has closed.")
		}
		return
	}
}

// FindSettlement returns the settlement of a trading day. Its Day is 0 until that day is settled.
func FindSettlement(l *core.Lookup, day tx.Day) tx.DaySettlement {
	return core.Fetch(l, l.Visit.Client.GetSettlement, &api.GetSettlementRequest{Day: day}).GetSettlement()
}

// fromLedger makes a request of a prepared transaction and its return slip, which may be nil.
func fromLedger(v *core.Visit, p *tx.Prepared, slip *inbox.Request) *Request {
	r := &Request{ID: tx.ID(p.Id), State: inbox.Open, From: p.Party, Deadline: approvalDeadline(p),
		signers: p.Signers, Prepared: p}
	r.Content.Parts = []draft.Part{{ID: r.ID, Body: tx.Body{Party: p.Party, Reference: p.Reference, Operations: p.Operations}}}
	switch {
	case p.State == tx.PreparedCarriedOut:
		r.State = inbox.Booked
	case slip != nil && slip.State == inbox.Returned:
		r.State, r.closedBy, r.Reason = slip.State, slip.ClosedBy, slip.Reason
	case p.State == tx.PreparedWithdrawn:
		r.State = inbox.Withdrawn
	case !Approvable(v, p):
		r.State = inbox.Expired
	}
	expireAtClose(v, r)
	return r
}

func fromFile(d *draft.Draft) *Request {
	return &Request{ID: d.RequestID(), State: inbox.Open, From: d.Sender(), Deadline: d.Parts[0].Body.Expiry,
		Content: *d, signers: d.Signers()}
}

// RequestList is the requests of the own party. It lacks those in the inbox after a failure.
type RequestList struct {
	All     []*Request
	Failure error
	// StaysAbridged keeps Whole from reading anything. A page that sets it must say what it may have missed.
	StaysAbridged bool
	// reading is the time that Whole has taken.
	reading time.Duration
}

type currentRequestsKey struct{}

// Requests returns the open requests, and the own party's failed ones that it has not dismissed. A visit reads them once.
func Requests(v *core.Visit, w Patience) *RequestList {
	l, ok := v.Ctx.Value(currentRequestsKey{}).(*RequestList)
	if !ok {
		l = ReadRequests(v, w, false)
		v.Ctx = context.WithValue(v.Ctx, currentRequestsKey{}, l)
	}
	return l
}

// ReadRequests merges the three sources, and orders them by deadline. With history it includes finished requests.
func ReadRequests(v *core.Visit, w Patience, history bool) *RequestList {
	l, stored := &RequestList{}, map[tx.ID]*inbox.Request{}
	l.Failure = AskInbox(v, w, func(ctx context.Context, c inbox.Client) error {
		all, err := c.List(ctx, history)
		for _, s := range all {
			stored[s.Series.ID()] = s
		}
		return err
	})
	for _, p := range Prepared(v, nil) {
		slip := ReturnSlip(v, tx.ID(p.Id)).ID()
		if r := fromLedger(v, &p, stored[slip]); history || Approvable(v, &p) || r.State == inbox.Returned {
			l.All = append(l.All, r)
		}
		delete(stored, slip)
	}
	seen := map[tx.ID]bool{}
	for id, s := range stored {
		if r := FromInbox(v, s); r.Abridged() || len(r.Content.Operations()) > 0 {
			l.All, seen[id] = append(l.All, r), true
		}
	}
	for _, d := range slices.Backward(v.Drafts.InState(draft.Circulating)) {
		r := fromFile(&d)
		if !seen[r.ID] && !d.Dismissed && (!d.Delivered || l.Failure != nil) && unanswered(v, &d) {
			l.All = append(l.All, r)
		}
		seen[r.ID] = true
	}
	slices.SortFunc(l.All, func(a, b *Request) int {
		return cmp.Or(cmp.Compare(a.Deadline, b.Deadline), cmp.Compare(a.sent(), b.sent()), bytes.Compare(a.ID[:], b.ID[:]))
	})
	return l
}

// unanswered reports whether the ledger has not seen a draft, and could still book it.
func unanswered(v *core.Visit, d *draft.Draft) bool {
	last := &d.Parts[len(d.Parts)-1]
	if v.Err != nil || last.Body.Expiry != 0 && last.Body.Expiry < v.Head.Time {
		return false
	}
	out, err := v.Client.GetReceipt(v.Ctx, &api.GetReceiptRequest{Id: last.ID[:]})
	v.Fail(err)
	return !out.GetFound()
}

// InFlight returns what the own party has begun or signed, and the ledger has not carried out yet.
func InFlight(v *core.Visit) (all []tx.Operation) {
	seen := map[tx.ID]bool{}
	for _, r := range Requests(v, Briefly).All {
		seen[r.ID] = true
		if r.State == inbox.Open && TakesPart(v, r) {
			all = append(all, Whole(v, r).Unbooked()...)
		}
	}
	for _, d := range v.Drafts.InState(draft.Unconfirmed) {
		if !seen[d.RequestID()] && unanswered(v, &d) {
			all = append(all, d.Operations()...)
		}
	}
	return all
}

// TakesPart reports whether the desk's party has sent or signed a request, or is its sender on the ledger. Anybody may
// address other requests to it.
func TakesPart(v *core.Visit, r *Request) bool {
	return r.From == v.Self.Id || r.Content.Sender() == v.Self.Id || signedFor(v, r, v.Self.Id) > 0
}

// FindRequest looks on the ledger and in the inbox. It returns nil if neither has the request, and the inbox's failure.
func FindRequest(v *core.Visit, id tx.ID) (*Request, error) {
	if found := Prepared(v, id[:]); len(found) > 0 {
		slip, _ := StoredRequest(v, Briefly, ReturnSlip(v, id).ID()) // the ledger's route works without the service
		return fromLedger(v, &found[0], slip), nil
	}
	stored, err := StoredRequest(v, Patiently, id)
	if stored == nil {
		return nil, err
	}
	if r := FromInbox(v, stored); len(r.Content.Operations()) > 0 {
		return r, nil
	}
	return nil, nil
}

// ChosenRequest returns the request that the address names. It is nil if the visit has failed.
func ChosenRequest(v *core.Visit) (r *Request) {
	if id, err := tx.ParseID(v.In.Values.Get("id")); err == nil {
		r, err = FindRequest(v, id)
		v.Fail(err)
	}
	if r == nil {
		v.NotFound()
	}
	return r
}

// requestOf returns the current state of the request that a draft has created, signs or approves, or nil if there is
// none or it cannot be read.
func requestOf(v *core.Visit, d *draft.Draft) (r *Request) {
	defer v.Tolerate()()
	first := &d.Parts[0].Body.Operations[0]
	switch id, ok := PreparedID(first); {
	case d.Inbox:
		if stored, _ := StoredRequest(v, Briefly, d.RequestID()); stored != nil {
			r = FromInbox(v, stored)
		}
	case ok && first.GetApprove() != nil:
		r, _ = FindRequest(v, id)
	case d.Route == draft.Prepare && d.State == draft.Answered && d.Rejection() == nil:
		r, _ = FindRequest(v, d.RequestID())
	}
	return r
}
