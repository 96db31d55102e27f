package market

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"carbonledger/internal/envelope"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/outage"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A session with keepers needs their public keys at the start of its slot. After the end it stays in the schedule, and
// out of the backlog, until they have revealed their private keys or their time is up. See ADR 089.

const (
	sealedSince      = 4
	parameterKeepers = "bidding.keepers"
	noKeepers        = "none"
)

var sealParameters = []*rule.Parameter{{
	Name: parameterKeepers, Since: sealedSince, Default: noKeepers, Values: rule.TwoOrThreeAccounts,
	Check: checkKeepers, CheckGenesis: checkGenesisKeepers, Source: rule.OperatorsChoice,
	Means: "the institutions to whose keys bids are sealed, in sessions and auctions that the ledger runs; a seller is never " +
		"a keeper of its own session",
}}

func parseKeepers(value string) []string {
	if value == noKeepers {
		return nil
	}
	return strings.Split(value, " ")
}

func checkKeepers(x *rule.Tx, o *tx.SetParameter) *tx.Rejection {
	for _, id := range parseKeepers(o.Value) {
		if a, _ := x.Account(id); a.Closed || !a.Role.Institution() {
			return rule.About(tx.BadParameterValue, o.Name+": "+id+" is not an open account of an institution")
		}
	}
	return nil
}

func checkGenesisKeepers(f *tx.Founding, value string) error {
	for _, id := range parseKeepers(value) {
		if !slices.ContainsFunc(f.Parties, func(p tx.OpenAccount) bool { return p.Id == id && p.Role.Institution() }) {
			return fmt.Errorf("%q is not an institution in this document: name one of its parties, such as the registry", id)
		}
	}
	return nil
}

// keepersOn lists the keepers of a day. They cannot change while it is open.
func keepersOn(x *rule.Tx, day tx.Day) []string {
	if x.Version < sealedSince {
		return nil
	}
	return parseKeepers(x.Parameter(parameterKeepers, day))
}

// lastRecovery is the newest forced recovery; empty if there was none.
func lastRecovery(x *rule.Tx) (last tx.Refounding) {
	var newest []byte
	for n := uint64(1); ; n++ {
		c := x.At(rule.HeightKey(rule.RangeOf[tx.Refounding](), n))
		if !c.Exists() {
			rule.Decode(newest, &last)
			return last
		}
		newest = c.Value
	}
}

// currentSeal is a session's seal under its present slot and keepers, or nil. It drops the keys of any other slot, and
// those from before a forced recovery: they may have been revealed in the history that was lost.
func currentSeal(x *rule.Tx, s *tx.BiddingSession) *tx.SessionSeal {
	if s.State == tx.SessionStateUnspecified || s.Seal.Opened() {
		return s.Seal
	}
	keepers := slices.DeleteFunc(keepersOn(x, s.Day), func(id string) bool { return id == s.Seller })
	if len(keepers) == 0 {
		return nil
	}
	recovery := lastRecovery(x)
	seal := &tx.SessionSeal{Recovery: recovery.Refound.Number, RecoveryId: recovery.Id, MaxTonnes: s.Tonnes}
	seal.Slot = s.SlotID(x.Chain.Hash, seal)
	if s.Auction {
		seal.MaxTonnes = auctionShare(x, s)
	}
	stored := s.Seal
	if !bytes.Equal(stored.GetSlot(), seal.Slot) {
		stored = nil
	}
	seal.KeysDue = stored.GetKeysDue()
	for _, id := range keepers {
		seal.Keepers = append(seal.Keepers, *cmp.Or(stored.Keeper(id), &tx.SlotKeeper{Party: id}))
	}
	return seal
}

// keylessAt is the start of a session's slot if a public key is missing on its day, and otherwise Never.
func keylessAt(x *rule.Tx, waiting tx.ScheduledSession) tx.Instant {
	if waiting.Day > x.Today() || keepersOn(x, waiting.Day) == nil {
		return rule.Never
	}
	_, s := session(x, waiting.Session)
	if seal := currentSeal(x, &s); seal.KeysDue != 0 || len(seal.Awaited()) == 0 {
		return rule.Never
	}
	return s.Day.At(s.From)
}

// waitInterrupted reports whether an outage, or a long backlog before the slot's end, has shortened the keepers' time.
func waitInterrupted(x *rule.Tx, waiting tx.ScheduledSession) bool {
	if waiting.KeysDue == 0 {
		return false
	}
	began := waiting.KeysDue - envelope.Wait
	return outage.Last(x).GetUntil() > began || x.Facts.Time > began+envelope.Margin && backlog.Has(x, slotEndJob+waiting.Session)
}

// sealTime is when advanceSeals has work for a session, apart from the end of its slot and of its wait.
func sealTime(x *rule.Tx, waiting tx.ScheduledSession) tx.Instant {
	if waitInterrupted(x, waiting) {
		return x.Facts.Time
	}
	return keylessAt(x, waiting)
}

// advanceSeals calls off the sessions that lack a key, and lets those whose slots have ended wait for their keepers.
func (p *part) advanceSeals() {
	x := p.x
	if x.Version < sealedSince {
		return
	}
	all := schedule(x)
	var kept []tx.ScheduledSession
	for _, waiting := range all {
		why := p.advanceSeal(&waiting)
		if why == tx.NotHeldReasonUnspecified {
			kept = append(kept, waiting)
		} else {
			backlog.Push(x, backlog.Job{Name: waiting.Session, Argument: int64(why)})
		}
	}
	if !slices.Equal(all, kept) {
		setSchedule(x, kept)
	}
}

// advanceSeal updates an entry of the schedule, or returns why its session is not held.
func (p *part) advanceSeal(waiting *tx.ScheduledSession) tx.NotHeldReason {
	x, now := p.x, p.x.Facts.Time
	switch start := keylessAt(x, *waiting); {
	case start <= now && lastRecovery(x).Time+envelope.Margin > start: // too late for new keys
		return tx.NotHeldRecovery
	case start <= now:
		return tx.NotHeldKeeperAbsent
	case waitInterrupted(x, *waiting):
		p.startWait(waiting)
	case waiting.KeysDue != 0 && waiting.KeysDue <= now:
		return tx.NotHeldKeeperAbsent
	case waiting.KeysDue == 0 && waiting.Ends <= now && keepersOn(x, waiting.Day) != nil:
		_, s := session(x, waiting.Session)
		if why := whyNotHeld(x, &s); why != tx.NotHeldReasonUnspecified {
			return why
		}
		backlog.Push(x, backlog.Job{Name: slotEndJob + s.Session})
		p.startWait(waiting)
	}
	return tx.NotHeldReasonUnspecified
}

func (p *part) startWait(waiting *tx.ScheduledSession) {
	c, s := session(p.x, waiting.Session)
	waiting.KeysDue = p.x.Facts.Time + envelope.Wait
	s.Seal.KeysDue = waiting.KeysDue
	putSession(p.x, c, &s)
	p.did(tx.WorkEndBidding, s.Day)
}

// awaitsKeys reports whether any session waits for its keepers' private keys.
func awaitsKeys(x *rule.Tx) bool {
	return x.Version >= sealedSince && slices.ContainsFunc(schedule(x), func(s tx.ScheduledSession) bool { return s.KeysDue != 0 })
}

// slotEndJob, followed by a session, does nothing. It separates the jobs that were queued during the slot, and so still
// end its bids, from later ones.
const slotEndJob = "(slot end) "

// slotEnded reports whether an order is a bid in a session with keepers whose slot is over.
func slotEnded(x *rule.Tx, r *tx.OrderRecord) bool {
	if x.Version < sealedSince || r.Session == "" {
		return false
	}
	_, s := session(x, r.Session)
	return s.Seal.GetKeysDue() != 0
}

// isFinalBid reports whether a job must leave an order alone. Otherwise, whoever reads the bids first could change the award.
func isFinalBid(x *rule.Tx, r *tx.OrderRecord) bool {
	return slotEnded(x, r) && !backlog.Has(x, slotEndJob+r.Session)
}
