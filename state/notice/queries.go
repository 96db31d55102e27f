package notice

import (
	"strconv"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Queries reads the notices at one height. All of them are public.
type Queries struct{ rule.Source }

// Get returns a notice, or nil.
func (q Queries) Get(number uint32) (_ *tx.Notice, err error) {
	defer rule.Recover(&err)
	if c, n := rule.Read[tx.Notice](q.Tx, noticeKey(number)); c.Exists() {
		return n, nil
	}
	return nil, nil
}

// List returns a page of notices, newest first. Its cursor and total are like those of the lists of state.View.
func (q Queries) List(after string, limit int) (page []tx.Notice, total int, next string, err error) {
	defer rule.Recover(&err)
	number := q.At([]byte{rangeCount}).Number()
	if after == "" {
		total = int(number)
	} else {
		last, _ := strconv.ParseUint(after, 10, 32) // a cursor that is no number ends the list
		number, total = min(number, int64(last)-1), -1
	}
	for ; number > 0 && len(page) < limit; number-- {
		_, n := rule.Read[tx.Notice](q.Tx, noticeKey(uint32(number)))
		page = append(page, *n)
	}
	if number > 0 {
		next = strconv.FormatInt(number+1, 10)
	}
	return page, total, next, nil
}
