package tx

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	gogoproto "github.com/cosmos/gogoproto/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
)

const protoPackage = "carbonledger.tx.v1"

// release is the newest frozen set of test/compat, and releasedVersion the protocol version that it closed.
const (
	release         = "5d08354b"
	releasedVersion = 5
)

// releasedNames reads the messages, enumerations, fields and values of the release: "Name" and "Name NUMBER".
func releasedNames(t *testing.T) map[string]bool {
	text, err := os.ReadFile("../test/compat/testdata/" + release + "/surface/proto.txt")
	if err != nil {
		t.Fatal(err)
	}
	names := map[string]bool{}
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, protoPackage+"."); ok {
			words := strings.Fields(rest)
			names[words[0]] = true
			names[strings.Join(words[:min(2, len(words))], " ")] = true
		}
	}
	return names
}

// reachable adds the messages and enumerations that a message can contain.
func reachable(m protoreflect.MessageDescriptor, seen map[string]protoreflect.Descriptor) {
	if seen[string(m.Name())] != nil {
		return
	}
	seen[string(m.Name())] = m
	for i := range m.Fields().Len() {
		switch f := m.Fields().Get(i); {
		case f.Message() != nil:
			reachable(f.Message(), seen)
		case f.Enum() != nil:
			seen[string(f.Enum().Name())] = f.Enum()
		}
	}
}

func descriptorsFrom(t *testing.T, messages ...string) map[string]protoreflect.Descriptor {
	seen := map[string]protoreflect.Descriptor{}
	for _, name := range messages {
		d, err := gogoproto.HybridResolver.FindDescriptorByName(protoreflect.FullName(protoPackage + "." + name))
		if err != nil {
			t.Fatal(err)
		}
		reachable(d.(protoreflect.MessageDescriptor), seen)
	}
	return seen
}

// unreleased lists, as the version table names them, the fields and values that released types have gained.
func unreleased(released map[string]bool, types map[string]protoreflect.Descriptor) (names []string) {
	for name, d := range types {
		if !released[name] {
			continue
		}
		switch d := d.(type) {
		case protoreflect.MessageDescriptor:
			for i := range d.Fields().Len() {
				switch f := d.Fields().Get(i); {
				case released[fmt.Sprint(name, " ", f.Number())]:
				case name == "Operation":
					names = append(names, string(f.Message().Name()))
				default:
					names = append(names, name+"."+string(f.Name()))
				}
			}
		case protoreflect.EnumDescriptor:
			for i := range d.Values().Len() {
				if v := d.Values().Get(i); !released[fmt.Sprint(name, " ", v.Number())] {
					names = append(names, name+"."+string(v.Name()))
				}
			}
		}
	}
	return names
}

// TestVersionTableIsComplete fails for anything that a transaction can contain and the release lacks, unless the
// version table gives it the next protocol version.
func TestVersionTableIsComplete(t *testing.T) {
	released := releasedNames(t)
	added := unreleased(released, descriptorsFrom(t, "Body", "OrderBody"))
	for _, name := range added {
		if additions[name] != releasedVersion+1 {
			t.Errorf("%s is not in protocol version %d: give it version %d in version.go; "+
				"an operation gets its version from its number and firstOperations", name, releasedVersion, releasedVersion+1)
		}
	}
	for name, version := range additions {
		if version > releasedVersion && !slices.Contains(added, name) {
			t.Errorf("the version table lists %s, which is not an addition to what a transaction can contain", name)
		}
	}
	checkUngated(t, released)
}

// TestReleasedAdditions pins the version table's entries of each released version. A release only adds lines to the file.
func TestReleasedAdditions(t *testing.T) {
	text, err := os.ReadFile("testdata/additions.txt")
	if err != nil {
		t.Fatal(err)
	}
	pinned := strings.Split(strings.TrimSpace(string(text)), "\n")
	var lines []string
	for name, version := range additions {
		if version <= releasedVersion {
			lines = append(lines, fmt.Sprint(version, " ", name))
		}
	}
	for _, line := range lines {
		if !slices.Contains(pinned, line) {
			t.Errorf("testdata/additions.txt lacks this entry of a released version: %s", line)
		}
	}
	for _, line := range pinned {
		if !slices.Contains(lines, line) {
			t.Errorf("the version table has lost: %s", line)
		}
	}
}

// checkUngated fails for additions that the version gate cannot hide from a release.
func checkUngated(t *testing.T, released map[string]bool) {
	// The gate looks at operations only.
	for _, name := range []string{"Transaction", "Signature", "Body", "Block"} {
		for _, field := range unreleased(released, map[string]protoreflect.Descriptor{name: descriptorsFrom(t, name)[name]}) {
			t.Errorf("%s: older programs cannot decode this field, and the version gate does not cover it", field)
		}
	}
	// An older program records its refusal of a page that it cannot decode, so the gate cannot hide a change here.
	for _, name := range unreleased(released, descriptorsFrom(t, "OpeningPage", "EditionContent")) {
		t.Errorf("%s changes what a page of an opening position or an edition can contain: add a new operation instead", name)
	}
}

// TestAddedFieldsAreOptional: a message field that is not a pointer is always encoded, which would change the bytes
// of old transactions and records.
func TestAddedFieldsAreOptional(t *testing.T) {
	released := releasedNames(t)
	for name := range released {
		message := gogoproto.MessageType(protoPackage + "." + name)
		if message == nil {
			continue
		}
		for i := range message.Elem().NumField() {
			f := message.Elem().Field(i)
			tag := strings.Split(f.Tag.Get("protobuf"), ",")
			if len(tag) > 1 && !released[name+" "+tag[1]] && f.Type.Kind() == reflect.Struct {
				t.Errorf("%s.%s is new and always encoded: remove nullable = false", name, f.Name)
			}
		}
	}
}

func TestRequiredVersion(t *testing.T) {
	// A table that pretends that some names of version 1 came later.
	table := newVersionTable(map[string]uint32{
		"Deposit": 2, "Role.ROLE_COURT": 3, "Sector.SECTOR_STEEL": 4, "ProvenKey.person": 5, "Side.SIDE_SELL": 6,
	})
	key := testKey(t, Ed25519, "trader")
	account := func(o OpenAccount) isOperation_Operation { return &Operation_OpenAccount{&o} }
	for _, c := range []struct {
		name string
		op   isOperation_Operation
		want uint32
	}{
		{"old operation", &Operation_Withdraw{&Withdraw{Party: "a"}}, 1},
		{"new operation", &Operation_Deposit{&Deposit{}}, 2},
		{"old value", account(OpenAccount{Role: Auditor}), 1},
		{"new value", account(OpenAccount{Role: Court}), 3},
		{"new value in a list", account(OpenAccount{MoreSectors: []Sector{Cement, Steel}}), 4},
		{"new field, unset", account(OpenAccount{Keys: []ProvenKey{{Rights: 1}}}), 1},
		{"new field in a nested message", account(OpenAccount{Role: Court, Keys: []ProvenKey{{}, {Person: "p"}}}), 5},
		{"old value in an order", testRegistration(t, Buy, "buyer", key), 1},
		{"new value in an order", testRegistration(t, Sell, "seller", key), 6},
	} {
		alone := Operation{Operation: c.op}
		prepared := Operation{Operation: &Operation_Prepare{&Prepare{Operations: []Operation{{}, alone}}}}
		if a, p := table.operation(&alone), table.operation(&prepared); a != c.want || p != c.want {
			t.Errorf("%s requires version %d, and %d when prepared; want %d", c.name, a, p, c.want)
		}
	}
	for _, o := range everyOperation(t) {
		op := Operation{Operation: o}
		want := max(1, additions[op.Name()])
		message := reflect.ValueOf(o).Elem().Field(0).Elem()
		for i := range message.NumField() {
			if !message.Field(i).IsZero() {
				want = max(want, additions[op.Name()+"."+tagOption(message.Type().Field(i).Tag.Get("protobuf"), "name")])
			}
		}
		if have := op.RequiredVersion(); have != want {
			t.Errorf("%s requires version %d, want %d", op.Name(), have, want)
		}
	}
}
