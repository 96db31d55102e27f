package market

import (
	"carbonledger/state/internal/asset"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var withdrawRules = []*rule.Rule{
	{
		Operation: "WithdrawOrder", Chinese: "撤单", English: "withdrawal of an order",
		Roles: asset.Holders, RolesSince: asset.HoldersSince,
		Right: tx.RightTrade, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Final.Note("the trader can place a new order", "交易主体可以重新委托"),
		Effects:     effect.Withdraw,
		Audience:    rule.SenderOnly,
		Says:        "take back what is unfilled of order {Reference} of {party}",
		SaysChinese: "撤回{party}申报{Reference}的未成交部分",
		Command: rule.Command{
			Use:     "order withdraw {Reference}",
			Short:   "Withdraw the unfilled part of your order (trader)",
			Example: "B-17",
			By:      "plant",
		},
		Source:  "exchange's trading rules",
		Promise: "Withdraws an open order of the sender, and unlocks its unfilled part.",
		Reasons: []tx.Reason{
			tx.UnknownOrder, tx.BidFinal, tx.OrderNotOpen,
		},
		Run: rule.By((*tx.Operation).GetWithdrawOrder, withdrawOrder),
	},
	{
		Operation: "WithdrawAllOrders", Chinese: "全部撤单", English: "withdrawal of all orders",
		Roles: asset.Holders, RolesSince: asset.HoldersSince,
		Right: tx.RightPrepare | tx.RightTrade, Persons: 1, Since: 3, Preparable: true,
		WayOut:      wayout.Final.Note("the trader can place a new order", "交易主体可以重新委托"),
		Effects:     effect.Withdraw,
		Audience:    rule.SenderOnly,
		Says:        "withdraw all open orders, bulk offers and bids of {party}",
		SaysChinese: "撤回{party}全部未成交的挂牌申报、大宗协议报价和竞价申报",
		Fields: map[string]rule.Field{
			"Instrument": {Chinese: "仅限品种", English: "Only this instrument", Optional: true},
			"Key":        {Chinese: "仅限此公钥签名的申报", English: "Only orders of this key", Optional: true},
			"Bids":       {Chinese: "含竞价申报", English: "Bids too", Optional: true},
		},
		Source: assumed,
		Promise: "Withdraws all open orders of the sender at once. If there are more than a few hundred, unlocking continues in the " +
			"following blocks. Either right suffices. It is accepted even without open orders, so that it can share a transaction " +
			"with RevokeKey. From version 4 on, it can be limited to an instrument, to the orders that one key signed, or both. " +
			"Bids then stay, unless it asks for them.",
		Reasons: []tx.Reason{tx.UnknownInstrument, tx.OrderKeyUnknown, tx.TooMany},
		Run:     rule.By((*tx.Operation).GetWithdrawAllOrders, withdrawAllOrders),
	},
	{
		Operation: "RemoveOrder", Chinese: "撤销申报", English: "removal of an order",
		Roles: exchanges, RolesSince: exchangesSince,
		Right: tx.RightPrepare, Persons: 1, InstitutionPairSince: 3, Since: 2, Preparable: true,
		WayOut:      wayout.Final.Note("the trader can place a new order", "交易主体可以重新委托"),
		Effects:     effect.StopTrading,
		Audience:    rule.Audience{Parties: "Party"},
		Says:        "remove what is unfilled of order {Reference} of {Party}, by document {Document}",
		SaysChinese: "依据文件{Document}撤销{Party}申报{Reference}的未成交部分",
		Command: rule.Command{
			Use:     "order remove {Reference} --trader {Party|id of the party whose order it is} --document {Document|number of the decision}",
			Short:   "Remove the unfilled part of a trader's order (exchange, CCER exchange)",
			Long:    "Remove the unfilled part of a trader's order. Two persons of the market's exchange sign.",
			Example: "B-17 --trader plant --document T-2025-4 --cosign exchange-2.key",
			By:      "exchange",
		},
		Source: assumed,
		Promise: "Withdraws an open order on its trader's behalf, and unlocks its unfilled part. Each exchange controls only its " +
			"own market.",
		Reasons: []tx.Reason{
			tx.BadDocument, tx.UnknownOrder, tx.BidFinal, tx.OrderNotOpen,
		},
		Run: rule.By((*tx.Operation).GetRemoveOrder, removeOrder),
	},
	{
		Operation: "RemoveAllOrders", Chinese: "撤销全部申报", English: "removal of all orders",
		Roles: exchanges, Right: tx.RightPrepare, Persons: 2, Since: 3, Preparable: true,
		WayOut:      wayout.Final.Note("the trader can place a new order", "交易主体可以重新委托"),
		Effects:     effect.StopTrading,
		Audience:    rule.Audience{Parties: "Party"},
		Says:        "remove all open orders, bulk offers and bids of {Party?|all traders} in the market of {party}, by document {Document}",
		SaysChinese: "依据文件{Document}撤销{Party?|全部交易主体}在{party}市场的全部未成交申报",
		Fields: map[string]rule.Field{
			"Party":      {Chinese: "交易主体", English: "Trader", Account: true},
			"AllTraders": {Chinese: "全部交易主体", English: "All traders"},
			"Document":   {Chinese: "文件", English: "Document"},
		},
		Command: rule.Command{
			Use: "order remove-all [--trader {Party|id of the party whose orders end}] " +
				"[--all-traders {AllTraders|end the orders of every party}] --document {Document|number of the decision}",
			Short: "Remove all orders of one trader or of the market (exchange, CCER exchange)",
			Long: `Remove the open orders, block offers and bids of one trader, or with --all-traders of everybody.
Each exchange controls only its own market. Traders can place new orders afterwards: to prevent
that, run "trading suspend" first. Two persons sign.`,
			Example: "--trader plant --document T-2025-5 --cosign exchange-2.key",
			By:      "exchange",
		},
		Source: assumed,
		Promise: "Removes all open orders of one trader or of the market at once. If there are more than a few hundred, unlocking " +
			"continues in the following blocks, and until it ends new orders of that trader or market are refused.",
		Reasons: []tx.Reason{tx.BadDocument, tx.BadValue, tx.UnknownCounterparty},
		Run:     rule.By((*tx.Operation).GetRemoveAllOrders, removeAllOrders),
	},
}

// withdrawOrder takes an open order of the asking trader back.
func withdrawOrder(x *rule.Tx, o *tx.WithdrawOrder) *tx.Rejection {
	return withdraw(x, x.Asker.Id, o.Reference)
}

func withdrawAllOrders(x *rule.Tx, o *tx.WithdrawAllOrders) *tx.Rejection {
	if o.Limited() {
		return withdrawSelected(x, o)
	}
	startSweep(x, x.Asker.Id, groundWithdrawn)
	return nil
}

func removeOrder(x *rule.Tx, o *tx.RemoveOrder) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	return withdraw(x, o.Party, o.Reference)
}

func withdraw(x *rule.Tx, party, reference string) *tx.Rejection {
	c, r := order(x, party, reference)
	name := reference + " of " + party
	removal := party != x.Asker.Id
	if !c.Exists() || removal && venueOf(x, r.Instrument) != ownVenue(x) {
		return rule.About(tx.UnknownOrder, name)
	}
	if r.State == tx.OrderOpen && slotEnded(x, &r) {
		return rule.About(tx.BidFinal, name)
	}
	// After the end of its day or session, an open order only waits to be booked.
	if r.State != tx.OrderOpen || r.Day != tradingDay(x) || ended(x, r.Session) {
		return rule.About(tx.OrderNotOpen, name)
	}
	if backlog.Has(x, adoptionJob) {
		return rule.About(tx.OrderNotOpen, name+" while protocol version 3 begins: try again in a few seconds")
	}
	// Past this point the order is withdrawn.
	if removal && x.Version >= eventsSince {
		r.EndCause = tx.EndedByRemoval
	}
	release(x, c, &r, tx.OrderWithdrawn)
	return nil
}

// removalJob, followed by the name of a market, ends its orders up to the number in the job's argument.
const removalJob = "(removal) "

// beingCleared reports whether the removal of all orders in an instrument's market is unfinished.
func beingCleared(x *rule.Tx, instrument string) bool {
	return backlog.Any(x) && backlog.Has(x, removalJob+venueOf(x, instrument).name)
}

func removeAllOrders(x *rule.Tx, o *tx.RemoveAllOrders) *tx.Rejection {
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	v := ownVenue(x)
	switch job := removalJob + v.name; {
	case o.AllTraders == (o.Party != ""):
		return rule.About(tx.BadValue, "trader: name one trader, or choose all traders")
	case !o.AllTraders:
		if _, n := x.CCERHolder(o.Party); n != nil {
			return n
		}
		startSweep(x, o.Party, v.removed)
	case tradingDay(x) != 0 && !backlog.Has(x, job):
		waits := backlog.Any(x)
		if backlog.Push(x, backlog.Job{Name: job, Argument: x.Facts.Orders}); !waits {
			newPart(x, func() bool { return x.Meter.Used() >= sweepWork }).runBacklog()
		}
	}
	return nil
}

// removeOrders advances a removalJob or an expiryJob, and reports whether it is complete.
func (p *part) removeOrders(job backlog.Job) bool {
	x := p.x
	p.did(tx.WorkEndOrders, x.Today())
	progress := backlog.Progress(x, job.Name)
	for n := progress.Number() + 1; n <= job.Argument; n++ {
		c, r := orderOfDay(x, x.Facts.LastDay, n)
		switch market := venueOf(x, r.Instrument).name; {
		case r.State != tx.OrderOpen, isFinalBid(x, &r):
		case job.Name == removalJob+market:
			endOrder(x, c, &r, tx.EndedByRemoval)
		case job.Name == expiryJob+market:
			release(x, c, &r, tx.OrderLapsed)
		}
		if p.full() {
			x.SetNumber(progress, n)
			return false
		}
	}
	x.Set(progress, nil)
	return true
}
