package pitfall

import (
	"slices"

	"carbonledger/tx"
)

var (
	removeOrders = Text{EN: "Have the exchange remove the orders first. A funded session stops only if trading in its vintage is suspended.",
		ZH: "请先由交易机构撤销其申报；已锁定配额的竞价场次只能通过暂停该标的交易来停止。"}

	restrictedTrades = &fault{
		Text{EN: "The standing orders, bids and funded sessions of %s will still trade after the restriction.",
			ZH: "限制生效后，%s已有的申报、应价和已锁定配额的竞价场次仍会成交。"},
		removeOrders,
	}
	restrictedRetires = &fault{
		Text{EN: "The restriction does not keep %s from cancelling or retiring its CCER.",
			ZH: "此限制不能阻止%s注销其持有的CCER。"},
		Text{EN: "If these units must stay, activate version 3.", ZH: "如须保全这些CCER，请启用协议版本3。"},
	}
	debtorSells = &fault{
		Text{EN: "This leaves %s owing allowances, but its standing sell orders and funded sessions will still trade.",
			ZH: "此操作将使%s欠缴配额，但其已有的卖出申报和已锁定配额的竞价场次仍会成交。"},
		removeOrders,
	}
	ordersUncovered = &fault{
		Text{EN: "The freeze takes units that %s has offered or sold. Its orders stay on the board without cover, and their trades can fail.",
			ZH: "此次冻结涉及%s已申报卖出或已售出的配额。其申报仍会挂牌但没有足额配额，相关成交可能交收失败。"},
		Text{EN: "Have the exchange remove the sell orders before the freeze, not after it, or freeze only free units until the day is settled.",
			ZH: "请由交易机构在冻结之前（而非之后）撤销其卖出申报，或在当日交收完成前只冻结可用配额。"},
	}
	ordersOutliveKey = &fault{
		Text{EN: "The standing orders of %s will still trade, even those that a revoked key placed.",
			ZH: "%s已有的申报仍会成交，包括由被撤销密钥提交的申报。"},
		Text{EN: "Review the open orders, and withdraw the unwanted ones or have the exchange remove them.",
			ZH: "请核对未成交的申报，撤回不需要的申报或请交易机构撤销。"},
	}
	unlocksTooMuch = &fault{
		Text{EN: "A freeze took locked units of %s. Ending this order frees units that its other sales need, so a finished trade can fail.",
			ZH: "%s的锁定配额已被部分冻结。撤销此申报会释放其他卖出所需的配额，已成交的交易可能因此交收失败。"},
		Text{EN: "If you can, let the order lapse at the close: trades settle before that. Until then it can still be taken.",
			ZH: "如有可能，请让该申报在收市后自动失效：已成交的交易会先行交收。此前该申报仍可能成交。"},
	}
)

func open(o tx.OrderRecord) bool { return o.State == tx.OrderOpen }

// marketActive reports, from public data, whether any order or funded session can exist.
func (c *checker) marketActive() bool { return c.head.OpenDay != 0 || len(c.fundedSessions()) > 0 }

func (c *checker) restrict(o *tx.RestrictAccount) {
	c.warn(restrictedTrades, o.Party, func() bool {
		return o.Restriction >= tx.NoTrading && (slices.ContainsFunc(c.orders(o.Party), open) || len(c.fundedSessionsOf(o.Party)) > 0)
	})
	c.warn(restrictedRetires, o.Party, func() bool {
		return o.Restriction >= tx.NoUse &&
			slices.ContainsFunc(c.ccerHoldings(o.Party), func(h tx.ReductionHolding) bool { return h.Tonnes > 0 })
	})
}

// takeBack warns of an allocation that takes back more than is available while the entity sells.
func (c *checker) takeBack(entity, instrument string, stage tx.Stage, tonnes tx.Tonnes, atProvince bool) {
	c.warn(debtorSells, entity, func() bool {
		if stage != tx.FinalAllocation && tonnes >= 0 || !c.marketActive() {
			return false
		}
		a, due := c.allocation(entity, instrument), -tonnes
		if stage == tx.FinalAllocation {
			due += a.PreTonnes
		}
		if atProvince {
			due -= a.AtRegion
		}
		sells := func(o tx.OrderRecord) bool { return open(o) && o.Side == tx.Sell }
		return due > 0 && due > available(c.holding(entity, instrument)) &&
			(slices.ContainsFunc(c.orders(entity), sells) || len(c.fundedSessionsOf(entity)) > 0)
	})
}

func available(h tx.Holding) tx.Tonnes { return h.RegistryAvailable + h.TradingAvailable }

func (c *checker) freeze(o *tx.Freeze) {
	c.warn(ordersUncovered, o.Party, func() bool {
		if !c.marketActive() {
			return false
		}
		h := c.holding(o.Party, o.Instrument)
		return h.Locked > 0 && o.Tonnes > available(h)
	})
}

// revoke checks the revocation of a key, or of all keys for nil. An order placed on the ledger does not record its key.
func (c *checker) revoke(party string, key *tx.PublicKey) {
	c.warn(ordersOutliveKey, party, func() bool {
		return slices.ContainsFunc(c.orders(party), func(o tx.OrderRecord) bool {
			return open(o) && (key == nil || o.Direct || o.Key.Equal(key))
		})
	})
}

func (c *checker) withdraw(party, reference string) {
	c.warn(unlocksTooMuch, party, func() bool {
		// Withdrawals are frequent and urgent, so one short query rules most out. The exchange cannot see freezes.
		if c.reader == party && !slices.ContainsFunc(c.holdings(party), func(h tx.Holding) bool { return h.Frozen > 0 }) {
			return false
		}
		o := find(c.orders(party), func(o tx.OrderRecord) bool { return o.Reference == reference })
		if !open(o) || o.Side != tx.Sell {
			return false
		}
		needed, locked := c.neededForSales(party, o.Instrument), c.holding(party, o.Instrument).Locked
		return locked > 0 && needed > locked && needed > o.Quantity-o.Filled
	})
}

// neededForSales is what a party's open orders, unsettled trades and funded sessions must keep locked.
func (c *checker) neededForSales(party, instrument string) (tonnes tx.Tonnes) {
	for _, o := range c.orders(party) {
		switch {
		case o.Side != tx.Sell || o.Instrument != instrument:
		case open(o):
			tonnes += o.Quantity
		default:
			tonnes += o.Filled
		}
	}
	for _, s := range c.fundedSessionsOf(party) {
		if s.Instrument == instrument {
			tonnes += s.Tonnes
		}
	}
	return tonnes
}
