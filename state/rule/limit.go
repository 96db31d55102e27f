package rule

import (
	"fmt"
	"slices"

	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/meter"
	"carbonledger/tx"
)

const rangeLimitUse byte = 0x7e

var limitRecords = []Record{
	{Range: rangeLimitUse, Name: "use of a key limit", Key: "party person", Numbers: "day day_tonnes day_amount transaction tonnes amount"},
}

// limitsOf returns the limits of a party's persons. All keys of a person have the same.
func limitsOf(p *tx.Party) (limits map[string]tx.KeyLimit) {
	for i := range p.Keys {
		if k := &p.Keys[i]; k.Limit != nil {
			if limits == nil {
				limits = map[string]tx.KeyLimit{}
			}
			limits[k.Person] = *k.Limit
		}
	}
	return limits
}

// limitedSigner returns the person whose limits apply to an operation. There is none if a second person approves, or
// if a person without limits signs with the right.
func (x *Tx) limitedSigner(a *Account, r *Rule, keys []KeyFacts, right tx.Right) (person string) {
	if a.limits == nil || !r.Effects.Commits() && r.Effects&effect.ChangeSigners == 0 || x.enoughPersons(keys, right, 2) == nil {
		return ""
	}
	for _, k := range slices.Backward(keys) {
		if k.Rights&right == 0 {
			continue
		}
		if _, limited := a.limits[k.Person]; !limited {
			return ""
		}
		person = k.Person
	}
	return person
}

// Limited reports whether key limits apply to an operation that the sender's present signers make alone.
func (x *Tx) Limited(r *Rule) bool { return x.limitedSigner(&x.Asker, r, x.Own, r.Right) != "" }

// useLimit counts the running operation against the limits of a person who signs it alone. Every signature of a holder
// passes through here: as the sender, as a cosigner, and on an order. A later refusal rolls the count back.
func (x *Tx) useLimit(a *Account, r *Rule, keys []KeyFacts, right tx.Right) *tx.Rejection {
	person := x.limitedSigner(a, r, keys, right)
	if person == "" {
		return nil
	}
	if !r.Effects.Commits() {
		if o := x.running.GetRevokeKey(); o != nil {
			if k, _ := x.KeyOwner(&o.Key); k.Person == person {
				return nil
			}
		}
		return overLimit("a person with limits cannot change keys, policies or limits alone")
	}
	x.Meter.Add(priceCommitment + meter.ReadByte*meter.Work(x.running.Size()))
	c := x.At(KeyOf2(x.Key(), rangeLimitUse, a.Id, person))
	use, now := x.readLimitUse(c), effect.Committed(x.running)
	signed := now
	if x.running.GetRegisterOrder() == nil { // a trader signs one order, not the exchange's batch
		use.transaction = use.transaction.Plus(now)
		signed = use.transaction
	}
	if text := exceeded(a.limits[person], now, signed, use.day); text != "" {
		if a.Id != x.Asker.Id { // the sender reads the receipt
			text = "a signer of " + a.Id
		}
		return overLimit(text)
	}
	use.day = use.day.Plus(now)
	x.Set(c, AppendNumbers(nil, int64(x.Today()), int64(use.day.Tonnes), int64(use.day.Amount),
		int64(x.Facts.Transactions), int64(use.transaction.Tonnes), int64(use.transaction.Amount)))
	return nil
}

// limitUse is what a person has committed alone today, and in the running transaction.
type limitUse struct{ day, transaction effect.Commitment }

func (x *Tx) readLimitUse(c *Cell) (use limitUse) {
	var day, dayTonnes, dayAmount, transaction, tonnes, amount int64
	Numbers(c.Value, &day, &dayTonnes, &dayAmount, &transaction, &tonnes, &amount)
	if day == int64(x.Today()) {
		use.day = effect.Commitment{Tonnes: tx.Tonnes(dayTonnes), Amount: tx.Fen(dayAmount)}
	}
	if transaction == int64(x.Facts.Transactions) {
		use.transaction = effect.Commitment{Tonnes: tx.Tonnes(tonnes), Amount: tx.Fen(amount)}
	}
	return use
}

// exceeded names the first limit that an operation exceeds, or returns "". transaction includes the operation, and
// today does not. The texts are hashed.
func exceeded(l tx.KeyLimit, operation, transaction, today effect.Commitment) string {
	yuan := func(f tx.Fen) string { return fmt.Sprintf("%d.%02d", int64(f/100), int64(f%100)) }
	after := today.Plus(operation)
	switch {
	case l.Tonnes != 0 && transaction.Tonnes > l.Tonnes:
		return fmt.Sprintf("%d t a transaction", l.Tonnes)
	case l.DayTonnes != 0 && after.Tonnes > l.DayTonnes:
		return fmt.Sprintf("%d t a day, %d t left", l.DayTonnes, max(0, l.DayTonnes-today.Tonnes))
	case l.Amount == 0 && l.DayAmount == 0:
		return ""
	case operation.Amount == effect.Unknown, operation.Amount == 0 && l.Tonnes == 0 && l.DayTonnes == 0:
		return "the value in yuan is not known"
	case l.Amount != 0 && transaction.Amount > l.Amount:
		return yuan(l.Amount) + " yuan a transaction"
	case l.DayAmount != 0 && operation.Amount > 0 && after.Amount > l.DayAmount:
		return yuan(l.DayAmount) + " yuan a day, " + yuan(max(0, l.DayAmount-today.Amount)) + " yuan left"
	}
	return ""
}

func overLimit(text string) *tx.Rejection {
	return Counted(tx.MissingSecondPerson, "key limit: "+text, 1, 2)
}
