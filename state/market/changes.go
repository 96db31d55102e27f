package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/change"
	"carbonledger/state/internal/locks"
	"carbonledger/state/rule"
)

const (
	// owing are the changes by which a party must hand over more units than it has free.
	owing = change.Receivable | change.ForcedSurrender
	// leaving are the changes that close an account.
	leaving = change.Merger | change.Closing
	// neutral changes affect no business of the market. Pledges and transfers by law take no locked units.
	neutral = change.Pledge | change.TransferByLaw | change.OfSigners | change.NewProvince | change.NewSector |
		change.NewGroup | change.OfBody | change.NewEdition | change.NewParameter | change.YearClosed | change.Activation
)

var whileLocked = rule.Reaction{To: leaving, Outcome: change.Waits, Text: "Units or money are locked for it."}

var afterOutage = rule.Reaction{To: change.Outage, Outcome: change.Stale,
	Text: "From version 4 on, it cannot be taken for a while, so that its trader can withdraw it: see outage.grace."}

// One sweep reaches all of a party's business, so only one reaction to each change starts it.
var business = []rule.Business{
	{Name: "resting order", Chinese: "挂牌申报", Unaffected: neutral, Reactions: []rule.Reaction{
		afterOutage,
		{To: change.Restriction, Outcome: change.Ends, Apply: sweepRestricted,
			Text: "Buy and sell orders end. From version 4 on, an exchange's restriction ends only those of its market."},
		{To: owing, Outcome: change.Ends, Apply: sweepOwing,
			Text: "If the free units do not suffice, all sell orders of allowances end. Units that this frees at once are taken too. " +
				"An order to compensate ends all sell orders of CCER."},
		{To: change.Freeze, Outcome: change.Ends, Apply: sweepFrozen,
			Text: "If the free units do not suffice, sell orders end or shrink, newest first."},
		whileLocked,
	}},
	{Name: "block offer", Chinese: "大宗协议报价", Unaffected: neutral, Reactions: []rule.Reaction{
		afterOutage,
		{To: change.Restriction | owing | change.Freeze, Outcome: change.Ends,
			Text: "Like a resting order, but it never shrinks."},
		whileLocked,
	}},
	{Name: "bidding application", Chinese: "单向竞价申请", Unaffected: neutral | change.Outage | change.Freeze,
		Reactions: []rule.Reaction{
			{To: change.Restriction | owing, Outcome: change.Ends,
				Text: "So does a session whose units are not locked yet, or that waits for a new slot."},
			{To: leaving, Outcome: change.Ends, Apply: sweepClosed, Text: "A successor applies again in its own name."},
		}},
	{Name: "session", Chinese: "单向竞价场次", Unaffected: neutral, Reactions: []rule.Reaction{
		{To: change.Restriction | owing, Outcome: change.Ends, Text: "It is withdrawn, and its bids lapse."},
		{To: change.Freeze, Outcome: change.Ends, Text: "It is withdrawn if free units and sell orders do not suffice."},
		{To: change.Outage, Outcome: change.Stale, Text: "If the outage overlaps its slot, it needs a new slot."},
		whileLocked,
	}},
	{Name: "bid", Chinese: "竞价申报", Unaffected: neutral | owing | change.Freeze, Reactions: []rule.Reaction{
		{To: change.Restriction, Outcome: change.Ends, Text: "Its money is unlocked."},
		{To: change.Outage, Outcome: change.Ends, Text: "It lapses, and does not count in the new slot."},
		whileLocked,
	}},
	{Name: "bid that waits for keepers", Chinese: "待开启的竞价申报", Unaffected: neutral | owing | change.Freeze,
		Reactions: []rule.Reaction{
			{To: change.Restriction, Outcome: change.Unaffected,
				Text: "Bids are final when the slot ends, sealed or not. A change that ends the session still lets them lapse."},
			{To: change.Outage, Outcome: change.Unaffected,
				Text: "The keepers get their full time again. A forced recovery calls the session off."},
			whileLocked,
		}},
	{Name: "keeper's key", Chinese: "保管方的时段密钥",
		Unaffected: neutral&^(change.KeyRevoked|change.NewParameter) | owing | change.Restriction | change.Freeze | change.Merger,
		Reactions: []rule.Reaction{
			{To: change.KeyRevoked, Outcome: change.Unaffected,
				Text: "Another signing key of the keeper can reveal it, or replace it before the slot."},
			{To: change.Closing, Outcome: change.Ends, Text: "Sessions are not held until the ministry names another keeper."},
			{To: change.NewParameter, Outcome: change.Ends,
				Text: "A session has the keepers that bidding.keepers names for its day. Those who remain keep their keys."},
			{To: change.Outage, Outcome: change.Stale, Text: "A new slot needs a new key. So does every slot after a forced recovery."},
		}},
	{Name: "unsettled trade", Chinese: "待结算成交", Unaffected: neutral | change.Outage | change.Restriction | owing,
		Reactions: []rule.Reaction{
			{To: change.Freeze, Outcome: change.Unaffected, Wait: whileBooking,
				Text: "The trade settles: the freeze leaves its units, and records them as its shortfall. It is refused for the few " +
					"seconds in which a session of the holder is being booked. Before version 4 it took sold units, and the sale failed."},
			whileLocked,
		}},
}

func sweepRestricted(x *rule.Tx, e change.Event) {
	g := groundRestricted
	for _, v := range venues {
		if v.exchange == e.Authority {
			g = v.restricted
		}
	}
	startSweep(x, e.Party, g)
}

func sweepOwing(x *rule.Tx, e change.Event) {
	if e.Compensation {
		startSweep(x, e.Party, groundCompensating)
	} else {
		startSweep(x, e.Party, groundOwing)
	}
}

func sweepFrozen(x *rule.Tx, e change.Event) {
	if e.Tonnes > 0 {
		locks.AddShortfall(x, e.Party, e.Instrument, e.Tonnes)
		startSweep(x, e.Party, groundFrozen)
	}
}

// sweepClosed also stops the sales of a successor that inherits a receivable.
func sweepClosed(x *rule.Tx, e change.Event) {
	startSweep(x, e.Party, groundClosed)
	if e.To != "" && book.HasReceivable(x, e.Party) {
		startSweep(x, e.To, groundOwing)
	}
}
