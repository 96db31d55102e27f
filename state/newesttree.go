package state

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"carbonledger/internal/digest"
	"carbonledger/state/rule"
	"carbonledger/tx/proof"
)

// maxUnhashed is the number of pending writes at which the cached state tree is updated ahead of time, so that the
// close of a day has few left to hash.
const maxUnhashed = 1 << 14

// newestTree caches the unblinded state tree of a recent block and the records written since, so that the next state
// root needs no reads from the store. If StateTree is nil, the same root is computed from a scan of all provable
// records.
type newestTree struct {
	*proof.StateTree
	written []rule.Put
	// places maps each key to its index in written.
	places map[string]int
}

// wrote records a block's writes for the next update of the cached tree.
func (t *newestTree) wrote(writes []*rule.Cell) {
	if t.StateTree == nil {
		return
	}
	for _, c := range writes {
		if !rule.Chosen(c.Key[0]) {
			continue
		}
		if len(c.Value) == 0 { // the tree does not support deletion, so it must be rebuilt
			*t = newestTree{}
			return
		}
		i, noted := t.places[c.Key]
		if !noted {
			i = len(t.written)
			t.places[strings.Clone(c.Key)] = i
			t.written = append(t.written, rule.Put{Key: []byte(c.Key)})
		}
		t.written[i].Value = append(t.written[i].Value[:0], c.Value...)
	}
}

// changes yields the key and the hash of the value of each record written since the last update, in key order.
func (t *newestTree) changes(yield func([]byte, proof.Hash) bool) {
	slices.SortFunc(t.written, func(a, b rule.Put) int { return bytes.Compare(a.Key, b.Key) })
	hashes := make([]proof.Hash, len(t.written))
	digest.NewBatch().Each(hashes, func(_ []byte, i int) []byte { return t.written[i].Value })
	for i, p := range t.written {
		if !yield(p.Key, hashes[i]) {
			return
		}
	}
}

// update brings t up to date with the state in x, including x's uncommitted writes.
func (t *newestTree) update(x *rule.Tx) {
	var scanErr, err error
	if t.wrote(x.Written()); t.StateTree == nil {
		t.StateTree, err = proof.BuildStateTree(func(yield func([]byte, proof.Hash) bool) {
			scanErr = eachChosen(x, func(key, value []byte) bool { return yield(key, digest.Sum(value)) })
		})
	} else {
		t.StateTree, err = t.With(t.changes)
	}
	if scanErr != nil {
		panic(rule.Failure{Err: fmt.Errorf("state: read the epoch: %w", scanErr)})
	}
	if err != nil {
		panic(fmt.Sprintf("state: %v", err))
	}
	t.written, t.places = nil, map[string]int{}
}

// eachChosen yields the records that the state tree covers, in key order. It merges the stored records with the
// uncommitted writes in x.
func eachChosen(x *rule.Tx, yield func(key, value []byte) bool) error {
	written := x.Written()
	// next yields the block's writes up to and including key, or all that remain if key is nil. there reports whether
	// the block wrote key itself.
	next := func(key []byte) (there, more bool) {
		for len(written) > 0 && (key == nil || written[0].Key <= string(key)) {
			c := written[0]
			written = written[1:]
			if !rule.Chosen(c.Key[0]) {
				continue
			}
			there = c.Key == string(key)
			if c.Exists() && !yield([]byte(c.Key), c.Value) {
				return there, false
			}
		}
		return there, true
	}
	for _, r := range rule.ChosenRanges {
		more := true
		err := scan(storeOf(x), []byte{r}, func(key, value []byte) bool {
			var there bool
			if there, more = next(key); more && !there {
				more = yield(key, value)
			}
			return more
		})
		if err != nil || !more {
			return err
		}
	}
	next(nil)
	return nil
}

// prepareRoot builds or updates the cached state tree ahead of time, so that this work does not delay the next close of
// a day. It builds no tree for a ledger that has never opened a day.
func (l *Ledger) prepareRoot() (err error) {
	defer rule.Recover(&err)
	if t := &l.newest; len(t.written) >= maxUnhashed || t.StateTree == nil && l.now.facts.LastDay != 0 {
		t.update(l.x)
	}
	return nil
}
