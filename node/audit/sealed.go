package audit

import (
	"cmp"

	"carbonledger/tx"
)

// SealedSession is the outcome of one slot of a session with keepers.
type SealedSession struct {
	Session tx.BiddingSession
	// Opened counts the envelopes that gave valid terms, and Void the others. A bid that ended earlier is in neither.
	Opened, Void int64
}

// addSealed lists the slots that ended after a position in the feed. A session's record shows only its latest slot.
func (r *Report) addSealed(v *View, after uint64) error {
	held := map[string]int{} // indexes of r.Sealed
	for ; ; after += pageSize {
		events, size, err := v.MarketEvents(after, pageSize)
		if err != nil || after >= size {
			return cmp.Or(err, r.countSealedBids(v, held))
		}
		for _, e := range events {
			if s := e.Session; s.GetSeal() != nil && (s.State == tx.SessionEnded || s.State == tx.SessionNotHeld) {
				if s.State == tx.SessionEnded {
					held[s.Session] = len(r.Sealed)
				}
				r.Sealed = append(r.Sealed, SealedSession{Session: *s})
			}
		}
	}
}

// countSealedBids fills in the counts of the sessions that were held. Without any, it reads no order.
func (r *Report) countSealedBids(v *View, held map[string]int) (err error) {
	var decodeErr error
	for after, more := "", len(held) > 0; more && err == nil; more = after != "" {
		_, after, err = v.Records(&tx.OrderRecord{}, "", after, pageSize, func(value []byte) {
			var bid tx.OrderRecord
			decodeErr = cmp.Or(decodeErr, bid.Unmarshal(value))
			if i, found := held[bid.Session]; found && bid.EndCause == tx.EndedAsVoid {
				r.Sealed[i].Void++
			} else if found && len(bid.Commitment) > 0 && !bid.Sealed {
				r.Sealed[i].Opened++
			}
		})
	}
	return cmp.Or(err, decodeErr)
}
