package movements

import (
	"cmp"
	"fmt"
	"math"

	"carbonledger/internal/readwork"
	"carbonledger/node/api"
	"carbonledger/node/internal/statement"
	"carbonledger/tx"
)

// position is where a list continues: after so many entries of an account, and so many movements of the next one.
type position struct {
	entries uint64
	skip    int
	party   string
}

func (p position) String() string { return fmt.Sprint(p.entries, " ", p.skip, " ", p.party) }

// page collects one page of movements.
type page struct {
	in    *ListMovementsRequest
	view  View
	meter *readwork.Meter
	limit int
	// party is empty for all accounts.
	party   string
	source  statement.Source
	items   []tx.Movement
	opening []tx.Balance
}

// fill reads from a cursor on, and returns the next one.
func (p *page) fill(cursor string) (next string, err error) {
	at := position{party: p.party}
	if cursor != "" {
		_, err := fmt.Sscan(cursor, &at.entries, &at.skip, &at.party)
		if err != nil || at.skip < 0 || p.party != "" && at.party != p.party {
			return "", api.BadRequest("the cursor is not of this list: give what the page before returned, or nothing")
		}
	}
	for {
		if at.party != "" {
			finished, err := p.account(&at)
			if err != nil || !finished {
				return at.String(), err
			}
		}
		if p.party != "" {
			return "", nil
		}
		following, _, _, err := p.view.Parties(0, "", at.party, 1)
		if err != nil || len(following) == 0 {
			return "", err
		}
		at = position{party: following[0].Id}
		if p.meter.PageFull() {
			return at.String(), nil
		}
	}
}

// account adds one account's movements, and advances the position if the page ends before they do.
func (p *page) account(at *position) (finished bool, err error) {
	first, firstErr := p.entriesBefore(at.party, p.in.From)
	end := tx.Day(math.MaxInt32)
	if p.in.To != 0 {
		end = p.in.To.Next()
	}
	last, err := p.entriesBefore(at.party, end)
	if err = cmp.Or(firstErr, err); err != nil {
		return false, err
	}
	r, err := p.source.Open(at.party, min(max(first, at.entries), last), last)
	if err != nil {
		return false, err
	}
	if p.party != "" && p.in.Cursor == "" {
		p.opening = r.Balances.List()
	}
	for r.More() {
		at.entries = r.Number
		all, err := r.Next()
		if err != nil {
			return false, err
		}
		for ; at.skip < len(all); at.skip++ {
			m := &all[at.skip]
			if cmp.Or(p.in.Kind, m.Kind) != m.Kind || cmp.Or(p.in.Instrument, m.Instrument) != m.Instrument {
				continue
			}
			if len(p.items) == p.limit {
				return false, nil
			}
			p.meter.AddItem(m.Size())
			p.items = append(p.items, *m)
		}
		at.entries, at.skip = r.Number, 0
		if r.More() && p.meter.PageFull() {
			return false, nil
		}
	}
	return true, nil
}

// entriesBefore counts the entries of an account's statement before a day.
func (p *page) entriesBefore(party string, day tx.Day) (n uint64, err error) {
	head := p.view.Head()
	if day <= p.view.Founded().Day() {
		return 0, nil
	}
	height := head.Height
	if day <= head.Time.Day() {
		if height, err = p.view.HeightAt(day.Start() - 1); err != nil {
			return 0, err
		}
	}
	n, _, err = p.view.StatementAt(height, party, math.MaxUint64, 0)
	return n, err
}
