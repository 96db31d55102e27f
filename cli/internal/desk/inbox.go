package desk

import (
	"context"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api/preview"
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

// inboxSilence is when the inbox last failed to answer in time, or nil.
type inboxSilence struct{ atomic.Pointer[time.Time] }

var errInboxSilent = documents.Errorf(http.StatusBadGateway, "UNREACHABLE", "the document service does not answer in time")

func (v *visit) hasInbox() bool { return v.config.Documents != nil && !v.onCopy() }

// inbox returns a client that has time to try every instance of the service. It is unusable without a service.
func (v *visit) inbox(w wait) inbox.Client {
	c := inbox.Client{Domain: v.config.Founding.Hash}
	if v.hasInbox() {
		c.Service = new(*v.config.Documents)
		c.Service.Patience = v.config.Timeout / time.Duration(w)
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
	c, silent := v.inbox(w), Kept[inboxSilence](v)
	if since := silent.Load(); w == briefly && since != nil && time.Since(*since) < inboxRest {
		return errInboxSilent
	}
	if _, err := c.Service.Token(v.ctx); err != nil { // the time that a hardware key takes is not the service's
		return err
	}
	start, limit := time.Now(), v.config.Timeout/time.Duration(w)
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
	if !v.config.Founding.ScriptClock {
		now = max(now, tx.Instant(time.Now().Unix()*1000))
	}
	return withinOrderDay(now+tx.Instant(inbox.Lifetime.Milliseconds()), operations, now.Day())
}

// withinOrderDay limits an expiry to the end of each order's trading day. It ignores orders of days before first.
func withinOrderDay(expiry tx.Instant, operations []tx.Operation, first tx.Day) tx.Instant {
	for _, op := range operations {
		order, ok := form.Content(&op).(interface{ GetDay() tx.Day })
		if ok && op.OrderReference() != nil && order.GetDay() >= first {
			expiry = min(expiry, order.GetDay().Start()+dayLength-1000)
		}
	}
	return expiry
}

// missing returns who must still sign a draft. A province that starts the registry's transaction does not involve
// another province, because a mistyped row would show that one the whole table.
func (v *visit) missing(d *draft.Draft) []preview.Signer {
	return slices.DeleteFunc(slices.Clone(d.Missing()), func(s preview.Signer) bool {
		return v.is(tx.RegionDepartment) && d.Parts[0].Body.Party != v.self.Id && s.Party != v.self.Id &&
			slices.Contains(v.candidates("", tx.RegionDepartment), s.Party)
	})
}

// addressees returns the other parties that a draft must reach. Its page later offers to add any that it lacks.
func (v *visit) addressees(d *draft.Draft) []string {
	to := []string{d.Parts[0].Body.Party}
	for _, s := range v.missing(d) {
		if asked := v.candidates(s.Party, s.Role); len(asked) == 1 {
			to = append(to, asked[0])
		}
	}
	slices.Sort(to)
	return slices.DeleteFunc(slices.Compact(to), func(party string) bool { return party == "" || party == v.self.Id })
}

// candidates returns the other parties that can give the signature of a party, or else of a role.
func (v *visit) candidates(party string, role tx.Role) (ids []string) {
	defer v.tolerate()()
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
