package desk

import (
	"slices"

	"carbonledger/node/api"
	"carbonledger/tx"

	"golang.org/x/sync/errgroup"
)

// movements is what happened to the own account in a period, oldest first.
type movements struct {
	events   []*api.Event
	blocks   []moneyBlock
	money    turnover[tx.Fen]
	vintages map[string]turnover[tx.Tonnes]
}

// turnover is an opening balance with the sums of its increases and decreases.
type turnover[T ~int64] struct{ opening, in, out T }

func (t turnover[T]) closing() T { return t.opening + t.in - t.out }

func (t turnover[T]) movedTo(balance T) turnover[T] {
	change := balance - t.closing()
	return turnover[T]{t.opening, t.in + max(change, 0), t.out + max(-change, 0)}
}

// moneyBlock is the money after a block with own events. Events do not carry money, so it is queried by height.
type moneyBlock struct {
	height          uint64
	balance, change tx.Fen
	// mayPay is false if the block has only orders and rejections.
	mayPay bool
}

// movements reads a period. A day of 0 leaves that end open.
func (v *visit) movements(from, to tx.Day) *movements {
	m := &movements{vintages: map[string]turnover[tx.Tonnes]{}}
	blocks := []moneyBlock{{mayPay: true}} // the first is the last one before the period
	v.fail(v.desk.client.EachEvent(v.ctx, &api.EventsRequest{Party: v.self.Id, Once: true}, func(e *api.Event) error {
		switch day := e.Time.Day(); {
		case day < from:
			blocks[0].height = e.Height
			for _, h := range e.Holdings {
				m.vintages[h.Instrument] = turnover[tx.Tonnes]{opening: h.Tonnes}
			}
		case to == 0 || day <= to:
			m.events = append(m.events, e)
			for _, h := range e.Holdings {
				m.vintages[h.Instrument] = m.vintages[h.Instrument].movedTo(h.Tonnes)
			}
			if len(blocks) == 1 || blocks[len(blocks)-1].height != e.Height {
				blocks = append(blocks, moneyBlock{height: e.Height})
			}
			last := &blocks[len(blocks)-1]
			last.mayPay = last.mayPay || mayPay(e)
		}
		return nil
	}))
	v.readBalances(blocks)
	m.money.opening, m.blocks = blocks[0].balance, blocks[1:]
	for i := range m.blocks {
		b := &m.blocks[i]
		b.change, m.money = b.balance-m.money.closing(), m.money.movedTo(b.balance)
	}
	return m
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
		if b := &blocks[i]; b.mayPay && b.height != 0 && v.err == nil {
			queries.Go(func() error {
				out, err := v.desk.client.ListMoney(ctx, &api.ListMoneyRequest{Party: v.self.Id, AtHeight: b.height, MinHeight: b.height})
				b.balance = append(out.GetMoney(), tx.Money{})[0].Amount
				return err
			})
		}
	}
	v.fail(queries.Wait())
	for i := range blocks {
		if !blocks[i].mayPay {
			blocks[i].balance = blocks[i-1].balance
		}
	}
}
