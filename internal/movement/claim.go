package movement

import (
	"slices"
	"strings"

	"carbonledger/tx"
)

// claim is what an operation or a trade says about an account's balances. An exact claim has its amounts. For an open
// claim the rules decide them, as for an allocation from which they deduct a debt.
type claim struct {
	tx.Movement
	// covers accepts the assets that an open claim may change. It is nil for an exact claim.
	covers func(Asset) bool
	// hint is the change that an open claim states, or 0.
	hint int64
	rank rank
}

// rank decides between open claims for the same asset.
type rank int

const (
	unexplained rank = iota
	// indirect claims do not name the account. It may be the successor or the province of the one that they name.
	indirect
	// recorded claims come from a record in the account's name, or from a settlement.
	recorded
	direct
)

func anything(Asset) bool     { return true }
func allowances(a Asset) bool { return a != Money && !a.CCER }
func batches(a Asset) bool    { return a.CCER }

func only(asset Asset) func(Asset) bool { return func(a Asset) bool { return a == asset } }

// claimant collects the claims of one entry for one account.
type claimant struct {
	party, sender string
	entry         *Entry
	// base has what all movements of the transaction share.
	base   tx.Movement
	claims []claim
	// prepared is the body of the transaction that prepared the operation, if there is one and the reader may see it.
	prepared []byte
	// Without indirect, such claims are discarded. A batch has thousands of them, and few accounts need any.
	indirect  bool
	discarded claim
}

func claimsOf(party string, e *Entry, indirect bool) []claim {
	c := &claimant{party: party, sender: e.Record.Receipt.GetParty(), entry: e, indirect: indirect}
	c.base = tx.Movement{Reference: e.Record.Receipt.GetReference(), Signers: e.Annex.GetSigners()}
	if c.sender != "" && !slices.ContainsFunc(c.base.Signers, func(s tx.Signatory) bool { return s.Party == c.sender }) {
		c.base.Signers = slices.Concat([]tx.Signatory{{Party: c.sender}}, c.base.Signers)
	}
	settles := e.Record.Work != nil
	carried := e.Record.CarriedOut
	for _, o := range e.Operations {
		if o.CarriesOut && len(carried) > 0 {
			c.prepared, carried = carried[0].Body, carried[1:]
		} else if !strings.Contains(o.Number, ".") {
			c.prepared = nil
		}
		settles = settles || o.GetCloseDay() != nil || o.GetSetClock() != nil
		c.operation(o.Operation)
	}
	if settles || len(e.Annex.GetTrades()) > 0 {
		c.settlement()
	}
	for _, put := range e.Puts {
		var r tx.CorrectionRecord
		if inRange(put, rangeCorrection) && r.Unmarshal(put.Value) == nil {
			c.open(Correction, r.Document, anything, recorded)
		}
	}
	c.open(Other, "", anything, unexplained)
	return c.claims
}

// add appends a claim. The pointer is valid until the next one.
func (c *claimant) add(kind, document string) *claim {
	m := c.base
	m.Kind, m.Document = kind, document
	c.claims = append(c.claims, claim{Movement: m})
	return &c.claims[len(c.claims)-1]
}

func (c *claimant) open(kind, document string, covers func(Asset) bool, r rank) *claim {
	if r == indirect && !c.indirect {
		return &c.discarded
	}
	added := c.add(kind, document)
	added.covers, added.rank = covers, r
	return added
}

// naming is the rank of an operation that names these parties.
func (c *claimant) naming(parties ...string) rank {
	if slices.Contains(parties, c.party) {
		return direct
	}
	return indirect
}

// move claims an amount that goes from one party to another, if the account is one of them. Either may be empty.
func (c *claimant) move(kind, document, from, to string, asset Asset, amount int64) {
	if from == c.party {
		added := c.add(kind, document)
		added.Movement, added.Counterparty = moving(added.Movement, asset, -amount), to
	}
	if to == c.party {
		added := c.add(kind, document)
		added.Movement, added.Counterparty = moving(added.Movement, asset, amount), from
	}
}

func (c *claimant) settlement() {
	trades := c.entry.Annex.GetTrades()
	for i := range trades {
		c.trade(&trades[i].Trade, trades[i].Signers)
	}
	kind := Settlement
	if c.entry.Annex != nil && len(trades) == 0 && len(BalancesIn(c.entry.Puts)) == 1 {
		kind = Fees
	}
	// Whoever closed the day or set the clock did not order these movements.
	c.open(kind, "", only(Money), recorded).Signers = nil
	c.open(Settlement, "", func(a Asset) bool { return a != Money }, recorded).Signers = nil
}

func (c *claimant) trade(t *tx.TradeRecord, signers []tx.Signatory) {
	m := c.add(Purchase, t.Session)
	m.Instrument, m.Ccer, m.Price = t.Instrument, c.units(t.Instrument).CCER, t.Price
	m.TradeDay, m.TradeNumber, m.Signers = t.Day, t.Number, signers
	if t.Buy.Party == c.party {
		m.Counterparty, m.Reference = t.Sell.Party, t.Buy.Reference
		m.Tonnes, m.Amount, m.Fee = t.Tonnes, -t.Amount-t.BuyFee, t.BuyFee
	} else {
		m.Kind, m.Counterparty, m.Reference = Sale, t.Buy.Party, t.Sell.Reference
		m.Tonnes, m.Amount, m.Fee = -t.Tonnes, t.Amount-t.SellFee, t.SellFee
	}
	if t.Auction { // the units are issued to the buyer, and the ministry only receives the money
		m.Kind, m.Tonnes = Auction, max(0, m.Tonnes)
	}
}
