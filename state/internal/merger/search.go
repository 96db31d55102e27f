package merger

import (
	"bytes"
	"fmt"

	"carbonledger/state/internal/change"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// keyReader is a store that lists keys from a position within their range.
type keyReader interface {
	KeysFrom(from []byte, yield func(key []byte) bool) error
}

// searchPage accounts are read in one block at most.
const searchPage = 2000

// Search returns the timer that reads all accounts once after the activation of version 3, because earlier versions
// kept no link from a successor to its origins. divide gives an origin its parts, and returns its last year.
func Search(divide func(x *rule.Tx, origin string, holder rule.Account) tx.Year) *rule.Timer {
	return &rule.Timer{
		Since: change.Since,
		Next: func(x *rule.Tx) tx.Instant {
			if !Searching(x) {
				return rule.Never
			}
			return x.Facts.Time
		},
		Run: func(x *rule.Tx) (steps []tx.WorkStep) {
			cursor := x.At([]byte{rangeSearch})
			keys := accountsAfter(x, cursor.Value)
			for _, key := range keys {
				if x.Meter.PartDone() {
					return steps
				}
				x.Set(cursor, key)
				id := string(key[1:])
				if x.Party(id).Successor == "" || originOf(x, id) != (Origin{}) {
					continue
				}
				if holder, n := x.Entity(x.Successor(id)); n == nil && len(Origins(x, holder.Id)) < MaxOrigins {
					Record(x, id, holder.Id, Origin{LastYear: divide(x, id, holder), Early: true})
					steps = []tx.WorkStep{{Kind: tx.WorkRecordMergers, Day: x.Today()}}
				}
			}
			if len(keys) < searchPage {
				x.Set(cursor, searchEnd())
			}
			return steps
		},
	}
}

// Searching reports whether the search has accounts left to read.
func Searching(x *rule.Tx) bool {
	return x.Facts.Version >= change.Since && x.Chain.ProtocolVersion < change.Since &&
		!bytes.Equal(x.At([]byte{rangeSearch}).Value, searchEnd())
}

func searchEnd() []byte { return []byte{rule.RangeOf[tx.Party]() + 1} }

func accountsAfter(x *rule.Tx, last []byte) (keys [][]byte) {
	from := []byte{rule.RangeOf[tx.Party]()}
	if last != nil {
		from = append(bytes.Clone(last), 0)
	}
	if err := x.Store.(keyReader).KeysFrom(from, func(key []byte) bool {
		keys = append(keys, bytes.Clone(key))
		return len(keys) < searchPage
	}); err != nil {
		panic(rule.Failure{Err: fmt.Errorf("state: list the accounts: %w", err)})
	}
	return keys
}
