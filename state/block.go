package state

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"carbonledger/internal/bug"
	"carbonledger/internal/digest"
	"carbonledger/state/governance"
	"carbonledger/state/internal/meter"
	"carbonledger/state/internal/outage"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// runningTag is the domain-separation prefix of the running hash.
const runningTag = "carbonledger/running/v1\x00"

// putTag precedes each write in the input of the running hash. A deletion is hashed as a write of an empty value.
const putTag = 1

// hashedAtOnce is how many bytes of writes are buffered before they are hashed. That many fit in the CPU's L1 cache.
const hashedAtOnce = 2 << 10

// runningHash returns hash(h) = SHA-256(tag ‖ hash(h−1) ‖ SHA-256(block) ‖ SHA-256(writes in key order)). A write is
// encoded as putTag, the key and the value; key and value are each prefixed with their length as a uvarint. For h = 0,
// previous is the genesis hash and block is empty.
func runningHash(previous tx.ID, block []byte, writes []*rule.Cell) tx.ID {
	puts := digest.Stream(func(write func([]byte)) {
		b := make([]byte, 0, 2*hashedAtOnce)
		for _, c := range writes {
			b = proof.AppendPut(append(b, putTag), c.Key, c.Value)
			if len(b) > hashedAtOnce {
				write(b)
				b = b[:0]
			}
		}
		write(b)
	})
	raw := digest.Sum(block)
	return digest.Sum([]byte(runningTag), previous[:], raw[:], puts[:])
}

// pendingBlock is a block that is being applied: its Raft entry, the result of verifying each of its transactions, and
// the progress of its execution.
type pendingBlock struct {
	entry     Entry
	block     *tx.Block // nil if the entry does not decode as a block
	verified  []tx.Verified
	rejection []error
	// used is the metered work of executing the block.
	used meter.Work
	// written lists the block's changes to the records that wanted selects, for previews. A dry run selects none.
	written []recordChange
	wanted  func(key string) bool
	// phase and running (the position of the current transaction) locate a panic for the bug report.
	phase   string
	running int
}

// changes holds the results of executing a block, ready to be committed in one batch.
type changes struct {
	writes   []*rule.Cell // sorted by key
	outcomes []outcome
	trace    []byte
	history  []byte
	written  []recordChange
	next     position
}

// sameValidators computes Applied.SameValidators. A parameter's value depends on the day and the protocol version.
func (c *changes) sameValidators(before *rule.Facts) bool {
	written := slices.ContainsFunc(c.writes, func(w *rule.Cell) bool {
		return w.Key[0] == governance.RangeValidators || w.Key[0] == rule.RangeParameter
	})
	return !written && c.next.facts.Day() == before.Day() && c.next.facts.Version == before.Version
}

// outcome is an entry of the transparency log, with its encoding and leaf hash, so that both are computed only once.
type outcome struct {
	record *tx.OutcomeRecord
	raw    []byte
	leaf   proof.Hash
}

// encodeOutcome encodes a log entry into x's arena. It omits the receipt's Work, Stored and Orders, which are not part
// of the log.
func encodeOutcome(x *rule.Tx, r *tx.OutcomeRecord) outcome {
	if answered := r.Receipt; answered != nil {
		work, stored, orders := answered.Work, answered.Stored, answered.Orders
		answered.Work, answered.Stored, answered.Orders = 0, 0, nil
		defer func() { answered.Work, answered.Stored, answered.Orders = work, stored, orders }()
	}
	n := r.Size()
	if n > tx.MaxRecordBytes {
		panic(fmt.Sprintf("state: an outcome record of %d bytes", n))
	}
	raw := x.Room(n)
	if _, err := r.MarshalToSizedBuffer(raw); err != nil {
		panic(fmt.Sprintf("state: encode an outcome record: %v", err))
	}
	return outcome{r, raw, proof.LeafHash(raw)}
}

// execute runs the block w in the overlay x, starting from the position now. It writes nothing to disk. It returns a
// receipt for each transaction, the block's log entries, which share memory with the receipts, and the digests for
// Trace.Transactions. If t is nil, it computes no state root.
func execute(x *rule.Tx, w *pendingBlock, now *position, t *newestTree) (receipts []tx.Receipt, outcomes []outcome, trace []byte) {
	x.Height, x.Version, x.LogSize, x.Closed, x.RootAsked = now.height+1, x.Facts.Version, now.size, 0, false
	x.Before, x.Refounding = now.hash, w.block != nil && w.block.Refounding
	clear(x.Touched)
	clear(x.Touches)
	x.Touched, x.Touches = x.Touched[:0], x.Touches[:0]
	x.History, x.HistorySize = x.History[:0], now.history
	before, root := x.Facts, stateRoot(x, now)
	var records []*tx.OutcomeRecord
	earlier := x.ReceiptAt
	defer func() { x.ReceiptAt = earlier }()
	x.ReceiptAt = func(index uint64) tx.Receipt {
		if index < now.size {
			return earlier(index)
		}
		return *records[index-now.size].Receipt // recorded earlier in this block
	}
	record := func(raw []byte, r *tx.Receipt) {
		o := &tx.OutcomeRecord{Height: x.Height, PreviousHash: now.hash[:], Transaction: raw, Receipt: r, CarriedOut: x.CarriedOut}
		if len(records) == 0 {
			if o.StateRoot = root; w.block != nil {
				o.Head = w.block.Head()
			}
		}
		records = append(records, o)
	}
	if w.block != nil {
		steps := advanceTime(x, w.block.Stamp)
		receipts = make([]tx.Receipt, len(w.verified))
		trace = make([]byte, 0, 8*len(w.verified))
		if work := runDueWork(x, steps); work != nil {
			record(nil, nil)
			records[0].Work = work
			touch(x, "")
			w.written = changesOf(w.written, x, now.size, w.wanted)
			trace = binary.BigEndian.AppendUint64(trace, x.Trace.Sum64())
		}
		w.used = x.Meter.Used()
		b := blockBudget(x, w.verified)
		for i := range w.verified {
			w.phase, w.running = bug.Transactions, i
			r, raw := &receipts[i], w.block.Transactions[i]
			var recorded bool
			*r, recorded = run(x, w.verified[i], w.rejection[i], raw, len(records), w.block.Stamp, b)
			if w.used += x.Meter.Used(); recorded {
				record(raw, r)
				touch(x, r.Party)
				w.written = changesOf(w.written, x, r.Index, w.wanted)
				trace = binary.BigEndian.AppendUint64(trace, x.Trace.Sum64())
			}
		}
	}
	w.phase = bug.EndOfBlock
	x.Begin()
	if len(records) == 0 {
		x.CarriedOut = nil
		record(nil, nil)
	} else {
		records[0].Records = uint32(len(records))
	}
	outcomes = make([]outcome, 0, len(records))
	for i, r := range records {
		o := encodeOutcome(x, r)
		if outcomes = append(outcomes, o); r.Receipt != nil || r.Work != nil {
			intoStatements(x, x.Touched[i], now.size+uint64(i), o.leaf)
		}
	}
	endBlock(x, before, t)
	return receipts, outcomes, trace
}

// endBlock makes a block's final writes: the Facts record if it differs from before, and a state root if one is due and
// t is not nil.
func endBlock(x *rule.Tx, before rule.Facts, t *newestTree) {
	governance.VersionBegins(&x.Facts)
	if x.Facts != before {
		x.Set(x.At([]byte{rule.RangeFacts}), x.Facts.Encode(nil))
	}
	if endsEpoch(x) && t != nil {
		endEpoch(x, t)
	}
	x.Accounts.BlockEnds()
}

// advanceTime begins a block by moving ledger time towards the block's timestamp. If an outage begins or ends with the
// block, it returns the step that records this in the log.
func advanceTime(x *rule.Tx, stamp tx.Instant) []tx.WorkStep {
	x.Begin()
	previous := x.Facts.Time
	x.Facts.Time = x.Chain.Tick(previous, stamp)
	if !outage.Note(x, previous, stamp) {
		return nil
	}
	return []tx.WorkStep{{Kind: tx.WorkRecordOutage, Day: x.Today()}}
}

// runDueWork runs the time-driven work at the start of a block, and returns its steps appended to steps, or nil if
// there are none. The block of a refounding (forced recovery) holds nothing else, so its due work waits for the next
// block.
func runDueWork(x *rule.Tx, steps []tx.WorkStep) *tx.DueWork {
	if x.Meter.Reset(); x.Refounding {
		return nil
	}
	x.CarriedOut = nil
	steps = append(steps, x.RunDueWork()...)
	if len(steps) == 0 {
		return nil
	}
	return &tx.DueWork{Time: x.Facts.Time, Steps: steps}
}

// NextWork returns the ledger time from which a block has time-driven work to do. ok is false if none is scheduled. The
// result is only a hint for the leader, because it may reflect part of a block that is being applied concurrently.
func (l *Ledger) NextWork() (at tx.Instant, ok bool, err error) {
	at = rule.Never
	err = l.withLiveState(func(x *rule.Tx) {
		x.Version = x.Facts.Version
		if at = x.NextWork(); outage.CatchingUp(x) { // the block that finishes catching up may open a day
			at = x.Facts.Time
		}
	})
	return at, err == nil && at != rule.Never, err
}

// history returns the encoding of the block that the running hash covers. It has only the transactions that left a
// record in outcomes; see historyBlock.
func (w *pendingBlock) history(outcomes []outcome) []byte {
	if w.block != nil && (len(w.block.Transactions) == 0 || outcomes[0].record.Receipt != nil && len(outcomes) == len(w.block.Transactions)) {
		return w.entry.Block
	}
	records := make([]*tx.OutcomeRecord, len(outcomes))
	for i := range outcomes {
		records[i] = outcomes[i].record
	}
	b, err := historyBlock(records)
	if err != nil {
		panic(fmt.Sprintf("state: the records of block %d: %v", records[0].Height, err))
	}
	return b
}

// historyBlock rebuilds a block's encoding from its log entries; this is the form that the running hash covers. It
// returns nil for a Raft entry that did not decode as a block. Transactions that left no record are omitted, because
// they had no effect and anyone can create them.
func historyBlock(records []*tx.OutcomeRecord) ([]byte, error) {
	b, ok, err := tx.JoinBlock(records)
	if err != nil || !ok {
		return nil, err
	}
	return b.Marshal()
}

// fill adds all of a block's changes to one batch, including its log entries and their Merkle nodes. The applied index
// is in the same batch as the state, so a crash either loses both, and Raft replays the block, or keeps both, and Apply
// skips the entry.
func (l *Ledger) fill(b *pebble.Batch, c *changes) error {
	if err := l.log.fill(b, c.outcomes); err != nil {
		return err
	}
	h := c.next.height
	l.db.Tape(tapeHistory).Append(c.history)
	end := blockEnd{hash: c.next.hash, size: c.next.size, time: c.next.facts.Time, history: c.next.history}
	local := []rule.Put{
		{Key: rule.HeightKey(rule.LocalEnd, h), Value: end.encode()},
		{Key: rule.HeightKey(rule.LocalTrace, h), Value: encodeTrace(c.trace, c.writes)},
		{Key: []byte{rule.LocalHead}, Value: rule.AppendNumbers(nil, int64(h))},
		{Key: []byte{rule.LocalApplied}, Value: rule.AppendNumbers(nil, int64(c.next.index))},
	}
	if c.outcomes[len(c.outcomes)-1].record.Receipt != nil {
		local = append(local, rule.Put{Key: rule.HeightKey(rule.LocalUsage, h), Value: encodeUsage(c.outcomes)})
	}
	if err := setAll(b, c.writes); err != nil {
		return err
	}
	if err := l.keepReplaced(b, h, c.written); err != nil {
		return err
	}
	room := make([]byte, 0, 128)
	for i := range c.outcomes {
		if r := c.outcomes[i].record.Receipt; r != nil {
			for _, p := range loggedRecords(room, r) {
				l.db.Mark(p.Key, r.Index)
			}
			if len(r.Orders) > 0 {
				orders, err := (&tx.Receipt{Orders: r.Orders}).Marshal()
				if err != nil {
					return err
				}
				local = append(local, rule.Put{Key: rule.HeightKey(rule.LocalOrders, r.Index), Value: orders})
			}
		}
	}
	for _, p := range local {
		if err := b.Set(p.Key, p.Value, nil); err != nil {
			return err
		}
	}
	if h > tracedBlocks {
		return b.Delete(rule.HeightKey(rule.LocalTrace, h-tracedBlocks), nil)
	}
	return nil
}

// setAll adds written records to a batch, except the reference and receipt records, which are derived from the log.
func setAll(b *pebble.Batch, writes []*rule.Cell) error {
	var both []byte
	for _, w := range writes {
		if logged(w.Key[0]) {
			continue
		}
		if !w.Exists() && !rule.Versioned(w.Key[0]) {
			if err := b.Delete([]byte(w.Key), nil); err != nil {
				return err
			}
			continue
		}
		both = w.AppendStored(append(both[:0], w.Key...))
		if err := b.Set(both[:len(w.Key)], both[len(w.Key):], nil); err != nil {
			return err
		}
	}
	return nil
}
