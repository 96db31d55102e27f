package book

import (
	"encoding/binary"
	"fmt"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

const (
	RangeHolding               byte = 0x06
	RangeHoldingBroughtForward byte = 0x08
	RangeYearEnd               byte = 0x2d
	RangeNetSales              byte = 0x2e
	RangeReceivable            byte = 0x30
)

var holdingRecords = []rule.Record{
	{Range: RangeHolding, Name: "holding", Key: "party instrument", Owner: "party", Past: rule.KeptAndProven, Numbers: "registry trading locked pending pledged frozen began changed"},
	{Range: RangeHoldingBroughtForward, Name: "holding brought forward", Key: "party instrument", Past: rule.Kept, Numbers: "tonnes"},
	{Range: RangeYearEnd, Name: "holding at the end of a year", Key: "year party instrument", Numbers: "registry trading locked pending pledged frozen began changed"},
	{Range: RangeNetSales, Name: "net sales", Key: "year party instrument", Numbers: "sold bought"},
	{Range: RangeReceivable, Name: "receivable", Key: "party instrument", Owner: "party", Past: rule.KeptAndProven, Numbers: "tonnes"},
}

// SubBalance is a part of a holding.
type SubBalance int

const (
	RegistryAvailable SubBalance = iota // 登记可用量
	TradingAvailable                    // 交易可用量
	Locked                              // in sell orders and unsettled sales
	Pending                             // in undecided applications
	Pledged                             // 质押量
	Frozen                              // 司法冻结量
	SubBalances
)

// Holding is a party's units of an instrument by sub-balance, the year in which it
// began and the one in which it was last changed: see EndOfYear.
type Holding struct {
	Of          [SubBalances]tx.Tonnes
	Began, Year tx.Year
}

// holdingBytes is the size of a holding's record: each number in 8 bytes.
const holdingBytes = 8 * (int(SubBalances) + 2)

func DecodeHolding(b []byte) (h Holding) {
	if len(b) == 0 {
		return h
	}
	if len(b) != holdingBytes {
		panic(fmt.Sprintf("state: a holding's record has %d bytes", len(b)))
	}
	next := func() (n int64) {
		n, b = int64(binary.BigEndian.Uint64(b)), b[8:]
		return n
	}
	for i := range h.Of {
		h.Of[i] = tx.Tonnes(next())
	}
	h.Began, h.Year = tx.Year(next()), tx.Year(next())
	return h
}

// Encode appends the record to b.
func (h *Holding) Encode(b []byte) []byte {
	for _, n := range h.Of {
		b = binary.BigEndian.AppendUint64(b, uint64(n))
	}
	return rule.AppendNumbers(b, int64(h.Began), int64(h.Year))
}

// All is the sum of the sub-balances.
func (h *Holding) All() (sum tx.Tonnes) {
	for _, n := range h.Of {
		sum += n
	}
	return sum
}

func HoldingOf(x *rule.Tx, party, instrument string) (*rule.Cell, Holding) {
	if IsCCER(x, instrument) {
		return batchHolding(x, party, instrument)
	}
	c := x.At(rule.KeyOf2(x.Key(), RangeHolding, party, instrument))
	return c, DecodeHolding(c.Value)
}

// Change adds to a sub-balance whose rule has checked that it may. One that would
// leave 0 … 2^63−1 is a bug of that rule. The first change in a calendar year
// keeps what the years before ended with.
func Change(x *rule.Tx, party, instrument string, sub SubBalance, n tx.Tonnes) {
	if IsCCER(x, instrument) {
		changeBatch(x, party, instrument, sub, n)
		return
	}
	c, h := HoldingOf(x, party, instrument)
	if year := x.Today().Year(); h.Year != year {
		if c.Exists() {
			x.Set(x.At(rule.YearPartyKey(x.Key(), RangeYearEnd, year-1, c.Key[1:])), c.Value)
		} else {
			h.Began = year
		}
		h.Year = year
	}
	if h.Of[sub] += n; h.Of[sub] < 0 {
		panic(fmt.Sprintf("state: sub-balance %d of %q would be %d", sub, c.Key[1:], h.Of[sub]))
	}
	x.Set(c, h.Encode(x.Room(holdingBytes)[:0]))
	if sub == TradingAvailable {
		supplyCell, s := SupplyOf(x, instrument)
		s.Tradable += int64(n)
		SetSupply(x, supplyCell, s)
	}
}

// Shift moves units between two sub-balances of a holding.
func Shift(x *rule.Tx, party, instrument string, from, to SubBalance, n tx.Tonnes) {
	Change(x, party, instrument, from, -n)
	Change(x, party, instrument, to, n)
}

// Take takes up to n units from sub-balances in their order, and returns how many.
func Take(x *rule.Tx, party, instrument string, n tx.Tonnes, from ...SubBalance) (taken tx.Tonnes) {
	for _, sub := range from {
		_, h := HoldingOf(x, party, instrument)
		if part := min(n-taken, h.Of[sub]); part > 0 {
			Change(x, party, instrument, sub, -part)
			taken += part
		}
	}
	return taken
}

// EndOfYear is a holding as a past year ended: the copy that the first change
// after it kept, else what it is now.
func EndOfYear(x *rule.Tx, party, instrument string, year tx.Year) Holding {
	c, h := HoldingOf(x, party, instrument)
	for y := year; y < x.Facts.Day().Year(); y++ {
		if kept := x.At(rule.YearPartyKey(x.Key(), RangeYearEnd, y, c.Key[1:])); kept.Exists() {
			h = DecodeHolding(kept.Value)
			break
		}
	}
	if h.Began > year {
		return Holding{}
	}
	return h
}

// HasReceivable reports whether a party owes units that were issued in excess.
func HasReceivable(x *rule.Tx, party string) bool {
	for i := range x.Chain.Instruments {
		if Receivable(x, party, x.Chain.Instruments[i].Code).Number() > 0 {
			return true
		}
	}
	return false
}

func Receivable(x *rule.Tx, party, instrument string) *rule.Cell {
	return x.At(rule.KeyOf2(x.Key(), RangeReceivable, party, instrument))
}

// SalesOf is what a party sold and bought of an instrument in a calendar year: carry-over asks for
// it (plan 国环规气候〔2024〕1号, annex 5).
func SalesOf(x *rule.Tx, year tx.Year, party, instrument string) (c *rule.Cell, sold, bought tx.Tonnes) {
	c = x.At(rule.YearPartyKey(x.Key(), RangeNetSales, year, party+"\x00"+instrument))
	var s, b int64
	rule.Numbers(c.Value, &s, &b)
	return c, tx.Tonnes(s), tx.Tonnes(b)
}

// AddSales adds to it. What does not fit is the greatest number.
func AddSales(x *rule.Tx, year tx.Year, party, instrument string, sold, bought tx.Tonnes) {
	c, s, b := SalesOf(x, year, party, instrument)
	x.Set(c, rule.AppendNumbers(nil, int64(Capped(s, sold)), int64(Capped(b, bought))))
}

// MayLeave refuses what a restriction or a receivable of the asker keeps in its
// account.
func MayLeave(x *rule.Tx) *tx.Rejection {
	if n := rule.Unrestricted(&x.Asker, tx.NoUse); n != nil {
		return n
	}
	if HasReceivable(x, x.Asker.Id) {
		return rule.About(tx.ReceivableOutstanding, x.Asker.Id)
	}
	return nil
}
