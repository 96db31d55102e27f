package desk

import (
	"slices"

	"carbonledger/node/api"
	"carbonledger/tx"

	"golang.org/x/sync/errgroup"
)

// movements is what happened to the own account in a period, oldest first.
type movements struct {
	events []*api.Event
	blocks []moneyBlock
	// items are the money, the vintages and the batches of CCER.
	items []*statementItem
	// withoutCCER is set if the batches could not be read.
	withoutCCER bool
}

// statementItem is the balance of one asset through a period, in fen or tonnes.
type statementItem struct {
	// code is empty for money.
	code             string
	ccer             bool
	opening, in, out int64
	lines            []statementLine
	// last is a vintage's holding at the end.
	last tx.Holding
}

// statementLine is one change of a balance.
type statementLine struct {
	// events has more than one for the money of entries that share a block.
	events          []*api.Event
	change, balance int64
}

func (s *statementItem) closing() int64 { return s.opening + s.in - s.out }

func (s *statementItem) moveTo(balance int64, by ...*api.Event) {
	if change := balance - s.closing(); change != 0 {
		s.in, s.out = s.in+max(change, 0), s.out+max(-change, 0)
		s.lines = append(s.lines, statementLine{by, change, balance})
	}
}

// amount gives a number the item's unit.
func (s *statementItem) amount(n int64) any {
	if s.code == "" {
		return tx.Fen(n)
	}
	return tx.Tonnes(n)
}

// key identifies the item in addresses.
func (s *statementItem) key() string {
	switch {
	case s.code == "":
		return "money"
	case s.ccer:
		return "ccer-" + s.code
	}
	return s.code
}

// addUnits leaves out what the account did not hold in the period.
func (m *movements) addUnits(item *statementItem) {
	if item.opening != 0 || len(item.lines) > 0 {
		m.items = append(m.items, item)
	}
}

// moneyBlock is the money after a block with own events. Events do not carry money, so it is queried by height.
type moneyBlock struct {
	height          uint64
	balance, change tx.Fen
	// paying are the events that may have moved money.
	paying []*api.Event
}

func (v *visit) movements(p statementPeriod) *movements {
	m, r := &movements{}, v.heightsOf(p)
	v.eachOwnEvent(r, func(e *api.Event) { m.events = append(m.events, e) })
	v.readMoney(m, r)
	v.readVintages(m, r)
	m.withoutCCER = !v.attempt(func() { v.readBatches(m, r) })
	return m
}

func (v *visit) readMoney(m *movements, r heightRange) {
	blocks := []moneyBlock{{height: r.after}}
	for _, e := range m.events {
		if blocks[len(blocks)-1].height != e.Height {
			blocks = append(blocks, moneyBlock{height: e.Height})
		}
		if last := &blocks[len(blocks)-1]; mayPay(e) {
			last.paying = append(last.paying, e)
		}
	}
	v.readBalances(blocks)
	money := &statementItem{opening: int64(blocks[0].balance)}
	m.items, m.blocks = append(m.items, money), blocks[1:]
	for i := range m.blocks {
		b := &m.blocks[i]
		b.change = b.balance - tx.Fen(money.closing())
		money.moveTo(int64(b.balance), b.paying...)
	}
}

func (v *visit) readVintages(m *movements, r heightRange) {
	vintages := map[string]*statementItem{}
	if r.after != 0 {
		for _, h := range list(v, func(cursor string) ([]tx.Holding, api.Page, error) {
			out, err := v.desk.client.ListHoldings(v.ctx,
				&api.ListHoldingsRequest{Party: v.self.Id, AtHeight: r.after, MinHeight: r.after, Cursor: cursor})
			return out.GetHoldings(), out.GetPage(), err
		}) {
			vintages[h.Instrument] = &statementItem{code: h.Instrument, opening: int64(h.Tonnes), last: h}
		}
	}
	for _, e := range m.events {
		for _, h := range e.Holdings {
			if vintages[h.Instrument] == nil {
				vintages[h.Instrument] = &statementItem{code: h.Instrument}
			}
			vintages[h.Instrument].last = h
			vintages[h.Instrument].moveTo(int64(h.Tonnes), e)
		}
	}
	for _, l := range v.instruments() {
		if item := vintages[l.Instrument]; item != nil {
			m.addUnits(item)
		}
	}
}

// mayPay is false for most events of a busy trader: orders only lock money, and the settlement pays it.
func mayPay(e *api.Event) bool {
	return e.Accepted && (len(e.Operations) == 0 || slices.ContainsFunc(e.Operations, func(op tx.Operation) bool {
		return op.GetPlaceOrder() == nil && op.GetWithdrawOrder() == nil && op.GetMoveHolding() == nil &&
			op.GetTakeOrders() == nil && op.GetTakeBest() == nil && op.GetOfferBlock() == nil && op.GetBid() == nil
	}))
}

// balanceQueries is how many balances are queried at once.
const balanceQueries = 4

func (v *visit) readBalances(blocks []moneyBlock) {
	queries, ctx := errgroup.WithContext(v.ctx)
	queries.SetLimit(balanceQueries)
	for i := range blocks {
		if b := &blocks[i]; (i == 0 || b.paying != nil) && b.height != 0 && v.err == nil {
			queries.Go(func() error {
				out, err := v.desk.client.ListMoney(ctx, &api.ListMoneyRequest{Party: v.self.Id, AtHeight: b.height, MinHeight: b.height})
				b.balance = append(out.GetMoney(), tx.Money{})[0].Amount
				return err
			})
		}
	}
	v.fail(queries.Wait())
	for i := range blocks {
		if i > 0 && blocks[i].paying == nil {
			blocks[i].balance = blocks[i-1].balance
		}
	}
}
