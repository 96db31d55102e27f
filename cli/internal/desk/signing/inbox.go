package signing

import (
	"context"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/documents"
	"carbonledger/cli/internal/documents/inbox"
	"carbonledger/node/api/preview"
	"carbonledger/tx"
)

// Patience is how long a page waits for the inbox, as a divisor of the desk's timeout.
type Patience time.Duration

const (
	// Briefly is for pages that work without the inbox. After a timeout they leave it alone for inboxRest.
	Briefly   Patience = 10
	Patiently Patience = 2

	inboxRest = time.Minute
)

func (w Patience) limit(v *core.Visit) time.Duration { return v.Config.Timeout / time.Duration(w) }

// inboxSilence is when the inbox last failed to answer in time, or nil.
type inboxSilence struct{ atomic.Pointer[time.Time] }

var errInboxSilent = documents.Errorf(http.StatusBadGateway, "UNREACHABLE", "the document service does not answer in time")

// HasInbox reports whether the desk can exchange requests through a document service.
func HasInbox(v *core.Visit) bool { return v.Config.Documents != nil && !v.OnCopy() }

// Inbox returns a client that has time to try every instance of the service. It is unusable without a service.
func Inbox(v *core.Visit, w Patience) inbox.Client {
	c := inbox.Client{Domain: v.Config.Founding.Hash}
	if HasInbox(v) {
		c.Service = new(*v.Config.Documents)
		c.Service.Patience = w.limit(v)
		if n := len(c.Service.URLs); n > 1 {
			c.Service.Patience /= time.Duration(3 * n) // a list takes several calls
		}
	}
	return c
}

// AskInbox calls f with a share of the page's time, unless the desk has no document service.
func AskInbox(v *core.Visit, w Patience, f func(context.Context, inbox.Client) error) error {
	if !HasInbox(v) {
		return nil
	}
	c, silent := Inbox(v, w), core.Kept[inboxSilence](v)
	if since := silent.Load(); w == Briefly && since != nil && time.Since(*since) < inboxRest {
		return errInboxSilent
	}
	if _, err := c.Service.Token(v.Ctx); err != nil { // the time that a hardware key takes is not the service's
		return err
	}
	start := time.Now()
	ctx, cancel := context.WithTimeout(v.Ctx, w.limit(v))
	defer cancel()
	err := f(ctx, c)
	if err == nil {
		silent.Store(nil)
	} else if documents.Unavailable(err) && time.Since(start) >= c.Service.Patience {
		silent.Store(new(time.Now()))
	}
	return err
}

// StoredRequest returns nil without an error if the inbox has no such request for the own party.
func StoredRequest(v *core.Visit, w Patience, id tx.ID) (r *inbox.Request, err error) {
	err = AskInbox(v, w, func(ctx context.Context, c inbox.Client) (err error) {
		r, err = c.Get(ctx, id)
		if documents.StatusOf(err) == http.StatusNotFound {
			return nil
		}
		return err
	})
	return r, err
}

// requestExpiry bounds the signatures of a new request, which cannot be revoked. An order ends with its trading day.
func requestExpiry(v *core.Visit, operations []tx.Operation) tx.Instant {
	now := v.Head.Time
	if !v.Config.Founding.ScriptClock {
		now = max(now, tx.Instant(time.Now().Unix()*1000))
	}
	return withinOrderDay(now+tx.Instant(inbox.Lifetime.Milliseconds()), operations, now.Day())
}

// withinOrderDay limits an expiry to the end of each order's trading day. It ignores orders of days before first.
func withinOrderDay(expiry tx.Instant, operations []tx.Operation, first tx.Day) tx.Instant {
	for _, op := range operations {
		order, ok := form.Content(&op).(interface{ GetDay() tx.Day })
		if ok && op.OrderReference() != nil && order.GetDay() >= first {
			expiry = min(expiry, order.GetDay().Start()+core.DayLength-1000)
		}
	}
	return expiry
}

// missingSigners returns who must still sign a draft. A province that starts the registry's transaction does not
// involve another province, because a mistyped row would show that one the whole table.
func missingSigners(v *core.Visit, d *draft.Draft) []preview.Signer {
	return slices.DeleteFunc(slices.Clone(d.Missing()), func(s preview.Signer) bool {
		return v.Is(tx.RegionDepartment) && d.Sender() != v.Self.Id && s.Party != v.Self.Id &&
			slices.Contains(candidates(v, "", tx.RegionDepartment), s.Party)
	})
}

// addressees returns the other parties that a draft must reach. Its page later offers to add any that it lacks.
func addressees(v *core.Visit, d *draft.Draft) []string {
	to := []string{d.Sender()}
	for _, s := range missingSigners(v, d) {
		if asked := candidates(v, s.Party, s.Role); len(asked) == 1 {
			to = append(to, asked[0])
		}
	}
	slices.Sort(to)
	return slices.DeleteFunc(slices.Compact(to), func(party string) bool { return party == "" || party == v.Self.Id })
}

// candidates returns the other parties that can give the signature of a party, or else of a role.
func candidates(v *core.Visit, party string, role tx.Role) (ids []string) {
	defer v.Tolerate()()
	if party != "" {
		return []string{party}
	}
	if role != tx.RoleUnspecified {
		for _, p := range v.Parties() {
			if p.Role == role && p.ClosedHeight == 0 && p.Id != v.Self.Id {
				ids = append(ids, p.Id)
			}
		}
	}
	return ids
}
