package pitfall

import (
	"slices"
	"strings"

	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

var (
	ofPrices      = tolerance{unusual: 1.5, gross: 3}
	ofBlockPrices = tolerance{unusual: 1.2, gross: 3}
	// ofDistantPrices is for a reference that may be years old, or is from another market.
	ofDistantPrices = tolerance{unusual: 3, gross: 5}
)

// checkPrices leaves out listed orders, and prices outside a band: the ledger keeps the first close and refuses the second.
func (f *slipFinder) checkPrices(op *tx.Operation) {
	switch o := op.Operation.(type) {
	case *tx.Operation_AnnounceAuction:
		f.reserve(o.AnnounceAuction.Session, o.AnnounceAuction.Instrument, o.AnnounceAuction.Reserve)
	case *tx.Operation_AmendAuction:
		f.reserve(o.AmendAuction.Session, f.session(o.AmendAuction.Session).Instrument, o.AmendAuction.Reserve)
	case *tx.Operation_Bid:
		f.bid(o.Bid)
	case *tx.Operation_CreateInstrument:
		f.referencePrice(o.CreateInstrument.Instrument, o.CreateInstrument.Price)
	case *tx.Operation_AmendInstrument:
		f.referencePrice(o.AmendInstrument.Instrument, o.AmendInstrument.Price)
	case *tx.Operation_SetParameter:
		if instrument, ok := strings.CutPrefix(o.SetParameter.Name, "price.reference."); ok {
			price, _ := parse.Yuan(o.SetParameter.Value) // the ledger refuses what is not a price
			f.referencePrice(instrument, price)
		}
	case *tx.Operation_OfferBlock:
		f.blockPrice(o.OfferBlock.Instrument, o.OfferBlock.Price)
	case *tx.Operation_AcceptBlock:
		f.blockPrice(o.AcceptBlock.Instrument, o.AcceptBlock.Price)
	case *tx.Operation_SetCCERPrice:
		f.ccerPrice(o.SetCCERPrice.Batch, o.SetCCERPrice.Price)
	case *tx.Operation_TradeCCER:
		f.ccerPrice(o.TradeCCER.Batch, o.TradeCCER.Price)
	case *tx.Operation_RecordCCERTrade:
		f.ccerBlockPrice(o.RecordCCERTrade)
	}
}

func (f *slipFinder) listing(instrument string) tx.Listing {
	return find(f.instruments(), func(l tx.Listing) bool { return l.Instrument == instrument })
}

func closeOf(l tx.Listing) figure {
	return inYuan(l.PreviousClose, textf("the previous close of %s", "%s前收盘价", l.Instrument))
}

// allowancePrice compares a price with those of all instruments but one. It takes the genesis document's if it must.
func (f *slipFinder) allowancePrice(price figure, t tolerance, except string) {
	if price.absent() {
		return
	}
	var references []figure
	for _, l := range f.instruments() {
		if l.Instrument != except {
			references = append(references, closeOf(l))
		}
	}
	if !anyPresent(references) {
		t = ofDistantPrices
		for _, i := range f.founding.Instruments {
			references = append(references, inYuan(i.ReferencePrice, textf("the genesis price of %s", "%s创始参考价", i.Code)))
		}
	}
	f.compare(price, t, references...)
}

func (f *slipFinder) reserve(session, instrument string, reserve tx.Fen) {
	price := inYuan(reserve, textf("Reserve price of %s", "%s的保留价", session))
	if own := closeOf(f.listing(instrument)); own.absent() {
		f.allowancePrice(price, ofPrices, "")
	} else {
		f.compare(price, ofPrices, own)
	}
}

// bid checks a bid in an auction, which has no ceiling.
func (f *slipFinder) bid(o *tx.Bid) {
	if s := f.session(o.Session); s.Auction {
		t := ofPrices
		t.onlyAbove = true
		f.compare(inYuan(o.Price, textf("Bid in %s", "%s的应价", o.Session)), t,
			closeOf(f.listing(s.Instrument)), inYuan(s.Floor, Text{EN: "the reserve price", ZH: "保留价"}))
	}
}

func (f *slipFinder) referencePrice(instrument string, price tx.Fen) {
	f.allowancePrice(inYuan(price, textf("Reference price of %s", "%s的参考价", instrument)), ofPrices, instrument)
}

func blockFigure(what string, price tx.Fen) figure {
	return inYuan(price, textf("Block price of %s", "%s的大宗交易价格", what))
}

func (f *slipFinder) blockPrice(instrument string, price tx.Fen) {
	if l := f.listing(instrument); l.Instrument == "" {
		f.ccerBlockPrice(&tx.RecordCCERTrade{Batch: instrument, Price: price, Method: tx.BlockTrade})
	} else if price >= l.BlockLowest && price <= l.BlockHighest {
		f.compare(blockFigure(instrument, price), ofBlockPrices, closeOf(l))
	}
}

func baseOf(p tx.ProductQuote) figure {
	return inYuan(p.BasePrice, textf("the base price of %s", "%s基准价", p.Batch))
}

// ccerPrice compares with the product's own base price and the median of the others, or else with allowances.
func (f *slipFinder) ccerPrice(batch string, fen tx.Fen) {
	price := inYuan(fen, textf("Price of %s", "%s的价格", batch))
	var references []figure
	var others []tx.Fen
	for _, p := range f.products() {
		if p.Batch == batch {
			references = append(references, baseOf(p))
		} else if p.BasePrice > 0 {
			others = append(others, p.BasePrice)
		}
	}
	if slices.Sort(others); len(others) > 0 {
		references = append(references, inYuan(others[len(others)/2],
			Text{EN: "the median price of other CCER", ZH: "其他CCER价格中位数"}))
	}
	if anyPresent(references) {
		f.compare(price, ofPrices, references...)
	} else {
		f.allowancePrice(price, ofDistantPrices, "")
	}
}

func (f *slipFinder) ccerBlockPrice(o *tx.RecordCCERTrade) {
	if o.Method != tx.BlockTrade {
		return
	}
	p := find(f.products(), func(p tx.ProductQuote) bool { return p.Batch == o.Batch })
	if o.Price >= p.BlockLow && o.Price <= p.BlockHigh {
		f.compare(blockFigure(o.Batch, o.Price), ofBlockPrices, baseOf(p))
	}
}
