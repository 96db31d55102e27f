package account

import (
	"crypto/sha256"
	"strconv"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var openingRules = []*rule.Rule{
	{
		Operation: "BringForward", Chinese: "期初余额", English: "opening position",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 2, Since: 1, Opening: true,
		WayOut:      wayout.Withdraw("AbandonOpening").Note("until the last page is booked", "限于最后一页入账前"),
		Effects:     effect.SetOpening,
		Audience:    rule.SenderOnly,
		Says:        "open the books with the position of an earlier register at the end of {AsOf}",
		SaysChinese: "以原登记系统{AsOf}日终的余额建账",
		Source:      "design: the ledger takes over from an earlier system",
		Promise: "Starts the ledger with the balances of an earlier system. The ministry also signs. Holdings and money follow " +
			"in pages, whose hashes this operation lists.",
		Reasons: []tx.Reason{
			tx.NotFirstBlock, tx.MissingCosignature, tx.BadOpening, tx.UnknownInstrument, tx.OpeningTotalsDiffer,
		},
		Run: rule.By((*tx.Operation).GetBringForward, bringForward),
	},
	{
		Operation: "BringForwardPage", Chinese: "期初余额分页", English: "page of the opening position",
		Roles: rule.Registry, Right: tx.RightPrepare, Persons: 1, Since: 1, Opening: true,
		WayOut:   wayout.Withdraw("AbandonOpening").Note("until the last page is booked", "限于最后一页入账前"),
		Effects:  effect.Unique,
		Audience: rule.Audience{Parties: "Page"},
		Source:   "design: as BringForward",
		Promise: "Books the next page of the opening position: holdings, money, net sales, pledges, freezes, CCER, verified " +
			"emissions, allocations, obligations, surrenders and trading volumes.",
		Reasons: []tx.Reason{
			tx.PageNotExpected, tx.BadOpening, tx.UnknownInstrument, tx.AmountNotPositive, tx.UnknownCounterparty, tx.AmountOverflow,
			tx.BadYear, tx.BadBatch, tx.BatchExists, tx.UnknownBatch, tx.BadDocument, tx.DocumentUsed, tx.InsufficientHolding,
			tx.OpeningTotalsDiffer,
		},
		Run: rule.By((*tx.Operation).GetBringForwardPage, bringForwardPage),
	},
}

const rangeOpening byte = 0x18

var openingRecords = []rule.Record{
	{Range: rangeOpening, Name: "opening position", Message: rule.A[tx.BringForward]},
}

// bringForward opens the books with the position of an earlier register: the
// ledger's first accepted transaction or none, signed by the registry and the
// ministry. Holdings and money follow in pages whose hashes it signs. Before the
// first page is booked, another one may take its place: a mistake in the sums is
// then no reason to found another network.
func bringForward(x *rule.Tx, o *tx.BringForward) *tx.Rejection {
	if x.Op > 0 || x.Facts.Accepted > 0 && !openingUntouched(x) {
		return rule.No(tx.NotFirstBlock)
	}
	if n := x.AgreesByRole(tx.Ministry, "BringForward"); n != nil {
		return n
	}
	if n := checkOpening(x, o); n != nil {
		return n
	}
	// Past this point the books wait for the pages.
	x.SetMessage(x.At([]byte{rangeOpening}), o)
	if x.Facts.PagesMissing = uint32(len(o.PageSha256)); x.Facts.PagesMissing > 0 {
		return nil
	}
	return x.Opened(o)
}

// openingUntouched: pages are missing, and none is booked yet.
func openingUntouched(x *rule.Tx) bool {
	c := x.At([]byte{rangeOpening})
	if !c.Exists() || x.Facts.PagesMissing == 0 {
		return false
	}
	var o tx.BringForward
	rule.Decode(c.Value, &o)
	return int(x.Facts.PagesMissing) == len(o.PageSha256)
}

func checkOpening(x *rule.Tx, o *tx.BringForward) *tx.Rejection {
	bad := func(what string) *tx.Rejection { return rule.About(tx.BadOpening, what) }
	if !o.AsOf.Valid() || o.AsOf > x.Facts.Day() {
		return bad("day " + o.AsOf.String())
	}
	if o.Money < 0 || o.CumulativeTonnes < 0 || o.CumulativeAmount < 0 {
		return bad("a negative sum")
	}
	empty := o.Money == 0
	for k, i := range o.Instruments {
		if _, ok := x.Chain.Instrument[i.Instrument]; !ok {
			return rule.About(tx.UnknownInstrument, i.Instrument)
		}
		for _, other := range o.Instruments[:k] {
			if other.Instrument == i.Instrument {
				return bad(i.Instrument + " twice")
			}
		}
		if i.Tonnes < 0 || i.Close < 0 || i.Close > rule.MaxPrice {
			return bad(i.Instrument)
		}
		empty = empty && i.Tonnes == 0
	}
	for k, sum := range o.PageSha256 {
		if len(sum) != sha256.Size {
			return bad("the hash of page " + strconv.Itoa(k))
		}
	}
	if len(o.PageSha256) == 0 && !empty {
		return rule.No(tx.OpeningTotalsDiffer)
	}
	return nil
}

// bringForwardPage books the next page. Its units count as issued, and as brought forward in
// every query.
func bringForwardPage(x *rule.Tx, o *tx.BringForwardPage) *tx.Rejection {
	var opening tx.BringForward
	c := x.At([]byte{rangeOpening})
	if !c.Exists() || x.Facts.PagesMissing == 0 {
		return rule.No(tx.PageNotExpected)
	}
	rule.Decode(c.Value, &opening)
	next := len(opening.PageSha256) - int(x.Facts.PagesMissing)
	if sum := sha256.Sum256(o.Page); string(sum[:]) != string(opening.PageSha256[next]) {
		return rule.About(tx.PageNotExpected, "page "+strconv.Itoa(next))
	}
	page, ok := tx.DecodeOpeningPage(o.Page)
	if !ok {
		return rule.About(tx.BadOpening, "page "+strconv.Itoa(next))
	}
	if x.Op > 0 {
		return bookPage(x, &opening, page)
	}
	// The ministry has signed the page's hash, so it cannot be split. A page that begins its transaction is charged in
	// full but never cut off. Its size bounds its work, and no business waits behind it.
	var n *tx.Rejection
	x.Meter.Within(meter.Unlimited, func() { n = bookPage(x, &opening, page) })
	return n
}

// bookPage books the rows of a page, and compares the totals after the last one.
func bookPage(x *rule.Tx, opening *tx.BringForward, page *tx.OpeningPage) *tx.Rejection {
	if n := x.OpenPage(opening, page); n != nil {
		return n
	}
	if x.Facts.PagesMissing--; x.Facts.PagesMissing > 0 {
		return nil
	}
	return x.Opened(opening)
}
