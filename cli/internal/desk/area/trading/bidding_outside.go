package trading

import (
	"context"
	"slices"
	"sync"
	"time"

	"carbonledger/cli/internal/desk/core"
	"carbonledger/cli/internal/desk/signing"
	"carbonledger/node/api"
)

// No query lists the sessions that an outside exchange runs, so the desk collects their names from the public log.
const (
	// biddingLogEntries is how far back it reads.
	biddingLogEntries = 20_000
	biddingNamesKept  = 30
)

var biddingIncomplete = text("未能读完最新的竞价公告，场次可能不全，请刷新。",
	"Not all announcements could be read, so sessions may be missing. Reload the page.")

// biddingAnnouncements are the latest announced sessions, up to an event of the log.
type biddingAnnouncements struct {
	mu    sync.Mutex
	after uint64
	names []string
}

// update reads on for a share of the page's time. After an error, the next call continues where this one stopped.
func (a *biddingAnnouncements) update(v *core.Visit) ([]string, error) {
	ctx, cancel := context.WithTimeout(v.Ctx, v.Config.Timeout/time.Duration(signing.Briefly))
	defer cancel()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.after = max(a.after, v.Head.Transactions-min(v.Head.Transactions, biddingLogEntries))
	err := v.Client.EachEvent(ctx, &api.EventsRequest{After: a.after, Once: true}, func(e *api.Event) error {
		for _, op := range e.Operations {
			if o := op.GetAnnounceBidding(); o != nil {
				a.names = core.AppendNew(a.names, o.Session)
			}
		}
		a.after = e.Number
		return nil
	})
	a.names = a.names[max(0, len(a.names)-biddingNamesKept):]
	return slices.Clone(a.names), err
}

// biddingOutside lists the latest sessions of an outside exchange, if one runs bidding today.
func biddingOutside(v *core.Visit) (all []*biddingSale, complete bool) {
	if biddingByLedger(v) || v.Err != nil {
		return nil, true
	}
	names, err := core.Kept[biddingAnnouncements](v).update(v)
	for _, name := range names {
		if s := biddingSession(v, name); s != nil {
			all = append(all, s)
		}
	}
	return all, err == nil
}
