package state

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/state/book"
	"carbonledger/state/disk"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// BenchmarkEpoch measures what the root of the state adds to a day's close: 3,700
// entities have about 20,000 records.
func BenchmarkEpoch(b *testing.B) {
	for _, records := range []int{20_000, 100_000} {
		b.Run(fmt.Sprint(records), func(b *testing.B) {
			db, err := disk.Open("epoch", disk.Options{FS: vfs.NewMem()})
			if err != nil {
				b.Fatal(err)
			}
			defer db.Close()
			batch := db.NewBatch()
			for i := range records {
				h := book.Holding{Of: [book.SubBalances]tx.Tonnes{tx.Tonnes(i)}}
				if err := batch.Set(rule.KeyOf2(nil, book.RangeHolding, fmt.Sprintf("entity-%d", i/5), fmt.Sprintf("CEA2%d", i%5)), new(rule.Trail).Join(nil, h.Encode(nil)), nil); err != nil {
					b.Fatal(err)
				}
			}
			if err := db.Commit(batch, false); err != nil {
				b.Fatal(err)
			}
			if err := db.Flush(); err != nil {
				b.Fatal(err)
			}
			c, err := rule.NewChain(tx.Founding{ProtocolVersion: 1})
			if err != nil {
				b.Fatal(err)
			}
			x := newTx(c, db, rule.Facts{Version: ProtocolVersion})
			for _, changed := range []int{0, records / 20} {
				b.Run(fmt.Sprint("changed ", changed), func(b *testing.B) {
					newest := new(newestTree)
					newest.update(x)
					for b.Loop() {
						if changed == 0 {
							*newest = newestTree{} // as after a start
						}
						for i := range changed {
							key := rule.KeyOf2(nil, book.RangeHolding, fmt.Sprintf("entity-%d", i*4), "CEA20")
							x.Set(x.At(key), new(book.Holding).Encode(nil))
						}
						x.Height++
						x.Closed = 20240102
						endEpoch(x, newest)
						x.Reset()
					}
				})
			}
		})
	}
}
