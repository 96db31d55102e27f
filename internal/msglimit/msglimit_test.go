package msglimit

import (
	"bytes"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

func nested(depth int) *descriptorpb.DescriptorProto {
	if depth == 1 {
		return &descriptorpb.DescriptorProto{}
	}
	return &descriptorpb.DescriptorProto{NestedType: []*descriptorpb.DescriptorProto{nested(depth - 1)}}
}

func empties(n int) *descriptorpb.DescriptorProto {
	m := &descriptorpb.DescriptorProto{}
	for range n {
		m.NestedType = append(m.NestedType, &descriptorpb.DescriptorProto{})
	}
	return m
}

func TestBothEncodingsHaveTheSameLimits(t *testing.T) {
	limits := Limits{Items: 10, Depth: 4, Escapes: 200}
	inner := func(n int) proto.Message {
		return &descriptorpb.SourceCodeInfo{Location: []*descriptorpb.SourceCodeInfo_Location{{Path: make([]int32, n)}}}
	}
	for name, c := range map[string]struct {
		message proto.Message
		refusal string
	}{
		"10 strings":                 {&descriptorpb.DescriptorProto{ReservedName: make([]string, 10)}, ""},
		"11 strings":                 {&descriptorpb.DescriptorProto{ReservedName: make([]string, 11)}, "at most 10"},
		"10 packed numbers":          {&descriptorpb.SourceCodeInfo_Location{Path: []int32{-1, 300, 9: 0}}, ""},
		"11 packed numbers":          {&descriptorpb.SourceCodeInfo_Location{Path: make([]int32, 11)}, "at most 10"},
		"two lists of 6":             {&descriptorpb.SourceCodeInfo_Location{Path: make([]int32, 6), Span: make([]int32, 6)}, "at most 10"},
		"10 empty messages":          {empties(10), ""},
		"11 empty messages":          {empties(11), "at most 10"},
		"a message with 9 numbers":   {inner(9), ""},
		"a message with 10 numbers":  {inner(10), "at most 10"},
		"4 levels":                   {nested(4), ""},
		"5 levels":                   {nested(5), "at most 4 levels"},
		"punctuation inside strings": {&descriptorpb.DescriptorProto{Name: proto.String(strings.Repeat(`\",{[`, 50) + `\`)}, ""},
	} {
		binary, e1 := proto.Marshal(c.message)
		text, e2 := protojson.MarshalOptions{Multiline: true}.Marshal(c.message)
		if e1 != nil || e2 != nil {
			t.Fatal(e1, e2)
		}
		for encoding, err := range map[string]error{
			"binary": limits.CheckProto(c.message.ProtoReflect().Descriptor(), binary), "JSON": limits.CheckJSON(text),
		} {
			if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%s as %s: %v, want %q", name, encoding, err, c.refusal)
			}
		}
	}
}

func TestMalformedInput(t *testing.T) {
	limits, d := Limits{Items: 10, Depth: 4, Escapes: 200}, nested(1).ProtoReflect().Descriptor()
	for _, data := range [][]byte{{0x0a}, {0x0a, 0x05, 1}, {0xff}, {0x0c}, {0x1a, 0x01, 0x0a}, bytes.Repeat([]byte{0x0b}, 1000)} {
		if err := limits.CheckProto(d, data); err == nil || !strings.Contains(err.Error(), "not a valid protobuf") {
			t.Errorf("%.8x: %v", data, err)
		}
	}
	if err := limits.CheckJSON([]byte("[[[[[")); err == nil {
		t.Error("five nested lists pass")
	}
	if err := limits.CheckJSON([]byte(`{"a":"` + strings.Repeat(`\n`, 201) + `"}`)); err == nil {
		t.Error("201 escapes pass")
	}
	for _, text := range []string{"", "{", `{"a`, `{"a\`} {
		if err := limits.CheckJSON([]byte(text)); err != nil {
			t.Errorf("%q is for the parser to refuse: %v", text, err)
		}
	}
}
