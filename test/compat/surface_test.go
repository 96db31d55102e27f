//go:build unix

package compat

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	reflection "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"

	"carbonledger/test/process"
)

// surfaces list what the running program offers, in the form of the files in surface/.
var surfaces = map[string]func(*network) []string{
	"cli":     func(n *network) []string { return n.commands(nil) },
	"grpc":    (*network).methods,
	"proto":   (*network).fields,
	"json":    (*network).routes,
	"metrics": (*network).metrics,
	"web":     (*network).pages,

	"declared-metrics": (*network).declaredMetrics,
}

// goneFrom names what the program lacks of one of the set's surfaces.
func (n *network) goneFrom(surface string) []string {
	offered := surfaces[surface](n)
	released := lines(n.T, filepath.Join(n.set, "surface", surface+".txt"))
	gone := slices.DeleteFunc(slices.Clone(released), func(line string) bool {
		return slices.Contains(offered, line) || surface == "cli" && n.isHidden(line)
	})
	return nameRemovals(released, gone)
}

// nameRemovals words the lines that are gone as differences, so that one correction covers one decision. It leaves out
// the flags of a removed command and the fields of a removed message, and names a flag once if several commands had it
// and none has it any more.
func nameRemovals(released, gone []string) (all []string) {
	isGone := func(line string) bool { return slices.Contains(gone, line) }
	for _, line := range gone {
		if slices.ContainsFunc(gone, func(whole string) bool { return strings.HasPrefix(line, whole+" ") }) {
			continue
		}
		last := line[strings.LastIndex(line, " ")+1:]
		uses := slices.DeleteFunc(slices.Clone(released), func(other string) bool { return !strings.HasSuffix(other, " "+last) })
		if strings.HasPrefix(last, "-") && len(uses) > 1 && len(slices.DeleteFunc(uses, isGone)) == 0 {
			line = "every " + last
		}
		all = append(all, "gone: "+line)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func TestNameRemovals(t *testing.T) {
	kept := []string{"c", "c a", "c b", "c b --some"}
	gone := []string{"c a --all", "c b --all", "c a --some", "c a --one", "c old", "c old --flag"}
	want := []string{"gone: c a --one", "gone: c a --some", "gone: c old", "gone: every --all"}
	if got := nameRemovals(slices.Concat(kept, gone), gone); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

var (
	flagLine     = regexp.MustCompile(`^ +(?:(-\w), )?(--[\w-]+)`)
	commandLine  = regexp.MustCompile(`^  ([a-z][\w-]*) +\S`)
	otherSection = regexp.MustCompile(`^(Usage|Examples|Aliases)`)
)

func (n *network) help(path []string, more ...string) (stdout, stderr string) {
	r := n.CLI.Run(slices.Concat(path, []string{"--help"}, more)...)
	return r.Stdout, r.Stderr
}

// commands are a command and all below it, each with its flags.
func (n *network) commands(path []string) []string {
	name := strings.Join(append([]string{"carbonledger"}, path...), " ")
	all, section := []string{name}, ""
	text, _ := n.help(path)
	for line := range strings.Lines(text[max(0, strings.LastIndex(text, "Usage:\n")):]) {
		switch {
		case line[0] != ' ' && line != "\n":
			section = strings.TrimSpace(line)
		case section == "Global Flags:" && name != "carbonledger version": // one command lists them for all
		case strings.HasSuffix(section, "Flags:"):
			if m := flagLine.FindStringSubmatch(line); m != nil && m[2] != "--help" {
				for _, flag := range m[1:] {
					if flag != "" {
						all = append(all, name+" "+flag)
					}
				}
			}
		case !otherSection.MatchString(section):
			if m := commandLine.FindStringSubmatch(line); m != nil {
				all = append(all, n.commands(append(slices.Clip(path), m[1]))...)
			}
		}
	}
	return all
}

// isHidden reports whether a command or flag that the help leaves out is still accepted.
func (n *network) isHidden(line string) bool {
	path := strings.Fields(line)[1:]
	var flag []string
	if last := len(path) - 1; last >= 0 && strings.HasPrefix(path[last], "-") {
		path, flag = path[:last], path[last:]
	}
	if len(path) > 0 {
		own, _ := n.help(path)
		if parent, _ := n.help(path[:len(path)-1]); own == parent {
			return false
		}
	}
	_, stderr := n.help(path, flag...)
	return !strings.Contains(stderr, "unknown flag") && !strings.Contains(stderr, "unknown shorthand flag")
}

// descriptors are the project's proto files, as gRPC reflection returns them for all services.
func (n *network) descriptors() (all []*descriptorpb.FileDescriptorProto) {
	conn, err := grpc.NewClient(process.Loopback(apiPort), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithNoProxy())
	must(n.T, err)
	defer conn.Close()
	stream, err := reflection.NewServerReflectionClient(conn).ServerReflectionInfo(n.T.Context())
	must(n.T, err)
	ask := func(r *reflection.ServerReflectionRequest) *reflection.ServerReflectionResponse {
		must(n.T, stream.Send(r))
		answer, err := stream.Recv()
		must(n.T, err)
		return answer
	}
	services := ask(&reflection.ServerReflectionRequest{MessageRequest: &reflection.ServerReflectionRequest_ListServices{}})
	for _, s := range services.GetListServicesResponse().GetService() {
		files := ask(&reflection.ServerReflectionRequest{
			MessageRequest: &reflection.ServerReflectionRequest_FileContainingSymbol{FileContainingSymbol: s.GetName()},
		})
		for _, raw := range files.GetFileDescriptorResponse().GetFileDescriptorProto() {
			file := &descriptorpb.FileDescriptorProto{}
			must(n.T, proto.Unmarshal(raw, file))
			if strings.HasPrefix(file.GetPackage(), "carbonledger") {
				all = append(all, file)
			}
		}
	}
	return all
}

func (n *network) methods() (all []string) {
	side := func(name string, stream bool) string {
		if stream {
			return "stream " + name[1:]
		}
		return name[1:]
	}
	for _, file := range n.descriptors() {
		for _, s := range file.GetService() {
			for _, m := range s.GetMethod() {
				all = append(all, fmt.Sprintf("/%s.%s/%s (%s) returns (%s)", file.GetPackage(), s.GetName(), m.GetName(),
					side(m.GetInputType(), m.GetClientStreaming()), side(m.GetOutputType(), m.GetServerStreaming())))
			}
		}
	}
	return all
}

func (n *network) fields() (all []string) {
	for _, file := range n.descriptors() {
		all = append(all, declarations(file.GetPackage(), file.GetMessageType(), file.GetEnumType())...)
	}
	return all
}

func declarations(scope string, messages []*descriptorpb.DescriptorProto, enums []*descriptorpb.EnumDescriptorProto) (all []string) {
	for _, e := range enums {
		for _, v := range e.GetValue() {
			all = append(all, fmt.Sprintf("%s.%s %d %s", scope, e.GetName(), v.GetNumber(), v.GetName()))
		}
	}
	for _, m := range messages {
		name := scope + "." + m.GetName()
		all = append(all, name)
		for _, f := range m.GetField() {
			kind := strings.ToLower(strings.TrimPrefix(f.GetType().String(), "TYPE_"))
			if f.TypeName != nil {
				kind = f.GetTypeName()[1:]
			}
			if f.GetLabel() == descriptorpb.FieldDescriptorProto_LABEL_REPEATED {
				kind = "repeated " + kind
			}
			all = append(all, fmt.Sprintf("%s %d %s %s", name, f.GetNumber(), f.GetName(), kind))
		}
		all = append(all, declarations(name, m.GetNestedType(), m.GetEnumType())...)
	}
	return all
}

func (n *network) routes() (all []string) {
	var document struct {
		Paths map[string]map[string]struct {
			Parameters []struct{ Name, In string }
		}
	}
	_, body := request("GET", httpPort, "/v1/openapi.json", "", "")
	must(n.T, json.Unmarshal(body, &document))
	for path, methods := range document.Paths {
		for method, operation := range methods {
			route := strings.ToUpper(method) + " " + path
			all = append(all, route)
			for _, p := range operation.Parameters {
				if p.In == "query" {
					all = append(all, route+" ?"+p.Name)
				}
			}
		}
	}
	return all
}

var (
	metricType   = regexp.MustCompile(`(?m)^# TYPE (carbonledger_.*)`)
	metricSample = regexp.MustCompile(`(?m)^(carbonledger_\w+)\{(.*)\}`)
	metricLabel  = regexp.MustCompile(`(\w+)="`)
	metricRow    = regexp.MustCompile("(?m)^\\| `(carbonledger_\\w+)` \\| (\\w+) \\| `?([^`|]*)")
)

func (n *network) metrics() (all []string) {
	ports := []int{metricsPort, metricsPort + 1, metricsPort + 2}
	if n.services["documents"] != nil {
		ports = append(ports, documentsMetricsPort)
	}
	for _, port := range ports {
		_, page := request("GET", port, "/metrics", "", "")
		for _, m := range metricType.FindAllStringSubmatch(string(page), -1) {
			all = append(all, m[1])
		}
		for _, m := range metricSample.FindAllStringSubmatch(string(page), -1) {
			for _, label := range metricLabel.FindAllStringSubmatch(m[2], -1) {
				all = append(all, m[1]+" label "+label[1])
			}
		}
	}
	return all
}

// declaredMetrics include those that a healthy network does not serve. Their page is generated from the source.
func (n *network) declaredMetrics() (all []string) {
	for _, m := range metricRow.FindAllStringSubmatch(string(read(n.T, "../../docs/reference/metrics.md")), -1) {
		all = append(all, m[1]+" "+m[2])
		for label := range strings.FieldsSeq(strings.ReplaceAll(m[3], ",", "")) {
			all = append(all, m[1]+" label "+label)
		}
	}
	return all
}

// pages are the lines of web.txt that answer. The site does not list its routes, so that file is written by hand.
func (n *network) pages() []string {
	ports := map[string]int{"site": webPort, "validator": httpPort, "documents": documentsPort}
	return slices.DeleteFunc(lines(n.T, filepath.Join(n.set, "surface", "web.txt")), func(line string) bool {
		words := strings.Fields(line)
		status, _ := request(words[1], ports[words[0]], words[2], "", "")
		return status != 200 && (words[1] == "GET" || status != 400 && status != 422)
	})
}
