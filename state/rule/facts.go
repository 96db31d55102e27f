package rule

import (
	"carbonledger/tx"
)

const RangeFacts byte = 0x01

var factsRecords = []Record{
	{Range: RangeFacts, Name: "facts", Numbers: "time version transactions accepted open_day last_day pages_missing orders trades lots next_version next_from ordered"},
}

// Facts are the few things that every rule may read. They are one record,
// written when a block changed it.
type Facts struct {
	Time         tx.Instant
	Version      uint32 // of the next block
	NextVersion  uint32 // that is set for a day to come; 0: none
	NextFrom     tx.Day
	Transactions uint64 // with a stored receipt
	Accepted     uint64 // of them
	OpenDay      tx.Day // 0: none is open
	LastDay      tx.Day // last day that was opened
	PagesMissing uint32 // of the opening position
	Orders       int64  // registered on the open day
	Trades       int64  // recorded on the open day
	Lots         int64  // issued since the founding
	Ordered      int64  // tonnes of the open day's listed orders
}

func (f *Facts) Day() tx.Day { return f.Time.Day() }

func (f *Facts) Encode(b []byte) []byte {
	return AppendNumbers(b, int64(f.Time), int64(f.Version), int64(f.Transactions), int64(f.Accepted),
		int64(f.OpenDay), int64(f.LastDay), int64(f.PagesMissing), f.Orders, f.Trades, f.Lots, int64(f.NextVersion), int64(f.NextFrom), f.Ordered)
}

func DecodeFacts(b []byte) Facts {
	var f Facts
	var time, version, transactions, accepted, openDay, lastDay, pages, nextVersion, nextFrom int64
	Numbers(b, &time, &version, &transactions, &accepted, &openDay, &lastDay, &pages, &f.Orders, &f.Trades, &f.Lots, &nextVersion, &nextFrom, &f.Ordered)
	return Facts{
		Time: tx.Instant(time), Version: uint32(version), Transactions: uint64(transactions), Accepted: uint64(accepted),
		OpenDay: tx.Day(openDay), LastDay: tx.Day(lastDay), PagesMissing: uint32(pages),
		Orders: f.Orders, Trades: f.Trades, Lots: f.Lots, NextVersion: uint32(nextVersion), NextFrom: tx.Day(nextFrom), Ordered: f.Ordered,
	}
}

const (
	// MaxInstant is the last millisecond of the year 9999 in UTC+8: a Day has
	// four digits of year.
	MaxInstant tx.Instant = 253_402_271_999_999
	// maxStep is the most that one block moves ledger time on a wall clock.
	maxStep tx.Instant = 10 * 60 * 1000
	// MaxPrice keeps prices times weights, and times the terms of a limit,
	// within 63 bits.
	MaxPrice tx.Fen = 1_000_000_000_000
)

// ProtocolVersion is the newest rule set that this program knows.
const ProtocolVersion = 6

const DayLength tx.Instant = 24 * 60 * 60 * 1000
