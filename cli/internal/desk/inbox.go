package desk

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"carbonledger/cli/internal/cosigning"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api"
	"carbonledger/tx"
)

// wait is how long a page waits for the inbox, as a divisor of the desk's timeout.
type wait time.Duration

const (
	// briefly is for pages that work without the inbox. After a timeout they leave it alone for inboxRest.
	briefly   wait = 10
	patiently wait = 2

	inboxRest = time.Minute
)

var errInboxSilent = documents.Errorf(http.StatusBadGateway, "UNREACHABLE", "the document service does not answer in time")

func (v *visit) hasInbox() bool { return v.desk.config.Documents != nil }

// inbox returns a client that has time to try every instance of the service. It is unusable without a service.
func (v *visit) inbox(w wait) inbox.Client {
	c := inbox.Client{Domain: v.desk.config.Founding.Hash}
	if v.hasInbox() {
		c.Service = new(*v.desk.config.Documents)
		c.Service.Patience = v.desk.config.Timeout / time.Duration(w)
		if n := len(c.Service.URLs); n > 1 {
			c.Service.Patience /= time.Duration(3 * n) // a list takes several calls
		}
	}
	return c
}

// askInbox calls f with a share of the page's time, unless the desk has no document service.
func (v *visit) askInbox(w wait, f func(context.Context, inbox.Client) error) error {
	if !v.hasInbox() {
		return nil
	}
	c, silent := v.inbox(w), &v.desk.inboxSilent
	if since := silent.Load(); w == briefly && since != nil && time.Since(*since) < inboxRest {
		return errInboxSilent
	}
	if _, err := c.Service.Token(v.ctx); err != nil { // the time that a hardware key takes is not the service's
		return err
	}
	start, limit := time.Now(), v.desk.config.Timeout/time.Duration(w)
	ctx, cancel := context.WithTimeout(v.ctx, limit)
	defer cancel()
	err := f(ctx, c)
	if err == nil {
		silent.Store(nil)
	} else if documents.Unavailable(err) && time.Since(start) >= c.Service.Patience {
		silent.Store(new(time.Now()))
	}
	return err
}

// storedRequest returns nil without an error if the inbox has no such request for the own party.
func (v *visit) storedRequest(w wait, id tx.ID) (r *inbox.Request, err error) {
	err = v.askInbox(w, func(ctx context.Context, c inbox.Client) (err error) {
		if r, err = c.Get(ctx, id); documents.StatusOf(err) == http.StatusNotFound {
			return nil
		}
		return err
	})
	return r, err
}

// requestExpiry bounds the signatures of a new request, which cannot be revoked. An order ends with its trading day.
func (v *visit) requestExpiry(operations []tx.Operation) tx.Instant {
	now := v.head.Time
	if !v.desk.config.Founding.ScriptClock {
		now = max(now, tx.Instant(time.Now().Unix()*1000))
	}
	return withinOrderDay(now+tx.Instant(inbox.Lifetime.Milliseconds()), operations, now.Day())
}

// withinOrderDay limits an expiry to the end of each order's trading day. It ignores orders of days before first.
func withinOrderDay(expiry tx.Instant, operations []tx.Operation, first tx.Day) tx.Instant {
	for _, op := range operations {
		order, ok := form.Message(&op).Addr().Interface().(interface{ GetDay() tx.Day })
		if ok && op.OrderReference() != nil && order.GetDay() >= first {
			expiry = min(expiry, order.GetDay().Start()+dayLength-1000)
		}
	}
	return expiry
}

// addressees returns the other parties that a draft must reach. A dry run names only the first one, and only once the
// own party's people have signed. So the parties of actions that can need several are read from the operations.
func (v *visit) addressees(d *draft.Draft) []string {
	defer v.tolerate()() // the request's page offers to add whoever is missing
	to := []string{d.Parts[0].Body.Party}
	if asked := v.candidates(d.Obstacle); len(asked) == 1 {
		to = append(to, asked[0])
	}
	for _, op := range d.Operations() {
		switch o := form.Message(&op).Addr().Interface().(type) {
		case *tx.IssueAllowances:
			if v.is(tx.Registry) { // a province's mistyped row must not show its table to another province
				to = append(to, v.account(cmp.Or(o.Beneficiary, o.To)).region)
			}
		case *tx.IssueTable:
			for _, t := range v.drawnTables(o.Year, o.Table) {
				to = append(to, t.Region)
			}
		case *tx.TransferByLaw:
			to = append(to, v.consentsTo(o))
		case *tx.ForceSurrender:
			to = append(to, v.account(o.Entity).region)
		case *tx.MergeAccounts:
			to = append(to, v.account(o.From).region)
		case *tx.RecoverKeys:
			for _, p := range v.parties() {
				if p.Role == tx.Ministry && p.Id != o.Party {
					to = append(to, p.Id)
				}
			}
		case *tx.RecordCCERTrade:
			to = append(to, o.Seller, o.Buyer)
		case *tx.ChangeAccount:
			if o.Region != v.account(o.Party).region {
				to = append(to, o.Region) // the dry run names the former province
			}
		}
	}
	slices.Sort(to)
	return slices.DeleteFunc(slices.Compact(to), func(party string) bool { return party == "" || party == v.self.Id })
}

// consentsTo returns the province or court that signs a transfer with the registry, if any does.
func (v *visit) consentsTo(o *tx.TransferByLaw) string {
	switch o.Kind {
	case tx.Release:
		return v.account(o.To).region
	case tx.Division:
		return v.account(o.From).region
	case tx.Judicial:
		for _, f := range list(v, func(cursor string) ([]tx.FreezeRecord, api.Page, error) {
			out, err := v.desk.client.ListFreezes(v.ctx, &api.ListFreezesRequest{Party: o.From, Cursor: cursor})
			return out.GetFreezes(), out.GetPage(), err
		}) {
			if f.Document == o.Freeze {
				return f.Court
			}
		}
	}
	return ""
}

// candidates returns the other parties that can give the signature that a dry run misses.
func (v *visit) candidates(no *tx.Rejection) (ids []string) {
	party, role := cosigning.Cosigner(no)
	if party != "" {
		return []string{party}
	}
	if role != tx.RoleUnspecified {
		for _, p := range v.parties() {
			if p.Role == role && p.ClosedHeight == 0 && p.Id != v.self.Id {
				ids = append(ids, p.Id)
			}
		}
	}
	return ids
}
