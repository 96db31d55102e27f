// Command openapi writes openapi.json from the compiled .proto files, which tools/protogen hands it on
// standard input; with "schema", what the verifier in browsers knows of them: see tools/generate.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path"
	"regexp"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"

	"carbonledger/node/api"
	"carbonledger/node/api/asjson"
	_ "carbonledger/node/api/modules" // their routes
)

func main() {
	do := write
	if len(os.Args) == 2 && os.Args[1] == "schema" {
		do = writeSchema
	}
	if err := do(os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "openapi:", err)
		os.Exit(1)
	}
}

type object = map[string]any

// document collects the schemas that its operations need.
type document struct {
	schemas object
	from    map[string]protoreflect.FullName
}

func read(from io.Reader) (*protoregistry.Files, error) {
	image, err := io.ReadAll(from)
	if err != nil {
		return nil, err
	}
	var set descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal(image, &set); err != nil {
		return nil, err
	}
	return protodesc.NewFiles(&set)
}

func write(from io.Reader, to io.Writer) error {
	files, err := read(from)
	if err != nil {
		return err
	}
	names := []string{"carbonledger.api.v1.Ledger"}
	for _, m := range api.Modules() {
		names = append(names, m.Service.ServiceName)
	}
	methods := map[string]protoreflect.MethodDescriptor{}
	for _, name := range names {
		found, err := files.FindDescriptorByName(protoreflect.FullName(name))
		if err != nil {
			return err
		}
		all := found.(protoreflect.ServiceDescriptor).Methods()
		for i := range all.Len() {
			methods[string(all.Get(i).Name())] = all.Get(i)
		}
	}
	service := methods["Submit"].Parent()
	d := &document{schemas: object{"Problem": problem}, from: map[string]protoreflect.FullName{}}
	paths, err := d.paths(methods)
	if err != nil {
		return err
	}
	out := json.NewEncoder(to)
	out.SetEscapeHTML(false)
	out.SetIndent("", " ")
	return out.Encode(object{
		"openapi": "3.1.0",
		"info": object{
			"title": "carbonledger", "version": "1", "license": object{"name": "Apache-2.0", "identifier": "Apache-2.0"},
			"description": said(service) + "\n\nAmounts of money are in fen, allowances in tonnes, instants in milliseconds since 1970, days are numbers such as 20240102. Numbers of 64 bits are strings, as everywhere in protobuf's JSON.",
		},
		// Relative to /v1/openapi.json, so that it also holds behind a proxy that adds a path prefix.
		"servers": []object{{"url": ".."}},
		"paths":   paths,
		"components": object{
			"schemas":         d.schemas,
			"securitySchemes": object{"token": object{"type": "http", "scheme": "bearer", "description": "Made by \"carbonledger token\", or by the party's own program: docs/format.md."}},
		},
		"security": []object{{}, {"token": []string{}}},
	})
}

var problem = object{
	"type": "object", "required": []string{"code", "message", "details"},
	"description": "Why there is no answer. A transaction that the ledger refuses is none of these: it has a receipt.",
	"properties": object{
		"code": object{"type": "string"}, "message": object{"type": "string"},
		"reason":   object{"type": "string", "description": "A word for programs, such as READ_NO_RIGHT."},
		"metadata": object{"type": "object", "additionalProperties": object{"type": "string"}},
		"details":  object{"type": "array", "items": object{"type": "object", "properties": object{"type": object{"type": "string"}, "value": object{"type": "string"}}}},
	},
}

var reasons = object{"type": "object", "required": []string{"reasons"}, "properties": object{"reasons": object{"type": "array", "items": object{
	"type": "object", "required": []string{"number", "name", "en", "zh"},
	"properties": object{"number": object{"type": "integer"}, "name": object{"type": "string"}, "en": object{"type": "string"}, "zh": object{"type": "string"}},
}}}}

var allowStale = object{
	"name": asjson.AllowStale, "in": "query", "schema": object{"type": "boolean"},
	"description": "Accept data from a node that is not current. Such an answer has the header Carbonledger-Problem.",
}

var linearizable = object{
	"name": asjson.Linearizable, "in": "query", "schema": object{"type": "boolean"},
	"description": "See every receipt from before this request, at the cost of a round trip between validators.",
}

var pathFields = regexp.MustCompile(`\{(\w+)\}`)

func (d *document) paths(methods map[string]protoreflect.MethodDescriptor) (object, error) {
	all := object{}
	for _, r := range asjson.Routes {
		m := methods[r.Method]
		if m == nil {
			return nil, fmt.Errorf("%s: there is no method %s", r.Path, r.Method)
		}
		parameters := []object{}
		inPath := map[string]bool{}
		for _, f := range pathFields.FindAllStringSubmatch(r.Path, -1) {
			inPath[f[1]] = true
		}
		for i := range m.Input().Fields().Len() {
			f := m.Input().Fields().Get(i)
			if f.IsList() || f.Message() != nil {
				continue
			}
			p := object{"name": string(f.Name()), "in": "query", "schema": d.parameter(f)}
			if inPath[string(f.Name())] {
				p["in"], p["required"] = "path", true
			}
			if text := said(f); text != "" {
				p["description"] = text
			}
			parameters = append(parameters, p)
		}
		parameters = append(parameters, allowStale, linearizable)
		all[r.Path] = object{"get": object{
			"operationId": lower(r.Method), "tags": []string{"read"}, "description": said(m), "parameters": parameters, "responses": d.responses(m, "application/json"),
		}}
	}
	for _, m := range methods {
		if m.IsStreamingClient() || m.IsStreamingServer() {
			continue
		}
		all["/"+string(m.Parent().FullName())+"/"+string(m.Name())] = object{"post": object{
			"operationId": "call" + string(m.Name()), "tags": []string{"call"}, "description": said(m),
			"requestBody": object{"required": true, "content": object{"application/json": object{"schema": d.message(m.Input(), false)}}},
			"responses":   d.responses(m, "application/json"),
		}}
	}
	all["/v1/reasons"] = object{"get": object{
		"operationId": "reasons", "tags": []string{"read"}, "description": "All reasons for which the ledger refuses a transaction, by the numbers that receipts have.",
		"responses": object{"200": object{"description": "The answer.", "content": object{"application/json": object{"schema": reasons}}}},
	}}
	events := methods["Events"]
	all["/v1/events"] = object{"get": object{
		"operationId": "events", "tags": []string{"read"},
		"description": said(events) + "\n\nServer-sent events: the id of each is its number, its data an Event as JSON.",
		"parameters": []object{
			{"name": "party", "in": "query", "schema": object{"type": "string"}},
			{"name": "after", "in": "query", "schema": object{"type": "string", "format": "uint64"}},
			{"name": "once", "in": "query", "schema": object{"type": "boolean"}},
			allowStale, linearizable,
			{"name": "Last-Event-ID", "in": "header", "description": "In place of after: browsers send it when they come back.", "schema": object{"type": "string", "format": "uint64"}},
		},
		"responses": d.responses(events, "text/event-stream"),
	}}
	for _, f := range api.Feeds() {
		m := methods[path.Base(f.Method)]
		number := object{"type": "string", "format": "uint64"}
		var party []object
		if f.Request != nil {
			party = []object{{"name": "party", "in": "query", "required": true, "schema": object{"type": "string"}}}
		}
		all[f.Route] = object{"get": object{
			"operationId": lower(string(m.Name())), "tags": []string{"read"},
			"description": said(m) + "\n\nServer-sent events: the id of each is its number, its data the event as JSON.",
			"parameters": append(party, []object{
				{"name": "after", "in": "query", "schema": number},
				{"name": "once", "in": "query", "schema": object{"type": "boolean"}},
				allowStale, linearizable,
				{"name": "Last-Event-ID", "in": "header", "description": "Replaces after. Browsers send it when they reconnect.", "schema": number},
			}...),
			"responses": d.responses(m, "text/event-stream"),
		}}
	}
	return all, nil
}

func (d *document) responses(m protoreflect.MethodDescriptor, kind string) object {
	return object{
		"200":     object{"description": "The answer.", "content": object{kind: object{"schema": d.message(m.Output(), true)}}},
		"default": object{"description": "Why there is none.", "content": object{"application/json": object{"schema": object{"$ref": "#/components/schemas/Problem"}}}},
	}
}

// message refers to a message's schema. Answers have each field that has no presence of its own,
// requests only what is not zero.
func (d *document) message(m protoreflect.MessageDescriptor, whole bool) object {
	name := string(m.Name())
	for p, ok := m.Parent().(protoreflect.MessageDescriptor); ok; p, ok = p.Parent().(protoreflect.MessageDescriptor) {
		name = string(p.Name()) + "_" + name
	}
	ref := object{"$ref": "#/components/schemas/" + name}
	if other, known := d.from[name]; known {
		if other != m.FullName() {
			panic(fmt.Sprintf("%s and %s would be one schema", other, m.FullName()))
		}
		return ref
	}
	d.from[name] = m.FullName()
	properties, required := object{}, []string{}
	for i := range m.Fields().Len() {
		f := m.Fields().Get(i)
		s := d.field(f, whole)
		if f.IsList() {
			s = object{"type": "array", "items": s}
		}
		if text := said(f); text != "" {
			s["description"] = text
		}
		properties[f.JSONName()] = s
		if whole && !f.HasPresence() {
			required = append(required, f.JSONName())
		}
	}
	schema := object{"type": "object", "properties": properties, "additionalProperties": false}
	if len(required) > 0 {
		schema["required"] = required
	}
	if text := said(m); text != "" {
		schema["description"] = text
	}
	d.schemas[name] = schema
	return ref
}

func (d *document) field(f protoreflect.FieldDescriptor, whole bool) object {
	switch f.Kind() {
	case protoreflect.StringKind:
		return object{"type": "string"}
	case protoreflect.BoolKind:
		return object{"type": "boolean"}
	case protoreflect.BytesKind:
		return object{"type": "string", "contentEncoding": "base64"}
	case protoreflect.Int32Kind, protoreflect.Uint32Kind:
		return object{"type": "integer", "format": f.Kind().String()}
	case protoreflect.Int64Kind, protoreflect.Uint64Kind:
		return object{"type": "string", "format": f.Kind().String()}
	case protoreflect.EnumKind:
		name := string(f.Enum().Name())
		var values []string
		for i := range f.Enum().Values().Len() {
			values = append(values, string(f.Enum().Values().Get(i).Name()))
		}
		d.schemas[name] = object{"type": "string", "enum": values}
		return object{"$ref": "#/components/schemas/" + name}
	case protoreflect.MessageKind:
		if !f.IsMap() {
			return d.message(f.Message(), whole)
		}
	}
	panic(fmt.Sprintf("%s: this program knows no schema for %s", f.FullName(), f.Kind()))
}

// parameter is a field as a path and a query have it.
func (d *document) parameter(f protoreflect.FieldDescriptor) object {
	if f.Kind() == protoreflect.BytesKind {
		return object{"type": "string", "description": "In hexadecimal."}
	}
	return d.field(f, false)
}

// said is the comment of a descriptor, with its paragraphs.
func said(d protoreflect.Descriptor) string {
	at := d.ParentFile().SourceLocations().ByDescriptor(d)
	var all []string
	for paragraph := range strings.SplitSeq(at.LeadingComments, "\n\n") {
		if text := strings.Join(strings.Fields(paragraph), " "); text != "" {
			all = append(all, text)
		}
	}
	return strings.Join(all, "\n\n")
}

func lower(name string) string { return strings.ToLower(name[:1]) + name[1:] }
