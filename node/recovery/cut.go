package recovery

import (
	"cmp"
	"errors"
	"fmt"

	"carbonledger/state"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// boundary divides a directory's history into the blocks to keep and those to drop. It keeps the latter from being
// executed, and collects those that are only in the Raft log.
type boundary struct {
	// Exactly one is set: the first height to drop, or the latest ledger time to keep.
	height uint64
	time   tx.Instant
	chain  *rule.Chain
	// tail are the blocks that were not executed, in order.
	tail []tailBlock
}

// tailBlock is a block of the Raft log, or of a copy, that the directory's stored state does not include.
type tailBlock struct {
	height       uint64
	time         tx.Instant
	transactions [][]byte
	// records has the outcomes if the block is from a copy.
	records []*tx.OutcomeRecord
}

// newBoundary returns nil if neither a height nor a time is given.
func newBoundary(f tx.Founding, height uint64, time tx.Instant) (*boundary, error) {
	switch {
	case height == 0 && time == 0:
		return nil, nil
	case height != 0 && time != 0:
		return nil, errors.New("recovery: both a height and a time to go back to are given: give one")
	}
	chain, err := rule.NewChain(f)
	return &boundary{height: height, time: time, chain: chain}, err
}

// wanted is executes, or nil if there is no boundary.
func (b *boundary) wanted() func(tx.Head, []byte) bool {
	if b == nil {
		return nil
	}
	return b.executes
}

// executes decides about the next block of the Raft log. A script clock's time is known only after execution, so a
// boundary by time lets through the block that sets such a clock too far.
func (b *boundary) executes(head tx.Head, raw []byte) bool {
	height, time := b.end(head)
	next := tailBlock{height: height + 1, time: time}
	if block, ok := tx.DecodeBlock(raw, next.height); ok {
		next.time, next.transactions = b.chain.Tick(time, block.Stamp), block.Transactions
	}
	if len(b.tail) == 0 && (next.height < b.height || b.time != 0 && next.time <= b.time) {
		return true
	}
	b.tail = append(b.tail, next)
	return false
}

// end is the height and ledger time of the directory's last block, executed or not.
func (b *boundary) end(executed tx.Head) (uint64, tx.Instant) {
	if n := len(b.tail); n > 0 {
		return b.tail[n-1].height, b.tail[n-1].time
	}
	return executed.Height, executed.Time
}

// tailEntries is the most entries that the tail can have added to the log: due work, and one for each transaction.
func (b *boundary) tailEntries() (n uint64) {
	for _, block := range b.tail {
		n += uint64(cmp.Or(len(block.records), 1+len(block.transactions)))
	}
	return n
}

// kept is the last height to keep in the directory dir, whose executed blocks are in v.
func (b *boundary) kept(dir string, v *state.View) (height uint64, err error) {
	end, endTime := b.end(v.Head())
	switch {
	case b.height > end:
		return 0, fmt.Errorf("recovery: the longest history, in %s, ends at height %d, so --before %d drops nothing: "+
			"give a lower height, or leave out --before", dir, end, b.height)
	case b.height != 0:
		height = b.height - 1
	case b.time >= endTime:
		return 0, fmt.Errorf("recovery: the longest history, in %s, ends at ledger time %s, so --before %s drops nothing: "+
			"give an earlier time, or leave out --before", dir, endTime, b.time)
	default:
		if height, err = v.HeightAt(b.time); err != nil && !errors.Is(err, state.ErrNoHeight) {
			return 0, err
		}
	}
	if height == 0 {
		return 0, errors.New("recovery: --before keeps no block: give a later height or time, or found a new network")
	}
	all, err := v.Refoundings()
	if err != nil {
		return 0, err
	}
	// Its number would be used twice, which validators and clients take for a fork.
	if n := len(all); n > 0 && height < all[n-1].Height {
		return 0, fmt.Errorf("recovery: --before would drop refounding %d at height %d, which cannot be undone: "+
			"give height %d or a later one", n, all[n-1].Height, all[n-1].Height+1)
	}
	return height, nil
}
