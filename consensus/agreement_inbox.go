package consensus

import (
	"context"
	"slices"
	"sync"
	"time"

	"carbonledger/tx"
)

// Every validator reports every block to every other, but few of those reports decide a receipt. Hashes are chained, so
// a peer's newest report also covers its earlier ones. While no receipt waits, only the newest is therefore verified,
// every reportDelay. A report that was not verified counts for nothing.

const reportDelay = 20 * time.Millisecond

// inbox holds each peer's newest report until it is verified.
type inbox struct {
	// mu is held during verification, which keeps a peer's reports in order. It is taken before the agreement's lock.
	mu sync.Mutex
	// deferred has at most one report of each peer, in the order of arrival.
	deferred []deferredReport
	// arrived is when each peer's last report came.
	arrived map[string]time.Time
	// wanted is the greatest height that anybody has waited for.
	wanted uint64
	// scheduled is set while a call of verifyDeferred is due.
	scheduled bool
}

type deferredReport struct {
	from   string
	report tx.PeerReport
}

// receiveReport verifies a report at once if a receipt may need it, or if the peer has been quiet.
func (a *agreement) receiveReport(from string, r tx.PeerReport) {
	in := &a.inbox
	in.mu.Lock()
	defer in.mu.Unlock()
	in.deferred = slices.DeleteFunc(in.deferred, func(d deferredReport) bool { return d.from == from })
	quiet := time.Since(in.arrived[from]) >= reportDelay
	if in.arrived[from] = time.Now(); quiet || a.awaitsReports() {
		a.handleReport(from, r)
		return
	}
	if in.deferred = append(in.deferred, deferredReport{from, r}); !in.scheduled {
		in.scheduled = true
		time.AfterFunc(reportDelay, func() { a.life.run(func(context.Context) { a.verifyDeferred() }) })
	}
}

// awaitsReports is called with the inbox's lock held.
func (a *agreement) awaitsReports() bool {
	agreed, _ := a.agreedHeight()
	return agreed < a.inbox.wanted
}

// verifyUpTo verifies reports, now and as they arrive, until a majority has agreed on the height.
func (a *agreement) verifyUpTo(height uint64) {
	in := &a.inbox
	in.mu.Lock()
	defer in.mu.Unlock()
	in.wanted = max(in.wanted, height)
	for last := len(in.deferred) - 1; last >= 0 && a.awaitsReports(); last-- {
		a.handleReport(in.deferred[last].from, in.deferred[last].report)
		in.deferred = in.deferred[:last]
	}
}

// verifyDeferred verifies all reports that wait.
func (a *agreement) verifyDeferred() {
	in := &a.inbox
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, d := range in.deferred {
		a.handleReport(d.from, d.report)
	}
	in.deferred, in.scheduled = in.deferred[:0], false
}
