package export

import (
	"fmt"
	"math"

	"carbonledger/tx"
)

// trade is a matched trade, by day and number.
type trade struct {
	// Day since 1970-01-01, as Parquet's DATE has it.
	Day        *int32  `parquet:"day,date"`
	Number     ordinal `parquet:"number"`
	Instrument string  `parquet:"instrument,dict"`
	// Method is listed, block or bidding.
	Method         string    `parquet:"method,dict"`
	Seller         string    `parquet:"seller,dict"`
	SellerName     string    `parquet:"seller_name,dict"`
	SellerProvince string    `parquet:"seller_province,dict"`
	Buyer          string    `parquet:"buyer,dict"`
	BuyerName      string    `parquet:"buyer_name,dict"`
	BuyerProvince  string    `parquet:"buyer_province,dict"`
	Tonnes         tx.Tonnes `parquet:"tonnes"`
	Price          tx.Fen    `parquet:"price_yuan,decimal(2:18)"`
	Amount         tx.Fen    `parquet:"amount_yuan,decimal(2:18)"`
	// State is recorded until the day's close, then settled or exception.
	State string `parquet:"state,dict"`
	// SellOrder and BuyOrder are the references of the parties' orders.
	SellOrder string `parquet:"sell_order"`
	BuyOrder  string `parquet:"buy_order"`
	// Market is allowance, auction or ccer.
	Market  string `parquet:"market,dict"`
	SellFee tx.Fen `parquet:"sell_fee_yuan,decimal(2:18)"`
	BuyFee  tx.Fen `parquet:"buy_fee_yuan,decimal(2:18)"`
	// The groups, names and provinces are those at the time of the trade.
	SellerGroup string `parquet:"seller_group,dict"`
	BuyerGroup  string `parquet:"buyer_group,dict"`
}

var (
	methods = map[tx.TradeKind]string{tx.Listed: "listed", tx.BlockTrade: "block", tx.Bidding: "bidding"}
	states  = map[tx.TradeState]string{tx.TradeRecorded: "recorded", tx.TradeSettled: "settled", tx.TradeException: "exception"}
)

func (e *export) trade(t *tx.TradeRecord) trade {
	seller, buyer := e.traders(t)
	return trade{
		Day: dateOf(t.Day), Number: ordinal(t.Number), Instrument: t.Instrument, Method: methods[t.Kind],
		Seller: t.Sell.Party, SellerName: seller.Name, SellerProvince: seller.Province, Buyer: t.Buy.Party, BuyerName: buyer.Name, BuyerProvince: buyer.Province,
		Tonnes: t.Tonnes, Price: t.Price, Amount: t.Amount, State: states[t.State], SellOrder: t.Sell.Reference, BuyOrder: t.Buy.Reference,
		Market: e.market(t), SellFee: t.SellFee, BuyFee: t.BuyFee, SellerGroup: seller.Group, BuyerGroup: buyer.Group,
	}
}

const allowanceMarket, auctionMarket, ccerMarket = "allowance", "auction", "ccer"

func (e *export) market(t *tx.TradeRecord) string {
	switch {
	case t.Auction:
		return auctionMarket
	case e.v.HasInstrument(t.Instrument):
		return allowanceMarket
	}
	return ccerMarket
}

// turnover of a day.
type turnover struct {
	trades int64
	tonnes tx.Tonnes
	amount tx.Fen
}

func (s turnover) plus(t *tx.TradeRecord) turnover {
	return turnover{s.trades + 1, s.tonnes + t.Tonnes, s.amount + t.Amount}
}

func (e *export) trades() error {
	days, err := e.days()
	if err != nil {
		return err
	}
	var of int64
	years := map[tx.Year]int64{}
	for _, b := range days {
		count, err := e.v.TradeCount(b.Day)
		if err != nil {
			return err
		}
		of += count
		years[b.Day.Year()] += b.Composite.Trades
	}
	for year, trades := range years {
		own, _, err := e.v.YearTotals(year)
		if err != nil {
			return err
		}
		if own.Trades != trades {
			return fmt.Errorf("trades: the bulletins of %d have %d, the year has %d", year, trades, own.Trades)
		}
	}
	return writeTable(e, "trades", uint64(of), func(take func(trade) error) error {
		for i := range days {
			if err := e.day(&days[i], take); err != nil {
				return fmt.Errorf("%s: %w", days[i].Day, err)
			}
		}
		return e.lookAtOutsideTrades(days)
	})
}

// days are the bulletins of all days that were opened, without the instruments'
// quotes.
func (e *export) days() (all []tx.Bulletin, err error) {
	for cursor := tx.Day(0); ; {
		some, _, next, err := e.v.Bulletins(0, math.MaxInt32, cursor, 256)
		if err != nil {
			return nil, err
		}
		for _, b := range some {
			b.Instruments = nil
			all = append(all, b)
		}
		if next == 0 {
			return all, nil
		}
		cursor = next
	}
}

// day takes a day's trades, and compares them with its bulletin and, where it is
// closed, its settlement.
func (e *export) day(b *tx.Bulletin, take func(trade) error) error {
	var quoted, sum turnover // the bulletin has neither auctions nor CCER
	var exceptions int64
	look, err := e.lookAt(b.Day)
	if err != nil {
		return err
	}
	all := list[tx.TradeRecord](func(after string, limit int) ([]tx.TradeRecord, int, string, error) {
		return e.v.Trades(b.Day, after, limit)
	})
	err = all.each(func(t *tx.TradeRecord) error {
		if sum = sum.plus(t); e.market(t) == allowanceMarket {
			quoted = quoted.plus(t)
		}
		if t.State == tx.TradeException {
			exceptions++
		}
		e.advance(1)
		r := e.trade(t)
		look.trade(t)
		look.groups(t, &r)
		e.sampledTrades.see(fmt.Sprintf("%s/%d", t.Day, t.Number), r)
		return take(r)
	})
	if err != nil {
		return err
	}
	c := &b.Composite
	if own := (turnover{c.Trades, c.ListedTonnes + c.BlockTonnes + c.BiddingTonnes, c.ListedAmount + c.BlockAmount + c.BiddingAmount}); quoted != own {
		return fmt.Errorf("the trades add up to %v, the bulletin has %v", quoted, own)
	}
	s, closed, err := e.v.Settlement(b.Day)
	if err != nil {
		return err
	}
	look.settlement(&s, closed)
	if err := e.lookAtAlerts(b.Day); err != nil {
		return err
	}
	if c := s.Ccer; c != nil {
		s.Trades, s.Tonnes, s.Amount, s.Exceptions = s.Trades+c.Trades, s.Tonnes+c.Tonnes, s.Amount+c.Amount, s.Exceptions+c.Exceptions
	}
	if own := (turnover{s.Trades, s.Tonnes, s.Amount}); closed && (sum != own || exceptions != s.Exceptions) {
		return fmt.Errorf("the trades add up to %v with %d exceptions, the settlement has %v with %d", sum, exceptions, own, s.Exceptions)
	}
	return nil
}
