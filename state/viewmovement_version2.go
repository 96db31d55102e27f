package state

import (
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Before protocol version 3, nothing records which entry settled a trade. It follows from the order of settlement.

// tradesPerPart is how many trades of a clock day one block settles in version 2.
const tradesPerPart = 1000

// tradesBeforeVersion3 returns the trades of all parties that a log entry settled under protocol version 1 or 2. It
// returns none if party is an exchange.
func (v *View) tradesBeforeVersion3(party string, record *tx.OutcomeRecord, operations []tx.Done,
) (all []tx.TradeRecord, err error) {
	account, _, err := v.Party(party)
	if err != nil || account.Role == tx.Exchange || account.Role == tx.CCERExchange { // it only receives fees
		return nil, err
	}
	for _, o := range operations {
		if closing := o.GetCloseDay(); closing != nil {
			return v.tradesFrom(closing.Day, 1, -1)
		}
	}
	day, part := settledDay(record), int64(0)
	if day != 0 {
		part, err = v.partsBefore(record)
	} else {
		day, err = v.dayClosedByClock(record.Height)
	}
	if err != nil {
		return nil, err
	}
	return v.tradesFrom(day, part*tradesPerPart+1, tradesPerPart)
}

// tradesFrom returns up to count of a day's trades, starting with the number first. A negative count means all.
func (v *View) tradesFrom(day tx.Day, first int64, count int) (all []tx.TradeRecord, err error) {
	prefix := rule.DayKey(nil, rule.RangeOf[tx.TradeRecord](), day)
	for _, value := range v.unfiltered().eachFrom(prefix, rule.NumberKey(nil, prefix[0], day, first), &err) {
		if len(all) == count {
			break
		}
		var t tx.TradeRecord
		rule.Decode(value, &t)
		all = append(all, t)
	}
	return all, err
}

// partsBefore returns how many parts of a day's settlement preceded the part in this log entry. Each block settles one.
func (v *View) partsBefore(record *tx.OutcomeRecord) (parts int64, err error) {
	for day := settledDay(record); err == nil && settledDay(record) == day; parts++ {
		for _, step := range record.Work.Steps {
			if step.Kind == tx.WorkCloseDay {
				return parts, nil
			}
		}
		record, err = v.firstRecord(record.Height - 1)
	}
	return parts, err // the first part was in a SetClock
}

// dayClosedByClock returns the day whose settlement a SetClock operation began in the block at height, or 0.
func (v *View) dayClosedByClock(height uint64) (tx.Day, error) {
	epoch, _, err := v.CloseAt(height)
	if err != nil || epoch.Height == height {
		return epoch.Day, err
	}
	if height == v.at.height {
		return 0, nil
	}
	next, err := v.firstRecord(height + 1)
	return settledDay(next), err
}

func (v *View) firstRecord(height uint64) (*tx.OutcomeRecord, error) {
	index, err := v.SizeAt(height - 1)
	if err != nil {
		return nil, err
	}
	return v.recordAt(index)
}
