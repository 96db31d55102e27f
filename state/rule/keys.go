package rule

import (
	"encoding/binary"
	"strings"

	"carbonledger/tx"
)

// The running hash covers every put in a range that a subject declares. The ranges from LocalRanges
// to 0x8f are this node's own: they follow from the blocks, or from Raft. So are those from 0xf0 on,
// where the index of package disk lies.
const (
	LocalRanges   byte = 0x80
	LocalFormat   byte = 0x80 // → format of the key space, 8 bytes
	LocalGenesis  byte = 0x81 // → genesis hash
	LocalApplied  byte = 0x82 // → Raft index of the newest applied entry, 8 bytes
	LocalHead     byte = 0x83 // → height, 8 bytes
	LocalEnd      byte = 0x85 // height → blockEnd
	LocalTrace    byte = 0x86 // height → what the block wrote, in short: see encodeTrace
	LocalNode     byte = 0x87 // level, 1 byte, index, 8 bytes → a node of the log's tree above its leaves
	LocalKept     byte = 0x8a // day → the published checkpoint that was kept for it
	LocalArchive  byte = 0x8b // → index of the first entry that is still here, 8 bytes, URL of the log with those before
	LocalReceipt  byte = 0x8c // index → the receipt of an entry that is not here any more
	LocalUsage    byte = 0x8d // height → the work and stored bytes of each of the block's records
	LocalOrders   byte = 0x8e // index → a tx.Receipt with only the orders of that entry's transaction
	FormatVersion      = 6
)

// IsLocal reports whether a range is the node's own, and so no part of the ledger.
func IsLocal(r byte) bool { return r >= LocalRanges && r < 0x90 || r >= 0xf0 }

// Every function below appends to b, so that a hot path brings its own
// buffer.

func KeyOf1(b []byte, r byte, part string) []byte { return append(append(b, r), part...) }

func KeyOf2(b []byte, r byte, part, last string) []byte {
	b = append(append(b, r), part...)
	return append(append(b, 0), last...)
}

// CutKey takes apart what KeyOf2 put together behind the range.
func CutKey(key string) (part, last string) {
	part, last, _ = strings.Cut(key, "\x00")
	return part, last
}

func PublicKeyKey(b []byte, k *tx.PublicKey) []byte {
	return append(append(b, rangeKey, byte(k.Scheme)), k.Key...)
}

func ReceiptKey(b []byte, id *tx.ID) []byte { return append(append(b, RangeReceipt), id[:]...) }

// DocumentKey marks a document as used: for an issue, or a transfer from a party. One document may do
// both, where a province's account receives what it then releases.
func DocumentKey(b []byte, to, instrument, document, from string) []byte {
	b = append(KeyOf2(b, rangeDocument, to, instrument), 0)
	return append(append(append(b, document...), 0), from...)
}

func DayKey(b []byte, r byte, day tx.Day) []byte {
	return binary.BigEndian.AppendUint32(append(b, r), uint32(day))
}

func YearKey(b []byte, r byte, year tx.Year) []byte {
	return binary.BigEndian.AppendUint32(append(b, r), uint32(year))
}

// NumberKey is a range, a day and a number of that day.
func NumberKey(b []byte, r byte, day tx.Day, number int64) []byte {
	return binary.BigEndian.AppendUint64(DayKey(b, r, day), uint64(number))
}

// YearPartyKey is a range, a year and what follows: a party, or a party, a zero
// byte and an instrument.
func YearPartyKey(b []byte, r byte, year tx.Year, rest string) []byte {
	return append(YearKey(b, r, year), rest...)
}

func HeightKey(r byte, height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{r}, height)
}

// After is the first key behind every key that begins with prefix.
func After(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i]++; end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}
