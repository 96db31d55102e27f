package audit

import (
	"cmp"
	"slices"

	"carbonledger/internal/envelope"
	"carbonledger/tx"
)

// SealedSession is the outcome of one slot of a session with keepers.
type SealedSession struct {
	Session tx.BiddingSession
	// Opened counts the envelopes that gave valid terms, and Void the others. A bid that ended earlier is in neither.
	Opened, Void int64
}

// AmbiguousKey names a keeper that revealed a private key whose public key may have a second one, so that it could
// choose which bids count. Only protocol version 4 accepts such a key.
type AmbiguousKey struct {
	Keeper, Session string
}

// addSealed lists the slots that ended after a position in the feed. A session's record shows only its latest slot.
func (r *Report) addSealed(v *View, after uint64) error {
	held := map[string]int{} // indexes of r.Sealed
	for ; ; after += pageSize {
		events, size, err := v.MarketEvents(after, pageSize)
		if err != nil || after >= size {
			return cmp.Or(err, r.countSealedBids(v, held), r.addAmbiguousKeys(v))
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

// addAmbiguousKeys checks the slots of this run, and then every session's record. The records add the sessions that
// still wait for keys or were withdrawn, and those that an earlier audit passed, perhaps without this check.
func (r *Report) addAmbiguousKeys(v *View) (err error) {
	check := func(s *tx.BiddingSession) {
		for _, k := range s.Seal.GetKeepers() {
			found := AmbiguousKey{Keeper: k.Party, Session: s.Session}
			if envelope.Ambiguous(k.PrivateKey) && !slices.Contains(r.AmbiguousKeys, found) {
				r.AmbiguousKeys = append(r.AmbiguousKeys, found)
			}
		}
	}
	for i := range r.Sealed {
		check(&r.Sealed[i].Session)
	}
	var decodeErr error
	for after, more := "", true; more && err == nil; more = after != "" {
		_, after, err = v.Records(&tx.BiddingSession{}, "", after, pageSize, func(value []byte) {
			var s tx.BiddingSession
			decodeErr = cmp.Or(decodeErr, s.Unmarshal(value))
			check(&s)
		})
	}
	return cmp.Or(err, decodeErr)
}
