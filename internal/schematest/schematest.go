// Package schematest generates test cases from the schema in proto/carbonledger/tx/v1, for the decoders that are not
// written in Go: the browser's (cli/web) and Python's (test/foreign). Every message, field and operation is found by
// reflection, so that a new one is covered without a change here. Go's decoder supplies the expected verdicts.
package schematest

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"reflect"
	"slices"
	"testing"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Case is one input for a decoder. Its JSON form omits the expected result.
type Case struct {
	Name string `json:"-"`
	Hex  string `json:"hex"`
	// Message is the type of the input. If it is empty, the input is a transaction: verify it under the hash Genesis,
	// and return its body.
	Message string `json:"message"`
	Genesis string `json:"genesis"`
	// Want is nil if the input must be refused.
	Want map[string]any `json:"-"`
}

// Result is a decoder's answer to a Case.
type Result struct {
	// Value has each field by its name in the schema. Numbers, enumerations and booleans are decimal strings, bytes are
	// hexadecimal, a repeated field is a list, and an absent message is null.
	Value map[string]any `json:"value"`
	// Refusal is set if the decoder refused the input.
	Refusal string `json:"refusal"`
}

// Cases returns every message in every variant, non-canonical encodings of every repeated number, and every operation
// with each of its texts, bytes and enumerations at and beyond the limits.
func Cases(t *testing.T) (all []Case) {
	t.Helper()
	for _, kind := range messageTypes(t) {
		for _, v := range variants {
			for _, m := range instances(t, kind, v) {
				raw := marshal(t, m)
				if !canonical(t, kind, raw) {
					t.Fatalf("Go refuses its own encoding of %s", m)
				}
				all = append(all, Case{
					Name: fmt.Sprintf("%s, %s", kind.Name(), v), Message: kind.Name(), Hex: hex.EncodeToString(raw), Want: values(m),
				})
			}
		}
		all = append(all, misencodedLists(t, kind)...)
	}
	return append(all, limitCases(t)...)
}

// Check compares a decoder's results with Go's.
func Check(t *testing.T, cases []Case, results []Result) {
	t.Helper()
	if len(results) != len(cases) {
		t.Fatalf("%d results for %d cases", len(results), len(cases))
	}
	refused := 0
	for i, c := range cases {
		switch got := results[i]; {
		case c.Want == nil && got.Refusal == "":
			t.Errorf("%s: accepted, but Go refuses it", c.Name)
		case c.Want == nil:
			refused++
		case got.Refusal != "":
			t.Errorf("%s: refused, but Go accepts it: %s", c.Name, got.Refusal)
		case !reflect.DeepEqual(got.Value, c.Want):
			t.Errorf("%s:\n got %v\nwant %v", c.Name, got.Value, c.Want)
		}
	}
	t.Logf("%d cases, of which %d were rightly refused", len(cases), refused)
}

// messageTypes returns the Go types of all messages of the schema, sorted by name.
func messageTypes(t *testing.T) (all []reflect.Type) {
	t.Helper()
	var names []string
	gogoproto.GogoResolver.RangeFiles(func(f protoreflect.FileDescriptor) bool {
		for i := 0; f.Package() == "carbonledger.tx.v1" && i < f.Messages().Len(); i++ {
			names = append(names, string(f.Messages().Get(i).FullName()))
		}
		return true
	})
	if !slices.Contains(names, "carbonledger.tx.v1.OutcomeRecord") {
		t.Fatalf("the schema is not registered: found only %v", names)
	}
	slices.Sort(names)
	for _, name := range names {
		all = append(all, gogoproto.MessageType(name).Elem())
	}
	return all
}

// marshal encodes an addressable message.
func marshal(t *testing.T, m reflect.Value) []byte {
	t.Helper()
	raw, err := m.Addr().Interface().(gogoproto.Marshaler).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// canonical applies the rule of package tx: decoding and encoding again must give the same bytes.
func canonical(t *testing.T, kind reflect.Type, raw []byte) bool {
	t.Helper()
	m := reflect.New(kind)
	return m.Interface().(gogoproto.Unmarshaler).Unmarshal(raw) == nil && bytes.Equal(marshal(t, m.Elem()), raw)
}
