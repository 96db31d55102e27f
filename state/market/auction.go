package market

import (
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var auctionRules = []*rule.Rule{
	{
		Operation: "AnnounceAuction", Chinese: "有偿分配拍卖公告", English: "announcement of an auction",
		Roles: rule.Ministry, Right: tx.RightPrepare, Persons: 2, Since: 2, Preparable: true,
		WayOut:      auctionWayOut,
		Effects:     effect.IssueUnits,
		Audience:    rule.Everybody,
		Says:        "announce the auction {Session} of {Tonnes} of new {Instrument} at {Reserve} a tonne or more, on {Day} from {From} until {Until}, by document {Document}",
		SaysChinese: "依据文件{Document}公告拍卖{Session}：于{Day} {From}至{Until}有偿分配{Instrument} {Tonnes}，保留价每吨{Reserve}",
		Command: rule.Command{
			Use: "auction announce {Session} --instrument {Instrument} --tonnes {Tonnes} --reserve {Reserve|lowest price that may be bid, in yuan a tonne} " +
				"--day {Day|trading day of the auction} --from {From|start of the slot, such as 10:00} --until {Until|end of the slot} " +
				"--document {Document|number of the announcement}",
			Short: "Announce a sealed uniform-price auction of new allowances (ministry, with the registry)",
			Long: `Announce a paid allocation. Traders bid with "bidding bid". All winners pay the lowest
winning bid, and their units are issued when they pay. The registry signs too (--cosign).`,
			Example: "A-2025-1 --instrument CEA24 --tonnes 100,000 --reserve 60.00 --day 2025-03-17 --from 10:00 --until 10:30 --document MEE-2025-9 " +
				"--cosign ministry-2.key --cosign registry.key --cosign registry-2.key",
			By: "ministry",
		},
		Source: "our assumption, after Regulation (EU) 1031/2010, Art. 7",
		Promise: "Schedules one sealed round at a uniform price, with the registry's signature. Units are issued only when a trade is delivered, and the " +
			"ministry's money record receives the proceeds. These trades count in the day's settlement, but not in bulletins, volumes or net sales.",
		Reasons: []tx.Reason{
			tx.BadSession, tx.SessionExists, tx.UnknownInstrument, tx.AmountNotPositive, tx.BlockTooSmall, tx.BadDocument,
			tx.MissingCosignature, tx.NotBusinessDay, tx.WrongEngine, tx.NotYetTraded, tx.BiddingTooSoon, tx.OutsideHours,
			tx.PriceOutOfLimit, tx.TooMany, tx.OverVintageCap,
		},
		Run: rule.By((*tx.Operation).GetAnnounceAuction, announceAuction),
	},
}

const parameterAuctionShare = "auction.share"

var auctionParameters = []*rule.Parameter{
	{Name: parameterAuctionShare, Since: 2, Default: "25/100", Values: rule.AShare,
		Means: "maximum share of an auction's tonnes that one party may bid for", Source: assumed},
}

// auctionShare is the most that one party may bid for.
func auctionShare(x *rule.Tx, s *tx.BiddingSession) tx.Tonnes {
	return tx.Tonnes(x.ShareOn(parameterAuctionShare, s.Day).Of(int64(s.Tonnes)))
}

const rangeAuctioned byte = 0x49

var auctionRecords = []rule.Record{
	{Range: rangeAuctioned, Name: "auctioned", Numbers: "tonnes fen"},
}

func announceAuction(x *rule.Tx, o *tx.AnnounceAuction) *tx.Rejection {
	if !rule.ValidID(o.Session) {
		return rule.About(tx.BadSession, o.Session)
	}
	c, _ := session(x, o.Session)
	if c.Exists() {
		return rule.About(tx.SessionExists, o.Session)
	}
	if !x.Chain.HasInstrument(o.Instrument) {
		return rule.About(tx.UnknownInstrument, o.Instrument)
	}
	if n := positive(o.Tonnes, o.Reserve); n != nil {
		return n
	}
	if least := x.WholeOn(parameterBiddingLeast, x.Today()); int64(o.Tonnes) < least {
		return rule.Counted(tx.BlockTooSmall, o.Instrument, least, o.Tonnes)
	}
	if n := rule.ValidDocument(o.Document); n != nil {
		return n
	}
	if n := x.AgreesByRole(tx.Registry, "AnnounceAuction"); n != nil {
		return n
	}
	s := tx.BiddingSession{
		Session: o.Session, Seller: x.Asker.Id, Instrument: o.Instrument, Tonnes: o.Tonnes, Mode: tx.UniformPrice,
		Floor: o.Reserve, Ceiling: rule.MaxPrice, Applied: x.Today(), Day: o.Day, From: o.From, Until: o.Until,
		Auction: true, Document: o.Document,
	}
	if n := checkSlot(x, &s); n != nil {
		return n
	}
	if o.Reserve > rule.MaxPrice {
		return rule.Counted(tx.PriceOutOfLimit, o.Instrument, rule.MaxPrice, o.Reserve)
	}
	return addToSchedule(x, c, &s)
}

// auctioned is the sum of all trades of auctions and of the CCER book. Turnover leaves them out, but settlements add both: see fitting.
// While a session ends in parts, the sum also has the trades that it has yet to book.
func auctioned(x *rule.Tx) (*rule.Cell, Total) {
	c := x.At(append(x.Key(), rangeAuctioned))
	var tonnes, amount int64
	rule.Numbers(c.Value, &tonnes, &amount)
	return c, Total{tx.Tonnes(tonnes), tx.Fen(amount)}
}

func countUnquoted(x *rule.Tx, tonnes tx.Tonnes, amount tx.Fen) {
	c, all := auctioned(x)
	x.Set(c, rule.AppendNumbers(nil, int64(all.Tonnes+tonnes), int64(all.Amount+amount)))
}

// deliverAuctioned issues a winner's units against its money. Nothing is issued if it cannot pay.
func deliverAuctioned(x *rule.Tx, t *tx.TradeRecord) bool {
	supplyCell, supply := book.SupplyOf(x, t.Instrument)
	buyer, ministry := book.MoneyOf(x, t.Buy.Party), book.MoneyOf(x, t.Sell.Party)
	delivered := buyer.Balance >= t.Amount && book.Fits(supply.BroughtForward, supply.Issued, int64(t.Tonnes))
	buyer.Locked -= t.Amount
	ministry.Proceeds -= t.Amount
	if delivered {
		buyer.Balance -= t.Amount
		ministry.Balance += t.Amount
		supply.Issued += int64(t.Tonnes)
		book.SetSupply(x, supplyCell, supply)
		book.Change(x, t.Buy.Party, t.Instrument, book.TradingAvailable, t.Tonnes)
		_, s := session(x, t.Session)
		winner, _ := x.Account(t.Buy.Party)
		x.Facts.Lots++
		x.SetMessage(x.Fresh(rule.AppendNumbers(append(x.Key(), rule.RangeOf[tx.Lot]()), x.Facts.Lots)), &tx.Lot{
			Number: x.Facts.Lots, Height: x.Height, To: t.Buy.Party, Region: winner.Region, Instrument: t.Instrument,
			Tonnes: t.Tonnes, Document: s.Document,
		})
	}
	book.SetMoney(x, buyer)
	book.SetMoney(x, ministry)
	return delivered
}
