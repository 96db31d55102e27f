package state

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"sync"

	"carbonledger/internal/readwork"
	"carbonledger/state/book"
	"carbonledger/state/ccer"
	"carbonledger/state/disk"
	"carbonledger/state/internal/meter"
	"carbonledger/state/market"
	"carbonledger/state/notice"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

// View reads the ledger at one height. Its methods may be called from any goroutine until Close. The caller must call
// Close, because Ledger.Close waits for all views.
//
// List methods take the cursor that the previous page returned, or "" for the first page, and a limit greater than 0.
// They return the items, the total of the whole list, and the next cursor, which is "" at the end. Only the first page
// of a list of up to 50,000 items has a total; otherwise the total is -1. A later page reads only from its cursor to
// its last item, however long the list is. Records that a filter rejects are read too, unless the filter is a key
// prefix.
//
// After Only, a list has only the records of the accepted parties, unless it is public. After CountWork, a page may end
// early: it is then short or empty, and has a cursor but no total.
type View struct {
	reader
	ledger   *Ledger
	at       position
	archive  []byte         // the stored record that Archive decodes; nil if no entries were dropped
	snapshot *disk.Snapshot // nil in a LogView
	once     sync.Once
}

// View opens a view of the newest height.
func (l *Ledger) View() (*View, error) {
	l.publish.Lock() // no block may commit between reading the position and taking the snapshot
	defer l.publish.Unlock()
	v, err := l.LogView()
	if err != nil {
		return nil, err
	}
	if v.snapshot, err = l.db.NewSnapshot(); err != nil {
		l.leave()
		return nil, fmt.Errorf("state: open a view: %w", err)
	}
	v.store = v.snapshot
	return v, nil
}

// LogView opens a view without a snapshot, in which only the log and the history are fixed at one height. Other records
// are read from the live store, so two reads may see different heights. It is for callers that run after every block,
// because a View forces the store to write out its write-back cache.
func (l *Ledger) LogView() (*View, error) {
	if !l.enter() {
		return nil, ErrClosed
	}
	archive, err := l.get([]byte{rule.LocalArchive})
	if err != nil {
		l.leave()
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return &View{reader: reader{store: l.db, ends: new(blockEnds)}, ledger: l, at: l.now, archive: archive}, nil
}

// Source returns the interface through which the queries of a rule module read this view.
func (v *View) Source() rule.Source {
	x := v.rules()
	s := v.source(x)
	s.Unfiltered = new(v.unfiltered().source(x))
	return s
}

func (r *reader) source(x *rule.Tx) rule.Source {
	return rule.Source{
		Tx: x,
		Scan: func(prefix, from []byte, yield func(value []byte) bool) {
			var err error
			for _, value := range r.eachFrom(prefix, from, &err) {
				if !yield(value) {
					break
				}
			}
			must(err)
		},
		Page: func(prefix []byte, after string, limit int, keep func([]byte) bool) ([][]byte, int, string) {
			p := page[[]byte]{after: after, limit: limit}
			var err error
			for cursor, value := range p.scan(r, prefix, "", &err) {
				if (keep == nil || keep(value)) && !p.add(cursor, func() []byte { return bytes.Clone(value) }) {
					break
				}
			}
			values, total, next, err := p.result(err)
			must(err)
			return values, total, next
		},
	}
}

// CCER returns the queries of the voluntary market, for one goroutine.
func (v *View) CCER() ccer.Queries { return ccer.Queries{Source: v.Source()} }

// Notices returns the queries of published notices, for one goroutine.
func (v *View) Notices() notice.Queries { return notice.Queries{Source: v.Source()} }

// Ledger returns the ledger that the view reads. That ledger is closed once a restore has replaced it.
func (v *View) Ledger() *Ledger { return v.ledger }

// Close ends the view. A second call does nothing.
func (v *View) Close() (err error) {
	v.once.Do(func() {
		if v.snapshot != nil {
			err = v.snapshot.Close()
		}
		v.ledger.leave()
	})
	return err
}

// Head returns the height, running hash, time and protocol version of the ledger when the view was opened.
func (v *View) Head() tx.Head { return head(v.at.chain, &v.at) }

// AppliedIndex returns the Raft index of the view's newest block.
func (v *View) AppliedIndex() uint64 { return v.at.index }

// Founded returns the ledger time at genesis, before the first block.
func (v *View) Founded() tx.Instant { return v.at.chain.Start }

// HasInstrument reports whether the ledger has an allowance instrument with this code.
func (v *View) HasInstrument(code string) bool {
	return slices.ContainsFunc(v.at.chain.Instruments, func(i tx.Instrument) bool { return i.Code == code })
}

// Accounts counts all allowance holdings and all money accounts. A complete paged read of Holdings or Money returns
// that many items.
func (v *View) Accounts() (holdings, money uint64, err error) {
	for range v.unfiltered().each([]byte{book.RangeHolding}, &err) {
		holdings++
	}
	for range v.unfiltered().each([]byte{book.RangeMoney}, &err) {
		money++
	}
	return holdings, money, err
}

// Receipt returns the stored receipt of a transaction. The bool is false if there is none.
func (v *View) Receipt(id tx.ID) (tx.Receipt, bool, error) {
	r, value, err := ledgerStore{v.store}.find(rule.ReceiptKey(nil, &id))
	if value == nil || r.Index >= v.at.size {
		return tx.Receipt{}, false, err
	}
	err = addUsage(v.store, &r)
	return r, err == nil, err
}

// ReceiptSaidAt is like Receipt, but takes an untrusted hint of the transaction's log index. A correct hint saves the
// search, and a wrong one is harmless. The receipt may lack Work, Stored and Orders.
func (v *View) ReceiptSaidAt(id tx.ID, index uint64) (tx.Receipt, bool, error) {
	if leads, err := v.store.Leads(rule.ReceiptKey(nil, &id), index); err == nil && leads && index < v.at.size {
		if r, err := receiptAt(v.store, index); err == nil && tx.ID(r.Id) == id {
			return r, true, nil
		}
	}
	return v.Receipt(id)
}

// Block returns the block at height, rebuilt from its log entries. The bool is false if height is 0 or above the head.
func (v *View) Block(height uint64) (tx.BlockRecord, bool, error) {
	if height == 0 || height > v.at.height {
		return tx.BlockRecord{}, false, nil
	}
	before, err := v.blockEnd(height - 1)
	if err != nil {
		return tx.BlockRecord{}, false, err
	}
	end, err := v.blockEnd(height)
	if err != nil {
		return tx.BlockRecord{}, false, err
	}
	var records []*tx.OutcomeRecord
	err = v.Entries(before.size, end.size, func(_ uint64, entry []byte) error {
		r, err := tx.DecodeRecord(bytes.Clone(entry))
		records = append(records, r)
		return err
	})
	if err != nil {
		return tx.BlockRecord{}, false, err
	}
	raw, err := historyBlock(records)
	if err != nil {
		return tx.BlockRecord{}, false, fmt.Errorf("state: the log entries %d to %d: %w", before.size, end.size-1, err)
	}
	return tx.BlockRecord{Height: height, Block: raw, Hash: end.hash[:], Time: end.time}, true, nil
}

// Transaction returns the signed encoding of a transaction. The bool is false if the transaction has no stored receipt.
func (v *View) Transaction(id tx.ID) ([]byte, bool, error) {
	r, ok, err := v.Receipt(id)
	if err != nil || !ok {
		return nil, false, err
	}
	var record *tx.OutcomeRecord
	err = v.Entries(r.Index, r.Index+1, func(_ uint64, entry []byte) error {
		record, err = tx.DecodeRecord(bytes.Clone(entry))
		return err
	})
	if err != nil {
		return nil, false, fmt.Errorf("state: the log entry %d of the transaction %s: %w", r.Index, id, err)
	}
	return record.Transaction, true, nil
}

// Order returns the record of a party's order, including how much is filled. The bool is false if there is no such
// order.
func (v *View) Order(party, reference string) (tx.OrderRecord, bool, error) {
	return readMessage[tx.OrderRecord](&v.reader, rule.KeyOf2(nil, rule.RangeOf[tx.OrderRecord](), party, reference))
}

// Parameters returns the values of all parameters, sorted by name and start day. It includes the defaults that apply
// from the ledger's first day until a value is set.
func (v *View) Parameters() ([]tx.ParameterValue, error) {
	var all []tx.ParameterValue
	var err error
	for _, value := range v.public().each([]byte{rule.RangeParameter}, &err) {
		all = append(all, rule.DecodeParameters(value)...)
	}
	first, set := v.at.chain.Start.Day(), all
	for name, p := range rule.ParametersByName {
		if p.Since > v.at.facts.Version {
			continue
		}
		value, dated := p.Defaults(v.at.facts.Version)
		if value != "" && !slices.ContainsFunc(set, func(p tx.ParameterValue) bool { return p.Name == name && p.From <= first }) {
			all = append(all, tx.ParameterValue{Name: name, From: first, Value: value})
		}
		for _, later := range dated {
			if !slices.ContainsFunc(set, func(p tx.ParameterValue) bool { return p.Name == name && p.From <= later.From }) {
				all = append(all, tx.ParameterValue{Name: name, From: later.From, Value: later.Value})
			}
		}
	}
	slices.SortFunc(all, func(a, b tx.ParameterValue) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.From, b.From))
	})
	return all, err
}

// Check returns the receipt that a transaction would get as the only one in the next block, in which due work runs but
// no time passes. It writes nothing. raw must be signed as a dry run (tx.NewDryRun). The sender is checked before any
// work is spent on signatures. On every protocol version, the dry run is cut off at MaxTransactionWork, and ignores the
// orders that its sender may not read.
func (v *View) Check(raw []byte) (tx.Receipt, error) {
	g, err := tx.Glance(raw)
	if err != nil {
		return v.dryRunReceipt(tx.Verified{}, err, raw)
	}
	n, err := v.checkSender(&g)
	if err != nil {
		return tx.Receipt{}, err
	}
	if n != nil {
		return v.dryRunReceipt(tx.Verified{}, n, raw)
	}
	if m := meterOf(v.store); smallOnly(m) && len(raw) > smallDryRunBytes {
		return tx.Receipt{}, m.CutOff()
	}
	verified, err := v.verifyDryRun(&g, raw)
	return v.dryRunReceipt(verified, err, raw)
}

func (v *View) verifyDryRun(g *tx.Glimpse, raw []byte) (tx.Verified, error) {
	verified, err := v.ledger.verifier.EnterDry(raw)
	if err != nil {
		meterOf(v.store).Add(readwork.Work(failedVerificationWork(g, raw)))
	}
	return verified, err
}

// failedVerificationWork returns an upper bound on the work spent on a transaction whose verification failed. The
// engine itself counts only valid signatures.
func failedVerificationWork(g *tx.Glimpse, raw []byte) meter.Work {
	return priceSignatureSM2 * meter.Work(len(g.Signers)+len(raw)/bytesPerSignature)
}

const (
	// smallDryRunBytes is the largest dry run that is verified under a reduced work limit (see smallOnly). It bounds
	// the number of signatures, because their verification cannot be interrupted.
	smallDryRunBytes = 2048
	// bytesPerSignature is the minimum encoded size of an order or key that carries its own signature.
	bytesPerSignature = 100
)

// smallOnly reports whether a query runs under a reduced work limit, lower than that of one transaction.
func smallOnly(m *readwork.Meter) bool {
	return m != nil && m.Limit > 0 && m.Limit < readwork.Work(meter.PerTransaction)
}

// checkSender checks the chain ID, sender and signing keys of an unverified transaction. It returns the rejection, or
// nil.
func (v *View) checkSender(g *tx.Glimpse) (n *tx.Rejection, err error) {
	defer rule.Recover(&err)
	return admitBy(v.rules(), g.ChainID, g.Party, g.Signers), nil
}

// beginDryRun begins a simulated next block, and runs its due work. It returns the overlay and the work budget.
func (v *View) beginDryRun() (*rule.Tx, *budget, error) {
	m, b := meterOf(v.store), dryRunBudget()
	if smallOnly(m) {
		b.perTransaction = meter.Work(m.Limit)
	}
	x := newTx(v.at.chain, withMeter(v.store, nil), v.at.facts) // x has its own meter
	x.Height, x.LogSize, x.DryRun = v.at.height+1, v.at.size, true
	if smallOnly(m) && x.NextWork() <= x.Facts.Time { // due work cannot be cut off
		return nil, nil, m.CutOff()
	}
	runDueWork(x, nil)
	m.Add(readwork.Work(x.Meter.Used()))
	return x, b, nil
}

// dryRunReceipt returns the receipt that a transaction would get as the only one in the next block. failed is the error
// from its verification, or nil.
func (v *View) dryRunReceipt(verified tx.Verified, failed error, raw []byte) (r tx.Receipt, err error) {
	defer rule.Recover(&err)
	x, b, err := v.beginDryRun()
	if err != nil {
		return r, err
	}
	m := meterOf(v.store)
	r, executed := run(x, verified, failed, raw, 0, x.Facts.Time, b)
	if executed {
		market.Data{X: x}.ConcealOrder(&r)
	}
	m.Add(readwork.Work(x.Meter.Used()))
	if smallOnly(m) && r.Reason == tx.WorkLimit {
		return tx.Receipt{}, m.CutOff()
	}
	return r, nil
}
