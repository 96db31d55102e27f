package receipt

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"carbonledger/cli/output"
	"carbonledger/internal/movement"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// laterBookings is what no evidence of a state root includes.
const laterBookings = "later bookings, even of the same day"

// moment is a state root, and what a file proves about its time.
//
// A root has no time of its own. Its day is the trading day that was closed, and a late close or a jump of a script
// clock puts the root on a later day.
type moment struct {
	tx.StateRoot
	// at is a ledger time at which the ledger had this state. It is 0 if the file proves none.
	at tx.Instant
	// notBefore is the time of the last entry that a statement has before the root.
	notBefore tx.Instant
	// entry is the registration number of the first log entry after the root.
	entry uint64
}

// momentOf reads the root in the file of a state proof, without verifying it.
func momentOf(file []byte) (moment, error) {
	s, err := proof.ParseStateReceipt(file)
	if err != nil {
		return moment{}, err
	}
	r, _, err := decodeRecord(s.Receipt.Record)
	if err != nil || r.StateRoot == nil {
		return moment{}, errors.New("the node's proof names no state root: ask another one")
	}
	m := moment{StateRoot: *r.StateRoot, entry: s.Receipt.Index}
	// The entry that names a root is the first one after it, so the state lasted until that entry's time, unless the
	// entry moved a script clock. An extract has no time, and a block's stamp is not ledger time.
	operations, err := operationsOf(r, nil)
	if err == nil && !slices.ContainsFunc(operations, func(o tx.Done) bool { return o.GetSetClock() != nil }) {
		m.at = timeOf(r)
	}
	return m, nil
}

// statementEnds reads the roots of a statement, without verifying it. from is nil if it starts at the founding.
func statementEnds(s *proof.StatementFile) (from *moment, to moment, err error) {
	to, err = momentOf([]byte(s.To))
	if err != nil {
		return nil, to, err
	}
	if n := len(s.Entries); n > 0 {
		last, _, err := decodeRecord(s.Entries[n-1].Record)
		if err == nil {
			to.notBefore = timeOf(last)
			if last.Height == to.Height {
				to.at = cmp.Or(to.notBefore, to.at)
			}
		}
	}
	if s.From == "" {
		return nil, to, nil
	}
	first, err := momentOf([]byte(s.From))
	return &first, to, err
}

func timeOf(r *tx.OutcomeRecord) tx.Instant { return (&movement.Entry{Record: r}).Time() }

// String says what left the root, and when. A nil moment is the founding.
func (m *moment) String() string {
	switch {
	case m == nil:
		return "the founding"
	case m.Day == 0:
		return fmt.Sprintf("the root that was asked for (height %d, %s)", m.Height, m.timeText())
	}
	return fmt.Sprintf("the close of %s (height %d, %s)", m.Day, m.Height, m.timeText())
}

func (m *moment) timeText() string {
	const unknown = "exact time not in the file"
	const usualClose = tx.Minute(15 * 60)
	switch {
	case m.at != 0:
		return beijingTime(m.at)
	case m.notBefore != 0 && (m.Day == 0 || m.notBefore > m.Day.At(usualClose)):
		return "not before " + beijingTime(m.notBefore) + "; " + unknown
	case m.Day == 0:
		return unknown
	}
	return "normally 15:00 UTC+8; " + unknown
}

func beijingTime(at tx.Instant) string {
	return strings.Replace(at.String()[:len(time.DateTime)], "T", " ", 1) + " UTC+8"
}

// timeCell is the value of a field for the root's time. In JSON it is null unless it is proven.
func (m *moment) timeCell() any {
	if m.at == 0 {
		return output.Missing(m.timeText())
	}
	return m.at
}

// closedDay says which day's close left the root.
func (m *moment) closedDay() string {
	if m.Day == 0 {
		return "none: the root was asked for"
	}
	return m.Day.String()
}
