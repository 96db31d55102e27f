//go:build retries && linux

package retries

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"carbonledger/tx"
)

type kind string

const (
	deposit kind = "deposit"
	place   kind = "place"
	take    kind = "take"
	issue   kind = "issue"
)

// orderTonnes is the size of each order. A taking first finds only scarceTonnes in the book.
const orderTonnes, scarceTonnes tx.Tonnes = 10, 6

// terms identify an intention on the ledger, whatever its reference is. Only twins have equal terms.
type terms struct {
	kind kind
	// figure is the amount of a deposit or an issue, or the distance of an order's price from midPrice. An order's
	// tonnes would not do, because a client may cut them to what the book has.
	figure int64
}

func (t terms) price() tx.Fen {
	if t.kind == take {
		return midPrice + tx.Fen(t.figure)
	}
	return midPrice - tx.Fen(t.figure)
}

func termsOf(o *tx.Operation) terms {
	switch o := o.Operation.(type) {
	case *tx.Operation_Deposit:
		return terms{deposit, int64(o.Deposit.Amount)}
	case *tx.Operation_PlaceOrder:
		return terms{place, int64(midPrice - o.PlaceOrder.Price)}
	case *tx.Operation_TakeBest:
		return terms{take, int64(o.TakeBest.Price - midPrice)}
	case *tx.Operation_IssueAllowances:
		return terms{issue, int64(o.IssueAllowances.Tonnes)}
	}
	return terms{kind: kind(fmt.Sprintf("%T", o.Operation))}
}

// outcome is what an attempt tells its caller.
type outcome string

const (
	booked   outcome = "booked"   // exit code 0, or a call that returns
	failed   outcome = "failed"   // exit code 1
	rejected outcome = "rejected" // exit code 3, or Rejected
	unknown  outcome = "unknown"  // anything that makes no claim
)

// answer is the result of an attempt.
type answer struct {
	outcome outcome
	// transcript has the command or the call, and what it printed.
	transcript string
	fault      fault
	// height includes everything that was booked when the attempt ended.
	height uint64
	// excused marks the repetition of a request whose receipt the caller has, while a server was unavailable.
	excused bool
}

// intention is a payment or an order that a caller wants booked once, and the history of its attempts.
type intention struct {
	terms
	number     int
	instrument string
	// reference is empty if the caller gives none.
	reference string
	// timed adds an expiry or a time of lapse that counts from now, and so differs in each attempt.
	timed  bool
	random *rand.Rand

	// began is a height before the first attempt, and after the last attempt of the caller's previous intention.
	began    uint64
	answers  []answer
	bookings []booking
}

// flaws compares the answers with the ledger.
func (in *intention) flaws() (all []string) {
	switch {
	case len(in.bookings) == 0:
		all = append(all, "never booked")
	case len(in.bookings) > 1:
		all = append(all, "booked more than once")
	}
	for _, a := range in.answers {
		wasBooked := len(in.bookings) > 0 && in.bookings[0].height <= a.height
		denies := a.outcome == rejected || a.outcome == failed && !a.excused
		if a.outcome == booked && !wasBooked || denies && wasBooked {
			all = append(all, fmt.Sprintf("false answer %q", a.outcome))
		}
	}
	return all
}

func (in *intention) history() string {
	var text strings.Builder
	fmt.Fprintf(&text, "intention %d (%s), after height %d\n", in.number, in.kind, in.began)
	for _, b := range in.bookings {
		fmt.Fprintf(&text, "booked at height %d as %s\n", b.height, b.reference)
	}
	for i, a := range in.answers {
		fmt.Fprintf(&text, "attempt %d (%s): %s by height %d\n", i+1, a.fault, a.outcome, a.height)
		fmt.Fprintf(&text, "\t%s\n", strings.ReplaceAll(strings.TrimSpace(a.transcript), "\n", "\n\t"))
	}
	return text.String()
}
