// Package figure turns the ledger's records into labelled figures, and decides who may read each. It knows kinds of
// records, but no operation. No hash depends on it.
package figure

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"

	"carbonledger/state/rule"
	"carbonledger/tx"
)

// Kind describes the records of one range.
type Kind struct {
	// name is the kind in answers; empty if the records have no figures.
	name string
	// method is the query whose read rights apply to a record, or public. Empty leaves it to those who read everything.
	method string
	// list adds the figures of a record to a sheet. The value is empty if the record does not exist.
	list func(s *sheet, value []byte)
	// whole is set if answers also have the record itself.
	whole bool
	// appended records are only added under the next number. No rule reads one, so no result depends on them.
	appended bool
	// Transient records change too often for their earlier values to be kept.
	Transient bool
	// Balance is set for records that operations add to and take from, but never replace.
	Balance bool

	record rule.Record
}

// public stands for the method of records that anybody may read.
const public = "public"

// Shown reports whether answers have something of such a record.
func (k *Kind) Shown() bool { return k.list != nil || k.whole }

// Of returns the kind of a key's record.
func Of(key string) *Kind { return &byRange()[key[0]] }

var byRange = sync.OnceValue(func() *[256]Kind {
	var all [256]Kind
	declared := declarations()
	for _, r := range rule.Records() {
		all[r.Range] = declared[r.Name]
		all[r.Range].record = r
	}
	return &all
})

// entry is a figure at one moment.
type entry struct {
	name, party, subject string
	chinese, english     string
	unit, value          string
	// zero is set for a value that is not worth showing beside none.
	zero bool
	audience
}

// audience says who may read a figure.
type audience struct {
	method string
	// partial figures are in the part that the method shows of other parties' records.
	partial bool
}

// sheet collects the figures of one record.
type sheet struct {
	key string
	// ledger has the present state, for figures that also depend on other records.
	ledger *rule.Tx
	facts  rule.Facts
	// newest is the later of the two values that are being compared.
	newest []byte

	// The following apply to the figures that are added next. The titles replace %v in their labels.
	party, subject             string
	chineseTitle, englishTitle string
	audience

	entries []entry
}

// about names the record. The titles are formats for the parts of the subject.
func (s *sheet) about(party, chinese, english string, subject ...any) {
	s.party, s.subject = party, strings.TrimSuffix(fmt.Sprintln(subject...), "\n")
	s.chineseTitle, s.englishTitle = fmt.Sprintf(chinese, subject...), fmt.Sprintf(english, subject...)
}

// account is the ID of a party as a value.
type account string

// setting is the value of a parameter.
type setting string

// add enters a figure. Its unit follows from the value's type.
func (s *sheet) add(name, chinese, english string, value any) {
	e := entry{
		name: name, party: s.party, subject: s.subject, audience: s.audience,
		chinese: strings.Replace(chinese, "%v", s.chineseTitle, 1),
		english: strings.Replace(english, "%v", s.englishTitle, 1),
	}
	v := reflect.ValueOf(value)
	e.unit, e.zero = cmp.Or(units[v.Type()], v.Type().Name()), v.IsZero()
	_, enumeration := value.(interface{ EnumDescriptor() ([]byte, []int) })
	switch {
	case e.zero && (e.unit == "day" || e.unit == "instant"):
	case v.CanInt() && !enumeration:
		e.value = strconv.FormatInt(v.Int(), 10)
	case v.CanUint():
		e.value = strconv.FormatUint(v.Uint(), 10)
	default:
		e.value = fmt.Sprint(value)
	}
	s.entries = append(s.entries, e)
}

// addIfSet is add for a value whose zero means that there is none.
func (s *sheet) addIfSet(name, chinese, english string, value any) {
	if !reflect.ValueOf(value).IsZero() {
		s.add(name, chinese, english, value)
	}
}

// shortHash is the beginning of a hash, or "" for none.
func shortHash(sum []byte) string { return hex.EncodeToString(sum[:min(len(sum), 8)]) }

// fingerprint represents values that are too many to list, so that a change of them is noticed. It is "" for none.
func fingerprint(m rule.Message) string {
	encoded := rule.Encode(nil, m)
	if len(encoded) == 0 {
		return ""
	}
	sum := sha256.Sum256(encoded)
	return shortHash(sum[:])
}

var units = map[reflect.Type]string{
	reflect.TypeFor[tx.Tonnes](): "t", reflect.TypeFor[tx.Fen](): "fen", reflect.TypeFor[tx.Day](): "day",
	reflect.TypeFor[tx.Instant](): "instant", reflect.TypeFor[tx.Right](): "rights", reflect.TypeFor[bool](): "flag",
	reflect.TypeFor[int64](): "count", reflect.TypeFor[uint32](): "count", reflect.TypeFor[string](): "text",
	reflect.TypeFor[account](): "party", reflect.TypeFor[setting](): "parameter",
}

// message adapts a function that lists the figures of a decoded record. An absent record has none.
func message[M any, P interface {
	*M
	rule.Message
}](list func(*sheet, *M)) func(*sheet, []byte) {
	return func(s *sheet, value []byte) {
		if len(value) > 0 {
			m := new(M)
			rule.Decode(value, P(m))
			list(s, m)
		}
	}
}

// keyPart returns the first part of a key that has one of the names, or "". No text before it may contain a space.
func keyPart(key string, names ...string) string {
	_, text, _ := rule.Describe([]byte(key), nil)
	parts := strings.Split(text, " ")
	for i, name := range strings.Split(Of(key).record.Key, " ") {
		if i < len(parts) && slices.Contains(names, name) {
			return parts[i]
		}
	}
	return ""
}
