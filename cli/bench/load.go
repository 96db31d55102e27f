package bench

import (
	"errors"
	"runtime"
	"strconv"
	"sync"

	"carbonledger/tx"
)

// load makes the transactions that are submitted.
type load struct {
	options
	founding tx.Founding
	exchange tx.PrivateKey
	entities []tx.PrivateKey
	// made so far, none twice.
	made int
	// kind signs the transaction with a number. first is the number with which the requests being signed begin.
	kind  func(l *load, number int) ([]byte, error)
	first int
}

// traders are the entities that trade, where any do.
const traders = 64

func newLoad(o options, f tx.Founding) *load {
	l := &load{options: o, founding: f, exchange: keyOf("exchange"), kind: (*load).transaction}
	for i := range o.Accounts {
		l.entities = append(l.entities, keyOf(entity(i)))
	}
	return l
}

func (l *load) sign(party, reference string, operations []tx.Operation, keys ...tx.PrivateKey) ([]byte, error) {
	return tx.NewTransaction(l.founding.Hash, &tx.Body{ChainId: l.founding.ChainID, Party: party, Reference: reference, Operations: operations}, keys...)
}

// opening gives every entity more than it can move, and opens a day for the traders. One
// follows the other.
func (l *load) opening() (all [][]byte, err error) {
	add := func(raw []byte, failed error) { all, err = append(all, raw), errors.Join(err, failed) }
	persons := []tx.PrivateKey{keyOf("registry"), keyOf("registry-2"), keyOf("region"), keyOf("region-2")}
	const atOnce = 200
	for from := 0; from < l.Accounts; from += atOnce {
		var issues []tx.Operation
		for i := from; i < min(from+atOnce, l.Accounts); i++ {
			issues = append(issues, tx.Operation{Operation: &tx.Operation_IssueAllowances{IssueAllowances: &tx.IssueAllowances{
				To: entity(i), Instrument: instrument, Tonnes: 1_000_000_000, Document: "bench", Stage: tx.Adjustment, TableSha256: l.founding.Hash[:]}}})
		}
		add(l.sign("registry", "issue"+strconv.Itoa(from), issues, persons...))
	}
	if !l.scripted() {
		return all, err
	}
	trading := l.Accounts
	if l.marketPart == "" {
		trading = min(traders, l.Accounts)
	}
	for i := range trading {
		add(l.sign("bank", "deposit"+strconv.Itoa(i), []tx.Operation{{Operation: &tx.Operation_Deposit{Deposit: &tx.Deposit{Party: entity(i), Amount: 1_000_000_000_000}}}}, keyOf("bank"), keyOf("bank-2")))
		add(l.sign(entity(i), "move", []tx.Operation{{Operation: &tx.Operation_MoveHolding{MoveHolding: &tx.MoveHolding{Instrument: instrument, Tonnes: 500_000_000, To: tx.TradingAvailable}}}}, l.entities[i]))
	}
	if l.marketPart != "" { // the clock opens the day
		return all, err
	}
	add(l.sign("exchange", "open", []tx.Operation{{Operation: &tx.Operation_OpenDay{OpenDay: &tx.OpenDay{Day: tradingDay}}}}, l.exchange))
	return all, err
}

// requests are so many transactions, signed on all cores.
func (l *load) requests(count int) ([][][]byte, error) {
	perRequest := max(1, l.PerRequest/l.Ops)
	all := make([][][]byte, (count+perRequest-1)/perRequest)
	l.first = l.made
	l.made += len(all) * perRequest
	errs := make([]error, runtime.NumCPU())
	var wg sync.WaitGroup
	for core := range errs {
		wg.Go(func() {
			for r := core; r < len(all); r += len(errs) {
				for i := range perRequest {
					raw, err := l.kind(l, l.first+r*perRequest+i)
					if err != nil {
						errs[core] = err
						return
					}
					all[r] = append(all[r], raw)
				}
			}
		})
	}
	wg.Wait()
	return all, errors.Join(errs...)
}

func (l *load) transaction(number int) ([]byte, error) {
	if number%100 < l.Trades {
		return l.trade(number)
	}
	// Neighbours in a block are far apart among the accounts, and each sends as often as the others.
	from := int(uint64(number) * 2_654_435_761 % uint64(l.Accounts))
	var transfers []tx.Operation
	for i := range l.Ops {
		to := entity((from + 1 + (number+i)%(l.Accounts-1)) % l.Accounts)
		transfers = append(transfers, tx.Operation{Operation: &tx.Operation_Transfer{Transfer: &tx.Transfer{To: to, Instrument: instrument, Tonnes: 1}}})
	}
	return l.sign(entity(from), strconv.Itoa(number), transfers, l.entities[from])
}

// trade is two orders, which the traders signed, and their trade.
func (l *load) trade(number int) ([]byte, error) {
	many := min(traders, l.Accounts)
	reference := "o" + strconv.Itoa(number)
	var operations []tx.Operation
	var names [2]tx.OrderName
	for i, side := range []tx.Side{tx.Buy, tx.Sell} {
		who := (number + i) % many
		names[i] = tx.OrderName{Party: entity(who), Reference: reference}
		order, err := tx.NewOrder(l.founding.Hash, &tx.OrderBody{
			ChainId: l.founding.ChainID, Party: entity(who), Reference: reference, Instrument: instrument, Side: side, LimitPrice: price, Quantity: 1,
			Day: tradingDay, Kind: tx.Listed,
		}, l.entities[who])
		if err != nil {
			return nil, err
		}
		operations = append(operations, tx.Operation{Operation: &tx.Operation_RegisterOrder{RegisterOrder: &tx.RegisterOrder{Order: order}}})
	}
	operations = append(operations, tx.Operation{Operation: &tx.Operation_RecordTrade{RecordTrade: &tx.RecordTrade{
		Kind: tx.Listed, Instrument: instrument, Price: price, Tonnes: 1, Buy: names[0], Sell: names[1],
	}}})
	return l.sign("exchange", strconv.Itoa(number), operations, l.exchange)
}
