package state

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"

	"carbonledger/state/disk"
	"carbonledger/state/rule"
	"carbonledger/tx"
)

var (
	// ErrVersion means that the ledger has activated a protocol version that this program does not support.
	ErrVersion = errors.New("state: the ledger's protocol version is newer than this program: install a newer one, it goes on from here")
	// ErrClosed means that the ledger was closed, or replaced by one restored from a snapshot.
	ErrClosed = errors.New("state: the ledger is closed")
)

var errReadOnly = errors.New("state: the ledger was opened read-only")

// Entry is a committed entry of Raft's log that holds a block.
type Entry struct {
	Index uint64
	Block []byte
}

// Applied is the outcome of a block.
type Applied struct {
	Height uint64
	Hash   tx.ID
	// Time is ledger time after the block.
	Time tx.Instant
	// Receipts has one receipt for each transaction, in order, or none if the entry does not decode as a block. A
	// receipt is stored if and only if its transaction consumed its reference (see frame.go).
	Receipts []tx.Receipt
	// Skipped is true if the entry had already been applied. No other field is then set.
	Skipped bool
	// Work is the metered work that the block used, in units, including time-driven work.
	Work int64
	// SameValidators is true if the block cannot have changed the results of View.Validators and
	// View.AcknowledgedSites.
	SameValidators bool
}

// Ledger is one replica of the state machine. Apply and Checkpoint must be called from a single goroutine. The other
// methods may be called from any goroutine.
type Ledger struct {
	db          *disk.DB
	chain       *rule.Chain // the configuration at genesis; now.chain is the current one
	verifier    *tx.Verifier
	options     Options
	x           *rule.Tx
	log         *log
	failed      error    // once set, Apply always returns this error
	passed      position // the height and Raft index up to which a rebuilt ledger has skipped entries
	newest      newestTree
	proofTrees  treeCache
	endedOffers endedOffers
	precheck    precheck
	recent      recentChanges

	// publish makes committing a batch and updating now atomic for callers that open a view. It is held during disk
	// I/O. mu never is, so that a stalled disk does not block callers that only read the position.
	publish sync.Mutex
	// committing is the height of the newest block whose commit has begun.
	committing atomic.Uint64

	mu     sync.Mutex
	idle   sync.Cond // signalled when users drops to 0
	users  int
	now    position // the position after the newest block
	closed bool
}

// position describes a ledger after a block: its height, running hash, file sizes, Raft index and global state.
type position struct {
	height uint64
	hash   tx.ID
	size   uint64 // the number of entries in the transparency log
	// history is the length of the history file in bytes.
	history uint64
	index   uint64 // the Raft index of the block
	facts   rule.Facts
	chain   *rule.Chain // the genesis configuration, plus the instruments and calendars added since
	// accounts counts the blocks since Open that changed an account or a key. Caches of accounts compare it.
	accounts uint64
	// noRoot is set if the newest block is known to have produced no state root, which saves the next block a read.
	noRoot bool
}

// Damaged reports whether err means that data on disk is corrupt.
func Damaged(err error) bool { return disk.Damaged(err) }

// Open opens the ledger in dir, and initializes it from the genesis document f if dir has none. v must be a verifier
// for the same genesis hash.
func Open(dir string, f tx.Founding, v *tx.Verifier, o Options) (*Ledger, error) {
	return openWithBuffer(dir, f, v, o, 0)
}

// openWithBuffer is like Open, but sets the size of the write-back cache (disk.Options.BufferBytes). 0 is the default.
func openWithBuffer(dir string, f tx.Founding, v *tx.Verifier, o Options, bufferBytes int) (*Ledger, error) {
	if v.Domain() != f.Hash {
		return nil, fmt.Errorf("state: the verifier is for genesis %s, the founding is of genesis %s", v.Domain(), f.Hash)
	}
	c, err := rule.NewChain(f)
	if err != nil {
		return nil, err
	}
	if err := checkFormat(o.FS, dir); err != nil {
		return nil, err
	}
	db, err := disk.Open(dir, o.store(bufferBytes))
	if err != nil {
		return nil, fmt.Errorf("state: open the ledger: %w", err)
	}
	l := &Ledger{db: db, chain: c, verifier: v, options: o}
	l.idle.L = &l.mu
	if o.ReadOnly {
		l.failed = errReadOnly
	}
	if err := l.start(dir); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	l.x = newTx(l.now.chain, db, l.now.facts)
	if !o.ReadOnly {
		if err := l.preload(); err != nil {
			return nil, errors.Join(fmt.Errorf("state: preload the trading day: %w", err), db.Close())
		}
	}
	return l, nil
}

// CheckFormat returns an error that wraps disk.ErrNewerFormat if a newer release wrote the store in dir. It
// writes nothing, and leaves every other problem for Open to report.
func CheckFormat(dir string) error { return checkFormat(nil, dir) }

func checkFormat(fs vfs.FS, dir string) error {
	if err := disk.CheckFormat(fs, dir); err != nil {
		return fmt.Errorf("state: %s: %w", dir, err)
	}
	if format := disk.Peek(fs, dir, []byte{rule.LocalFormat}); len(format) == 8 && rule.Number(format) > rule.FormatVersion {
		return formatError(dir, rule.Number(format))
	}
	return nil
}

func formatError(dir string, format int64) error {
	if format > rule.FormatVersion {
		return fmt.Errorf("state: %s has format %d and this program reads up to %d, so it was %w", dir, format, rule.FormatVersion, disk.ErrNewerFormat)
	}
	return fmt.Errorf("state: %s has format %d and this program reads format %d, so an older release wrote it: keep it, and see "+
		"docs/operators/migrate-f66bc66.md", dir, format, rule.FormatVersion)
}

// start loads the ledger's position from the store, or writes the genesis state if the store is empty.
func (l *Ledger) start(dir string) error {
	format, err := l.get([]byte{rule.LocalFormat})
	if err != nil {
		return err
	}
	if format == nil && l.options.ReadOnly {
		return fmt.Errorf("state: %s holds no ledger: nothing of it was flushed", dir)
	}
	if format == nil {
		// A crash during an earlier initialization may have left data in the append-only files.
		l.log, err = openLog(l.db, 0, l.chain.LogOrigin != "")
		if err = errors.Join(err, l.db.Tape(tapeHistory).SetSize(0)); err != nil {
			return err
		}
		return l.found()
	}
	if n := rule.Number(format); n != rule.FormatVersion {
		return formatError(dir, n)
	}
	genesis, err := l.get([]byte{rule.LocalGenesis})
	if err != nil {
		return err
	}
	if !bytes.Equal(genesis, l.chain.Hash[:]) {
		return fmt.Errorf("state: %s belongs to genesis %x, the genesis document has hash %s: use the document that founded this ledger, or another data directory", dir, genesis, l.chain.Hash)
	}
	head, err := l.get([]byte{rule.LocalHead})
	if err != nil {
		return err
	}
	applied, err := l.get([]byte{rule.LocalApplied})
	if err != nil {
		return err
	}
	known, err := l.get([]byte{rule.RangeFacts})
	if err != nil {
		return err
	}
	if len(head) != 8 || len(applied) != 8 {
		return fmt.Errorf("state: %s lacks its head: remove the directory and catch up from the other nodes", dir)
	}
	height := binary.BigEndian.Uint64(head)
	end, err := endOf(height, l.get)
	if err != nil {
		return fmt.Errorf("%w: remove %s and catch up from the other nodes", err, dir)
	}
	l.now = position{height: height, hash: end.hash, size: end.size, history: end.history, index: uint64(rule.Number(applied)), facts: rule.DecodeFacts(known)}
	l.now.chain, err = l.chain.Grown(func(r byte, take func([]byte)) error {
		return scan(l.db, []byte{r}, func(_, value []byte) bool { take(value); return true })
	})
	if err != nil {
		return fmt.Errorf("state: read the instruments and calendars: %w", err)
	}
	if l.log, err = openLog(l.db, end.size, l.chain.LogOrigin != ""); err != nil {
		return err
	}
	return l.db.Tape(tapeHistory).SetSize(end.history)
}

// get returns a copy of the stored record with a key, or nil if there is none.
func (l *Ledger) get(key []byte) ([]byte, error) { return getFrom(l.db, key) }

// Apply executes committed entries in order and returns one Applied for each. Every new entry gets a height, even if it
// does not decode as a block. An error means a local fault, an unsupported protocol version (ErrVersion), or a panic in
// a block. The earlier entries are then applied, and the ledger accepts no more.
func (l *Ledger) Apply(entries []Entry) ([]Applied, error) {
	if !l.enter() {
		return nil, ErrClosed
	}
	defer l.leave()
	passed, err := l.skipRebuilt(entries)
	if err != nil {
		l.failed = err
	}
	todo, applied := l.prepare(entries, passed)
	for i := range todo {
		if l.failed != nil {
			return applied[:i], l.failed
		}
		if todo[i] == nil {
			applied[i].Skipped = true
			continue
		}
		if applied[i], l.failed = l.applyOne(todo[i]); l.failed != nil {
			return applied[:i], l.failed
		}
		if l.failed = l.prepareRoot(); l.failed != nil {
			return applied[:i+1], l.failed
		}
	}
	return applied, nil
}

// prepare decodes the entries and verifies all their transactions in one batch. Both results are parallel to entries.
// It leaves a nil block for each entry that is already applied, and for the leading entries that passed counts.
func (l *Ledger) prepare(entries []Entry, passed int) ([]*pendingBlock, []Applied) {
	todo := make([]*pendingBlock, len(entries))
	var raws [][]byte
	index, height := l.now.index, l.now.height
	for i, e := range entries {
		if i < passed || e.Index <= index {
			continue
		}
		index = e.Index
		height++
		todo[i] = &pendingBlock{entry: e}
		if b, ok := tx.DecodeBlock(e.Block, height); ok {
			todo[i].block = b
			raws = append(raws, b.Transactions...)
		}
	}
	verified, rejections := l.verifier.VerifyBlock(raws)
	for _, w := range todo {
		if w == nil || w.block == nil {
			continue
		}
		n := len(w.block.Transactions)
		w.verified, verified = verified[:n], verified[n:]
		w.rejection, rejections = rejections[:n], rejections[n:]
	}
	return todo, make([]Applied, len(entries))
}

func (l *Ledger) applyOne(w *pendingBlock) (a Applied, err error) {
	if l.now.facts.Version > rule.ProtocolVersion {
		return a, fmt.Errorf("%w (the ledger follows version %d from height %d on, this program knows up to %d)",
			ErrVersion, l.now.facts.Version, l.now.height+1, rule.ProtocolVersion)
	}
	defer rule.Recover(&err)
	defer l.x.Reset()
	var c changes
	var receipts []tx.Receipt
	var hash tx.ID
	if l.options.Replay {
		w.wanted = storesReplaced
	} else {
		w.wanted = previewed
		w.written = make([]recordChange, 0, 2*len(w.verified)) // a transfer changes two holdings
	}
	err = w.guard(l.x, func() {
		receipts, c.outcomes, c.trace = execute(l.x, w, &l.now, &l.newest)
		c.writes = l.x.Written()
		hash = runningHash(l.now.hash, w.history(c.outcomes), c.writes)
		keepVersions(l.x, c.writes, l.now.height+1)
	})
	if err != nil {
		return a, err
	}
	next := position{
		height: l.now.height + 1, hash: hash, size: l.now.size + uint64(len(c.outcomes)), history: l.now.history + uint64(len(l.x.History)),
		index: w.entry.Index, facts: l.x.Facts, chain: l.x.Chain, accounts: l.x.Accounts.Changes, noRoot: !endsEpoch(l.x),
	}
	c.history, c.written, c.next = l.x.History, w.written, next
	if !l.options.Replay {
		l.recent.add(l.now.size, next.size, w.written)
	}
	same := c.sameValidators(&l.now.facts)
	if err := l.commit(&c); err != nil {
		return a, err
	}
	if !endsEpoch(l.x) {
		l.newest.wrote(c.writes)
	}
	return Applied{
		Height: next.height, Hash: next.hash, Time: next.facts.Time, Receipts: receipts, Work: w.used.Units(),
		SameValidators: same,
	}, nil
}

// commit writes a block's changes and publishes the new position, atomically for new views. It does not sync, because
// Raft's log is the durable copy.
func (l *Ledger) commit(c *changes) error {
	b := l.db.NewBatch()
	if err := l.fill(b, c); err != nil {
		return errors.Join(fmt.Errorf("state: prepare block %d: %w", c.next.height, err), b.Close())
	}
	l.publish.Lock()
	l.committing.Store(c.next.height)
	err := l.db.CommitWithTapes(b)
	if err == nil {
		l.mu.Lock()
		l.now = c.next
		l.mu.Unlock()
	}
	l.publish.Unlock()
	if err != nil {
		return fmt.Errorf("state: write block %d: %w", c.next.height, err)
	}
	if l.options.CheckConservation {
		return l.mustConserve()
	}
	return nil
}

// Head returns the ledger's current height, running hash, time and protocol version.
func (l *Ledger) Head() tx.Head {
	l.mu.Lock()
	defer l.mu.Unlock()
	return head(l.chain, &l.now)
}

func head(c *rule.Chain, p *position) tx.Head {
	return tx.Head{
		Height: p.height, Hash: bytes.Clone(p.hash[:]), Time: p.facts.Time, Day: p.facts.Day(), OpenDay: p.facts.OpenDay,
		ProtocolVersion: p.facts.Version, Transactions: p.facts.Transactions, OpeningPagesMissing: p.facts.PagesMissing,
		NextVersion: p.facts.NextVersion, NextVersionFrom: p.facts.NextFrom,
		Chain: tx.ChainInfo{
			ChainId: c.ChainID, GenesisHash: bytes.Clone(c.Hash[:]), ProtocolVersion: p.facts.Version,
			ScriptClock: c.ScriptClock, FreeTransfers: c.FreeTransfers,
		},
	}
}

// AppliedIndex returns the Raft index of the newest applied entry, or 0 if there is none.
func (l *Ledger) AppliedIndex() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.now.index
}

// HashAt returns the running hash after the block at height. The bool is false if height is above the head.
func (l *Ledger) HashAt(height uint64) (tx.ID, bool, error) {
	if !l.enter() {
		return tx.ID{}, false, ErrClosed
	}
	defer l.leave()
	if height > l.Head().Height {
		return tx.ID{}, false, nil
	}
	end, err := endOf(height, l.get)
	return end.hash, err == nil, err
}

// Flush makes everything applied so far durable. It is for ledgers that have no Raft log to replay after a crash.
func (l *Ledger) Flush() error {
	if !l.enter() {
		return ErrClosed
	}
	defer l.leave()
	if err := l.db.Flush(); err != nil {
		return fmt.Errorf("state: flush the ledger: %w", err)
	}
	return nil
}

// Checkpoint writes a standalone copy of the store, with everything applied so far, to dir, which must not exist. After
// a crash during the call, the caller must remove dir.
func (l *Ledger) Checkpoint(dir string) error {
	if !l.enter() {
		return ErrClosed
	}
	defer l.leave()
	// The store has no write-ahead log, so the checkpoint would lack unflushed writes.
	if err := l.db.Flush(); err != nil {
		return fmt.Errorf("state: flush before the checkpoint %s: %w", dir, err)
	}
	if err := l.db.Checkpoint(dir); err != nil {
		return fmt.Errorf("state: write the checkpoint %s: %w", dir, err)
	}
	return nil
}

// Close waits for open views and closes the store. Blocks that were not flushed are later replayed from Raft's log.
func (l *Ledger) Close() error {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return nil
	}
	l.closed = true
	for l.users > 0 {
		l.idle.Wait()
	}
	l.mu.Unlock()
	if err := l.db.Close(); err != nil {
		return fmt.Errorf("state: close the ledger: %w", err)
	}
	return nil
}

// enter registers a user of the store, so that Close waits for its leave. It returns false if the ledger is closed.
func (l *Ledger) enter() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return false
	}
	l.users++
	return true
}

func (l *Ledger) leave() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.users--; l.users == 0 {
		l.idle.Broadcast()
	}
}

// Foresee is Ledger.Foresee, at the ledger's current height.
//
// Deprecated: use Ledger.Foresee.
func (v *View) Foresee(all []tx.Verified) ([]Foreseen, error) { return v.ledger.Foresee(all) }

// MakesSigners reports whether a transaction opens an account or adds keys to one.
//
// Deprecated: use Openings.
func MakesSigners(v tx.Verified) bool {
	parties, _ := Openings(v)
	return len(parties) > 0
}
