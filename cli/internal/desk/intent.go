package desk

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"carbonledger/cli/internal/desk/draft"
	"carbonledger/cli/internal/desk/form"
	"carbonledger/cli/internal/parse"
	"carbonledger/tx"
)

// entry identifies what was entered in a form, whatever operations the desk has derived from it.
type entry struct {
	// sum is a hash of the day, the form and its content. It is empty for a draft that came from no form.
	sum string
	// limit is an order's limit price, which the picks derived from it do not have.
	limit tx.Fen
}

func (v *visit) entry(path string) (e entry) {
	entered := url.Values{}
	for name, values := range v.in.Values {
		for _, value := range values {
			if value = strings.TrimSpace(value); value == "" {
				continue
			}
			if number, err := parse.Yuan(value); err == nil && value[0] != '0' { // 1,000 and 1000.0, but not 007 and 7
				value = number.String()
			}
			entered.Add(name, value)
		}
		slices.Sort(entered[name])
	}
	for name, files := range v.in.Files {
		for _, f := range files {
			entered.Add(name, string(f.Sha256))
		}
		slices.Sort(entered[name])
	}
	e.sum = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendln(nil, v.head.Day, path, entered.Encode())))
	e.limit, _ = parse.Yuan(v.in.Values.Get("price"))
	return e
}

// intent is what operations ask for, without what a desk adds by itself: moves between holdings, the choice of orders
// from the book, and names. It lets a desk compare actions whose forms it has not seen. Each item has its variants: the
// limit prices or names that tell two such items apart, or "" if that is not known.
type intent map[string][]string

func intentOf(operations []tx.Operation, entered entry) intent {
	if !tx.KnownOperations(operations...) { // what cannot be read equals nothing
		return intent{}
	}
	operations = principal(operations)
	if o, ok := listedOrderOf(operations); ok {
		variant := ""
		if limit := cmp.Or(entered.limit, o.limit); limit != 0 {
			variant = limit.String()
		}
		return intent{fmt.Sprintln(o.day, o.instrument, o.side, o.tonnes): {variant}}
	}
	all := intent{}
	for _, op := range operations {
		variant := ""
		if name := uniqueName(&op); name != nil {
			if name == draft.OwnName(&op) && !draft.MadeUp(*name) {
				variant = *name
			}
			message := reflect.New(form.Message(&op).Type())
			message.Elem().Set(form.Message(&op))
			op = form.Wrap(message.Interface())
			*uniqueName(&op) = ""
		}
		raw, _ := op.Marshal() // it was encoded before
		all[string(raw)] = append(all[string(raw)], variant)
	}
	return all
}

// uniqueName is draft.OwnName, or a number that a form requires. The ledger refuses to reuse it, so a repetition has a new one.
func uniqueName(op *tx.Operation) *string {
	switch o := form.Message(op).Addr().Interface().(type) {
	case *tx.RetireCCER:
		return &o.Cancellation
	case *tx.CancelCCER:
		return &o.Cancellation
	case *tx.Pledge:
		return &o.Registration
	case *tx.AnnounceAuction:
		return &o.Session
	case *tx.ApplyBidding:
		return &o.Session
	}
	return draft.OwnName(op)
}

// shared counts the items that another intent has too.
func (a intent) shared(b intent) (n int) {
	for item, variants := range a {
		if slices.ContainsFunc(b[item], func(v string) bool {
			return v == "" || slices.Contains(variants, "") || slices.Contains(variants, v)
		}) {
			n++
		}
	}
	return n
}

func (a intent) equal(b intent) bool { return len(a) == len(b) && a.shared(b) == len(a) }

// listedOrder is an order of the trade screen.
type listedOrder struct {
	day        tx.Day
	instrument string
	side       tx.Side
	tonnes     tx.Tonnes
	// limit is 0 if the order consists of picks, the last of which has the price worst.
	limit, worst tx.Fen
}

// listedOrderOf puts an order together again that takes from the book, places the rest, or both.
func listedOrderOf(operations []tx.Operation) (o listedOrder, ok bool) {
	for i := range operations {
		var part listedOrder
		switch m := form.Message(&operations[i]).Addr().Interface().(type) {
		case *tx.PlaceOrder:
			part = listedOrder{m.Day, m.Instrument, m.Side, m.Tonnes, m.Price, 0}
		case *tx.TakeBest:
			part = listedOrder{m.Day, m.Instrument, m.Side, m.Tonnes, m.Price, 0}
		case *tx.TakeOrders:
			part = listedOrder{day: m.Day, instrument: m.Instrument, side: m.Side}
			for _, pick := range m.Picks {
				part.tonnes, part.worst = part.tonnes+pick.Tonnes, pick.Price
			}
		default:
			return o, false
		}
		if i > 0 && (part.instrument != o.instrument || part.side != o.side) {
			return o, false
		}
		part.tonnes += o.tonnes
		o = part
	}
	return o, len(operations) > 0
}
