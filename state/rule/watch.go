package rule

import (
	"slices"

	"carbonledger/tx"
)

// Watch lets a subject follow the records of a range, whichever rule or timer writes them.
type Watch struct {
	Range byte
	// Written is called after each write. It may write records of ranges that nobody watches, and cannot refuse.
	Written func(x *Tx, c *Cell, before []byte)
}

var watchers [256]func(*Tx, *Cell, []byte)

// checkWritten runs the Check of each record that was written since the undo log had a length.
func (x *Tx) checkWritten(from int) *tx.Rejection {
	var checked []*Cell
	for _, u := range x.Undo[from:] {
		check := ranges[u.Cell.Key[0]].Check
		if check == nil || slices.Contains(checked, u.Cell) {
			continue
		}
		checked = append(checked, u.Cell)
		if n := check(x, u.Cell, u.Before); n != nil {
			return n
		}
	}
	return nil
}
