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

// Epoch is a block that closed a business day, or in which a root was asked for,
// with the root of the state that it left: the tree of proof.BuildStateTree over all
// records of the chosen ranges, blinded from protocol version 2 on.
type Epoch struct {
	Height  uint64
	Day     tx.Day // that it closed, the last one of several; 0 where it closed none
	Records uint64
	Root    proof.Hash
}

const epochBytes = 4 + 8 + len(proof.Hash{})

func (e *Epoch) encode() []byte {
	b := binary.BigEndian.AppendUint32(nil, uint32(e.Day))
	return append(binary.BigEndian.AppendUint64(b, e.Records), e.Root[:]...)
}

// decodeEpoch reads a record whose key ends with height.
func decodeEpoch(height, b []byte) Epoch {
	if len(b) != epochBytes {
		panic(fmt.Sprintf("state: an epoch's record has %d bytes", len(b)))
	}
	return Epoch{
		Height: binary.BigEndian.Uint64(height), Day: tx.Day(binary.BigEndian.Uint32(b)),
		Records: binary.BigEndian.Uint64(b[4:]), Root: proof.Hash(b[12:]),
	}
}

// takeStateRoot asks for the root of what this block leaves. A root costs a scan of
// the whole state on every replica, so requests keep the distance of a parameter;
// but one root answers all that a block asks for.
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

// minuteLength in milliseconds.
const minuteLength = 60 * 1000

func endsEpoch(x *rule.Tx) bool { return x.Closed != 0 || x.RootAsked }

// endEpoch writes the root of the state that the block leaves.
func endEpoch(x *rule.Tx, t *newestTree) {
	t.update(x)
	e := Epoch{Day: x.Closed, Records: uint64(t.Records()), Root: blind(x, t.StateTree).Root()}
	x.Set(x.At(rule.HeightKey(rangeEpoch, x.Height)), e.encode())
}

// stateRoot is the root that a block left, for the record behind it: there a
// stranger finds it in the log. nil where the block left none.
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

// Epochs lists epochs above a height, up to a limit.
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

// EpochAt is the newest epoch of a height or below it, CloseAt the newest one that
// closed a business day; false if there is none.
func (v *View) EpochAt(height uint64) (Epoch, bool, error) {
	return v.epoch(height, func(*Epoch) bool { return true })
}

func (v *View) CloseAt(height uint64) (Epoch, bool, error) {
	return v.epoch(height, func(e *Epoch) bool { return e.Day != 0 })
}

// epoch is the newest one at or below a height that is wanted.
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

// ErrNoProof: there is no state proof of that record at that height.
var ErrNoProof = errors.New("state: no state proof")

// ProveState proves to the root of the epoch of a height what the record with a key
// was, or that there was none: see proof.VerifyState. ErrNoProof is the error where
// the height is no epoch's or the key is of no chosen range, ErrBusy where too many
// trees are built.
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

// StateRoot is the root of the state that the block of a height left, also where
// that block left none in the log: replicas compare it. It reads the whole state.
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

// build makes the tree over the past.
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

// tree over the past of an epoch, whose root must be the epoch's.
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

// chosen yields the keys and hashed values of all chosen records in order.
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

// RootEntry is the index of the log's entry that names the root of an epoch: the
// first one of the block behind it. ErrNoProof is the error while there is none.
func (v *View) RootEntry(epoch uint64) (uint64, error) {
	if epoch >= v.at.height {
		return 0, fmt.Errorf("%w: the block after height %d, which publishes its root, does not exist yet", ErrNoProof, epoch)
	}
	return v.SizeAt(epoch)
}

// HoldingKey and StatementKey are keys of records that epochs cover.
func HoldingKey(party, instrument string) []byte {
	return rule.KeyOf2(nil, book.RangeHolding, party, instrument)
}
func StatementKey(party string) []byte { return rule.KeyOf1(nil, rangeStatement, party) }

// EpochHeight is the height of the newest epoch at or below a height, CloseHeight
// that of the newest which closed a business day; ErrNoProof where there is none.
func (v *View) EpochHeight(height uint64) (uint64, error) {
	e, ok, err := v.EpochAt(height)
	if err == nil && !ok {
		err = fmt.Errorf("%w: up to height %d no business day was closed and no state root asked for", ErrNoProof, height)
	}
	return e.Height, err
}

func (v *View) CloseHeight(height uint64) (uint64, error) {
	e, ok, err := v.CloseAt(height)
	if err == nil && !ok {
		err = fmt.Errorf("%w: no business day was closed up to height %d", ErrNoProof, height)
	}
	return e.Height, err
}

// ProveHolding, ProveObligation and ProveStatement prove what a party held, how it stood with a year's
// obligation, or how its statement stood, in an epoch. They return the record's key and its proof.
func (v *View) ProveHolding(epoch uint64, party, instrument string) (key, file []byte, err error) {
	key = HoldingKey(party, instrument)
	if !v.HasInstrument(instrument) { // a batch of CCER
		key = rule.KeyOf2(nil, book.RangeReductionHeld, party, instrument)
	}
	file, _, err = v.ProveState(epoch, key)
	return key, file, err
}

func (v *View) ProveObligation(epoch uint64, entity string, year tx.Year) (key, file []byte, err error) {
	p, _, err := v.PartyAt(epoch, entity) // the region that it was in then
	if err != nil {
		return nil, nil, err
	}
	key = append(append(rule.YearPartyKey(nil, rule.RangeOf[tx.Obligation](), year, p.Region), 0), entity...)
	file, _, err = v.ProveState(epoch, key)
	return key, file, err
}

func (v *View) ProveStatement(epoch uint64, party string) (key, file []byte, err error) {
	key = StatementKey(party)
	file, _, err = v.ProveState(epoch, key)
	return key, file, err
}

// HoldingsAt, MoneyAt and StatementAt answer as of a height that the view has.
func (v *View) HoldingsAt(height uint64, party, instrument, after string, limit int) ([]tx.Holding, int, string, error) {
	p, err := v.At(height)
	if err != nil {
		return nil, notCounted, "", err
	}
	return p.Holdings(party, instrument, after, limit)
}

// PartyAt is an account as a past block left it, false where there was none.
func (v *View) PartyAt(height uint64, id string) (tx.Party, bool, error) {
	p, err := v.At(height)
	if err != nil {
		return tx.Party{}, false, err
	}
	return p.Party(id)
}

func (v *View) MoneyAt(height uint64, party, after string, limit int) ([]tx.Money, int, string, error) {
	p, err := v.At(height)
	if err != nil {
		return nil, notCounted, "", err
	}
	return p.Money(party, after, limit)
}

func (v *View) StatementAt(height uint64, party string, after uint64, limit int) (size uint64, entries []proof.StatementEntry, err error) {
	p, err := v.At(height)
	if err != nil {
		return 0, nil, err
	}
	s, err := p.Statement(party, after, limit)
	return s.Size, s.Entries, err
}
