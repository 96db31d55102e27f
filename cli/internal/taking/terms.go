package taking

import "carbonledger/tx"

// Kind is how an order finds its counterparty.
type Kind uint8

const (
	NoOrder Kind = iota
	Placed       // rests in the book
	AtBest       // takes the orders that the ledger chooses
	Picked       // takes the orders that it names
	Block        // is a block offer
)

// Terms are what a trader asks for. The functions that plan a taking ignore Kind.
type Terms struct {
	Kind       Kind
	Day        tx.Day
	Instrument string
	Side       tx.Side
	// Price is the limit. For picks it is the price of the last, which is the worst.
	Price   tx.Fen
	Tonnes  tx.Tonnes
	Partial bool
}

// TermsOf returns the terms of an order that states them all, and the zero value for any other operation.
func TermsOf(op *tx.Operation) (t Terms) {
	if o := op.GetPlaceOrder(); o != nil {
		return Terms{Placed, o.Day, o.Instrument, o.Side, o.Price, o.Tonnes, false}
	}
	if o := op.GetOfferBlock(); o != nil {
		return Terms{Block, o.Day, o.Instrument, o.Side, o.Price, o.Tonnes, false}
	}
	if o := op.GetTakeBest(); o != nil {
		return Terms{AtBest, o.Day, o.Instrument, o.Side, o.Price, o.Tonnes, o.Partial}
	}
	if o := op.GetTakeOrders(); o != nil {
		t = Terms{Kind: Picked, Day: o.Day, Instrument: o.Instrument, Side: o.Side, Partial: o.Partial}
		for _, p := range o.Picks {
			t.Price, t.Tonnes = p.Price, t.Tonnes+p.Tonnes
		}
	}
	return t
}

// Takes reports whether the order takes from the book.
func (t Terms) Takes() bool { return t.Kind == AtBest || t.Kind == Picked }

// BestOperation returns the operation that takes the best orders on these terms. It has no reference yet.
func (t Terms) BestOperation() tx.Operation {
	return tx.Operation{Operation: &tx.Operation_TakeBest{TakeBest: &tx.TakeBest{
		Day: t.Day, Instrument: t.Instrument, Side: t.Side, Price: t.Price, Tonnes: t.Tonnes, Partial: t.Partial,
	}}}
}
