package market

import (
	"bytes"
	"slices"

	"carbonledger/internal/envelope"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// A keeper signs with the right to trade. An institution has no other use for it, so its service's key can book nothing else.
var keeperRules = []*rule.Rule{
	{
		Operation: "PublishSlotKey", Chinese: "公布时段公钥", English: "publication of a slot's public key",
		Roles: keeperRoles, Right: tx.RightTrade, Persons: 1, Since: sealedSince,
		WayOut:      wayout.Amend("PublishSlotKey").Note("until the slot begins", "限于竞价时段开始前"),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "publish the key of {party} for sealed bids in the session {Session}",
		SaysChinese: "公布{party}用于场次{Session}密封申报的公钥",
		Fields: map[string]rule.Field{
			"Session": sessionField, "Slot": slotField, "PublicKey": {Chinese: "时段公钥", English: "Public key of the slot"},
		},
		Source:  assumed,
		Promise: "Sets or replaces a keeper's public key for a slot. A session that lacks one when its slot begins is not held.",
		Reasons: slices.Concat(keeperReasons, []tx.Reason{tx.BadSlotKey, tx.NothingChanged}),
		Run:     rule.By((*tx.Operation).GetPublishSlotKey, publishSlotKey),
	},
	{
		Operation: "ConfirmSlotEnd", Chinese: "确认竞价时段结束", English: "confirmation of a slot's end",
		Roles: keeperRoles, Right: tx.RightTrade, Persons: 1, Since: sealedSince,
		WayOut:      wayout.Final.Note("it changes nothing", "不改变任何记录"),
		Effects:     effect.Unique,
		Audience:    rule.SenderOnly,
		Says:        "confirm that the slot of the session {Session} has ended",
		SaysChinese: "确认场次{Session}的竞价时段已结束",
		Fields:      map[string]rule.Field{"Session": sessionField, "Slot": slotField},
		Source:      assumed,
		Promise: "Changes nothing. It is accepted only while the session's bids are final and its keepers have at least a minute " +
			"left, and only from signers who suffice for RevealSlotKey. So its proof shows a keeper that it can reveal its key.",
		Reasons: keeperReasons,
		Run:     rule.By((*tx.Operation).GetConfirmSlotEnd, confirmSlotEnd),
	},
	{
		Operation: "RevealSlotKey", Chinese: "公开时段私钥", English: "disclosure of a slot's private key",
		Roles: keeperRoles, Right: tx.RightTrade, Persons: 1, Since: sealedSince,
		WayOut:      wayout.Final,
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "reveal the key of {party} for sealed bids in the session {Session}",
		SaysChinese: "公开{party}用于开启场次{Session}密封申报的私钥",
		Fields: map[string]rule.Field{
			"Session": sessionField, "Slot": slotField, "PrivateKey": {Chinese: "时段私钥", English: "Private key of the slot"},
		},
		Source: assumed,
		Promise: "Records a keeper's private key. After the last one, the ledger opens the bids and picks the winners. A session " +
			"that lacks one five minutes after its slot is not held. From version 5 on, it refuses a key whose clamped " +
			"scalar is below 2^254 + 2^128, because its public key can have a second private key.",
		Reasons: slices.Concat(keeperReasons, []tx.Reason{tx.BadSlotKey, tx.NothingChanged}),
		Run:     rule.By((*tx.Operation).GetRevealSlotKey, revealSlotKey),
	},
}

var (
	keeperRoles   = slices.DeleteFunc(tx.Roles(), func(r tx.Role) bool { return !r.Institution() })
	keeperReasons = []tx.Reason{tx.NotKeeper, tx.SessionConcluded, tx.WrongSeal, tx.WrongSlotStage}
	slotField     = rule.Field{Chinese: "时段标识", English: "Slot ID"}
)

// uniqueKeySince is the protocol version from which a keeper cannot choose between two private keys.
const uniqueKeySince = 5

// priceKeyExchange is one X25519 operation with its key derivation.
const priceKeyExchange = 50 * meter.Unit

// keptSession returns a session of which the sender is a keeper, if it is still in the schedule with this slot.
func keptSession(x *rule.Tx, name string, slot []byte) (c *rule.Cell, s tx.BiddingSession, n *tx.Rejection) {
	c, s = session(x, name)
	s.Seal = currentSeal(x, &s)
	switch {
	case s.Seal.Keeper(x.Asker.Id) == nil:
		n = rule.About(tx.NotKeeper, name)
	case s.Concluded || ended(x, name):
		n = rule.About(tx.SessionConcluded, name)
	case !bytes.Equal(slot, s.Seal.Slot):
		n = rule.About(tx.WrongSeal, name)
	}
	return c, s, n
}

func publishSlotKey(x *rule.Tx, o *tx.PublishSlotKey) *tx.Rejection {
	c, s, n := keptSession(x, o.Session, o.Slot)
	if n != nil {
		return n
	}
	x.Meter.Add(2 * priceKeyExchange)
	keeper := s.Seal.Keeper(x.Asker.Id)
	switch {
	case hasBegun(x, &s):
		return rule.About(tx.WrongSlotStage, o.Session+" has begun")
	case !envelope.ValidKey(o.PublicKey):
		return rule.About(tx.BadSlotKey, o.Session)
	case bytes.Equal(o.PublicKey, keeper.PublicKey):
		return rule.About(tx.NothingChanged, o.Session)
	}
	keeper.PublicKey = o.PublicKey
	x.SetMessage(c, &s)
	return nil
}

// sessionAwaitingKeys is keptSession for a session whose bids are final.
func sessionAwaitingKeys(x *rule.Tx, name string, slot []byte) (*rule.Cell, tx.BiddingSession, *tx.Rejection) {
	c, s, n := keptSession(x, name, slot)
	if n == nil && (s.Seal.KeysDue == 0 || backlog.Has(x, slotEndJob+name)) {
		n = rule.About(tx.WrongSlotStage, name+" has not ended")
	}
	return c, s, n
}

func confirmSlotEnd(x *rule.Tx, o *tx.ConfirmSlotEnd) *tx.Rejection {
	// A policy must not refuse the reveal after this is accepted: the log would keep the key.
	if n := x.SignedBy(rule.Named["RevealSlotKey"]); n != nil {
		return n
	}
	_, s, n := sessionAwaitingKeys(x, o.Session, o.Slot)
	if n == nil && x.Facts.Time+envelope.Margin > s.Seal.KeysDue {
		return rule.About(tx.WrongSlotStage, o.Session+" is too close to its deadline")
	}
	return n
}

func revealSlotKey(x *rule.Tx, o *tx.RevealSlotKey) *tx.Rejection {
	c, s, n := sessionAwaitingKeys(x, o.Session, o.Slot)
	if n != nil {
		return n
	}
	x.Meter.Add(priceKeyExchange)
	keeper := s.Seal.Keeper(x.Asker.Id)
	switch {
	case !bytes.Equal(envelope.UncheckedPublicKey(o.PrivateKey), keeper.PublicKey):
		return rule.About(tx.BadSlotKey, o.Session)
	case x.Version >= uniqueKeySince && envelope.Ambiguous(o.PrivateKey):
		return rule.About(tx.BadSlotKey, o.Session+": a scalar below 2^254 + 2^128 can share its public key with another")
	case len(keeper.PrivateKey) > 0:
		return rule.About(tx.NothingChanged, o.Session)
	}
	keeper.PrivateKey = o.PrivateKey
	x.SetMessage(c, &s)
	if s.Seal.Opened() {
		setSchedule(x, scheduleWithout(x, s.Session))
		queueSession(x, &s, tx.NotHeldReasonUnspecified)
	}
	return nil
}
