package market

import (
	"carbonledger/state/internal/meter"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// workingDays lists the working days after a day. It reads the calendar only once, and only as far as needed.
type workingDays struct {
	after, readUntil tx.Day
	days             []tx.Day
}

func workingDaysAfter(day tx.Day) *workingDays { return &workingDays{after: day, readUntil: day} }

// reach reports whether there are n working days up to and including last.
func (w *workingDays) reach(x *rule.Tx, n int64, last tx.Day) bool {
	for int64(len(w.days)) < n && w.readUntil < last {
		x.Meter.Add(meter.CalendarStep)
		if w.readUntil = w.readUntil.Next(); x.Chain.WorkingDay(w.readUntil) {
			w.days = append(w.days, w.readUntil)
		}
	}
	return n == 0 || int64(len(w.days)) >= n && w.days[n-1] <= last
}

func checkNotice(x *rule.Tx, session string, first, last tx.Day, notice int64) *tx.Rejection {
	if passed := workingDaysAfter(first); !passed.reach(x, notice, last) {
		return rule.Counted(tx.BiddingTooSoon, session, len(passed.days), notice)
	}
	return nil
}
