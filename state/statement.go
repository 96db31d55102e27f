package state

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"carbonledger/state/rule"
	"carbonledger/tx"
	"carbonledger/tx/proof"
)

// A party's statement is the complete list of the recorded transactions that touched it: those that it sent, and those
// that wrote a record that it owns. The statement's size and head hash are part of the state, so that an omitted entry
// is detectable. The entries themselves are in the history file.

const rangeStatement byte = 0x31

var statementRecords = []rule.Record{
	{Range: rangeStatement, Name: "statement", Key: "party", Past: rule.KeptAndProven, Value: "size, 8 bytes, head"},
}

// touch records which parties the transaction that has just ended touched, using its undo list. asker is its sender, or
// "" for time-driven work. The statement entries are created only at the end of the block, because they include the
// leaf hashes of its log entries, and the first log entry includes their count.
func touch(x *rule.Tx, asker string) {
	all := x.Touches
	if asker != "" {
		mixSalt(x, x.Verified.Body().Salt)
		all = append(all, rule.Touch{Party: asker})
	}
	for _, u := range x.Undo {
		if u.Cell.Touched {
			continue // written more than once
		}
		if party, ok := rule.PartyOf(u.Cell.Key); ok {
			u.Cell.Touched = true
			all = append(all, rule.Touch{Party: party, Key: u.Cell.Key, Value: u.Cell.Value})
		}
	}
	for _, u := range x.Undo {
		u.Cell.Touched = false
	}
	x.Touches, all = all, all[len(x.Touches):]
	slices.SortFunc(all, func(a, b rule.Touch) int {
		return cmp.Or(strings.Compare(a.Party, b.Party), strings.Compare(a.Key, b.Key))
	})
	x.Touched = append(x.Touched, all)
}

// intoStatements appends the log entry with this index and leaf hash to the statement of every party in touches, which
// must be sorted by party.
func intoStatements(x *rule.Tx, touches []rule.Touch, index uint64, leaf proof.Hash) {
	for rest := touches; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Party == rest[0].Party {
			n++
		}
		intoStatement(x, rest[:n], index, leaf)
		rest = rest[n:]
	}
}

// intoStatement appends an entry to the statement of the one party in touches. It updates the statement's size and
// head, and adds a history node with the new head and the written values.
func intoStatement(x *rule.Tx, touches []rule.Touch, index uint64, leaf proof.Hash) {
	entry := append(x.Entry[:0], make([]byte, hashBytes)...)
	for _, t := range touches {
		if t.Key != "" {
			entry = proof.AppendPut(entry, t.Key, t.Value)
		}
	}
	x.Entry = entry
	c := x.At(rule.KeyOf1(x.Key(), rangeStatement, touches[0].Party))
	size, head := decodeStatement(c.Value)
	head = proof.StatementHead(head, proof.StatementEntry{Index: index, Leaf: leaf, Puts: entry[hashBytes:]})
	x.Set(c, append(binary.BigEndian.AppendUint64(x.Room(statementBytes)[:0], size+1), head[:]...))
	copy(entry, head[:])
	addNode(x, c.Trail(), index, entry)
}

// statementBytes is the length of a statement's record, which holds the number of entries and the head hash.
const statementBytes = 8 + len(proof.Hash{})

func decodeStatement(b []byte) (size uint64, head proof.Hash) {
	if b == nil {
		return 0, head
	}
	if len(b) != statementBytes {
		panic(fmt.Sprintf("state: a statement's record has %d bytes", len(b)))
	}
	return binary.BigEndian.Uint64(b), proof.Hash(b[8:])
}

// Statement is one page of a party's statement, the hash-chained list of the transactions that touched the party.
type Statement struct {
	Size    uint64     // how many entries the whole statement has
	Head    proof.Hash // the hash chain over all entries: see proof.StatementHead
	Entries []proof.StatementEntry
}

// entries returns the trail (the links into the history file) that leads to the entries of a party's statement.
func (r *reader) entries(party string) (t rule.Trail, err error) {
	b, err := getFrom(r.store, rule.KeyOf1(nil, rangeStatement, party))
	if err != nil {
		return t, err
	}
	return rule.TrailOf(rangeStatement, b)
}

// Touched reports whether the log entry with an index is in a party's statement. It can search, because a statement is
// ordered by log index.
func (r *reader) Touched(party string, index uint64) (bool, error) {
	trail, err := r.entries(party)
	if err != nil {
		return false, err
	}
	n, ok, err := findNode(r.store, trail, func(n *node) bool { return n.stamp <= index })
	return ok && n.stamp == index, err
}

// Statement returns up to limit entries of a party's statement, skipping the first after entries. The statement is
// empty if the party does not exist or no transaction has touched it.
func (r *reader) Statement(party string, after uint64, limit int) (s Statement, err error) {
	b, err := r.get(rule.KeyOf1(nil, rangeStatement, party))
	if err != nil {
		return s, err
	}
	if s.Size, s.Head = decodeStatement(b); after >= s.Size {
		return s, nil
	}
	failed := func(err error) (Statement, error) {
		return s, fmt.Errorf("state: read the statement of %s: %w", party, err)
	}
	trail, err := r.entries(party)
	if err != nil {
		return failed(err)
	}
	last := after + min(uint64(limit), s.Size-after)
	n, ok, err := findNode(r.store, trail, func(n *node) bool { return n.number() <= last })
	for ; ok && err == nil; n, err = readNode(r.store, n.before.Last[0]) {
		leaf, placeErr := readLocations(r.store, n.stamp, 1)
		if placeErr != nil {
			return failed(placeErr)
		}
		s.Entries = append(s.Entries, proof.StatementEntry{Index: n.stamp, Leaf: leaf[0].leaf, Puts: n.payload[hashBytes:]})
		if n.number() == after+1 {
			break
		}
	}
	if got := uint64(len(s.Entries)); err == nil && got != last-after {
		err = fmt.Errorf("%d entries behind entry %d, not %d", got, after, last-after)
	}
	if err != nil {
		return failed(err)
	}
	slices.Reverse(s.Entries)
	return s, nil
}

// FreezeHolder returns the party whose allowances the freeze with this document number holds; "" if there is none.
func (v *View) FreezeHolder(document string) (string, error) {
	var r tx.FreezeRecord
	err := v.lookUp(&r, document)
	return r.Party, err
}

// FreezeShortfall returns the units that the freeze with this document number could not take because they were already
// sold.
func (v *View) FreezeShortfall(document string) (tx.FreezeShortfall, error) {
	var s tx.FreezeShortfall
	err := v.lookUp(&s, document)
	return s, err
}

// Pledgor returns the party that made the pledge with this registration number; "" if there is none.
func (v *View) Pledgor(registration string) (string, error) {
	var r tx.PledgeRecord
	err := v.lookUp(&r, registration)
	return r.Pledgor, err
}

// lookUp decodes the record with the key name from the key range of into's message type. It leaves into unchanged if
// there is no such record.
func (v *View) lookUp(into rule.Message, name string) error {
	b, err := v.get(rule.KeyOf1(nil, rule.RangeOfMessage(into), name))
	if err != nil {
		return err
	}
	return into.Unmarshal(b)
}
