package effect

import (
	"cmp"
	"math"
	"reflect"

	"carbonledger/tx"
)

// Commitment is how much of a holder's units or money an operation commits, as it was signed. Sums stop at the
// greatest number, and negative input counts as 0.
type Commitment struct {
	Tonnes tx.Tonnes
	// Amount is 0 for an operation without a price.
	Amount tx.Fen
}

// Unknown stands for a figure that is not known at signing. It exceeds every limit.
const Unknown = math.MaxInt64

// Commits reports whether operations with these effects count against key limits.
func (s Set) Commits() bool { return s&ofHolders != 0 }

// Plus adds two commitments.
func (c Commitment) Plus(d Commitment) Commitment {
	return Commitment{c.Tonnes + min(d.Tonnes, Unknown-c.Tonnes), c.Amount + min(d.Amount, Unknown-c.Amount)}
}

func priced(tonnes tx.Tonnes, price tx.Fen) Commitment {
	if tonnes <= 0 || price <= 0 {
		return Commitment{Tonnes: max(tonnes, 0)}
	}
	amount, fits := tx.Amount(tonnes, price)
	if !fits {
		amount = Unknown
	}
	return Commitment{tonnes, amount}
}

// Committed measures an operation whose effects commit. Most are measured by their fields Tonnes and Price.
func Committed(o *tx.Operation) (c Commitment) {
	message := reflect.ValueOf(o.Operation).Elem().Field(0)
	switch m := message.Interface().(type) {
	case *tx.TakeOrders:
		for _, p := range m.Picks {
			c = c.Plus(priced(p.Tonnes, p.Price))
		}
		return c
	case *tx.RegisterOrder:
		order, _ := m.Order.Read() // Decode has refused an order that cannot be read
		return priced(order.Quantity, order.LimitPrice)
	case *tx.SealedBid:
		return priced(m.MaxTonnes, m.MaxPrice)
	case *tx.AmendBidding:
		return Commitment{cmp.Or(max(m.Tonnes, 0), Unknown), Unknown}
	case *tx.ApplyBidding:
		return Commitment{max(m.Tonnes, 0), Unknown}
	}
	tonnes, price := message.Elem().FieldByName("Tonnes"), message.Elem().FieldByName("Price")
	switch {
	case !tonnes.IsValid():
		return Commitment{Unknown, Unknown}
	case !price.IsValid():
		return priced(tx.Tonnes(tonnes.Int()), 0)
	}
	return priced(tx.Tonnes(tonnes.Int()), tx.Fen(price.Int()))
}
