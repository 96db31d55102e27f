package desk

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/desk/signed"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// request is an action that collects signatures: in the inbox, prepared on the ledger, or in a file that this desk
// has signed.
type request struct {
	id       tx.ID
	state    inbox.State
	from     string
	deadline tx.Instant
	// content has the transactions. It has an ID only for a file.
	content draft.Draft
	signers []tx.PublicKey
	// stored is set for a request in the inbox, and prepared for one on the ledger.
	stored   *inbox.Request
	prepared *tx.Prepared
	// closedBy has returned or withdrawn it, for the reason.
	closedBy, reason string
	// progress is nil unless a stored request has had a dry run.
	progress *inbox.Progress
}

func (r *request) isFile() bool { return r.content.ID != "" }

// failed reports whether the request has ended without being booked.
func (r *request) failed() bool { return r.state != inbox.Open && r.state != inbox.Booked }

func requestPath(id tx.ID) string { return "review?id=" + id.String() }

func (v *visit) requestLink(r *request) string {
	if r.isFile() {
		return v.link("check/" + r.content.ID)
	}
	return v.link(requestPath(r.id))
}

func (v *visit) fromInbox(s *inbox.Request) *request {
	r := &request{id: s.Series.ID(), state: s.State, from: s.From, deadline: s.Expires, content: draft.Of(s), stored: s,
		closedBy: s.ClosedBy, reason: s.Reason}
	r.signers = r.content.Signers()
	if v.config.Founding.ScriptClock { // the inbox's own deadline is on the wall clock
		r.deadline = 0
		for _, part := range r.content.Parts {
			if expiry := part.Body.Expiry; expiry != 0 {
				r.deadline = min(cmp.Or(r.deadline, expiry), expiry)
			}
		}
	}
	v.expireAtClose(r)
	return r
}

// expireAtClose ends a request with an order for a day that is settled, although its signatures are still valid.
func (v *visit) expireAtClose(r *request) {
	if r.state != inbox.Open {
		return
	}
	for _, op := range r.unbooked() {
		if op.OrderReference() == nil {
			continue
		}
		day := signed.Get[tx.Day](form.Message(&op), "Day")
		if day != 0 && day != v.head.OpenDay && v.newLookup(&r.content).settlement(day).Day != 0 {
			r.state, r.reason = inbox.Expired, v.T("该交易日已收市。", "Its trading day has closed.")
		}
		return
	}
}

// fromLedger makes a request of a prepared transaction and its return slip, which may be nil.
func (v *visit) fromLedger(p *tx.Prepared, slip *inbox.Request) *request {
	r := &request{id: tx.ID(p.Id), state: inbox.Open, from: p.Party, deadline: lapse(p), signers: p.Signers, prepared: p}
	r.content.Parts = []draft.Part{{ID: r.id, Body: tx.Body{Party: p.Party, Reference: p.Reference, Operations: p.Operations}}}
	switch {
	case p.State == tx.PreparedCarriedOut:
		r.state = inbox.Booked
	case slip != nil && slip.State == inbox.Returned:
		r.state, r.closedBy, r.reason = slip.State, slip.ClosedBy, slip.Reason
	case p.State == tx.PreparedWithdrawn:
		r.state = inbox.Withdrawn
	case !v.approvable(p):
		r.state = inbox.Expired
	}
	v.expireAtClose(r)
	return r
}

func (v *visit) fromFile(d *draft.Draft) *request {
	return &request{id: d.RequestID(), state: inbox.Open, from: d.Parts[0].Body.Party, deadline: d.Parts[0].Body.Expiry,
		content: *d, signers: d.Signers()}
}

// requestList is the requests of the own party. It lacks those in the inbox after a failure.
type requestList struct {
	all     []*request
	failure error
}

type currentRequestsKey struct{}

// requests returns the open requests, and the own party's failed ones that it has not dismissed. A visit reads them once.
func (v *visit) requests(w wait) *requestList {
	l, ok := v.ctx.Value(currentRequestsKey{}).(*requestList)
	if !ok {
		l = v.readRequests(w, false)
		v.ctx = context.WithValue(v.ctx, currentRequestsKey{}, l)
	}
	return l
}

// readRequests merges the three sources, and orders them by deadline. With history it includes finished requests.
func (v *visit) readRequests(w wait, history bool) *requestList {
	l, stored := &requestList{}, map[tx.ID]*inbox.Request{}
	l.failure = v.askInbox(w, func(ctx context.Context, c inbox.Client) error {
		all, err := c.List(ctx, history)
		for _, s := range all {
			stored[s.Series.ID()] = s
		}
		return err
	})
	for _, p := range v.prepared(nil) {
		slip := v.returnSlip(tx.ID(p.Id)).ID()
		if r := v.fromLedger(&p, stored[slip]); history || v.approvable(&p) || r.state == inbox.Returned {
			l.all = append(l.all, r)
		}
		delete(stored, slip)
	}
	seen := map[tx.ID]bool{}
	for id, s := range stored {
		if r := v.fromInbox(s); len(r.content.Operations()) > 0 {
			l.all, seen[id] = append(l.all, r), true
		}
	}
	for _, d := range slices.Backward(v.drafts.InState(draft.Circulating)) {
		r := v.fromFile(&d)
		if !seen[r.id] && !d.Dismissed && (!d.Delivered || l.failure != nil) && v.unanswered(&d) {
			l.all = append(l.all, r)
		}
		seen[r.id] = true
	}
	slices.SortFunc(l.all, func(a, b *request) int {
		return cmp.Or(cmp.Compare(a.deadline, b.deadline), cmp.Compare(a.sent(), b.sent()), bytes.Compare(a.id[:], b.id[:]))
	})
	return l
}

func (r *request) sent() tx.Instant {
	if r.stored == nil {
		return 0
	}
	return r.stored.Created
}

// unanswered reports whether the ledger has not seen a draft, and could still book it.
func (v *visit) unanswered(d *draft.Draft) bool {
	last := &d.Parts[len(d.Parts)-1]
	if v.err != nil || last.Body.Expiry != 0 && last.Body.Expiry < v.head.Time {
		return false
	}
	out, err := v.client.GetReceipt(v.ctx, &api.GetReceiptRequest{Id: last.ID[:]})
	v.fail(err)
	return !out.GetFound()
}

// inFlight returns what the own party has begun or signed, and the ledger has not carried out yet.
func (v *visit) inFlight() (all []tx.Operation) {
	seen := map[tx.ID]bool{}
	for _, r := range v.requests(briefly).all {
		if seen[r.id] = true; r.state == inbox.Open && v.takesPart(r) {
			all = append(all, r.unbooked()...)
		}
	}
	for _, d := range v.drafts.InState(draft.Unconfirmed) {
		if !seen[d.RequestID()] && v.unanswered(&d) {
			all = append(all, d.Operations()...)
		}
	}
	return all
}

// takesPart tells the own party's business from what anybody may have addressed to it.
func (v *visit) takesPart(r *request) bool {
	return r.from == v.self.Id || r.content.Parts[0].Body.Party == v.self.Id || v.signedFor(r, v.self.Id) > 0
}

func (r *request) unbooked() []tx.Operation {
	rest := r.content
	if r.stored != nil {
		rest.Parts = rest.Parts[r.stored.Accepted:]
	}
	return rest.Operations()
}

// findRequest looks on the ledger and in the inbox. It returns nil if neither has the request, and the inbox's failure.
func (v *visit) findRequest(id tx.ID) (*request, error) {
	if found := v.prepared(id[:]); len(found) > 0 {
		slip, _ := v.storedRequest(briefly, v.returnSlip(id).ID()) // the ledger's route works without the service
		return v.fromLedger(&found[0], slip), nil
	}
	stored, err := v.storedRequest(patiently, id)
	if stored == nil {
		return nil, err
	}
	if r := v.fromInbox(stored); len(r.content.Operations()) > 0 {
		return r, nil
	}
	return nil, nil
}

// chosenRequest returns the request that the address names. It is nil if the visit has failed.
func (v *visit) chosenRequest() (r *request) {
	if id, err := tx.ParseID(v.in.Values.Get("id")); err == nil {
		r, err = v.findRequest(id)
		v.fail(err)
	}
	if r == nil {
		v.notFound()
	}
	return r
}

// requestOf returns the current state of the request that a draft has created, signs or approves, or nil if there is
// none or it cannot be read.
func (v *visit) requestOf(d *draft.Draft) (r *request) {
	defer v.tolerate()()
	first := &d.Parts[0].Body.Operations[0]
	switch id, ok := preparedID(first); {
	case d.Inbox:
		if stored, _ := v.storedRequest(briefly, d.RequestID()); stored != nil {
			r = v.fromInbox(stored)
		}
	case ok && first.GetApprove() != nil:
		r, _ = v.findRequest(id)
	case d.Route == draft.Prepare && d.State == draft.Answered && d.Rejection() == nil:
		r, _ = v.findRequest(d.RequestID())
	}
	return r
}
