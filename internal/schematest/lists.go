package schematest

import (
	"encoding/hex"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
)

// misencodedLists returns the encodings of a message's repeated numbers that Protocol Buffers allows or that are damaged,
// and that the canonical encoding excludes.
func misencodedLists(t *testing.T, kind reflect.Type) (all []Case) {
	t.Helper()
	m := instances(t, kind, ordinary)[0]
	raw := marshal(t, m)
	for _, f := range fields(m) {
		if !f.Repeated || f.Wire != "varint" {
			continue
		}
		number := protowire.Number(f.Tag)
		packed := func(items ...byte) []byte {
			return protowire.AppendBytes(protowire.AppendTag(nil, number, protowire.BytesType), items)
		}
		unpacked := append(protowire.AppendTag(nil, number, protowire.VarintType), 1)
		if !canonical(t, kind, replaceField(raw, number, packed(1, 1))) {
			t.Fatalf("%s.%s is not packed, as docs/format.md says it is", kind.Name(), f.OrigName)
		}
		forms := map[string][]byte{
			"unpacked":              unpacked,
			"unpacked, twice":       slices.Concat(unpacked, unpacked),
			"packed, then unpacked": slices.Concat(packed(1), unpacked),
			"split":                 slices.Concat(packed(1), packed(1)),
			"empty":                 packed(),
			"empty, then packed":    slices.Concat(packed(), packed(1)),
			"item not minimal":      packed(1, 0x81, 0x00),
			"length not minimal":    append(protowire.AppendTag(nil, number, protowire.BytesType), 0x81, 0x00, 1),
			"last item without end": packed(1, 0x81),
			"item beyond its list":  append(packed(1, 0x81), 1),
			"item of 65 bits":       packed(0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x02),
		}
		switch f.value.Type().Elem().Kind() {
		case reflect.Int32:
			forms["-1 in 32 bits"] = packed(0xff, 0xff, 0xff, 0xff, 0x0f)
			fallthrough
		case reflect.Uint32, reflect.Bool:
			forms["item of 33 bits"] = packed(protowire.AppendVarint(nil, 1<<32+1)...)
		}
		for _, form := range slices.Sorted(maps.Keys(forms)) {
			name, changed := fmt.Sprintf("%s.%s, %s", kind.Name(), f.OrigName, form), replaceField(raw, number, forms[form])
			if canonical(t, kind, changed) {
				t.Fatalf("%s: Go accepts it", name)
			}
			all = append(all, Case{Name: name, Message: kind.Name(), Hex: hex.EncodeToString(changed)})
		}
	}
	return all
}

// replaceField returns a canonical message with other bytes in place of one field.
func replaceField(raw []byte, number protowire.Number, with []byte) (out []byte) {
	for len(raw) > 0 {
		found, _, size := protowire.ConsumeField(raw)
		if found == number {
			out = append(out, with...)
		} else {
			out = append(out, raw[:size]...)
		}
		raw = raw[size:]
	}
	return out
}
