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

// maxUnhashed is the number of written records from which a block adds them to the tree, so that a close finds few.
const maxUnhashed = 1 << 14

// newestTree is the plain tree of a recent block, and the records that blocks have written since. A root then reads
// nothing from the store. Without a tree it reads all records: the root is the same.
type newestTree struct {
	*proof.StateTree
	written []rule.Put
	// places has the position of each key in written.
	places map[string]int
}

// wrote notes what a block has written.
func (t *newestTree) wrote(writes []*rule.Cell) {
	if t.StateTree == nil {
		return
	}
	for _, c := range writes {
		if !rule.Chosen(c.Key[0]) {
			continue
		}
		if len(c.Value) == 0 { // a tree cannot lose a record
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

// changes yields the keys and hashed values of the written records, in order.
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

// update makes t the tree of the state that x leaves.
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

// eachChosen yields the records of the chosen ranges as the block leaves them, in
// order of key: those of the store, and what the block wrote in place of them or
// between them.
func eachChosen(x *rule.Tx, yield func(key, value []byte) bool) error {
	written := x.Written()
	// next yields what the block wrote before a key, and whether also that key.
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

// prepareRoot does ahead of time what would hold up the next close. A ledger that has never opened a day needs no tree.
func (l *Ledger) prepareRoot() (err error) {
	defer rule.Recover(&err)
	if t := &l.newest; len(t.written) >= maxUnhashed || t.StateTree == nil && l.now.facts.LastDay != 0 {
		t.update(l.x)
	}
	return nil
}
