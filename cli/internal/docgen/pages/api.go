package pages

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"carbonledger/node/api/asjson"
	_ "carbonledger/node/api/modules" // their routes

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

const protoPackage = "carbonledger."

// readProtos returns the project's own files of a compiled image, sorted by path.
func readProtos(image io.Reader) ([]protoreflect.FileDescriptor, error) {
	raw, err := io.ReadAll(image)
	if err != nil {
		return nil, err
	}
	var set descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal(raw, &set); err != nil {
		return nil, err
	}
	files, err := protodesc.NewFiles(&set)
	if err != nil {
		return nil, err
	}
	var own []protoreflect.FileDescriptor
	for f := range files.RangeFiles {
		if strings.HasPrefix(string(f.Package()), protoPackage) {
			own = append(own, f)
		}
	}
	slices.SortFunc(own, func(a, b protoreflect.FileDescriptor) int { return strings.Compare(a.Path(), b.Path()) })
	return own, nil
}

// each iterates over a list of descriptors.
func each[D any](list interface {
	Len() int
	Get(int) D
}) func(func(D) bool) {
	return func(yield func(D) bool) {
		for i := 0; i < list.Len() && yield(list.Get(i)); i++ {
		}
	}
}

func apiPage(files []protoreflect.FileDescriptor) *page {
	p := newPage("API reference", "the `.proto` files")
	p.paragraph("A validator serves these methods over gRPC at `--api-listen`, and as JSON at `--http-listen`: " +
		"every unary method at `POST /SERVICE/METHOD`, and most queries at a `GET` route as well. " +
		"Start with the [HTTP API](http-api.md) or the [Go client](go-client.md). " +
		"[Read access](read-access.md) says who may call what.")
	p.paragraph("Money is in fen (0.01 yuan), allowances in tonnes, and instants in milliseconds since 1970. " +
		"Days are numbers such as 20240102. In JSON, 64-bit integers are strings.")
	for _, f := range files {
		for s := range each(f.Services()) {
			describeService(p, s)
		}
	}
	for _, f := range files {
		p.paragraph("## " + f.Path())
		describeTypes(p, f.Messages(), f.Enums())
	}
	return p
}

func describeService(p *page, s protoreflect.ServiceDescriptor) {
	p.paragraph("## Service " + string(s.FullName()))
	p.paragraph(comment(s))
	var rows [][]string
	for m := range each(s.Methods()) {
		var routes []string
		for _, r := range asjson.Routes {
			if r.Method == string(m.Name()) {
				routes = append(routes, literal(r.Path))
			}
		}
		in, out := link(m.Input()), link(m.Output())
		if m.IsStreamingClient() {
			in = "stream " + in
		}
		if m.IsStreamingServer() {
			out = "stream " + out
		}
		rows = append(rows, []string{literal(string(m.Name())), in + " → " + out, strings.Join(routes, ", "), comment(m)})
	}
	p.table([]string{"Method", "Request and response", "GET route", "Description"}, rows)
}

func describeTypes(p *page, messages protoreflect.MessageDescriptors, enums protoreflect.EnumDescriptors) {
	for m := range each(messages) {
		p.paragraph("### " + title(m))
		p.paragraph(comment(m))
		var rows [][]string
		for f := range each(m.Fields()) {
			rows = append(rows, []string{literal(string(f.Name())), fmt.Sprint(f.Number()), typeOf(f), comment(f)})
		}
		if len(rows) == 0 {
			p.paragraph("No fields.")
		}
		p.table([]string{"Field", "Number", "Type", "Description"}, rows)
		describeTypes(p, m.Messages(), m.Enums())
	}
	for e := range each(enums) {
		p.paragraph("### " + title(e))
		p.paragraph(comment(e))
		var rows [][]string
		for v := range each(e.Values()) {
			rows = append(rows, []string{literal(string(v.Name())), fmt.Sprint(v.Number()), comment(v)})
		}
		p.table([]string{"Value", "Number", "Description"}, rows)
	}
}

func typeOf(f protoreflect.FieldDescriptor) string {
	name := f.Kind().String()
	if f.Message() != nil {
		name = link(f.Message())
	} else if f.Enum() != nil {
		name = link(f.Enum())
	}
	if f.IsList() {
		return "repeated " + name
	}
	if one := f.ContainingOneof(); one != nil && !one.IsSynthetic() {
		return fmt.Sprintf("%s (oneof %s)", name, one.Name())
	}
	return name
}

// title is a type's heading, such as "tx v1 Receipt". It has no dots, on whose anchors Markdown renderers disagree.
func title(d protoreflect.Descriptor) string {
	return strings.ReplaceAll(strings.TrimPrefix(string(d.FullName()), protoPackage), ".", " ")
}

func link(d protoreflect.Descriptor) string {
	if !strings.HasPrefix(string(d.FullName()), protoPackage) {
		return string(d.FullName())
	}
	return fmt.Sprintf("[%s](#%s)", d.Name(), strings.ToLower(strings.ReplaceAll(title(d), " ", "-")))
}

// comment is the comment of a declaration as Markdown, with its paragraphs.
func comment(d protoreflect.Descriptor) string {
	at := d.ParentFile().SourceLocations().ByDescriptor(d)
	var paragraphs []string
	for paragraph := range strings.SplitSeq(at.LeadingComments+"\n\n"+at.TrailingComments, "\n\n") {
		if text := strings.Join(strings.Fields(paragraph), " "); text != "" {
			paragraphs = append(paragraphs, escape(text))
		}
	}
	return strings.Join(paragraphs, "\n\n")
}
