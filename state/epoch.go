package state

import (
	"encoding/binary"
	"errors"
	"fmt"
	"iter"

	"github.com/cockroachdb/pebble/v2"

	"carbonledger/internal/digest"
	"carbonledger/internal/readwork"
	"carbonledger/state/book"
	"carbonledger/state/internal/effect"
	"carbonledger/state/internal/wayout"
	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

var epochRules = []*rule.Rule{
	{
		Operation: "TakeStateRoot", Chinese: "请求状态根", English: "request for a state root",
		Roles: []tx.Role{tx.Ministry, tx.Registry, tx.Auditor}, Right: tx.RightPrepare, Persons: 1, Since: 1, Preparable: true,
		WayOut:      wayout.Final.Note("it changes no holding", "持仓不受影响"),
		Effects:     effect.Unique,
		Audience:    rule.Everybody,
		Says:        "leave the root of the ledger's state in the log, as the block of this transaction leaves it",
		SaysChinese: "将本笔交易所属区块执行后的账本状态根留存于日志",
		Command: rule.Command{
			Use:   "take-state-root",
			Short: "Record a state root in the log now (ministry, registry, auditor)",
			Long: `Record the state root of this transaction's block in the log, as the close of a business day
does. The next block publishes it, within a minute on a wall clock. To prove a holding or a
statement against it, use the receipt's height: "prove holding --at HEIGHT". The parameter
root.minutes sets the minimum time between two requests.`,
			By: "auditor", Heading: "Auditors",
		},
		Source: "design: state roots at each close of a business day, and on request",
		Promise: "Records a state root for this block, against which holdings can be proven. All requests in a block share one " +
			"root. Requests in different blocks must be at least root.minutes minutes apart.",
		Reasons: []tx.Reason{
			tx.RootTooSoon,
		},
		Run: rule.By((*tx.Operation).GetTakeStateRoot, takeStateRoot),
	},
}

const parameterRootMinutes = "root.minutes"

var epochParameters = []*rule.Parameter{
	{Name: parameterRootMinutes, Default: "60", Values: rule.ANumber,
		Means: "minimum time between two requests for a state root, in minutes", Source: rule.OperatorsChoice},
}

const (
	rangeEpoch     byte = 0x32
	rangeRootAsked byte = 0x33
)

var epochRecords = append([]rule.Record{
	{Range: rangeEpoch, Name: "epoch", Key: "height", Value: "day, 4 bytes, number of records, 8 bytes, root"},
	{Range: rangeRootAsked, Name: "newest request for a state root", Numbers: "time"}, // of the newest TakeStateRoot
}, blindRecords...)

// Epoch describes a block that produced a state root, because it closed a business day or contained a request for a
// root. The root is that of proof.BuildStateTree over all provable records (rule.ChosenRanges) after the block. From
// protocol version 2 on, the tree is blinded.
type Epoch struct {
	Height  uint64
	Day     tx.Day // the last business day that the block closed, or 0
	Records uint64
	Root    proof.Hash
}

const epochBytes = 4 + 8 + len(proof.Hash{})

func (e *Epoch) encode() []byte {
	b := binary.BigEndian.AppendUint32(nil, uint32(e.Day))
	return append(binary.BigEndian.AppendUint64(b, e.Records), e.Root[:]...)
}

// decodeEpoch decodes the epoch record b. height is the big-endian height from the record's key.
func decodeEpoch(height, b []byte) Epoch {
	if len(b) != epochBytes {
		panic(fmt.Sprintf("state: an epoch's record has %d bytes", len(b)))
	}
	return Epoch{
		Height: binary.BigEndian.Uint64(height), Day: tx.Day(binary.BigEndian.Uint32(b)),
		Records: binary.BigEndian.Uint64(b[4:]), Root: proof.Hash(b[12:]),
	}
}

// takeStateRoot makes the current block produce a state root. A root can cost a scan of the whole state on every
// replica, so requests must be root.minutes apart. Requests in the same block share one root and are exempt.
func takeStateRoot(x *rule.Tx, _ *tx.TakeStateRoot) *tx.Rejection {
	c := x.At(append(x.Key(), rangeRootAsked))
	if c.Exists() && !x.RootAsked {
		next := tx.Instant(c.Number() + x.WholeOn(parameterRootMinutes, x.Today())*minuteLength)
		if x.Facts.Time < next {
			return rule.Counted(tx.RootTooSoon, "", next, x.Facts.Time)
		}
	}
	// Past this point the block leaves a root.
	x.RootAsked = true
	x.SetNumber(c, int64(x.Facts.Time))
	return nil
}

// minuteLength is the length of a minute in milliseconds.
const minuteLength = 60 * 1000

func endsEpoch(x *rule.Tx) bool { return x.Closed != 0 || x.RootAsked }

// endEpoch updates t to the state after the current block, and writes the epoch record with its root.
func endEpoch(x *rule.Tx, t *newestTree) {
	t.update(x)
	e := Epoch{Day: x.Closed, Records: uint64(t.Records()), Root: blind(x, t.StateTree).Root()}
	x.Set(x.At(rule.HeightKey(rangeEpoch, x.Height)), e.encode())
}

// stateRoot returns the state root that the block at the position after produced, or nil if it produced none. The next
// block publishes the root in its first log entry, where anyone can find it.
func stateRoot(x *rule.Tx, after *position) *tx.StateRoot {
	if after.noRoot {
		return nil
	}
	key := rule.HeightKey(rangeEpoch, after.height)
	c := x.At(key)
	if !c.Exists() {
		return nil
	}
	e := decodeEpoch(key[1:], c.Value)
	return &tx.StateRoot{Height: e.Height, Day: e.Day, Records: e.Records, Root: e.Root[:]}
}

// Epochs returns up to limit epochs (blocks with a state root) above the height after, oldest first.
func (v *View) Epochs(after uint64, limit int) (all []Epoch, err error) {
	i, err := v.store.NewIter(&pebble.IterOptions{LowerBound: append(rule.HeightKey(rangeEpoch, after), 0), UpperBound: []byte{rangeEpoch + 1}})
	if err != nil {
		return nil, fmt.Errorf("state: read the epochs: %w", err)
	}
	for ok := i.First(); ok && len(all) < limit; ok = i.Next() {
		b, err := i.ValueAndErr()
		if err != nil {
			break // Close returns it
		}
		all = append(all, decodeEpoch(i.Key()[1:], b))
	}
	if err := i.Close(); err != nil {
		return nil, fmt.Errorf("state: read the epochs: %w", err)
	}
	return all, nil
}

// EpochAt returns the newest epoch (block with a state root) at or below height. The bool is false if there is none.
func (v *View) EpochAt(height uint64) (Epoch, bool, error) {
	return v.epoch(height, func(*Epoch) bool { return true })
}

// CloseAt is like EpochAt, but considers only the epochs that closed a business day.
func (v *View) CloseAt(height uint64) (Epoch, bool, error) {
	return v.epoch(height, func(e *Epoch) bool { return e.Day != 0 })
}

// epoch returns the newest epoch at or below height that wanted accepts. ok is false if there is none.
func (v *View) epoch(height uint64, wanted func(*Epoch) bool) (e Epoch, ok bool, err error) {
	i, err := v.store.NewIter(&pebble.IterOptions{LowerBound: []byte{rangeEpoch}, UpperBound: append(rule.HeightKey(rangeEpoch, height), 0)})
	if err != nil {
		return e, false, fmt.Errorf("state: read the epochs: %w", err)
	}
	for more := i.Last(); more && !ok; more = i.Prev() {
		b, err := i.ValueAndErr()
		if err != nil {
			break // Close returns it
		}
		e = decodeEpoch(i.Key()[1:], b)
		ok = wanted(&e)
	}
	if err := i.Close(); err != nil {
		return e, false, fmt.Errorf("state: read the epochs: %w", err)
	}
	return e, ok, nil
}

// ErrNoProof means that no state proof exists for the requested record at the requested height.
var ErrNoProof = errors.New("state: no state proof")

// ProveState returns a proof of the value or absence of the record with a key, and the state root against which
// proof.VerifyState checks it. epoch is the height of the block that produced the root. The error is ErrNoProof if that
// block produced no root or the key is not in a provable range, and ErrBusy if too many trees are being built.
func (v *View) ProveState(epoch uint64, key []byte) ([]byte, proof.Hash, error) {
	if len(key) == 0 || !rule.Chosen(key[0]) {
		return nil, proof.Hash{}, fmt.Errorf("%w: the key %.64x is not in a range that state roots cover", ErrNoProof, key)
	}
	e, ok, err := v.EpochAt(epoch)
	if err == nil && (!ok || e.Height != epoch) {
		err = fmt.Errorf("%w: height %d left no state root", ErrNoProof, epoch)
	}
	if err != nil {
		return nil, proof.Hash{}, err
	}
	past, err := v.At(epoch)
	if err != nil {
		return nil, proof.Hash{}, err
	}
	tree, err := v.ledger.proofTrees.of(e, func() (*proof.StateTree, error) {
		// Other requests wait for this tree, so it is charged but not cut off.
		m, shared, count := meterOf(v.store), *past, new(readwork.Meter)
		if smallOnly(m) {
			return nil, errors.Join(ErrBusy, m.CutOff())
		}
		shared.store = withMeter(v.store, count)
		defer func() { m.Add(count.Used()) }()
		return shared.tree(&e)
	})
	if err != nil {
		return nil, proof.Hash{}, err
	}
	b, err := tree.Prove(key, past.get)
	return b, e.Root, err
}

// StateRoot computes the root of the state after the block at height, even if that block published none, so that
// replicas can compare it. It reads the whole state.
func (v *View) StateRoot(height uint64) (proof.Hash, error) {
	p, err := v.At(height)
	if err != nil {
		return proof.Hash{}, err
	}
	tree, err := p.build()
	if err != nil {
		return proof.Hash{}, err
	}
	return tree.Root(), nil
}

// build builds the state tree at p's height from the history.
func (p *Past) build() (*proof.StateTree, error) {
	var scanErr error
	r := p.reader
	r.store = paged(r.store)
	tree, err := proof.BuildStateTree(r.chosen(&scanErr))
	if err := errors.Join(scanErr, err); err != nil {
		return nil, err
	}
	return p.blinded(tree)
}

// tree builds the state tree at p's height, which must be that of e. If the root differs from e's, it returns an error,
// because the store is damaged.
func (p *Past) tree(e *Epoch) (*proof.StateTree, error) {
	tree, err := p.build()
	if err != nil {
		return nil, err
	}
	if root := tree.Root(); root != e.Root {
		return nil, fmt.Errorf("state: the records of height %d have the root %x, the epoch %x: this store is damaged", e.Height, root, e.Root)
	}
	return tree, nil
}

// chosen yields the key and the hash of the value of every record that the state tree covers, in key order. It stores a
// read error in *err.
func (r *reader) chosen(err *error) iter.Seq2[[]byte, proof.Hash] {
	return func(yield func([]byte, proof.Hash) bool) {
		var whole []byte
		for _, of := range rule.ChosenRanges {
			for key, value := range r.unfiltered().each([]byte{of}, err) {
				whole = append(append(whole[:0], of), key...)
				if !yield(whole, digest.Sum(value)) {
					return
				}
			}
		}
	}
}

// RootEntry returns the index of the log entry that publishes the state root of the block at the height epoch. That is
// the first entry of the next block. It returns ErrNoProof until that block exists.
func (v *View) RootEntry(epoch uint64) (uint64, error) {
	if epoch >= v.at.height {
		return 0, fmt.Errorf("%w: the block after height %d, which publishes its root, does not exist yet", ErrNoProof, epoch)
	}
	return v.SizeAt(epoch)
}

// HoldingKey returns the key of a party's holding of an allowance, for ProveState.
func HoldingKey(party, instrument string) []byte {
	return rule.KeyOf2(nil, book.RangeHolding, party, instrument)
}

// StatementKey returns the key of the record with the size and head of a party's statement, for ProveState.
func StatementKey(party string) []byte { return rule.KeyOf1(nil, rangeStatement, party) }

// EpochHeight returns the height of the newest block at or below height that produced a state root, or ErrNoProof if
// there is none.
func (v *View) EpochHeight(height uint64) (uint64, error) {
	e, ok, err := v.EpochAt(height)
	if err == nil && !ok {
		err = fmt.Errorf("%w: up to height %d no business day was closed and no state root asked for", ErrNoProof, height)
	}
	return e.Height, err
}

// CloseHeight returns the height of the newest block at or below height that closed a business day, or ErrNoProof if
// there is none.
func (v *View) CloseHeight(height uint64) (uint64, error) {
	e, ok, err := v.CloseAt(height)
	if err == nil && !ok {
		err = fmt.Errorf("%w: no business day was closed up to height %d", ErrNoProof, height)
	}
	return e.Height, err
}

// ProveHolding returns the key and the state proof of a party's holding at the height epoch. instrument is an allowance
// or a batch of CCER. See ProveState.
func (v *View) ProveHolding(epoch uint64, party, instrument string) (key, file []byte, err error) {
	key = HoldingKey(party, instrument)
	if !v.HasInstrument(instrument) { // a batch of CCER
		key = rule.KeyOf2(nil, book.RangeReductionHeld, party, instrument)
	}
	file, _, err = v.ProveState(epoch, key)
	return key, file, err
}

// ProveObligation returns the key and the state proof of a company's obligation for a year, at the height epoch.
func (v *View) ProveObligation(epoch uint64, entity string, year tx.Year) (key, file []byte, err error) {
	p, _, err := v.PartyAt(epoch, entity) // the key includes the company's province at that height
	if err != nil {
		return nil, nil, err
	}
	key = append(append(rule.YearPartyKey(nil, rule.RangeOf[tx.Obligation](), year, p.Region), 0), entity...)
	file, _, err = v.ProveState(epoch, key)
	return key, file, err
}

// ProveStatement returns the key and the state proof of the size and head of a party's statement, at the height epoch.
func (v *View) ProveStatement(epoch uint64, party string) (key, file []byte, err error) {
	key = StatementKey(party)
	file, _, err = v.ProveState(epoch, key)
	return key, file, err
}

// HoldingsAt is like Holdings, but reads the state after the block at height.
func (v *View) HoldingsAt(height uint64, party, instrument, after string, limit int) ([]tx.Holding, int, string, error) {
	p, err := v.At(height)
	if err != nil {
		return nil, notCounted, "", err
	}
	return p.Holdings(party, instrument, after, limit)
}

// PartyAt returns a party's account as it was after the block at height. The bool is false if it did not exist then.
func (v *View) PartyAt(height uint64, id string) (tx.Party, bool, error) {
	p, err := v.At(height)
	if err != nil {
		return tx.Party{}, false, err
	}
	return p.Party(id)
}

// MoneyAt is like Money, but reads the state after the block at height.
func (v *View) MoneyAt(height uint64, party, after string, limit int) ([]tx.Money, int, string, error) {
	p, err := v.At(height)
	if err != nil {
		return nil, notCounted, "", err
	}
	return p.Money(party, after, limit)
}

// StatementAt is like Statement, but reads the state after the block at height. size counts all entries up to then.
func (v *View) StatementAt(height uint64, party string, after uint64, limit int) (size uint64, entries []proof.StatementEntry, err error) {
	p, err := v.At(height)
	if err != nil {
		return 0, nil, err
	}
	s, err := p.Statement(party, after, limit)
	return s.Size, s.Entries, err
}
