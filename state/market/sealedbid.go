package market

import (
	"bytes"
	"crypto/sha256"
	"slices"

	"carbonledger/internal/envelope"
	"carbonledger/state/book"
	"carbonledger/state/internal/backlog"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var sealedBidRules = []*rule.Rule{{
	Operation: "SealedBid", Chinese: "加密竞价申报", English: "bid sealed to keepers",
	Roles: rule.Traders, Right: tx.RightTrade, Persons: 1, Since: sealedSince, Preparable: true,
	WayOut:   bidWayOut,
	Effects:  effect.Trade,
	Audience: rule.SenderOnly,
	Says: "place a sealed bid of at most {MaxPrice} a tonne for at most {MaxTonnes} in the session {Session}, " +
		"as order {Reference} of {party}",
	SaysChinese: "{party}在竞价场次{Session}提交加密申报{Reference}：买入不超过{MaxTonnes}，每吨不超过{MaxPrice}",
	Fields: map[string]rule.Field{
		"Reference":  {Chinese: "申报编号", English: "Order reference"},
		"Session":    sessionField,
		"MaxPrice":   {Chinese: "单价上限", English: "Upper bound of the price"},
		"MaxTonnes":  {Chinese: "数量上限", English: "Upper bound of the quantity"},
		"Seal":       {Chinese: "时段密钥摘要", English: "Digest of the slot's keys"},
		"Commitment": {Chinese: "真实条件的哈希值", English: "Hash of the true terms"},
		"Envelope":   {Chinese: "密文", English: "Envelope"},
	},
	Source: assumed,
	Promise: "A Bid whose price and tonnes only all keepers together can read. Locks and limits apply to its bounds. When the " +
		"keepers have revealed their keys, it shrinks to its true terms. It is void if they do not open, differ from their " +
		"hash, exceed the bounds, or lie below the floor.",
	Reasons: slices.Insert(slices.Clone(bidReasons), slices.Index(bidReasons, tx.OrderReferenceReused), tx.WrongSeal),
	Run:     rule.By((*tx.Operation).GetSealedBid, placeSealedBid),
}}

const rangeEnvelope byte = 0xdd

var envelopeRecords = []rule.Record{{Range: rangeEnvelope, Name: "envelope of a bid", Key: "party reference", Value: "ciphertext"}}

// envelopeOf exists until a sealed bid is opened or ends.
func envelopeOf(x *rule.Tx, r *tx.OrderRecord) *rule.Cell {
	return x.At(rule.KeyOf2(x.Key(), rangeEnvelope, r.Party, r.Reference))
}

func placeSealedBid(x *rule.Tx, o *tx.SealedBid) *tx.Rejection {
	return placeBid(x, &tx.Bid{Reference: o.Reference, Session: o.Session, Price: o.MaxPrice, Tonnes: o.MaxTonnes}, o)
}

// checkSealed refuses a bid that could never open, so that its bidder can still place another.
func checkSealed(x *rule.Tx, s *tx.BiddingSession, o *tx.SealedBid) *tx.Rejection {
	seal := currentSeal(x, s)
	if seal == nil || !bytes.Equal(o.Seal, seal.Digest()) || len(o.Commitment) != sha256.Size || len(o.Envelope) != envelope.Size(seal) {
		return rule.About(tx.WrongSeal, s.Session)
	}
	return nil
}

// openingWork bounds a part that opens bids. It exceeds other parts because each block costs a round trip between sites.
const openingWork = 5 * meter.PerPart / 2

// openBids opens the next bids of a session, and reports whether all are open and the part has room to rank them.
func (p *part) openBids(s *tx.BiddingSession) bool {
	x := p.x
	opener, err := envelope.NewOpener(s.Seal)
	if err != nil {
		panic("state: a revealed key does not parse: " + err.Error())
	}
	price, digest := priceKeyExchange*meter.Work(len(s.Seal.Keepers)), s.Seal.Digest()
	x.Meter.Add(price)
	progress := backlog.Progress(x, "opening")
	for n := progress.Number() + 1; n <= s.Orders; n++ {
		if c, r := orderOfSession(x, s, n); r.Sealed && r.State == tx.OrderOpen {
			x.Meter.Add(price)
			terms, ok := opener.Open(r.Party, &tx.SealedBid{
				Reference: r.Reference, MaxPrice: r.LimitPrice, MaxTonnes: r.Quantity,
				Seal: digest, Commitment: r.Commitment, Envelope: envelopeOf(x, &r).Value,
			})
			if ok && terms.Price >= s.Floor {
				shrinkBid(x, c, &r, terms)
			} else {
				endOrder(x, c, &r, tx.EndedAsVoid)
			}
		}
		noRoomToRank := n == s.Orders && p.full()
		if noRoomToRank || x.Meter.Used()-p.began >= openingWork {
			x.SetNumber(progress, n)
			return false
		}
	}
	x.Set(progress, nil)
	return true
}

// shrinkBid replaces a bid's bounds with its true terms, and frees the difference.
func shrinkBid(x *rule.Tx, c *rule.Cell, r *tx.OrderRecord, terms tx.BidTerms) {
	amount := tx.Fen(terms.Tonnes) * terms.Price
	fee := buyFee(x, r, amount)
	m := book.MoneyOf(x, r.Party)
	m.Locked -= tx.Fen(r.Quantity)*r.LimitPrice + r.FeeLocked - amount - fee
	book.SetMoney(x, m)
	leaveMarket(x, r, r.Quantity-terms.Tonnes)
	r.Sealed, r.LimitPrice, r.Quantity, r.FeeLocked = false, terms.Price, terms.Tonnes, fee
	x.SetMessage(c, r)
	x.Set(envelopeOf(x, r), nil)
	report(x, eventOfOrder(tx.EventOpened, r, r.Quantity))
}
