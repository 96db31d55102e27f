package documents

import (
	"time"

	"carbonledger/tx"
)

// Clocks is a reading of this machine's clock and of ledger time. Every expiry uses it, so that one wrong clock can
// delay a deletion, but never cause one.
type Clocks struct {
	Local time.Time
	// Ledger is 0 if it is unknown. Then nothing expires.
	Ledger tx.Instant
}

// Stamp is the time to record for something that will expire.
func (c Clocks) Stamp() tx.Instant { return max(tx.Instant(c.Local.UnixMilli()), c.Ledger) }

// Elapsed reports whether a period has passed on both clocks.
func (c Clocks) Elapsed(since tx.Instant, period time.Duration) bool {
	return c.Ledger != 0 && min(c.Local.UnixMilli(), int64(c.Ledger))-int64(since) > period.Milliseconds()
}
