package rule

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"carbonledger/tx"
)

// Record says what lies in a range of the key space. What people are shown of a record, whose
// statement it is in, and whether its past is kept all follow from here.
type Record struct {
	// Range is the byte with which its keys begin. What follows is in the order in which lists
	// show it. A range keeps its number for ever.
	Range byte
	Name  string
	// Key has a word for each part behind the range. A year, a day, a number and a height are
	// big endian, an id and bytes are what they are, and every other part is text, with a zero
	// byte between it and the next: ids and codes hold none.
	Key string
	// Owner is the part that is the party in whose name the record stands; "": nobody's.
	Owner string
	Past  Past
	// Parties returns the parties whose lists show a record, given its Message. Nil means the Owner alone. A record
	// with neither appears only in public lists, and for readers who see every party. No hash depends on Parties.
	Parties func(Message) []string
	// Check, if set, can refuse an operation that has written the record. before is its value when the operation began.
	// An opening position is not checked.
	Check func(x *Tx, c *Cell, before []byte) *tx.Rejection

	// What it holds: a message, numbers of 8 bytes, which are named, or something else.
	Message func() Message
	Numbers string
	Value   string
}

// A is a record's message: A[tx.Party].
func A[M any, P interface {
	*M
	Message
}]() Message {
	return P(new(M))
}

// Past is whether each block's value of a record is kept.
type Past int

const (
	// Kept: people ask for it with a date.
	Kept Past = 1 + iota
	// KeptAndProven: state proofs are about it too. Another such range changes the ledger.
	KeptAndProven
)

// What declareRecord makes of all subjects' records.
var (
	ranges  [256]Record
	rangeOf = map[reflect.Type]byte{}
	owners  [256]owner
	// ChosenRanges are those that state proofs are about, in order.
	ChosenRanges []byte
)

// RangeOf is where the records of a message lie.
func RangeOf[M any]() byte { return rangeOf[reflect.TypeFor[M]()] }

// RangeOfMessage is RangeOf for a message at hand: RangeOfMessage(&tx.Party{}).
func RangeOfMessage(message any) byte { return rangeOf[reflect.TypeOf(message).Elem()] }

// declareRecord takes a range into the tables. Two records in one range would be a bug that
// no ledger survives.
func declareRecord(r *Record) {
	if IsLocal(r.Range) {
		panic(fmt.Sprintf("state: the range %02x of %q is local", r.Range, r.Name))
	}
	if ranges[r.Range].Name != "" {
		panic(fmt.Sprintf("state: the range %02x is of %q and of %q", r.Range, ranges[r.Range].Name, r.Name))
	}
	ranges[r.Range], owners[r.Range] = *r, ownerOf(r)
	if r.Message != nil {
		rangeOf[reflect.TypeOf(r.Message()).Elem()] = r.Range
	}
	if r.Past == KeptAndProven {
		ChosenRanges = append(ChosenRanges, r.Range)
		slices.Sort(ChosenRanges)
	}
}

// Records is the key space, in the order of the ranges.
func Records() []Record {
	return slices.DeleteFunc(slices.Clone(ranges[:]), func(r Record) bool { return r.Name == "" })
}

// owner is where a record's key has the party in whose name it stands.
type owner struct {
	behind int  // bytes before the first text
	second bool // it is the second text, not the first
	any    bool
}

func ownerOf(r *Record) (o owner) {
	text := 0
	for part := range strings.FieldsSeq(r.Key) {
		if part == r.Owner {
			o.any, o.second = true, text == 1
		}
		switch size := sizes[part]; {
		case size == 0:
			text++
		case text == 0:
			o.behind += size
		}
	}
	return o
}

// sizes of the parts of keys that are no text.
var sizes = map[string]int{"year": 4, "day": 4, "number": 8, "height": 8, "id": 32}

// PartyOf is in whose name a record stands, false for records of nobody's.
func PartyOf(key string) (party string, ok bool) {
	o := &owners[key[0]]
	if !o.any {
		return "", false
	}
	party, next := CutKey(key[1+o.behind:])
	if o.second {
		party, _ = CutKey(next)
	}
	return party, true
}

// Begin is what the keys of a party's records in a range begin with: "" where its id stands further
// behind. Keys of a party whose id goes on after this one begin with it too.
func Begin(r byte, party string) string {
	if o := &owners[r]; o.any && o.behind == 0 && !o.second {
		return party
	}
	return ""
}

// Chosen reports whether state proofs are about the records of a range.
func Chosen(r byte) bool { return ranges[r].Past == KeptAndProven }

// Versioned reports whether every block's value of a range's records is kept: of the chosen
// ones, and of what their queries read beside them.
func Versioned(r byte) bool { return ranges[r].Past != 0 }
