package consensus

import (
	"context"
	"slices"
	"sync"
	"time"

	"carbonledger/tx"
)

// Every validator reports every block to every other, but few of those reports decide a receipt. Hashes are chained, so
// a peer's newest report also covers its earlier ones. While no receipt is pending, only the newest report of each peer
// is therefore verified, once per reportDelay. An unverified report has no effect.

// reportDelay is how long the verification of a peer's report is deferred while no receipt depends on it.
const reportDelay = 20 * time.Millisecond

// inbox holds each peer's newest report until it is verified.
type inbox struct {
	// mu guards the inbox. It is held during verification, which keeps a peer's reports in order. It must be locked
	// before agreement.mu.
	mu sync.Mutex
	// deferred holds the reports that await verification, at most one for each peer, in the order of arrival.
	deferred []deferredReport
	// arrived is the arrival time of each peer's latest report, by peer name.
	arrived map[string]time.Time
	// wanted is the greatest height for which a caller has awaited the voters' agreement.
	wanted uint64
	// scheduled is set while a timer is pending that will verify the deferred reports.
	scheduled bool
}

type deferredReport struct {
	from   string
	report tx.PeerReport
}

// receiveReport handles a report from the named peer. It verifies the report at once if a receipt may depend on it, or
// if the peer has sent none for reportDelay. Otherwise it defers the report, replacing the peer's earlier deferred one.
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

// awaitsReports reports whether a caller has waited for a height that a majority has not confirmed yet. The caller must
// hold inbox.mu.
func (a *agreement) awaitsReports() bool {
	agreed, _ := a.agreedHeight()
	return agreed < a.inbox.wanted
}

// verifyUpTo verifies deferred reports, newest first, until the agreed height reaches height. If they do not suffice,
// further reports are verified as they arrive. It does not wait for them.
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

// verifyDeferred verifies and processes all peer reports whose verification was deferred.
func (a *agreement) verifyDeferred() {
	in := &a.inbox
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, d := range in.deferred {
		a.handleReport(d.from, d.report)
	}
	in.deferred = in.deferred[:0]
	in.scheduled = false
}
